import Archive
import Core
import Foundation
import SegmentLog
import Store
import Synchronization
import Testing

@testable import Replica

/// Rewrites with real threads, logs and stores. The simulator runs them beside faults.
@Suite(.serialized) struct RewriteTests {
    private let one: NodeID = .init(1)

    private func started(voters: Int = 1, _ configure: (ReplicaCluster) -> Void = { _ in }) throws -> ReplicaCluster {
        let cluster: ReplicaCluster = try .init(voters: voters)
        cluster.segmentBytes = LogOptions.segmentBytesMin
        configure(cluster)
        try cluster.startAll()
        _ = try cluster.leader()
        try cluster.makeWorld(at: one)
        return cluster
    }

    private func begin(_ cluster: ReplicaCluster, at node: NodeID? = nil) -> Mailbox<RewriteOutcome> {
        let answer: Mailbox<RewriteOutcome> = .init()
        cluster.replicas[node ?? one]?.rewrite { answer.post($0) }
        return answer
    }

    private func outcome(_ answer: Mailbox<RewriteOutcome>) throws -> RewriteOutcome {
        try #require(answer.take(atMostNanoseconds: 60_000_000_000)?.first)
    }

    private func generations(_ cluster: ReplicaCluster) throws -> [String] {
        try SystemDisk.shared.names(in: "\(cluster.folder)/\(one)/state").filter { $0.hasPrefix("g-") }
    }

    /// The node's files that hold the text, also those that are unlinked but open.
    private func files(with text: String, _ cluster: ReplicaCluster, _ node: NodeID) throws -> [String] {
        let (manager, folder): (FileManager, String) = (.default, "\(cluster.folder)/\(node)/")
        let unlinked: [String] = try SystemDisk.shared.names(in: "/proc/self/fd")
            .compactMap { try? manager.destinationOfSymbolicLink(atPath: "/proc/self/fd/" + $0) }
            .filter { $0.hasPrefix(folder) && $0.hasSuffix(".mdb (deleted)") }
        return try unlinked
            + manager.subpathsOfDirectory(atPath: folder).filter {
                $0 != "log/reserve" && manager.contents(atPath: folder + $0)?.range(of: Data(text.utf8)) != nil
            }
    }

