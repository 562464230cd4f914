import Access
import Catalogue
import Core
import NIOCore
import Reads
import Records
import Replica
import Store
import Wire

/// Who writes, as a snapshot has it.
struct Writer {
    let principal: PrincipalID
    /// Whoever the connection's certificate presented.
    var party: PresentedHandles.Party?
    /// By which the party asks.
    var handle: UInt32 = 0
    /// For each field of `AccessPlan.probed` that the write sets, the agreements by which it can tell that a value is taken.
    var probesBy: [[String]] = []
    var probes: Bool { !probesBy.isEmpty }

    /// Goes with the command, so that it is refused if the token stands for nobody when it is applied.
    var bearer: Bearer? { if case let .token(bearer)? = party?.ground { bearer } else { nil } }
    var mayWrite: Bool { party == nil || bearer != nil }
}

extension LoopWorker {
    /// Nil if the handle stands for nobody who writes.
    private func writer(_ caller: Caller, from connection: ClientConnection, _ view: borrowing ReadView) -> Writer? {
        if let principal = caller.principal { return Writer(principal: principal) }
        guard case let .party(party) = connection.party(of: caller.handle, view) else { return nil }
        let writer = Writer(principal: party.principal, party: party, handle: caller.handle)
        return writer.mayWrite ? writer : nil
    }

    /// Forwards a write that the newest snapshot here allows. False for one that is to be looked at again behind a barrier.
    func submit(_ write: WriteBody, stream: UInt32, caller: Caller, from connection: ClientConnection) -> Bool {
        judge(as: store.applied)
        guard connection.isOpen else { return true }
        let allowed: Writer?
        do throws(StoreError) {
            allowed = try store.withReadView { view throws(StoreError) in
                guard WriteCheck.description(of: write, view) == .inEntry else { return nil }
                guard var writer = writer(caller, from: connection, view) else { return nil }
                guard WriteCheck.denied(write, by: &writer, view: view, plans: &plans) == nil else { return nil }
                return isAtLimit(writer, view) ? nil : writer
            }
        } catch {
            connection.fail(stream, WireError(.internal))
            return true
        }
        // Who was bound from an older state is looked at behind a barrier first.
        guard let writer = allowed, !connection.unconfirmed.contains(writer.principal) else { return false }
        propose(write, .inEntry, stream: stream, by: writer, from: connection)
        return true
    }

    func propose(
        _ write: WriteBody, _ check: WriteCheck.DescriptionCheck, stream: UInt32, by writer: Writer,
        from connection: ClientConnection
    ) {
        guard check != .outdated else { return refuseOutdated(write, stream: stream, by: writer, from: connection) }
        // Before the outcome is known: afterwards this error would tell that the value is taken.
        guard !writer.probes || canLogProbes else { return connection.fail(stream, .noDisclosureLog) }
        let describedAt = check == .inEntry ? write.describedAt : LogIndex(0)
        let command = WriteCommand.encoded(
            by: writer.bearer, principal: writer.principal, session: write.session, sequence: write.sequence, policyIndex: store.applied.policyIndex,
            operations: write.bytes, describedAt: describedAt)
        propose(command, stream: stream, operation: "\(write.opcode)", dataset: write.operations[0].dataset, by: writer, from: connection)
    }

    /// Answers `CATALOGUE_CHANGED` below level 3. That error is final, but an earlier attempt may have taken effect or
    /// be in flight. So a write that every level denies takes the sequence number: the session then returns the earlier
    /// attempt's answer, or refuses that attempt when it arrives.
    private func refuseOutdated(_ write: WriteBody, stream: UInt32, by writer: Writer, from connection: ClientConnection) {
        guard write.session != .none else {
            connection.fail(stream, .catalogueChanged)
            return
        }
        let denied = WriteCommand(
            principal: writer.principal, session: write.session, sequence: write.sequence,
            policyIndex: store.applied.policyIndex,
            operations: [WriteOperation(kind: .delete, dataset: DatasetID(0), key: Array("0".utf8))])
        propose(
            Command.write(denied).by(writer.bearer).encoded(), stream: stream, operation: "\(write.opcode)",
            dataset: write.operations[0].dataset, by: writer, from: connection, isOutdated: true)
    }

    /// - Parameters:
    ///   - command: its bytes.
    ///   - isOutdated: a denial is answered with `CATALOGUE_CHANGED`.
    func propose(
        _ command: [UInt8], stream: UInt32, operation: String, dataset: DatasetID, by writer: Writer,
        from connection: ClientConnection, isOutdated: Bool = false
    ) {
        let finished = Finished(connection: connection, writer: writer, stream: stream, operation: operation, dataset: dataset, command: command)
        replica.propose(command) { [self] result in
            eventLoop.execute { [self] in finish(finished, result, isOutdated: isOutdated) }
        }
    }

    /// `@unchecked Sendable` because it goes to another thread and back without being looked at there.
    private final class Finished: @unchecked Sendable {
        let connection: ClientConnection
        let writer: Writer
        let stream: UInt32
        let operation: String
        let dataset: DatasetID
        let command: [UInt8]

        init(connection: ClientConnection, writer: Writer, stream: UInt32, operation: String, dataset: DatasetID, command: [UInt8]) {
            self.command = command
            self.connection = connection
            self.writer = writer
            self.stream = stream
            self.operation = operation
            self.dataset = dataset
        }
    }

    private func finish(_ finished: Finished, _ result: ProposalResult, isOutdated: Bool) {
        let connection = finished.connection
        // Also for a client that has gone: it can see later that its record was not written.
        if case let .applied(.rejected(rejection)?, _) = result, rejection.reason == .duplicate {
            let write = RefusedWrite(
                command: finished.command, name: finished.operation, writer: finished.writer, rejection: rejection)
            do throws(StoreError) {
                try store.withReadView { view throws(StoreError) in refuse(write, on: finished.stream, of: connection, view) }
            } catch { connection.fail(finished.stream, WireError(.outcomeUnknown, retryAfterMilliseconds: 200)) }
            _ = writeLines()
            return connection.flushSoon()
        }
        guard connection.isOpen else { return }
        switch ProposalAnswer(result) {
        case let .written(index):
            let applied = store.applied
            // Applied here, and perhaps not yet where readers look.
            let info = ReplyInfo(appliedIndex: max(applied.position.index, index), policyIndex: applied.policyIndex)
            connection.reply(Written(info: info, index: index), on: finished.stream)
        case let .session(session): connection.reply(SessionOpened(session: session), on: finished.stream)
        case let .failed(error) where isOutdated && error.code == .denied:
            connection.fail(finished.stream, .catalogueChanged)
        case let .failed(error):
            let writer = finished.writer
            if error.code == .denied {
                audit(connection.denial(of: writer.party, by: writer.handle, on: finished.stream, finished.operation, finished.dataset))
            }
            if error.code == .unauthenticated { audit(connection.refusal(of: writer.party)) }
            connection.fail(finished.stream, error)
        }
        connection.flushSoon()
    }
}
