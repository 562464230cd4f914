import Core
import Store

/// The sorts of one event loop that serve several batches, so that a long list does not read its selection for each.
///
/// A scan's first batch selects only its own rows, since most scans end there. A later one takes a place here and
/// selects ahead. Between two batches the sort waits under the page token that was sent, so it serves a scan that goes
/// on by credit and one that goes on by a new request alike. It holds positions alone: each record is read when it is
/// sent, by the rights of that moment. Without a place a batch selects its own rows.
struct KeptSorts {
    private struct Place {
        /// Owned by its scan during a batch. The place is free when the scan drops it.
        weak var sort: BatchSort?
        /// `AccessPlan.rights` of the selection.
        let rights: UInt64
        let began: MonotonicTime
        var wait: Wait?
    }

    /// A sort between two batches.
    private struct Wait {
        let sort: BatchSort
        let token: [UInt8]
        let since: MonotonicTime
    }

    private var places: [Place] = []

    /// The most sorts at a time. Each has about 3 MiB, and 17 MiB with the longest keys.
    static let most: Int = 4
    /// The most positions of a sort, and the most batches: 100,000 records are read eight times.
    static let positionsMax: Int = 16_384, batchesMax: Int = 256
    /// The age after which a sort serves no further batch. A scan misses the records that were added since it selected.
    static let millisecondsMax: Double = 30_000
    /// The wait after which a sort loses its place to another. Without it, five scans would displace each other.
    static let idleMilliseconds: Double = 1_000

    /// The sort for the batch of so many rows after this token.
    mutating func sort(
        after token: [UInt8], rows: Int, rights: UInt64, recordsMax: Int, at now: MonotonicTime
    ) -> BatchSort {
        sweep(now)
        if let index = places.firstIndex(where: { $0.wait?.token == token }), let sort = places[index].wait?.sort {
            places[index].wait = nil
            if places[index].rights == rights, sort.serves(rows: rows) { return sort }
            places.remove(at: index)
        }
        // A batch of one row only asks whether the scan goes on.
        guard rows > 1 else { return BatchSort(rows: rows, recordsMax: recordsMax) }
        func isIdle(_ place: Place) -> Bool {
            place.wait.map { now.milliseconds(since: $0.since) > Self.idleMilliseconds } ?? false
        }
        if places.count == Self.most {
            guard let idle = places.firstIndex(where: isIdle) else {
                return BatchSort(rows: rows, recordsMax: recordsMax)
            }
            places.remove(at: idle)
        }
        let sort = BatchSort(rows: min(rows * Self.batchesMax, Self.positionsMax), recordsMax: recordsMax)
        places.append(Place(sort: sort, rights: rights, began: now))
        return sort
    }

    /// Lets the sort wait for the batch after this token, if it has a place.
    mutating func keep(_ sort: BatchSort, until token: [UInt8], at now: MonotonicTime) {
        guard !token.isEmpty, let index = places.firstIndex(where: { $0.sort === sort }) else { return }
        places[index].wait = Wait(sort: sort, token: token, since: now)
    }

    /// Frees the places of sorts that were dropped, and of waiting ones that are too old.
    mutating func sweep(_ now: MonotonicTime) {
        places.removeAll {
            $0.sort == nil || $0.wait != nil && now.milliseconds(since: $0.began) > Self.millisecondsMax
        }
    }
}
