import Core
import Store

/// The snapshots that counts of entries keep on one event loop. They are few and short-lived, since LMDB cannot use
/// pages again while an older snapshot shows them.
struct KeptViews {
    /// Owned by its count, so the snapshot ends with the request at the latest.
    final class Place {
        /// Nil once it was released, or taken away for its age.
        private(set) var view: KeptView?
        fileprivate let since: MonotonicTime

        fileprivate init(_ view: KeptView, since: MonotonicTime) { (self.view, self.since) = (view, since) }

        func release() { view = nil }
    }

    private struct Known {
        weak var place: Place?
    }

    private var known: [Known] = []

    /// Snapshots at a time. Further counts read records.
    static let most = 4
    /// Ten times what 10,000,000 entries take. It ends the snapshot of a client that does not take its answers.
    static let millisecondsMax: Double = 5_000

    /// The newest snapshot; nil if all places are taken.
    mutating func keep(_ store: StateStore, at now: MonotonicTime) throws(StoreError) -> Place? {
        sweep(now)
        guard known.count < Self.most else { return nil }
        let place = Place(try KeptView(of: store), since: now)
        known.append(Known(place: place))
        return place
    }

    /// Ends the snapshots that are too old.
    mutating func sweep(_ now: MonotonicTime) {
        for place in known.compactMap(\.place) where now.milliseconds(since: place.since) > Self.millisecondsMax {
            place.release()
        }
        known.removeAll { $0.place?.view == nil }
    }
}
