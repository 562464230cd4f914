import Catalogue
import Core

/// Access plans used again while they hold. Owned by one event loop.
package struct PlanCache {
    private static func key(_ principal: PrincipalID, _ dataset: DatasetID) -> NumberKey {
        NumberKey(UInt64(principal.rawValue) << 32 | UInt64(dataset.rawValue))
    }

    private var plans: [NumberKey: AccessPlan] = [:]
    /// The plan that was asked for last: most requests are followed by one of the same principal about the same dataset.
    private var last: AccessPlan?
    /// Plans kept; when there are more, all are dropped, which a next use makes good.
    private let limit: Int
    /// Plans that were dropped since `takeCounts`, and have counted reads.
    private var dropped: [AccessPlan] = []
    /// See `AccessPlan.compile`.
    private var horizon: LogTime = .zero
    private let isForApplying: Bool

    /// - Parameter isForApplying: otherwise no plan has any right while the cluster is closed. Applying needs the
    ///   owner's rights for erasures, and refuses all other writes itself.
    package init(limit: Int = 10_000, isForApplying: Bool = false) {
        self.limit = limit
        self.isForApplying = isForApplying
    }

    /// Compiles by this horizon from now on; `.zero` while the log's time does not lag. Only for readers. A change
    /// drops the plans that depend on a time.
    @inline(__always)
    package mutating func follow(horizon new: LogTime) { if new != horizon { move(horizon: new) } }

    @inline(never)
    private mutating func move(horizon new: LogTime) {
        horizon = new
        last = nil
        for key in plans.filter({ $0.value.validUntil != nil }).keys { drop(plans.removeValue(forKey: key)) }
    }

    /// The plan that was asked for last, if it is that of the principal and the dataset and still holds. A principal that has a plan which holds is an
    /// active one. Costs a few comparisons. It changes nothing, and is `mutating` so that a call does not copy the cache: 41
    /// instructions for each of its collections.
    @inline(__always)
    package mutating func lastPlan(principal: PrincipalID, dataset: DatasetID, policyIndex: LogIndex, at time: LogTime) -> AccessPlan? {
        guard let last, last.principal == principal, last.dataset == dataset, last.holds(policyIndex: policyIndex, at: time) else { return nil }
        return last
    }

    /// The plan that was last compiled for the principal and the dataset. It may no longer hold.
    package mutating func keptPlan(principal: PrincipalID, dataset: DatasetID) -> AccessPlan? {
        if let last, last.principal == principal, last.dataset == dataset { return last }
        last = plans[Self.key(principal, dataset)]
        return last
    }

    /// The plan as of the catalogue and the time, or nil if there is no such dataset or principal (any longer).
    ///
    /// - Parameter level: whose rules hold, where entries are applied. A cache is for these or for readers, never for both.
    package mutating func plan(
        principal: PrincipalID, dataset: DatasetID, in catalogue: Catalogue, at time: LogTime, level: Level = .newest
    ) -> AccessPlan? {
        let key = Self.key(principal, dataset)
        if let plan = plans[key], plan.holds(policyIndex: catalogue.policyIndex, at: time) {
            last = plan
            return plan
        }
        let known = principal == .anonymous ? .anonymous : catalogue.principal(principal)
        guard let principal = known, principal.active, let dataset = catalogue.dataset(dataset) else {
            drop(plans.removeValue(forKey: key))
            last = nil
            return nil
        }
        let plan: AccessPlan =
            catalogue.isClosed && !isForApplying
            ? .closed(for: principal, dataset: dataset, in: catalogue)
            : .compile(for: principal, dataset: dataset, in: catalogue, at: time, level: level, horizon: horizon)
        if plans.count >= limit {
            for old in plans.values { drop(old) }
            plans.removeAll(keepingCapacity: true)
        }
        drop(plans.updateValue(plan, forKey: key))
        last = plan
        return plan
    }

    private mutating func drop(_ plan: AccessPlan?) {
        if let plan, !plan.counts.isZero { dropped.append(plan) }
    }

    /// What was read by the plans since the last call, in no order. A key may come more than once.
    package mutating func takeCounts() -> [(key: UsageKey, counts: ReadCounts)] {
        let used = dropped + plans.values.filter { !$0.counts.isZero }
        dropped = []
        defer { for plan in used { plan.counts = ReadCounts() } }
        return used.map { ($0.usageKey, $0.counts) }
    }
}
