import AdminWire
import Authority
import ClusterAdmin
import Console
import Core
import KhoClient
import Localization
import NodeFiles

/// The two nodes of `kho start`, as their administrator reaches them.
struct StartedCluster: Sendable {
    /// Why the nodes cannot serve yet.
    struct Wait: Error, Sendable {
        let reason: Message
        /// Whether it lasts until somebody starts other nodes.
        var needsOthers = false
    }

    private let layout: StartLayout
    private let administration: Administration

    init(_ layout: StartLayout, deadline: Duration = .seconds(20)) {
        self.layout = layout
        let files = layout.folder.certificates
        let tls = KhoTLS(
            certificate: files.certificate("admin"), key: files.key("admin"), authority: files.certificate("ca"))
        administration = Administration(
            endpoints: layout.admin, tls: tls, settings: KhoSettings(deadline: deadline))
    }

    /// The storage node alone.
    var storage: Administration { administration.only(Array(layout.admin.prefix(1))) }

    /// The storage node and the query node. Throws `Wait` until both answer.
    func identify() async throws(Wait) -> (storage: IdentifiedNode, query: IdentifiedNode) {
        var nodes: [IdentifiedNode] = []
        for address in layout.admin {
            nodes.append(IdentifiedNode(endpoint: address, identity: try await ask(address, .nodeIdentify)))
        }
        return (nodes[0], nodes[1])
    }

    /// The node that answers at this address, if any.
    func node(at address: Endpoint) async -> NodeDescription? { try? await ask(address, .nodeIdentify) }

    /// Forms the cluster as `kho init` does, and registers the first agency, `kho-http` and the example. It can be
    /// repeated.
    func form(_ voter: IdentifiedNode, _ learner: IdentifiedNode) async throws(CommandError) {
        let formation = Formation(storage) { _ in }
        _ = try await formation.form([voter])
        _ = try await formation.raiseLevel(for: [voter, learner])
        let agency = Document.string(FirstAgency.code)
        let objects: [(kind: String, object: Document)] = [
            ("agency", ["code": agency, "name": .string(FirstAgency.name)]),
            ("principal", ["code": .string(FirstAgency.system), "agency": agency, "role": "consumer"]),
            ("principal", ["code": "http", "agency": .string(StartCertificates.operators), "role": "gateway"]),
        ]
        for (kind, object) in objects {
            _ = try await storage.call(.catalogueApply, ApplyRequest(kind: kind, object: object))
        }
        try await ExampleSharing(layout: layout).register(storage)
    }

    /// Throws `Wait` until an administrator has reviewed the rights, for which the storage node must keep running.
    static func expectDone(_ review: RightsReview, toAdd learner: IdentifiedNode) throws(Wait) {
        guard review.isDue else { return }
        let command: String = "kho member add --learner \(learner.endpoint) --rights-reviewed"
        throw Wait(reason: "repeat the lost revocations, then run \(command)", needsOthers: true)
    }

    /// Adds a query node whose data directory is new.
    func add(_ learner: IdentifiedNode) async throws(CommandError) {
        _ = try await Formation(storage) { _ in }.add(learner: learner)
    }

    /// The storage node's view. Throws `Wait` until it has a leader.
    func leadership() async throws(Wait) -> NodeStatus.Replica {
        let replica = try await ask(layout.admin[0], .nodeStatus).replica
        if let replica, replica.leader != 0 { return replica }
        let others = (replica?.members ?? []).filter { $0.isVoter && $0.name != layout.storage.name }
        guard !others.isEmpty else { throw Wait(reason: "\(layout.storage.name) has no leader") }
        let names = others.map { "\($0.name) (\($0.admin))" }.joined(separator: ", ")
        throw Wait(reason: "a leader needs a majority of the voters; start khod for \(names)", needsOthers: true)
    }

    /// Whether the level is served. Throws `Wait` until the storage node has applied its log, which may raise it.
    func isServed() async throws(Wait) -> Bool {
        let status = try await ask(layout.admin[0], .nodeStatus)
        if let level = status.identity.level, level >= Level.oldestServed.rawValue { return true }
        guard let replica = status.replica, replica.appliedIndex >= replica.lastIndex else {
            throw Wait(reason: "\(layout.storage.name) has not caught up with the leader")
        }
        return false
    }

    /// The members that were added to the folder's two, and do not answer.
    func silentOthers() async throws(CommandError) -> [String] {
        let silent = try await ClusterStatus.take(storage).nodes.filter { $0.answer == nil }.map(\.name)
        return silent.filter { $0 != layout.storage.name && $0 != layout.query.name }
    }

    /// Throws `Wait` until the query node has applied this index and serves clients.
    func expectServing(from index: Int64) async throws(Wait) {
        guard let replica = try await ask(layout.admin[1], .nodeStatus).replica, replica.leader != 0,
            replica.appliedIndex >= index, layout.client.map(Ports.isOpen) == true
        else { throw Wait(reason: "\(layout.query.name) has not caught up with the leader") }
    }

    /// Whether the membership names another port for the administration of one of the two nodes than its file does.
    func hasMovedNode() async -> Bool {
        let members = (try? await ask(layout.admin[0], .nodeStatus))?.replica?.members ?? []
        return zip([layout.storage.name, layout.query.name], layout.admin).contains { name, address in
            members.contains { $0.name == name && Endpoint($0.admin)?.port != address.port }
        }
    }

    /// How far the log's time is behind this machine's clock; nil if the node does not say.
    func lagMilliseconds() async -> Int64? {
        (try? await ask(layout.admin[0], .nodeStatus))?.replica.map { WallClock.now() - $0.logTime }
    }

    /// What the storage node says of its archive.
    func archive() async -> ArchiveStatus? { (try? await ask(layout.admin[0], .nodeStatus))?.replica?.archive }

    /// Nil if the cluster is open, or the storage node does not say.
    func closed() async -> ClosedStatus? { (try? await ask(layout.admin[0], .nodeStatus))?.replica?.closed }

    /// The size of the storage node's state; 0 if the node does not say.
    func stateBytes() async -> Int {
        Int((try? await ask(layout.admin[0], .nodeStatus))?.replica?.space.stateBytes ?? 0)
    }

    private func ask<Answer>(_ address: Endpoint, _ call: AdminCall<NoBody, Answer>) async throws(Wait) -> Answer {
        switch await administration.ask(address, call, NoBody()) {
        case .success(let answer): return answer
        case .failure(.unreachable(let reasons)) where !reasons.isEmpty: throw Wait(reason: .relayed(reasons[0]))
        case .failure(let error): throw Wait(reason: CommandError(error).headline)
        }
    }
}
