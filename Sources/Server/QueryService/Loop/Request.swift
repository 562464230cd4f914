import Core
import Gate
import Reads
import Wire

/// A request that was decoded and waits for its snapshot. An object, since it goes through several queues; it is in one of them at a time.
final class Request {
    enum Body {
        case bind(Bind)
        /// With a sample it is a next step.
        case describe(Describe, KeySample? = nil)
        /// GETs and prepared lookups that came together; they have their own streams and principals.
        case gets(GetBatch)
        case multiGet(MultiGetBody)
        case match(Match)
        case count(Count)
        /// A next step of a count.
        case countStep(CountState)
        /// The first step of a scan.
        case scan(ScanState)
        /// The same of a scan that is expected to be as short as a lookup. It does little, and leaves the rest to long
        /// steps.
        case briefScan(ScanState)
        /// A next step of the scan that runs on the stream; of a batch that has begun, or of a new one.
        case scanStep(isPartial: Bool, Consistency)
        /// A step of a WATCH. A brief one does little, and leaves the rest to a long one.
        case watch(WatchState, isBrief: Bool)
        /// A write that is checked after a barrier, since its right may be new or some operations seem unchanged.
        case write(WaitingWrite)
        case load(LoadRequest)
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
    /// It resumes a step that has paused, whose ground still holds.
    var keptGround: Ground?
    /// It skips no entry, whatever that is about.
    var needsEveryEntry: Bool = false
    /// Its answer, if that was read while its barrier was in flight.
    var speculation: SpeculativeAnswer?
    /// Whose turn a long request takes. It is set once, since a handle may end meanwhile.
    var principal: PrincipalID?
    /// The turn before which it was ready.
    var turn = 0
    /// Where its next GETs begin among those that the worker has looked for ahead.
    var ahead = 0
    /// The same for its next lookups.
    var lookupsAhead: Int = 0
    /// Of GETs, from when the worker has first looked at them. Others have theirs in the `RequestTracer`.
    @exclusivity(unchecked) var stopwatch: Stopwatch

    /// What allows to answer a request that is ready.
    enum Ground: Equatable {
        /// A barrier has passed.
        case barrier
        /// The cluster has confirmed this index, which the snapshot may not reach.
        case confirmed(LogIndex)
        /// The node held a read lease: to be looked at once more in the snapshot.
        case lease
        /// The request may be answered from the state as it is here.
        case older
    }

    /// Requests of the client that it stands for.
    var count: Int { if case let .gets(batch) = body { batch.count } else { 1 } }

    init(stream: UInt32, caller: Caller, body: Body, mustBeNewest: Bool = false, stopwatch: Stopwatch = Stopwatch()) {
        self.stopwatch = stopwatch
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
        case .countStep, .describe(_, _?): true
        case let .scanStep(isPartial, _): isPartial
        case let .watch(watch, _): watch.hasTakenLongStep
        default: false
        }
    }

    /// Records are read for it, or counted.
    var readsRecords: Bool {
        switch body {
        case .gets, .multiGet, .match, .count, .countStep, .scan, .briefScan, .scanStep, .watch: true
        case .bind, .describe, .write, .load, .openSession, .steward: false
        }
    }

    /// What audit lines call it.
    var operation: String {
        switch body {
        case .bind: "bind"
        case .describe: "describe"
        case let .gets(batch): batch.lastTaken?.isLookup == true ? "scan" : "get"
        case .multiGet: "multiget"
        case .match: "match"
        case .count, .countStep: "count"
        case .scan, .briefScan, .scanStep: "scan"
        case .watch: "watch"
        case let .write(write): "\(write.opcode)"
        case .load: "load"
        case .openSession: "openSession"
        case .steward: "steward"
        }
    }

    /// The age that is allowed, for a read that does not ask for the newest state.
    var maxAgeMilliseconds: UInt32? { mustBeNewest ? nil : ageMilliseconds }

    /// Whether it may have a turn without a barrier or a lease. A BIND may, so that open data needs no quorum.
    var mayBeOlder: Bool { if case .bind = body { true } else { maxAgeMilliseconds != nil } }
}

extension Request.Body {
    fileprivate var isLong: Bool {
        switch self {
        case .count, .countStep, .scan, .scanStep, .load: true
        case let .describe(message, sample): sample != nil || message.preamble.dataset == DatasetID(0) && message.code.isEmpty
        case let .multiGet(message): message.count > 64
        case let .watch(_, isBrief): !isBrief
        case let .steward(call): !call.method.changes
        case let .write(write): write.body.count > Limits.lightRequestBytes
        case let .match(message): message.values.reduce(0) { $0 + $1.text.utf8.count } > Limits.matchValueBytes
        case .bind, .gets, .briefScan, .openSession: false
        }
    }

    fileprivate var ageMilliseconds: UInt32? {
        let consistency: Consistency
        switch self {
        case let .describe(message, _): consistency = message.preamble.consistency
        case let .gets(batch): consistency = batch.consistency
        case let .multiGet(message): consistency = message.head.consistency
        case let .count(message): consistency = message.preamble.consistency
        case let .scan(scan), let .briefScan(scan): consistency = scan.message.preamble.consistency
        case let .countStep(state): consistency = state.message.preamble.consistency
        case let .scanStep(_, asked): consistency = asked
        case .bind, .write, .load, .openSession, .watch, .steward, .match: return nil
        }
        if case let .stale(age) = consistency { return age }
        return nil
    }
}

/// A write that waits for a snapshot in which it is looked at again.
struct WaitingWrite {
    let opcode: Opcode
    /// As it came.
    let body: [UInt8]
}
