import Core
import Gate
import NIOCore
import Reads
import TLSServer
import Transport
import Wire

/// One client's connection and its requests in flight. Used on its event loop only. The socket is private, and gets no
/// bytes but those that the `Outbox` releases.
final class ClientConnection: TLSSocketDelegate, OutboxDelegate {
    let identity: ClientIdentity
    let outbox: Outbox = Outbox()
    private let socket: TLSSocket
    private let reader: RequestReader
    private let worker: LoopWorker
    private let loop: LoopContext

    // Nothing calls back while these change, so exclusivity is not checked for each request.
    @exclusivity(unchecked) private var state: ServerConnectionState = ServerConnectionState(port: .client)
    @exclusivity(unchecked) private var patience: Patience
    @exclusivity(unchecked) private var memory: MemoryAccount
    /// Streams whose answers are no longer wanted.
    @exclusivity(unchecked) private var cancelled: Set<UInt32> = []
    @exclusivity(unchecked) var scans: OpenScans = OpenScans()
    @exclusivity(unchecked) private(set) var isOpen: Bool = true
    @exclusivity(unchecked) var lanes: TurnScheduler.Lanes = TurnScheduler.Lanes()
    @exclusivity(unchecked) var tracer: RequestTracer
    /// An index answered the last ordinary scan at once, so the next one begins with a brief step.
    var expectsLookups: Bool = false
    /// Requests that the worker does not have yet.
    private var queue: RequestQueue = RequestQueue()
    /// The connection closes as soon as the system has taken what was written.
    private var isFinishing: Bool = false
    private var isFlushScheduled: Bool = false
    private var traffic: Traffic = Traffic()
    /// Bytes that may wait to be written.
    private var outgoingBytesMax: Int

    init(worker: LoopWorker, socket: TLSSocket, remote: SocketAddress?, trust: PeerTrust) {
        (self.worker, self.socket, loop, reader) = (worker, socket, worker.loop, RequestReader(worker: worker))
        let address: String = remote.map { "\($0.ipAddress ?? "?"):\($0.port ?? 0)" } ?? "?"
        identity = ClientIdentity(remote: address, trust: trust, loop: loop)
        tracer = RequestTracer(loop, identity)
        let settings: QuerySettings = loop.settings
        memory = MemoryAccount(occupancy: loop.occupancy, requestBytesMax: settings.requestBytesMax)
        outgoingBytesMax = settings.outgoingBytesMax
        patience = Patience(
            milliseconds: settings.patienceMilliseconds, stallMilliseconds: settings.stallMilliseconds,
            now: settings.clock())
    }

    // MARK: The socket

    func closed() {
        guard isOpen else { return }
        (isOpen, scans) = (false, OpenScans())
        while let request = queue.next() { WorkItem(connection: self, request: request).abandon() }
        queue.removeAll()
        reader.close()
        outbox.close()
        memory.close()
        tracer.close(after: socket.refusal)
        identity.close()
        state.closed()
        worker.remove(self)
        traffic.ended(atBytes: socket.encryptedBytes)
    }

    func handshakeCompleted() {
        guard socket.hasProtocol, let der = socket.peerCertificate, let peer = TLSPeer(certificate: der) else {
            return close()
        }
        guard identity.accept(peer) else { return refuseCertificate(WireError(.unauthenticated)) }
        loop.certificateEnds.note(peer, der: der)
        guard let number = memory.enter(as: identity.principalText) else { return fatal(Self.overQuota) }
        outbox.delegate = self
        outgoingBytesMax = loop.settings.outgoingBytesMax(ofConnection: number)
        socket.limitBacklog(toBytes: outgoingBytesMax)
        // TLS checks no certificate when it resumes a session.
        let now: Int64 = loop.settings.wallClock()
        checkCertificate(at: now)
        guard isOpen, socket.hasOutlivedItsChain(atSeconds: now / 1_000) else { return }
        refuseCertificate(WireError(.unauthenticated, detail: PeerTrust.endedText))
    }

    private static let overQuota: WireError = WireError(.throttled, retryAfterMilliseconds: 1_000)

    func writabilityChanged() {
        guard socket.isWritable else { return patience.paused(now: loop.settings.clock()) }
        patience.resumed(now: loop.settings.clock())
        giveToWorker()
    }

