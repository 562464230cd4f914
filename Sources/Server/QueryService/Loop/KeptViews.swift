import Core
import Store

/// The snapshots that counts of entries keep on one event loop. They are few and short-lived, since LMDB cannot use
/// pages again while an older snapshot shows them.
struct KeptViews {
    /// A kept snapshot. Its count owns it, so the snapshot ends with the request at the latest.
    final class Slot {
        /// The snapshot; nil once it was released, or taken away for its age.
        private(set) var view: KeptView?
        fileprivate let since: MonotonicTime

        fileprivate init(_ view: KeptView, since: MonotonicTime) { (self.view, self.since) = (view, since) }

        func release() { view = nil }
    }

    private struct Known {
        weak var slot: Slot?
    }

    private var known: [Known] = []

    /// The most snapshots at a time. Further counts read records.
    static let most = 4
    /// A snapshot's greatest age, ten times what 10,000,000 entries take. Only a stalled client reaches it.
    static let millisecondsMax: Double = 5_000

    /// Keeps the newest snapshot; nil if all slots are taken.
    mutating func keep(_ store: StateStore, at now: MonotonicTime) throws(StoreError) -> Slot? {
        sweep(now)
        guard known.count < Self.most else { return nil }
        let slot = Slot(try KeptView(of: store), since: now)
        known.append(Known(slot: slot))
        return slot
    }

    /// Ends the snapshots that are too old.
    mutating func sweep(_ now: MonotonicTime) {
        for slot in known.compactMap(\.slot) where now.milliseconds(since: slot.since) > Self.millisecondsMax {
            slot.release()
        }
        known.removeAll { $0.slot?.view == nil }
    }
}
