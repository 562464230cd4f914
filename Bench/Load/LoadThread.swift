import BenchMeasure
import CKhoPlatform
import Core

/// One thread's share of a load: its connections, its operations, its recorders.
///
/// `@unchecked Sendable` because one thread at a time uses it: first the one that dials, then the one that gives the load, then whoever takes the outcome.
final class LoadThread<P: LoadProtocol>: @unchecked Sendable {
    /// What came out of it.
    struct Outcome: Sendable {
        var tally: Tally
        var schedule: OpenSchedule?
        var unanswered: Int
        var lost: Int
        var restored: Int
        var firstLoss: String?
    }

    /// From 0 on.
    let number: Int
    let poller: Poller
    let pausesAfterFailures: Bool
    let isOpenLoad: Bool
    /// Whether a lost connection is made again.
    let reconnects: Bool
    let make: @Sendable () -> P
    private let job: LoadJob
    /// Where bytes are read to, of all its connections in turn.
    private(set) var room: UnsafeMutableRawBufferPointer
    /// Failed operations that are still sent again: of loads whose every operation must be done.
    @exclusivity(unchecked) private var repeatsLeft: Int
    @exclusivity(unchecked) private var source: OperationSource
    /// All connections, with a socket or without.
    @exclusivity(unchecked) private var byToken: [LoadConnection<P>] = []
    /// Those that requests may be sent on.
    @exclusivity(unchecked) private var connections: [LoadConnection<P>] = []
    @exclusivity(unchecked) private var tally: Tally
    private var timeline: Timeline?

    @exclusivity(unchecked) private var schedule: OpenSchedule?
    private var turn = 0
    /// When the next request of an open load is due or looked for.
    private var pumpAt = UInt64.max
    /// Slots that go on a moment after a failure, by when.
    private var pauses = Deadlines<(connection: LoadConnection<P>, slot: Int, operation: Operation?)>(delay: 10_000_000)
    /// When the next lost connection is made again.
    private var redialAt: UInt64 = .max
    /// Set from when every endpoint was tried in vain until one answers.
    private var outage: Failure?

    /// No more requests from here on.
    @exclusivity(unchecked) private var stopAt: UInt64 = .max
    @exclusivity(unchecked) private var isExhausted = false
    @exclusivity(unchecked) private var underWay = 0
    private var control: LoadControl { job.control }
    /// What the brake is told next, and when.
    @exclusivity(unchecked) private var report = Brake.Report()
    private var reportAt = UInt64.max
    /// A request that takes longer is slow.
    @exclusivity(unchecked) private var limit = UInt64.max
    /// When a stopped load waits for answers no longer.
    private var abandonAt = UInt64.max
    private var isGiving = false
    private var lostConnections = 0
    private var restoredConnections: Int = 0
    private var firstLoss: String?
    /// Why a connection was lost before the load began.
    private var refusal: String?

    init(_ number: Int, of job: LoadJob, source: OperationSource, make: @escaping @Sendable () -> P) throws(ProtocolFailure) {
        self.number = number
        poller = try Poller()
        room = .allocate(byteCount: 256 << 10, alignment: 64)
        self.job = job
        self.source = source
        self.make = make
        isOpenLoad = job.load.model == .open
        pausesAfterFailures = job.survivesFaults
        reconnects = job.reconnects || job.survivesFaults
        repeatsLeft = job.repeats
        tally = Tally(of: job)
    }

    deinit { room.deallocate() }

    /// An answer does not fit.
    func growRoom() {
        let larger = UnsafeMutableRawBufferPointer.allocate(byteCount: room.count * 2, alignment: 64)
        room.deallocate()
        room = larger
    }

    // MARK: The course of a load

    /// Makes the connections, and is back when requests may be sent on all of them.
    func dial() throws(ProtocolFailure) {
        byToken = stride(from: number, to: job.load.connections, by: job.load.threads).enumerated().map { token, number in
            LoadConnection(Route(job.endpoints, number: number), token: UInt64(token), thread: self, depth: job.load.depth, tls: job.tls)
        }
        for connection in byToken where refusal == nil { connection.dial() }
        let end: UInt64 = MonotonicTime.now().nanoseconds + 30_000_000_000
        while refusal == nil, connections.count < byToken.count, MonotonicTime.now().nanoseconds < end {
            poller.wait(atMost: Brake.interval) { byToken[Int($0.token)].handle($0) }
            refusal = refusal ?? control.interruption.verdict?.reason
        }
        if let refusal { throw ProtocolFailure(refusal) }
        guard connections.count == byToken.count else {
            let silent = Set(byToken.filter { !$0.isOpen }.map(\.peer)).sorted().joined(separator: ", ")
            throw ProtocolFailure("\(silent): \(byToken.count - connections.count) of \(byToken.count) connections were not made within 30 s")
        }
    }

