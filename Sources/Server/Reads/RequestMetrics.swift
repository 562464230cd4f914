import Core
import Wire

/// What clients have asked and how it ended, in plain integers that one event loop owns.
package struct RequestMetrics: Sendable {
    /// What was asked.
    package enum Operation: UInt8, Sendable, CaseIterable {
        case get, multiGet, scan, count, describe, bind, openSession, put, update, delete, batch, watch, steward, load
        case match

        /// Returns nil for an opcode that is no request of a client.
        package init?(_ opcode: Opcode) {
            switch opcode {
            case .get: self = .get
            case .multiGet: self = .multiGet
            case .scan: self = .scan
            case .count: self = .count
            case .describe: self = .describe
            case .bind: self = .bind
            case .openSession: self = .openSession
            case .put: self = .put
            case .update: self = .update
            case .delete: self = .delete
            case .batch: self = .batch
            case .watch: self = .watch
            case .steward: self = .steward
            case .load: self = .load
            case .match: self = .match
            default: return nil
            }
        }
    }

    /// How a request that failed has ended.
    package enum Failure: Int, Sendable, CaseIterable {
        /// The caller is nobody, or has no right.
        case denied
        /// The request is malformed, breaks a rule or a condition, or names what is not there.
        case refused
        /// The client asks for too much at a time.
        case throttled
        /// This node or the cluster could not do it now.
        case unavailable
        case cancelled
        /// A fault of the node.
        case failed

        package init(_ code: ErrorCode?) {
            switch code {
            case .unauthenticated, .unknownHandle, .denied: self = .denied
            case .throttled: self = .throttled
            case .unavailable, .stale, .goingAway, .shuttingDown, .outcomeUnknown, .lowSpace: self = .unavailable
            case .cancelled: self = .cancelled
            case .internal: self = .failed
            default: self = .refused
            }
        }
    }

    /// The answered requests by operation, errors included. Its size is the number of `Operation`s.
    private var answers = InlineArray<15, Int>(repeating: 0)
    /// The errors by operation and failure.
    private var failures = [Int](repeating: 0, count: Operation.allCases.count * Failure.allCases.count)

    /// The latencies of GETs and MULTIGETs, and of writes.
    package private(set) var reads = TimeHistogram(), writes = TimeHistogram()
    /// The latencies of counts, of each batch of a scan, and of each WATCH without its wait.
    package var scans = TimeHistogram()
    /// GETs that came together, and were answered since the clock was read.
    private struct Together {
        var since = MonotonicTime(nanoseconds: 0)
        var count = 0
    }

    /// The first `recentCount` elements are in use. They are inline, since an array costs more than the rest.
    private var recentGets = InlineArray<16, Together>(repeating: Together())
    private var recentCount = 0
    /// The GETs since `beginGets` that were postponed, and those that failed.
    private var postponedGets = 0, failedGets = 0

    package init() {}

    /// Counts a request other than a GET that was answered, perhaps with an error.
    package mutating func answered(_ operation: Operation) { answers[Int(operation.rawValue)] += 1 }

    /// Counts an error. Where it is no GET, `answered` counts it too.
    package mutating func failed(_ operation: Operation, _ failure: Failure) {
        failures[index(operation, failure)] += 1
        guard operation == .get else { return }
        answers[Int(operation.rawValue)] += 1
        failedGets += 1
    }

    /// Counts a request that was not accepted.
    package mutating func refused(_ operation: Operation, _ code: ErrorCode?) {
        if operation != .get { answered(operation) }
        failed(operation, Failure(code))
    }

    private func index(_ operation: Operation, _ failure: Failure) -> Int {
        Int(operation.rawValue) * Failure.allCases.count + failure.rawValue
    }

    // MARK: GETs, which are counted together

    package mutating func beginGets() { (postponedGets, failedGets) = (0, 0) }

    /// Notes that the current GET is answered later.
    package mutating func postponedGet() { postponedGets += 1 }

    /// Notes GETs that fail without being handled, so that `endGets` does not count them.
    package mutating func leaveGetsOut(_ count: Int) { failedGets -= count }

    /// Counts the GETs that were handled since `beginGets`. Their latency ends with the next `recordLatencies`.
    package mutating func endGets(_ count: Int, since: MonotonicTime) {
        let answered = count - postponedGets
        answers[Int(Operation.get.rawValue)] += answered - failedGets
        guard answered > 0 else { return }
        // A loop reads the clock before there are more.
        if recentCount == recentGets.count { return recentGets[recentCount - 1].count += answered }
        recentGets[recentCount] = Together(since: since, count: answered)
        recentCount += 1
    }

    /// Ends the latencies of the recent GETs, and returns `now`. So a GET needs no clock read of its own.
    @discardableResult package mutating func recordLatencies(at now: MonotonicTime) -> MonotonicTime {
        for index in 0..<recentCount {
            reads.add(nanoseconds: now.nanoseconds(since: recentGets[index].since), count: recentGets[index].count)
        }
        recentCount = 0
        return now
    }

    // MARK: Others

    /// Records the latency of a request other than a GET.
    package mutating func took(nanoseconds: UInt64, _ operation: Operation) {
        switch operation {
        case .multiGet, .match: reads.add(nanoseconds: nanoseconds)
        case .count: scans.add(nanoseconds: nanoseconds)
        case .put, .update, .delete, .batch: writes.add(nanoseconds: nanoseconds)
        // Each batch of a scan is timed by itself, and a WATCH without its wait.
        case .get, .scan, .watch, .describe, .bind, .openSession, .steward, .load: break
        }
    }

    // MARK: Sums

    package mutating func add(_ other: RequestMetrics) {
        for index in answers.indices { answers[index] += other.answers[index] }
        for index in failures.indices { failures[index] += other.failures[index] }
        reads.add(other.reads)
        scans.add(other.scans)
        writes.add(other.writes)
    }

    package func failures(_ operation: Operation, _ failure: Failure) -> Int { failures[index(operation, failure)] }

    /// Returns the number of requests that were answered with what they asked for.
    package func successes(_ operation: Operation) -> Int {
        Failure.allCases.reduce(answers[Int(operation.rawValue)]) { $0 - failures(operation, $1) }
    }
}
