import Access
import Core
import Disclosures
import Gate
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
    private static let citizens: Int = 2_048

    private let store: StateStore
    /// The principals, by handle.
    private let systems: [PrincipalID]
    private let requests: [[UInt8]]
    private let log: DisclosureLog
    private let gate: DisclosureGate
    private let mailbox: Mailbox = Mailbox()
    private let outbox: Outbox = Outbox()
    private let buffer: LookupBuffer = LookupBuffer()
    private var plans: PlanCache = PlanCache()
    private var context: RequestContext = RequestContext()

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
            for request in requests.prefix(2 * Self.batch) { _ = try? lookUp(request, on: 1, view) }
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
            (0..<Self.batch).count { (try? lookUp(requests[batch * Self.batch + $0], on: UInt32($0 + 1), view)) == 1 }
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

    /// Returns the number of records that a prepared lookup has found.
    private func lookUp(_ request: [UInt8], on stream: UInt32, _ view: borrowing ReadView) throws -> Int {
        let message: Scan = try Scan(decoding: request)
        context = message.preamble.context
        let (system, dataset) = (systems[Int(message.preamble.handle)], message.preamble.dataset)
        guard let plan = plans.plan(principal: system, dataset: dataset, in: view.catalogue, at: view.state.time) else {
            return 0
        }
        let filter: String = message.selection.filter
        var lookup: BoundLookup? = plan.lookup(for: filter)
        if lookup == nil {
            try view.prepare(view.search(Query(.scan, filter: filter, through: plan), through: plan), filter: filter)
            lookup = plan.lookup(for: filter)
        }
        guard let lookup, var search = try view.search(lookup, rows: .max, in: buffer) else { return 0 }
        let (read, rows) = (GatedRead(gate: gate, outbox: outbox, stream: stream), RowBatch())
        let limits = BatchLimits(rows: 0, batchBytes: 64 << 10, frameBytes: Limits.frameBytes, tailBytes: 0)
        _ = try read.fill(rows, for: message, by: &search, from: .at([]), limits: limits, examinedMax: 1_024, view)
        let found: Int = rows.count
        let info = ReplyInfo(appliedIndex: view.state.position.index, policyIndex: view.state.policyIndex)
        try read.send(rows, for: message, progress: .complete, next: .at([]), info: info, through: plan, view)
        return found
    }

    func attribution(of stream: UInt32, handle: UInt32?) -> Attribution {
        Attribution(gateway: "gateway/so-khcn/lgsp", signed: RequestContext(), said: context)
    }

    func heldFramesReleased() { outbox.send { _ in } }
    func heldFramesLost() {}
}
