import Core
import Disclosures
import NIOCore

/// The lines of an event loop that are not durable yet, and who waits for them.
struct UnsyncedLines {
    /// Of the lines that the turn at hand makes.
    fileprivate(set) var ticket: UInt64 = 1
    /// The lines of this ticket and all earlier ones are durable.
    fileprivate(set) var durable: UInt64 = 0
    /// Of the lines that the log has and that are not durable.
    fileprivate var bytes = 0
    /// This loop's share of `Limits.disclosureBacklogBytes`.
    fileprivate let bytesMax: Int
    /// Connections with held answers.
    fileprivate var holding: [ClientConnection] = []
    /// Requests that wait for the backlog to shrink.
    fileprivate var waiting: [LoopWorker.Item] = []
    /// The log's condition, asked for once a turn.
    fileprivate var condition: DisclosureLog.Condition?
    fileprivate var hasFailed = false

    init(bytesMax: Int) { self.bytesMax = bytesMax }
}

/// No personal data without its line: answers wait until the log has synced the lines of their turn.
extension LoopWorker {
    /// Whether the turn at hand can add lines.
    var canLog: Bool {
        if unsynced.condition == nil { unsynced.condition = disclosures.condition }
        return unsynced.condition == .ready && !unsynced.hasFailed
    }

    /// The same outside a turn, for a line that a write may need later.
    var canLogProbes: Bool { disclosures.condition == .ready && !unsynced.hasFailed }

    /// So many lines wait for the disk that requests have to wait too.
    var hasBacklog: Bool { unsynced.bytes + turnLines.bytes >= unsynced.bytesMax }

    func waitForBacklog(_ item: Item) { unsynced.waiting.append(item) }

    /// Keeps the frames of the connection from `start` on until the lines of the ticket are durable.
    func hold(from start: Int, of connection: ClientConnection, until ticket: UInt64) {
        // Frames that wait already may be earlier ones of the same scan, which this one must not pass.
        guard ticket > unsynced.durable || ticket > 0 && !connection.held.isEmpty else { return }
        if connection.held.isEmpty { unsynced.holding.append(connection) }
        connection.held.add(connection.out.bytes[start...], until: ticket)
        connection.out.cancelFrame(at: start)
    }

    /// Gives the lines of the turn to the log. False if there are none.
    func writeLines() -> Bool {
        guard unsynced.condition != nil else { return false }
        unsynced.condition = nil
        let (ticket, bytes, lines) = (unsynced.ticket, turnLines.bytes, turnLines.take())
        guard !lines.isEmpty else { return false }
        unsynced.ticket += 1
        unsynced.bytes += bytes
        disclosures.append(lines) { [self] isDurable in
            eventLoop.execute { [self] in
                unsynced.bytes -= bytes
                guard isDurable, !unsynced.hasFailed else { return logFailed() }
                unsynced.durable = ticket
                release()
            }
        }
        return true
    }

    private func release() {
        let holding = unsynced.holding
        for connection in holding { connection.held.release(through: unsynced.durable, into: &connection.out.bytes) }
        unsynced.holding.removeAll { $0.held.isEmpty }
        for connection in holding { connection.sendReleased() }
        if !hasBacklog { resumeWaiting() }
    }

    private func resumeWaiting() {
        guard !unsynced.waiting.isEmpty else { return }
        var waiting: [Item] = []
        swap(&waiting, &unsynced.waiting)
        for item in waiting where item.connection.isOpen { item.connection.submit(item.request) }
    }

    /// Held answers never leave. Their connections end, so that clients ask another node.
    private func logFailed() {
        unsynced.hasFailed = true
        var holding: [ClientConnection] = []
        swap(&holding, &unsynced.holding)
        for connection in holding { connection.flushOutgoingAndClose() }
        resumeWaiting()
    }

    /// Notices a log that hangs, and hands it what was read since the last call.
    func sweepDisclosures() {
        if unsynced.bytes > 0 || unsynced.hasFailed, disclosures.condition == .failed { logFailed() }
        let counts = plans.takeCounts()
        if !counts.isEmpty { disclosures.count(counts) }
    }
}
