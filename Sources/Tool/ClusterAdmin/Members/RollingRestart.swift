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
    /// Receives a line about each step.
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
    /// - Throws: before anything has happened, if a voter does not follow or a node cannot be restarted this way;
    ///   later, if a node is not back in time. The others go on as they are then.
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
        var status = try await whole(until: administration.end(), naming: names)
        try status.checkLevelStaysServed()
        // Another command may have waited for the same voter. It goes first, and the next status shows that.
        try await Task.sleep(for: min(.now - begin, .seconds(1)))
        var left = names.isEmpty ? status.nodes.map(\.name) : names
        try await checkAll(left, status)
        var rows: [Row] = []
        do {
            var last: String?
            while !left.isEmpty {
                status = try await whole(since: status, restarted: last)
                guard let node = status.next(of: left) else { break }
                guard !administration.isLate else {
                    throw CommandError.checkFailed("--timeout has expired", remedy: Self.command(for: left))
                }
                rows.append(try await restart(node, status) { left.removeAll { $0 == node.name } })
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

    /// The cluster's status, once every voter follows: a leader may just have been elected.
    private func whole(until end: ContinuousClock.Instant, naming names: [String] = []) async throws -> ClusterStatus {
        while true {
            let status = try await ClusterStatus.take(administration)
            try status.checkOneCluster()
            for name in names { _ = try status.member(name) }
            try status.checkLevelIsKnown(by: status.voters)
            if ContinuousClock.now >= end { try status.checkVotersFollow() }
            if status.missingVoters.isEmpty { return status }
            try await Task.sleep(for: .milliseconds(Self.pollMilliseconds))
        }
    }

    /// The cluster's status before a restart. Throws unless every voter follows, and nobody else restarts them.
    ///
    /// - Parameters:
    ///   - restarted: the node that this command has restarted since the earlier look.
    ///   - reserved: the node whose restart this command has reserved.
    private func whole(
        since earlier: ClusterStatus, restarted: String? = nil, reserved: String? = nil
    ) async throws -> ClusterStatus {
        let status = try await whole(until: administration.end(after: patience.duration))
        try status.checkNoVoterStarted(since: earlier, but: restarted)
        try status.checkNoVoterReserved(but: reserved)
        return status
    }

    /// Asks every node whether it can restart, before the first one does.
    private func checkAll(_ names: [String], _ status: ClusterStatus) async throws {
        let nodes = status.nodes.filter { names.contains($0.name) }
        let answers = await administration.askAll(try nodes.map(endpoint), .nodeRestart, RestartRequest(isDryRun: true))
        // Such a node may agree, and then starts with the release that is installed.
        try status.checkLevelIsKnown(by: zip(nodes, answers).filter { (try? $1.get()) == nil }.map(\.0))
        try ClusterStatus.checkRestart(of: nodes, answers: answers)
    }

    /// - Parameter ordered: is called once the node has been told to restart.
    private func restart(_ node: ClusterStatus.Node, _ status: ClusterStatus, ordered: () -> Void) async throws -> Row {
        let endpoint = try endpoint(node)
        let only = administration.only(endpoint)
        let role = node.isVoter ? "storage" : node.servesClients ? "query" : "learner"
        if status.isOnlyQueryNode(node) { tell("\(node.name) is the only query node: clients wait until it is back") }
        let handsOver = node.name == status.leader?.name && status.voters.count > 1
        do {
            if handsOver { try await handOver(node, only, status) }
            let reservation = node.isVoter ? try await reserve(node, only, status) : nil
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
                        "--timeout has expired", details: ["\(node.name) is not back yet"],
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
    private func reserve(_ node: ClusterStatus.Node, _ only: Administration, _ status: ClusterStatus) async throws
        -> Int64
    {
        let reservation = Int64.random(in: 1 ... .max)
        try await send(RestartRequest(isDryRun: true, reservation: reservation), to: node, only)
        _ = try await whole(since: status, reserved: node.name)
        return reservation
    }

    /// Tells the node to end. A node that ends before it answers has obeyed.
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
        let (limit, before) = (administration.surveyLimit, node.identity?.starts)
        var reason: String?
        switch await administration.ask(endpoint, .nodeRestart, RestartRequest(isDryRun: true), within: limit) {
        case let .failure(error):
            let headline = CommandError(error).headline.description
            if case .unreachable = error { return (headline, nil) }
            reason = headline
        case let .success(answer) where answer.starts == before: return ("it has not ended yet", nil)
        case .success: break
        }
        guard let status = try? await ClusterStatus.take(administration), let now = try? status.member(node.name) else {
            return ("no node answers", nil)
        }
        guard let reason = reason ?? (now.isVoter ? status.absence(of: now) : nil) else { return nil }
        let runs = now.identity.map { $0.starts != before } == true
        let isAlone = status.voters.allSatisfy { $0.name == node.name || status.absence(of: $0) == nil }
        return (reason, runs && !isAlone ? status : nil)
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
