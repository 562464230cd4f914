import Core
import Glibc
import Store
import Testing

@testable import Replica

/// Replicas without a reserve, one of which has its state on a small disk.
@Suite struct OutOfSpaceTests {
    private final class SmallDisk {
        let path: String

        init?(at path: String) {
            try? FileAccess.makeFolders(path)
            guard mount("tmpfs", path, "tmpfs", 0, "size=16m") == 0 else { return nil }
            self.path = path
        }

        deinit { umount2(path, Int32(MNT_DETACH)) }

        func fill(leaving bytes: Int = 0) throws {
            let free: Int = try SystemDisk.shared.openFolder(path).freeBytes()
            try? SystemDisk.shared.open(path + "/other", .replace).write(
                Array(repeating: 0, count: free - bytes), at: 0)
        }

        func empty() { unlink(path + "/other") }
    }

    static var canMount: Bool {
        guard let folder = try? TemporaryFolder(prefix: "kho-mount") else { return false }
        defer { folder.remove() }
        return SmallDisk(at: folder.path) != nil
    }

    private let one = NodeID(1), other = NodeID(2)

    private func withCluster(voters: Int, _ body: (ReplicaCluster, SmallDisk) throws -> Void) throws {
        let cluster = try ReplicaCluster(voters: voters)
        cluster.segmentBytes = 1 << 20
        cluster.machine = { StrayingMachine($1, measuresSpace: false) }
        do {
            let disk = try #require(SmallDisk(at: "\(cluster.folder)/\(one)/state"))
            defer { withExtendedLifetime(disk) { cluster.stopAll() } }
            try cluster.startAll()
            try cluster.makeWorld(at: one)
            let applied: LogIndex = cluster.applied(one)
            try cluster.wait("a checkpoint") { cluster.stores[one]?.checkpointed.index ?? LogIndex(0) >= applied }
            try body(cluster, disk)
        }
        #expect(cluster.failures.texts == [])
    }

    /// With some pages left, LMDB's write is cut short.
    @Test(.enabled(if: canMount, "no right to mount"), arguments: [0, 100 << 10])
    func theOnlyVoterRefusesStartsAndCatchesUp(freeBytes: Int) throws {
        try withCluster(voters: 1) { cluster, disk in
            try disk.fill(leaving: freeBytes)
            _ = try cluster.propose(try cluster.put("large", bytes: 900_000, at: one), at: one)
            for _ in 0..<2 {
                try cluster.wait("the stall") { cluster.replicas[one]?.context.shortages.state != nil }
                #expect(try cluster.barrier(at: one) == .noQuorum)
                #expect(try cluster.propose(try cluster.put("refused", at: one), at: one) == .refused(.diskFull))
                #expect(cluster.replicas[one]?.shortage == .disk(path: disk.path + "/g-1/data.mdb"))
                cluster.stop(one)
                try cluster.start(one)
            }
            disk.empty()
            try cluster.passBarrier(at: one)
            #expect(try cluster.records(one) == 1)
            try cluster.wait("the alarm to end") { cluster.replicas[one]?.shortage == nil }
        }
    }

    @Test(.enabled(if: canMount, "no right to mount")) func aLeaderHandsOverAndCatchesUp() throws {
        try withCluster(voters: 3) { cluster, disk in
            try cluster.wait("the first node to lead") {
                cluster.replicas[try cluster.leader()]?.transferLeadership(to: one) { _ in }
                return try cluster.leader() == one
            }
            try disk.fill()
            try cluster.apply(try cluster.put("large", bytes: 900_000, at: other), at: other)
            _ = try cluster.leader(not: one)
            for number in 0..<20 { try cluster.apply(try cluster.put("k\(number)", at: other), at: other) }
            #expect(try cluster.barrier(at: one) == .noQuorum)
            disk.empty()
            try cluster.passBarrier(at: one)
            #expect(try cluster.records(one) == 21)
            try cluster.expectEqualStates()
        }
    }

    @Test(.enabled(if: canMount, "no right to mount"), arguments: [0, 400 << 10])
    func aRepairWaitsForSpace(freeBytes: Int) throws {
        try withCluster(voters: 3) { cluster, disk in
            try cluster.apply(try cluster.put("large", bytes: 900_000, at: one), at: one)
            try cluster.passBarrier(at: one)
            try disk.fill(leaving: freeBytes)
            cluster.replicas[one]?.reportDamage("a bit")
            try cluster.wait("the snapshot to be discarded") {
                guard case .snapshot = cluster.replicas[one]?.shortage else { return false }
                return FileAccess.isMissing(disk.path + "/g-2/data.mdb")
            }
            disk.empty()
            try cluster.wait("the repair") { cluster.replicas[one]?.damage == nil }
            try cluster.wait("the alarm to end") { cluster.replicas[one]?.shortage == nil }
            try cluster.expectEqualStates()
        }
    }

    /// The leader knows nothing of the map of a member that is away.
    @Test func aFullMapStallsItsNodeUntilItIsRaised() throws {
        let cluster = try ReplicaCluster()
        cluster.segmentBytes = 1 << 20
        for node in [other, NodeID(3)] { try cluster.start(node) }
        try cluster.makeWorld(at: other)
        for number in 0..<3 { try cluster.apply(try cluster.put("k\(number)", bytes: 900_000, at: other), at: other) }
        cluster.mapBytes = 2 << 20
        try cluster.start(one)
        try cluster.wait("the stall") { cluster.replicas[one]?.shortage == .map }
        #expect(try cluster.barrier(at: one) == .noQuorum)
        cluster.stop(one)
        cluster.mapBytes = 256 << 20
        try cluster.start(one)
        try cluster.passBarrier(at: one)
        #expect(try cluster.records(one) == 3)
        #expect(cluster.failures.texts == [])
    }
}
