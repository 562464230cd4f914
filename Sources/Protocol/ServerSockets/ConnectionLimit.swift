import Glibc
import NIOCore
import Synchronization

/// Bounds the connections that a server has open, from the moment at which they are accepted: one that still waits for
/// its event loop has a descriptor already.
///
/// One beyond the bound is closed at once. When the system has no descriptor left, nothing is accepted for a moment,
/// since the event loop would do nothing but try again as long as a client waits. Shared by all event loops.
package final class ConnectionLimit: Sendable {
    private let most: Int
    private let open = Atomic(0)
    /// Connections that are beyond the bound, and not closed yet.
    private let refused = Atomic(0)

    package init(_ most: Int) { self.most = most }

    /// Connections that are open now, without those that were refused.
    package var count: Int { open.load(ordering: .relaxed) }

    /// Counts what this channel accepts. Called as `serverChannelInitializer`, on the channel's event loop.
    package func watch(_ listener: any Channel) -> EventLoopFuture<Void> {
        listener.eventLoop.makeCompletedFuture { try listener.pipeline.syncOperations.addHandler(AcceptGate(self)) }
    }

    /// Returns whether the connection is within the limit. It counts until its socket is closed.
    fileprivate func takes(_ connection: any Channel) -> Bool {
        guard open.add(1, ordering: .relaxed).newValue <= most else {
            open.subtract(1, ordering: .relaxed)
            refused.add(1, ordering: .relaxed)
            connection.closeFuture.whenComplete { [self] _ in refused.subtract(1, ordering: .relaxed) }
            return false
        }
        connection.closeFuture.whenComplete { [self] _ in open.subtract(1, ordering: .relaxed) }
        return true
    }

    /// Refused connections hold descriptors until their event loops have time to close them.
    fileprivate var hasManyRefused: Bool { refused.load(ordering: .relaxed) >= 16 }
}

/// The first handler in the pipeline of a listening channel.
private final class AcceptGate: ChannelInboundHandler {
    typealias InboundIn = any Channel
    typealias InboundOut = any Channel

    private static let restMilliseconds: Int64 = 50

    private let limit: ConnectionLimit
    private var isResting = false

    init(_ limit: ConnectionLimit) { self.limit = limit }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let connection = unwrapInboundIn(data)
        if limit.takes(connection) { return context.fireChannelRead(data) }
        connection.close(promise: nil)
        if limit.hasManyRefused { rest(context.channel) }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        // A client that has left before it was accepted is no reason to let the next one wait.
        if let error = error as? IOError, error.errnoCode != ECONNABORTED { rest(context.channel) }
        context.fireErrorCaught(error)
    }

    /// Pauses accepting. It uses `autoRead`, since after an error the channel polls its socket even without a `read`.
    private func rest(_ listener: any Channel) {
        guard !isResting else { return }
        isResting = true
        listener.setOption(.autoRead, value: false).whenFailure { _ in }
        listener.eventLoop.assumeIsolated().scheduleTask(in: .milliseconds(Self.restMilliseconds)) { [self] in
            isResting = false
            listener.setOption(.autoRead, value: true).whenFailure { _ in }
        }
    }
}
