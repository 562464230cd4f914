import Core
import NIOCore
import NIOHTTP1
import ServerSockets

/// A connection's requests and answers, one after the other. Used on its event loop only.
///
/// NIO's decoder before it takes bytes apart, and refuses what is no HTTP. The socket is read while a request is
/// answered, since to stop and to go on would be two system calls. That ends when a second request really comes.
/// Kho has no request parser or sockets of its own, because they would add some 600 lines at the most exposed port.
final class HTTPConnection: ChannelDuplexHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundIn = Never

    private let responder: any Responder
    private let settings: PortSettings
    private let executor: LoopExecutor
    private var context: ChannelHandlerContext?
    private var output: AnswerOutput?
    private var phase = Phase.idle
    /// When the phase began; when the reader last took something.
    private var since = MonotonicTime.now()
    /// When the head of the latest request came; nil before the first.
    private var headCame: MonotonicTime?
    private var head: HTTPRequestHead?
    /// NIO's parser reads nothing after a request for another protocol, such as Java's client makes of its first ones.
    private var isLastRead: Bool = false
    /// The request has come whole, and its answer has not ended. What comes meanwhile waits in `pipelined`.
    private var owesAnswer: Bool = false
    private var pipelined: CircularBuffer<Result<HTTPServerRequestPart, HTTPParserError>> = .init(initialCapacity: 0)
    private var isTakingPipelined: Bool = false
    private var body = ByteBuffer()
    /// The body, if it is taken while it comes.
    private var incoming: IncomingBody?
    /// The channel would read on, and nobody wants more yet.
    private var isReadHeld = false
    /// Bytes of the body, or of the answer, that count in `settings.bodies`.
    private var counted = 0
    /// The bytes that were dropped since the sender last made progress; nil unless the answer `lingers`.
    private var dropped: Int?
    private var task: Task<Void, Never>?
    /// The answer that goes out.
    private var current: Outgoing?
    /// Whether the whole answer is written, and ends when the reader has taken most of it.
    private var endsWhenWritable = false
    private var tick: Scheduled<Void>?
    private var progress = ReaderProgress()

    init(responder: any Responder, settings: PortSettings, decoder: ChannelHandlerContext) {
        output = AnswerOutput(decoder: decoder)
        executor = LoopExecutor(decoder.eventLoop)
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
        output = nil
        pipelined.removeAll()
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        // At a stop, any other connection ends with its answer, or has its time to close.
        if event is ChannelShouldQuiesceEvent, phase == .idle || phase == .closing && dropped != nil { close() }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if owesAnswer, let error = error as? HTTPParserError { return pipelined.append(.failure(error)) }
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
        let part = unwrapInboundIn(data)
        if owesAnswer || !pipelined.isEmpty { pipelined.append(.success(part)) } else { take(part) }
    }

    /// The channel asks for more whenever it has handed on what there was.
    func read(context: ChannelHandlerContext) {
        isReadHeld =
            !pipelined.isEmpty || owesAnswer && isLastRead || phase == .receiving && incoming?.isAwaited == false
        if !isReadHeld { context.read() }
    }

    // MARK: Requests

    /// A request that is refused at once ends within this call, and must not recurse into it.
    private func takePipelined() {
        guard !isTakingPipelined, let context else { return }
        isTakingPipelined = true
        while !owesAnswer, let next = pipelined.popFirst() {
            switch next {
            case let .success(part): take(part)
            case let .failure(error): if phase != .closing { errorCaught(context: context, error: error) }
            }
        }
        isTakingPipelined = false
        if isReadHeld { read(context: context) }
    }

    private func take(_ part: HTTPServerRequestPart) {
        switch part {
        case let .head(head): received(head)
        case var .body(part):
            guard phase == .receiving else { return drop(part.readableBytes) }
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
            owesAnswer = true
            enter(.answering)
            if incoming == nil { answer() } else { incoming?.finish(.success(())) }
        }
    }

    private func drop(_ bytes: Int) {
        guard let sum = dropped.map({ $0 + bytes }) else { return }
        if sum >= Limits.webStepBytes { since = .now() }
        dropped = sum % Limits.webStepBytes
    }

    private func received(_ head: HTTPRequestHead) {
        guard phase == .idle else { return }
        enter(.receiving)
        headCame = since
        var head = head
        head.uri = responder.repaired(head.uri)
        self.head = head
        isLastRead = head.method == .CONNECT || head.headers.contains(name: "Upgrade")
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
        guard head?.headers.first(name: "expect")?.equalsIgnoringCase("100-continue") == true else { return }
        output?.send(ResponseEncoder.goOn)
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
        task = Task(executorPreference: responder.isShort(request) ? executor : nil) { [responder, request] in
            let response = await responder.respond(to: request)
            own.eventLoop.execute { own.value.write(response) }
            guard case let .stream(body) = response.body, request.method != .HEAD else { return }
            let writer = BodyWriter(connection: own)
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
        if isEarly, response.lingers { dropped = 0 }
        let note = response.note.traced(by: head)
        guard let output else { return responder.ended(.abandoned(note, began: since)) }
        guard phase == .answering else { return }
        forgetBody()
        if case let .bytes(bytes) = response.body, bytes.readableBytes > Self.smallBytes {
            guard settings.bodies.add(bytes.readableBytes) else { return refuse(.overBudget) }
            counted = bytes.readableBytes
        }
        let encoder = ResponseEncoder(response, to: head, mustClose: isEarly || isLastRead || settings.isStopping)
        var answer = Outgoing(
            status: response.status.code, note: note, permit: response.permit, began: since, encoder: encoder)
        since = .now()
        switch response.body {
        case let .bytes(bytes) where encoder.hasBody && bytes.readableBytes > Self.smallBytes:
            answer.bytes = bytes.readableBytes
            output.write(encoder.head(of: response, reserving: 0))
            output.write(bytes)
        case let .bytes(bytes) where encoder.hasBody:
            answer.bytes = bytes.readableBytes
            answer.tail = encoder.head(of: response, reserving: answer.bytes)
            answer.tail.writeImmutableBuffer(bytes)
        case .stream where encoder.hasBody:
            if encoder.isChunked { answer.tail = ResponseEncoder.lastChunk }
            current = answer
            // HTTP/1.0 has no last chunk: whatever ends this program before the answer's end has to reset the
            // connection.
            self.output?.resetsAtEnd(true)
            return output.send(encoder.head(of: response, reserving: 0))
        case .bytes, .stream: answer.tail = encoder.head(of: response, reserving: 0)
        }
        current = answer
        endAnswer()
    }

    /// Writes a piece of a stream. `done` succeeds when the connection has taken it.
    func write(_ bytes: ByteBuffer, done: EventLoopPromise<Void>) {
        guard phase == .answering, current != nil, let output else { return done.fail(ChannelError.ioOnClosedChannel) }
        current?.bytes += bytes.readableBytes
        guard current?.encoder.isChunked == true else { return output.send(bytes, done: done) }
        output.write(ResponseEncoder.chunkHead(bytes.readableBytes))
        output.write(bytes)
        output.send(ResponseEncoder.lineEnd, done: done)
    }

    /// Everything of the answer was written. Its end lets the next request in, so it waits until the reader has taken
    /// most: otherwise a client that sends requests and reads no answers would fill the memory.
    func endAnswer() {
        guard phase == .answering, let current, let context else { return }
        // TLS keeps what is not flushed, and the channel does not know of it.
        if current.bytes > Self.smallBytes || !context.channel.isWritable { context.flush() }
        if context.channel.isWritable { return writeEnd() }
        endsWhenWritable = true
    }

    private func writeEnd() {
        endsWhenWritable = false
        output?.resetsAtEnd(false)
        forgetBody()
        guard let output, let answer = current.take() else { return }
        let closesAtOnce = settings.isStopping && owesAnswer
        let done = output.context.eventLoop.makePromise(of: Void.self)
        done.futureResult.assumeIsolatedUnsafeUnchecked().whenComplete { [self] result in
            if case .success = result { tell(answer, isWhole: true) } else { tell(answer, isWhole: false) }
            if closesAtOnce { close() }
        }
        output.send(answer.tail, done: done)
        endRequest(closes: answer.encoder.closes || closesAtOnce)
    }

    private func endRequest(closes: Bool) {
        guard let output else { return }
        task = nil
        head = nil
        owesAnswer = false
        enter(closes ? .closing : .idle)
        let time = dropped == nil ? settings.timeouts.closingMilliseconds : Limits.webLingerMilliseconds
        if closes { output.close(afterMilliseconds: time) }
        takePipelined()
    }

    private func tell(_ answer: Outgoing, isWhole: Bool) {
        responder.ended(
            EndedAnswer(
                status: answer.status, note: answer.note, bytes: answer.bytes, began: answer.began, isWhole: isWhole))
    }

    /// A stream broke off, and its reader must not take it for the whole: there is no last chunk. A reset would discard
    /// what is still on its way, but HTTP/1.0 has no other sign.
    func breakOff() {
        guard let output else { return }
        guard phase == .answering, head?.version.minor != 0, let answer = current.take() else {
            return output.abandon()
        }
        self.output?.resetsAtEnd(false)
        tell(answer, isWhole: false)
        endRequest(closes: true)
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
        guard let context, let output else { return }
        let silent = MonotonicTime.now().milliseconds(since: since)
        let latest = ReaderProgress(of: context.channel)
        if latest.waitingBytes > 0 {
            // The reader has time as long as it takes something.
            if latest != progress {
                since = .now()
            } else if silent > Double(settings.timeouts.stallMilliseconds) {
                return output.abandon()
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
        case .closing: if dropped != nil, silent > Double(settings.timeouts.requestMilliseconds) { return close() }
        case .answering: break
        }
        arm()
    }

    private func close() { context?.close(promise: nil) }
}
