import Catalogue
import Core
import Harness
import Records
import SegmentLog
import Store
import Synchronization
import TestSupport
import Testing

@testable import Node
@testable import Replica

/// A storage node and a query node in this process, with the leader's `IndexBuilder`, which the test starts.
final class BuildingPair {
    /// Carries the messages between the two, and notes those of the leader.
    final class Network: Sendable {
        let replicas = Mutex<[NodeID: Replica]>([:])
        let messages = Atomic(0)
        /// The rounds of steps that the leader has applied: it asks the members about each.
        let steps = Mutex<Set<LogIndex>>([])
        /// The indexes that the query node has reported as prepared.
        let prepared = Mutex<Set<UInt32>>([])
    }

    private struct Link: ReplicaTransport {
        let network: Network
        let node: NodeID

        func send(_ bytes: [UInt8], to other: NodeID, bulk: Bool) -> Bool {
            if node == NodeID(1) { network.messages.add(1, ordering: .relaxed) }
            if case .stepQuestion(let step)? = try? ReplicaMessage(decoding: bytes) {
                network.steps.withLock { _ = $0.insert(step.index) }
            }
            if case .buildReport(let index)? = try? ReplicaMessage(decoding: bytes) {
                network.prepared.withLock { _ = $0.insert(index) }
            }
            return network.replicas.withLock { $0[other] }?.receive(bytes, from: node) ?? false
        }
        func membershipChanged(_ membership: Membership, at index: LogIndex) {}
        func standsIn(_ node: NodeID) -> Bool { false }
    }

    typealias Member = (store: StateStore, replica: Replica)

    let network = Network()
    let storage: Member, query: Member
    let builder: IndexBuilder
    private let temporary: TemporaryFolder

    private static let cluster = ClusterID(high: 1, low: 2)
    static let heartbeatMilliseconds = 30

    private init() throws {
        temporary = try TemporaryFolder(prefix: "kho-pair")
        storage = try Self.member(NodeID(1), in: temporary.path, network)
        query = try Self.member(NodeID(2), in: temporary.path, network)
        builder = IndexBuilder(store: storage.store, replica: storage.replica)
    }

    private static func member(_ node: NodeID, in folder: String, _ network: Network) throws -> Member {
        let store = try StateStore(
            directory: "\(folder)/state-\(node)", cluster: cluster, options: .init(mapBytes: 64 << 20))
        let (log, recovered) = try SegmentLog.open(
            directory: "\(folder)/log-\(node)",
            identity: LogIdentity(cluster: cluster, node: node, incarnation: Incarnation(1)),
            options: LogOptions(segmentBytes: 4 << 20, lowSpaceBytes: 1))
        var options = ReplicaOptions(node: node)
        options.isWaitedFor = node == NodeID(2)
        var members = [NodeID(1), NodeID(2)].map {
            Membership.Member(id: $0, name: "n\($0)", peerAddress: "", adminAddress: "", incarnation: Incarnation(1))
        }
        members[1].clientAddress = "q:1"
        options.firstMembership = Membership(members: members, voters: [NodeID(1)])
        (options.tickMilliseconds, options.heartbeatTicks, options.electionTicks) = (10, 3, 100)
        let replica = try Replica(
            options: options, machine: store, log: log, recovered: recovered,
            transport: Link(network: network, node: node), failed: { Issue.record("\($0)") })
        network.replicas.withLock { $0[node] = replica }
        return (store, replica)
    }

    /// Runs the body on a pair with the open dataset `d`, whose fields are `f0` to `f7`, and so many records.
    static func run(records: Int, level: Level = .newest, _ body: (BuildingPair) async throws -> Void) async throws {
        let pair = try BuildingPair()
        for replica in [pair.storage.replica, pair.query.replica] { replica.start() }
        var problem: (any Error)?
        do {
            try await pair.fill(records, level)
            try await body(pair)
        } catch { problem = error }
        pair.builder.stop()
        for replica in [pair.query.replica, pair.storage.replica] { replica.stop() }
        pair.network.replicas.withLock { $0 = [:] }
        pair.temporary.remove()
        if let problem { throw problem }
    }

    /// Through the query node, which has applied it then.
    private func apply(_ command: Command) async throws {
        for _ in 0..<3_000 {
            let result = await withCheckedContinuation { continuation in
                query.replica.propose(command.encoded()) { continuation.resume(returning: $0) }
            }
            if case .applied(.rejected(let rejection)?, _) = result { throw InVain("\(rejection)") }
            if case .applied = result { return }
            try await Task.sleep(for: .milliseconds(10))
        }
        throw InVain("the command was not applied")
    }

    private func change(_ kind: ObjectKind, _ document: Document) async throws {
        try await apply(.catalogue(.init(actor: PrincipalID(2), change: .init(kind: kind, document: document))))
    }

    private var catalogue: Catalogue {
        get throws { try query.store.withReadView { view throws(StoreError) in view.catalogue } }
    }

    var dataset: DatasetID { get throws { try #require(try catalogue.dataset(code: "d")).id } }

    private func fill(_ records: Int, _ level: Level) async throws {
        let key = [UInt8](repeating: 1, count: 32)
        try await apply(.genesis(.init(clusterName: "thu", tokenKey: key, agency: "ops", system: "admin")))
        try await apply(.level(level, actor: PrincipalID(2)))
        try await change(.principal, ["code": "sys", "agency": "ops"])
        let fields: [Document] = (0..<8).map { ["name": .string("f\($0)"), "kind": "int64", "sensitivity": "public"] }
        try await change(.dataset, ["code": "d", "owner": "ops", "class": "open", "fields": .array(fields)])
        let (writer, dataset) = (try #require(try catalogue.principal(path: "ops/sys")).id, try dataset)
        let puts = (0..<records).map { WriteOperation(kind: .put, dataset: dataset, key: Array("\($0)".utf8)) }
        try await apply(
            .write(
                WriteCommand(principal: writer, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: puts)
            ))
    }

    /// Declares an index of each of the first fields.
    func index(fields count: Int) async throws {
        let indexes: [Document] = (0..<count).map { ["fields": [.string("f\($0)")]] }
        try await change(.dataset, ["code": "d", "indexes": .array(indexes)])
    }

    func untilBuilt() async throws {
        try await until("the indexes are built", seconds: 60) {
            try query.store.withReadView { view throws(StoreError) in
                try view.nextIndexWork(isLowOnSpace: false) == nil
            }
        }
    }
}
