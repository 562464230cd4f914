import Glibc
import NIOCore
import NIOPosix
import TestSupport
import Testing

@testable import ServerSockets

/// A server accepts as many connections as it may have, and goes on when the system has no descriptor for a while.
@Suite struct ConnectionLimitTests {
    private func serve(_ limit: ConnectionLimit, _ group: any EventLoopGroup) async throws -> any Channel {
        try await ServerBootstrap(group: group).serverChannelInitializer { limit.watch($0) }
            .bind(host: "127.0.0.1", port: 0).get()
    }

    /// While the event loops of connections are busy, each accepted one waits, and has its descriptor already.
    @Test func connectionsCountFromTheMomentOfAccepting() async throws {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 2)
        let clients = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let limit = ConnectionLimit(4)
        let listener = try await serve(limit, group)
        let address = try #require(listener.localAddress)
        let other = try #require(group.makeIterator().first { $0 !== listener.eventLoop })
        let gate = DispatchGate()
        other.execute { gate.wait() }
        var sockets: [any Channel] = []
        for _ in 0..<60 { sockets.append(try await ClientBootstrap(group: clients).connect(to: address).get()) }
        try await until("all places are taken") { limit.count == 4 }
        gate.open()
        try await until("the others are closed") { sockets.count { !$0.isActive } == 56 }
        #expect(limit.count == 4)
        for socket in sockets { try? await socket.close() }
        try await until("the places are free") { limit.count == 0 }
        try await listener.close()
        try await group.shutdownGracefully()
        try await clients.shutdownGracefully()
    }

    @Test func acceptingRestsWhileThereIsNoDescriptor() async throws {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let limit = ConnectionLimit(4)
        let listener = try await serve(limit, group)
        let rests = try await listener.eventLoop.submit {
            listener.pipeline.fireErrorCaught(IOError(errnoCode: ECONNABORTED, reason: "accept"))
            let before = try listener.syncOptions?.getOption(.autoRead)
            listener.pipeline.fireErrorCaught(IOError(errnoCode: EMFILE, reason: "accept"))
            return [before, try listener.syncOptions?.getOption(.autoRead)]
        }.get()
        #expect(rests == [true, false])
        let client = try await ClientBootstrap(group: group).connect(to: try #require(listener.localAddress)).get()
        try await until("it is accepted after all") { limit.count == 1 }
        try await client.close()
        try await listener.close()
        try await group.shutdownGracefully()
    }
}

/// Has a thread wait until somebody opens it.
private final class DispatchGate: Sendable {
    private let descriptors: (read: Int32, write: Int32)

    init() {
        var pair: [Int32] = [-1, -1]
        pipe(&pair)
        descriptors = (pair[0], pair[1])
    }

    func wait() {
        var byte: UInt8 = 0
        _ = read(descriptors.read, &byte, 1)
    }

    func open() { close(descriptors.write) }
    deinit { close(descriptors.read) }
}
