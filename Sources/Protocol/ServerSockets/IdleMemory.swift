import NIOCore
import NIOSSL
import NIOTLS

/// Frees the buffers of a server's connection that has been idle for a second.
///
/// swift-nio and NIOSSL keep each buffer at the largest size that the connection ever needed, and have no call that
/// shrinks one. Two of their operations do it as a side effect:
///
/// - A TLS handler that is removed from its pipeline and added again keeps its session and makes new buffers.
/// - A lower `maxMessagesPerRead` drops all receive buffers but the first, which `FirstRead` keeps small.
///
/// A busy connection pays an addition for each read and write, and one timer a second.
///
/// `@unchecked Sendable` because it is used on its event loop only, where its timer also runs.
package final class IdleMemory: ChannelDuplexHandler, NIOScheduledCallbackHandler, @unchecked Sendable {
    package typealias InboundIn = ByteBuffer
    package typealias OutboundIn = IOData

    /// Bytes of traffic below which the buffers stay: they have not grown, and a rare ping should cost no system call.
    private static let trafficBytesMin = 2 << 10
    /// Bytes of traffic up to which the buffers occupy next to nothing of the heap.
    private static let trafficBytesOffHeap = 16 << 10
    /// Bytes of the heap that a connection occupies without buffers, roughly.
    private static let connectionBytes = 24 << 10
    /// Timers are rounded to this many nanoseconds, so that many connections wake their event loop together.
    private static let timerStepNanoseconds: UInt64 = 10_000_000

    private let tls: NIOSSLServerHandler?
    private let shrink: () -> Void
    /// Nil once the connection is closing: adding the TLS handler again would make it forget that.
    private var context: ChannelHandlerContext?
    private var isHandshakeComplete = false
    /// Held so that swift-nio never reads into it again, and so never enlarges it.
    fileprivate var firstReceiveBuffer: ByteBuffer?
    /// Bytes read and written since the buffers were last freed.
    private var trafficBytes = 0
    /// `trafficBytes` when the timer was set; nil without a timer.
    private var trafficBytesSeen: Int?

    private init(tls: NIOSSLServerHandler?, shrink: @escaping () -> Void) {
        self.tls = tls
        self.shrink = shrink
    }

    /// Starts the empty pipeline of an accepted connection: TLS, if there is a context, and this handler after it.
    /// Called on the channel's event loop.
    ///
    /// - Parameter shrink: called each time that the buffers were freed.
    package static func add(to channel: any Channel, tls: NIOSSLContext?, shrink: @escaping () -> Void = {}) throws {
        let handler = IdleMemory(tls: tls.map { NIOSSLServerHandler(context: $0) }, shrink: shrink)
        try channel.syncOptions?.setOption(.recvAllocator, value: GrowingReceiveBuffer())
        try channel.pipeline.syncOperations.addHandlers([FirstRead(handler), handler])
        try handler.addTLS(to: channel)
    }

    // MARK: The channel

    package func handlerAdded(context: ChannelHandlerContext) { self.context = context }

    package func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
        FreedMemory.add(bytes: Self.connectionBytes + trafficBytes)
    }

    package func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        self.context = nil
        context.close(mode: mode, promise: promise)
    }

    package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .handshakeCompleted? = event as? TLSUserEvent {
            // The TLS handler reports it again each time that it is added.
            guard !isHandshakeComplete else { return }
            isHandshakeComplete = true
            count(Self.trafficBytesMin)
        }
        context.fireUserInboundEventTriggered(event)
    }

    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        count(Self.unwrapInboundIn(data).readableBytes)
        context.fireChannelRead(data)
    }

    package func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        count(Self.unwrapOutboundIn(data).readableBytes)
        context.write(data, promise: promise)
    }

    // MARK: The timer

    private func count(_ bytes: Int) {
        trafficBytes += bytes
        if trafficBytesSeen == nil, trafficBytes >= Self.trafficBytesMin { setTimer() }
    }

    private func setTimer() {
        trafficBytesSeen = trafficBytes
        let due = (NIODeadline.now() + .seconds(1)).uptimeNanoseconds
        // It fails only on an event loop that has stopped.
        _ = try? context?.eventLoop.scheduleCallback(
            at: .uptimeNanoseconds(due - due % Self.timerStepNanoseconds), handler: self)
    }

    package func handleScheduledCallback(eventLoop: some EventLoop) {
        guard let channel = context?.channel, channel.isActive, let options = channel.syncOptions else { return }
        do {
            guard trafficBytes == trafficBytesSeen, try options.getOption(.bufferedWritableBytes) == 0 else {
                return setTimer()
            }
            FreedMemory.add(bytes: max(0, trafficBytes - Self.trafficBytesOffHeap))
            (trafficBytes, trafficBytesSeen) = (0, nil)
            try freeBuffers(of: channel, options)
        } catch {
            // It may have lost its TLS handler.
            channel.close(promise: nil)
        }
    }

    // MARK: Buffers

    /// Between two reads the TLS handler's buffers are empty: BoringSSL itself keeps an incomplete record.
    private func freeBuffers(of channel: any Channel, _ options: any NIOSynchronousChannelOptions) throws {
        let reads = try options.getOption(.maxMessagesPerRead)
        try options.setOption(.maxMessagesPerRead, value: 1)
        try options.setOption(.maxMessagesPerRead, value: reads)
        try options.setOption(.recvAllocator, value: GrowingReceiveBuffer())
        if let tls, isHandshakeComplete {
            channel.pipeline.syncOperations.removeHandler(tls, promise: nil)
            try addTLS(to: channel)
        }
        shrink()
    }

    /// The handler allocates 48 KiB at once. From the heap they would mostly be resident pages that were used before.
    private func addTLS(to channel: any Channel) throws {
        guard let tls else { return }
        let usual = channel.allocator
        try UntouchedPages.withAllocator { allocator in
            try channel.syncOptions?.setOption(.allocator, value: allocator)
            try channel.pipeline.syncOperations.addHandler(tls, position: .before(self))
        }
        try channel.syncOptions?.setOption(.allocator, value: usual)
    }
}

/// Hands a channel's first receive buffer to its `IdleMemory`, and leaves the pipeline.
private final class FirstRead: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer

    private let keeper: IdleMemory

    init(_ keeper: IdleMemory) { self.keeper = keeper }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        keeper.firstReceiveBuffer = Self.unwrapInboundIn(data)
        context.fireChannelRead(data)
        context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
    }
}

/// A receive buffer of 1 KiB that doubles whenever a read fills it, up to 64 KiB. Unlike swift-nio's adaptive one it
/// does not shrink after small reads, so a busy connection ends up with one read for each batch.
private struct GrowingReceiveBuffer: RecvByteBufferAllocator {
    private var bytes = 1 << 10

    func buffer(allocator: ByteBufferAllocator) -> ByteBuffer { allocator.buffer(capacity: bytes) }

    func nextBufferSize() -> Int? { bytes }

    mutating func record(actualReadBytes: Int) -> Bool {
        guard actualReadBytes >= bytes, bytes < 64 << 10 else { return false }
        bytes *= 2
        return true
    }
}
