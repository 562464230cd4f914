import Core

extension Limits {
    /// A single voter has no witness for its clock, so its jumps total at most this until it has run for a day.
    package static let loneJumpMilliseconds: Int64 = 31 * 86_400_000
    /// For so long a node must run after a jump before files expire because of it.
    package static let jumpProbationMilliseconds: Int64 = 86_400_000
}

/// The jumps of the log time that a node does not rely on yet, since a wrong clock may have caused them. A pure value.
///
/// It keeps no list. It keeps the log time as it would be without them, which moves on while the node runs. So a jump
/// needs no write to count, and a copy that is out of date errs towards caution. All times are milliseconds.
package struct TimeJumps: Equatable, Sendable {
    /// The log time without the jumps that are on probation. Files expire by it.
    package private(set) var expiryTime: Int64
    /// The log time without the jumps that count against a single voter's limit.
    private var limitBase: Int64
    /// The log time without the jumps that came after the present probation began.
    private var onProbation: Int64
    /// For how long the node has run in the present probation.
    private var served: Int64 = 0

    /// A log time that has not jumped.
    package init(at logTime: LogTime) {
        expiryTime = logTime.milliseconds
        limitBase = logTime.milliseconds
        onProbation = logTime.milliseconds
    }

    /// Reads what `numbers` has returned.
    init(numbers: [UInt64]) {
        let values = numbers.map { Int64(bitPattern: $0) }
        expiryTime = values[0]
        limitBase = values[1]
        onProbation = values[2]
        served = values[3]
    }

    var numbers: [UInt64] { [expiryTime, limitBase, onProbation, served].map { UInt64(bitPattern: $0) } }

    /// The latest time to which the log time of a cluster of so many voters may jump.
    package func limit(voters: Int) -> LogTime {
        LogTime(milliseconds: voters > 1 ? .max : limitBase + Limits.loneJumpMilliseconds)
    }

    /// Notes that the node has run for so much longer, and that its log has this time now.
    package mutating func advance(by elapsed: Int64, to logTime: LogTime) {
        let time = logTime.milliseconds
        // A new cluster's first time is no jump.
        guard expiryTime > 0, time - (expiryTime + elapsed) > Limits.logTimeStepMilliseconds else {
            self = TimeJumps(at: logTime)
            return
        }
        onProbation = onProbation == expiryTime ? time : min(time, onProbation + elapsed)
        expiryTime += elapsed
        limitBase = min(time, limitBase + elapsed)
        served += elapsed
        guard served >= Limits.jumpProbationMilliseconds else { return }
        expiryTime = onProbation
        limitBase = time
        onProbation = time
        served = 0
    }
}
