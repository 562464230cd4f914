import Core
import NIOCore
import Reads
import TLSServer
import Transport
import Wire

/// One client's connection: bytes in, requests to the loop's worker, answers out in one write for all that were answered together.
/// Used on its event loop only.
final class ClientConnection: TLSSocketDelegate {
    let worker: LoopWorker
    let socket: TLSSocket
    let remote: String
    /// Nil before the handshake.
    private(set) var certificate: CertificateName?
    private(set) var certificateEndsAt: Int64 = .max
    /// Seconds since 1970.
    private(set) var certificateBegan: Int64 = 0
    var trust: PeerTrust

    // What is marked as unchecked here is a value that calls nothing while it changes, so nothing can come back to it: that is not checked for each request.
    @exclusivity(unchecked) var state = ServerConnectionState(port: .client)
    @exclusivity(unchecked) private var splitter = FrameSplitter(frameBytesMax: Limits.greetingFrameBytes)
    @exclusivity(unchecked) private var patience: Patience
    /// What has come of a frame that is not complete.
    @exclusivity(unchecked) var inbound: [UInt8] = []
    /// Those of them that are counted among the bytes that all connections hold.
    @exclusivity(unchecked) var heldBytes = 0
    /// Counted among its principal's connections.
    private var hasPlace = false
    /// The principals that the handles 1, 2, … stand for.
    @exclusivity(unchecked) var principals: [PrincipalID] = []
    /// What was presented with BIND; nil before the first.
    @exclusivity(unchecked) var presented: PresentedHandles?
    /// Those of the certificate's principals that an older state has named.
    @exclusivity(unchecked) var unconfirmed: Set<PrincipalID> = []
    /// For whom and why requests under way are made, by their streams, of those that say it.
    @exclusivity(unchecked) var requestContexts: [UInt32: RequestContext] = [:]
    /// Scans under way by their streams.
    @exclusivity(unchecked) var scans: [UInt32: ScanState] = [:]
    /// An index answered its last scan at once, so the next one begins with a brief step.
    var expectsLookups = false
    /// WATCH requests that wait or have waited, by their streams, each with its next step.
    var watches: [UInt32: (watch: WatchState, request: Request)] = [:]
    /// GETs that were decoded and not passed on yet.
    @exclusivity(unchecked) var gathered = GetBatch.Gathered()
    /// Requests that the worker does not have yet.
    var queue = RequestQueue()
    /// Requests that the worker is to answer: the short ones, and those that may take long.
    @exclusivity(unchecked) var shortLane = FairLane<LoopWorker.Item>()
    @exclusivity(unchecked) var longLane = FairLane<LoopWorker.Item>()
    /// The worker's turn in which one was answered last.
    var lastTurn = 0
    /// Streams whose answers are no longer wanted.
    @exclusivity(unchecked) var cancelled: Set<UInt32> = []
    /// What the requests under way occupy, and how much of it is counted among the bytes that all connections hold.
    @exclusivity(unchecked) var requestBytes = RequestBytes()
    @exclusivity(unchecked) var reservedBytes = 0
    /// Frames that wait to be written.
    @exclusivity(unchecked) var out = ByteWriter()
    /// Frames that wait for the disclosure log.
    @exclusivity(unchecked) var held = HeldAnswers()
    /// Bytes of the largest frame that the client takes.
    private(set) var frameBytesMax = Limits.frameBytes
    private(set) var isOpen = true
    /// Closes as soon as the system has taken what was written.
    private var isFinishing = false
    private var isFlushScheduled = false
    private var traffic = Traffic()
    /// Bytes that may wait to be written.
    private(set) var outgoingBytesMax: Int

    init(worker: LoopWorker, socket: TLSSocket, remote: SocketAddress?, trust: PeerTrust) {
        self.worker = worker
        self.socket = socket
        self.remote = remote.map { "\($0.ipAddress ?? "?"):\($0.port ?? 0)" } ?? "?"
        self.trust = trust
        let settings = worker.settings
        outgoingBytesMax = settings.outgoingBytesMax
        patience = Patience(
            milliseconds: settings.patienceMilliseconds, stallMilliseconds: settings.stallMilliseconds, now: settings.clock())
    }

    /// The certificate's name as auditors read it.
    private(set) var principalText = "?"

    // MARK: The socket

    func closed() {
        guard isOpen else { return }
        isOpen = false
        scans = [:]
        for stream in Array(watches.keys) { watchEnded(on: stream) }
        gathered = GetBatch.Gathered()
        queue.removeAll()
        inbound = []
        held = HeldAnswers()
        giveEverythingBack()
        worker.occupancy.handlesEnded(presented?.count ?? 0)
        presented = nil
        if hasPlace { worker.occupancy.leave(principalText) }
        state.closed()
        worker.remove(self)
        traffic.ended(atBytes: socket.encryptedBytes)
    }

