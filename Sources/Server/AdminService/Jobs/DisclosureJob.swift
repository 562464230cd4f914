import AdminWire
import Core
import Disclosures
import Synchronization
import Threads

/// The search or verification of a node's disclosure log: one at a time. It reads only while its caller waits for a
/// piece, so it stops when the caller goes. It then yields to the next job, and closes its file after a while.
final class DisclosureJob: Sendable {
    typealias Failure = AdminService.Failure

    /// Owned by whoever has set `isTaken`, which is why it may be `@unchecked Sendable`.
    final class Course: @unchecked Sendable {
        fileprivate let walk: any LogWalk
        fileprivate let logs: [LogPiece.Log]
        fileprivate var next: Int64 = 0
        /// Its answer may have been lost.
        fileprivate var last: LogPiece?

        init(_ walk: any LogWalk, logs: [LogPiece.Log]) { (self.walk, self.logs) = (walk, logs) }
    }

    private struct State {
        var number: Int64 = 0
        var owner = ""
        var course: Course?
        var isTaken = false
        var isDone = true
        var asked = MonotonicTime(nanoseconds: 0)

        func idleMilliseconds(at now: MonotonicTime) -> Double { isTaken ? 0 : now.milliseconds(since: asked) }
    }

    private let state = Mutex(State())
    private let now: @Sendable () -> MonotonicTime
    private let lookPause: Duration
    /// Without a request for so long, a job yields to a new one.
    private static let yieldMilliseconds = 3_000.0
    /// Without a request for so long, it is dropped. Its caller may be paging through the output.
    private static let patienceMilliseconds = 600_000.0

    /// - Parameter lookPause: between two looks at whether a job is to be dropped.
    init(now: @escaping @Sendable () -> MonotonicTime = { .now() }, lookPause: Duration = .seconds(5)) {
        (self.now, self.lookPause) = (now, lookPause)
    }

    /// Begins a job, and returns its first piece.
    func begin(for owner: String, _ make: () async throws(Failure) -> Course) async throws(Failure) -> LogPiece {
        let number = Int64(max(1, SystemRandom.uint64() >> 1))
        let isFree = state.withLock { state in
            guard state.isDone || state.idleMilliseconds(at: now()) > Self.yieldMilliseconds else { return false }
            state = State(number: number, owner: owner, isTaken: true, isDone: false)
            return true
        }
        guard isFree else {
            let detail = "another search or verification is in progress on this node; repeat the command later"
            throw Failure(.throttled, detail, retryAfterMilliseconds: 1_000)
        }
        let course: Course
        do throws(Failure) { course = try await make() } catch {
            state.withLock { $0 = State() }
            throw error
        }
        Task { [weak self, lookPause] in
            while self?.keeps(number) == true { try? await Task.sleep(for: lookPause) }
        }
        return await step(course, of: number)
    }

    func piece(_ place: JobPosition, for owner: String) async throws(Failure) -> LogPiece {
        let taken: Result<Course, Failure> = state.withLock { state in
            guard state.number == place.job, state.owner == owner, let course = state.course else {
                return .failure(Failure(.refused, "the node has ended this job after a pause; repeat the command"))
            }
            guard !state.isTaken else { return .failure(Failure(.throttled, retryAfterMilliseconds: 200)) }
            guard place.piece == course.next - 1 || place.piece == course.next && !state.isDone else {
                return .failure(Failure(.invalidRequest, path: "piece", "the next piece is \(course.next)"))
            }
            state.isTaken = true
            return .success(course)
        }
        let course = try taken.get()
        guard place.piece < course.next, let last = course.last else { return await step(course, of: place.job) }
        giveBack(course, of: place.job)
        return last
    }

    private func step(_ course: Course, of number: Int64) async -> LogPiece {
        let step = await Blocking.run { course.walk.step() }
        var piece = LogPiece()
        (piece.rows, piece.gaps, piece.logs) = (step.rows, step.gaps, course.next == 0 ? course.logs : [])
        course.next += 1
        piece.next = step.isLast ? nil : JobPosition(job: number, piece: course.next)
        course.last = piece
        giveBack(course, of: number)
        return piece
    }

    private func giveBack(_ course: Course, of number: Int64) {
        state.withLock { state in
            // A finished job yields at once, even while its last piece is repeated.
            guard state.number == number else { return }
            (state.course, state.isTaken, state.isDone, state.asked) = (course, false, course.last?.next == nil, now())
        }
    }

    private func keeps(_ number: Int64) -> Bool {
        state.withLock { state in
            let isOver = state.idleMilliseconds(at: now()) > Self.patienceMilliseconds
            if state.number == number, isOver { state = State() }
            return state.number == number
        }
    }
}
