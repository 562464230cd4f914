import Core
import NIOCore
import NIOSSL
import NIOTLS
import QueryService
import Transport
import Wire

/// An administrator's connection. Used on its event loop only.
final class AdminConnection: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private static let requestsInFlight = 64
    private let service: AdminService
    private let clusterName: String
    private let clocks: AdminServer.Clocks
    private var patience: Patience
    private var state = ServerConnectionState(port: .administration, requestsInFlight: AdminConnection.requestsInFlight)
    private var splitter = FrameSplitter(frameBytesMax: Limits.greetingFrameBytes)
    private var inbound: [UInt8] = []
    private var caller: AdminCaller?
    /// Seconds since 1970 at which its certificate ends.
    private var certificateEndsAt = Int64.max
    /// Another node has one question. It must not keep a place that administrators need.
    private static let otherNodeSeconds = 10
    /// Nil if the connection may stay.
    private var secondsLeft: Int?
    private var trust: PeerTrust
    /// Looks once a second whether the certificate still holds, and whether the connection is too slow.
    private var watch: RepeatedTask?
    private var remote = "?"

    init(service: AdminService, clusterName: String, clocks: AdminServer.Clocks, trust: PeerTrust) {
        self.trust = trust
        self.service = service
        self.clusterName = clusterName
        self.clocks = clocks
        patience = Patience(
            milliseconds: UInt64(Limits.handshakeMilliseconds), stallMilliseconds: UInt64(Limits.stallMilliseconds),
            now: clocks.monotonic())
    }

    func channelActive(context: ChannelHandlerContext) { accept(context) }

    func handlerAdded(context: ChannelHandlerContext) { if context.channel.isActive { accept(context) } }

    private func accept(_ context: ChannelHandlerContext) {
        remote = context.remoteAddress.map { "\($0.ipAddress ?? "?"):\($0.port ?? 0)" } ?? "?"
        let bound = NIOLoopBound((self, context), eventLoop: context.eventLoop)
        watch = context.eventLoop.scheduleRepeatedTask(initialDelay: .seconds(1), delay: .seconds(1)) { _ in
            let (handler, context) = bound.value
            handler.look(context)
        }
    }

    /// Ends the connection if it is too slow, or if the certificate, which TLS checks only once, is worth nothing any more.
    private func look(_ context: ChannelHandlerContext) {
        let isSlow = patience.isOver(
            isGreeted: state.phase != .awaitingHello, receivedBytes: inbound.count, outgoingBytes: 0, now: clocks.monotonic())
        if isSlow { return fatal(state.failed(.tooSlow), context) }
        guard caller != nil else { return }
        secondsLeft = secondsLeft.map { $0 - 1 }
        if secondsLeft == 0 { return fatal(state.failed(.tooSlow), context) }
        checkCertificate(context)
    }

    private func checkCertificate(_ context: ChannelHandlerContext) {
        if clocks.wall() / 1_000 >= certificateEndsAt {
            fatal(WireError(.unauthenticated, detail: "the certificate has expired"), context)
        } else if !trust.holds(context.pipeline.syncOperations, now: clocks.wall()) {
            fatal(WireError(.unauthenticated, detail: PeerTrust.endedText), context)
        }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let event = event as? TLSUserEvent, case let .handshakeCompleted(negotiated) = event {
            guard negotiated == QueryProtocol.name, let peer = TLSPeer(pipeline: context.pipeline.syncOperations) else {
                return context.close(promise: nil)
            }
            caller = AdminCaller(name: peer.name, issuedAt: peer.notBefore)
            caller?.isConnected = { [weak channel = context.channel] in channel?.isActive == true }
            guard service.mayConnect(peer.name, clusterName: clusterName) else {
                service.refused(peer.name, remote: remote)
                let isOfCluster = peer.name.cluster.utf8.elementsEqual(clusterName.utf8)
                let detail =
                    isOfCluster
                    ? "\(peer.name) is not an administrator's certificate, and this is the administration port"
                    : "\(peer.name) is not a certificate of cluster \(clusterName)"
                return fatal(WireError(.unauthenticated, detail: detail), context)
            }
            certificateEndsAt = peer.notAfter
            if peer.name.role == "administrator" {
                service.runtime.administrators.note(peer, der: context.pipeline.syncOperations.peerCertificate ?? [])
            } else if !service.isOwn(peer.name) {
                secondsLeft = Self.otherNodeSeconds
            }
        }
        context.fireUserInboundEventTriggered(event)
    }

    func channelInactive(context: ChannelHandlerContext) {
        watch?.cancel()
        context.fireChannelInactive()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if state.phase != .closed { checkCertificate(context) }
        unwrapInboundIn(data).withUnsafeReadableBytes { inbound.append(contentsOf: $0) }
        var bytes: [UInt8] = []
        swap(&bytes, &inbound)
        while state.phase != .closed {
            splitter.frameBytesMax = state.frameBytesMax
            let frame: FrameSplitter.Frame?
            do throws(FrameError) { frame = try splitter.next(in: bytes.span.bytes) } catch { return fatal(state.failed(error.code), context) }
            guard let frame else { break }
            take(frame.header, Array(bytes[frame.body]), context)
        }
        patience.received(
            tookFrames: splitter.offset > 0, isBetweenFrames: splitter.offset == bytes.count, now: clocks.monotonic())
        bytes.removeSubrange(..<splitter.offset)
        splitter.discardedConsumedBytes()
        swap(&bytes, &inbound)
    }

    private func take(_ header: FrameHeader, _ body: [UInt8], _ context: ChannelHandlerContext) {
        switch state.receive(header) {
        case .ignore: break
        case let .refuse(error) where error.code == .unknownOpcode:
            write(WireError(.unknownOpcode, detail: "this is the administration port"), header.stream, context)
        case let .refuse(error): write(error, header.stream, context)
        case let .fatal(error): fatal(error, context)
        case .accept(.hello):
            guard let hello = try? Hello(decoding: body) else { return fatal(state.failed(.badBody), context) }
            guard case .accept = state.greet(hello) else { return fatal(WireError(.unsupportedVersion), context) }
            write(service.welcome(), 0, context)
        case .accept(.ping):
            guard let ping = try? Ping(decoding: body) else { return fatal(state.failed(.badBody), context) }
            write(Pong(number: ping.number), 0, context)
        case .accept(.adminRequest):
            guard let request = try? AdminRequest(decoding: body), let caller else { return answer(header.stream, .failure(WireError(.badBody)), context) }
            // Who does not take his answers gets no more of them.
            guard context.channel.isWritable else { return answer(header.stream, .failure(WireError(.throttled, retryAfterMilliseconds: 100)), context) }
            carryOut(request, header.stream, caller, context)
        case .accept: break
        }
    }

    private func carryOut(_ request: AdminRequest, _ stream: UInt32, _ caller: AdminCaller, _ context: ChannelHandlerContext) {
        let bound = NIOLoopBound((self, context), eventLoop: context.eventLoop)
        let (service, remote, loop) = (service, remote, context.eventLoop)
        Task {
            let result = await service.answer(request.method, request.body, caller: caller, remote: remote)
            loop.execute {
                let (handler, context) = bound.value
                handler.answer(stream, result, context)
            }
        }
    }

    private func answer(_ stream: UInt32, _ result: Result<AdminReply, WireError>, _ context: ChannelHandlerContext) {
        guard state.isUnderWay(stream) else { return }
        switch result {
        case let .success(reply): write(reply, stream, context)
        case let .failure(error): write(error, stream, context)
        }
        state.answered(stream)
        if state.isDrained { finish(context) }
    }

    /// Takes no new requests; closes when those under way are answered.
    func drain(_ context: ChannelHandlerContext) {
        guard state.phase != .awaitingHello else { return context.close(promise: nil) }
        guard state.drain(.shuttingDown) else { return }
        write(GoAway(reason: .shuttingDown), 0, context)
        if state.isDrained { finish(context) }
    }

    /// Closes once the system has taken what was written: a TLS connection that is closed has half a second left for it.
    private func finish(_ context: ChannelHandlerContext) {
        let bound = NIOLoopBound(context, eventLoop: context.eventLoop)
        let written = context.eventLoop.makePromise(of: Void.self)
        written.futureResult.whenComplete { _ in bound.value.close(promise: nil) }
        context.writeAndFlush(wrapOutboundOut(ByteBuffer()), promise: written)
    }

    private func write(_ message: some WireMessage, _ stream: UInt32, _ context: ChannelHandlerContext) {
        var out = ByteWriter(capacity: 256)
        do throws(FrameError) { try out.writeFrame(message, stream: stream) } catch {
            out = ByteWriter(capacity: 256)
            try? out.writeFrame(WireError(.tooLarge), stream: stream)
        }
        context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: out.bytes)), promise: nil)
    }

    private func fatal(_ error: WireError, _ context: ChannelHandlerContext) {
        watch?.cancel()
        state.closed()
        write(error, 0, context)
        context.close(promise: nil)
    }
}
