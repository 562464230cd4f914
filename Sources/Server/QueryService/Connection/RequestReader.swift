import Access
import Core
import Gate
import Reads
import Wire

/// Splits the incoming bytes of one connection into frames, decodes them, and passes the requests on.
final class RequestReader {
    private let worker: LoopWorker
    // Nothing calls back while these change, so exclusivity is not checked for each request.
    @exclusivity(unchecked) private var splitter: FrameSplitter = FrameSplitter(
        frameBytesMax: Limits.greetingFrameBytes)
    /// The start of an incomplete frame.
    @exclusivity(unchecked) private var inbound: [UInt8] = []
    /// GETs and lookups that were decoded and not passed on yet.
    @exclusivity(unchecked) private var gathered: GetBatch.Gathered = GetBatch.Gathered()

    init(worker: LoopWorker) { self.worker = worker }

    /// Bytes of the incomplete frame.
    var pendingBytes: Int { inbound.count }

    func shrink() { if inbound.isEmpty { inbound = [] } }
    func close() { (inbound, gathered) = ([], GetBatch.Gathered()) }

    /// Takes the bytes of one read of the socket. Returns whether they completed a frame.
    func read(_ bytes: RawSpan, of connection: ClientConnection) -> Bool {
        let used: Int
        if inbound.isEmpty {
            used = takeFrames(bytes, connection)
            if connection.isOpen, used < bytes.byteCount {
                bytes.extracting(used...).withUnsafeBytes { inbound.append(contentsOf: $0) }
            }
        } else {
            var all = inbound
            inbound = []
            bytes.withUnsafeBytes { all.append(contentsOf: $0) }
            used = takeFrames(all.span.bytes, connection)
            all.removeSubrange(..<used)
            if connection.isOpen, !all.isEmpty || all.capacity <= Limits.receivedBytesFree { inbound = all }
        }
        return used > 0
    }

    /// Takes every whole frame. Returns their bytes.
    private func takeFrames(_ bytes: RawSpan, _ connection: ClientConnection) -> Int {
        while connection.isOpen {
            do throws(FrameError) {
                guard let frame = try splitter.next(in: bytes) else { break }
                take(frame.header, ByteReader(bytes.extracting(frame.body)), connection)
            } catch { connection.violated(error.code) }
        }
        guard connection.isOpen else { return bytes.byteCount }
        submitGathered(to: connection)
        let used = splitter.offset
        splitter.discardedConsumedBytes()
        return used
    }

    private func take(_ header: FrameHeader, _ body: consuming ByteReader, _ connection: ClientConnection) {
        guard let opcode = connection.accept(header, copy body) else { return }
        // A scan decodes its context itself, and lookups are too many to decode it twice.
        if opcode != .scan, let context = RequestContext(of: opcode, in: body) {
            connection.identity.setContext(context, on: header.stream)
        }
        do throws(DecodingError) { try decode(opcode, header, &body, connection) } catch {
            // These are no requests. The request on a credit's stream may still wait for its turn, and must end there.
            if opcode == .hello || opcode == .ping || opcode == .scanCredit { return connection.violated(.badBody) }
            connection.fail(header.stream, WireError(.badBody))
        }
    }

