import Core
import Glibc
import NIOCore
import NIOHTTP1
import NIOSSL
import ServerSockets

/// A connection's requests and answers, one after the other. Used on its event loop only.
///
/// NIO's handlers before it take bytes apart: they refuse what is no HTTP, and hold back a second request until the
/// first is answered.
final class HTTPConnection: ChannelDuplexHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundIn = HTTPServerResponsePart
    typealias OutboundOut = HTTPServerResponsePart

    private let responder: any Responder
    private let settings: PortSettings
    private var context: ChannelHandlerContext?
    private var phase = Phase.idle
    /// When the phase began; when the reader last took something.
    private var since = MonotonicTime.now()
    /// When the head of the latest request came; nil before the first.
    private var headCame: MonotonicTime?
    private var head: HTTPRequestHead?
    /// NIO's parser reads nothing after a request for another protocol, such as Java's client makes of its first ones.
    private var isLastRead: Bool { head?.method == .CONNECT || head?.headers.contains(name: "Upgrade") == true }
    private var body = ByteBuffer()
    /// The body, if it is taken while it comes.
    private var incoming: IncomingBody?
    /// The channel would read on, and nobody wants more of the body yet.
    private var isReadHeld = false
    /// Bytes of the body, or of the answer, that count in `settings.bodies`.
    private var counted = 0
    private var task: Task<Void, Never>?
    /// The answer that goes out.
    private var current: Outgoing?
    /// The system resets the connection when it is closed.
    private var isReset = false
    /// Whether the whole answer is written, and ends when the reader has taken most of it.
    private var endsWhenWritable = false
    private var tick: Scheduled<Void>?
    private var progress = ReaderProgress()

    init(responder: any Responder, settings: PortSettings) {
        self.responder = responder
        self.settings = settings
    }

    // MARK: The channel

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        arm()
    }

    func handlerRemoved(context: ChannelHandlerContext) { end() }

    func channelInactive(context: ChannelHandlerContext) {
        end()
        context.fireChannelInactive()
    }

    private func end() {
        phase = .closing
        tick?.cancel()
        tick = nil
        task?.cancel()
        task = nil
        forgetBody()
        if let current { tell(current, isWhole: false) }
        current = nil
        context = nil
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        guard let error = error as? HTTPParserError, phase != .closing, phase != .answering else {
            return context.close(promise: nil)
        }
        // What follows cannot be told from the next request any more.
        head = nil
        refuse(Problem(error))
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if endsWhenWritable, context.channel.isWritable { writeEnd() }
        context.fireChannelWritabilityChanged()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case let .head(head): received(head, context)
        case var .body(part):
            guard phase == .receiving else { return }
            if incoming != nil {
                incoming?.add(&part)
                return
            }
            guard body.readableBytes + part.readableBytes <= Limits.webBodyBytes else { return refuse(.bodyTooLarge) }
            guard settings.bodies.add(part.readableBytes) else { return refuse(.overBudget) }
            // A sender that makes progress has the whole time for each step.
            if counted % Limits.webStepBytes + part.readableBytes >= Limits.webStepBytes { since = .now() }
            counted += part.readableBytes
            if body.readableBytes == 0 { body = part } else { body.writeBuffer(&part) }
        case .end:
            guard phase == .receiving else { return }
            enter(.answering)
            if incoming == nil { answer() } else { incoming?.finish(.success(())) }
        }
    }

    // MARK: Requests

    private func received(_ head: HTTPRequestHead, _ context: ChannelHandlerContext) {
        guard phase == .idle else { return }
        enter(.receiving)
        headCame = since
        var head = head
        head.uri = responder.repaired(head.uri)
        self.head = head
        guard head.uri.utf8.count <= Limits.webURLBytes else { return refuse(.urlTooLong) }
        if head.version.minor > 0, responder.needsHost {
            guard head.headers.count(where: { $0.name.equalsIgnoringCase("host") }) == 1 else { return refuse(.hosts) }
        }
        if responder.readsBody(of: head) {
            incoming = IncomingBody(in: settings.bodies)
            return answer()
        }
        if let length = head.headers.first(name: "content-length"), Int(length) ?? .max > Limits.webBodyBytes {
            return refuse(.bodyTooLarge)
        }
        askForBody()
    }

    /// Sends `100 Continue` to a client that waits for it.
    private func askForBody() {
        guard let context, head?.headers.first(name: "expect")?.equalsIgnoringCase("100-continue") == true else {
            return
        }
        let go = HTTPResponseHead(version: .http1_1, status: .continue)
        context.writeAndFlush(wrapOutboundOut(.head(go)), promise: nil)
    }

    private func answer() {
        guard let head, let context else { return }
        let own = NIOLoopBound(self, eventLoop: context.eventLoop)
        var request: WebRequest
        do throws(RequestFault) {
            request = WebRequest(
                method: head.method, target: try RequestTarget(head.uri), headers: head.headers, body: body,
                began: since)
        } catch { return write(responder.refuse(Problem(error))) }
        request.bodySeconds = since.nanoseconds(since: headCame ?? since) / 1_000_000_000
        if incoming != nil { request.incoming = BodyReader(connection: own) }
        task = Task { [responder, request] in
            let response = await responder.respond(to: request)
            let writer = BodyWriter(connection: own)
            own.eventLoop.execute { own.value.write(response) }
            guard case let .stream(body) = response.body, request.method != .HEAD else { return }
            do {
                try await body(writer)
                try await writer.finish()
            } catch {
                await writer.breakOff()
            }
        }
    }

    /// Says what is wrong with a request that has not come whole, and closes.
    private func refuse(_ problem: Problem) {
        if incoming != nil {
            // Whoever reads the body is told, and answers.
            incoming?.finish(.failure(problem))
            return
        }
        enter(.answering)
        var problem = problem
        problem.closes = true
        write(responder.refuse(problem))
    }

    private func forgetBody() {
        body = ByteBuffer()
        incoming?.abandon()
        incoming = nil
        settings.bodies.remove(counted)
        counted = 0
    }

    // MARK: Bodies that are taken while they come

    /// The channel asks for more whenever it has handed on what there was.
    func read(context: ChannelHandlerContext) {
        isReadHeld = phase == .receiving && incoming?.isAwaited == false
        if !isReadHeld { context.read() }
    }

    /// Requests the body's next piece.
    func read(into piece: EventLoopPromise<ByteBuffer?>) {
        guard let context, let isFirst = incoming?.isUntouched else {
            return piece.fail(ChannelError.ioOnClosedChannel)
        }
        if isFirst, phase == .receiving { askForBody() }
        incoming?.read(into: piece)
        if isReadHeld { read(context: context) }
    }

    // MARK: Answers

    /// The bytes that a connection may hold uncounted.
    private static let smallBytes = 1 << 16

    private func write(_ response: WebResponse) {
        // Some are answered before their body has come.
        let isEarly = phase == .receiving && incoming != nil
        if isEarly { enter(.answering) }
        guard phase == .answering, let context else { return }
        forgetBody()
        if case let .bytes(bytes) = response.body, bytes.readableBytes > Self.smallBytes {
            guard settings.bodies.add(bytes.readableBytes) else { return refuse(.overBudget) }
            counted = bytes.readableBytes
        }
        var head = HTTPResponseHead(version: .http1_1, status: response.status, headers: response.headers)
        head.headers.add(name: "Date", value: HTTPDate.now())
        let isOld = self.head?.version.minor == 0, isHead = self.head?.method == .HEAD
        var keeps =
            !isEarly && !response.closes && self.head?.isKeepAlive == true && !isLastRead && !settings.isStopping
        if case .stream = response.body, !isHead {
            // HTTP/1.0 has no chunks: such an answer ends with its connection.
            if isOld { keeps = false } else { head.headers.add(name: "Transfer-Encoding", value: "chunked") }
        }
        if !keeps {
            head.headers.add(name: "Connection", value: "close")
        } else if isOld {
            head.headers.add(name: "Connection", value: "keep-alive")
        }
        var rest = response
        rest.body = .bytes(ByteBuffer())
        current = Outgoing(response: rest, began: since, closes: !keeps)
        since = .now()
        switch response.body {
        case let .bytes(bytes):
            if response.status != .noContent, response.status != .notModified {
                head.headers.add(name: "Content-Length", value: "\(bytes.readableBytes)")
            }
            context.write(wrapOutboundOut(.head(head)), promise: nil)
            if bytes.readableBytes > 0, !isHead {
                current?.bytes = bytes.readableBytes
                context.write(wrapOutboundOut(.body(.byteBuffer(bytes))), promise: nil)
            }
            endAnswer()
        case .stream:
            // HTTP/1.0 has no last chunk: whatever ends this program before the answer's end has to reset the
            // connection.
            if !isHead { resetsAtEnd(true) }
            context.writeAndFlush(wrapOutboundOut(.head(head)), promise: nil)
            if isHead { endAnswer() }
        }
    }

    /// Writes a piece of a stream. `done` succeeds when the connection has taken it.
    func write(_ bytes: ByteBuffer, done: EventLoopPromise<Void>) {
        guard phase == .answering, current != nil, let context else { return done.fail(ChannelError.ioOnClosedChannel) }
        current?.bytes += bytes.readableBytes
        context.writeAndFlush(wrapOutboundOut(.body(.byteBuffer(bytes))), promise: done)
    }

    /// Everything of the answer was written. Its end lets the next request in, so it waits until the reader has taken
    /// most: otherwise a client that sends requests and reads no answers would fill the memory.
    func endAnswer() {
        guard phase == .answering, let current, let context else { return }
        // TLS keeps what is not flushed, and the channel does not know of it. A small answer goes out together with its
        // end.
        if current.bytes > Self.smallBytes || !context.channel.isWritable { context.flush() }
        if context.channel.isWritable { return writeEnd() }
        endsWhenWritable = true
    }

    private func writeEnd() {
        endsWhenWritable = false
        resetsAtEnd(false)
        forgetBody()
        guard let context, let current else { return }
        let own = NIOLoopBound((connection: self, answer: current), eventLoop: context.eventLoop)
        let done = context.eventLoop.makePromise(of: Void.self)
        done.futureResult.whenComplete { result in
            let (connection, answer) = own.value
            if case .success = result {
                connection.tell(answer, isWhole: true)
            } else {
                connection.tell(answer, isWhole: false)
            }
        }
        self.current = nil
        task = nil
        head = nil
        // The next request may arrive within the call.
        enter(current.closes ? .closing : .idle)
        context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: done)
        if current.closes { closeSoon() }
    }

    private func tell(_ answer: Outgoing, isWhole: Bool) {
        responder.ended(
            EndedAnswer(
                status: answer.response.status.code, note: answer.response.note, bytes: answer.bytes,
                began: answer.began,
                isWhole: isWhole))
    }

    /// A stream broke off, and its reader must not take it for the whole: there is no last chunk. A reset would discard
    /// what is still on its way, but HTTP/1.0 has no other sign.
    func breakOff() {
        guard phase == .answering, let current, head?.version.minor != 0 else { return abandon() }
        resetsAtEnd(false)
        tell(current, isWhole: false)
        (self.current, task) = (nil, nil)
        enter(.closing)
        closeSoon()
    }

    /// Resets the connection, and TLS says no goodbye.
    private func abandon() {
        guard let context else { return }
        resetsAtEnd(true)
        let tls = try? context.pipeline.syncOperations.context(handlerType: NIOSSLServerHandler.self)
        (tls ?? context).close(promise: nil)
    }

    private func resetsAtEnd(_ isSo: Bool) {
        guard isSo != isReset else { return }
        isReset = isSo
        let option = linger(l_onoff: isSo ? 1 : 0, l_linger: 0)
        _ = (context?.channel as? any SocketOptionProvider)?.setSoLinger(option)
    }

    /// Ends the connection after what was written. If it closed while bytes are still coming, the system would take the
    /// answer back: so the caller has some time to end it, from when the answer has gone out. `checkTimeouts` drops a
    /// reader that takes nothing.
    private func closeSoon() {
        guard let context else { return }
        let own = NIOLoopBound(self, eventLoop: context.eventLoop)
        let hasGone = context.eventLoop.makePromise(of: Void.self)
        hasGone.futureResult.whenComplete { _ in
            let timeouts = own.value.settings.timeouts
            own.eventLoop.scheduleTask(in: .milliseconds(Int64(timeouts.closingMilliseconds))) { own.value.close() }
        }
        context.close(mode: .output, promise: hasGone)
    }

    // MARK: Time

    private func enter(_ phase: Phase) {
        self.phase = phase
        since = .now()
        progress = ReaderProgress()
        if isReadHeld, let context { read(context: context) }
    }

    private func arm() {
        guard let context else { return }
        let own = NIOLoopBound(self, eventLoop: context.eventLoop)
        tick = context.eventLoop.scheduleTask(in: .milliseconds(settings.timeouts.tickMilliseconds)) {
            own.value.checkTimeouts()
        }
    }

    /// Ends what takes too long.
    private func checkTimeouts() {
        guard let context else { return }
        let silent = MonotonicTime.now().milliseconds(since: since)
        let latest = ReaderProgress(of: context.channel)
        if latest.waitingBytes > 0 {
            // The reader has time as long as it takes something.
            if latest != progress {
                since = .now()
            } else if silent > Double(settings.timeouts.stallMilliseconds) {
                return abandon()
            }
            progress = latest
            return arm()
        }
        switch phase {
        case .idle:
            let most = headCame != nil ? settings.timeouts.idleMilliseconds : settings.timeouts.requestMilliseconds
            if silent > Double(most) { return close() }
        case .receiving:
            let waited = incoming?.milliseconds ?? silent
            if waited > Double(settings.timeouts.requestMilliseconds) { refuse(.tooSlow) }
        case .answering, .closing: break
        }
        arm()
    }

    private func close() { context?.close(promise: nil) }
}
