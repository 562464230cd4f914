import Core
import Raft
import Testing

@testable import Replica

/// Which entries a read by a confirmed index may skip.
@Suite struct ReadScopeTests {
    /// Another leader may have committed other entries at these indexes.
    @Test func entriesThatAreNotKnownAsCommittedAreNotSkipped() throws {
        let (cluster, query) = (try ReplicaCluster(), NodeID(4))
        try cluster.startAll()
        try cluster.makeWorld(at: try cluster.leader())
        try cluster.add(query, incarnation: 4, at: try cluster.leader())
        try cluster.start(query, membership: Membership.empty)
        let replica = try #require(cluster.replicas[query])
        var status = replica.raftStatus
        try cluster.wait("an entry that no majority has") {
            cluster.network.heal()
            let leader = try cluster.leader()
            let put = try cluster.put("k", at: leader)
            try cluster.apply(put, at: query)
            for voter in cluster.voters.voters where voter != leader { cluster.network.isolate(voter) }
            cluster.replicas[leader]?.propose(put.encoded()) { _ in }
            try cluster.wait("the leader's end") { cluster.replicas[leader]?.raftStatus.role != .leader }
            let answer = Mailbox<RaftStatus>()
            replica.status { answer.post($0.raft) }
            status = try #require(answer.take()?.first)
            return status.lastIndex > status.commitIndex
        }
        let (snapshot, other) = (LogIndex(status.commitIndex.rawValue - 1), DatasetID(200))
        #expect(replica.scope(through: status.commitIndex, snapshot: snapshot).permits(other))
        #expect(!replica.scope(through: status.lastIndex, snapshot: snapshot).permits(other))
    }
}
