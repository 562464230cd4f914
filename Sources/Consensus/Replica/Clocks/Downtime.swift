import Core

extension Limits {
    /// A log time that is further behind the voters' time lags: an idle leader would have logged three entries.
    package static let logTimeLagMilliseconds: Int64 = 3 * logTimeIdleMilliseconds
}

/// Tells the time that has passed while the cluster was down from a step of its clocks. A pure value.
///
/// The log time may jump over the first, and follows the second in steps. A node that has just started cannot tell them
/// apart, and believes the voters. Its start is over when the log has their time, or when a leader has worked for a
/// while without taking it. From then on only the monotonic clock shows downtime: a lost quorum, or a suspended
/// machine.
///
/// All times are milliseconds. `now` is the member's monotonic clock.
struct Downtime {
    private var isStarting: Bool = true
    /// Since when the start has seen a leader whose log is behind the agreed time.
    private var ledSince: Int64?
    /// The log time as an offset from `now`, at its greatest; nil while the log has no time.
    private var logOffset: Int64?

    /// Returns the time to which the log time may jump; nil if steps are enough, or all that is allowed.
    mutating func reach(
        by finding: VoterClocks.Finding, logTime: LogTime, hasLeader: Bool, now: Int64
    ) -> LogTime? {
        guard logTime != .zero else { return nil }
        let offset = max(logOffset ?? .min, logTime.milliseconds - now)
        logOffset = offset
        if isStarting { followStart(by: finding, lag: finding.time - logTime.milliseconds, hasLeader, now) }
        guard finding.isOfMajority else { return nil }
        let reach = isStarting ? finding.time : min(finding.time, now + offset)
        return reach - logTime.milliseconds > Limits.logTimeStepMilliseconds ? LogTime(milliseconds: reach) : nil
    }

    /// Clocks that disagree, or are far behind the log, may not have been set since the boot. They end no start.
    private mutating func followStart(by finding: VoterClocks.Finding, lag: Int64, _ hasLeader: Bool, _ now: Int64) {
        let since = ledSince ?? now
        ledSince = nil
        guard finding.ownError != nil, lag >= -Limits.logTimeStepMilliseconds else { return }
        if hasLeader { ledSince = since }
        let isLed = hasLeader && now - since > Limits.logTimeLagMilliseconds
        if lag <= Limits.logTimeStepMilliseconds || isLed { isStarting = false }
    }
}
