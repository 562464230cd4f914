import AdminWire
import Core
import Harness

/// The steps of "A second site" in docs/reference/recovery-by-hand.md.
@Director struct SecondSite {
    /// A moment, and an index that is later than every answer until then. The standby has stored that index.
    typealias Cut = (time: MonotonicTime, index: UInt64)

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

    /// Kills the main site, empties its data directories, and makes the standby the only voter of a new cluster.
    func recover(after cut: Cut) async throws -> Failover {
        let burnt: [String] = site.stage.members.filter { $0 != YearSite.standby }
        site.trouble.kill(burnt)
        site.trouble.note("the main site is lost")
        let end: MonotonicTime = .now()
        site.lookForRepairs()
        for folder in try burnt.map({ try site.node($0).dataFolder }) {
            for name in Files.names(in: folder) { FileAccess.removeTree("\(folder)/\(name)") }
        }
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

    /// Two machines of the main site return as voters. n3 stays empty, for a trial restoration.
    func addVoters() async throws {
        for name in ["n1", "n2"] {
            try await site.add(name)
            try await site.kho("member promote", name, repeating: [1, 2])
            site.stage.voters.append(name)
        }
    }
}
