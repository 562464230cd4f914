import Access
import Core
import Reads
import Records
import Store
import Wire

/// Reads that can show personal data. They differ from others in three things: the log must be able to take a line, a
/// daily limit can refuse a record, and an answer with a line is held until that line is on the disk.
extension Answering {
    /// Nil if the request cannot be answered now: then it has its error, or waits.
    ///
    /// - Parameters:
    ///   - asked: the fields that are requested or that the filter names; nil for all.
    ///   - id: of the request's earlier lines.
    func beginLogged(
        _ operation: LoggedRead.Operation, _ plan: AccessPlan, _ personal: PersonalData, asked: FieldMask?,
        id: UInt64 = 0, _ view: borrowing ReadView
    ) -> LoggedRead? {
        guard worker.canLog else {
            connection.fail(stream, .noDisclosureLog)
            return nil
        }
        guard !worker.hasBacklog else {
            worker.waitForBacklog(.init(connection: connection, request: postponed()))
            return nil
        }
        let allowances: [UInt64?]
        do throws(StoreError) { allowances = try worker.turnLines.allowances(personal, view) } catch {
            connection.fail(stream, worker.found(error))
            return nil
        }
        let origin = LoggedRead.Origin(
            principal: principal, dataset: plan.dataset, operation: operation,
            gateway: party == nil ? "" : connection.principalText,
            signed: (party == nil ? nil : connection.presented?.context(of: handle)) ?? RequestContext(),
            said: connection.requestContexts.isEmpty
                ? RequestContext() : connection.requestContexts[stream] ?? RequestContext())
        return LoggedRead(
            origin: origin, plan: plan, personal: personal, asked: asked ?? .all, index: view.state.position.index,
            allowances: allowances, id: id)
    }

    /// With the time until midnight.
    var limitReached: WireError {
        let now = settings.wallClock()
        var error = WireError.limitReached
        error.retryAfterMilliseconds = UInt32(clamping: LocalDay(at: now).end - now)
        return error
    }

    /// What came of one key.
    enum Lookup { case found, notFound, tooLarge, limitReached }

    /// Appends `found` and the record to the answer. Appends nothing if it is too large or a limit is reached.
    ///
    /// - Parameters:
    ///   - end: the most bytes that the connection's output may have afterwards.
    ///   - read: nil if the request can show no personal data.
    func writeRecord(
        _ key: RawSpan, at place: RecordLocation = .unknown, fields: FieldMask?, through plan: AccessPlan, end: Int,
        _ read: LoggedRead?, _ view: borrowing ReadView
    ) throws(StoreError) -> Lookup {
        let (connection, lines) = (connection, worker.turnLines)
        let start = connection.out.count
        let found: Lookup? = try view.get(key, at: place, through: plan) { record in
            connection.out.write(found: record, fields: fields)
            // Also for one that does not fit: that tells that it is there, and how large.
            if let read, !lines.show(record, key: key, in: read) { return .limitReached }
            return connection.out.count <= end ? .found : .tooLarge
        }
        if let found {
            if found != .found { connection.out.cancelFrame(at: start) }
            return found
        }
        guard start < end else { return .tooLarge }
        if let read, !lines.miss(key, in: read) { return .limitReached }
        connection.out.write(false)
        return .notFound
    }

    /// Answers one GET.
    @inline(never)
    func answerLogged(
        _ key: RawSpan, at place: RecordLocation, fields: FieldMask?, _ plan: AccessPlan, _ personal: PersonalData,
        _ view: borrowing ReadView
    ) {
        guard let read = loggedGet(plan, personal, fields: fields, view) else { return }
        let start = connection.out.beginFrame(.record, stream: stream, info(view, plan.schema.version))
        let lookup: Lookup
        do throws(StoreError) {
            let end = start + connection.frameBytesMax
            lookup = try writeRecord(key, at: place, fields: fields, through: plan, end: end, read, view)
        } catch { return damaged(error, frame: start) }
        guard lookup == .found || lookup == .notFound else { return refuse(lookup, frame: start, receipt(of: read)) }
        plan.countGet(isFound: lookup == .found)
        end(frame: start, receipt(of: read))
    }

    /// `beginLogged` for a GET, which mostly has everything in common with the one before.
    private func loggedGet(
        _ plan: AccessPlan, _ personal: PersonalData, fields: FieldMask?, _ view: borrowing ReadView
    ) -> LoggedRead? {
        let lines = worker.turnLines
        let saysContext = !connection.requestContexts.isEmpty && connection.requestContexts[stream] != nil
        let (gateway, handle) = party == nil ? (nil, 0) : (Optional(connection), handle)
        if !saysContext, let last = lines.lastGet, last.read.plan === plan, last.read.asked == fields ?? .all,
            last.connection === gateway, last.handle == handle, !worker.hasBacklog
        {
            (last.read.id, last.read.hasLines) = (0, false)
            return last.read
        }
        let read = beginLogged(.get, plan, personal, asked: fields, view)
        if let read, !saysContext { lines.lastGet = (read, gateway, handle) }
        return read
    }

    /// The error depends on a record, so it waits for the request's lines as an answer does.
    func refuse(_ lookup: Lookup, frame start: Int, _ receipt: Receipt) {
        connection.out.cancelFrame(at: start)
        connection.fail(stream, lookup == .limitReached ? limitReached : WireError(.tooLarge), after: receipt.ticket)
    }

    /// What the answer has to wait for, after the lines of `read` and those of the request's earlier turns.
    func receipt(of read: LoggedRead?, after earlier: Receipt = Receipt()) -> Receipt {
        guard let read, read.hasLines else { return earlier }
        return Receipt(id: read.id, ticket: worker.unsynced.ticket)
    }
}

extension WireError {
    static let noDisclosureLog = WireError(
        .unavailable, retryAfterMilliseconds: 200,
        detail: "the node cannot write its disclosure log, and shows no personal data until it can")
}

/// The lines of a request so far.
struct Receipt {
    /// `disclosure` in its answers; 0 without a line.
    var id: UInt64 = 0
    /// Of its last line; 0 without one.
    var ticket: UInt64 = 0
}
