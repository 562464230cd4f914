import AdminWire
import Console
import Core
import KhoClient

/// What answers at some addresses, and at those of the members that they name. All are asked at the same time.
struct Survey: Sendable {
    /// The answers of administration addresses, in the order of asking. One that was not waited for has `timedOut`.
    var statuses: [(address: Endpoint, answer: Result<NodeStatus, KhoError>)] = []
    /// The answers of query nodes' client addresses.
    var greetings: [(address: Endpoint, answer: Result<KhoIdentity, KhoError>)] = []
    var sightings: ClusterSightings

    /// How long a brief survey waits for the rest after the first answer. A node that hangs costs a command this much.
    private static let grace = Duration.milliseconds(500)

    private enum Event: Sendable {
        /// The description is there even if the caller is denied the status.
        case status(index: Int, Result<NodeStatus, KhoError>, NodeDescription?)
        case greeting(index: Int, Result<KhoIdentity, KhoError>)
        case graceIsOver
    }

    /// Asks the administration addresses, and those of the query addresses that the first membership does not explain.
    /// Without administration addresses it asks all query addresses.
    ///
    /// - Parameters:
    ///   - limit: for each address.
    ///   - isBrief: ends soon after the first answer, unless the cluster that the context knows is still missing.
    static func take(
        _ administration: Administration, queries: [Endpoint], _ blank: ClusterSightings, limit: Duration, isBrief: Bool
    ) async -> Survey {
        let (events, sink) = AsyncStream.makeStream(of: Event.self)
        var survey = Survey(sightings: blank)
        var (queries, open, isLate) = (queries, [Endpoint](), false)
        // Tasks that are not waited for end by their limit, or with the process.
        func ask(_ address: Endpoint) {
            guard !survey.statuses.contains(where: { $0.address == address }) else { return }
            let index = survey.statuses.count
            survey.statuses.append((address, .failure(.timedOut)))
            open.append(address)
            Task { sink.yield(await status(at: address, index, administration, limit)) }
        }
        func greetQueries(but members: [ClusterMember]) {
            for address in queries where !members.contains(where: { Endpoint($0.client) == address }) {
                let index = survey.greetings.count
                survey.greetings.append((address, .failure(.timedOut)))
                open.append(address)
                Task { sink.yield(.greeting(index: index, await administration.greet(address, within: limit))) }
            }
            queries = []
        }
        func note(_ address: Endpoint, _ node: String?, _ cluster: String?) {
            if let index = open.firstIndex(of: address) { open.remove(at: index) }
            guard let node, let cluster else { return }
            if isBrief, survey.sightings.all.isEmpty {
                Task {
                    try? await Task.sleep(for: grace)
                    sink.yield(.graceIsOver)
                }
            }
            survey.sightings.all.append(.init(address: address, node: node, cluster: cluster))
        }
        for address in administration.endpoints { ask(address) }
        if administration.endpoints.isEmpty { greetQueries(but: []) }
        guard !open.isEmpty else { return survey }
        for await event in events {
            switch event {
            case .status(let index, let answer, let identity):
                survey.statuses[index].answer = answer
                note(survey.statuses[index].address, identity?.name, identity?.place?.clusterID)
                guard let members = (try? answer.get())?.replica?.members, !members.isEmpty else { break }
                for address in members.compactMap({ Endpoint($0.admin) }) where !survey.hasHeard(of: address) {
                    ask(address)
                }
                greetQueries(but: members)
            case .greeting(let index, let answer):
                survey.greetings[index].answer = answer
                let identity = try? answer.get()
                note(survey.greetings[index].address, identity?.node, identity?.clusterID.description)
            case .graceIsOver: isLate = true
            }
            let isComplete = open.allSatisfy { !administration.endpoints.contains($0) && survey.hasHeard(of: $0) }
            if isComplete || (isLate && !survey.sightings.lacksKnown) { break }
        }
        let order = survey.statuses.map(\.address) + survey.greetings.map(\.address)
        survey.sightings.all.sort { order.firstIndex(of: $0.address) ?? 0 < order.firstIndex(of: $1.address) ?? 0 }
        return survey
    }

