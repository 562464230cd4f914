import Core

/// Lets each agency make one change in `Limits.stewardChangeMilliseconds`. A pure value: the time is a parameter.
struct ChangeThrottle {
    /// When each agency may change something again.
    private var next: [AgencyID: MonotonicTime] = [:]

    /// Takes the agency's turn and returns nil, or returns the milliseconds until it has one.
    mutating func take(for agency: AgencyID, now: MonotonicTime) -> UInt32? {
        if let next = next[agency], now < next { return UInt32(next.milliseconds(since: now).rounded(.up)) }
        next[agency] = now.adding(milliseconds: Limits.stewardChangeMilliseconds)
        return nil
    }
}
