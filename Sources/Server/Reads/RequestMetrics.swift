import Core
import Wire

/// What clients have asked and how it ended, in plain integers that one event loop owns.
package struct RequestMetrics: Sendable {
    /// What was asked.
    package enum Operation: UInt8, Sendable, CaseIterable {
        case get, multiGet, scan, count, describe, bind, openSession, put, update, delete, batch, watch, steward

        /// Nil for what is no request of a client.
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
            default: return nil
            }
        }
    }

    /// How a request that failed has ended.
    package enum Failure: Int, Sendable, CaseIterable {
        /// The caller is nobody, or has no right.
        case denied
        /// For what it asks: it is malformed, breaks a rule or a condition, or names what is not there.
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

    /// By operation: all that were answered, also with an error.
    private var answers = InlineArray<13, Int>(repeating: 0)
    /// By operation and failure.
    private var failures = [Int](repeating: 0, count: Operation.allCases.count * Failure.allCases.count)

    /// Of GETs and MULTIGETs, and of writes.
    package private(set) var reads = TimeHistogram(), writes = TimeHistogram()
    /// Of counts, and of each batch of a scan, and of each WATCH without its wait.
    package var scans = TimeHistogram()
    /// GETs that came together, and were answered since the time was looked at.
    private struct Together {
        var since = MonotonicTime(nanoseconds: 0)
        var count = 0
    }

    /// The first `recentCount` of them count. In place, since an array costs more than the rest.
    private var recentGets = InlineArray<16, Together>(repeating: Together())
    private var recentCount = 0
    /// Of the GETs that are looked at: those that are answered later, and those that were answered with an error.
    private var postponedGets = 0, failedGets = 0

    package init() {}

    /// Another request than a GET was answered, perhaps with an error.
    package mutating func answered(_ operation: Operation) { answers[Int(operation.rawValue)] += 1 }

    /// A request is answered with an error. Where it is no GET, `answered` counts it too.
    package mutating func failed(_ operation: Operation, _ failure: Failure) {
        failures[place(operation, failure)] += 1
        guard operation == .get else { return }
        answers[Int(operation.rawValue)] += 1
        failedGets += 1
    }

    /// One that was not taken at all.
    package mutating func refused(_ operation: Operation, _ code: ErrorCode?) {
        if operation != .get { answered(operation) }
        failed(operation, Failure(code))
    }

    private func place(_ operation: Operation, _ failure: Failure) -> Int {
        Int(operation.rawValue) * Failure.allCases.count + failure.rawValue
    }

    // MARK: GETs, which are counted together

    package mutating func beginGets() { (postponedGets, failedGets) = (0, 0) }

    /// The GET that was looked at last waits for something else.
    package mutating func postponedGet() { postponedGets += 1 }

    /// So many GETs are answered with an error without being looked at: `endGets` does not count them.
    package mutating func leaveGetsOut(_ count: Int) { failedGets -= count }

    /// So many GETs were looked at since `beginGets`. They came together; their time ends with the next `look`.
    package mutating func endGets(_ count: Int, since: MonotonicTime) {
        let answered = count - postponedGets
        answers[Int(Operation.get.rawValue)] += answered - failedGets
        guard answered > 0 else { return }
        // A loop looks before there are more.
        if recentCount == recentGets.count { return recentGets[recentCount - 1].count += answered }
        recentGets[recentCount] = Together(since: since, count: answered)
        recentCount += 1
    }

    /// The time, which is looked at for other reasons too: a GET costs no look of its own.
    @discardableResult package mutating func look(_ now: MonotonicTime) -> MonotonicTime {
        for place in 0..<recentCount {
            reads.add(nanoseconds: now.nanoseconds(since: recentGets[place].since), count: recentGets[place].count)
        }
        recentCount = 0
        return now
    }

    // MARK: Others

    /// Another request than a GET was answered.
    package mutating func took(nanoseconds: UInt64, _ operation: Operation) {
        switch operation {
        case .multiGet: reads.add(nanoseconds: nanoseconds)
        case .count: scans.add(nanoseconds: nanoseconds)
        case .put, .update, .delete, .batch: writes.add(nanoseconds: nanoseconds)
        // Each batch of a scan is timed by itself, and a WATCH without its wait.
        case .get, .scan, .watch, .describe, .bind, .openSession, .steward: break
        }
    }

    // MARK: Sums

    package mutating func add(_ other: RequestMetrics) {
        for place in answers.indices { answers[place] += other.answers[place] }
        for place in failures.indices { failures[place] += other.failures[place] }
        reads.add(other.reads)
        scans.add(other.scans)
        writes.add(other.writes)
    }

    package func failures(_ operation: Operation, _ failure: Failure) -> Int { failures[place(operation, failure)] }

    /// Those that were answered with what they asked for.
    package func successes(_ operation: Operation) -> Int {
        Failure.allCases.reduce(answers[Int(operation.rawValue)]) { $0 - failures(operation, $1) }
    }
}
