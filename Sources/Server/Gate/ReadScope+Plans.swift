import Access
import Core
import Replica
import Store

/// Whether the entries that a snapshot lacks can change what a plan shows.
extension ReadScope {
    /// A wait for one key would tell that a hidden record is being written.
    package func permits(_ key: RawSpan, by plan: AccessPlan) -> Bool {
        plan.showsEveryKey ? permits(plan.dataset, key) : permits(plan.dataset)
    }

    /// Whether neither the time of the newest entry nor a step of an index changes the plan of this snapshot.
    package func keeps(_ plan: AccessPlan, of snapshot: AppliedState) -> Bool {
        !plan.hasReplacedIndex && plan.holds(policyIndex: snapshot.policyIndex, at: time ?? snapshot.time)
    }
}
