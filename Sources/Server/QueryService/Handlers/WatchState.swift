import Access
import Core
import Reads
import Records
import Wire

/// A WATCH, from its request to its answer. Used on its connection's event loop only.
final class WatchState {
    /// What a first step examines and keeps at most. Most requests need no more, so it passes the queue of the long ones.
    static let briefExamined = 64, briefBytes = 4 << 10

    let message: Watch
    /// When its wait ends, by `QuerySettings.clock`.
    let waitEnd: MonotonicTime
    /// Nil before the first step.
    var feed: Feed?
    /// The rows so far, laid out as in CHANGES.
    var rows = ByteWriter()
    var counts = ReadCounts()
    /// The feed before the first of them, and what was personal when they were read.
    private var start: Feed?
    private var personal = (fields: FieldMask.none, hasKeys: false)
    /// When it came, or stopped waiting.
    var began = MonotonicTime.now()
    /// It may hold many rows, and is finished before other long requests of its connection begin.
    var hasTakenLongStep = false
    var receipt = Receipt()
    /// The copy that it begins has its `asked` line.
    var isAsked = false
    /// Whose place among the waiting requests it has, from its first wait until its answer.
    var placeOf: PrincipalID?
    /// The plan by which it has nothing to tell; nil unless it waits now.
    var waitsBy: AccessPlan?

    init(_ message: Watch, now: MonotonicTime) {
        self.message = message
        waitEnd = now.adding(milliseconds: UInt64(message.waitMilliseconds))
    }

    var rowCount: Int { Int(counts.records + counts.notFound) }

    /// It goes on with a new copy's records, which the statistics count as one request.
    var continuesCopy: Bool { start?.position?.records != nil }

    /// Before a step. If other data is personal now, the rows so far lack their lines: they are read again.
    func prepare(_ feed: inout Feed, for plan: AccessPlan) {
        let now = (fields: plan.personal?.fields ?? .none, hasKeys: plan.personal?.hasKeys ?? false)
        defer { personal = now }
        guard rowCount > 0, let start else { return self.start = feed }
        guard now != personal else { return }
        feed = start
        dropRows(goingOnFrom: start)
    }

    func dropRows(goingOnFrom feed: Feed) { (rows, counts, isAsked, start) = (ByteWriter(), ReadCounts(), false, feed) }
}
