import Access
import Core
import Disclosures

/// One event loop's `LoggedPlan`s and their heads. It drops none during a turn, since records share a line by its head.
struct HeadCache {
    /// Each value retains its plan, so no other plan can get the same address.
    private var plans: [NumberKey: LoggedPlan] = [:]
    /// The plans that have exceeded `Limits.headsPerPlan` in this turn.
    private var crowded: [LoggedPlan] = []
    /// An estimate of the bytes that were added since the cache was empty.
    private var bytes: Int = 0

    /// Estimates of a plan, which may have no other owner left, and of a head without its text.
    private static let overheadBytes: (plan: Int, field: Int, head: Int) = (2_048, 128, 512)

    /// Returns what is kept for a plan.
    mutating func plan(_ plan: AccessPlan, personal: PersonalData, charges: DailyCharges) -> LoggedPlan {
        let key = NumberKey(UInt(bitPattern: ObjectIdentifier(plan)))
        if let known = plans[key] { return known }
        let logged: LoggedPlan = LoggedPlan(plan, personal: personal, charges: charges)
        plans[key] = logged
        bytes += Self.overheadBytes.plan + Self.overheadBytes.field * plan.schema.fields.count
        return logged
    }

    /// Returns a head of the plan, and renders it if it is new.
    mutating func head(_ key: LoggedPlan.HeadKey, of plan: LoggedPlan) -> LoggedPlan.Head {
        if let known = plan.heads.first(where: { $0.key == key }) { return known }
        let head: LoggedPlan.Head = plan.makeHead(key)
        if plan.heads.count == Limits.headsPerPlan { crowded.append(plan) }
        plan.heads.append(head)
        bytes += Self.overheadBytes.head + head.text.bytes
        return head
    }

    /// Restores the limits, at the end of a turn.
    mutating func trim() {
        while let plan = crowded.popLast() { plan.heads = plan.heads.suffix(Limits.headsPerPlan) }
        if bytes > Limits.headCacheBytes { self = HeadCache() }
    }
}

extension Limits {
    /// Heads that a plan keeps between turns. They are searched one by one.
    static let headsPerPlan: Int = 16
    /// Bytes of one event loop's `HeadCache`: some 600 plans with four heads each. Beyond them it begins anew.
    static let headCacheBytes: Int = 4 << 20
}
