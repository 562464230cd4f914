import AdminWire
import Core
import Harness
import KhoClient

/// The steps of "A second site" in docs/reference/recovery-by-hand.md.
@Director struct SecondSite {
    /// A moment, and an index that is later than every answer until then. The standby has stored that index.
    typealias Cut = (time: MonotonicTime, index: UInt64)

    private static let oldVoters: [String] = ["n1", "n2", "n3"], oldQueryNodes: [String] = ["n5", "n6"]

    let site: YearSite
    let writer: CitizenWriter

    /// Stops the standby while it follows, so that the failover has writes to lose.
    func cutOff() async throws -> Cut {
        var cut: Cut = (.now(), 0)
        // A new leader could replace the standby's last entries. An index would then not tell which writes survive.
        try await site.wait(for: "a stop of the standby without an election") {
            try site.trouble.restart(YearSite.standby)
            cut = (.now(), try await writer.nextIndex())
            try await site.wait(for: "the last write", on: [YearSite.standby]) { $0.appliedIndex >= cut.index }
            guard let term = await site.status(YearSite.standby)?.lastTerm else { return false }
            await site.trouble.stop(YearSite.standby)
            let next: UInt64 = try await writer.nextIndex()
            try await site.wait(for: "a later write", on: ["n1"]) { $0.appliedIndex >= next }
            return await site.status("n1")?.term == term
        }
        return cut
    }

    /// Kills the main site, and makes the standby the only voter of a new cluster.
    func recover(after cut: Cut) async throws -> Failover {
        site.trouble.kill(Self.oldVoters + Self.oldQueryNodes)
        site.trouble.note("the main site is lost")
        let end: MonotonicTime = .now()
        site.lookForRepairs()
        (site.stage.members, site.stage.voters) = ([YearSite.standby], [YearSite.standby])
        let report: Document = try await site.kho(
            "node recover --cluster \(site.stage.cluster.name) --config", site.node(YearSite.standby).configuration)
        let last: UInt64 = try report.number("lastIndex")
        guard last >= cut.index else {
            throw ScenarioFailure("the standby had \(cut.index), and recovers only \(last)")
        }
        try site.trouble.restart(YearSite.standby)
        return try Failover(lost: last + 1..<report.number("newIndex"), period: cut.time.nanoseconds...end.nanoseconds)
    }

    /// The main site starts with its old data, and is then emptied. Returns what it has served meanwhile.
    ///
    /// The voters start first: a fence takes up to a second, in which a whole site could still answer.
    func meetOldSite() async throws -> [String] {
        site.trouble.note("the main site returns")
        for names in [Self.oldVoters, Self.oldQueryNodes] {
            for name in names { try site.stage.start(name) }
            try await site.wait(for: "a fence", on: names) { $0.fences?.fencedBy.isEmpty == false }
        }
        var served: [String] = []
        for name in Self.oldQueryNodes {
            let client = try site.stage.client(of: name, deadline: .seconds(1), as: Caller.owner.system)
            defer { client.close() }
            let citizens = client.dataset(Citizens.code)
            if (try? await citizens.get(Citizens.key(1))) != nil { served.append("\(name) has shown a record") }
            if (try? await citizens.update(Citizens.key(1), ["note": "lost"])) != nil {
                served.append("\(name) has taken a write")
            }
        }
        site.trouble.kill(Self.oldVoters + Self.oldQueryNodes)
        site.lookForRepairs()
        for name in Self.oldVoters + Self.oldQueryNodes { try site.empty(name) }
        return served
    }

    /// Two machines of the main site return as voters. n3 stays empty, for a trial restoration.
    func addVoters() async throws {
        for name in ["n1", "n2"] {
            try await site.add(name)
            try await site.kho("member promote", name, repeating: [1, 2])
            site.stage.voters.append(name)
        }
    }
}
