/// What `node.status` says of the node's rewrites. Times are milliseconds since 1970, by the voters' clocks.
package struct RewriteStatus: AdminObject {
    /// The node's `rewrite_days`; 0 if it rewrites on request only.
    package var days: Int64 = 0
    /// No record that was deleted or replaced before this time is in its state or log; nil before the first rewrite.
    package var cleanBefore: Int64?
    /// How long ago that was. It is right even if all voters' clocks are ahead.
    package var ageSeconds: Int64?
    /// When the term ends; nil without one.
    package var dueBy: Int64?
    package var isOverdue: Bool = false
    /// What the rewrite in progress does or waits for, for people; nil if there is none.
    package var activity: String?
    /// The number of rewrites that have ended since the node's start, failed ones included.
    package var ended: Int64 = 0
    /// Why the last of them failed, and what to do; nil if it succeeded.
    package var failure: String?
    /// The last one that succeeded.
    package var last: Finished?
    /// Why the next one would fail, for people; nil if nothing is known against it.
    package var obstacle: String?
    /// The path of the files that `kho node recover` has left; nil if there are none.
    package var lostFolder: String?
    /// Whether the state has stored changes, which keep the keys of deleted records.
    package var storesChanges: Bool = false
    package var removals: [Removal] = []

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("days", &days)
        coder.optional("cleanUntil", &cleanBefore)
        coder.optional("ageSeconds", &ageSeconds)
        coder.optional("dueAt", &dueBy)
        coder.flag("overdue", &isOverdue)
        coder.optional("activity", &activity)
        coder.required("rewritesEnded", &ended)
        coder.optional("failure", &failure)
        coder.optional("lastRewrite", &last)
        coder.optional("obstacle", &obstacle)
        coder.optional("lostFolder", &lostFolder)
        coder.flag("storesChanges", &storesChanges)
        coder.required("removals", &removals)
    }

    /// A dataset whose records still have the values of deleted fields.
    package struct Removal: AdminObject {
        package var dataset: String = ""
        /// How far their removal is; nil from a node of release 0.8.0 that waits for a higher cluster level.
        package var percent: Int64?

        package init() {}
        package init(dataset: String, percent: Int64?) { (self.dataset, self.percent) = (dataset, percent) }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("dataset", &dataset)
            coder.optional("percent", &percent)
        }
    }

    /// The measurements of a rewrite.
    package struct Finished: AdminObject {
        /// The size of the state's file.
        package var bytesBefore: Int64 = 0, bytesAfter: Int64 = 0
        package var milliseconds: Int64 = 0
        /// How long the node applied nothing at the switch.
        package var pauseMicroseconds: Int64 = 0

        package init() {}

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("bytesBefore", &bytesBefore)
            coder.required("bytesAfter", &bytesAfter)
            coder.required("milliseconds", &milliseconds)
            coder.required("pauseMicroseconds", &pauseMicroseconds)
        }
    }
}
