import Access
import Catalogue
import Core
import Gate
import Records
import Store
import Wire

/// Answers LOAD. It keeps out of the log what the newest snapshot refuses; the state machine decides the rest.
struct LoadHandler {
    let exchange: Exchange
    let proposer: WriteProposer

    func handle(_ message: LoadRequest, _ view: borrowing ReadView) throws(ReadRefusal) {
        guard exchange.isAuthenticated(view) else { return }
        guard view.catalogue.level.knowsLoads else { throw .error(WireError(.unsupported)) }
        let (dataset, writer) = (message.preamble.dataset, exchange.writer)
        guard writer.mayWrite else { return exchange.deny(dataset) }
        var command = LoadCommand(.verb(message.verb), of: message.load, in: dataset, by: writer.principal)
        if case .begin = message.verb {
            guard let plan = try plan(toLoad: dataset, view) else { return }
            // Its importer sends ordinary batches, so that each duplicate gets its line.
            guard !plan.probesByWriting else { throw .error(WireError(.unsupported)) }
            // The state machine would refuse it at each try.
            if try reading({ () throws(StoreError) in try view.runningLoads() })
                .contains(where: { $0.dataset == dataset && $0.principal == writer.principal })
            {
                throw .error(.loading)
            }
            return propose(command)
        }
        let found = try reading { () throws(StoreError) in
            try view.load(message.load, in: dataset, by: writer.principal)
        }
        guard let load = found else { throw .error(WireError(Rejection.unknownLoad)) }
        switch message.verb {
        case .status(let first): return exchange.reply(.loaded(try status(of: load, firstReject: first, view)))
        case .commit where load.committedAt != LogIndex(0):
            return exchange.reply(.written(Written(info: exchange.info(view), index: load.committedAt)))
        case .commit: guard try plan(toLoad: dataset, view) != nil else { return }
        case .begin, .abort: return propose(command)
        }
        command.rows = load.rows
        command.bytes = load.bytes
        command.onlyDeletes = load.onlyDeletes
        propose(command)
    }

    /// Nil if the writer may write nothing, and was told so.
    private func plan(toLoad dataset: DatasetID, _ view: borrowing ReadView) throws(ReadRefusal) -> AccessPlan? {
        if let closed = view.catalogue.closedError { throw .error(closed) }
        let plan = exchange.loop.plans.plan(
            principal: exchange.principal, dataset: dataset, in: view.catalogue, at: view.state.time)
        if plan?.writesAny == true { return plan }
        exchange.deny(
            dataset, with: plan?.endOfPause(until: \.writesAny).map { .paused(until: $0) } ?? WireError(.denied))
        return nil
    }

    private func propose(_ command: LoadCommand) {
        let writer = exchange.writer
        proposer.propose(
            ProposedWrite(
                command: Command.load(command).by(writer.bearer).encoded(), connection: exchange.connection,
                stream: exchange.stream, writer: writer, opcode: .load, dataset: command.dataset))
    }

    private func status(of load: Load, firstReject: UInt32, _ view: borrowing ReadView) throws(ReadRefusal)
        -> LoadStatus
    {
        let phase: LoadStatus.Phase =
            switch load.phase {
            case .staging: .staging
            case .committed, .applying, .indexing, .weeding: .committed
            case .done: .done
            case .abandoned, .aborted: .aborted
            }
        var status = LoadStatus(info: exchange.info(view), phase: phase)
        status.firstIndex = load.committedAt
        status.lastIndex = load.endedAt
        status.rows = load.rows
        status.applied = load.appliedRows
        guard phase == .done else { return status }
        status.rejected = load.rejected
        // A reject takes less than 1 KiB.
        let most = min(Limits.loadRejectsPage, exchange.connection.outbox.frameBytesMax >> 10)
        status.rejects = try reading { () throws(StoreError) in
            try view.rejects(of: load, from: firstReject, most: most)
        }
        .map { LoadStatus.Reject(line: $0.line, error: WireError($0.rejection)) }
        return status
    }

    private func reading<T>(_ body: () throws(StoreError) -> T) throws(ReadRefusal) -> T {
        do throws(StoreError) { return try body() } catch { throw .store(error) }
    }
}
