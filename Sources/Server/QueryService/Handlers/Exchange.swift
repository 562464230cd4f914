import Access
import Catalogue
import Core
import Reads
import Records
import Store
import Wire

/// Answers one request from a snapshot. Every operation that names data goes through `plan`, and through `ReadView`, which hands out
/// nothing without one.
struct Answering {
    let request: Request
    /// Where the answer goes, and to whom: `identify` finds it.
    var stream: UInt32
    var principal = PrincipalID(0)
    /// Whoever the connection's certificate presented; nil if its own principal asks.
    private(set) var party: PresentedHandles.Party?
    /// By which the party asks.
    private(set) var handle: UInt32 = 0
    /// The request has gone to the stewards' desk, and is done when that has answered.
    private(set) var isAway = false
    let connection: ClientConnection
    let worker: LoopWorker
    var settings: QuerySettings { worker.settings }
    /// How new the snapshot is.
    let basis: Basis

    init(request: Request, stream: UInt32, connection: ClientConnection, worker: LoopWorker, basis: Basis) {
        (self.request, self.stream, self.connection, self.worker, self.basis) = (request, stream, connection, worker, basis)
    }

    /// Finds who the caller is in this snapshot. False if nobody: then the request is answered with an error.
    @inline(__always)
    mutating func identify(_ caller: Caller, _ view: borrowing ReadView) -> Bool {
        guard let known = caller.principal else { return identify(handle: caller.handle, view) }
        principal = known
        if party != nil { party = nil }
        return true
    }

    private mutating func identify(handle: UInt32, _ view: borrowing ReadView) -> Bool {
        self.handle = handle
        switch connection.party(of: handle, view) {
        case let .party(found):
            (principal, party) = (found.principal, found)
            return true
        case .unknown: fail(.unknownHandle)
        // An older state may not know yet what it rests on.
        case let .refused(found):
            party = found
            if basis.isNewest { refuseUnauthenticated() } else { again() }
        }
        return false
    }

    mutating func answer(_ view: borrowing ReadView, _ plans: inout PlanCache) {
        guard !connection.isCancelled(stream) else { return fail(.cancelled) }
        guard identify(request.caller, view) else { return }
        switch request.body {
        case let .bind(message): bind(message, view)
        case .openSession: openSession(view)
        case let .describe(message): describe(message, view, &plans)
        // Each by itself.
        case .gets: break
        case let .multiGet(message): multiGet(message, view, &plans)
        case let .count(message): count(message, view, &plans)
        case let .countStep(state): stepCount(state, view, &plans)
        case let .scan(message): beginScan(message, view, &plans)
        case let .lookup(message): beginScan(message, isBrief: true, view, &plans)
        case .scanStep: stepScan(view, &plans)
        case let .watch(watch, isBrief): step(watch, isBrief: isBrief, view, &plans)
        case let .write(message): write(message, view, &plans)
        case let .steward(call): isAway = steward(call, view)
        }
    }

    func fail(_ code: ErrorCode, position: Int? = nil) { connection.fail(stream, WireError(code, position: position)) }

    /// The error for want of a right, with a line for the auditor. The same where there is no such dataset.
    func deny(_ dataset: DatasetID, with error: WireError = WireError(.denied)) {
        worker.audit(connection.denial(of: party, by: handle, on: stream, request.operation, dataset))
        connection.fail(stream, error)
    }

    /// The same for an action that the plan lacks, which may be due to a pause alone.
    @inline(never)
    private func deny(_ action: Actions, on dataset: DatasetID, by plan: AccessPlan?) {
        guard let plan, plan.isPaused(action) else { return deny(dataset) }
        deny(dataset, with: .paused(until: plan.endOfPause(for: action)))
    }

    /// The caller is not a principal, or no longer: every refusal for that goes through here, with a line for the auditor.
    func refuseUnauthenticated() {
        worker.audit(connection.refusal(of: party))
        fail(.unauthenticated)
    }

    /// Whether the principal is an active one, and the one that the connection's certificate names. Otherwise the request is answered with an
    /// error, behind a barrier, since an older state may not know the principal yet.
    func isAuthenticated(_ view: borrowing ReadView) -> Bool {
        // It was found in this snapshot.
        if party != nil { return true }
        if let who = view.catalogue.principal(principal), who.active, isConfirmed(view) { return true }
        if basis.isNewest { refuseUnauthenticated() } else { again() }
        return false
    }

