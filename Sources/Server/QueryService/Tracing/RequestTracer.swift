import Core
import Gate
import Reads
import Records
import TLSServer
import Transport
import Wire

/// Times the requests of one connection, and reports those that were slow or refused.
///
/// GETs and lookups that came together share the stopwatch of their `Request`. One gets a trace only when it is late, refused or held
/// for the disclosure log, so the others cost nothing here.
struct RequestTracer {
    private let loop: LoopContext
    private let identity: ClientIdentity
    private let slowNanoseconds: UInt64
    private var traces: StreamTable<RequestTrace> = StreamTable()
    /// The requests whose answers wait for the disclosure log, by ascending ticket.
    private var held: [(ticket: UInt64, request: NotableRequest)] = []
    /// By stream, the ticket of a scan's last batch, while that is held and the scan has no credit.
    private var heldScans: [UInt32: UInt64] = [:]

    /// The GETs that are being answered.
    private var gets: Request?
    private var areGetsLate: Bool = false
    /// What the lookup among them that was taken last has read.
    var lookup: (examined: Int, index: UInt32?) = (0, nil)
    /// Like `reason`, of the request that ends next.
    private var error: UInt16 = 0
    private var reason: String = ""

    /// Clients cause these themselves, or handle them unnoticed.
    private static let routineErrors: [UInt16] =
        [ErrorCode.cancelled, .unknownHandle, .goingAway].map(\.rawValue) + [WireError.catalogueChanged.number]
    private static let closed: String = "the connection ended before the answer"

    init(_ loop: LoopContext, _ identity: ClientIdentity) {
        (self.loop, self.identity) = (loop, identity)
        slowNanoseconds = UInt64(loop.settings.slowMilliseconds) * 1_000_000
    }

    // MARK: Requests in flight

    /// Begins a trace, unless the frame is no request.
    @inline(never)
    mutating func begin(_ opcode: Opcode, on stream: UInt32, body: ByteReader) {
        guard let operation = RequestMetrics.Operation(opcode) else { return }
        var trace = newTrace(operation, body)
        trace.stopwatch.enter(.queue, at: .now())
        traces[stream] = trace
    }

    private func newTrace(_ operation: RequestMetrics.Operation, _ body: ByteReader) -> RequestTrace {
        var trace = RequestTrace(operation: operation)
        var body = body
        if operation != .bind, let handle = try? body.readUInt32() {
            trace.caller = identity.caller(handle) ?? .none
            if operation != .steward { trace.dataset = DatasetID((try? body.readUInt32()) ?? 0) }
        }
        return trace
    }

    /// Changes the stream's trace, if it has one.
    @inline(__always)
    mutating func update(_ stream: UInt32, _ change: (inout RequestTrace) -> Void) { traces.update(stream, change) }

    mutating func enter(_ phase: Stopwatch.Phase, on stream: UInt32, at now: MonotonicTime = .now()) {
        update(stream) { $0.stopwatch.enter(phase, at: now) }
    }

    /// A client cannot grant credit for a batch that it has not got.
    mutating func awaitCredit(_ stream: UInt32, heldUntil ticket: UInt64) {
        enter(ticket == 0 ? .idle : .sync, on: stream)
        heldScans[stream] = ticket == 0 ? nil : ticket
    }

    /// Until `endGets`, a GET that ends is the one that was last taken from this request.
    @inline(__always)
    mutating func beginGets(_ request: Request) {
        (gets, areGetsLate, lookup) = (request, request.stopwatch.nanoseconds >= slowNanoseconds, (0, nil))
    }

    @inline(__always)
    mutating func endGets() { (gets, areGetsLate) = (nil, false) }

    /// Gives the lookup that was taken last a trace of its own, since it becomes a scan.
    mutating func separateLookup(on stream: UInt32) { traces[stream] = traceInBatch() }

    // MARK: Ends

    /// Whether the GET that ends now is notable.
    var notesGet: Bool { areGetsLate || error != 0 }

    /// Notes that the request which ends next is refused.
    mutating func refuse(_ number: UInt16, because reason: String) { (error, self.reason) = (number, reason) }

    /// The reason for the refusal of a request that names a field which its caller does not see.
    static func reason(hiding field: FieldDefinition) -> String { "the caller may not see the field \(field.name)" }

    /// Reports a request that was not accepted.
    func reject(_ operation: RequestMetrics.Operation, _ body: ByteReader, with error: WireError) {
        report(
            NotableRequest(trace: newTrace(operation, body), caseNumber: "", error: error.number, reason: error.english)
        )
    }

    /// Reports that the node closes the connection, as a refused BIND of its certificate.
    func rejectConnection(with error: WireError) {
        guard identity.certificate != nil else { return }
        let reason = error.detail.isEmpty ? error.english : error.detail
        report(
            NotableRequest(trace: RequestTrace(operation: .bind), caseNumber: "", error: error.number, reason: reason))
    }

