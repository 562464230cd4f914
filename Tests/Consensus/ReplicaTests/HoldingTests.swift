import Core
import Records
import Store
import Testing

@testable import Replica

/// What is committed and nobody waits to see is shown together with more, and not so late or so much that a map which fills is seen too late.
@Suite struct HoldingTests {
    /// A cluster that holds what it may for hours, and a follower in it.
    private func cluster(operations: Int = 65_536) throws -> (ReplicaCluster, leader: NodeID, follower: NodeID, machines: [StrayingMachine]) {
        let cluster = try ReplicaCluster()
        var machines: [StrayingMachine] = []
        cluster.machine = { _, store in
            machines.append(StrayingMachine(store))
            return machines[machines.count - 1]
        }
        (cluster.commitPauseMilliseconds, cluster.freshnessMilliseconds, cluster.applyOperationsMax) = (10_000_000, 10_000_000, operations)
        // At a mark of the log's time everybody shows what there is: none comes.
        cluster.comparisonMilliseconds = 1 << 50
        try cluster.startAll()
        let leader = try cluster.leader()
        try cluster.makeWorld(at: leader)
        return (cluster, leader, leader == NodeID(1) ? NodeID(2) : NodeID(1), machines)
    }

    @Test func whereTheMapIsNearlyFullNothingIsHeld() throws {
        let (cluster, leader, follower, machines) = try cluster()
        for i in 0..<5 { try cluster.apply(try cluster.put("k\(i)", at: leader), at: leader) }
        for machine in machines { machine.say(.nearlyFull) }
        guard case let .written(last)? = try cluster.apply(try cluster.delete("k0", at: leader), at: leader) else { return #expect(Bool(false)) }
        for node in [leader, follower] { try cluster.wait("\(node) to show what nobody waits for") { cluster.applied(node) >= last } }
        #expect(cluster.failures.texts.isEmpty, "\(cluster.failures.texts)")
    }

    /// Who proposes hears what became of it when it is applied; who reads behind a barrier sees it.
    @Test func outcomesAreToldBeforeReadersSeeThem() throws {
        let (cluster, leader, _, _) = try cluster()
        // Its age is found out behind a barrier once, which shows what there is.
        try cluster.passBarrierAndRest(at: leader)
        var last = LogIndex(0)
        for i in 0..<5 {
            guard case let .written(index)? = try cluster.apply(try cluster.put("k\(i)", at: leader), at: leader) else { return #expect(Bool(false)) }
            last = index
        }
        #expect(cluster.applied(leader) < last)
        #expect(try cluster.records(leader) == 0)
        try cluster.passBarrier(at: leader)
        #expect(cluster.applied(leader) >= last)
        #expect(try cluster.records(leader) == 5)
        #expect(cluster.failures.texts.isEmpty, "\(cluster.failures.texts)")
    }

    /// Who is told that somebody may do something, or may not any more, finds it so.
    @Test func aChangeOfRightsIsSeenByThenWithAllBeforeIt() throws {
        let (cluster, leader, _, _) = try cluster()
        for i in 0..<5 {
            try cluster.apply(try cluster.put("k\(i)", at: leader), at: leader)
            try cluster.change(.principal, ["code": .string("p\(i)"), "agency": "a"], at: leader)
            let isKnown = try #require(cluster.stores[leader]).withReadView { view throws(StoreError) in view.catalogue.principal(path: "a/p\(i)") != nil }
            #expect(isKnown)
            #expect(try cluster.records(leader) == UInt64(i + 1))
        }
        #expect(cluster.failures.texts.isEmpty, "\(cluster.failures.texts)")
    }

    /// Of operations, whatever few bytes and entries they are.
    @Test func soManyOperationsAreNotHeldAndAreNoOneTransaction() throws {
        let (cluster, leader, follower, machines) = try cluster(operations: 3)
        try cluster.passBarrier(at: follower)
        let before = try #require(cluster.stores[follower]).applied.position.index
        for i in 0..<7 { try cluster.apply(try cluster.put("k\(i)", at: leader), at: leader) }
        try cluster.passBarrier(at: leader)
        let last = try #require(cluster.stores[leader]).applied.position.index.rawValue
        // The last one may wait for two more. Two nodes commit without the third, which may not have begun yet.
        for node in cluster.voters.voters {
            try cluster.wait("\(node) to apply all but one or two") { cluster.applied(node).rawValue + 2 >= last }
        }
        #expect(before.rawValue + 5 <= last)
        #expect(machines.allSatisfy { (1...3).contains($0.commandsMax) }, "\(machines.map(\.commandsMax))")
        #expect(cluster.failures.texts.isEmpty, "\(cluster.failures.texts)")
    }

    @Test func operationsAreCountedByTheHead() throws {
        func write(_ count: Int) -> [UInt8] {
            let operations = (0..<count).map { WriteOperation(kind: .delete, dataset: DatasetID(1), key: [UInt8($0)], fields: []) }
            return Command.write(WriteCommand(principal: PrincipalID(1), session: .none, sequence: 0, policyIndex: LogIndex(0), operations: operations)).encoded()
        }
        for count in [1, 2, 40] { #expect(Command.operations(write(count)) == count) }
        #expect(Command.operations(Command.openSession(PrincipalID(1)).encoded()) == 1)
        for bytes in [[], [9], Array(write(40).prefix(20))] { #expect(Command.operations(bytes) == 1) }
    }
}