    /// A binding made from an older state is looked at once more in the first snapshot behind a barrier.
    private func isConfirmed(_ view: borrowing ReadView) -> Bool {
        guard basis.isNewest, connection.unconfirmed.contains(principal) else { return true }
        guard let name = connection.certificate, named(name, view)?.id == principal else { return false }
        connection.unconfirmed.remove(principal)
        return true
    }

    /// - Parameter other: the basis of what else the answer holds.
    func info(_ view: borrowing ReadView, _ schemaVersion: UInt32 = 0, with other: Basis? = nil) -> ReplyInfo {
        ReplyInfo(
            appliedIndex: view.state.position.index, policyIndex: view.state.policyIndex,
            stalenessMilliseconds: basis.older(of: other).milliseconds(), schemaVersion: schemaVersion)
    }

    /// The principal's plan for the dataset, if it may do the action with some record and the snapshot is young enough. Otherwise the
    /// request is answered with an error, and nil.
    func plan(_ dataset: DatasetID, for action: Actions, _ view: borrowing ReadView, _ plans: inout PlanCache) -> AccessPlan? {
        if basis.isNewest, connection.unconfirmed.isEmpty,
            let plan = plans.lastPlan(principal: principal, dataset: dataset, policyIndex: view.state.policyIndex, at: view.state.time),
            plan.actions.contains(action)
        { return plan }
        guard isAuthenticated(view) else { return nil }
        let found = plans.plan(principal: principal, dataset: dataset, in: view.catalogue, at: view.state.time)
        guard let plan = found, plan.actions.contains(action) else {
            // An older state may not know of the right yet, nor of the dataset.
            if basis.isNewest { deny(action, on: dataset, by: found) } else { again() }
            return nil
        }
        guard !basis.isNewest else { return plan }
        // Where rights can be taken away, an older state may still show what they no longer show.
        guard plan.showsOnlyWhatIsOpen else {
            again()
            return nil
        }
        return isYoungEnough() ? plan : nil
    }

    /// Whether the older state is no older than the request allows. Otherwise the request is answered with an error.
    func isYoungEnough() -> Bool {
        if let most = request.maxAgeMilliseconds, basis.milliseconds() <= most, basis != .older(since: nil) { return true }
        connection.fail(stream, WireError(.stale, retryAfterMilliseconds: 200))
        return false
    }

    /// Answers the request behind a barrier instead.
    func again() { connection.submit(postponed()) }

    /// The request, or the one GET at hand, to be answered later from the newest state.
    func postponed() -> Request {
        if case let .gets(batch) = request.body {
            worker.requests.postponedGet()
            return Request(stream: request.stream, caller: request.caller, body: .gets(batch.last()), mustBeNewest: true, came: request.came)
        }
        request.mustBeNewest = true
        return request
    }

    // MARK: Writes

    private func openSession(_ view: borrowing ReadView) {
        guard isAuthenticated(view) else { return }
        let writer = Writer(principal: principal, party: party, handle: handle)
        // Nobody in particular has nothing to write.
        guard writer.mayWrite else { return deny(DatasetID(0)) }
        worker.propose(
            ProposedWrite(
                command: Command.openSession(principal).by(writer.bearer).encoded(), connection: connection, stream: stream,
                writer: writer, opcode: .openSession, dataset: DatasetID(0)))
    }

    private func write(_ waiting: WaitingWrite, _ view: borrowing ReadView, _ plans: inout PlanCache) {
        guard isAuthenticated(view) else { return }
        let body = waiting.body
        do throws(DecodingError) { write(try WriteBody(opcode: waiting.opcode, in: body.span.bytes), view, &plans) } catch { fail(.badBody) }
    }