    func handshakeCompleted() {
        guard socket.hasProtocol, let der = socket.peerCertificate, let peer = TLSPeer(certificate: der) else { return close() }
        certificate = peer.name
        principalText = "\(peer.name.role)/\(peer.name.agency)/\(peer.name.system)"
        (certificateBegan, certificateEndsAt) = (peer.notBefore, peer.notAfter)
        guard peer.name.cluster.utf8.elementsEqual(worker.settings.clusterName.utf8), peer.name.role != "node" else {
            worker.audit(.unauthenticated(certificate: peer.name.description, remote: remote))
            return fatal(WireError(.unauthenticated))
        }
        worker.certificateEnds.note(peer, der: der)
        guard let number = worker.occupancy.enter(principalText) else {
            return fatal(WireError(.throttled, retryAfterMilliseconds: 1_000))
        }
        hasPlace = true
        outgoingBytesMax = worker.settings.outgoingBytesMax(ofConnection: number)
        socket.limitBacklog(toBytes: outgoingBytesMax)
        checkCertificateAtStart(worker.settings.wallClock())
    }

    func writabilityChanged() {
        guard socket.isWritable else { return patience.paused(now: worker.settings.clock()) }
        patience.resumed(now: worker.settings.clock())
        giveToWorker()
    }

    // MARK: Frames in

    func received(_ bytes: RawSpan) {
        if inbound.isEmpty {
            let used = takeFrames(bytes)
            if isOpen, used < bytes.byteCount { bytes.extracting(used...).withUnsafeBytes { inbound.append(contentsOf: $0) } }
        } else {
            var all = inbound
            inbound = []
            bytes.withUnsafeBytes { all.append(contentsOf: $0) }
            let used = takeFrames(all.span.bytes)
            all.removeSubrange(..<used)
            if isOpen, !all.isEmpty || all.capacity <= Limits.receivedBytesFree { inbound = all }
        }
        hold()
        flushOutgoing()
    }

    /// Takes every whole frame. Returns their bytes.
    private func takeFrames(_ bytes: RawSpan) -> Int {
        while isOpen {
            do throws(FrameError) {
                guard let frame = try splitter.next(in: bytes) else { break }
                take(frame.header, ByteReader(bytes.extracting(frame.body)))
            } catch { misbehaved(state.failed(error.code)) }
        }
        guard isOpen else { return bytes.byteCount }
        submitGathered()
        let used = splitter.offset
        splitter.discardedConsumedBytes()
        patience.received(tookFrames: used > 0, isBetweenFrames: used == bytes.byteCount, now: worker.settings.clock())
        return used
    }

    private func take(_ header: FrameHeader, _ body: consuming ByteReader) {
        switch state.receive(header) {
        case .ignore: return
        case let .refuse(error):
            if let operation = header.opcode.flatMap(RequestMetrics.Operation.init) { worker.requests.refused(operation, error.code) }
            write(error, on: header.stream)
        case let .fatal(error): misbehaved(error)
        case let .accept(opcode):
            guard admit(header, opcode) else { return fail(header.stream, WireError(.throttled, retryAfterMilliseconds: 50)) }
            if let context = RequestContext(of: opcode, in: body) { requestContexts[header.stream] = context }
            do throws(DecodingError) { try take(opcode, header.stream, flags: header.flags, &body) } catch {
                if opcode == .hello || opcode == .ping { return misbehaved(state.failed(.badBody)) }
                if state.isUnderWay(header.stream) { fail(header.stream, WireError(.badBody)) }
            }
        }
    }

    func greet(_ hello: Hello) {
        guard case .accept = state.greet(hello) else { return misbehaved(WireError(.unsupportedVersion)) }
        splitter.frameBytesMax = state.frameBytesMax
        frameBytesMax = min(Limits.frameBytes, max(Int(hello.frameBytes), Limits.greetingFrameBytes))
        let settings = worker.settings
        write(
            Welcome(
                features: state.features, handles: UInt32(handlesMax), node: settings.node, nodeVersion: settings.version,
                clusterName: settings.clusterName, clusterID: settings.clusterID, time: WallClock.now(), queryNodes: worker.queryNodes),
            on: 0)
    }

    // MARK: Frames out

    func isUnderWay(_ stream: UInt32) -> Bool { state.isUnderWay(stream) }

    /// The last frame of the stream's answer stands in `out`.
    func answered(_ stream: UInt32) {
        if !scans.isEmpty { scans[stream] = nil }
        if !cancelled.isEmpty { cancelled.remove(stream) }
        if !requestContexts.isEmpty { requestContexts[stream] = nil }
        let request = requestBytes.remove(stream)
        if !request.isGet { ended(request, on: stream) }
        if reservedBytes > 0 { giveBackReserved() }
        state.answered(stream)
        if state.isDrained { finish() }
    }

    func reply(_ message: some WireMessage, on stream: UInt32) {
        guard isOpen, state.isUnderWay(stream) else { return }
        do throws(FrameError) { try out.writeFrame(message, stream: stream, max: frameBytesMax) } catch { return fail(stream, WireError(.tooLarge)) }
        answered(stream)
    }

