import Access
import Catalogue
import Core
import Gate
import Reads
import Records
import Replica
import Store
import Wire

/// Who writes, as a snapshot has it.
struct Writer {
    let principal: PrincipalID
    /// The party that was presented with BIND, if any.
    var party: PresentedHandles.Party?
    /// The handle by which the party asks.
    var handle: UInt32 = 0
    /// For each dataset, the fields of `AccessPlan.probed` that the write sets.
    var probed: [(plan: AccessPlan, fields: FieldMask)] = []
    /// Whether an operation has a `shownDigest`. All such are on the batch's first dataset.
    var compares: Bool = false
    var probes: Bool { !probed.isEmpty }

    mutating func noteProbe(of fields: FieldMask, by plan: AccessPlan) {
        if let known = probed.firstIndex(where: { $0.plan === plan }) {
            probed[known].fields = probed[known].fields.union(fields)
        } else if !fields.isEmpty {
            probed.append((plan, fields))
        }
    }

    /// The bearer goes with the command, so that it is refused if the token stands for nobody when it is applied.
    var bearer: Bearer? { if case let .token(bearer)? = party?.ground { bearer } else { nil } }
    var mayWrite: Bool { party == nil || bearer != nil }
}

/// Checks PUT, UPDATE, DELETE, BATCH and OPEN_SESSION, and proposes those that can succeed. Owned by one event loop.
final class WriteHandler {
    /// What is left of a batch without its unchanged operations; nil for all of them.
    private typealias Filtered = (outcome: BatchFilter.Outcome?, unchanged: UnchangedCount)

    private let loop: LoopContext
    private let connections: ConnectionSet
    let proposer: WriteProposer

    init(_ loop: LoopContext, _ connections: ConnectionSet) {
        (self.loop, self.connections, proposer) = (loop, connections, WriteProposer(loop))
    }

    /// Decodes a write and proposes it, or queues it to be checked again after a barrier.
    func begin(_ opcode: Opcode, stream: UInt32, body: RawSpan, from connection: ClientConnection) throws(DecodingError)
    {
        let write = try WriteBody(opcode: opcode, in: body)
        guard let caller = connection.caller(write.handle, on: stream) else { return }
        if connection.features & Feature.erasure == 0, write.operations.contains(where: { $0.concernsErasure }) {
            return connection.fail(stream, WireError(.unsupported))
        }
        guard !submit(write, stream: stream, caller: caller, from: connection) else { return }
        let waiting = WaitingWrite(opcode: opcode, body: body.withUnsafeBytes { [UInt8]($0) })
        connection.submit(Request(stream: stream, caller: caller, body: .write(waiting)))
    }

    /// Returns nil if the handle stands for nobody who writes.
    private func writer(_ caller: Caller, from connection: ClientConnection, _ view: borrowing ReadView) -> Writer? {
        if let principal = caller.principal { return Writer(principal: principal) }
        guard case let .party(party) = connection.identity.party(of: caller.handle, view) else { return nil }
        let writer = Writer(principal: party.principal, party: party, handle: caller.handle)
        return writer.mayWrite ? writer : nil
    }

    /// Forwards a write that the newest snapshot here allows. False for one that is to be looked at again after a
    /// barrier.
    private func submit(_ write: WriteBody, stream: UInt32, caller: Caller, from connection: ClientConnection) -> Bool {
        connections.closeRevoked()
        guard connection.isOpen else { return true }
        let allowed: Writer?
        do throws(StoreError) {
            allowed = try loop.store.withReadView { view throws(StoreError) in
                guard var writer = writer(caller, from: connection, view) else { return nil }
                guard WriteCheck.denied(write, by: &writer, view: view, plans: &loop.plans) == nil else { return nil }
                guard !writer.compares, try !mayBeRefusedEarly(write, by: writer, view) else { return nil }
                // Only a snapshot after a barrier may drop an operation. A file of new records needs none.
                if write.skipsUnchanged, var filter = filter(write, by: writer, from: connection, view),
                    try filter.findsAny(among: write.operations, in: write.bytes, view)
                {
                    return nil
                }
                return try loop.gate.refusal(of: writer.probed, view) == nil ? writer : nil
            }
        } catch {
            connection.fail(stream, loop.report(error))
            return true
        }
        // A principal that was bound from an older state is confirmed after a barrier first.
        guard let writer = allowed, connection.identity.isConfirmed(writer.principal) else { return false }
        propose(write, stream: stream, by: writer, from: connection)
        return true
    }

