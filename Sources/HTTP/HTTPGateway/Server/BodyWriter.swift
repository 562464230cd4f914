import NIOCore
import Synchronization

/// Writes the pieces of an answer that is streamed. Holds its caller up until the connection has taken the piece before
/// the last, so that a slow reader costs two pieces of memory.
package final class BodyWriter: Sendable {
    private let connection: NIOLoopBound<HTTPConnection>
    private let last = Mutex<EventLoopFuture<Void>?>(nil)

    init(connection: NIOLoopBound<HTTPConnection>) { self.connection = connection }

    /// Writes one piece. Throws if the connection has ended. One task at a time.
    package func write(_ bytes: [UInt8]) async throws {
        guard !bytes.isEmpty else { return }
        let loop = connection.eventLoop
        let done = loop.makePromise(of: Void.self)
        let buffer = ByteBuffer(bytes: bytes)
        loop.execute { [connection] in connection.value.write(buffer, done: done) }
        let before = last.withLock { last in
            let before = last
            last = done.futureResult
            return before
        }
        try await before?.get()
        try Task.checkCancellation()
    }

    func finish() async throws {
        try await last.withLock { $0 }?.get()
        connection.eventLoop.execute { [connection] in connection.value.endAnswer() }
    }

    /// Ends the answer as an incomplete one, after what was written.
    func breakOff() async {
        try? await last.withLock { $0 }?.get()
        connection.eventLoop.execute { [connection] in connection.value.breakOff() }
    }
}
