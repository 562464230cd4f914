import Core
import NIOCore
import Wire

/// The large writes of one loop, and when the next of them may begin.
struct LargeWrites {
    /// A write that waits, with a copy of its body.
    struct Held {
        let connection: ClientConnection
        let opcode: Opcode
        let stream: UInt32
        let body: [UInt8]
    }

    var pace: WritePace
    /// The waiting writes of all connections, oldest first. Their bytes are counted as those of requests in flight.
    var held = CircularBuffer<Held>()
    var isTimerSet = false
    /// Reads that were answered before the last sample.
    var reads = 0
    /// The earliest start of the next write, in nanoseconds.
    private var nextAt: UInt64 = 0

    init(pace: WritePace) { self.pace = pace }

    /// Whether a write may begin now; if so, its gap does. Gaps that are shorter than the timer's interval add up.
    ///
    /// - Parameter isCheckpointBehind: the write waits for the checkpoint, but hardly longer than `WritePace.waitMax`.
    mutating func admit(bytes: Int, at now: MonotonicTime, isCheckpointBehind: Bool = false) -> Bool {
        let delay = isCheckpointBehind ? WritePace.waitMax / UInt64(max(1, held.count)) : 0
        guard nextAt + delay <= now.nanoseconds else { return false }
        nextAt =
            max(nextAt + WritePace.interval, now.nanoseconds) - WritePace.interval
            + pace.gap(after: bytes, waiting: held.count)
        return true
    }
}

/// Spaces out the large writes of one event loop while readers would wait for them. Each costs every node of the
/// cluster milliseconds, and many at once take the processors from the readers.
final class LargeWriteQueue {
    private let loop: LoopContext
    private let handler: WriteHandler
    private var largeWrites: LargeWrites

    init(_ loop: LoopContext, _ handler: WriteHandler) {
        (self.loop, self.handler, largeWrites) = (loop, handler, LargeWrites(pace: loop.settings.writePace))
    }

    /// The number of writes that wait.
    var count: Int { largeWrites.held.count }

    /// Begins a large write now, or keeps a copy of it until its turn.
    func add(
        _ opcode: Opcode, stream: UInt32, body: RawSpan, from connection: ClientConnection, beside worker: LoopWorker
    ) throws(DecodingError) {
        setTimer(worker)
        if largeWrites.held.isEmpty, admit(bytes: body.byteCount, at: loop.settings.clock()) {
            return try handler.begin(opcode, stream: stream, body: body, from: connection)
        }
        loop.turnMetrics.largeWritesHeld += 1
        let copy = body.withUnsafeBytes { [UInt8]($0) }
        largeWrites.held.append(LargeWrites.Held(connection: connection, opcode: opcode, stream: stream, body: copy))
    }

    /// Drops the writes of a connection that has ended.
    func dropAll(of connection: ClientConnection) {
        if !largeWrites.held.isEmpty { largeWrites.held.removeAll { $0.connection === connection } }
    }

    private func admit(bytes: Int, at now: MonotonicTime) -> Bool {
        largeWrites.admit(bytes: bytes, at: now, isCheckpointBehind: loop.replica.isCheckpointBehind)
    }

    private func begin(_ write: LargeWrites.Held) {
        let (connection, stream, body) = (write.connection, write.stream, write.body)
        guard connection.isInFlight(stream) else { return }
        defer { connection.flushSoon() }
        guard !connection.isCancelled(stream) else { return connection.fail(stream, WireError(.cancelled)) }
        do throws(DecodingError) {
            try handler.begin(write.opcode, stream: stream, body: body.span.bytes, from: connection)
        } catch {
            connection.fail(stream, WireError(.badBody))
        }
    }

    /// While large writes are in flight one timer samples the loop's lag, and begins those whose turn has come. It goes
    /// on until the throttle has faded.
    private func setTimer(_ worker: LoopWorker) {
        guard !largeWrites.isTimerSet else { return }
        largeWrites.isTimerSet = true
        let due = MonotonicTime.now().adding(nanoseconds: WritePace.interval)
        loop.eventLoop.assumeIsolated().scheduleTask(in: .nanoseconds(Int64(WritePace.interval))) { [self] in
            let (now, reads) = (MonotonicTime.now(), loop.turnMetrics.leased + loop.turnMetrics.behindBarrier)
            let isWriting = !largeWrites.held.isEmpty || loop.occupancy.hasLargeWrites
            largeWrites.pace.sample(
                lag: isWriting ? now.nanoseconds(since: due) : 0,
                hasReaders: reads > largeWrites.reads || worker.hasArriving)
            (largeWrites.reads, largeWrites.isTimerSet) = (reads, false)
            let turn = loop.settings.clock()
            while let write = largeWrites.held.first, admit(bytes: write.body.count, at: turn) {
                largeWrites.held.removeFirst()
                begin(write)
            }
            if isWriting || largeWrites.pace.throttle > 0.001 { setTimer(worker) }
        }
    }
}
