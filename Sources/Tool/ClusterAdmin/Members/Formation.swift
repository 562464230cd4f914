import AdminWire
import Configuration
import Console
import Core
import KhoClient

/// Forms clusters and adds members, with a line on the standard error for each step. Every step can be repeated: what is done already stays done.
package struct Formation {
    let administration: Administration
    /// Shows a step.
    package let tell: @Sendable (String) -> Void

    /// `tell` receives a line for each step.
    package init(_ administration: Administration, tell: @escaping @Sendable (String) -> Void = { StandardStreams.tell(.relayed($0)) }) {
        self.administration = administration
        self.tell = tell
    }

    /// The node at an administration port.
    package func identify(_ endpoint: Endpoint) async throws(CommandError) -> IdentifiedNode {
        IdentifiedNode(endpoint: endpoint, identity: try await administration.only(endpoint).call(.nodeIdentify))
    }

    /// The same for a node that may just be starting. Waits for it until the time limit, and says so.
    package func identifyWhenUp(_ endpoint: Endpoint, by end: ContinuousClock.Instant) async throws(CommandError) -> IdentifiedNode {
        var last: CommandError?
        while true {
            do throws(CommandError) { return try await identify(endpoint) } catch {
                // The time limit may have cut the last attempt short.
                guard .now + .milliseconds(500) < end else { throw last ?? error }
                guard error.status == .unreachable else { throw error }
                if last == nil { tell("waiting for \(endpoint)") }
                last = error
            }
            try? await Task.sleep(for: .milliseconds(250))
        }
    }

    /// Gives each voter its place, begins the catalogue and waits for a leader. The cluster's id, and whether the catalogue was begun by this call.
    package func form(_ voters: [IdentifiedNode]) async throws(CommandError) -> (clusterID: String, begun: Bool) {
        for node in voters { tell("\(node.name)  \(node.endpoint)  \(node.role) node, version \(node.version)\(node.place == nil ? "" : ", already a member")") }
        var begun: [ClusterMember]?
        if let placed = voters.first(where: { $0.place != nil }) {
            begun = try await administration.only(placed.endpoint).call(.memberList)
        }
        let newID = ClusterID(high: SystemRandom.uint64(), low: SystemRandom.uint64()).description
        let plan = try FormationPlan(voters: voters, newID: newID, begun: begun)
        // Together: each node makes its files, which takes as long as its disk does.
        let failures = await withTaskGroup(of: CommandError?.self) { group in
            for (node, number) in plan.waiting {
                group.addTask { await failure(to: node, number, plan.clusterID, plan.members) }
            }
            return await group.reduce(into: [CommandError]()) { all, failure in if let failure { all.append(failure) } }
        }
        if let first = failures.first { throw first }
        return (plan.clusterID, try await beginCatalogue(among: voters))
    }

    /// Writes the first administrator into the catalogue, once there is a leader.
    private func beginCatalogue(among voters: [IdentifiedNode]) async throws(CommandError) -> Bool {
        let voting = administration.only(voters.map(\.endpoint))
        let end = administration.end()
        while true {
            // A catalogue with agencies has been begun; who is no administrator of it is told so.
            let agencies = try await voting.list(ListRequest(kind: "agency"))
            guard agencies.isEmpty else { return false }
            // The client would repeat the refused call until its deadline, with an audit line on that disk each time.
            let statuses = await voting.askAll(voting.endpoints, .nodeStatus).compactMap { try? $0.get() }
            if let full = statuses.first(where: { $0.alarms.contains("LOW_SPACE") }) {
                throw CommandError(
                    ErrorCode.lowSpace.rawValue, "the disk of \(full.identity.name) is nearly full",
                    remedy: "free space there, or lower [storage] low_space and restart khod; then repeat the command", status: .tryAgain)
            }
            do throws(CommandError) {
                _ = try await voting.call(.clusterGenesis)
                return true
            } catch {
                // Unknown, or begun by somebody else meanwhile: look again.
                guard error.status == .tryAgain || error.number == ErrorCode.refused.rawValue, ContinuousClock.now < end else { throw error }
            }
        }
    }

    /// Adds a node without a vote to the cluster that `administration` reaches, and gives it its place. A node that was added before with the same data directory is
    /// left as it is; one with a new data directory takes the place of the old one. Its number, and whether it has got a vote since.
    package func add(
        learner node: IdentifiedNode, areRightsReviewed: Bool = false
    ) async throws(CommandError) -> (number: Int64, isVoter: Bool) {
        // Before anything changes: a member that never comes would count as one that is down.
        if let place = node.place, place.clusterID != (try await administration.call(.nodeStatus).identity.place?.clusterID) {
            throw CommandError(
                ErrorCode.refused.rawValue, "\(node.name) already belongs to cluster \(place.clusterID)", remedy: "start it with an empty data directory")
        }
        let known = try await administration.call(.memberList).first { $0.name.utf8.elementsEqual(node.name.utf8) }
        if let voter = try Self.voter(node, known: known) {
            try ContextWatch.admit(administration.watch?.survey?.sightings ?? ClusterSightings(), isChange: true)
            return (voter, true)
        }
        var request = AddMemberRequest(
            name: node.name, peer: node.peer, admin: node.admin, client: node.client, incarnation: node.incarnation, knownLevel: node.knownLevel)
        request.areRightsReviewed = areRightsReviewed
        let answer = try await administration.call(.memberAdd, request, target: .verbatim(node.name)) { error in
            guard error.code == .refused, error.path == "rightsReviewed" else { return nil }
            let command: String = "kho member add --learner \(node.endpoint) --rights-reviewed"
            return CommandError(
                error.number, .relayed(error.detail),
                remedy: "repeat the lost revocations, then run \(command)")
        }
        let members = answer.members.map {
            FormRequest.Member(node: $0.node, name: $0.name, isVoter: $0.isVoter, peer: $0.peer, admin: $0.admin, client: $0.client, incarnation: $0.incarnation)
        }
        try await give(node, answer.node, answer.clusterID, members)
        return (answer.node, false)
    }

    /// Waits until these query nodes are up to date, so that the next command is served. A large state takes longer
    /// to copy than this waits, and a warning names each node that is not ready.
    package func waitUntilServing(_ nodes: [IdentifiedNode]) async {
        let end = administration.end(after: Self.servingPatience)
        var waiting = nodes.filter { $0.role == "query" }
        while !waiting.isEmpty {
            let answers = await administration.askAll(waiting.map(\.endpoint), .nodeStatus)
            waiting = zip(waiting, answers).filter { (try? $0.1.get())?.replica?.stalenessMilliseconds == nil }.map(\.0)
            guard !waiting.isEmpty, ContinuousClock.now < end else { break }
            try? await Task.sleep(for: .milliseconds(50))
        }
        for node in waiting {
            StandardStreams.warn("\(node.name) serves no client until it has caught up; see kho cluster status")
        }
    }

    /// The node's number if it is a voter already. Throws if it cannot be added as it is.
    ///
    /// - Parameter known: the member of the node's name.
    static func voter(_ node: IdentifiedNode, known: ClusterMember?) throws(CommandError) -> Int64? {
        if node.place != nil, node.incarnation != known?.incarnation {
            throw CommandError(
                ErrorCode.refused.rawValue, "\(node.name) has the data directory of a former member", remedy: "start it with an empty data directory")
        }
        guard let known, known.isVoter else { return nil }
        guard node.place != nil else {
            throw CommandError(
                ErrorCode.refused.rawValue, "\(node.name) is a voter, and its data directory is empty",
                remedy: "mount its disk and restart khod; if the data is lost, kho member remove \(node.name), then repeat the command", status: .badData)
        }
        return known.node
    }

    /// Raises a cluster without datasets to the newest level that these nodes know. One that is in use keeps its way back to the release before. The
    /// cluster's level then.
    package func raiseLevel(for nodes: [IdentifiedNode]) async throws(CommandError) -> Int64 {
        let newest = nodes.map(\.knownLevel).min() ?? 0
        let level = try await administration.call(.nodeStatus).identity.level ?? 0
        guard newest > level else { return level }
        guard try await administration.list(ListRequest(kind: "dataset")).isEmpty else {
            tell("the cluster stays at level \(level) of \(newest): kho cluster upgrade")
            return level
        }
        let end = administration.end()
        while true {
            do throws(CommandError) {
                return try await administration.call(.clusterUpgrade, UpgradeRequest(level: newest)).level
            } catch {
                // The leader may not have heard of every node yet.
                guard error.status == .tryAgain || error.number == ErrorCode.refused.rawValue, ContinuousClock.now < end else { throw error }
            }
            try? await Task.sleep(for: .milliseconds(50))
        }
    }

    /// How long a node may take to make its files.
    private static let formingPatience = Duration.seconds(60)
    /// How long a command waits for a new query node: several times what a small state takes to copy.
    private static let servingPatience: Duration = .seconds(5)

    private func give(_ node: IdentifiedNode, _ number: Int64, _ clusterID: String, _ members: [FormRequest.Member]) async throws(CommandError) {
        _ = try await administration.only(node.endpoint).call(
            .clusterForm, FormRequest(clusterID: clusterID, node: number, members: members), target: .verbatim(node.name), atLeast: Self.formingPatience)
        tell("\(node.name)  is node #\(number) of cluster \(clusterID)")
    }

    private func failure(to node: IdentifiedNode, _ number: Int64, _ clusterID: String, _ members: [FormRequest.Member]) async -> CommandError? {
        do throws(CommandError) {
            try await give(node, number, clusterID, members)
            return nil
        } catch { return error }
    }
}
