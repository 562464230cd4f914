import Core
import Reads
import Store
import Wire

/// A request that was decoded and waits for its snapshot. An object, since it goes through several queues; it is in one of them at a time.
final class Request {
    enum Body {
        case bind(Bind)
        case describe(Describe)
        /// GETs that came together; they have their own streams and principals.
        case gets(GetBatch)
        case multiGet(MultiGetBody)
        case count(Count)
        /// A next step of a count.
        case countStep(CountState)
        /// The first step of a scan.
        case scan(Scan)
        /// The same, expected to be a lookup by an index. It does little, and leaves the rest to long steps.
        case lookup(Scan)
        /// A next step of the scan that runs on the stream; of a batch that has begun, or of a new one.
        case scanStep(isPartial: Bool, Consistency)
        /// A step of a WATCH. A brief one does little, and leaves the rest to a long one.
        case watch(WatchState, isBrief: Bool)
        /// A write that the snapshot at hand did not allow: looked at again behind a barrier, since the right may be new.
        case write(WaitingWrite)
        case openSession
        case steward(StewardCall)
    }

    /// 0 for GETs.
    let stream: UInt32
    /// Nobody for a BIND and for GETs.
    let caller: Caller
    let body: Body
    /// It allowed an older state, but asks for what can be revoked, which an older state might still show: it waits for a barrier. So do the steps
    /// that follow one behind a barrier.
    var mustBeNewest: Bool
    /// It may take long, so that a connection has only a few of them with the worker at a time.
    let isLong: Bool
    /// The age that the client allows; nil if it asks for the newest state.
    private let ageMilliseconds: UInt32?

    // The worker's notes.
    /// What allows to answer it, once it is ready.
    var ground = Ground.barrier
    /// A lease was no ground for it: it waits for a barrier.
    var wantsBarrier = false
    /// The turn before which it was ready.
    var turn = 0
    /// Where its next GETs begin among those that the worker has looked for ahead.
    var ahead = 0
    /// When GETs came; 0 before the worker has looked at them.
    var came: MonotonicTime

    /// What allows to answer a request that is ready.
    enum Ground {
        /// A barrier has passed.
        case barrier
        /// The node held a read lease: to be looked at once more in the snapshot.
        case lease
        /// The request may be answered from the state as it is here.
        case older
    }

    /// Requests of the client that it stands for.
    var count: Int { if case let .gets(batch) = body { batch.count } else { 1 } }

    init(stream: UInt32, caller: Caller, body: Body, mustBeNewest: Bool = false, came: MonotonicTime = MonotonicTime(nanoseconds: 0)) {
        self.came = came
        self.stream = stream
        self.caller = caller
        self.body = body
        self.mustBeNewest = mustBeNewest
        isLong = body.isLong
        ageMilliseconds = body.ageMilliseconds
    }

    /// A step of what has begun.
    var isContinuation: Bool {
        switch body {
        case .countStep: true
        case let .scanStep(isPartial, _): isPartial
        case let .watch(watch, _): watch.hasTakenLongStep
        default: false
        }
    }

    /// Records are read for it, or counted.
    var readsRecords: Bool {
        switch body {
        case .gets, .multiGet, .count, .countStep, .scan, .lookup, .scanStep, .watch: true
        case .bind, .describe, .write, .openSession, .steward: false
        }
    }

    /// What audit lines call it.
    var operation: String {
        switch body {
        case .bind: "bind"
        case .describe: "describe"
        case .gets: "get"
        case .multiGet: "multiget"
        case .count, .countStep: "count"
        case .scan, .lookup, .scanStep: "scan"
        case .watch: "watch"
        case let .write(write): "\(write.opcode)"
        case .openSession: "openSession"
        case .steward: "steward"
        }
    }

    /// The age that is allowed, for a read that does not ask for the newest state.
    var maxAgeMilliseconds: UInt32? { mustBeNewest ? nil : ageMilliseconds }
}

extension Request.Body {
    fileprivate var isLong: Bool {
        switch self {
        case .count, .countStep, .scan, .scanStep: true
        case let .describe(message): message.preamble.dataset == DatasetID(0) && message.code.isEmpty
        case let .multiGet(message): message.count > 64
        case let .watch(_, isBrief): !isBrief
        case let .steward(call): !call.method.changes
        case .bind, .gets, .lookup, .write, .openSession: false
        }
    }