    /// Another request than a GET.
    private func ended(_ request: RequestBytes.Charge, on stream: UInt32) {
        if request.isLargeWrite { worker.occupancy.largeWritesWent(1) }
        if request.operation == .watch { watchEnded(on: stream) }
        worker.requests.answered(request.operation)
        worker.requests.took(nanoseconds: requestBytes.nanoseconds(since: stream), request.operation)
    }

    /// - Parameter ticket: of lines of the disclosure log that must be durable before the error leaves.
    func fail(_ stream: UInt32, _ error: WireError, after ticket: UInt64 = 0) {
        guard isOpen, state.isUnderWay(stream) else { return }
        worker.requests.failed(requestBytes.operation(of: stream), .init(error.code))
        let start = out.count
        write(error, on: stream)
        // It must not pass batches that are held.
        worker.hold(from: start, of: self, until: max(ticket, scans[stream]?.receipt.ticket ?? 0))
        answered(stream)
    }

    func write(_ message: some WireMessage, on stream: UInt32) {
        // What is written here is small, whatever the client takes.
        try? out.writeFrame(message, stream: stream)
    }

    /// Writes what waits, in one piece; then there may be room for more.
    func flushOutgoing() {
        writeOutgoing()
        giveToWorker()
    }

    /// Held frames have come to `out`.
    func sendReleased() {
        guard isOpen else { return }
        flushOutgoing()
        if state.isDrained { finish() }
    }

    private func writeOutgoing() {
        guard !out.bytes.isEmpty else { return }
        // Taken out first: the socket may call back.
        var bytes: [UInt8] = []
        swap(&bytes, &out.bytes)
        bytes.withUnsafeBytes { socket.send($0) }
        guard out.bytes.isEmpty, bytes.capacity <= 1 << 20 else { return }
        bytes.removeAll(keepingCapacity: true)
        swap(&bytes, &out.bytes)
    }

    /// Writes what waits at the end of this turn of the loop, with whatever else comes until then.
    func flushSoon() {
        guard !isFlushScheduled, isOpen else { return }
        isFlushScheduled = true
        worker.eventLoop.assumeIsolated().execute { [self] in
            isFlushScheduled = false
            flushOutgoing()
        }
    }

    // MARK: Ends

    /// The client broke the protocol: it is told why, and the connection ends. Others are not concerned.
    private func misbehaved(_ error: WireError) {
        worker.audit(.misbehaved(certificate: certificate?.description ?? "?", code: error.number, remote: remote))
        fatal(error)
    }

    func fatal(_ error: WireError) {
        guard isOpen else { return }
        state.closed()
        write(error, on: 0)
        flushOutgoingAndClose()
    }

    func flushOutgoingAndClose() {
        flushOutgoing()
        close()
    }

    func close() { socket.close() }

    /// Takes no new requests; closes when those under way are answered, and their answers delivered. A scan without credit ends
    /// at once: its client goes on elsewhere, and may never grant more here.
    func drain(_ reason: ErrorCode) {
        guard state.phase != .awaitingHello else { return close() }
        guard state.drain(reason) else { return }
        write(GoAway(reason: reason), on: 0)
        for (stream, scan) in scans where !scan.isStepping && scan.credit == 0 { fail(stream, WireError(reason)) }
        endWaits()
        flushOutgoing()
        if state.isDrained { finish() }
    }

    /// Everything is answered. Closes once the system has taken all that was written, since a TLS connection that is closed has
    /// only half a second left for what still waits. Whoever drains it bounds how long that may take.
    private func finish() {
        guard isOpen, !isFinishing, held.isEmpty else { return }
        isFinishing = true
        patience.paused(now: worker.settings.clock())
        writeOutgoing()
        socket.whenSent { [self] in flushOutgoingAndClose() }
    }

    func checkPatience(_ now: MonotonicTime, wallMilliseconds: Int64) {
        let isOver = patience.isOver(
            isGreeted: state.phase != .awaitingHello, receivedBytes: inbound.count, outgoingBytes: outgoingBytes, now: now)
        if isOver { return misbehaved(state.failed(.tooSlow)) }
        endIfExpiredOrUntrusted(wallMilliseconds)
        dropEndedHandles(now: wallMilliseconds)
        // The client goes on with another connection, and so with other keys.
        if isOpen, state.phase == .open, socket.encryptedBytes > worker.settings.tlsKeyBytesMax { drain(.goingAway) }
        if isOpen, outgoingBytes == 0, traffic.hasFallenIdle(atBytes: socket.encryptedBytes) { shrink() }
    }

    // MARK: Figures

    /// Bytes of answers that wait, here and in the channel.
    private var outgoingBytes: Int { out.count + socket.backlogBytes }

    var load: QueryLoad {
        QueryLoad(
            connections: 1, requestsUnderWay: state.requestsInFlight, scans: scans.count, requestsKeptBack: queue.count,
            receivedBytes: inbound.count, heldBytes: heldBytes + reservedBytes,
            outgoingBytes: outgoingBytes + held.bytes, paused: socket.isWritable ? 0 : 1)
    }
}
