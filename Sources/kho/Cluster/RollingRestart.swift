import Configuration
import Console
import Core
import KhoClient
import Messages

/// Has nodes restart one after the other, so that the cluster serves all the time.
struct RollingRestart {
    let administration: Administration
    /// How long a node may take to come back, and a leader to hand over.
    let patience: TimeSpan
    /// Is given a line about each step.
    let tell: (String) -> Void

    private static let pollMilliseconds = 100

    /// What became of one node: `{name, role, from, version, seconds}`.
    typealias Row = Document

    /// Restarts these members, all if none is named.
    ///
    /// - Throws: before anything has happened, if a voter does not follow or a node cannot be restarted this way; later, if a
    ///   node is not back in time. The others go on as they are then.
    func run(_ names: [String]) async throws -> [Row] {
        var look = try await whole(until: administration.end(), naming: names)
        var left = names.isEmpty ? look.nodes.map(\.name) : names
        try await checkAll(left, look)
        var rows: [Row] = []
        do {
            while let node = look.next(of: left) {
                guard !administration.isLate else {
                    throw CommandError.checkFailed("the time of --timeout is over", remedy: Self.command(for: left))
                }
                rows.append(try await restart(node, look) { left.removeAll { $0 == node.name } })
                if !left.isEmpty { look = try await whole(until: administration.end(after: patience.duration)) }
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
    private func whole(until end: ContinuousClock.Instant, naming names: [String] = []) async throws -> ClusterLook {
        while true {
            let look = try await ClusterLook.take(administration)
            try look.checkOneCluster()
            for name in names { _ = try look.member(name) }
            let missing = look.missingVoters
            if missing.isEmpty { return look }
            guard ContinuousClock.now < end else {
                throw CommandError.checkFailed(
                    "not every voter follows, so no node may stop", details: missing.map(Message.relayed),
                    remedy: "kho cluster health")
            }
            try await Task.sleep(for: .milliseconds(Self.pollMilliseconds))
        }
    }

    /// Asks every node whether it would, before the first one does.
    private func checkAll(_ names: [String], _ look: ClusterLook) async throws {
        let nodes = look.nodes.filter { names.contains($0.name) }
        let answers = await administration.askAll(try nodes.map(endpoint), .nodeRestart, RestartRequest(isDryRun: true))
        try ClusterLook.checkRestart(of: nodes, answers: answers)
    }

    /// - Parameter ordered: is called once the node has been told to restart.
    private func restart(_ node: ClusterLook.Node, _ look: ClusterLook, ordered: () -> Void) async throws -> Row {
        let endpoint = try endpoint(node)
        let only = administration.only(endpoint)
        let role = node.isVoter ? "storage" : node.servesClients ? "query" : "learner"
        if look.isOnlyQueryNode(node) { tell("\(node.name) is the only query node: clients wait until it is back") }
        if node.name == look.leader?.name, look.voters.count > 1 { try await handOver(node, only) }
        let (begin, end) = (MonotonicTime.now(), administration.end(after: patience.duration))
        tell("\(node.name) restarts")
        try await order(node, only)
        ordered()
        var last = "it does not answer"
        while true {
            if let reason = await missing(node, endpoint, since: node.identity?.starts) { last = reason } else { break }
            guard ContinuousClock.now < end else {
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

    /// Has the node end. One that ended before its answer was there did what it was told.
    private func order(_ node: ClusterLook.Node, _ only: Administration) async throws {
        do throws(CommandError) {
            _ = try await only.call(.nodeRestart, RestartRequest(), target: .verbatim(node.name))
        } catch {
            guard error.number == WireError(.outcomeUnknown).number else { throw error }
        }
    }

    /// Why the node is not back yet; nil if it answers in another process than before, and every voter follows.
    private func missing(_ node: ClusterLook.Node, _ endpoint: Endpoint, since before: Int64?) async -> String? {
        let limit = administration.lookLimit
        switch await administration.ask(endpoint, .nodeRestart, RestartRequest(isDryRun: true), within: limit) {
        case let .failure(error): return CommandError(error).headline.description
        case let .success(answer) where answer.starts == before: return "it has not ended yet"
        case .success: break
        }
        guard let look = try? await ClusterLook.take(administration) else { return "no node answers" }
        return look.missingVoters.first
    }

    /// Has the leader drain, and waits until another voter leads.
    private func handOver(_ node: ClusterLook.Node, _ only: Administration) async throws {
        tell("\(node.name) hands leadership over")
        _ = try await only.call(.nodeDrain, DrainRequest(isOn: true), target: .verbatim(node.name))
        let end = administration.end(after: min(patience.duration, .seconds(20)))
        while true {
            let look = try await ClusterLook.take(administration, isBrief: true)
            if let leader = look.leader, leader.name != node.name { return }
            guard ContinuousClock.now < end else {
                _ = try await only.call(.nodeDrain, DrainRequest(isOn: false), target: .verbatim(node.name))
                throw CommandError.checkFailed(
                    "\(node.name) is still the leader: no other voter takes over", remedy: "kho cluster health")
            }
            try await Task.sleep(for: .milliseconds(Self.pollMilliseconds))
        }
    }

    private func endpoint(_ node: ClusterLook.Node) throws(CommandError) -> Endpoint {
        guard let endpoint = node.endpoint else {
            throw .bug("\(node.name) has no administration address")
        }
        return endpoint
    }
}
