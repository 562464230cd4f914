import BenchLoad
import Core
import NIOCore
import NIOPosix
import TLSServer
import Transport

/// The null server (`NullAnswers`) on what Kho's own nodes stand on: swift-nio and `TLSSocket`. Beside `NullServer` it shows what those alone cost.
package enum NIONullServer {
    /// Serves for ever, with a loop on each processor.
    package static func serve(port: Int, certificate: String, key: String, authority: String) async throws {
        let identity = try TLSIdentity(files: TLSFiles(certificate: certificate, key: key, authority: authority))
        let tls = try TLSServerContext(identity, protocol: "kho/1")
        let answers = NullAnswers()
        let group = MultiThreadedEventLoopGroup(numberOfThreads: min(System.coreCount, Affinity.allowed.count))
        let buffers = try await EventLoopFuture.whenAllSucceed(
            group.makeIterator().map { loop in loop.submit { NIOLoopBound(LoopBuffers(), eventLoop: loop) } }, on: group.next()
        ).get()
        let channel = try await ServerBootstrap(group: group)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelOption(.backlog, value: 1_024)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    guard let own = buffers.first(where: { $0.eventLoop === channel.eventLoop }) else { return }
                    let socket = try TLSSocket(channel, context: tls, buffers: own.value)
                    try socket.start(NIONullConnection(socket, answers))
                }
            }
            .bind(host: "127.0.0.1", port: port).get()
        try await channel.closeFuture.get()
    }
}

/// One connection; used on its event loop only.
private final class NIONullConnection: TLSSocketDelegate {
    private let socket: TLSSocket
    private let answers: NullAnswers
    private var inbound: [UInt8] = []
    private var out = ByteWriter(capacity: 64 << 10)

    init(_ socket: TLSSocket, _ answers: NullAnswers) { (self.socket, self.answers) = (socket, answers) }

    func received(_ more: RawSpan) {
        var bytes: [UInt8] = []
        swap(&bytes, &inbound)
        more.withUnsafeBytes { bytes.append(contentsOf: $0) }
        let used: Int
        do { used = try answers.answer(bytes.span.bytes, into: &out) } catch { return socket.close() }
        bytes.removeSubrange(..<used)
        swap(&bytes, &inbound)
        out.bytes.withUnsafeBytes { socket.send($0) }
        out.bytes.removeAll(keepingCapacity: true)
    }

    func handshakeCompleted() {}
    func writabilityChanged() {}
    func closed() {}
}