    /// Gives the load, and is back when the time is over, or no operations are left, and every answer has come; at most five seconds after the time.
    func give(measureFrom: UInt64, measureTo: UInt64, schedule: OpenSchedule?, timeline: Timeline) {
        (tally.from, tally.to, tally.seconds, self.timeline) = (measureFrom, measureTo, timeline.join(), timeline)
        stopAt = measureTo
        self.schedule = schedule
        isGiving = true
        // A request that is due must not wait here for whoever is busy on the same machine. The thread is of this load alone.
        if isOpenLoad { kho_prefer_latency() }
        let now = MonotonicTime.now().nanoseconds
        // Over a copy: one that fails is taken out.
        for connection in Array(connections) { connection.begin(now) }
        if isOpenLoad { pumpAt = now }
        (limit, reportAt) = (control.brake?.limit ?? .max, now + Brake.interval)
        serve(until: measureTo == .max ? .max : measureTo + 5_000_000_000)
        timeline.take(&tally.seconds, at: MonotonicTime.now().nanoseconds, isLast: true)
        if let brake = control.brake, control.isJudged {
            let now = MonotonicTime.now().nanoseconds
            // The load ends before its time then, and the answers up to here may hide the failures.
            if !reconnects, connections.isEmpty, lostConnections > 0 { brake.pull(because: "a thread of the load lost all its connections", at: now) }
            consult(now)
        }
        isGiving = false
    }

    /// Closes the connections and gives what was found. What was due after the end of a stopped load is not skipped.
    func end(at stop: UInt64?) -> Outcome {
        if let stop { schedule?.cut(at: stop) }
        schedule?.finish()
        let unanswered: [Operation] = byToken.flatMap(\.operationsUnderWay)
        unanswered.forEach(doubt)
        let outcome = Outcome(
            tally: tally, schedule: schedule, unanswered: unanswered.count, lost: lostConnections, restored: restoredConnections, firstLoss: firstLoss)
        for connection in byToken { connection.close() }
        byToken = []
        connections = []
        return outcome
    }

    /// Waits for sockets and times, and does what they ask for.
    private func serve(until end: UInt64) {
        func isOver() -> Bool { isExhausted && underWay == 0 }
        while !isOver() {
            let now = MonotonicTime.now().nanoseconds
            guard now < end, now < abandonAt else { return }
            ring(now)
            if isOver() { return }
            let next = min(min(end, reportAt, pumpAt), min(isExhausted ? .max : stopAt, pauses.first ?? .max), min(redialAt, tally.seconds.dueAt))
            poller.wait(atMost: next - min(now, next)) { event in byToken[Int(event.token)].handle(event) }
        }
    }

    /// Does what is due by now.
    private func ring(_ now: UInt64) {
        if now >= reportAt { consult(now) }
        if now >= tally.seconds.dueAt {
            timeline?.take(&tally.seconds, at: now)
            if reconnects, !isExhausted { for connection in byToken { connection.watch() } }
        }
        while let pause = pauses.take(now) { pause.connection.goOn(pause.slot, pause.operation, now) }
        if now >= redialAt { redial(now) }
        // The time is over: what was due before is sent, and nothing more. An answer that does not come must not hold up the end.
        if now >= stopAt { return stop(now) }
        if now >= pumpAt { pump(now) }
    }

    /// Reports to the brake, and moves the end of the load if that was stopped.
    private func consult(_ now: UInt64) {
        reportAt = now + Brake.interval
        if let brake = control.brake, control.isJudged {
            report.overdue = UInt64(byToken.reduce(0) { $0 + $1.underWay(dueBefore: now - min(now, limit)) })
            brake.take(report, of: number, at: now)
            report = Brake.Report()
        }
        guard let end = control.verdict?.end else { return }
        (tally.to, stopAt, abandonAt) = (min(tally.to, end), min(stopAt, end), end + Brake.patience)
    }

    private func stop(_ now: UInt64) {
        guard !isExhausted else { return }
        if isOpenLoad {
            stopAt = .max
            sendDue(now)
            flush()
        }
        isExhausted = true
        pumpAt = .max
    }

    private func flush() { for connection in Array(connections) { connection.flush() } }

    // MARK: Connections

    /// Requests may be sent on it.
    func ready(_ connection: LoadConnection<P>) {
        connections.append(connection)
        guard isGiving else { return }
        outage = nil
        restoredConnections += 1
        connection.begin(MonotonicTime.now().nanoseconds)
    }

