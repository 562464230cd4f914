import Access
import Core
import Reads
import Wire

/// A WATCH, from its request to its answer. Used on its connection's event loop only.
final class WatchState {
    let message: Watch
    /// When its wait ends, by `QuerySettings.clock`.
    let waitEnd: MonotonicTime
    /// Nil before the first step.
    var feed: Feed?
    /// The rows so far, laid out as in CHANGES.
    var rows = ByteWriter()
    var counts = ReadCounts()
    /// When it came, or stopped waiting.
    var began = MonotonicTime.now()
    /// It may hold many rows, and is finished before other long requests of its connection begin.
    var hasTakenLongStep = false
    var receipt = Receipt()
    /// The copy that it begins has its `asked` line.
    var isAsked = false
    /// It goes on with a new copy's records, which the statistics count as one request.
    var continuesCopy = false
    /// Whose place among the waiting requests it has, from its first wait until its answer.
    var placeOf: PrincipalID?
    /// The plan by which it has nothing to tell; nil unless it waits now.
    var waitsBy: AccessPlan?

    init(_ message: Watch, now: MonotonicTime) {
        self.message = message
        waitEnd = now.adding(milliseconds: UInt64(message.waitMilliseconds))
    }

    var rowCount: Int { Int(counts.records + counts.notFound) }

    /// The copy begins anew.
    func dropRows() { (rows, counts, isAsked, continuesCopy) = (ByteWriter(), ReadCounts(), false, false) }
}
