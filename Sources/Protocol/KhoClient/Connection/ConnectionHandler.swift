import Core
import NIOCore
import NIOSSL
import NIOTLS
import Transport
import Wire

/// What a connection knows once it may be used.
struct Greeting: Sendable {
    var welcome: Welcome
    /// The principal's handle and path; 0 and empty on the administration port.
    var bound: Bound
    var handler: NIOLoopBound<ConnectionHandler>
}

/// A client's connection: greets the node, numbers requests, hands out answers, keeps deadlines. Used on its event loop only.
final class ConnectionHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let dialling: Dialling
    /// Whom the node's certificate must be for.
    private let host: String
    private let mailbox: Mailbox
    private let liveness: Liveness
    /// Succeeds when the node has greeted and bound; fails with `DialError`.
    private var ready: EventLoopPromise<Greeting>?
    private(set) var context: ChannelHandlerContext?
    private(set) var welcome: Welcome?

    var state = ClientConnectionState()
    private var splitter = FrameSplitter(frameBytesMax: Limits.greetingFrameBytes)
    private var inbound: ByteBuffer?
    var out = ByteWriter(capacity: 4_096)
    /// Requests under way by their streams; place 0 is never used.
    var pending: [PendingRequest?] = []
    /// Requests for which there is no stream at the moment, in their order.
    var waiting: [Outgoing] = []
    /// Those of callers beside the certificate's principal.
    var callers = CallerHandles()
    var isRetiring = false
    private var tick: Scheduled<Void>?
    private let began = MonotonicTime.now()
    /// When bytes came last, or the node began to owe an answer.
    private var lastHeard = MonotonicTime.now()
    /// When large requests have arrived even over a link of 1 MB/s. A PING waits behind them.
    private var uploadEnd: MonotonicTime = MonotonicTime(nanoseconds: 0)
    /// When a PING was sent since `lastHeard`, or its PONG was last found overdue.
    private var pingedAt: MonotonicTime?

    init(host: String, dialling: Dialling, mailbox: Mailbox, liveness: Liveness, ready: EventLoopPromise<Greeting>) {
        self.host = host
        self.dialling = dialling
        self.mailbox = mailbox
        self.liveness = liveness
        self.ready = ready
    }

    // MARK: The channel

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        armTick()
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        end(DialError("the connection was closed"))
        self.context = nil
    }

    func channelInactive(context: ChannelHandlerContext) {
        end(DialError("the node closed the connection"))
        context.fireChannelInactive()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if let error = error as? NIOSSLExtraError, error == .failedToValidateHostname {
            let hosts = TLSPeer.hosts(pipeline: context.pipeline.syncOperations)
            return close(DialError("the node's certificate is for \(hosts.isEmpty ? "no host" : hosts.joined(separator: ", ")), not for \(host)"))
        }
        let expiry = TLSPeer.expiry(error, pipeline: context.pipeline.syncOperations)
        var failure = DialError(expiry ?? DialError.text(of: error))
        failure.refusesCertificate = DialError.certificateAlerts.contains { "\(error)".contains($0) }
        close(failure)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let event = event as? TLSUserEvent, case let .handshakeCompleted(negotiated) = event { handshakeCompleted(negotiated, context) }
        context.fireUserInboundEventTriggered(event)
    }

    /// Chain and, if asked for, host were verified by the handshake; this checks who it is.
    private func handshakeCompleted(_ negotiated: String?, _ context: ChannelHandlerContext) {
        guard negotiated?.utf8.elementsEqual("kho/1".utf8) == true else { return close(DialError("the server does not speak the protocol kho/1")) }
        guard let peer = TLSPeer(pipeline: context.pipeline.syncOperations) else {
            return close(DialError("the node's certificate names no Kho identity"))
        }
        guard peer.name.role.utf8.elementsEqual("node".utf8), peer.name.cluster.utf8.elementsEqual(dialling.cluster.utf8) else {
            return close(DialError("the certificate \(peer.name) does not belong to a node of cluster \(dialling.cluster)"))
        }
        let settings = dialling.settings
        write(Hello(features: Feature.all, client: settings.program, clientVersion: settings.programVersion), on: 0)
        flush()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var buffer = unwrapInboundIn(data)
        if inbound == nil { inbound = buffer } else { inbound?.writeBuffer(&buffer) }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        endSilence()
        takeFrames()
        flush()
        context.fireChannelReadComplete()
    }

    // MARK: Frames in

    private func takeFrames() {
        guard var buffer = inbound else { return }
        inbound = nil
        let base = buffer.readerIndex
        while state.phase != .closed {
            let frame: FrameSplitter.Frame?
            do throws(FrameError) { frame = try splitter.next(in: buffer.readableBytesSpan) } catch {
                return close(DialError("protocol error: the node sent an invalid frame: \(error.code.name)"))
            }
            guard let frame else { break }
            take(frame.header, buffer.getBytes(at: base + frame.body.lowerBound, length: frame.body.count) ?? [])
            splitter.frameBytesMax = welcome == nil ? Limits.greetingFrameBytes : Limits.frameBytes
        }
        buffer.moveReaderIndex(forwardBy: splitter.offset)
        splitter.discardedConsumedBytes()
        if buffer.readableBytes > 0 {
            buffer.discardReadBytes()
            inbound = buffer
        }
    }

    private func take(_ header: FrameHeader, _ body: [UInt8]) {
        do throws(DecodingError) {
            switch state.receive(header) {
            case .welcome: try greeted(try Welcome(decoding: body))
            case let .answer(opcode): try takeAnswer(opcode, header.stream, body)
            case .pong: break
            case .goAway:
                liveness.wasSentAway.store(true, ordering: .relaxed)
                retire()
            case .connectionError: close(DialError(try WireError(decoding: body)))
            case let .violation(code): close(DialError("protocol error: \(code.name)"))
            }
        } catch { close(DialError("protocol error: the node sent a malformed body")) }
    }

    private func greeted(_ welcome: Welcome) throws(DecodingError) {
        if let code = state.welcomed(welcome) { return close(DialError(WireError(code))) }
        self.welcome = welcome
        pending = [PendingRequest?](repeating: nil, count: state.capacity + 1)
        guard dialling.port == .client else { return becomeReady(Bound(handle: 0, principal: "")) }
        let bind = Outgoing(
            id: 0, opcode: .bind, body: [0, 0], deadline: .after(dialling.settings.connectTimeout), receiver: .once { _ in })
        start(bind)
    }

    private func takeAnswer(_ opcode: Opcode, _ stream: UInt32, _ body: [UInt8]) throws(DecodingError) {
        if ready != nil {
            state.finish(stream)
            pending[Int(stream)] = nil
            guard opcode == .bound else {
                return close(opcode == .error ? DialError(try WireError(decoding: body)) : DialError("protocol error: unexpected greeting"))
            }
            // Only now, since an administration port has no features either, and its answer to BIND names that mistake.
            if let error = welcome?.lackOfFeatures { return close(DialError(error)) }
            return becomeReady(try Bound(decoding: body))
        }
        try deliver(opcode, stream, body)
    }

    private func becomeReady(_ bound: Bound) {
        guard let context, let welcome, let ready else { return }
        self.ready = nil
        ready.succeed(Greeting(welcome: welcome, bound: bound, handler: NIOLoopBound(self, eventLoop: context.eventLoop)))
    }

    // MARK: Orders

    /// Carries out what is in the mailbox, and writes all of it at once.
    func emptyMailbox() {
        for order in mailbox.takeAll() {
            switch order {
            case let .request(outgoing): start(outgoing)
            case let .credit(id, batches, deadline): grant(id, batches, deadline)
            case let .cancel(id): cancel(id)
            case .retire:
                // After GOAWAY the node ends the waits itself.
                if state.phase == .open { abandonWatches() }
                retire()
            case .close: return close(DialError(liveness.isSilent.load(ordering: .relaxed) ? "the node stopped answering" : "the client was closed"))
            }
        }
        flush()
    }

    /// Takes no new requests; closes when those under way are answered. Scans go on elsewhere, from their last batch.
    private func retire() {
        isRetiring = true
        mailbox.retire()
        abandonScans()
        let late = waiting + callers.takeWaiting { _ in true }
        waiting = []
        for outgoing in late { outgoing.finish(.lost(wasSent: false)) }
        if state.requestsInFlight == 0 { closeRetired() }
    }

    private func refuse(_ orders: [Order]) {
        for case let .request(outgoing) in orders { outgoing.finish(.lost(wasSent: false)) }
    }

    // MARK: Frames out

    func write(_ message: some WireMessage, on stream: UInt32) {
        // Greetings, pings and the like, far below every limit.
        do throws(FrameError) { try out.writeFrame(message, stream: stream) } catch { close(DialError("\(error)")) }
    }

    func flush() {
        guard !out.bytes.isEmpty, let context else { return }
        if out.count > 64 << 10 { uploadEnd = max(uploadEnd, .now().adding(milliseconds: UInt64(out.count / 1_000))) }
        let buffer = context.channel.allocator.buffer(bytes: out.bytes)
        if out.bytes.capacity <= 1 << 20 { out.bytes.removeAll(keepingCapacity: true) } else { out = ByteWriter(capacity: 4_096) }
        context.writeAndFlush(wrapOutboundOut(buffer), promise: nil)
    }

    // MARK: Time

    /// The node has sent something, or begins to owe something: silence from before says nothing.
    func endSilence() {
        lastHeard = MonotonicTime.now()
        if pingedAt.take() != nil { liveness.isSilent.store(false, ordering: .relaxed) }
    }

    /// Looks at the deadlines again soon, if there are any.
    func armTick() {
        guard tick == nil, let context, state.phase != .closed else { return }
        guard ready != nil || state.requestsInFlight > 0 || !waiting.isEmpty else { return }
        tick = context.eventLoop.assumeIsolated().scheduleTask(in: .milliseconds(20)) { [self] in onTick() }
    }

    private func onTick() {
        tick = nil
        guard state.phase != .closed else { return }
        let now = MonotonicTime.now()
        expire(now)
        flush()
        guard ready == nil else {
            if now >= began.adding(milliseconds: dialling.settings.connectTimeout.milliseconds) {
                return close(DialError("the node accepted the connection but did not answer in time"))
            }
            return armTick()
        }
        let silence = Double(dialling.settings.silence.milliseconds)
        if now.milliseconds(since: lastHeard) > 2 * silence { return close(DialError("the node stopped answering")) }
        let overdue = min(silence, Double(liveness.overdueMilliseconds()))
        if let pingedAt {
            if now >= uploadEnd, now.milliseconds(since: pingedAt) > overdue {
                self.pingedAt = now
                liveness.isSilent.store(true, ordering: .relaxed)
                liveness.fellSilent()
            }
        } else if now.milliseconds(since: lastHeard) > overdue, state.requestsInFlight > 0 {
            pingedAt = now
            write(Ping(number: now.nanoseconds), on: 0)
            flush()
        }
        armTick()
    }

    // MARK: Ends

    func closeRetired() { close(DialError("the node no longer takes requests")) }

    private func close(_ error: DialError) {
        end(error)
        context?.close(promise: nil)
    }

    private func end(_ error: DialError) {
        guard state.phase != .closed || ready != nil || !mailbox.isClosed else { return }
        state.closed()
        tick?.cancel()
        tick = nil
        refuse(mailbox.close())
        let unanswered = pending
        let late = waiting + callers.takeWaiting { _ in true }
        pending = []
        waiting = []
        for request in unanswered { request?.finish(.lost(wasSent: true, why: error.text)) }
        for outgoing in late { outgoing.finish(.lost(wasSent: false, why: error.text)) }
        ready?.fail(error)
        ready = nil
    }
}