    func received(_ bytes: RawSpan) {
        let tookFrames: Bool = reader.read(bytes, of: self)
        patience.received(tookFrames: tookFrames, isBetweenFrames: reader.pendingBytes == 0, now: loop.settings.clock())
        // The start of a frame is worth nothing without the rest, so the connection ends.
        if !memory.setInbound(bytes: reader.pendingBytes) { fatal(Self.overQuota) }
        flushOutgoing()
    }

    // MARK: Requests

    var features: UInt64 { state.features }
    var acceptsRequests: Bool { state.phase == .open }

    /// Returns the frame's opcode if its body is to be decoded. Otherwise the frame is ignored or refused.
    @inline(__always)
    func accept(_ header: FrameHeader, _ body: ByteReader) -> Opcode? {
        switch state.receive(header) {
        case .ignore: break
        case let .refuse(error):
            if let operation = header.opcode.flatMap(RequestMetrics.Operation.init) {
                loop.requestMetrics.refused(operation, error.code)
                tracer.reject(operation, body, with: error)
            }
            loop.gate.append(error, on: header.stream, to: outbox)
        case let .fatal(error): misbehaved(error)
        case let .accept(opcode):
            let isAdmitted = memory.admit(header, opcode)
            // A SCAN may be a lookup, which like a GET has no trace of its own.
            if opcode != .get && opcode != .scan || !isAdmitted { tracer.begin(opcode, on: header.stream, body: body) }
            if isAdmitted { return opcode }
            fail(header.stream, WireError(.throttled, retryAfterMilliseconds: 50))
        }
        return nil
    }

    /// Answers HELLO. Returns the bytes of the largest frame that may follow; nil if the client is refused.
    func greet(_ hello: Hello) -> Int? {
        guard case .accept = state.greet(hello) else {
            misbehaved(WireError(.unsupportedVersion))
            return nil
        }
        outbox.frameBytesMax = min(Limits.frameBytes, max(Int(hello.frameBytes), Limits.greetingFrameBytes))
        let settings: QuerySettings = loop.settings
        var welcome = Welcome(
            features: state.features, handles: UInt32(identity.handlesMax), node: settings.node,
            nodeVersion: settings.version, clusterName: settings.clusterName, clusterID: settings.clusterID,
            time: WallClock.now(), queryNodes: loop.queryNodes)
        welcome.isImpaired = loop.replica.impairment != nil || loop.replica.raftStatus.leader == .none
        announce(.welcome(welcome))
        return state.frameBytesMax
    }

    /// Returns a handle for the certificate's principal; nil if the connection has all that it may.
    func bind(_ principal: PrincipalID, isConfirmed: Bool) -> UInt32? {
        identity.bind(principal, isConfirmed: isConfirmed) { state.giveHandle() }
    }

    /// Returns who asks by the handle. If it is unknown, the request is refused.
    func caller(_ handle: UInt32, on stream: UInt32) -> Caller? {
        if let caller = identity.caller(handle) { return caller }
        fail(stream, WireError(.unknownHandle))
        return nil
    }

    func submit(_ handle: UInt32, _ stream: UInt32, _ body: Request.Body) {
        if let caller = caller(handle, on: stream) { submit(Request(stream: stream, caller: caller, body: body)) }
    }

    /// Whether so many bytes wait to be written that no more answers are made.
    var isFull: Bool { !socket.isWritable || outbox.readyBytes &+ outbox.heldBytes >= outgoingBytesMax || !isOpen }

    func submit(_ request: Request) {
        if !request.isLong, queue.isWithoutShort, !isFull { return worker.submit(request, from: self) }
        request.principal = request.principal ?? identity.boundPrincipal(of: request.caller) ?? PrincipalID(0)
        if isFull { WorkItem(connection: self, request: request).awaitRoom(isForClient: !socket.isWritable) }
        queue.add(request)
        giveToWorker()
    }

    private func giveToWorker() {
        guard isOpen, !queue.isEmpty else { return }
        while !isFull, let request = queue.next() { worker.submit(request, from: self) }
    }

    /// The worker is done with this request, or with a step of it.
    func done(_ request: Request) { queue.done(request) }

    /// The worker found the connection full.
    func putBack(_ request: Request) {
        WorkItem(connection: self, request: request).awaitRoom(isForClient: !socket.isWritable)
        if isOpen { queue.putBack(request) }
    }

