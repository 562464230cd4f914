import Access
import Core
import Gate
import Reads
import Records
import Store
import Wire

/// How the rows were read of a batch that is not full yet. It is not sent, since a short batch would tell how many
/// hidden records the step examined.
struct PartialBatch {
    /// Where the search for the rows began.
    let start: ReadView.Start
    /// The rights that they were read under; under others they are read again.
    let policyIndex: LogIndex
    let validUntil: LogTime?
    /// The number of their grants. The clocks may end one before the log's time does.
    let grants: Int
    /// `AccessPlan.rights`, if the scan has lines. While these stay, its rows do: reading them again would charge them
    /// twice.
    let loggedRights: UInt64?
    /// `Exchange.lastLoad`; after another load they are read again.
    let lastLoad: LogIndex
    let began: MonotonicTime
    /// The basis of the oldest snapshot they are from.
    let basis: Basis

    /// Whether neither the catalogue nor a term or a pause has changed those rights.
    func holds(in state: AppliedState, under plan: AccessPlan) -> Bool {
        policyIndex == state.policyIndex && grants == plan.grants.count && validUntil.map { state.time < $0 } ?? true
    }
}

/// A scan, from its request to its last frame. Owned by its connection.
final class ScanState {
    let message: Scan
    /// The prepared lookup that had the filter's shape when the request came.
    var lookup: BoundLookup?
    /// Whether a step is queued or running. Otherwise the scan waits for credit.
    private(set) var isStepping: Bool = true
    private let caller: Caller
    /// Batches that may still be sent before the client grants more.
    private var credit: Int
    /// What the first batch is counted as, beside its records.
    private var uncounted: ReadCounts
    let batch: RowBatch = RowBatch()
    /// Records that may still be sent; nil for no limit.
    private var remaining: Int?
    var position: ReadView.Start = .at([])
    /// The token after which the next batch begins; empty at the beginning.
    private(set) var token: [UInt8]
    /// The folding by which `position` was found; nil before the first step.
    private(set) var folding: Folding?
    /// The log index of the snapshot that its records are from; nil unless the request has asked for one moment.
    var moment: LogIndex?
    var partial: PartialBatch?
    var sort: ScanSort = ScanSort()
    var progress: SearchProgress = SearchProgress()
    /// When the next batch was asked for.
    private var askedAt: MonotonicTime = .now()
    /// The last step was after a barrier, and so are those that follow.
    private var mustBeNewest: Bool = false

    /// Bytes of a SCAN_BATCH before its rows: header, info and their number.
    static let headBytes: Int = Limits.frameHeaderBytes + 32 + 4

    init(message: Scan, caller: Caller, isDownload: Bool) {
        uncounted = message.token.isEmpty ? ReadCounts(requests: 1, downloads: isDownload ? 1 : 0) : ReadCounts()
        self.message = message
        self.caller = caller
        token = message.token
        credit = Int(message.credit)
        remaining = message.limit == 0 ? nil : Int(message.limit)
    }

    /// Whether the client has no rows of it yet, by this request or an earlier one.
    var isAtFirstBatch: Bool { uncounted.requests > 0 }

    /// Adds credit. Returns the first step of the next batch if that may begin now.
    func nextStep(granting batches: UInt16, on stream: UInt32) -> Request? {
        credit += Int(batches)
        guard !isStepping, credit > 0 else { return nil }
        (isStepping, askedAt) = (true, .now())
        return Request(
            stream: stream, caller: caller, body: .scanStep(isPartial: false, message.preamble.consistency),
            mustBeNewest: mustBeNewest)
    }

    /// Returns when the next batch is full.
    func limits(_ connection: ClientConnection, _ settings: borrowing QuerySettings) -> BatchLimits {
        var limits = BatchLimits(
            rows: Int(message.batchRecords), batchBytes: settings.batchBytes,
            frameBytes: connection.outbox.frameBytesMax, headBytes: Self.headBytes,
            tailBytes: Limits.pageTokenBytes)
        limits.rows = min(limits.rows, remaining ?? .max)
        return limits
    }

    /// Adds rows to the batch, and moves the position past them. Returns whether none are left.
    func fill(
        by search: inout QueryPlan, _ limits: BatchLimits, examinedMax: @autoclosure () -> Int,
        at moment: ExportMoment? = nil, _ gate: GatedRead, _ view: borrowing ReadView
    ) throws(ReadRefusal) -> Bool {
        let end: ReadView.ScanEnd = try gate.fill(
            batch, for: message, by: &search, from: position, limits: limits, examinedMax: examinedMax(), at: moment,
            view)
        folding = search.plan.folding
        if let last = end.lastKey { position = batch.omission == nil ? .after(last) : .at(last) }
        return end.isComplete
    }

    /// Sends the batch. Then the scan ends, or asks for its next one.
    func send(
        isComplete: Bool, _ info: ReplyInfo, _ plan: AccessPlan, _ exchange: borrowing Exchange,
        _ view: borrowing ReadView
    ) throws(ReadRefusal) {
        let sorted: BatchSort? = sort.batch
        mustBeNewest = exchange.basis.isNewest
        let progress: ScanProgress = try frame(isComplete: isComplete, info, plan, exchange.gate, view)
        if let sorted { exchange.loop.keptSorts.keep(sorted, until: token, at: exchange.settings.clock()) }
        recordLatency(in: exchange.loop)
        if progress == .more { exchange.connection.continueScan(exchange.stream) } else { exchange.finish() }
    }

    /// Whether one batch would end the scan. It logs and charges nothing.
    func fitsOneBatch(_ search: consuming QueryPlan, _ limits: BatchLimits, _ view: borrowing ReadView)
        throws(StoreError) -> Bool
    {
        let (rows, bytes) = try RowBatch.measure(message, by: search, from: position, view)
        return bytes < limits.softBytes && (rows < limits.rows || rows == remaining)
    }

    /// Answers with one batch, and leaves this scan as it is. Throws if it would need more.
    func answerWhole(
        by search: inout QueryPlan, _ limits: BatchLimits, _ info: ReplyInfo, through gate: GatedRead,
        _ view: borrowing ReadView
    ) throws(ReadRefusal) {
        let copy = ScanState(message: message, caller: caller, isDownload: uncounted.downloads > 0)
        let isComplete = try copy.fill(by: &search, limits, examinedMax: .max, gate, view)
        try gate.checkProgress(of: copy.batch)
        guard try copy.frame(isComplete: isComplete, info, search.plan, gate, view) != .more else {
            throw .error(WireError(.tooLarge))
        }
    }

    func recordLatency(in loop: LoopContext) {
        loop.requestMetrics.scans.add(nanoseconds: MonotonicTime.now().nanoseconds(since: askedAt))
    }

    private func frame(
        isComplete: Bool, _ info: ReplyInfo, _ plan: AccessPlan, _ gate: GatedRead, _ view: borrowing ReadView
    ) throws(ReadRefusal) -> ScanProgress {
        plan.counts += completeBatch()
        let progress: ScanProgress = isComplete ? .complete : remaining == 0 ? .paused : .more
        token = try gate.send(batch, for: message, progress: progress, next: position, info: info, through: plan, view)
        return progress
    }

    /// Accounts for the batch that is about to be sent. Returns what it adds to the statistics.
    private func completeBatch() -> ReadCounts {
        (partial, sort, isStepping) = (nil, ScanSort(), false)
        remaining = remaining.map { $0 - batch.count }
        credit -= 1
        uncounted.records = UInt64(batch.count)
        return exchange(&uncounted, with: ReadCounts())
    }
}
