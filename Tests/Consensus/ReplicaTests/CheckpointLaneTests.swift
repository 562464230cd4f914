import Core
import Store
import Testing

@testable import Replica

/// A checkpoint gives way to others on the disk only as long as nobody waits for it.
@Suite struct CheckpointLaneTests {
    /// A cluster in which a checkpoint of the follower's has begun that goes on until somebody is in a hurry.
    private func cluster() throws -> (ReplicaCluster, leader: NodeID, follower: NodeID) {
        let cluster = try ReplicaCluster()
        var machines: [NodeID: StrayingMachine] = [:]
        cluster.machine = { node, store in
            let machine = StrayingMachine(store)
            machines[node] = machine
            return machine
        }
        try cluster.startAll()
        let leader = try cluster.leader()
        let follower = leader == NodeID(1) ? NodeID(2) : NodeID(1)
        try cluster.makeWorld(at: leader)
        let machine = try #require(machines[follower])
        machine.slowCheckpoints()
        try cluster.wait("a slow checkpoint") {
            try cluster.apply(try cluster.put("k", at: leader), at: leader)
            return machine.slowCheckpointsBegun > 0
        }
        return (cluster, leader, follower)
    }

    @Test func whoStopsDoesNotWaitForOne() throws {
        let (cluster, _, follower) = try cluster()
        cluster.stop(follower)
        #expect(cluster.failures.texts.isEmpty, "\(cluster.failures.texts)")
    }

    @Test func aSnapshotsInstallationDoesNotWaitForOne() throws {
        let (cluster, leader, follower) = try cluster()
        #expect(try #require(cluster.replicas[follower]).reportDamage("a record does not fit its checksum"))
        try cluster.wait("the follower to be rebuilt") { cluster.replicas[follower]?.damage == nil && cluster.applied(follower) == cluster.applied(leader) }
        #expect(cluster.failures.texts.isEmpty, "\(cluster.failures.texts)")
    }
}
