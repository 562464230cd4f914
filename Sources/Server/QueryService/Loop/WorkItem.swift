import Core
import Reads
import Store

/// A request and its connection.
struct WorkItem {
    let connection: ClientConnection
    let request: Request

    /// Notes what the request does from now on.
    @inline(__always)
    func enter(_ phase: Stopwatch.Phase, at now: MonotonicTime) {
        guard request.stream != 0 else { return request.stopwatch.enter(phase, at: now) }
        connection.tracer.enter(phase, on: request.stream, at: now)
    }

    /// Its connection is full, of answers that wait for the client or else for the disclosure log.
    func awaitRoom(isForClient: Bool) {
        // The latency of GETs must not begin with such a wait.
        if isForClient, request.stream == 0, request.stopwatch.began.nanoseconds == 0 { return }
        enter(isForClient ? .idle : .sync, at: .now())
    }

    /// Takes the stream of each GET that is left, for `end` to end it. Another request has none.
    func endGets(_ end: (UInt32) -> Void) {
        guard case let .gets(batch) = request.body else { return }
        enter(.idle, at: .now())
        connection.tracer.beginGets(request)
        while let get = batch.takeNext() { end(get.stream) }
        connection.tracer.endGets()
    }

    /// Adds a step's reading to the trace of the request on this stream.
    func trace(_ search: borrowing QueryPlan, on stream: UInt32) {
        let (effort, scanned) = (search.effort, search.scanned)
        connection.tracer.update(stream) {
            $0.examined += effort.records + scanned
            $0.index = effort.index ?? $0.index
        }
    }

    /// Drops it, since its connection has ended.
    func abandon() { endGets { connection.tracer.abandon($0) } }
}
