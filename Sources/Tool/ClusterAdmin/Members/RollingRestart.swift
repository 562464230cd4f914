import AdminWire
import Configuration
import Console
import Core
import KhoClient
import Localization

/// Has nodes restart one after the other, so that the cluster serves all the time.
package struct RollingRestart {
    let administration: Administration
    /// How long a node may take to come back, and a leader to hand over.
    let patience: TimeSpan
    /// Is given a line about each step.
    let tell: (String) -> Void

    /// Restarts nothing until `run`.
    package init(administration: Administration, patience: TimeSpan, tell: @escaping (String) -> Void) {
        self.administration = administration
        self.patience = patience
        self.tell = tell
    }

    private static let pollMilliseconds = 100

    /// What became of one node: `{name, role, from, version, seconds}`.
    package typealias Row = Document

    /// Restarts these members, all if none is named.
    ///
    /// - Throws: before anything has happened, if a voter does not follow or a node cannot be restarted this way; later, if a
    ///   node is not back in time. The others go on as they are then.
    package func run(_ names: [String]) async throws -> [Row] {
        do { return try await round(names) } catch var error as CommandError {
            // The only node that was asked may be the one that another command restarts.
            if error.number == CommandError.unreachableNumber {
                error.details.append("another kho cluster restart may be running")
            }
            throw error
        }
    }

    private func round(_ names: [String]) async throws -> [Row] {
        let begin = ContinuousClock.now
        var look = try await whole(until: administration.end(), naming: names)
        // Another command may have waited for the same voter. It goes first, and the next look shows that.
        try await Task.sleep(for: min(.now - begin, .seconds(1)))
        var left = names.isEmpty ? look.nodes.map(\.name) : names
        try await checkAll(left, look)
        var rows: [Row] = []
        do {
            var last: String?
            while !left.isEmpty {
                look = try await whole(since: look, restarted: last)
                guard let node = look.next(of: left) else { break }
                guard !administration.isLate else {
                    throw CommandError.checkFailed("the time of --timeout is over", remedy: Self.command(for: left))
                }
                rows.append(try await restart(node, look) { left.removeAll { $0 == node.name } })
                last = node.name
            }
        } catch var error as CommandError {
            guard !left.isEmpty else { throw error }
            error.details.append("not restarted: \(left.joined(separator: ", "))")
            let rest = Self.command(for: left)
            if let first = error.remedy, first != rest { error.remedy = "\(first), then \(rest)" }
            throw error
        }
        return rows
    }

    private static func command(for names: [String]) -> Message {
        .verbatim("kho cluster restart " + names.joined(separator: " "))
    }

    /// How the cluster is, once every voter follows: a leader may just have been elected.
    private func whole(until end: ContinuousClock.Instant, naming names: [String] = []) async throws -> ClusterStatus {
        while true {
            let look = try await ClusterStatus.take(administration)
            try look.checkOneCluster()
            for name in names { _ = try look.member(name) }
            try look.checkLevelIsKnown(by: look.voters)
            if ContinuousClock.now >= end { try look.checkVotersFollow() }
            if look.missingVoters.isEmpty { return look }
            try await Task.sleep(for: .milliseconds(Self.pollMilliseconds))
        }
    }

    /// A look before an order: every voter follows, and nobody else restarts them.
    ///
    /// - Parameters:
    ///   - restarted: the node that this command has restarted since the earlier look.
    ///   - reserved: the node whose restart this command has reserved.
    private func whole(
        since earlier: ClusterStatus, restarted: String? = nil, reserved: String? = nil
    ) async throws -> ClusterStatus {
        let look = try await whole(until: administration.end(after: patience.duration))
        try look.checkNoVoterStarted(since: earlier, but: restarted)
        try look.checkNoVoterReserved(but: reserved)
        return look
    }

    /// Asks every node whether it would, before the first one does.
    private func checkAll(_ names: [String], _ look: ClusterStatus) async throws {
        let nodes = look.nodes.filter { names.contains($0.name) }
        let answers = await administration.askAll(try nodes.map(endpoint), .nodeRestart, RestartRequest(isDryRun: true))
        // Such a node may agree, and then starts with the release that is installed.
        try look.checkLevelIsKnown(by: zip(nodes, answers).filter { (try? $1.get()) == nil }.map(\.0))
        try ClusterStatus.checkRestart(of: nodes, answers: answers)
    }

    /// - Parameter ordered: is called once the node has been told to restart.
    private func restart(_ node: ClusterStatus.Node, _ look: ClusterStatus, ordered: () -> Void) async throws -> Row {
        let endpoint = try endpoint(node)
        let only = administration.only(endpoint)
        let role = node.isVoter ? "storage" : node.servesClients ? "query" : "learner"
        if look.isOnlyQueryNode(node) { tell("\(node.name) is the only query node: clients wait until it is back") }
        let handsOver = node.name == look.leader?.name && look.voters.count > 1
        do {
            if handsOver { try await handOver(node, only, look) }
            let reservation = node.isVoter ? try await reserve(node, only, look) : nil
            tell("\(node.name) restarts")
            try await order(node, only, reservation)
        } catch {
            if handsOver { await resume(node, only) }
            throw error
        }
        ordered()
        let (begin, end) = (MonotonicTime.now(), administration.end(after: patience.duration))
        while let (last, cluster) = await missing(node, endpoint) {
            guard ContinuousClock.now < end else {
                try cluster?.checkVotersFollow()
                if administration.isLate {
                    throw CommandError.checkFailed(
                        "the time of --timeout is over", details: ["\(node.name) is not back yet"],
                        remedy: "kho cluster status")
                }
                let waited = min(patience.milliseconds, UInt64(MonotonicTime.now().milliseconds(since: begin)))
                throw CommandError.checkFailed(
                    "\(node.name) is not back after \(TimeSpan(milliseconds: waited))", details: [.relayed(last)],
                    remedy: "journalctl -u khod on \(node.name)")
            }
            try await Task.sleep(for: .milliseconds(Self.pollMilliseconds))
        }
        let seconds = (MonotonicTime.now().milliseconds(since: begin) / 100).rounded() / 10
        let version = (try? await administration.ask(endpoint, .nodeIdentify, NoBody()).get())?.version
        let from = node.identity?.version
        let change = version == from ? "" : ", now khod \(version ?? "?")"
        tell("\(node.name) is back after \(seconds) s\(change)")
        return [
            "name": .string(node.name), "role": .string(role), "from": from.document, "version": version.document,
            "seconds": .double(seconds),
        ]
    }

    /// Reserves a voter's restart, and only then looks at the others: of two commands, at least one sees the other.
    private func reserve(_ node: ClusterStatus.Node, _ only: Administration, _ look: ClusterStatus) async throws
        -> Int64
    {
        let reservation = Int64.random(in: 1 ... .max)
        try await send(RestartRequest(isDryRun: true, reservation: reservation), to: node, only)
        _ = try await whole(since: look, reserved: node.name)
        return reservation
    }

    /// Has the node end. One that ended before its answer was there did what it was told.
    private func order(_ node: ClusterStatus.Node, _ only: Administration, _ reservation: Int64?) async throws {
        do throws(CommandError) { try await send(RestartRequest(reservation: reservation), to: node, only) } catch {
            guard error.number == WireError(.outcomeUnknown).number else { throw error }
        }
    }

    private func send(
        _ request: RestartRequest, to node: ClusterStatus.Node, _ only: Administration
    ) async throws(CommandError) {
        _ = try await only.call(.nodeRestart, request, target: .verbatim(node.name)) { refusal in
            guard refusal.path == RestartRequest.reservationPath else { return nil }
            return .checkFailed("\(node.name): \(Message.relayed(refusal.detail))", remedy: ClusterStatus.whoElse)
        }
    }

    /// Why the node is not back yet; nil if it can answer in another process than before and, as a voter, follows.
    /// `cluster` is there if the node runs again, and other voters may be the reason.
    private func missing(
        _ node: ClusterStatus.Node, _ endpoint: Endpoint
    ) async -> (reason: String, cluster: ClusterStatus?)? {
        let (limit, before) = (administration.lookLimit, node.identity?.starts)
        var reason: String?
        switch await administration.ask(endpoint, .nodeRestart, RestartRequest(isDryRun: true), within: limit) {
        case let .failure(error):
            let headline = CommandError(error).headline.description
            if case .unreachable = error { return (headline, nil) }
            reason = headline
        case let .success(answer) where answer.starts == before: return ("it has not ended yet", nil)
        case .success: break
        }
        guard let look = try? await ClusterStatus.take(administration), let now = try? look.member(node.name) else {
            return ("no node answers", nil)
        }
        guard let reason = reason ?? (now.isVoter ? look.absence(of: now) : nil) else { return nil }
        let runs = now.identity.map { $0.starts != before } == true
        let isAlone = look.voters.allSatisfy { $0.name == node.name || look.absence(of: $0) == nil }
        return (reason, runs && !isAlone ? look : nil)
    }

    /// Has the leader drain, and waits until every voter follows another one.
    private func handOver(_ node: ClusterStatus.Node, _ only: Administration, _ earlier: ClusterStatus) async throws {
        tell("\(node.name) hands leadership over")
        _ = try await only.call(.nodeDrain, DrainRequest(isOn: true), target: .verbatim(node.name))
        let end = administration.end(after: min(patience.duration, .seconds(20)))
        while [nil, node.name].contains(try await ClusterStatus.take(administration, isBrief: true).leader?.name) {
            guard ContinuousClock.now < end else {
                throw CommandError.checkFailed(
                    "\(node.name) is still the leader: no other voter takes over", remedy: "kho cluster health")
            }
            try await Task.sleep(for: .milliseconds(Self.pollMilliseconds))
        }
        _ = try await whole(since: earlier)
    }

    /// Ends the draining of a node that this command does not restart after all.
    private func resume(_ node: ClusterStatus.Node, _ only: Administration) async {
        guard (try? await only.call(.nodeDrain, DrainRequest(isOn: false))) == nil else { return }
        tell("\(node.name) may still be drained; kho node resume \(node.name)")
    }

    private func endpoint(_ node: ClusterStatus.Node) throws(CommandError) -> Endpoint {
        guard let endpoint = node.endpoint else {
            throw .bug("\(node.name) has no administration address")
        }
        return endpoint
    }
}
