import AdminWire
import Core
import Disclosures
import NodeFiles
import Store
import Threads

/// The search or verification of a node's disclosure log: one at a time. It reads only while its caller waits for a
/// piece, so it stops when the caller goes. It then yields to the next job, and closes its file after a while.
final class DisclosureJob: Sendable {
    typealias Failure = AdminService.Failure

    /// The progress of one job. `@unchecked Sendable` because only the request that has taken it uses it.
    final class Cursor: @unchecked Sendable {
        fileprivate let walk: any LogWalk
        fileprivate let logs: [LogPiece.Log]
        /// The node's name, and the gaps that it knows of.
        fileprivate let node: String
        fileprivate let known: [KnownGap]
        fileprivate var next: Int64 = 0
        /// The piece before `next`, whose answer may have been lost.
        fileprivate var last: LogPiece?
        fileprivate var isDone: Bool { last?.next == nil }

        init(_ walk: any LogWalk, logs: [LogPiece.Log], node: String = "", known: [KnownGap] = []) {
            (self.walk, self.logs, self.node, self.known) = (walk, logs, node, known)
        }
    }

    private let jobs: JobTable<Cursor>
    private let pollInterval: Duration
    /// The idle time after which a job yields to a new one.
    private static let yieldMilliseconds: Double = 3_000
    /// The idle time after which a job is dropped. Its caller may be paging through the output.
    private static let idleMillisecondsMax: Double = 600_000

    /// - Parameter pollInterval: how often a job's idle time is checked.
    init(now: @escaping @Sendable () -> MonotonicTime = { .now() }, pollInterval: Duration = .seconds(5)) {
        jobs = JobTable(capacity: 1, yieldMilliseconds: Self.yieldMilliseconds, now: now)
        self.pollInterval = pollInterval
    }

    /// Begins a job, and returns its first piece.
    func begin(for owner: String, _ make: () async throws(Failure) -> Cursor) async throws(Failure) -> LogPiece {
        guard let number = jobs.reserve(for: owner) else {
            let detail = "another search or verification is in progress on this node; repeat the command later"
            throw Failure(.throttled, detail, retryAfterMilliseconds: 1_000)
        }
        let cursor: Cursor
        do throws(Failure) { cursor = try await make() } catch {
            jobs.discard(number)
            throw error
        }
        jobs.watch(number, every: pollInterval) { _, idle in idle > Self.idleMillisecondsMax ? "idle" : nil }
        return await step(cursor, of: number)
    }

    /// Returns the next piece, or the last one again.
    func piece(_ position: JobPosition, for owner: String) async throws(Failure) -> LogPiece {
        let cursor: Cursor
        do throws(JobRefusal) { cursor = try jobs.take(position.job, for: owner) } catch { throw error.failure }
        if position.piece == cursor.next, !cursor.isDone { return await step(cursor, of: position.job) }
        let repeated: LogPiece? = position.piece == cursor.next - 1 ? cursor.last : nil
        defer { jobs.putBack(cursor, of: position.job, isDone: cursor.isDone, renews: repeated != nil) }
        guard let repeated else { throw Failure(.invalidRequest, path: "piece", "the next piece is \(cursor.next)") }
        return repeated
    }

    private func step(_ cursor: Cursor, of number: Int64) async -> LogPiece {
        let step = await Blocking.run { cursor.walk.step() }
        var piece = LogPiece()
        (piece.rows, piece.gaps, piece.logs) = (step.rows, step.gaps, cursor.next == 0 ? cursor.logs : [])
        if cursor.next == 0, !cursor.known.isEmpty { piece.known = cursor.known.map(\.listed) }
        if !step.losses.isEmpty {
            piece.losses = step.losses.map { KnownGap($0, .filesDamaged, node: cursor.node).listed }
        }
        cursor.next += 1
        piece.next = step.isLast ? nil : JobPosition(job: number, piece: cursor.next)
        cursor.last = piece
        jobs.putBack(cursor, of: number, isDone: step.isLast)
        return piece
    }
}
