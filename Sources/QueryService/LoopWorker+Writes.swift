import Access
import Catalogue
import Core
import NIOCore
import Reads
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
                // The writer has seen a newer catalogue, whose level may be higher than the one here.
                guard write.describedAt <= view.state.policyIndex else { return nil }
                guard let writer = writer(caller, from: connection, view) else { return nil }
                return WriteCheck.denied(write, principal: writer.principal, view: view, plans: &plans) == nil ? writer : nil
            }
        } catch {
            connection.fail(stream, WireError(.internal))
            return true
        }
        // Who was bound from an older state is looked at behind a barrier first.
        guard let writer = allowed, !connection.unconfirmed.contains(writer.principal) else { return false }
        propose(write, stream: stream, by: writer, from: connection)
        return true
    }

    func propose(_ write: WriteBody, stream: UInt32, by writer: Writer, from connection: ClientConnection) {
        let describedAt = write.describedAt != LogIndex(0) && store.level.checksDescriptions ? write.describedAt : LogIndex(0)
        let command = WriteCommand.encoded(
            by: writer.bearer, principal: writer.principal, session: write.session, sequence: write.sequence, policyIndex: store.applied.policyIndex,
            operations: write.bytes, describedAt: describedAt)
        propose(command, stream: stream, operation: "\(write.opcode)", dataset: write.operations[0].dataset, by: writer, from: connection)
    }

    /// `command`: its bytes.
    func propose(
        _ command: [UInt8], stream: UInt32, operation: String, dataset: DatasetID, by writer: Writer, from connection: ClientConnection
    ) {
        let finished = Finished(connection: connection, writer: writer, stream: stream, operation: operation, dataset: dataset)
        replica.propose(command) { [self] result in
            eventLoop.execute { [self] in finish(finished, result) }
        }
    }

    /// `@unchecked Sendable` because it goes to another thread and back without being looked at there.
    private final class Finished: @unchecked Sendable {
        let connection: ClientConnection
        let writer: Writer
        let stream: UInt32
        let operation: String
        let dataset: DatasetID

        init(connection: ClientConnection, writer: Writer, stream: UInt32, operation: String, dataset: DatasetID) {
            self.connection = connection
            self.writer = writer
            self.stream = stream
            self.operation = operation
            self.dataset = dataset
        }
    }

    private func finish(_ finished: Finished, _ result: ProposalResult) {
        let connection = finished.connection
        guard connection.isOpen else { return }
        switch ProposalAnswer(result) {
        case let .written(index):
            let applied = store.applied
            // Applied here, and perhaps not yet where readers look.
            let info = ReplyInfo(appliedIndex: max(applied.position.index, index), policyIndex: applied.policyIndex)
            connection.reply(Written(info: info, index: index), on: finished.stream)
        case let .session(session): connection.reply(SessionOpened(session: session), on: finished.stream)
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