    func beginScan(_ message: Scan, on stream: UInt32, isDownload: Bool) {
        guard let caller = caller(message.preamble.handle, on: stream) else { return }
        let scan = ScanState(message: message, caller: caller, isDownload: isDownload)
        scans.add(scan, on: stream)
        let isShort: Bool = expectsLookups && message.mayBeLookup
        submit(Request(stream: stream, caller: caller, body: isShort ? .briefScan(scan) : .scan(scan)))
    }

    /// Asks for the scan's next batch if there is credit.
    func continueScan(_ stream: UInt32, granting batches: Int = 0) {
        guard let scan = scans[stream] else {
            if isInFlight(stream) { scans.keepCredit(batches, on: stream) }
            return
        }
        if !scan.isStepping { tracer.awaitCredit(stream, heldUntil: exchange(&outbox.newTicket, with: 0)) }
        if let step = scan.nextStep(granting: batches, on: stream) {
            tracer.enter(.queue, on: stream)
            return submit(step)
        }
        if !scan.isStepping, state.phase == .draining { fail(stream, WireError(state.drainReason)) }
    }

    /// Ends a scan that waits for credit or a waiting WATCH now, and any other request when its turn comes.
    func cancel(_ stream: UInt32) {
        let isWaiting: Bool = scans[stream]?.isStepping == false || worker.watches.isWaiting(stream, of: self)
        if isWaiting { fail(stream, WireError(.cancelled)) } else { cancelled.insert(stream) }
    }

    var isGreeted: Bool { state.phase != .awaitingHello }
    func isCancelled(_ stream: UInt32) -> Bool { !cancelled.isEmpty && cancelled.contains(stream) }
    func isInFlight(_ stream: UInt32) -> Bool { isOpen && state.isUnderWay(stream) }

    // MARK: Answers

    /// Ends a request whose last frame is in the outbox.
    func answered(_ stream: UInt32) {
        if !scans.isEmpty { scans.remove(stream) }
        if !cancelled.isEmpty { cancelled.remove(stream) }
        let request: RequestBytes.Charge = memory.remove(stream)
        if !request.isGet || tracer.notesGet || outbox.newTicket != 0 {
            ended(request, on: stream)
        } else {
            identity.removeContext(on: stream)
        }
        state.answered(stream)
        if state.isDrained { finish() }
    }

    @inline(never)
    private func ended(_ request: RequestBytes.Charge, on stream: UInt32) {
        let ticket = exchange(&outbox.newTicket, with: 0)
        let nanoseconds = tracer.end(stream, context: identity.removeContext(on: stream), heldUntil: ticket)
        guard !request.isGet else { return }
        let operation = request.operation
        if request.isLargeWrite { worker.largeWrites.end(stream, of: self) }
        if operation == .watch { worker.watches.end(stream, of: self) }
        loop.requestMetrics.answered(operation)
        loop.requestMetrics.took(nanoseconds: nanoseconds, operation)
    }

    func reply(_ message: ControlMessage, on stream: UInt32) {
        guard isInFlight(stream) else { return }
        do throws(FrameError) { try outbox.append(message, on: stream, max: outbox.frameBytesMax) } catch {
            return fail(stream, WireError(.tooLarge))
        }
        answered(stream)
    }

    /// - Parameter reason: for the request log alone, in place of the error's text.
    func fail(_ stream: UInt32, _ error: WireError, because reason: String? = nil) {
        guard isInFlight(stream) else { return }
        let sent: WireError = loop.gate.append(error, on: stream, to: outbox)
        loop.requestMetrics.failed(memory.requests.operation(of: stream), .init(sent.code))
        tracer.refuse(sent.number, because: reason ?? sent.english)
        answered(stream)
    }

    /// Sends a message about the connection itself. It is small, whatever the client accepts.
    func announce(_ message: ControlMessage) { try? outbox.append(message, on: 0) }

    func attribution(of stream: UInt32, handle: UInt32?) -> Attribution {
        identity.attribution(of: stream, handle: handle)
    }

    func heldFramesReleased() {
        tracer.release(through: loop.gate.durableTicket)
        flushOutgoing()
        if state.isDrained { finish() }
    }

    func heldFramesLost() {
        tracer.rejectConnection(with: .noDisclosureLog)
        flushOutgoingAndClose()
    }

    /// Writes the ready frames in one piece. More requests may then go to the worker.
    func flushOutgoing() {
        writeOutgoing()
        giveToWorker()
    }