    /// Ends a request, and returns the nanoseconds that it has taken.
    ///
    /// - Parameter ticket: what its answer waits for, or 0.
    @inline(never) @discardableResult
    mutating func end(_ stream: UInt32, context: RequestContext?, heldUntil ticket: UInt64 = 0) -> UInt64 {
        let trace = take(stream)
        let error = exchange(&self.error, with: 0)
        if ticket != 0 || error != 0 || trace.stopwatch.nanoseconds >= slowNanoseconds {
            let request = NotableRequest(
                trace: trace, caseNumber: context?.caseNumber ?? "", error: error, reason: error == 0 ? "" : reason)
            if ticket != 0 { held.append((ticket, request)) } else { report(request) }
        }
        return trace.stopwatch.nanoseconds
    }

    /// Removes the stream's trace. Any further time counts as `sync`.
    private mutating func take(_ stream: UInt32) -> RequestTrace {
        if var trace = traces.remove(stream) {
            if !heldScans.isEmpty { heldScans[stream] = nil }
            trace.stopwatch.enter(.sync, at: .now())
            return trace
        }
        var trace: RequestTrace = traceInBatch()
        trace.stopwatch.enter(.sync, at: trace.stopwatch.began)
        return trace
    }

    /// The trace of the GET or lookup that was taken last.
    private func traceInBatch() -> RequestTrace {
        guard let gets, case let .gets(batch) = gets.body, let get = batch.lastTaken else {
            return RequestTrace(operation: .get)
        }
        var trace = RequestTrace(
            operation: get.isLookup ? .scan : .get, dataset: get.dataset, caller: get.caller, stopwatch: gets.stopwatch)
        if get.isLookup { (trace.examined, trace.index) = lookup }
        return trace
    }

    /// Ends the wait of the answers whose lines are durable.
    mutating func release(through ticket: UInt64) {
        let now = MonotonicTime.now()
        var count = 0
        while count < held.count, held[count].ticket <= ticket {
            held[count].request.trace.stopwatch.enter(.idle, at: now)
            if isNotable(held[count].request) { report(held[count].request) }
            count += 1
        }
        held.removeFirst(count)
        for (stream, last) in heldScans where last <= ticket {
            heldScans[stream] = nil
            update(stream) { if $0.stopwatch.phase == .sync { $0.stopwatch.enter(.idle, at: now) } }
        }
    }

    /// Ends a request whose connection has ended.
    mutating func abandon(_ stream: UInt32) {
        refuse(ErrorCode.cancelled.rawValue, because: Self.closed)
        end(stream, context: identity.removeContext(on: stream))
    }

    /// Ends all requests but the GETs, which the worker still has, and notes a certificate that TLS has refused.
    mutating func close(after refusal: TLSSocket.Refusal?) {
        if let refusal { note(refusal) }
        for stream in traces.entries.map(\.stream).sorted() { abandon(stream) }
        for index in held.indices where held[index].request.error == 0 {
            (held[index].request.error, held[index].request.reason) = (ErrorCode.cancelled.rawValue, Self.closed)
        }
        release(through: .max)
    }

    private func note(_ refusal: TLSSocket.Refusal) {
        var request = NotableRequest(
            trace: RequestTrace(operation: .bind), caseNumber: "", error: ErrorCode.unauthenticated.rawValue,
            reason: "the certificate is not of a trusted authority", certificate: identity.holder, isOfHandshake: true)
        if case .outOfDate(let der) = refusal, let peer = TLSPeer(certificate: der) {
            let isEarly = peer.notBefore > loop.settings.wallClock() / 1_000
            request.reason = isEarly ? "the certificate is not valid yet" : "the certificate has expired"
            request.certificate = "\(peer.name.agency)/\(peer.name.system)"
        }
        loop.settings.noteRequest(request)
    }

    /// Frees the tables. No request may be in flight.
    mutating func shrink() {
        traces = StreamTable()
        if held.isEmpty { held = [] }
    }

    @inline(__always)
    private func isNotable(_ request: borrowing NotableRequest) -> Bool {
        if request.trace.stopwatch.nanoseconds >= slowNanoseconds { return true }
        let error = request.error
        return error != 0 && !Self.routineErrors.contains(error)
    }

    private func report(_ request: NotableRequest) {
        guard isNotable(request) else { return }
        var request = request
        let caller = request.trace.caller
        request.principal = caller == .none ? request.trace.signedPrincipal : identity.boundPrincipal(of: caller)
        request.certificate = identity.holder
        let signed = identity.signedContext(of: caller.principal == nil ? caller.handle : nil).caseNumber
        if !signed.isEmpty { request.caseNumber = signed }
        loop.settings.noteRequest(request)
    }
}
