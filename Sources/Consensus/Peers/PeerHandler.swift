import Admission
import Core
import NIOCore
import NIOSSL
import NIOTLS
import Transport

/// One connection between two nodes, after TLS in its pipeline. Both sides go through the same phases: the TLS handshake, the
/// exchange of hellos, frames. Messages flow from the side that dialled to the side that was called, on some lanes back too; pings both ways.
///
/// Owned by its channel's event loop.
final class PeerHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    enum Side {
        case dialled(PeerLink)
        case accepted(PeerAcceptor, number: UInt64)
    }

    private enum Phase {
        case securing
        case greeting(TLSPeer)
        case open(PeerHello, TLSPeer)
        case ended
    }

    /// Bytes handed to TLS and the socket at once, and how often before other connections of the loop get their turn.
    private static let pieceBytes = 512 << 10
    private static let piecesPerTurn = 16

    /// So long before the other side's certificate ends another connection is made, since the other side may have a new one by now.
    private static let renewalSeconds: Int64 = 5

    /// The refusal that a fence follows, as a message.
    static let refusalWithFence: [UInt8] = [PeerRefusal.wrongCluster.rawValue, 1]

    private let shared: PeerShared
    private let side: Side
    private var phase = Phase.securing
    private var decoder = PeerFrameDecoder(bytesMax: PeerHello.bytesMax)
    private var context: ChannelHandlerContext?
    /// Ends the handshake, later the next ping.
    private var timer: Scheduled<Void>?
    private var heard = NIODeadline.now()
    /// Before the handshake: whoever has completed it lived after this.
    private let begun = MonotonicTime.now()
    private var isDraining = false
    private var awaitsFence = false
    /// The other side's hello is here, and waits for a ping of another process.
    private var isHeld = false
    /// Only then may the other side call this node a copy. A caller has been admitted by then.
    private var hasGreetedAsNewcomer = false
    /// Whether the link counts on this connection. It does not on one that never stood, or came second: a name with several
    /// addresses may be dialled at several at once.
    private var isLinked = false
    /// Bytes that went through TLS, in both directions.
    private var tlsBytes = 0
    /// Ends at the boundary of two frames, so that another connection with other keys goes on behind it.
    private var isRenewing = false
    /// What the connection was begun with.
    var tls: NIOSSLContext?
    var trust: PeerTrust?
    /// A certificate has been renewed, or is about to end, so that another connection should take this one's place.
    private var isOutdated = false
    /// The other side has taken everything, and said so by its own farewell.
    private var isFarewellComplete = false

    init(_ shared: PeerShared, side: Side) {
        self.shared = shared
        self.side = side
    }

    // MARK: The channel's events

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        if context.channel.isActive { begin(context) }
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        end(.dismissed)
        self.context = nil
    }

    func channelActive(context: ChannelHandlerContext) { begin(context) }

    func channelInactive(context: ChannelHandlerContext) { end(.lost("the connection was closed")) }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        switch (phase, error) {
        case (_, NIOSSLError.uncleanShutdown): end(.lost("the connection was closed"))
        // In TLS 1.3 the caller's handshake is complete before the other side has looked at its certificate.
        case (.securing, is NIOSSLError), (.greeting, is NIOSSLError), (.greeting, is BoringSSLError):
            refuse(.tls, shared.expiry(error, context.pipeline.syncOperations))
        default: end(.lost("\(error)"))
        }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .shutdownCompleted? = event as? TLSUserEvent { isFarewellComplete = true }
        guard case let .handshakeCompleted(negotiated)? = event as? TLSUserEvent else { return context.fireUserInboundEventTriggered(event) }
        guard case .securing = phase else { return }
        guard negotiated == PeerHello.applicationProtocol else { return refuse(.wrongProtocol) }
        let peer = TLSPeer(pipeline: context.pipeline.syncOperations)
        guard let peer else { return refuse(.nameless) }
        phase = .greeting(peer)
        if let fault = certificateFault(peer, clusterName: shared.clusterName) { return refuse(fault, peer.name.description) }
        if case let .dialled(link) = side { greet(link.node, link.lane) }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        heard = .now()
        var buffer = unwrapInboundIn(data)
        tlsBytes += buffer.readableBytes + Limits.tlsPieceBytes
        var messages = 0
        var bytes = 0
        do throws(PeerFrameFault) {
            while !isEnded, let frame = try decoder.next(from: &buffer) {
                if case let .open(hello, _) = phase, frame.kind == .message, isReceiver(of: hello.lane) {
                    messages += 1
                    bytes += frame.body.count
                    shared.delegate.received(frame.body, from: hello.sender.node, lane: hello.lane)
                } else {
                    take(frame.kind, frame.body)
                }
            }
        } catch {
            fault(error)
        }
        if messages > 0 { shared.meters.countReceived(messages: messages, bytes: bytes) }
    }

    private func isReceiver(of lane: PeerLane) -> Bool { if case .accepted = side { true } else { lane.isTwoWay } }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if context.channel.isWritable { drain() }
        context.fireChannelWritabilityChanged()
    }

    // MARK: Handshake

    private var isEnded: Bool { if case .ended = phase { true } else { false } }

    private var isCaller: Bool { if case .dialled = side { true } else { false } }

    private func begin(_ context: ChannelHandlerContext) {
        guard timer == nil, !isEnded else { return }
        let handler = NIOLoopBound(self, eventLoop: context.eventLoop)
        timer = context.eventLoop.scheduleTask(in: .milliseconds(Int64(shared.limits.handshakeMilliseconds))) {
            handler.value.refuse(.tooSlow)
        }
        guard case let .dialled(link) = side else { return }
        isLinked = link.began(handler, context.channel)
        if !isLinked { end(.dismissed) }
    }

    private func greet(_ node: NodeID, _ lane: PeerLane) {
        var standing = shared.delegate.standing
        hasGreetedAsNewcomer = standing.isNewcomer
        if case let .dialled(link) = side { standing.dialled = PeerStanding.mark(of: link.endpoint.description) }
        write(.hello, PeerHello(lane: lane, sender: shared.identity, expected: node, standing: standing).encoded())
    }

    private func take(_ kind: PeerFrameKind, _ body: [UInt8]) {
        if kind == .refusal, hasGreetedAsNewcomer, body.first == PeerRefusal.secondStart.rawValue { shared.delegate.wasFoundToBeCopy() }
        switch (phase, kind) {
        case let (.greeting(peer), .hello) where !isHeld: welcome(peer, body)
        case (.greeting, .ping) where isHeld: break
        case (.greeting, .refusal) where body == Self.refusalWithFence:
            awaitsFence = true
            decoder.bytesMax = Fence.bytesMax
        case (.greeting, .message) where awaitsFence:
            shared.delegate.wasShown(fence: body)
            // A `FenceCourier` has refused nothing that this node asked for.
            guard isCaller else { return refuse(.wrongCluster, tell: false) }
            refuse(.byPeer, PeerRefusal.wrongCluster.description, tell: false)
        case (.greeting, .refusal):
            let reason = body.first.flatMap { PeerRefusal(rawValue: $0) }
            // Printable ASCII only, since it is written to the log.
            let words = String(decoding: body.dropFirst().filter { (0x20..<0x7F).contains($0) }, as: UTF8.self)
            refuse(.byPeer, (reason?.description ?? "for an unknown reason") + (words.isEmpty ? "" : ": \(words)"), tell: false)
        case (.greeting, _): refuse(.malformed)
        // The side that was called is open before the caller has judged its hello.
        case (.open, .refusal): end(.refused(.byPeer, detail: ""))
        case (.open, .ping): shared.connections.take(body, from: self)
        case (.ended, _): break
        case (.open, _), (.securing, _): misbehaved("a frame that does not belong here")
        }
    }

    private func welcome(_ peer: TLSPeer, _ body: [UInt8]) {
        let hello: PeerHello
        do throws(DecodingError) { hello = try PeerHello(decoding: body) } catch { return refuse(.malformed) }
        var dialled: (node: NodeID, lane: PeerLane)?
        if case let .dialled(link) = side { dialled = (link.node, link.lane) }
        if let fault = hello.fault(seenBy: shared.identity, dialled: dialled?.node, lane: dialled?.lane) {
            guard fault == .wrongCluster, !isCaller,
                let fence = shared.delegate.fence(for: hello.sender, standing: hello.standing, certificate: peer)
            else { return refuse(fault, peer.name.system) }
            write(.refusal, Self.refusalWithFence)
            write(.message, fence)
            return refuse(fault, peer.name.system, tell: false)
        }
        admit(hello, peer)
    }

    /// Opens the connection or refuses it. A second start of a directory waits until the first has answered or is gone.
    private func admit(_ hello: PeerHello, _ peer: TLSPeer, isFirstAlive: Bool = false) {
        guard !isEnded, let loop = context?.eventLoop else { return }
        if isFirstAlive { return refuse(shared.delegate.refuseSecondStart(hello.sender, standing: hello.standing, certificate: peer), peer.name.system) }
        if let first = shared.delegate.firstStart(before: hello.sender, standing: hello.standing, certificate: peer),
            let answer = shared.connections.ping(first, on: loop)
        {
            isHeld = true
            let handler = NIOLoopBound(self, eventLoop: loop)
            return answer.whenSuccess { handler.value.admit(hello, peer, isFirstAlive: $0) }
        }
        if case let .refuse(reason) = shared.delegate.admits(hello.sender, standing: hello.standing, certificate: peer, begun: begun) {
            return refuse(shared.delegate.refusal(of: hello.sender), reason, words: reason)
        }
        phase = .open(hello, peer)
        shared.connections.add(self, to: hello.sender, on: loop)
        timer?.cancel()
        scheduleTick()
        switch side {
        case let .dialled(link):
            link.opened()
            // What has waited for this connection.
            drain()
        case let .accepted(acceptor, number):
            // Questions and answers are small.
            if !hello.lane.isTwoWay { decoder.bytesMax = shared.limits.frameBytes }
            greet(hello.sender.node, hello.lane)
            acceptor.opened(number, node: hello.sender.node, lane: hello.lane)
        }
    }

    /// Ends the handshake for this reason and tells the other side the reason's number and the `words`. On an open connection: nothing.
    func refuse(_ reason: PeerRefusal, _ detail: String = "", words: String = "", tell: Bool = true) {
        switch phase {
        case .open, .ended: return
        case .greeting where tell && reason != .tls: write(.refusal, [reason.rawValue] + words.utf8.prefix(PeerHello.bytesMax - 1))
        case .greeting, .securing: break
        }
        shared.meters.countRefused(reason)
        if case .accepted = side { shared.logRefusal(reason, detail, remote: context?.channel.remoteAddress) }
        end(.refused(reason, detail: detail))
    }

    private func fault(_ fault: PeerFrameFault) {
        guard case .greeting = phase else { return misbehaved("\(fault)") }
        if case .unknownGroup = fault { refuse(.wrongGroup) } else { refuse(.malformed) }
    }

    // MARK: The open connection

    private func misbehaved(_ what: String) {
        guard !isEnded else { return }
        shared.meters.countMisbehaved()
        if case let .open(hello, peer) = phase {
            shared.logger.notice(
                "peer connection closed for a bad frame", metadata: ["node": "\(peer.name.system)", "lane": "\(hello.lane)", "fault": "\(what)"])
        }
        end(.lost(what))
    }

    /// Asks the owner again whether the other side may go on.
    func recheck() {
        guard case let .open(hello, peer) = phase else { return }
        guard case let .refuse(reason) = shared.delegate.admits(hello.sender, standing: hello.standing, certificate: peer, begun: begun) else { return }
        shared.meters.countEnded()
        end(.refused(.notAdmitted, detail: reason))
    }

    private func scheduleTick() {
        guard let context else { return }
        let handler = NIOLoopBound(self, eventLoop: context.eventLoop)
        timer = context.eventLoop.scheduleTask(in: .milliseconds(Int64(shared.limits.pingMilliseconds))) { handler.value.tick() }
    }

    private func tick() {
        guard case let .open(_, peer) = phase else { return }
        if NIODeadline.now() - heard > .milliseconds(Int64(shared.limits.silenceMilliseconds)) {
            shared.meters.countSilent()
            return end(.lost("nothing was heard"))
        }
        if shared.wallClock() / 1_000 >= peer.notAfter {
            shared.meters.countEnded()
            return end(.lost("the other side's certificate has expired"))
        }
        if let context, trust?.holds(context.pipeline.syncOperations, now: shared.wallClock()) == false {
            // The other side may have had a new certificate for long. The caller gets one tick to replace the connection without loss.
            guard case .dialled = side, !isOutdated else {
                shared.meters.countEnded()
                return end(.lost("the authority of the other side's certificate is no longer trusted"))
            }
            isOutdated = true
        }
        let isEnding = shared.wallClock() / 1_000 + Self.renewalSeconds >= peer.notAfter
        if case .dialled = side, isEnding || shared.isOutdated(tls) { isOutdated = true }
        ping([])
        scheduleTick()
    }

    /// Sends a ping, if the connection is open.
    func ping(_ body: [UInt8]) {
        guard case .open = phase else { return }
        switch side {
        // Through the queue: a piece of it may end within a frame.
        case let .dialled(link): if link.queue.append(.ping, body) == .queuedFirst { drain() }
        case .accepted: write(.ping, body)
        }
    }

    /// Hands what waits to the socket, as long as the socket takes it.
    func drain() {
        // A flush may call back when the socket has room again; the loop below sees that by itself.
        guard !isDraining, !isRenewing, let context, case .open = phase, case let .dialled(link) = side else { return }
        isDraining = true
        defer { isDraining = false }
        for _ in 0..<Self.piecesPerTurn {
            if tlsBytes > shared.limits.tlsKeyBytes || isOutdated, link.queue.isBetweenFrames { return renew(context) }
            guard context.channel.isWritable, let piece = link.queue.next(bytesMax: Self.pieceBytes) else { return }
            tlsBytes += piece.readableBytes + Limits.tlsPieceBytes
            context.writeAndFlush(wrapOutboundOut(piece), promise: nil)
        }
        let handler = NIOLoopBound(self, eventLoop: context.eventLoop)
        context.eventLoop.execute { handler.value.drain() }
    }

    /// Ends the connection when the other side has taken everything: what is sent from here on waits for the next one. Nothing is
    /// lost by it, as nobody would send a forwarded write again.
    private func renew(_ context: ChannelHandlerContext) {
        isRenewing = true
        timer?.cancel()
        let handler = NIOLoopBound(self, eventLoop: context.eventLoop)
        // The other side may be gone, and then nothing is written.
        timer = context.eventLoop.scheduleTask(in: .milliseconds(2 * Int64(shared.limits.silenceMilliseconds))) {
            handler.value.end(.lost("nothing was heard"))
        }
        let written = context.eventLoop.makePromise(of: Void.self)
        written.futureResult.whenComplete { _ in handler.value.context?.close(promise: nil) }
        context.writeAndFlush(wrapOutboundOut(ByteBuffer()), promise: written)
    }

    /// A message of the side that was called, on a lane that goes both ways. Dropped where the socket does not take it: whoever asked asks again.
    func answer(_ body: [UInt8]) {
        guard case .open = phase, context?.channel.isWritable == true else { return shared.meters.countDropped() }
        write(.message, body)
        shared.meters.countSent(bytes: body.count)
    }

    private func write(_ kind: PeerFrameKind, _ body: [UInt8]) {
        guard let context else { return }
        var buffer = context.channel.allocator.buffer(capacity: PeerFrameHeader.bytes + body.count)
        buffer.writeFrame(kind, body)
        context.writeAndFlush(wrapOutboundOut(buffer), promise: nil)
    }

    /// The one end of every connection. The socket may linger for the TLS farewell, but it counts as gone.
    func end(_ ending: PeerEnding) {
        guard !isEnded else { return }
        let wasOpen = if case .open = phase { true } else { false }
        phase = .ended
        if wasOpen { shared.connections.remove(self) }
        timer?.cancel()
        switch side {
        case let .dialled(link):
            if isRenewing, isFarewellComplete { link.renewed() } else if isLinked { link.ended(ending, wasOpen: wasOpen) }
        case let .accepted(acceptor, number): acceptor.ended(number)
        }
        context?.close(promise: nil)
    }
}

/// What is wrong with the certificate of the other side, or nil.
func certificateFault(_ peer: TLSPeer?, clusterName: String) -> PeerRefusal? {
    guard let name = peer?.name else { return .nameless }
    guard name.cluster.utf8.elementsEqual(clusterName.utf8) else { return .wrongClusterName }
    guard name.role == "node", name.agency == "-" else { return .wrongRole }
    return nil
}