    private static func status(
        at address: Endpoint, _ index: Int, _ administration: Administration, _ limit: Duration
    ) async -> Event {
        let answer = await administration.ask(address, .nodeStatus, NoBody(), within: limit)
        var identity = (try? answer.get())?.identity
        if case .failure(.node(let error)) = answer, error.code == .denied {
            identity = try? await administration.ask(address, .nodeIdentify, NoBody(), within: limit).get()
        }
        return .status(index: index, answer, identity)
    }

    /// Asks the nodes again that have answered.
    mutating func refresh(_ administration: Administration) async {
        let indices = statuses.indices.filter { (try? statuses[$0].answer.get()) != nil }
        let answers = await administration.askAll(indices.map { statuses[$0].address }, .nodeStatus)
        for (index, answer) in zip(indices, answers) { statuses[index].answer = answer }
    }

    // MARK: What follows from it

    var answers: [NodeStatus] { statuses.compactMap { try? $0.answer.get() } }

    func status(at address: Endpoint) -> Result<NodeStatus, KhoError>? {
        statuses.first { $0.address == address }?.answer
    }

    /// Whether the node that advertises this administration address has answered, perhaps under another host name.
    private func hasHeard(of address: Endpoint) -> Bool { answers.contains { Endpoint($0.identity.admin) == address } }

    /// The cluster that is meant, of those that have answered at these addresses.
    func cluster(at addresses: [Endpoint]) -> String? {
        sightings.clusters.first { id in sightings.all.contains { $0.cluster == id && addresses.contains($0.address) } }
    }

    /// The addresses in the order in which a call tries them: nodes that follow a leader, other nodes, silent ones.
    /// Nodes of other clusters are left out.
    func ordered(_ addresses: [Endpoint]) -> [Endpoint] {
        func turn(_ address: Endpoint) -> Int {
            if (try? status(at: address)?.get())?.knowsLeader == true { return 0 }
            return sightings.all.contains { $0.address == address } ? 1 : 2
        }
        return sightings.addresses(addresses, of: cluster(at: addresses)).sorted { turn($0) < turn($1) }
    }

    /// The members that can answer in place of this node and have applied more of the log, the furthest first.
    func members(aheadOf address: Endpoint) -> [Endpoint] {
        guard let own = try? status(at: address)?.get(), let applied = own.replica?.appliedIndex else { return [] }
        var found: [(address: Endpoint, applied: Int64)] = []
        for case (let candidate, .success(let other)) in statuses where other.isSound && other.knowsLeader {
            guard other.identity.place?.clusterID == own.identity.place?.clusterID,
                other.identity.knownLevel >= own.identity.knownLevel,
                let replica = other.replica, replica.appliedIndex > applied, replica.fences?.fencedBy.isEmpty != false
            else { continue }
            found.append((candidate, replica.appliedIndex))
        }
        return found.sorted { $0.applied > $1.applied }.map(\.address)
    }

    /// The addresses at which a node has answered as the leader.
    var leaders: [Endpoint] { statuses.filter { (try? $0.answer.get())?.isLeader == true }.map(\.address) }

    /// What connecting to these addresses in turn would end with; nil if one of them may still answer.
    func failure(at addresses: [Endpoint]) -> KhoError? {
        var reasons: [String] = []
        var refusal: KhoError?
        for address in addresses {
            let greeting = greetings.first { $0.address == address }?.answer
            switch status(at: address)?.map({ _ in }) ?? greeting?.map({ _ in }) {
            case .failure(.unreachable(let texts))?: reasons += texts
            case .failure(.timedOut)? where greeting != nil: reasons.append("\(address): no answer")
            case .failure(.node(let error))? where error.code == .unauthenticated: refusal = refusal ?? .node(error)
            case .failure(let error)? where greeting != nil: refusal = error
            default: return nil
            }
        }
        return refusal ?? .unreachable(reasons)
    }
}
