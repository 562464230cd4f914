import Core
import Store
import Wire

/// The sort of a scan's next batch, and the time that it has taken.
struct ScanSort {
    /// Nil while an index serves the order, and when the sort must begin again.
    var batch: BatchSort?
    /// The time of the sort's own steps, also before it began again. Waiting for other requests does not count.
    var milliseconds: Double = 0

    /// `NO_INDEX` with its reason, if the sort has met a limit.
    func refusal(_ settings: QuerySettings) -> WireError? {
        guard let batch, batch.isSelecting else { return nil }
        var error: WireError = .noIndex
        switch batch.refusal {
        case .tooManyRecords?: error.detail = "a sort without an index reads at most \(settings.sortedRecords) records"
        case .longKey?: error.detail = "a sort without an index takes keys of at most \(Limits.sortedKeyBytes) bytes"
        case .unorderedKind?: error.detail = "bytes and lists have no order"
        case nil:
            guard milliseconds > Double(settings.sortMilliseconds) else { return nil }
            error.detail = "a sort without an index takes at most \(settings.sortMilliseconds) ms"
        }
        return error
    }
}
