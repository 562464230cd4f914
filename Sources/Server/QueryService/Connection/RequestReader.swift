import Core
import Reads
import TLSServer
import Wire

/// From a frame's body to the worker: what is asked, whether there is room for it, and when the worker gets it.
extension ClientConnection {
    /// Decodes the body and passes the request on.
    func take(_ opcode: Opcode, _ stream: UInt32, flags: UInt16, _ body: inout ByteReader) throws(DecodingError) {
        switch opcode {
        case .hello: greet(try Hello(from: &body))
        case .ping: write(Pong(number: try Ping(from: &body).number), on: 0)
        case .cancel: cancel(stream)
        case .scanCredit: grant(try ScanCredit(from: &body).batches, on: stream)
        case .bind:
            submit(Request(stream: stream, caller: .none, body: .bind(try Bind(from: &body))))
        case .openSession: submit(try OpenSession(from: &body).handle, stream, .openSession)
        case .describe:
            let message = try Describe(from: &body)
            submit(message.preamble.handle, stream, .describe(message))
        case .get:
            let head = try RequestHead(of: &body)
            gather(head, try body.readSpan16(max: Limits.recordKeyBytes), stream)
        case .multiGet:
            let message = try MultiGetBody(of: &body)
            submit(message.head.handle, stream, .multiGet(message))
        case .count:
            let message = try Count(from: &body, features: state.features)
            submit(message.preamble.handle, stream, .count(message))
        case .scan:
            let message = try Scan(from: &body, features: state.features)
            if let caller = caller(message.preamble.handle) {
                scans[stream] = ScanState(message: message, caller: caller, isDownload: flags & FrameHeader.download != 0)
            }
            submit(message.preamble.handle, stream, expectsLookups && message.mayBeLookup ? .lookup(message) : .scan(message))
        case .watch:
            let watch = WatchState(try Watch(from: &body), now: worker.settings.clock())
            submit(watch.message.preamble.handle, stream, .watch(watch, isBrief: true))
        case .steward:
            guard body.remaining <= Limits.stewardRequestBytes else {
                return fail(stream, WireError(.tooLarge, detail: "a steward's request has at most \(Limits.stewardRequestBytes) bytes"))
            }
            let message = try StewardRequest(from: &body)
            guard let method = StewardMethod(rawValue: message.method) else { return fail(stream, WireError(.unsupported)) }
            submit(message.handle, stream, .steward(StewardCall(method: method, body: message.body, endUser: message.endUser)))
        case .put, .update, .delete, .batch:
            if body.remaining > Limits.lightRequestBytes, worker.mustHoldLargeWrite(of: body.remaining) {
                worker.hold(opcode, stream: stream, body: try body.readSpan(body.remaining), from: self)
            } else {
                try begin(opcode, stream, try body.readSpan(body.remaining))
            }
        default: fail(stream, WireError(.unknownOpcode))
        }
    }

    /// A write.
    private func begin(_ opcode: Opcode, _ stream: UInt32, _ body: RawSpan) throws(DecodingError) {
        let write = try WriteBody(opcode: opcode, in: body)
        guard let caller = caller(write.handle) else { return fail(stream, WireError(.unknownHandle)) }
        guard !worker.submit(write, stream: stream, caller: caller, from: self) else { return }
        submit(Request(stream: stream, caller: caller, body: .write(WaitingWrite(opcode: opcode, body: body.withUnsafeBytes { [UInt8]($0) }))))
    }

    /// A write that has waited for its turn.
    func beginHeld(_ write: LargeWrites.Held) {
        guard isOpen, isUnderWay(write.stream) else { return }
        if isCancelled(write.stream) {
            fail(write.stream, WireError(.cancelled))
        } else {
            do throws(DecodingError) { try begin(write.opcode, write.stream, write.body.span.bytes) } catch { fail(write.stream, WireError(.badBody)) }
        }
        flushSoon()
    }

    /// GETs of one read of the socket wait together.
    private func gather(_ head: RequestHead, _ key: RawSpan, _ stream: UInt32) {
        guard let caller = caller(head.handle) else { return fail(stream, WireError(.unknownHandle)) }
        if !gathered.takes(head.consistency) { submitGathered() }
        gathered.append(stream: stream, caller: caller, dataset: head.dataset, fields: head.fields, key: key, head.consistency)
    }

    func submitGathered() {
        guard !gathered.isEmpty else { return }
        var batch = gathered.following
        swap(&batch, &gathered)
        submit(Request(stream: 0, caller: .none, body: .gets(GetBatch(batch))))
    }

    private func submit(_ handle: UInt32, _ stream: UInt32, _ body: Request.Body) {
        guard let caller = caller(handle) else { return fail(stream, WireError(.unknownHandle)) }
        submit(Request(stream: stream, caller: caller, body: body))
    }

    // MARK: Scans

    /// A scan that waits for credit and a WATCH that waits end here; anything else when its turn comes, or with its answer if it cannot be stopped any more.
    private func cancel(_ stream: UInt32) {
        if let scan = scans[stream], !scan.isStepping { return fail(stream, WireError(.cancelled)) }
        if watches[stream]?.watch.waitsBy != nil { return fail(stream, WireError(.cancelled)) }
        cancelled.insert(stream)
    }

    func isCancelled(_ stream: UInt32) -> Bool { !cancelled.isEmpty && cancelled.contains(stream) }

    private func grant(_ batches: UInt16, on stream: UInt32) {
        guard scans[stream] != nil else { return }
        scans[stream]?.credit += Int(batches)
        continueScan(stream)
    }

    /// Asks for the scan's next batch if there is credit.
    func continueScan(_ stream: UInt32) {
        guard let scan = scans[stream], !scan.isStepping else { return }
        guard scan.credit > 0 else {
            if state.phase == .draining { fail(stream, WireError(state.drainReason)) }
            return
        }
        scans[stream]?.isStepping = true
        scans[stream]?.askedAt = .now()
        submit(
            Request(
                stream: stream, caller: scan.caller, body: .scanStep(isPartial: false, scan.message.preamble.consistency),
                mustBeNewest: scan.mustBeNewest))
    }

    // MARK: Requests on their way to the worker

    /// So many bytes wait to be written that no more answers are made.
    var isFull: Bool { !socket.isWritable || out.count &+ held.bytes >= outgoingBytesMax || !isOpen }

    func submit(_ request: Request) {
        if !request.isLong, queue.isWithoutShort, !isFull { return worker.submit(request, from: self) }
        queue.add(request)
        giveToWorker()
    }

    func giveToWorker() {
        guard isOpen, !queue.isEmpty else { return }
        while !isFull, let request = queue.next() { worker.submit(request, from: self) }
    }

    /// The worker is done with this request, or with a step of it.
    func done(_ request: Request) { queue.done(request) }

    /// The worker found the connection full.
    func putBack(_ request: Request) { if isOpen { queue.putBack(request) } }
}
