import Core
import NIOCore
import Wire

/// The large writes of one loop, and when the next of them may begin.
struct LargeWrites {
    /// One that waits, with a copy of its body.
    struct Held {
        let connection: ClientConnection
        let opcode: Opcode
        let stream: UInt32
        let body: [UInt8]
    }

    var pace: WritePace
    /// In the order in which they came, whosoever they are. Their bytes are counted as those of requests under way.
    var held = CircularBuffer<Held>()
    var isTimerSet = false
    /// Reads that were answered before the last sample.
    var reads = 0
    /// The next may not begin before, in nanoseconds.
    private var nextAt: UInt64 = 0

    init(pace: WritePace) { self.pace = pace }

    /// Whether a write may begin now; if so, its gap does. Gaps that are shorter than the timer's interval add up.
    mutating func admit(bytes: Int, at now: MonotonicTime) -> Bool {
        guard nextAt <= now.nanoseconds else { return false }
        nextAt = max(nextAt + WritePace.interval, now.nanoseconds) - WritePace.interval + pace.gap(after: bytes, waiting: held.count)
        return true
    }
}

/// An import stands back where readers would wait for it: a large write costs every node of the cluster milliseconds, and many at once take the processors from those that answer.
extension LoopWorker {
    /// Whether a large write that has come must wait for its turn (`hold`); otherwise it is begun now.
    func mustHoldLargeWrite(of bytes: Int) -> Bool {
        setTimer()
        return !(largeWrites.held.isEmpty && largeWrites.admit(bytes: bytes, at: settings.clock()))
    }

    /// `body`: of a write that is begun when it is its turn, by `ClientConnection.beginHeld`.
    func hold(_ opcode: Opcode, stream: UInt32, body: RawSpan, from connection: ClientConnection) {
        figures.largeWritesHeld += 1
        let copy = body.withUnsafeBytes { [UInt8]($0) }
        largeWrites.held.append(LargeWrites.Held(connection: connection, opcode: opcode, stream: stream, body: copy))
    }

    /// Those of a connection that has ended are not begun.
    func dropLargeWrites(of connection: ClientConnection) {
        if !largeWrites.held.isEmpty { largeWrites.held.removeAll { $0.connection === connection } }
    }

    /// While large writes are under way one timer samples the loop's lag, and begins those whose turn has come. It goes on until the throttle has faded.
    private func setTimer() {
        guard !largeWrites.isTimerSet else { return }
        largeWrites.isTimerSet = true
        let due = MonotonicTime.now().adding(nanoseconds: WritePace.interval)
        eventLoop.assumeIsolated().scheduleTask(in: .nanoseconds(Int64(WritePace.interval))) { [self] in
            let (now, reads) = (MonotonicTime.now(), figures.leased + figures.behindBarrier)
            let isWriting = !largeWrites.held.isEmpty || occupancy.hasLargeWrites
            largeWrites.pace.sample(lag: isWriting ? now.nanoseconds(since: due) : 0, hasReaders: reads > largeWrites.reads || hasArriving)
            (largeWrites.reads, largeWrites.isTimerSet) = (reads, false)
            let turn = settings.clock()
            while let write = largeWrites.held.first, largeWrites.admit(bytes: write.body.count, at: turn) {
                largeWrites.held.removeFirst()
                write.connection.beginHeld(write)
            }
            if isWriting || largeWrites.pace.throttle > 0.001 { setTimer() }
        }
    }
}
