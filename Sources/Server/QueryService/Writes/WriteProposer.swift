import Core
import Gate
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
    /// The dataset of its first operation.
    let dataset: DatasetID
    /// This attempt or an earlier one may lack operations, so the index of a refused one means nothing to the client.
    var mayBeFiltered: Bool = false
    /// Nil unless this attempt has found unchanged operations, or compares values.
    var unchanged: UnchangedCount?

    func fail(_ error: WireError) {
        var error = error
        if mayBeFiltered { error.operation = nil }
        connection.fail(stream, error)
    }
}

/// Proposes the writes that an event loop reads in one turn together, and answers them together.
///
/// `@unchecked Sendable` because it is used on its event loop only.
final class WriteProposer: @unchecked Sendable {
    private let loop: LoopContext
    /// The writes that this turn of the loop has read.
    private var proposing: [ProposedWrite] = []

    init(_ loop: LoopContext) { self.loop = loop }

    func propose(_ write: ProposedWrite) {
        if proposing.isEmpty { loop.eventLoop.execute { [self] in proposeGathered() } }
        proposing.append(write)
    }

    private func proposeGathered() {
        var all: [ProposedWrite] = []
        swap(&all, &proposing)
        var rest = all[...]
        while !rest.isEmpty {
            var bytes = 0
            let fitting = rest.prefix(Limits.groupedCommands).prefix { write in
                bytes += write.command.count
                return bytes <= Limits.groupedCommandBytes
            }
            let group = rest.prefix(max(1, fitting.count))
            rest = rest.dropFirst(group.count)
            send(Array(group))
        }
    }

    private func send(_ group: [ProposedWrite]) {
        let isSmall = group.contains {
            $0.command.count <= Limits.lightRequestBytes && !$0.mayBeFiltered && $0.opcode != .load
                && $0.opcode != .openSession
        }
        let began = MonotonicTime.now()
        for write in group {
            write.connection.tracer.update(write.stream) {
                $0.dataset = write.dataset
                $0.stopwatch.enter(.sync, at: began)
            }
        }
        loop.replica.propose(together: group.map(\.command)) { [self] results in
            if isSmall {
                loop.replica.noteWait(nanoseconds: MonotonicTime.now().nanoseconds(since: began), isWrite: true)
            }
            loop.eventLoop.execute { [self] in
                let applied = loop.store.applied
                for (write, result) in zip(group, results) { answer(write, result, applied) }
            }
        }
    }

    private func answer(_ write: ProposedWrite, _ result: ProposalResult, _ applied: AppliedState) {
        let (connection, stream, writer) = (write.connection, write.stream, write.writer)
        defer { connection.flushSoon() }
        if let unchanged = write.unchanged, case .applied(.rejected?, _) = result, connection.isInFlight(stream) {
            GatedRead(gate: loop.gate, outbox: connection.outbox, stream: stream).holdErrors(for: unchanged)
        }
        // Also for a client that has gone: it can see later that its record was not written.
        if case .applied(.rejected(let rejection)?, _) = result, rejection.reason == .duplicate {
            do throws(StoreError) {
                try loop.store.withReadView { view throws(StoreError) in refuseDuplicate(write, rejection, view) }
            } catch { connection.fail(stream, WireError(.outcomeUnknown, retryAfterMilliseconds: 200)) }
            loop.gate.commit()
            return
        }
        guard connection.isOpen else { return }
        switch ProposalAnswer(result) {
        case .written(let index):
            // Applied here, and perhaps not yet where readers look.
            let info = ReplyInfo(appliedIndex: max(applied.position.index, index), policyIndex: applied.policyIndex)
            let written = Written(info: info, index: index)
            // A used sequence number writes nothing. With a count, it would compare values at no risk.
            guard let unchanged = write.unchanged, case .applied(_, let entry) = result, entry.index == index,
                connection.isInFlight(stream)
            else { return connection.reply(.written(written), on: stream) }
            GatedRead(gate: loop.gate, outbox: connection.outbox, stream: stream).send(written, unchanged)
            connection.answered(stream)
        case .session(let session): connection.reply(.sessionOpened(SessionOpened(session: session)), on: stream)
        case .failed(let refusal):
            let error: WireError = pause(behind: result, of: write) ?? refusal
            if error.code == .denied {
                loop.audit(
                    connection.identity.denial(
                        of: writer.party, by: writer.handle, on: stream, "\(write.opcode)", write.dataset)
                )
            }
            if error.code == .unauthenticated { loop.audit(connection.identity.refusal(of: writer.party)) }
            write.fail(error)
        }
    }

    /// `PAUSED`, if a pause is why the state machine has refused the write.
    private func pause(behind result: ProposalResult, of write: ProposedWrite) -> WireError? {
        guard case .applied(.rejected(let rejection)?, _) = result, let refused = RefusedWrite(write.command, rejection)
        else { return nil }
        // If the state cannot be read, the state machine's reason stays.
        let end: LogTime? = try? loop.store.withReadView { view throws(StoreError) in
            try refused.endOfPause(view, plans: &loop.plans)
        }
        guard let end else { return nil }
        var error: WireError = .paused(until: end)
        error.operation = rejection.operation
        return error
    }

    /// Answers `DUPLICATE`. It leaves after the gate's next commit is durable, if it needs a line.
    func refuseDuplicate(_ write: ProposedWrite, _ rejection: Rejection, _ view: borrowing ReadView) {
        let (connection, stream, writer) = (write.connection, write.stream, write.writer)
        let duplicate = DuplicateWrite(
            command: write.command, opcode: write.opcode, rejection: rejection, writer: writer.principal,
            probes: writer.probes,
            attribution: connection.attribution(of: stream, handle: writer.party == nil ? nil : writer.handle))
        loop.gate.logDuplicate(duplicate, on: stream, of: connection.outbox, view)
        write.fail(WireError(rejection))
    }
}
