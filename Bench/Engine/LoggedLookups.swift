import Access
import Core
import Disclosures
import Gate
import Reads
import Store
import Synchronization
import Threads
import Wire

/// Lookups of citizens by their number, from a request's bytes to the release of its answer. Several systems ask
/// through a gateway, each request with its own case and end user. Each makes one line in a real log, and is charged.
final class LoggedLookups: OutboxDelegate {
    /// Brings the log's confirmation to the measuring thread, as an event loop would.
    private final class Mailbox: Sendable {
        let task: Mutex<(@Sendable () -> Void)?> = Mutex(nil)
        let bell: Doorbell = Doorbell()
    }

    private static let batch: Int = 64
    /// The lookups that a connection sends together.
    private static let together: Int = 16
    private static let citizens: Int = 2_048

    private let store: StateStore
    /// The principals, by handle.
    private let systems: [PrincipalID]
    private let requests: [[UInt8]]
    private let log: DisclosureLog
    private let gate: DisclosureGate
    private let mailbox: Mailbox = Mailbox()
    private let outbox: Outbox = Outbox()
    private let ahead: LookupsAhead = LookupsAhead()
    private var plans: PlanCache = PlanCache()
    private var contexts: StreamTable<RequestContext> = StreamTable()

    /// Adds the citizens to the state, and opens a log beside it. Its clock stands still.
    init(_ data: EngineData, batches: Int) throws {
        let (dataset, systems) = try data.addCitizens(Self.citizens, communes: 8)
        var random: SeededRandom = SeededRandom(seed: 42)
        requests = (0..<batches * Self.batch).map { number in
            let citizen: Int = Int.random(in: 0..<Self.citizens, using: &random)
            let context = RequestContext(caseNumber: "H02.17-261229-\(10_000 + number)", endUser: "h02.\(number)")
            let preamble = RequestPreamble(handle: UInt32(citizen % systems.count), dataset: dataset, context: context)
            let filter: String = "number = '\(String(decoding: EngineData.key(citizen), as: UTF8.self))'"
            var out: ByteWriter = ByteWriter()
            Scan(preamble: preamble, selection: Selection(filter: filter)).encode(into: &out)
            return out.bytes
        }
        var options = DisclosureLog.Options(folder: data.folder + "/disclosures", node: "q1")
        options.wallClock = { 1_000 }
        (store, self.systems, log) = (data.store, systems, DisclosureLog(options))
        let charges = DailyCharges()
        gate = DisclosureGate(log: log, charges: charges, backlogBytesMax: .max) { [mailbox] task in
            mailbox.task.withLock { $0 = task }
            mailbox.bell.ring()
        }
        outbox.delegate = self
        // Without a share these are refused, and ask for one. The first share of each system lasts for the whole run.
        try store.withReadView { view throws(StoreError) in
            for number in 0..<2 * Self.batch { _ = try? lookUp(number..<number + 1, view) }
        }
        gate.commit()
        try data.reserveShares(ShareKeeper(charges: charges, log: log, store: store))
    }

    /// Closes the log.
    func stop() {
        outbox.close()
        log.stop()
    }

    /// Answers a batch in one turn, and waits for its sync. Returns the number of lookups.
    func answer(batch: Int) throws -> Int {
        let found: Int = try store.withReadView { view throws(StoreError) in
            stride(from: batch * Self.batch, to: (batch + 1) * Self.batch, by: Self.together).reduce(0) {
                $0 + ((try? lookUp($1..<$1 + Self.together, view)) ?? 0)
            }
        }
        guard found == Self.batch, !gate.isIdle else { throw EngineError("a lookup was not answered or not logged") }
        gate.commit()
        var release: (@Sendable () -> Void)?
        while release == nil {
            mailbox.bell.sleep(nanoseconds: 1_000_000_000)
            release = mailbox.task.withLock { $0.take() }
        }
        release?()
        guard outbox.heldBytes == 0 else { throw EngineError("the disclosure log has failed") }
        return found
    }

    /// Decodes these requests, searches them together, and answers each. Returns how many have found one record.
    private func lookUp(_ numbers: Range<Int>, _ view: borrowing ReadView) throws -> Int {
        var gathered = GetBatch.Gathered()
        for number in numbers { try gather(requests[number], on: UInt32(number % Self.batch + 1), &gathered, view) }
        let batch = GetBatch(gathered)
        let limits = BatchLimits(rows: 0, batchBytes: 64 << 10, frameBytes: Limits.frameBytes, tailBytes: 0)
        let info = ReplyInfo(appliedIndex: view.state.position.index, policyIndex: view.state.policyIndex)
        ahead.removeAll()
        for get in batch.upcoming(batch.count) { view.add(batch.lookup(get).bound, rows: limits.rows, to: ahead) }
        view.fetch(ahead)
        return try (0..<batch.count).count { number in
            guard let get = batch.takeNext(), let found = try ahead.found(number) else { return false }
            defer { contexts.remove(get.stream) }
            let read = GatedRead(gate: gate, outbox: outbox, stream: get.stream)
            let rest = try read.lookUp(batch.lookup(get), found, fields: nil, limits: limits, info: info, view)
            return rest == nil && found.count == 1
        }
    }

    private func gather(
        _ request: [UInt8], on stream: UInt32, _ gathered: inout GetBatch.Gathered, _ view: borrowing ReadView
    ) throws {
        let message: Scan = try Scan(decoding: request)
        contexts[stream] = message.preamble.context
        let (system, dataset) = (systems[Int(message.preamble.handle)], message.preamble.dataset)
        guard let plan = plans.plan(principal: system, dataset: dataset, in: view.catalogue, at: view.state.time) else {
            return
        }
        let filter: String = message.selection.filter
        var bound: BoundLookup? = plan.lookup(for: filter)
        if bound == nil {
            try view.prepare(view.search(Query(.scan, filter: filter, through: plan), through: plan), filter: filter)
            bound = plan.lookup(for: filter)
        }
        guard let bound else { return }
        gathered.append(
            stream: stream, caller: Caller(system), dataset: dataset, fields: nil,
            lookup: GetBatch.Lookup(bound, of: message, isDownload: false), .linearizable)
    }

    func attribution(of stream: UInt32, handle: UInt32?) -> Attribution {
        let said: RequestContext = contexts[stream] ?? RequestContext()
        return Attribution(gateway: "gateway/so-khcn/lgsp", signed: RequestContext(), said: said)
    }

    func heldFramesReleased() { outbox.send { _ in } }
    func heldFramesLost() {}
}