    private func writeOutgoing() { outbox.send { socket.send($0) } }

    /// Writes what waits at the end of this turn of the loop, with whatever else comes until then.
    func flushSoon() {
        guard !isFlushScheduled, isOpen else { return }
        isFlushScheduled = true
        loop.eventLoop.assumeIsolated().execute { [self] in
            isFlushScheduled = false
            flushOutgoing()
        }
    }

    // MARK: Ends

    /// Closes a connection that has broken the protocol, and tells it why.
    func violated(_ code: ErrorCode) { misbehaved(state.failed(code)) }

    private func misbehaved(_ error: WireError) {
        let certificate = identity.certificate?.description ?? "?"
        loop.audit(.misbehaved(certificate: certificate, code: error.number, remote: identity.remote))
        fatal(error)
    }

    /// Closes a connection whose certificate is not accepted, or no longer.
    func refuseCertificate(_ error: WireError) {
        guard isOpen else { return }
        loop.audit(identity.refusal(of: nil))
        fatal(error)
    }

    private func checkCertificate(at wallMilliseconds: Int64) {
        if isOpen, let error = identity.expiry(of: socket.peerCertificate, at: wallMilliseconds) {
            refuseCertificate(error)
        }
    }

    private func fatal(_ error: WireError) {
        guard isOpen else { return }
        state.closed()
        tracer.rejectConnection(with: error)
        loop.gate.append(error, on: 0, to: outbox)
        flushOutgoingAndClose()
    }

    private func flushOutgoingAndClose() {
        flushOutgoing()
        close()
    }

    func close() { socket.close() }

    /// Takes no new requests; closes when those in flight are answered, and their answers delivered. A scan without
    /// credit ends at once: its client goes on elsewhere, and may never grant more here.
    func drain(_ reason: ErrorCode) {
        guard isGreeted else { return close() }
        guard state.drain(reason) else { return }
        announce(.goAway(GoAway(reason: reason)))
        for (stream, scan) in scans.entries where !scan.isStepping { fail(stream, WireError(reason)) }
        worker.watches.wakeAll(of: self)
        flushOutgoing()
        if state.isDrained { finish() }
    }

    /// Everything is answered. Closes once the system has taken all that was written, since a TLS connection that is
    /// closed has only half a second left for what still waits. Whoever drains it bounds how long that may take.
    private func finish() {
        guard isOpen, !isFinishing, outbox.heldBytes == 0 else { return }
        isFinishing = true
        patience.paused(now: loop.settings.clock())
        writeOutgoing()
        socket.whenSent { [self] in flushOutgoingAndClose() }
    }

    /// Applies the timeouts and expiries, once a second.
    func sweep(_ now: MonotonicTime, wallMilliseconds: Int64) {
        let isOver = patience.isOver(
            isGreeted: isGreeted, receivedBytes: reader.pendingBytes, outgoingBytes: outgoingBytes,
            acknowledgedBytes: socket.acknowledgedBytes, now: now)
        if isOver { return violated(.tooSlow) }
        checkCertificate(at: wallMilliseconds)
        identity.dropEndedHandles(now: wallMilliseconds)
        // The client goes on with another connection, and so with other keys.
        if isOpen, state.phase == .open, socket.encryptedBytes > loop.settings.tlsKeyBytesMax { drain(.goingAway) }
        if isOpen, outgoingBytes == 0, traffic.hasFallenIdle(atBytes: socket.encryptedBytes) { shrink() }
    }

    /// Frees the buffers of an idle connection.
    private func shrink() {
        reader.shrink()
        outbox.shrink()
        identity.shrink()
        lanes.shrink()
        if queue.isEmpty { queue.removeAll() }
        guard state.requestsInFlight == 0 else { return }
        memory.shrink()
        tracer.shrink()
        (scans, cancelled) = (OpenScans(), [])
    }

    /// Bytes of answers that wait, here and in the channel.
    private var outgoingBytes: Int { outbox.readyBytes + socket.backlogBytes }

    var load: QueryLoad {
        QueryLoad(
            connections: 1, requestsUnderWay: state.requestsInFlight, scans: scans.entries.count,
            requestsKeptBack: queue.count, receivedBytes: reader.pendingBytes, heldBytes: memory.countedBytes,
            outgoingBytes: outgoingBytes + outbox.heldBytes, paused: socket.isWritable ? 0 : 1)
    }
}