    @Test(arguments: [1, 3]) func noFileKeepsADeletedKeyOrAnOldValue(voters: Int) throws {
        let cluster: ReplicaCluster = try started(voters: voters) { $0.commitPauseMilliseconds = 1_000 }
        try cluster.change(.dataset, ["code": "units", "indexes": [["fields": ["name"]]]], at: one)
        let index: UInt32? = try cluster.stores[one]?.withReadView { view throws(StoreError) in
            view.catalogue.dataset(code: "units")?.indexes.first?.id
        }
        try cluster.apply(.indexStep(index: #require(index)), at: one)
        for number in 0..<20 {
            let text: String = "SECRET \(number) " + String(repeating: "x", count: 100)
            for key in ["\(number)-SECRET", "\(number)-kept"] {
                try cluster.apply(cluster.put(key, text: text, at: one), at: one)
            }
        }
        // An open image keeps the old pages from being overwritten before they are searched.
        var images: [NodeID: SnapshotSource] = [:]
        for node in cluster.voters.voters {
            try cluster.passBarrier(at: node)
            images[node] = try cluster.stores[node]?.exportSnapshot()
        }
        do {
            // A snapshot that was received and never installed.
            let store: StateStore = try #require(cluster.stores[one])
            let source: SnapshotSource = try store.exportSnapshot()
            try store.beginInstall(source.header).write(#require(try source.nextChunk()))
        }
        for number in 0..<20 {
            try cluster.apply(cluster.put("\(number)-kept", text: "corrected", at: one), at: one)
            try cluster.apply(cluster.delete("\(number)-SECRET", at: one), at: one)
        }
        for node in cluster.voters.voters {
            try cluster.passBarrier(at: node)
            #expect(try files(with: "SECRET", cluster, node).count > 2)
            // An index holds each byte of a text plus one.
            #expect(try files(with: "TFDSFU", cluster, node) != [])
            images[node] = nil
            let report: RewriteReport = try outcome(begin(cluster, at: node)).get()
            #expect(try files(with: "SECRET", cluster, node) == [])
            #expect(try files(with: "TFDSFU", cluster, node) == [])
            cluster.stop(node)
            try cluster.start(node)
            #expect(cluster.replicas[node]?.rewritten == report.time)
            #expect(try cluster.records(node) == 20)
        }
        try cluster.apply(cluster.put("after", at: one), at: one)
        try cluster.expectEqualStates()
        #expect(cluster.failures.texts + cluster.repairs.texts == [])
    }

    @Test func writesAndReadsGoOnAcrossSwitches() throws {
        let cluster: ReplicaCluster = try started { ($0.retainedLogBytes, $0.applyOperationsMax) = (1, 2) }
        // More than one chunk.
        for key in ["a", "b", "c"] { try cluster.apply(cluster.put(key, bytes: 600_000, at: one), at: one) }
        var written: UInt64 = 3
        for _ in 0..<3 {
            let answer: Mailbox<RewriteOutcome> = begin(cluster)
            try cluster.wait("the rewrite") {
                try cluster.apply(cluster.put("k\(written)", at: one), at: one)
                written += 1
                try cluster.passBarrier(at: one)
                #expect(try cluster.records(one) == written)
                return answer.hasItems
            }
            _ = try outcome(answer).get()
        }
        #expect(try generations(cluster) == ["g-4"])
    }

    /// A query node keeps space for its disclosure log, and needs no more than a storage node.
    @Test(arguments: [0, 2 << 20]) func withoutRoomItDoesNotBeginAndNamesTheBytes(keptBytes: Int) throws {
        let cluster: ReplicaCluster = try started { cluster in
            (cluster.lowDiskBytes, cluster.keptDiskBytes) = (keptBytes + 1 << 20, keptBytes)
            cluster.machine = { _, store in
                let machine: StrayingMachine = .init(store)
                machine.say(freeDiskBytes: 4 << 20)
                return machine
            }
        }
        let needed: Int = try StateCopy(of: #require(cluster.stores[one])).expectedBytes + 4 << 20
        #expect(try outcome(begin(cluster)) == .failure(.noRoom(neededBytes: needed, freeBytes: 4 << 20)))
        #expect(try generations(cluster) == ["g-1"])
    }

    @Test func writesEndThePaceBeforeTheyOutrunTheCopy() throws {
        let cluster: ReplicaCluster = try started {
            ($0.snapshotBytesPerSecond, $0.retainedLogBytes, $0.unappliedBytesMax) = (1, 1_000, 100_000)
        }
        let answer: Mailbox<RewriteOutcome> = begin(cluster)
        try cluster.wait("the copy") { try generations(cluster).count == 2 }
        try cluster.apply(cluster.put("k", bytes: 30_000, at: one), at: one)
        _ = try outcome(answer).get()
        #expect(try cluster.records(one) == 1)
    }

    @Test func failedAttemptsLeaveNoSegments() throws {
        let cluster: ReplicaCluster = try started { $0.retainedLogBytes = 1 << 20 }
        // A file takes the name of each copy's folder.
        for number in 2...4 {
            try Data().write(to: URL(filePath: "\(cluster.folder)/\(one)/state/g-\(number)"))
            #expect(throws: RewriteFailure.self) { try outcome(begin(cluster)).get() }
            try cluster.apply(cluster.put("k", at: one), at: one)
        }
        try cluster.wait("one segment") { try cluster.status(one).logBytes == LogOptions.segmentBytesMin }
    }

    /// At a byte a second the copy stands still after its first chunk.
    @Test(arguments: [RewriteFailure.outrun, .snapshotArrived, .stopped])
    func anAbortLeavesTheOldState(cause: RewriteFailure) throws {
        let machines: Mailbox<StrayingMachine> = .init()
        let cluster: ReplicaCluster = try started {
            ($0.snapshotBytesPerSecond, $0.retainedLogBytes, $0.unappliedBytesMax) = (1, 1_000, 50_000)
            $0.machine = { _, store in
                let machine: StrayingMachine = .init(store)
                machines.post(machine)
                return machine
            }
        }
        let answer: Mailbox<RewriteOutcome> = begin(cluster)
        try cluster.wait("the copy") { try generations(cluster).count == 2 }
        #expect(try outcome(begin(cluster)) == .failure(.alreadyRunning))
        switch cause {
        case .outrun:
            let machine: StrayingMachine = try #require(machines.take()?.first)
            machine.holdsRewrite.store(true, ordering: .relaxed)
            defer { machine.holdsRewrite.store(false, ordering: .relaxed) }
            let copied: LogIndex = try cluster.status(one).raft.commitIndex
            for _ in 0..<5 { try cluster.apply(cluster.put("k", bytes: 30_000, at: one), at: one) }
            try cluster.wait("the compaction") { try cluster.status(one).logBase.index > copied }
        case .snapshotArrived:
            var header: SnapshotHeader = try #require(cluster.stores[one]).exportSnapshot().header
            header.applied.index = LogIndex(1_000_000)
            let message: ReplicaMessage = .snapshotBegin(transfer: 1, header: header.encoded())
            cluster.replicas[one]?.receive(message.encoded(), from: NodeID(2))
        default: cluster.stop(one)
        }
        #expect(try outcome(answer) == .failure(cause))
        #expect(try generations(cluster).filter { $0 != "g-3" } == ["g-1"])
        #expect(cluster.replicas[one]?.rewritten == nil)
        #expect(cluster.failures.texts == [])
    }

    @Test(arguments: [1, 3]) func aDamagedSourceIsNotCopiedButRepaired(voters: Int) throws {
        let cluster: ReplicaCluster = try started(voters: voters)
        try cluster.apply(cluster.put("k", text: "rotten-text", at: one), at: one)
        try cluster.passBarrier(at: one)
        #expect(try cluster.rot("rotten-text", at: one) > 0)
        guard case .failure(.damaged) = try outcome(begin(cluster)) else { throw ReplicaCluster.TimedOut() }
        guard voters > 1 else { return #expect(cluster.replicas[one]?.hasMetDamageAlone == true) }
        try cluster.wait("the repair") { cluster.repairs.texts.contains { $0.contains("rebuilt") } }
        #expect(try cluster.isSound(one))
    }

    @Test func theLogWaitsForTheArchive() throws {
        let cluster: ReplicaCluster = try started { $0.isArchived = true }
        func pull(after index: LogIndex) -> CommittedItems? {
            let items: Mailbox<CommittedItems?> = .init()
            cluster.replicas[one]?.committed(CommittedRequest(after: index, written: index)) { items.post($0) }
            return items.take()?.first ?? nil
        }
        let answer: Mailbox<RewriteOutcome> = begin(cluster)
        try cluster.wait("the switch") { try generations(cluster) == ["g-2"] }
        try cluster.apply(cluster.put("k", at: one), at: one)
        let last: LogIndex = try cluster.status(one).raft.commitIndex
        try cluster.wait("a checkpoint") { try cluster.status(one).checkpointed.index >= last }
        #expect(pull(after: LogIndex(0))?.before == .zero)
        #expect(cluster.replicas[one]?.rewritePhase == .cleaning)
        let boundary: LogIndex = try #require(pull(after: LogIndex(0))?.urgentThrough)
        _ = pull(after: boundary)
        _ = try outcome(answer).get()
        #expect(try cluster.status(one).logBase.index == boundary)
    }
}
