import AdminWire
import Core
import Synchronization
import TestSupport
import Testing
import Wire

@testable import AdminService
@testable import Disclosures

/// A node runs one search or verification at a time, and hands it out in pieces.
@Suite struct DisclosureJobTests {
    private final class World: Sendable {
        let milliseconds = Atomic<UInt64>(0)
        /// How often the job has asked for the time.
        let polls = Atomic(0)
        /// Walks that hold their files.
        let walks = Atomic(0)

        func pass(seconds: UInt64) { milliseconds.add(seconds * 1_000, ordering: .sequentiallyConsistent) }

        func now() -> MonotonicTime {
            polls.add(1, ordering: .sequentiallyConsistent)
            return MonotonicTime(nanoseconds: milliseconds.load(ordering: .sequentiallyConsistent) * 1_000_000)
        }
    }

    /// Three steps, whose rows are 1, 2 and 3.
    private final class Walk: LogWalk {
        private let world: World
        private var steps: Int64 = 0

        init(_ world: World) {
            self.world = world
            world.walks.add(1, ordering: .sequentiallyConsistent)
        }

        deinit { world.walks.subtract(1, ordering: .sequentiallyConsistent) }

        func step() -> WalkStep {
            steps += 1
            var step = WalkStep()
            step.rows = [.int(steps)]
            step.isLast = steps == 3
            return step
        }
    }

    private typealias Failure = DisclosureJob.Failure
    private let world = World()
    private let job: DisclosureJob

    init() { job = DisclosureJob(now: { [world] in world.now() }, pollInterval: .milliseconds(2)) }

    private func begin(for owner: String = "a") async throws(Failure) -> LogPiece {
        try await job.begin(for: owner) { () async throws(Failure) in DisclosureJob.Cursor(Walk(world), logs: []) }
    }

    private func piece(after piece: LogPiece, for owner: String = "a") async throws -> LogPiece {
        try await job.piece(try #require(piece.next), for: owner)
    }

    private func refusal(_ call: () async throws -> LogPiece) async -> ErrorCode? {
        do { _ = try await call() } catch { return (error as? Failure)?.error.code }
        return nil
    }

    @Test func piecesComeInOrderToTheirOwnerAndTheLastOneMayBeRepeated() async throws {
        let first = try await begin()
        let number = try #require(first.next).job
        #expect(await refusal { try await piece(after: first, for: "b") } == .refused)
        #expect(await refusal { try await job.piece(JobPosition(job: number, piece: 2), for: "a") } == .invalidRequest)
        let second = try await piece(after: first), again = try await piece(after: first)
        let last = try await piece(after: second), lastAgain = try await piece(after: second)
        #expect([first, second, again, last, lastAgain].flatMap(\.rows) == [1, 2, 2, 3, 3] && last.next == nil)
        #expect(await refusal { try await piece(after: first) } == .invalidRequest)
        #expect(await refusal { try await job.piece(JobPosition(job: number, piece: 3), for: "a") } == .invalidRequest)
    }

    @Test func aSecondJobIsRefusedUntilTheFirstHasEnded() async throws {
        var last = try await begin()
        while last.next != nil {
            // Each piece renews the time.
            world.pass(seconds: 2)
            #expect(await refusal { try await begin(for: "b") } == .throttled)
            last = try await piece(after: last)
        }
        #expect(try await begin(for: "b").rows == [1])
    }

    @Test func aJobThatIsAtWorkNeverYieldsAndOneThatFailsFreesTheNode() async throws {
        let failed = await refusal {
            try await job.begin(for: "a") { () async throws(Failure) in
                world.pass(seconds: 3_600)
                #expect(await refusal { try await begin(for: "b") } == .throttled)
                throw Failure(.unavailable)
            }
        }
        #expect(failed == .unavailable)
        #expect(try await begin(for: "b").rows == [1])
    }

    @Test func aJobWhoseCallerPausesYieldsAndIsNotContinuedWithAnothersRows() async throws {
        let first = try await begin()
        world.pass(seconds: 4)
        let other = try await begin()
        #expect(await refusal { try await piece(after: first) } == .refused)
        #expect(try await piece(after: other).rows == [2])
    }

    @Test func aJobIsDroppedAfterTenMinutesWithoutARequest() async throws {
        let first = try await begin()
        world.pass(seconds: 599)
        let polls = world.polls.load(ordering: .sequentiallyConsistent)
        try await until("the node has polled") { world.polls.load(ordering: .sequentiallyConsistent) > polls + 1 }
        let second = try await piece(after: first)
        world.pass(seconds: 601)
        try await until("its files are closed") { world.walks.load(ordering: .sequentiallyConsistent) == 0 }
        #expect(await refusal { try await piece(after: second) } == .refused)
    }
}