    private func decode(
        _ opcode: Opcode, _ header: FrameHeader, _ body: inout ByteReader, _ connection: ClientConnection
    ) throws(DecodingError) {
        let stream: UInt32 = header.stream
        switch opcode {
        case .hello: if let bytesMax = connection.greet(try Hello(from: &body)) { splitter.frameBytesMax = bytesMax }
        case .ping: connection.announce(.pong(Pong(number: try Ping(from: &body).number)))
        case .cancel: connection.cancel(stream)
        case .scanCredit: connection.continueScan(stream, granting: Int(try ScanCredit(from: &body).batches))
        case .bind:
            connection.submit(Request(stream: stream, caller: .none, body: .bind(try Bind(from: &body))))
        case .openSession: connection.submit(try OpenSession(from: &body).handle, stream, .openSession)
        case .describe:
            let message = try Describe(from: &body)
            connection.submit(message.preamble.handle, stream, .describe(message))
        case .get:
            let head = try RequestHead(of: &body)
            gather(head, try body.readSpan16(max: Limits.recordKeyBytes), stream, connection)
        case .multiGet:
            let message = try MultiGetBody(of: &body)
            connection.submit(message.head.handle, stream, .multiGet(message))
        case .match:
            let message = try Match(from: &body)
            connection.submit(message.preamble.handle, stream, .match(message))
        case .count:
            let message = try Count(from: &body, features: connection.features)
            connection.submit(message.preamble.handle, stream, .count(message))
        case .scan: takeScan(header, body, connection)
        case .watch:
            let watch = WatchState(try Watch(from: &body), now: worker.loop.settings.clock())
            connection.submit(watch.message.preamble.handle, stream, .watch(watch, isBrief: true))
        case .steward:
            guard body.remaining <= Limits.stewardRequestBytes else {
                return connection.fail(
                    stream,
                    WireError(.tooLarge, detail: "a steward's request has at most \(Limits.stewardRequestBytes) bytes"))
            }
            let message = try StewardRequest(from: &body)
            guard let method = StewardMethod(rawValue: message.method) else {
                return connection.fail(stream, WireError(.unsupported))
            }
            connection.submit(
                message.handle, stream,
                .steward(StewardCall(method: method, body: message.body, endUser: message.endUser)))
        case .load:
            let message = try LoadRequest(from: &body)
            connection.submit(message.preamble.handle, stream, .load(message))
        case .put, .update, .delete, .batch:
            let bytes: RawSpan = try body.readSpan(body.remaining)
            if bytes.byteCount > Limits.lightRequestBytes {
                try worker.largeWrites.add(opcode, stream: stream, body: bytes, from: connection)
            } else {
                try worker.writes.begin(opcode, stream: stream, body: bytes, from: connection)
            }
        default: connection.fail(stream, WireError(.unknownOpcode))
        }
    }

    /// GETs of one read of the socket wait together.
    private func gather(_ head: RequestHead, _ key: RawSpan, _ stream: UInt32, _ connection: ClientConnection) {
        guard let caller = connection.caller(head.handle, on: stream) else { return }
        if !gathered.takes(head.consistency) { submitGathered(to: connection) }
        gathered.append(
            stream: stream, caller: caller, dataset: head.dataset, fields: head.fields, key: key, head.consistency)
    }

    /// A prepared lookup waits with the GETs. Any other scan is a request of its own.
    private func takeScan(_ header: FrameHeader, _ body: ByteReader, _ connection: ClientConnection) {
        var reader: ByteReader = body
        let (stream, isDownload) = (header.stream, header.flags & FrameHeader.download != 0)
        guard let message = try? Scan(from: &reader, features: connection.features) else {
            connection.tracer.begin(.scan, on: stream, body: body)
            return connection.fail(stream, WireError(.badBody))
        }
        if !message.preamble.context.isEmpty { connection.identity.setContext(message.preamble.context, on: stream) }
        let (dataset, consistency) = (message.preamble.dataset, message.preamble.consistency)
        guard message.mayBePrepared, let caller = connection.identity.caller(message.preamble.handle),
            let principal = connection.identity.boundPrincipal(of: caller),
            let plan: AccessPlan = worker.loop.plans.keptPlan(principal: principal, dataset: dataset),
            let bound = plan.lookup(for: message.selection.filter)
        else {
            connection.tracer.begin(.scan, on: stream, body: body)
            return connection.beginScan(message, on: stream, isDownload: isDownload)
        }
        if !gathered.takes(consistency) { submitGathered(to: connection) }
        gathered.append(
            stream: stream, caller: caller, dataset: dataset, fields: message.preamble.fields,
            lookup: GetBatch.Lookup(bound, of: message, isDownload: isDownload), consistency)
    }

    private func submitGathered(to connection: ClientConnection) {
        guard !gathered.isEmpty else { return }
        var batch = gathered.following
        swap(&batch, &gathered)
        connection.submit(Request(stream: 0, caller: .none, body: .gets(GetBatch(batch))))
    }
}
