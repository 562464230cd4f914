import Core
import Store
import Synchronization
import Testing

@testable import Replica

/// How many written bytes make a checkpoint due.
@Suite struct CheckpointPaceTests {
    /// In MiB.
    @Test(arguments: [(0, 4), (320, 10), (100_000, 64)]) func itIsDueSoonerOnASmallDisk(free: Int, due: Int) throws {
        let folder = try TemporaryFolder(prefix: "kho-pace")
        defer { folder.remove() }
        let store = try StateStore(
            directory: folder.path + "/state", cluster: ClusterID(high: 1, low: 2), options: .init(mapBytes: 64 << 20))
        let machine = StrayingMachine(store), posts = Atomic<Int>(0)
        let host = ReplicaHost(
            now: { MonotonicTime(nanoseconds: 1 << 40) }, wallMilliseconds: { 0 }, draw: { 0 }, run: { _ in {} },
            posted: { if $0.kind == .checkpoint { posts.add(1, ordering: .relaxed) } }, watch: nil,
            giveMemoryBack: {})
        var options = ReplicaOptions(node: NodeID(1))
        (options.checkpointBytes, options.lowDiskBytes) = (64 << 20, 1)
        machine.say(freeDiskBytes: 640 << 20)
        let lane = CheckpointLane(LaneDesk().context(machine, host: host, options: options))
        // Each round measures anew.
        machine.say(freeDiskBytes: free << 20)
        _ = lane.take([])
        let counts: [Int] = [(due << 20) - 1, 1].map { bytes in
            lane.applied(bytes: bytes)
            return posts.load(ordering: .relaxed)
        }
        #expect(counts == [0, 1])
    }
}
