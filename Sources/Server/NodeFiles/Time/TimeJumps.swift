import Core

extension Limits {
    /// A single voter has no witness for its clock, so its jumps total at most this until it has run for a day.
    package static let loneJumpMilliseconds: Int64 = 31 * 86_400_000
    /// So long after a jump files expire because of it. Further jumps count with at most half of this each.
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
    /// How much of the present probation is over.
    private var served: Int64 = 0
    /// For how long the node has run since its limit was last renewed.
    private var ran: Int64 = 0
    /// The log time of the last `advance`.
    private var last: Int64

    /// A log time that has not jumped, or that a new cluster has taken in place of the `former` one's.
    package init(at logTime: LogTime, former: LogTime? = nil) {
        expiryTime = min(former ?? logTime, logTime).milliseconds
        onProbation = expiryTime
        limitBase = logTime.milliseconds
        last = logTime.milliseconds
    }

    /// Reads what `numbers` has returned.
    init(numbers: [UInt64]) {
        let values = numbers.map { Int64(bitPattern: $0) }
        expiryTime = values[0]
        limitBase = values[1]
        onProbation = values[2]
        served = values[3]
        ran = values[4]
        last = values[5]
    }

    var numbers: [UInt64] { [expiryTime, limitBase, onProbation, served, ran, last].map { UInt64(bitPattern: $0) } }

    /// The whole days by which files expire late.
    package var daysLate: Int64 { (last - expiryTime) / 86_400_000 }

    /// The latest time to which the log time of a cluster of so many voters may jump.
    package func limit(voters: Int) -> LogTime {
        LogTime(milliseconds: voters > 1 ? .max : limitBase + Limits.loneJumpMilliseconds)
    }

    /// Notes that the node has run for so much longer, and that its log has this time now.
    package mutating func advance(by elapsed: Int64, to logTime: LogTime) {
        // A new cluster's first time is no jump.
        if expiryTime == 0 { self = TimeJumps(at: logTime) }
        advanceLimit(by: elapsed, to: logTime.milliseconds)
        advanceExpiry(by: elapsed, to: logTime.milliseconds)
        last = logTime.milliseconds
    }

    private mutating func advanceLimit(by elapsed: Int64, to time: Int64) {
        limitBase += elapsed
        ran += elapsed
        guard !Self.isJump(time - limitBase) || ran >= Limits.jumpProbationMilliseconds else { return }
        limitBase = time
        ran = 0
    }

    private mutating func advanceExpiry(by elapsed: Int64, to time: Int64) {
        let isFirst = onProbation == expiryTime
        expiryTime += elapsed
        onProbation = isFirst ? time : min(time, onProbation + elapsed)
        served += elapsed
        // A machine that is mostly off must expire its files too. One more wrong jump alone ends no probation.
        let gained = time - last - elapsed
        if !isFirst, Self.isJump(gained) { served += min(gained, Limits.jumpProbationMilliseconds / 2) }
        let hasJumps = Self.isJump(time - expiryTime)
        guard !hasJumps || served >= Limits.jumpProbationMilliseconds else { return }
        expiryTime = hasJumps ? onProbation : time
        onProbation = time
        served = 0
    }

    private static func isJump(_ milliseconds: Int64) -> Bool { milliseconds > Limits.logTimeStepMilliseconds }
}