    /// No new requests may be sent on it.
    func lost(_ connection: LoadConnection<P>, _ reason: String) {
        guard isGiving else {
            refusal = reason
            return
        }
        if let place = connections.firstIndex(where: { $0 === connection }) {
            connections.remove(at: place)
            lostConnections += 1
            firstLoss = firstLoss ?? reason
        }
        redialAt = min(redialAt, connection.redialAt)
        // Nobody is left to send anything.
        if !reconnects, connections.isEmpty { isExhausted = true }
    }

    /// A connection has tried every endpoint in vain. In a closed load that fails one request.
    func unreachable(_ failure: Failure, _ now: UInt64) {
        outage = failure
        if isGiving, !isOpenLoad, let operation = nextOperation(now) { fail(operation, dueAt: now, now, failure) }
    }

    private func redial(_ now: UInt64) {
        for connection in byToken where connection.redialAt <= now { connection.dial() }
        redialAt = byToken.lazy.map(\.redialAt).min() ?? .max
    }

    private func isOverAt(_ now: UInt64) -> Bool { isExhausted || now >= stopAt }

    // MARK: Operations

    /// Of a closed load.
    @inline(__always)
    func nextOperation(_ now: UInt64) -> Operation? {
        guard now < stopAt, !isExhausted, let operation = source.next(at: now) else {
            isExhausted = true
            return nil
        }
        underWay += 1
        return operation
    }

    /// Of an open load: one that is due already.
    func nextDue(_ now: UInt64) -> (Operation, UInt64)? {
        guard !isOverAt(now), let due = schedule?.take(at: now), let operation = source.next(at: now) else { return nil }
        underWay += 1
        return (operation, due)
    }

    /// Sends all that is due, as far as slots are free, and comes back when the next is.
    private func pump(_ now: UInt64) {
        pumpAt = .max
        guard !isOverAt(now) else { return }
        sendDue(now)
        flush()
        guard let next = schedule?.nextDue else { return }
        // While nothing is free the answers drive it; a look now and then is enough.
        pumpAt = next <= now ? now + 200_000 : next
    }

    private func sendDue(_ now: UInt64) {
        guard !connections.isEmpty else { return failDue(now) }
        while let due = schedule?.nextDue, due <= now {
            guard let connection = connectionWithFreeSlot(), let (operation, due) = nextDue(now) else { return }
            _ = connection.send(operation, dueAt: due, now)
        }
    }

    /// What is due while no endpoint answers fails. A part at a time, so that the thread still gets to connect.
    private func failDue(_ now: UInt64) {
        guard let outage else { return }
        for _ in 0..<10_000 {
            guard let (operation, due) = nextDue(now) else { return }
            fail(operation, dueAt: due, now, outage)
        }
    }

    /// In turns.
    private func connectionWithFreeSlot() -> LoadConnection<P>? {
        for _ in connections.indices {
            turn = turn + 1 < connections.count ? turn + 1 : 0
            if connections[turn].hasFreeSlot { return connections[turn] }
        }
        return nil
    }

    // MARK: Answers

    /// Whether a failed operation is to be sent again.
    func mayRepeat() -> Bool {
        guard repeatsLeft > 0 else { return false }
        repeatsLeft -= 1
        return true
    }

    /// The slot goes on after a moment: with this operation once more, or with its next.
    func later(_ connection: LoadConnection<P>, _ slot: Int, _ operation: Operation?, _ now: UInt64) {
        pauses.append((connection, slot, operation), now)
    }

    @inline(__always)
    func record(
        _ answer: Answer, _ operation: Operation, sentAt: UInt64, dueAt: UInt64, _ now: UInt64, _ bytes: UnsafeRawBufferPointer, failure: () -> Failure
    ) {
        underWay -= 1
        report.answered += 1
        // A slow target throttles often. It has failed only if it answers nothing in between.
        if repeatsLeft > 0 { repeatsLeft = job.repeats }
        if answer.outcome == .failed || now - min(dueAt, now) > limit { report.slow += 1 }
        tally.record(answer, operation, sentAt: sentAt, dueAt: dueAt, now, bytes, failure)
    }

    /// A request ends without an answer.
    func fail(_ operation: Operation, dueAt: UInt64, _ now: UInt64, _ failure: Failure) {
        record(Answer(slot: 0, outcome: .failed), operation, sentAt: now, dueAt: dueAt, now, UnsafeRawBufferPointer(start: nil, count: 0)) { failure }
    }

    /// The operation may have taken effect without an answer.
    func doubt(_ operation: Operation) { tally.doubt(operation) }
}