    /// Whether the write is kept from the log, if a snapshot after a barrier says the same as this one.
    private func mayBeRefusedEarly(_ write: WriteBody, by writer: Writer, _ view: borrowing ReadView) throws(StoreError) -> Bool {
        guard write.mark != nil || view.state.loadBits != 0 else { return false }
        return try earlyRefusal(of: write, by: writer, view) != nil
    }

    /// A write that waits for an exclusive load would enter the log at each try, and an erased record's row each night.
    private func earlyRefusal(of write: WriteBody, by writer: Writer, _ view: borrowing ReadView) throws(StoreError) -> WireError? {
        let first = write.operations[0]
        if view.state.loadBits & AppliedState.loadBit(of: first.dataset) != 0, !first.isErasure,
            try view.ownersLoad(of: first.dataset).state == .exclusive
        {
            return .loading
        }
        guard let mark = write.mark, mark.isStaged else { return nil }
        guard view.catalogue.level.knowsLoads, let load = try view.load(mark.load, in: first.dataset, by: writer.principal)
        else { return WireError(Rejection.unknownLoad) }
        return try view.firstErased(among: write.operations, in: write.bytes, of: load).map {
            WireError(Rejection(.erased, operation: $0))
        }
    }

    /// Returns nil if the write is to be proposed whole.
    private func filter(
        _ write: WriteBody, by writer: Writer, from connection: ClientConnection, _ view: borrowing ReadView
    ) -> BatchFilter? {
        guard write.skipsUnchanged(on: connection), !writer.compares else { return nil }
        return BatchFilter(for: writer.principal, dataset: write.operations[0].dataset, view, plans: &loop.plans)
    }

    func openSession(_ exchange: Exchange, _ view: borrowing ReadView) {
        guard exchange.isAuthenticated(view) else { return }
        let writer = exchange.writer
        // An anonymous caller has nothing to write.
        guard writer.mayWrite else { return exchange.deny(DatasetID(0)) }
        proposer.propose(
            ProposedWrite(
                command: Command.openSession(exchange.principal).by(writer.bearer).encoded(),
                connection: exchange.connection, stream: exchange.stream,
                writer: writer, opcode: .openSession, dataset: DatasetID(0)))
    }

    /// Checks a write after a barrier.
    func checkAgain(_ waiting: WaitingWrite, _ exchange: Exchange, _ view: borrowing ReadView) {
        guard exchange.isAuthenticated(view) else { return }
        let body = waiting.body
        do throws(DecodingError) {
            check(try WriteBody(opcode: waiting.opcode, in: body.span.bytes), exchange, view)
        } catch { exchange.fail(.badBody) }
    }

