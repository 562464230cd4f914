import Core
import Synchronization

/// What paces large writes and the steps of long jobs, as one node knows it.
package struct BulkStatus: Equatable, Sendable {
    /// The narrowest window of the query nodes that are well.
    package var windowBytes: Int = BulkWindow.wideBytes
    /// The mean time for which small reads lately waited for applying here, if they had to, and that of small writes.
    package var readWaitMicroseconds: Int = 0, writeWaitMicroseconds: Int = 0
}

/// This node's `BulkWindow` and the narrowest of its peers, which come with their `VitalsReport`. For any thread.
final class BulkBudget: Sendable {
    private struct State {
        var window: BulkWindow = BulkWindow()
        var status: BulkStatus = BulkStatus()
        var postponedUntil: MonotonicTime = MonotonicTime(nanoseconds: 0)
    }

    /// By how much a transaction that gathers may last longer, and the state be older.
    static let postponeMilliseconds: UInt64 = 500

    private let state: Mutex<State> = Mutex(State())

    var status: BulkStatus { state.withLock { $0.status } }
    /// Until then a transaction gathers entries.
    var postponedUntil: MonotonicTime { state.withLock { $0.postponedUntil } }

    func noteWait(microseconds: Int, isWrite: Bool) {
        state.withLock {
            if isWrite {
                $0.window.writes.add(microseconds: microseconds)
            } else {
                $0.window.reads.add(microseconds: microseconds)
            }
        }
    }

    func noteDelayed(reads: Int) { state.withLock { $0.window.delayedReads += reads } }

    /// Ends a period of a query node, and returns its own window.
    func adjust(hasReaders: Bool, quorumMilliseconds: Int64) -> Int {
        state.withLock {
            let waits = $0.window.adjust(hasReaders: hasReaders, quorumMicroseconds: Int(quorumMilliseconds) * 1_000)
            $0.status.readWaitMicroseconds = waits.read
            $0.status.writeWaitMicroseconds = waits.write
            return $0.window.bytes
        }
    }

    func publish(windowBytes: Int) { state.withLock { $0.status.windowBytes = windowBytes } }

    /// Returns a later end for a transaction, if this is a query node without clients.
    func postpone(_ due: MonotonicTime) -> MonotonicTime {
        state.withLock {
            guard $0.window.bytes == BulkWindow.wideBytes else { return due }
            $0.postponedUntil = due.adding(milliseconds: Self.postponeMilliseconds)
            return $0.postponedUntil
        }
    }
}

extension Replica {
    /// The bytes of large writes that one event loop may have in flight.
    package var bulkWindowBytes: Int { applyLane.isCheckpointBehind ? 0 : context.bulk.status.windowBytes }

    /// Notes how long small reads have waited for applying, or small writes for their outcome.
    package func noteWait(nanoseconds: UInt64, isWrite: Bool) {
        context.bulk.noteWait(microseconds: Int(nanoseconds / 1_000), isWrite: isWrite)
    }

    /// Notes that a client reads records. An importer that asks how far its load is does not count.
    package func noteReader() {
        if !context.hasReaders.load(ordering: .relaxed) { context.hasReaders.store(true, ordering: .relaxed) }
    }

    /// Notes reads that have waited for a processor.
    package func noteDelayed(reads: Int) { context.bulk.noteDelayed(reads: reads) }
}
