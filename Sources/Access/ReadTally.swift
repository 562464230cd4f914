import Core

/// What was read by one plan since its cache was last asked.
///
/// `@unchecked Sendable` because only the event loop whose `PlanCache` compiled the plan counts in it.
package final class ReadTally: @unchecked Sendable {
    /// Who reads what.
    package let key: UsageKey
    // It calls nothing while it changes.
    @exclusivity(unchecked) package var counts = ReadCounts()
    /// False below `Level.logsDisclosures`.
    let isKept: Bool

    init(key: UsageKey, isKept: Bool) { (self.key, self.isKept) = (key, isKept) }

    /// One GET was answered.
    @inline(__always)
    package func addGet(isFound: Bool) {
        counts.requests &+= 1
        if isFound { counts.records &+= 1 } else { counts.notFound &+= 1 }
    }
}
