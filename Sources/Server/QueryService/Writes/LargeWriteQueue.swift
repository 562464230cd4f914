import Core
import NIOCore
import Replica
import Wire

/// Holds the large writes of one event loop while those in flight fill the cluster's window for bulk work. Each costs
/// every node milliseconds, and a small request that needs a later entry waits for all of them.
final class LargeWriteQueue {
    /// A write that waits, with a copy of its body.
    private struct Held {
        let connection: ClientConnection
        let opcode: Opcode
        let stream: UInt32
        let body: [UInt8]
    }

    /// What a write waits at most where as many come as are begun, however narrow the window is.
    private static let waitNanosecondsMax: UInt64 = 1_000_000_000
    /// The time between two readings of the window while writes wait.
    private static let pollInterval: TimeAmount = .milliseconds(5)

    private let loop: LoopContext
    private let handler: WriteHandler
    /// The waiting writes of all connections, oldest first. Their bytes are counted as those of requests in flight.
    private var held: CircularBuffer<Held> = []
    /// The bytes of the writes that have begun and are not answered, by connection and stream, and their sum.
    private var begun: [ObjectIdentifier: [UInt32: Int]] = [:]
    private var begunBytes: Int = 0
    private var lastBegin: MonotonicTime?
    private var lastBytes: Int = 0
    private var isPollScheduled: Bool = false

    init(_ loop: LoopContext, _ handler: WriteHandler) {
        self.loop = loop
        self.handler = handler
    }

    /// The number of writes that wait.
    var count: Int { held.count }

    /// Begins a large write now, or keeps a copy of it until its turn.
    func add(_ opcode: Opcode, stream: UInt32, body: RawSpan, from connection: ClientConnection) throws(DecodingError) {
        if held.isEmpty && admits() || isFirst(of: connection) {
            return try begin(opcode, stream: stream, body: body, from: connection)
        }
        loop.turnMetrics.largeWritesHeld += 1
        let copy = body.withUnsafeBytes { [UInt8]($0) }
        held.append(Held(connection: connection, opcode: opcode, stream: stream, body: copy))
        schedulePoll()
    }

    /// Takes a write that is answered out of the window.
    func end(_ stream: UInt32, of connection: ClientConnection) {
        guard let bytes = begun[ObjectIdentifier(connection)]?.removeValue(forKey: stream) else { return }
        begunBytes -= bytes
        if !held.isEmpty { loop.eventLoop.assumeIsolated().execute { [self] in release() } }
    }

    /// Drops the writes of a connection that has ended.
    func dropAll(of connection: ClientConnection) {
        begunBytes -= begun.removeValue(forKey: ObjectIdentifier(connection))?.values.reduce(0, +) ?? 0
        if !held.isEmpty { held.removeAll { $0.connection === connection } }
    }

    private var windowBytes: Int { loop.settings.bulkWindowBytes ?? loop.replica.bulkWindowBytes }

    /// A client with one write at a time does not wait for another's import.
    private func isFirst(of connection: ClientConnection) -> Bool {
        begun[ObjectIdentifier(connection)]?.isEmpty != false && windowBytes >= BulkWindow.stepBytes
            && !held.contains { $0.connection === connection }
    }

    /// The time from the last write's beginning to the next one's.
    private var gapNanoseconds: UInt64 {
        let window = windowBytes
        guard begunBytes < window else { return .max }
        guard window < BulkWindow.stepBytes else { return 0 }
        return UInt64(lastBytes * 1_000_000_000 / (window * (1 << 20) / BulkWindow.narrowestBytes))
    }

    private func admits() -> Bool {
        let now = loop.settings.clock()
        let gap = gapNanoseconds
        guard gap > 0, let last = lastBegin else {
            lastBegin = now
            return true
        }
        let due = last.adding(nanoseconds: min(gap, Self.waitNanosecondsMax / UInt64(max(1, held.count))))
        guard due <= now else { return false }
        // Gaps that are shorter than the poll's interval add up.
        lastBegin = now.nanoseconds(since: due) <= 2 * Self.pollInterval.nanoseconds ? due : now
        return true
    }

    private func begin(_ opcode: Opcode, stream: UInt32, body: RawSpan, from connection: ClientConnection)
        throws(DecodingError)
    {
        begun[ObjectIdentifier(connection), default: [:]][stream] = body.byteCount
        begunBytes += body.byteCount
        lastBytes = body.byteCount
        connection.tracer.enter(.work, on: stream)
        try handler.begin(opcode, stream: stream, body: body, from: connection)
    }

    private func release() {
        while !held.isEmpty, admits() { begin(held.removeFirst()) }
        if !held.isEmpty { schedulePoll() }
    }

    private func begin(_ write: Held) {
        let (connection, stream, body) = (write.connection, write.stream, write.body)
        guard connection.isInFlight(stream) else { return }
        defer { connection.flushSoon() }
        guard !connection.isCancelled(stream) else { return connection.fail(stream, WireError(.cancelled)) }
        do throws(DecodingError) {
            try begin(write.opcode, stream: stream, body: body.span.bytes, from: connection)
        } catch {
            connection.fail(stream, WireError(.badBody))
        }
    }

    private func schedulePoll() {
        guard !isPollScheduled else { return }
        isPollScheduled = true
        loop.eventLoop.assumeIsolated().scheduleTask(in: Self.pollInterval) { [self] in
            isPollScheduled = false
            release()
        }
    }
}
