import Core
import NIOCore
import Replica
import Store
import Wire

/// A client's command on its way through the log.
///
/// `@unchecked Sendable` because it goes to another thread and back without being looked at there.
struct ProposedWrite: @unchecked Sendable {
    let command: [UInt8]
    let connection: ClientConnection
    let stream: UInt32
    let writer: Writer
    let opcode: Opcode
    /// Of its first operation.
    let dataset: DatasetID
    /// A denial is answered with `CATALOGUE_CHANGED`.
    var isOutdated = false
}

/// The writes that a loop reads in one turn are proposed together, and answered together.
extension LoopWorker {
    func propose(_ write: ProposedWrite) {
        if proposing.isEmpty { eventLoop.execute { [self] in proposeGathered() } }
        proposing.append(write)
    }

    private func proposeGathered() {
        var all: [ProposedWrite] = []
        swap(&all, &proposing)
        let most = store.level.groupsProposals ? Limits.groupedCommands : 1
        var rest = all[...]
        while !rest.isEmpty {
            var bytes = 0
            let fitting = rest.prefix(most).prefix { write in
                bytes += write.command.count
                return bytes <= Limits.groupedCommandBytes
            }
            let group = rest.prefix(max(1, fitting.count))
            rest = rest.dropFirst(group.count)
            send(Array(group))
        }
    }

    private func send(_ group: [ProposedWrite]) {
        replica.propose(together: group.map(\.command)) { [self] results in
            eventLoop.execute { [self] in
                let applied = store.applied
                for (write, result) in zip(group, results) { answer(write, result, applied) }
            }
        }
    }

    private func answer(_ write: ProposedWrite, _ result: ProposalResult, _ applied: AppliedState) {
        let (connection, stream, writer) = (write.connection, write.stream, write.writer)
        defer { connection.flushSoon() }
        // Also for a client that has gone: it can see later that its record was not written.
        if case .applied(.rejected(let rejection)?, _) = result, rejection.reason == .duplicate {
            let refused = RefusedWrite(
                command: write.command, name: "\(write.opcode)", writer: writer, rejection: rejection)
            do throws(StoreError) {
                try store.withReadView { view throws(StoreError) in refuse(refused, on: stream, of: connection, view) }
            } catch { connection.fail(stream, WireError(.outcomeUnknown, retryAfterMilliseconds: 200)) }
            _ = writeLines()
            return
        }
        guard connection.isOpen else { return }
        switch ProposalAnswer(result) {
        case .written(let index):
            // Applied here, and perhaps not yet where readers look.
            let info = ReplyInfo(appliedIndex: max(applied.position.index, index), policyIndex: applied.policyIndex)
            connection.reply(Written(info: info, index: index), on: stream)
        case .session(let session): connection.reply(SessionOpened(session: session), on: stream)
        case .failed(let error) where write.isOutdated && error.code == .denied:
            connection.fail(stream, .catalogueChanged)
        case .failed(let error):
            if error.code == .denied {
                audit(
                    connection.denial(of: writer.party, by: writer.handle, on: stream, "\(write.opcode)", write.dataset)
                )
            }
            if error.code == .unauthenticated { audit(connection.refusal(of: writer.party)) }
            connection.fail(stream, error)
        }
    }
}