    fileprivate var ageMilliseconds: UInt32? {
        let consistency: Consistency
        switch self {
        case let .describe(message): consistency = message.preamble.consistency
        case let .gets(batch): consistency = batch.consistency
        case let .multiGet(message): consistency = message.head.consistency
        case let .count(message): consistency = message.preamble.consistency
        case let .scan(message), let .lookup(message): consistency = message.preamble.consistency
        case let .countStep(state): consistency = state.message.preamble.consistency
        case let .scanStep(_, asked): consistency = asked
        case .bind, .write, .openSession, .watch, .steward: return nil
        }
        if case let .stale(age) = consistency { return age }
        return nil
    }
}

/// A count between two of its steps. Only the whole, or what a stretch of time was enough for, is answered: the result of a step of so and
/// so many records would tell how many of them are hidden.
struct CountState {
    let message: Count
    /// Nil before the first step.
    var tally: Tally?
    var position: PageToken.Position
    /// The rights that the total was counted under, and when a term or a pause ends them.
    let policyIndex: LogIndex
    let validUntil: LogTime?
    let began: MonotonicTime
    /// That of the oldest snapshot so far; nil before the first.
    var basis: Basis?
    var receipt = Receipt()
    /// While it counts entries: how far it is, and the snapshot that it keeps.
    var entries: (count: EntryCount, view: KeptViews.Place)?
    var progress = SearchProgress()
}

/// What the earlier steps of a request have found out about indexes.
struct SearchProgress {
    /// No index ended in time, so later steps do not try again.
    var isRaceLost = false
    /// The request is in `QueryMetrics`.
    var isNoted = false
}

/// Rows of a batch that is not full yet. A short batch would tell how many hidden records the step examined.
struct PartialBatch {
    var rows: Int
    var bytes: [UInt8]
    /// Where the first of them was looked for.
    let start: PageToken.Position
    /// The rights that they were read under; under others they are read again.
    let policyIndex: LogIndex
    let validUntil: LogTime?
    /// `AccessPlan.rights`, if the scan has lines. While these stay, its rows do: reading them again would charge them twice.
    let loggedRights: UInt64?
    let began: MonotonicTime
    /// That of the oldest snapshot they are from.
    let basis: Basis

    /// Whether neither the catalogue nor a term or a pause has changed those rights.
    func holds(in state: AppliedState) -> Bool { policyIndex == state.policyIndex && validUntil.map { state.time < $0 } ?? true }
}

/// A scan, from its request to its last frame.
struct ScanState {
    let message: Scan
    let caller: Caller
    /// Batches that may still be sent before the client grants more.
    var credit: Int
    /// Records that may still be sent; nil for no limit.
    var remaining: Int?
    var position: PageToken.Position
    var partial: PartialBatch?
    /// A step waits for its snapshot.
    var isStepping = true
    /// When the next batch was asked for.
    var askedAt = MonotonicTime.now()
    /// Its last step was behind a barrier, and so are those that follow.
    var mustBeNewest = false
    var receipt = Receipt()
    var progress = SearchProgress()
    /// It has its `asked` line.
    var isAsked = false
    /// What its first batch is counted as, beside the records.
    private var uncounted: ReadCounts

    /// What a batch adds to the statistics.
    mutating func count(rows: Int) -> ReadCounts {
        defer { uncounted = ReadCounts() }
        uncounted.records = UInt64(rows)
        return uncounted
    }

    init(message: Scan, caller: Caller, isDownload: Bool) {
        uncounted = message.token.isEmpty ? ReadCounts(requests: 1, downloads: isDownload ? 1 : 0) : ReadCounts()
        self.message = message
        self.caller = caller
        credit = Int(message.credit)
        remaining = message.limit == 0 ? nil : Int(message.limit)
        position = .at([])
    }
}

/// A write that waits for a snapshot in which it is looked at again.
struct WaitingWrite {
    let opcode: Opcode
    /// As it came.
    let body: [UInt8]
}
