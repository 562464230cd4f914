import Access
import Catalogue
import Core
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
        propose(
            ProposedWrite(
                command: command, connection: connection, stream: stream, writer: writer, opcode: write.opcode,
                dataset: write.operations[0].dataset))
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
            ProposedWrite(
                command: Command.write(denied).by(writer.bearer).encoded(), connection: connection, stream: stream,
                writer: writer, opcode: write.opcode, dataset: write.operations[0].dataset, isOutdated: true))
    }
}
