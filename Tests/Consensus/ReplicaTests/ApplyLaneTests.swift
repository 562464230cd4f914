import Core
import Raft
import Store
import Synchronization
import Testing

@testable import Replica

/// When entries are applied and when readers see them, by a clock that stands still unless the test moves it.
@Suite struct ApplyLaneTests {
    private final class Stage: Sendable {
        let milliseconds = Atomic<UInt64>(1_000_000)
        let lane = Mutex<(any RunnableLane)?>(nil)
        let standsBack = Atomic(false)
        let givenBack = Atomic(0)

        func run() { _ = lane.withLock { $0 }?.runBatch(atMost: .max) }
    }

    private final class Course {
        private let stage = Stage()
        private let folder: ReplicaCluster
        private let store: StateStore
        var standsBack: Bool { stage.standsBack.load(ordering: .relaxed) }
        /// How often memory was given back.
        var givenBack: Int { stage.givenBack.load(ordering: .relaxed) }
        let machine: StrayingMachine
        let lane: ApplyLane

        /// Of entries that may wait for a second, and of which so many make a transaction.
        init(entriesMax: Int = 4, isWaitedFor: Bool = false) throws {
            // For its folder.
            folder = try ReplicaCluster(voters: 1)
            store = try StateStore(directory: folder.folder + "/lane", cluster: ClusterID(high: 1, low: 2), options: .init(mapBytes: 64 << 20))
            machine = StrayingMachine(store)
            var options = ReplicaOptions(node: NodeID(1))
            (options.commitPauseMilliseconds, options.applyEntriesMax, options.isWaitedFor) = (1_000, entriesMax, isWaitedFor)
            let stage = stage
            let host = ReplicaHost(
                now: { MonotonicTime(nanoseconds: stage.milliseconds.load(ordering: .relaxed) * 1_000_000) }, wallMilliseconds: { 0 }, draw: { 0 },
                run: { lane in
                    stage.lane.withLock { $0 = lane }
                    return {}
                }, posted: { _ in }, watch: nil, standBack: { stage.standsBack.store(true, ordering: .relaxed) },
                giveMemoryBack: { stage.givenBack.add(1, ordering: .relaxed) })
            let context = LaneDesk().context(machine, host: host, options: options)
            lane = ApplyLane(context, checkpoints: CheckpointLane(context))
            lane.start()
            _ = stage.lane.withLock { $0 }?.begin()
        }

        /// Leaves these, after so many milliseconds, and lets the lane work. How far readers see the log then.
        func after(_ pause: UInt64 = 0, _ items: ApplyLane.Item...) -> UInt64 {
            stage.milliseconds.add(pause, ordering: .relaxed)
            for item in items { lane.post(item) }
            stage.run()
            return store.applied.position.index.rawValue
        }

        deinit {
            lane.stop()
            stage.run()
        }
    }

    private func entries(_ indexes: ClosedRange<UInt64>) -> ApplyLane.Item {
        .apply(indexes.map { LogEntry(index: LogIndex($0), term: Term(1), kind: .time, time: LogTime(milliseconds: 1), payload: []) })
    }

    private func waitsFor(_ index: UInt64, _ heard: Mailbox<ProposalResult>) -> ApplyLane.Item {
        .expect([.success(LogPosition(index: LogIndex(index), term: Term(1)))], deadline: MonotonicTime(nanoseconds: .max)) { heard.post($0[0]) }
    }

    /// An entry that does nothing and has so many bytes.
    private func entry(_ index: UInt64, bytes: Int) -> ApplyLane.Item {
        .apply([LogEntry(index: LogIndex(index), term: Term(1), kind: .time, time: LogTime(milliseconds: 1), payload: [UInt8](repeating: 0, count: bytes))])
    }

    @Test func applyingStandsBackUnlessClientsWaitForIt() throws {
        #expect(try Course().standsBack)
        let course = try Course(isWaitedFor: true)
        _ = course.after(0, entry(1, bytes: 1 << 20))
        #expect(!course.standsBack)
    }

    /// Ten seconds after the last entry of one that was large; nothing need come for it.
    @Test func memoryIsGivenBackAfterAnImport() throws {
        let course = try Course()
        for index in 1...3 as ClosedRange<UInt64> { _ = course.after(0, entry(index, bytes: 16 << 20)) }
        _ = course.after(10_000)
        #expect(course.givenBack == 0, "too little was imported")
        _ = course.after(0, entry(4, bytes: 16 << 20))
        _ = course.after(9_999)
        #expect(course.givenBack == 0, "the import may go on")
        _ = course.after(1)
        _ = course.after(20_000, entry(5, bytes: 100))
        #expect(course.givenBack == 1)
    }

    @Test func readersAreShownWhatTheyWaitFor() throws {
        let course = try Course()
        #expect(course.after(0, entries(1...2)) == 0)
        let heard = Mailbox<ProposalResult>()
        // Who proposed is told before.
        #expect(course.after(0, waitsFor(3, heard), entries(3...3)) == 0)
        #expect(heard.takeNow(atMost: 9)?.count == 1)
        let seen = Mailbox<Bool>()
        #expect(course.after(0, .whenApplied(LogIndex(3)) { seen.post($0) }) == 3)
        #expect(seen.takeNow(atMost: 9) == [true])
    }

    @Test func aPauseEndsAndATransactionFills() throws {
        let course = try Course()
        #expect(course.after(0, entries(1...1)) == 0)
        #expect(course.after(999, entries(2...2)) == 0)
        #expect(course.after(1) == 2)
        #expect(course.after(0, entries(3...5)) == 2)
        // The fourth fills it, and the next one begins another.
        #expect(course.after(0, entries(6...7)) == 6)
        #expect(course.after(0, entries(8...15)) == 14)
    }

    /// Not all of them when readers are to see them: others would wait for a processor meanwhile.
    @Test func manyAreAppliedAsTheyCome() throws {
        let course = try Course(entriesMax: 10_000)
        #expect(course.after(0, entries(1...511)) == 0)
        #expect(course.machine.entriesStaged == 0)
        #expect(course.after(0, entries(512...1_100)) == 0)
        #expect(course.machine.entriesStaged == 1_024)
        #expect(course.after(1_000) == 1_100)
        #expect(course.machine.entriesStaged == 1_100)
    }

    /// Who has just looked will look again, and need not wait for the work then.
    @Test func whereSomebodyLooksNothingIsKept() throws {
        let course = try Course()
        course.lane.noteInterest()
        #expect(course.after(19, entries(1...1)) == 1)
        #expect(course.after(1, entries(2...2)) == 1)
        course.lane.noteInterest()
        #expect(course.after(0, entries(3...3)) == 3)
    }
}
