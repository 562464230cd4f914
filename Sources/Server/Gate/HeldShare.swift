import Core
import Store

/// What one process has charged to an account on one day, and how far its share of the limit goes. A pure value.
///
/// `cap` never exceeds the replicated share, nor what any claim in flight would leave of it: it falls before a claim
/// is proposed, and rises only when the state shows a claim of this process.
struct HeldShare: Sendable {
    /// Who holds the share.
    struct Holder {
        let account: String
        /// As in `ShareClaims`.
        let log: UInt64, life: UInt64
        /// What the log had charged before this process opened it.
        let before: UInt64
    }

    /// A claim adds at most so many records, or as many as are used. So a node that fails keeps few from the others.
    private static let firstStep: UInt64 = 1_000
    /// For so long an untouched share is not given back, since the requests that have waited for it are on their way.
    private static let graceMilliseconds: Double = 250

    /// The records that this process has charged, and those that it may charge.
    var charged: UInt64 = 0, cap: UInt64 = 0
    /// `claim` has nothing to do until so many are charged. It is `.max` for an account without a limit.
    var due: UInt64 = 1
    /// A request waits for a larger share.
    var isNeeded: Bool = false
    private var version: LogIndex = LogIndex(0)
    private var changedAt: MonotonicTime = MonotonicTime(nanoseconds: 0)

    /// Follows the replicated shares, and returns the claim to propose, if any.
    ///
    /// - Parameter isLeaving: gives back what is unused, though nobody has asked for it.
    mutating func claim(in shares: DayShares, as holder: Holder, isLeaving: Bool = false, at now: MonotonicTime)
        -> ShareClaims.Claim?
    {
        let own: DayShares.Share = shares[holder.log]
        // More than its lines say only if the log has lost some.
        charged = max(charged, own.used.less(holder.before))
        if own.version > version {
            version = own.version
            changedAt = now
            // A claim of an earlier process may still be in flight, until one of this process replaces the version.
            cap = own.life == holder.life ? own.size.less(holder.before) : 0
        }
        let (used, free): (UInt64, UInt64) = (holder.before + charged, shares.free(for: [holder.log]))
        let more: UInt64 = used + min((free.less(used) + 3) / 4, max(used, Self.firstStep))
        let half: UInt64 = own.used + own.size.less(own.used) / 2
        let isShort: Bool = exchange(&isNeeded, with: false) && (charged >= cap || used >= free)
        due = shares.limit == nil ? .max : max(charged + 1, half.less(holder.before))

        func claim(_ wanted: UInt64, recalls: Bool = false) -> ShareClaims.Claim {
            invariant(wanted >= used, "a claim gives back records that were disclosed")
            cap = min(cap, wanted - holder.before)
            due = 0
            return .init(account: holder.account, version: own.version, used: used, wanted: wanted, recalls: recalls)
        }
        if isShort, more > used { return claim(more) }
        if isShort, !shares.recallable(by: holder.log).isEmpty { return claim(used, recalls: true) }
        if own.recalledAt != nil || isLeaving && own.size > own.used {
            let isAwaited: Bool = charged < cap && used == own.used && !isLeaving
            return isAwaited && now.milliseconds(since: changedAt) < Self.graceMilliseconds ? nil : claim(used)
        }
        // Records that were charged without a share: before the level or the limit, or to writes in flight.
        if used > own.size, shares.limit != nil { return claim(used) }
        // Ahead of need, once half of the last step is used.
        return cap > 0 && used > own.used && used >= half && more > own.size ? claim(more) : nil
    }
}

extension UInt64 {
    /// The difference, or 0.
    func less(_ other: UInt64) -> UInt64 { self - Swift.min(self, other) }
}
