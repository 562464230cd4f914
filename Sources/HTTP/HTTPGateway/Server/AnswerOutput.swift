import Core
import Glibc
import NIOCore
import NIOSSL

/// The sending side of a connection. Used on its event loop only.
struct AnswerOutput {
    /// That of the request decoder, which would take no bytes from a handler after it.
    let context: ChannelHandlerContext
    /// The system resets the connection when it is closed.
    private var isReset: Bool = false

    init(decoder context: ChannelHandlerContext) { self.context = context }

    /// Queues bytes until the next `send`.
    func write(_ bytes: ByteBuffer) { context.write(NIOAny(bytes), promise: nil) }

    /// Sends these bytes and the queued ones. `done` succeeds when the system has taken them.
    func send(_ bytes: ByteBuffer, done: EventLoopPromise<Void>? = nil) {
        context.writeAndFlush(NIOAny(bytes), promise: done)
    }

    mutating func resetsAtEnd(_ isSo: Bool) {
        guard isSo != isReset else { return }
        isReset = isSo
        _ = (context.channel as? any SocketOptionProvider)?.setSoLinger(linger(l_onoff: isSo ? 1 : 0, l_linger: 0))
    }

    /// Resets the connection, and TLS says no goodbye.
    func abandon() {
        var last = self
        last.resetsAtEnd(true)
        let tls = try? context.pipeline.syncOperations.context(handlerType: NIOSSLServerHandler.self)
        (tls ?? context).close(promise: nil)
    }

    /// Ends the connection after what was written. If it closed while bytes are still coming, the system would take the
    /// answer back: so the caller has some time to end it, from when the answer has gone out.
    func close(afterMilliseconds milliseconds: Int) {
        let channel = context.channel
        context.close(mode: .output).whenComplete { _ in
            channel.eventLoop.scheduleTask(in: .milliseconds(Int64(milliseconds))) { channel.close(promise: nil) }
        }
    }
}
