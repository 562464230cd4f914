import Core
import Raft
import Records
import Store
import Testing

@testable import Replica

/// When the leader says that a declared index is ready.
@Suite(.serialized) struct BuildPollTests {
    /// Declares an index of more records than its entry builds, and returns its number.
    private func declare(at leader: NodeID, of cluster: ReplicaCluster) throws -> UInt32 {
        guard case .write(var write) = try cluster.put("k", at: leader) else { throw ReplicaCluster.TimedOut() }
        let dataset: DatasetID = write.operations[0].dataset
        write.operations = (0...Limits.indexStepRecords).map {
            WriteOperation(kind: .put, dataset: dataset, key: Array("k\($0)".utf8))
        }
        try cluster.apply(.write(write), at: leader)
        try cluster.change(.dataset, ["code": "units", "indexes": [["fields": ["name"]]]], at: leader)
        return try #require(
            try cluster.stores[leader]?.withReadView { view throws(StoreError) in
                view.catalogue.dataset(dataset)?.indexes.first?.id
            })
    }

    private func isDeclared(_ index: UInt32, at node: NodeID, of cluster: ReplicaCluster) throws -> Bool {
        try #require(cluster.stores[node]).withReadView { view throws(StoreError) in try view.isDeclared(index) }
    }

    @Test(arguments: [false, true]) func itWaitsForAVoterThatAnswersAndHasNotBuiltIt(stops: Bool) throws {
        let cluster = try ReplicaCluster()
        var machines: [NodeID: StrayingMachine] = [:]
        cluster.machine = { node, store in
            let machine = StrayingMachine(store)
            machines[node] = machine
            return machine
        }
        try cluster.startAll()
        let leader = try cluster.leader()
        let late = try #require(cluster.voters.voters.first { $0 != leader })
        let others: [NodeID] = cluster.voters.voters.filter { $0 != late }
        for node in others { machines[node]?.buildsIndexes.store(true, ordering: .relaxed) }
        try cluster.makeWorld(at: leader)
        let index = try declare(at: leader, of: cluster)
        try cluster.wait("a majority's builds") {
            try !isDeclared(index, at: leader, of: cluster)
                || others.allSatisfy { cluster.stores[$0]?.progress(ofIndex: index) == 513 }
        }
        // The leader asks every 50 ms.
        let end = MonotonicTime.now().adding(milliseconds: 300)
        try cluster.wait("some questions") { MonotonicTime.now() > end }
        #expect(try isDeclared(index, at: leader, of: cluster))
        if stops { cluster.stop(late) } else { machines[late]?.buildsIndexes.store(true, ordering: .relaxed) }
        try cluster.apply(try cluster.put("k", at: leader), at: leader)
        try cluster.wait("the index") { try !isDeclared(index, at: leader, of: cluster) }
    }

    @Test func anAnswerCountsAlsoIfTicksAreLongerThanItsLife() throws {
        let (cluster, query) = (try ReplicaCluster(voters: 1), NodeID(4))
        cluster.tickMilliseconds = 600
        try cluster.startAll()
        let leader = try cluster.leader()
        try cluster.makeWorld(at: leader)
        try cluster.add(query, incarnation: 4, at: leader)
        try cluster.start(query, membership: Membership.empty)
        try cluster.passBarrier(at: query)
        let index = try declare(at: leader, of: cluster)
        try cluster.wait("the index") { try !isDeclared(index, at: leader, of: cluster) }
    }

    /// A rewrite's copy has no local entries, so that entry builds the whole index there.
    @Test func itsEntryIsNeverLeftForTheSwitchOfARewrite() {
        let entry = LogEntry(
            index: LogIndex(1), term: Term(1), kind: .command, time: LogTime(milliseconds: 1),
            payload: Command.indexReady(1).encoded())
        #expect(!TransactionLoad().adding(entry).fits(GenerationSwitch.restMax))
    }
}
