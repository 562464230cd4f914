import Catalogue
import Core
import Harness
import Records
import Replica
import SegmentLog
import Store
import Testing

@testable import Node

/// The builder on the only voter of a cluster, with a real log and store.
@Suite struct IndexBuilderTests {
    private struct NoPeers: ReplicaTransport {
        func send(_ bytes: [UInt8], to node: NodeID, bulk: Bool) -> Bool { false }
        func membershipChanged(_ membership: Membership, at index: LogIndex) {}
        func standsIn(_ node: NodeID) -> Bool { false }
    }

    /// One start of the node.
    private struct Life {
        let store: StateStore
        let replica: Replica
        let builder: IndexBuilder

        init(_ folder: String, isLowOnSpace: Bool) throws {
            let (cluster, node) = (ClusterID(high: 1, low: 2), NodeID(1))
            store = try StateStore(directory: folder + "/state", cluster: cluster, options: .init(mapBytes: 64 << 20))
            let (log, recovered) = try SegmentLog.open(
                directory: folder + "/log",
                identity: LogIdentity(cluster: cluster, node: node, incarnation: Incarnation(1)),
                options: LogOptions(segmentBytes: 16 << 20, lowSpaceBytes: isLowOnSpace ? 1 << 60 : 1))
            var options = ReplicaOptions(node: node)
            let member = Membership.Member(
                id: node, name: "n1", peerAddress: "", adminAddress: "", incarnation: Incarnation(1))
            options.firstMembership = Membership(members: [member], voters: [node])
            options.commitPauseMilliseconds = ReplicaOptions.storageCommitPauseMilliseconds
            replica = try Replica(
                options: options, machine: store, log: log, recovered: recovered, transport: NoPeers(),
                failed: { Issue.record("\($0)") })
            builder = IndexBuilder(store: store, replica: replica)
        }

        func wait(_ what: String, _ condition: () async throws -> Bool) async throws {
            let end = MonotonicTime.now().adding(milliseconds: 60_000)
            while try await !condition() {
                try #require(MonotonicTime.now() < end, "waited in vain for \(what)")
                try await Task.sleep(for: .milliseconds(10))
            }
        }

        func apply(_ command: Command) async throws {
            try await wait("a command") {
                let result = await withCheckedContinuation { continuation in
                    replica.propose(command.encoded()) { continuation.resume(returning: $0) }
                }
                guard case .applied(let outcome, _) = result else { return false }
                if case .rejected(let rejection)? = outcome { Issue.record("\(rejection)") }
                return true
            }
        }

        func change(_ kind: ObjectKind, _ document: Document) async throws {
            try await apply(.catalogue(.init(actor: PrincipalID(2), change: .init(kind: kind, document: document))))
        }

        func index(_ fields: String...) async throws {
            try await change(.dataset, ["code": "d", "indexes": .array(fields.map { ["fields": [.string($0)]] })])
        }

        func indexes() throws -> [String] {
            try store.withReadView { view throws(StoreError) in
                try view.indexStatistics().map { "\($0.fields[0]) \($0.state) \($0.entries)" }
            }
        }

        /// The dataset `d` with 3,000 records.
        func fill() async throws {
            let key = [UInt8](repeating: 1, count: 32)
            try await apply(.genesis(.init(clusterName: "thu", tokenKey: key, agency: "ops", system: "admin")))
            try await apply(.level(.newest, actor: PrincipalID(2)))
            try await change(.principal, ["code": "sys", "agency": "ops"])
            let fields = ["a", "b"].map { ["name": .string($0), "kind": "int64", "sensitivity": "public"] as Document }
            try await change(.dataset, ["code": "d", "owner": "ops", "class": "open", "fields": .array(fields)])
            let catalogue = try store.withReadView { view throws(StoreError) in view.catalogue }
            let writer = try #require(catalogue.principal(path: "ops/sys")).id
            let dataset = try #require(catalogue.dataset(code: "d")).id
            for batch in 0..<6 {
                let operations = (0..<500).map { number in
                    WriteOperation(
                        kind: .put, dataset: dataset, key: Array("\(batch)-\(number)".utf8),
                        fields: [.init(FieldID(1), .int64(Int64(number)))])
                }
                let write = WriteCommand(
                    principal: writer, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: operations)
                try await apply(.write(write))
            }
        }
    }

    /// The stopped builder of the life before holds the state's lock until its thread has run once more.
    private func open(_ folder: String, isLowOnSpace: Bool) async throws -> Life {
        let end = MonotonicTime.now().adding(milliseconds: 60_000)
        while MonotonicTime.now() < end {
            if let life = try? Life(folder, isLowOnSpace: isLowOnSpace) { return life }
            try await Task.sleep(for: .milliseconds(10))
        }
        return try Life(folder, isLowOnSpace: isLowOnSpace)
    }

    private func live(_ folder: String, isLowOnSpace: Bool = false, _ body: (Life) async throws -> Void) async throws {
        let life = try await open(folder, isLowOnSpace: isLowOnSpace)
        life.replica.start()
        life.builder.start()
        var problem: (any Error)?
        do { try await body(life) } catch { problem = error }
        life.builder.stop()
        life.replica.stop()
        if let problem { throw problem }
    }

    @Test func aDeletedFieldIsSweptAfterARestartAndOnAFullDisk() async throws {
        let temporary = try TemporaryFolder(prefix: "kho-builder")
        defer { temporary.remove() }
        try await live(temporary.path) { life in
            life.builder.stop()
            try await life.fill()
            try await life.change(.dataset, ["code": "d", "removed": ["a"]])
            try await life.wait("the sweep to begin") {
                try life.store.withReadView { view throws(StoreError) in try view.isSweeping }
            }
        }
        try await live(temporary.path, isLowOnSpace: true) { life in
            try await life.wait("the sweep to end") {
                try life.store.withReadView { view throws(StoreError) in
                    guard view.catalogue.dataset(code: "d")?.hasDeletedFields == true else { return false }
                    return try !view.isSweeping
                }
            }
        }
    }

    @Test func lowSpaceStopsBuildingButNotClearingAndTheBuildGoesOnAfterARestart() async throws {
        let temporary = try TemporaryFolder(prefix: "kho-builder")
        defer { temporary.remove() }
        try await live(temporary.path) { life in
            try await life.fill()
            try await life.index("a")
            try await life.wait("the first index") { try life.indexes() == ["a ready 3000"] }
        }
        try await live(temporary.path, isLowOnSpace: true) { life in
            try await life.index("b")
            try await life.wait("the dropped index to go") {
                try life.store.withReadView { view throws(StoreError) in
                    try view.nextIndexWork(isLowOnSpace: true) == nil
                }
            }
            let indexes = try life.indexes()
            #expect(indexes == ["b building 0"])
        }
        try await live(temporary.path) { life in
            let before = life.store.applied.position.index.rawValue
            try await life.wait("the second index") { try life.indexes() == ["b ready 3000"] }
            // The entry that makes it ready, the new leader's entry, and the log's time.
            #expect(life.store.applied.position.index.rawValue - before < 9)
        }
    }
}
