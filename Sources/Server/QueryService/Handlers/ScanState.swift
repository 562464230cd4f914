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
    /// Whether `batch` has the rows of a lookup that has just been stopped, in the turn's snapshot.
    var continuesLookup: Bool = false
    /// Whether a step is queued or running. Otherwise the scan waits for credit.
    private(set) var isStepping: Bool = true
    private let caller: Caller
    /// Batches that may still be sent before the client grants more.
    private var credit: Int
    /// What the first batch is counted as, beside its records.
    private var uncounted: ReadCounts
    let batch: RowBatch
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

    init(message: Scan, caller: Caller, isDownload: Bool, batch: RowBatch = RowBatch()) {
        self.batch = batch
        uncounted = message.token.isEmpty ? ReadCounts(requests: 1, downloads: isDownload ? 1 : 0) : ReadCounts()
        self.message = message
        self.caller = caller
        token = message.token
        credit = Int(message.credit)
        remaining = message.limit == 0 ? nil : Int(message.limit)
    }

    /// Creates the scan that takes the place of a lookup.
    ///
    /// - Parameters:
    ///   - rest: nil if the lookup has logged and charged nothing.
    ///   - request: that of the batch.
    convenience init(_ get: GetBatch.Get, of gets: GetBatch, rest: LookupRest?, _ request: Request) {
        let lookup: GetBatch.Lookup = gets.lookup(get)
        // The connection has the context, and `caller` stands for the handle.
        let preamble = RequestPreamble(
            handle: 0, dataset: get.dataset, consistency: gets.consistency, fields: get.fields)
        let message = Scan(
            preamble: preamble, selection: Selection(filter: lookup.filter), limit: lookup.limit,
            batchRecords: lookup.batchRecords, credit: lookup.credit)
        self.init(message: message, caller: get.caller, isDownload: lookup.isDownload, batch: rest?.rows ?? RowBatch())
        askedAt = request.stopwatch.began
        guard let rest else { return }
        (position, folding, continuesLookup) = (rest.position, lookup.bound.plan.folding, true)
    }

    /// Whether the client has no rows of it yet, by this request or an earlier one.
    var isAtFirstBatch: Bool { uncounted.requests > 0 }

    /// Adds credit. Returns the first step of the next batch if that may begin now.
    func nextStep(granting batches: Int, on stream: UInt32) -> Request? {
        credit += batches
        guard !isStepping, credit > 0 else { return nil }
        (isStepping, askedAt) = (true, .now())
        return Request(
            stream: stream, caller: caller, body: .scanStep(isPartial: false, message.preamble.consistency),
            mustBeNewest: mustBeNewest)
    }

    /// Returns when the next batch is full.
    func limits(_ connection: ClientConnection, _ loop: LoopContext) -> BatchLimits {
        BatchLimits(scanning: message.batchRecords, remaining: remaining ?? .max, connection, loop)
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
        if let last = end.lastKey { position = batch.position(at: last) }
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
        exchange.loop.requestMetrics.scans.add(nanoseconds: MonotonicTime.now().nanoseconds(since: askedAt))
        if progress == .more { exchange.connection.continueScan(exchange.stream) } else { exchange.finish() }
    }

    private func frame(
        isComplete: Bool, _ info: ReplyInfo, _ plan: AccessPlan, _ gate: GatedRead, _ view: borrowing ReadView
    ) throws(ReadRefusal) -> ScanProgress {
        plan.counts += completeBatch()
        let progress: ScanProgress = isComplete ? .complete : remaining == 0 ? .paused : .more
        token = try gate.send(
            batch, by: message.paging, progress: progress, next: position, info: info, through: plan, view)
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

extension BatchLimits {
    /// The limits of a scan's next batch, if so many records may still be sent.
    fileprivate init(scanning rows: UInt16, remaining: Int, _ connection: ClientConnection, _ loop: LoopContext) {
        self.init(
            rows: Int(rows), batchBytes: loop.settings.batchBytes, frameBytes: connection.outbox.frameBytesMax,
            headBytes: ScanState.headBytes, tailBytes: Limits.pageTokenBytes)
        self.rows = min(self.rows, remaining)
    }
}

extension GetBatch.Lookup {
    /// Returns when its batch is full.
    func limits(_ connection: ClientConnection, _ loop: LoopContext) -> BatchLimits {
        BatchLimits(scanning: batchRecords, remaining: limit == 0 ? .max : Int(limit), connection, loop)
    }
}
