import Access
import Core
import Disclosures
import Records
import Store
import Wire

/// Why the gate has not answered a read.
package enum ReadRefusal: Error {
    /// Too many lines wait for the disk. Try again in `DisclosureGate.afterBacklog`.
    case backlog
    /// The node needs a larger share of a daily limit, or the cluster must count a no. Try again in `DisclosureGate.afterShares`.
    case share
    /// The request ends with this error.
    case error(WireError)
    /// The state could not be read.
    case store(StoreError)
}

/// The lines that a request has so far.
struct Receipt {
    /// The value of `disclosure` in its answers; 0 without a line.
    var id: UInt64 = 0
    /// The ticket of its last line; 0 without a line.
    var ticket: UInt64 = 0
}

/// The owner of one event loop's lines, charges, tickets and held answers. An answer with a line leaves only after the
/// log has synced that line.
///
/// `@unchecked Sendable` because it is used on its event loop only; the log's thread comes back through `execute`.
package final class DisclosureGate: @unchecked Sendable {
    /// Runs a closure on the gate's event loop.
    package typealias Executor = @Sendable (@escaping @Sendable () -> Void) -> Void

    let batch: DisclosureBatch
    /// An empty buffer that one scan's batch passes on to the next, so that it need not grow again.
    @exclusivity(unchecked) var spareRows: ByteWriter = ByteWriter()
    /// The batch of the lookup that is being answered.
    @exclusivity(unchecked) var lookupRows: RowBatch = RowBatch()
    let log: DisclosureLog
    private let execute: Executor
    private let backlogBytesMax: Int
    /// The ticket of `batch`.
    @exclusivity(unchecked) private var openTicket: UInt64 = 1
    /// The lines of this ticket and all earlier ones are durable.
    @exclusivity(unchecked) package private(set) var durableTicket: UInt64 = 0
    /// The newest ticket that was open when the log failed.
    private var failedTicket: UInt64 = 0
    /// Bytes of lines that the log has and that are not durable.
    @exclusivity(unchecked) private var unsyncedBytes: Int = 0
    /// The outboxes with held answers.
    @exclusivity(unchecked) private var holding: [Outbox] = []
    /// The retries of requests that wait for the backlog to shrink.
    private var retries: [() -> Void] = []
    /// Those of requests that wait for a share.
    private var shareRetries: [() -> Void] = []
    /// The log's condition, read once for each batch.
    @exclusivity(unchecked) private var condition: DisclosureLog.Condition?

    /// - Parameter backlogBytesMax: this loop's share of `Limits.disclosureBacklogBytes`.
    ///   One step of a request may exceed it, and the log's thread holds a rendered copy of the lines.
    package init(log: DisclosureLog, charges: DailyCharges, backlogBytesMax: Int, execute: @escaping Executor) {
        batch = DisclosureBatch(log: log, charges: charges)
        (self.log, self.backlogBytesMax, self.execute) = (log, backlogBytesMax, execute)
    }

    // MARK: Admission

    /// Whether the log works now. A write that may need a line later is refused otherwise.
    package var isLogReady: Bool { log.condition == .ready }

    /// Whether `batch` can take lines. It must be called before one is added.
    func openBatch() -> Bool {
        if condition == nil { condition = log.condition }
        return condition == .ready
    }

    /// Whether so many lines wait for the disk that requests have to wait too.
    var hasBacklog: Bool { unsyncedBytes + batch.bytes >= backlogBytesMax }

    /// Whether no line is open or waits for the disk.
    package var isIdle: Bool { unsyncedBytes == 0 && batch.firstID == nil }

    /// Calls `retry` when the backlog has shrunk or the log has failed.
    package func afterBacklog(_ retry: @escaping () -> Void) { retries.append(retry) }

    /// Calls `retry` after a round of the `ShareKeeper`.
    package func afterShares(_ retry: @escaping () -> Void) {
        shareRetries.append(retry)
        guard shareRetries.count == 1 else { return }
        batch.limits.charges.askForRound { [self] in
            execute { [self] in for retry in exchange(&shareRetries, with: []) { retry() } }
        }
    }

    /// The refusal of a request that needs a larger share.
    var noShare: ReadRefusal {
        let error = WireError(.unavailable, retryAfterMilliseconds: 200)
        return batch.limits.charges.isFailing.load(ordering: .relaxed) ? .error(error) : .share
    }

    /// The refusal of a request whose last charge was refused.
    func refusalOfCharge(pausedUntil end: LogTime?) -> ReadRefusal {
        batch.limits.lacksShare ? noShare : .error(limitReached(pausedUntil: end))
    }

    /// The error at a daily limit, with the time until midnight; `PAUSED` if a pause is the cause.
    func limitReached(pausedUntil end: LogTime?) -> WireError {
        if let end { return .paused(until: end) }
        let now: Int64 = log.now
        var error: WireError = .limitReached
        error.retryAfterMilliseconds = UInt32(clamping: LocalDay(at: now).end - now)
        return error
    }

    // MARK: Writes

    /// The refusal of a write that could learn of taken values only by agreements that are at their daily limit. Call
    /// it before the write is tried: afterwards that refusal would tell that the value is taken.
    /// Writes that are already in flight when the limit is reached are still answered.
    ///
    /// - Parameter probes: for each dataset, the fields of `AccessPlan.probed` that the write sets.
    package func refusal(
        of probes: [(plan: AccessPlan, fields: FieldMask)], _ view: borrowing ReadView
    ) throws(StoreError) -> ReadRefusal? {
        for (plan, fields) in probes {
            if try batch.limits.asksForShare(of: plan.withoutPauses, view) { return noShare }
            var spent: [String] = []
            for grant in plan.withoutPauses.grants {
                guard let code = grant.account, grant.recordsADay != nil else { continue }
                if try batch.limits.left(of: code, view) == 0 { spent.append(code) }
            }
            guard !spent.isEmpty, plan.unique.needs(spent, toWrite: fields) else { continue }
            return .error(limitReached(pausedUntil: plan.endOfPause { !$0.unique.needs(spent, toWrite: fields) }))
        }
        return nil
    }

    /// Adds the line that `DUPLICATE` needs, if any, and makes the stream's error wait for it.
    package func logDuplicate(_ write: DuplicateWrite, on stream: UInt32, of outbox: Outbox, _ view: borrowing ReadView)
    {
        if let line = write.line(view) {
            guard openBatch() else { return }
            outbox.errorTickets[stream] = logProbe(line).ticket
        }
        outbox.loggedDuplicate = stream
    }

    /// Adds the line of a write or a MATCH to the open batch.
    func logProbe(_ line: DisclosureLine, isCharged: Bool = false) -> Receipt {
        Receipt(id: batch.logProbe(line, isCharged: isCharged), ticket: openTicket)
    }

    // MARK: Holding

    /// Appends the error that ends a request or the connection. It is held if it depends on a logged record, or follows
    /// held batches of its scan.
    ///
    /// - Returns: the error that was appended. A `DUPLICATE` without its line becomes `OUTCOME_UNKNOWN`, so that a
    ///   retry gets the session's answer from a node that can write the line.
    @discardableResult
    package func append(_ error: WireError, on stream: UInt32, to outbox: Outbox) -> WireError {
        let lacksLine: Bool = error.number == WireError.duplicate.number && outbox.loggedDuplicate.take() != stream
        let error: WireError = lacksLine ? WireError(.outcomeUnknown, retryAfterMilliseconds: 200) : error
        let start: Int = outbox.frames.count
        // An error is small, whatever the client accepts.
        try? outbox.frames.writeFrame(error, stream: stream)
        if let ticket = outbox.errorTickets.remove(stream) { hold(from: start, of: outbox, until: ticket) }
        return error
    }

    /// Returns what an answer must wait for, after the lines of `read` and those of the request's earlier turns.
    func receipt(of read: LoggedRead?, after earlier: Receipt = Receipt()) -> Receipt {
        guard let read, read.hasLines else { return earlier }
        return Receipt(id: read.id, ticket: openTicket)
    }

    /// Holds the frames from the offset `start` on until the lines of the ticket are durable.
    func hold(from start: Int, of outbox: Outbox, until ticket: UInt64) {
        invariant(ticket <= openTicket, "a frame waits for a ticket that the gate has not given")
        // Frames that wait already may be earlier ones of the same scan, which this one must not pass.
        guard ticket > durableTicket || ticket > 0 && !outbox.held.isEmpty else { return }
        if outbox.held.isEmpty { holding.append(outbox) }
        outbox.held.add(outbox.frames.bytes[start...], until: ticket)
        outbox.frames.cancelFrame(at: start)
        outbox.newTicket = ticket
    }

    /// Hands the batch to the log, at the end of a snapshot's use.
    package func commit() {
        guard condition != nil else { return }
        condition = nil
        let (ticket, bytes, lines) = (openTicket, batch.bytes, batch.take())
        guard !lines.isEmpty else { return }
        openTicket += 1
        unsyncedBytes += bytes
        log.append(lines) { [self] isDurable in
            execute { [self] in
                unsyncedBytes -= bytes
                guard isDurable else { return logFailed() }
                // The log has also written the lines of earlier tickets that had failed.
                invariant(ticket > durableTicket, "ticket \(ticket) is durable after ticket \(durableTicket)")
                durableTicket = ticket
                release()
            }
        }
    }

    /// Commits the lines of one request, and returns their receipt. Its frames stay in `outbox`, which has no socket.
    func commitSpeculation(in outbox: Outbox) -> Receipt {
        outbox.held.release(through: .max, into: &outbox.frames.bytes)
        holding.removeAll { $0 === outbox }
        defer { commit() }
        return batch.firstID.map { Receipt(id: $0, ticket: openTicket) } ?? Receipt()
    }

    /// Hands the log what the plans have counted since the last call.
    package func logCounts(of plans: inout PlanCache) {
        let counts = plans.takeCounts()
        if !counts.isEmpty { log.count(counts) }
    }

    /// Notices a log that hangs, and frames that were held after their ticket had failed. Call it between turns.
    package func checkLog() {
        if unsyncedBytes > 0 ? log.condition == .failed : !holding.isEmpty { logFailed() }
    }

    private func release() {
        invariant(durableTicket < openTicket, "lines are durable that the log has not got")
        let outboxes: [Outbox] = holding
        for outbox in outboxes { outbox.held.release(through: durableTicket, into: &outbox.frames.bytes) }
        holding.removeAll { $0.held.isEmpty }
        for outbox in outboxes { outbox.delegate?.heldFramesReleased() }
        if !hasBacklog { retryWaiting() }
    }

    private func retryWaiting() { for retry in exchange(&retries, with: []) { retry() } }

    /// Whether the ticket's lines are durable, or can become so without a further line.
    func isOnItsWay(_ ticket: UInt64) -> Bool { ticket <= durableTicket || ticket > failedTicket }

    /// Held answers never leave. Their connections end, so that clients ask another node.
    private func logFailed() {
        failedTicket = openTicket
        for outbox in exchange(&holding, with: []) { outbox.delegate?.heldFramesLost() }
        retryWaiting()
    }
}

extension WireError {
    /// The error for a request that may need a line while the log does not work.
    package static let noDisclosureLog = WireError(
        .unavailable, retryAfterMilliseconds: 200,
        detail: "the node cannot write its disclosure log, and shows no personal data until it can")
}
