import Configuration
import Console
import Core
import KhoClient
import Messages

/// Has nodes restart one after the other, so that the cluster serves all the time.
struct RollingRestart {
    let administration: Administration
    /// Milliseconds for which a voter may be missing before the first restart.
    let settling: UInt64
    /// Milliseconds that a node may take to come back, and a leader to hand over.
    let patience: UInt64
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
        for name in names { _ = try await ClusterLook.take(administration).member(name) }
        var look = try await whole(withinMilliseconds: settling)
        var left = names.isEmpty ? look.nodes.map(\.name) : names
        try await checkAll(left, look)
        var rows: [Row] = []
        while let node = look.next(of: left) {
            left.removeAll { $0 == node.name }
            do {
                rows.append(try await restart(node, look))
            } catch let error as CommandError {
                throw Self.with(left, error)
            }
            if !left.isEmpty { look = try await whole(withinMilliseconds: patience) }
        }
        return rows
    }

    /// How the cluster is, once every voter follows: a leader may just have been elected.
    private func whole(withinMilliseconds limit: UInt64) async throws -> ClusterLook {
        let begin = MonotonicTime.now()
        while true {
            let look = try await ClusterLook.take(administration)
            let missing = look.missingVoters
            if missing.isEmpty { return look }
            guard MonotonicTime.now().milliseconds(since: begin) < Double(limit) else {
                throw CommandError.checkFailed(
                    "not every voter follows, so no node may stop", details: missing.map(Message.relayed),
                    remedy: "kho cluster health")
            }
            try await Task.sleep(for: .milliseconds(Self.pollMilliseconds))
        }
    }

    /// The error with those whose turn does not come any more.
    private static func with(_ left: [String], _ error: CommandError) -> CommandError {
        var error = error
        if !left.isEmpty { error.details.append("not restarted: \(left.joined(separator: ", "))") }
        return error
    }

    /// Asks every node whether it would, before the first one does.
    private func checkAll(_ names: [String], _ look: ClusterLook) async throws {
        let nodes = look.nodes.filter { names.contains($0.name) }
        let answers = await administration.askAll(try nodes.map(endpoint), .nodeRestart, RestartRequest(isDryRun: true))
        try ClusterLook.checkRestart(of: nodes, answers: answers)
    }

    private func restart(_ node: ClusterLook.Node, _ look: ClusterLook) async throws -> Row {
        let endpoint = try endpoint(node)
        let only = administration.only(endpoint)
        let role = node.isVoter ? "storage" : node.servesClients ? "query" : "learner"
        if look.isOnlyQueryNode(node) { tell("\(node.name) is the only query node: clients wait until it is back") }
        if node.name == look.leader?.name, look.voters.count > 1 { try await handOver(node, only) }
        let begin = MonotonicTime.now()
        tell("\(node.name) restarts")
        try await order(node, only)
        var last = "it does not answer"
        while true {
            if let reason = await missing(node, endpoint, since: node.identity?.starts) { last = reason } else { break }
            guard MonotonicTime.now().milliseconds(since: begin) < Double(patience) else {
                throw CommandError.checkFailed(
                    "\(node.name) is not back after \(TimeSpan(milliseconds: patience))", details: [.relayed(last)],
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
        switch await administration.ask(endpoint, .nodeRestart, RestartRequest(isDryRun: true)) {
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
        let begin = MonotonicTime.now()
        while true {
            let look = try await ClusterLook.take(administration)
            if let leader = look.leader, leader.name != node.name { return }
            guard MonotonicTime.now().milliseconds(since: begin) < Double(min(patience, 20_000)) else {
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