    private func check(_ message: WriteBody, _ exchange: Exchange, _ view: borrowing ReadView) {
        var writer = exchange.writer
        guard writer.mayWrite else { return exchange.deny(message.operations[0].dataset) }
        guard let denial = WriteCheck.denied(message, by: &writer, view: view, plans: &loop.plans) else {
            var filtered: Filtered?
            do throws(StoreError) {
                if let refusal = try loop.gate.refusal(of: writer.probed, view) { return exchange.refuse(refusal) }
                // A retry of what took effect gets its answer from the session.
                if let refusal = try earlyRefusal(of: message, by: writer, view),
                    try view.answer(to: message.sequence, of: message.session, by: exchange.principal) == nil
                {
                    return exchange.fail(with: refusal)
                }
                if var filter = filter(message, by: writer, from: exchange.connection, view),
                    let outcome = try filter.filter(message.operations, in: message.bytes, view),
                    case let load = message.mark?.isStaged == true ? message.mark?.load : nil,
                    let unchanged = exchange.gate.admit(outcome, in: load, through: filter.plan, view)
                {
                    if outcome.changed.isEmpty, load != nil, !WriteCheck.isOutdated(message, view) {
                        exchange.gate.send(Written(info: exchange.info(view), index: LogIndex(0)), unchanged)
                        return exchange.finish()
                    }
                    filtered = (outcome, unchanged)
                }
            } catch { return exchange.refuse(.store(error)) }
            if writer.compares {
                do throws(ReadRefusal) {
                    let receipt = try exchange.gate.admit(comparing: message, by: writer.principal, &loop.plans, view)
                    filtered = (nil, receipt)
                } catch { return exchange.refuse(error) }
            }
            return propose(message, filtered, stream: exchange.stream, by: writer, from: exchange.connection)
        }
        if denial.error.code == .unsupported { return exchange.fail(with: denial.error) }
        // A retry of what took effect is answered so, even if the right has gone since.
        do throws(StoreError) {
            if let outcome = try view.answer(to: message.sequence, of: message.session, by: exchange.principal) {
                if case let .rejected(rejection) = outcome, rejection.reason == .duplicate {
                    let command = WriteCommand.encoded(
                        by: nil, principal: exchange.principal, session: message.session, sequence: message.sequence,
                        policyIndex: view.state.policyIndex, operations: message.bytes, describedAt: LogIndex(0))
                    let write = ProposedWrite(
                        command: command, connection: exchange.connection, stream: exchange.stream, writer: writer,
                        opcode: message.opcode,
                        dataset: message.operations[0].dataset, mayBeFiltered: message.skipsUnchanged(on: exchange.connection))
                    return proposer.refuseDuplicate(write, rejection, view)
                }
                switch ProposalAnswer(outcome) {
                case let .written(index):
                    return exchange.reply(.written(Written(info: exchange.info(view), index: index)))
                case var .failed(error):
                    if message.skipsUnchanged(on: exchange.connection) { error.operation = nil }
                    return exchange.fail(with: error)
                case .session: return exchange.fail(.internal)
                }
            }
            // This error is final, so it needs the proof that no earlier attempt took effect. Later ones meet the same
            // check.
            if WriteCheck.isOutdated(message, view) {
                let isRemembered = try view.remembers(message.sequence, of: message.session, by: exchange.principal)
                if isRemembered || message.session == .none { return exchange.fail(with: .catalogueChanged) }
            }
        } catch { return exchange.refuse(.store(error)) }
        if denial.error.number == WireError.closed.number { return exchange.fail(with: denial.error) }
        exchange.deny(denial.dataset, with: denial.error)
    }

    private func propose(
        _ write: WriteBody, _ filtered: Filtered? = nil, stream: UInt32, by writer: Writer,
        from connection: ClientConnection
    ) {
        // Before the outcome is known: afterwards this error would tell that the value is taken.
        guard !writer.probes || loop.gate.isLogReady else { return connection.fail(stream, .noDisclosureLog) }
        let (session, sequence, describedAt) = (write.session, write.sequence, write.describedAt)
        let omitsRows = filtered?.outcome?.omitsRows == true || write.omitsRows
        var mark = write.mark
        if mark != nil, !loop.store.level.knowsLoads { mark = nil }
        if let lines = mark?.lines, !lines.isEmpty, let changed = filtered?.outcome?.changed {
            mark?.lines = changed.isEmpty ? [lines[0]] : changed.map { lines[$0] }
        }
        func encoded(_ operations: RawSpan) -> [UInt8] {
            WriteCommand.encoded(
                by: writer.bearer, principal: writer.principal, session: session, sequence: sequence,
                policyIndex: loop.store.applied.policyIndex, operations: operations, describedAt: describedAt,
                omitsRows: omitsRows, mark: mark)
        }
        let command = if let kept = filtered?.outcome?.bytes { encoded(kept.span.bytes) } else { encoded(write.bytes) }
        proposer.propose(
            ProposedWrite(
                command: command, connection: connection, stream: stream, writer: writer, opcode: write.opcode,
                dataset: write.operations[0].dataset, mayBeFiltered: write.skipsUnchanged(on: connection), unchanged: filtered?.unchanged))
    }
}

extension WriteBody {
    /// Without the feature, the bytes after `described at` mean nothing.
    fileprivate func skipsUnchanged(on connection: ClientConnection) -> Bool {
        skipsUnchanged && connection.features & Feature.skipUnchanged != 0
    }
}