    private func write(_ message: WriteBody, _ view: borrowing ReadView, _ plans: inout PlanCache) {
        var writer = Writer(principal: principal, party: party, handle: handle)
        guard writer.mayWrite else { return deny(message.operations[0].dataset) }
        guard let denial = WriteCheck.denied(message, by: &writer, view: view, plans: &plans) else {
            guard !worker.isAtLimit(writer, view) else { return connection.fail(stream, limitReached) }
            let check = WriteCheck.description(of: message, view)
            return worker.propose(message, check, stream: stream, by: writer, from: connection)
        }
        // A retry of what took effect is answered so, even if the right has gone since.
        do throws(StoreError) {
            if let outcome = try view.answer(to: message.sequence, of: message.session, by: principal) {
                if case let .rejected(rejection) = outcome, rejection.reason == .duplicate {
                    let command = WriteCommand.encoded(
                        by: nil, principal: principal, session: message.session, sequence: message.sequence,
                        policyIndex: view.state.policyIndex, operations: message.bytes, describedAt: LogIndex(0))
                    let write = RefusedWrite(command: command, name: request.operation, writer: writer, rejection: rejection)
                    return worker.refuse(write, on: stream, of: connection, view)
                }
                switch ProposalAnswer(outcome) {
                case let .written(index): return connection.reply(Written(info: info(view), index: index), on: stream)
                case let .failed(error): return connection.fail(stream, error)
                case .session: return fail(.internal)
                }
            }
            // This error is final, so it needs the proof that no earlier attempt took effect. Later ones meet the same check.
            if WriteCheck.isOutdated(message, view) {
                let isRemembered = try view.remembers(message.sequence, of: message.session, by: principal)
                if isRemembered || message.session == .none { return connection.fail(stream, .catalogueChanged) }
            }
        } catch { return fail(.internal) }
        worker.audit(connection.denial(of: party, by: handle, on: stream, request.operation, denial.dataset))
        connection.fail(stream, denial.error)
    }

    // MARK: Records by their keys

    /// Answers one GET of a batch.
    func answer(_ get: GetBatch.Get, _ key: RawSpan, at place: RecordLocation, _ view: borrowing ReadView, _ plans: inout PlanCache) {
        guard !connection.isCancelled(stream) else { return fail(.cancelled) }
        guard let plan = plan(get.dataset, for: .get, view, &plans) else { return }
        if plan.showsPersonalData, let personal = plan.personal, personal.isShown(by: get.fields) {
            return answerLogged(key, at: place, fields: get.fields, plan, personal, view)
        }
        do throws(StoreError) {
            let isWritten = try connection.out.writeRecordFrame(
                stream: stream, info: info(view, plan.schema.version), key, at: place, fields: get.fields, through: plan, view, max: connection.frameBytesMax)
            guard isWritten else { return fail(.tooLarge) }
        } catch { return connection.fail(stream, worker.found(error)) }
        connection.answered(stream)
    }

    private func multiGet(_ message: MultiGetBody, _ view: borrowing ReadView, _ plans: inout PlanCache) {
        guard let plan = plan(message.head.dataset, for: .get, view, &plans) else { return }
        let fields = message.head.fields
        var read: LoggedRead?
        if let personal = plan.personal, personal.isShown(by: fields) {
            read = beginLogged(.multiGet, plan, personal, asked: fields, view)
            guard read != nil else { return }
        }
        let start = connection.out.beginFrame(.records, stream: stream, info(view, plan.schema.version))
        let countPlace = connection.out.count
        connection.out.write(UInt16(0))
        var counts = ReadCounts(requests: 1)
        do throws(StoreError) {
            let bytes = message.bytes
            var keys = message.keys
            answering: while let key = keys.next() {
                let lookup = try writeRecord(
                    bytes.span.bytes.extracting(key), fields: fields, through: plan, end: start + connection.frameBytesMax, read, view)
                switch lookup {
                case .found: counts.records += 1
                case .notFound: counts.notFound += 1
                case .tooLarge, .limitReached:
                    // The client asks again for the rest.
                    if counts.records + counts.notFound > 0 { break answering }
                    return refuse(lookup, frame: start, receipt(of: read))
                }
            }
        } catch { return damaged(error, frame: start) }
        connection.out.overwrite(UInt16(counts.records + counts.notFound), at: countPlace)
        plan.counts += counts
        end(frame: start, receipt(of: read))
    }

    // MARK: Frames

    /// Completes the last frame of an answer.
    func end(frame start: Int, _ receipt: Receipt) { if send(frame: start, receipt) { connection.answered(stream) } }

    /// Completes a frame, which leaves when the request's lines are durable. False after an error.
    func send(frame start: Int, _ receipt: Receipt) -> Bool {
        connection.out.setDisclosure(receipt.id, ofFrameAt: start)
        do throws(FrameError) { try connection.out.endFrame(at: start, max: connection.frameBytesMax) } catch {
            fail(.tooLarge)
            return false
        }
        worker.hold(from: start, of: connection, until: receipt.ticket)
        return true
    }

    /// A record that fails its checksum is an error, never data.
    func damaged(_ error: StoreError, frame start: Int) {
        connection.out.cancelFrame(at: start)
        connection.fail(stream, worker.found(error))
    }
}
