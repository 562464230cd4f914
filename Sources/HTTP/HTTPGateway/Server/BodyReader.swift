import Core
import NIOCore

/// Gives the pieces of a request's body as they come. The connection is read only while somebody waits for the next
/// piece: nothing is taken from the sender before it is wanted, and a body costs what one read of the socket gives.
package final class BodyReader: Sendable {
    private let connection: NIOLoopBound<HTTPConnection>

    init(connection: NIOLoopBound<HTTPConnection>) { self.connection = connection }

    /// The next piece; nil at the end. Throws if the sender is too slow, has gone, or breaks the rules of HTTP. One
    /// task at a time.
    package func next() async throws(Problem) -> ByteBuffer? {
        let piece = connection.eventLoop.makePromise(of: ByteBuffer?.self)
        connection.eventLoop.execute { [connection] in connection.value.read(into: piece) }
        do { return try await piece.futureResult.get() } catch { throw error as? Problem ?? Problem(.cancelled) }
    }
}

/// A body of which pieces wait for their reader, or the reader for them. Used on its connection's event loop only.
struct IncomingBody {
    /// The budget in which the body's bytes count until they are read.
    private let budget: BodyBytes
    /// The bytes that have arrived and are unread.
    private var bytes = ByteBuffer()
    private var reader: EventLoopPromise<ByteBuffer?>?
    /// How the body ended; nil as long as more can come.
    private var end: Result<Void, Problem>?
    /// Whether nobody has asked for the body yet.
    private(set) var isUntouched = true

    /// Bytes of the step in flight, and how long the reader has waited for it before it asked for the last time.
    private var stepBytes = 0
    private var stepMilliseconds = 0.0
    private var asked = MonotonicTime.now()

    init(in budget: BodyBytes) { self.budget = budget }

    /// Whether the reader waits.
    var isAwaited: Bool { reader != nil }

    /// How long the sender has been waited for since a step of `Limits.webStepBytes` was there.
    var milliseconds: Double { stepMilliseconds + (isAwaited ? MonotonicTime.now().milliseconds(since: asked) : 0) }

    mutating func read(into piece: EventLoopPromise<ByteBuffer?>) {
        isUntouched = false
        asked = .now()
        reader = piece
        deliver()
    }

    mutating func add(_ part: inout ByteBuffer) {
        guard end == nil else { return }
        guard budget.add(part.readableBytes) else { return finish(.failure(.overBudget)) }
        stepBytes += part.readableBytes
        if bytes.readableBytes == 0 { bytes = part } else { bytes.writeBuffer(&part) }
        deliver()
        if stepBytes >= Limits.webStepBytes { (stepBytes, stepMilliseconds) = (0, 0) }
    }

    /// Marks the end of the body.
    mutating func finish(_ result: Result<Void, Problem>) {
        end = end ?? result
        deliver()
    }

    /// Discards the body, which nobody reads any more.
    mutating func abandon() {
        budget.remove(bytes.readableBytes)
        bytes = ByteBuffer()
        finish(.failure(Problem(.cancelled)))
    }

    private mutating func deliver() {
        guard let reader, bytes.readableBytes > 0 || end != nil else { return }
        stepMilliseconds = milliseconds
        self.reader = nil
        if bytes.readableBytes > 0 {
            budget.remove(bytes.readableBytes)
            reader.succeed(bytes)
            bytes = ByteBuffer()
        } else if case let .failure(problem)? = end {
            reader.fail(problem)
        } else {
            reader.succeed(nil)
        }
    }
}
