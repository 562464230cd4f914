import Core
import Dispatch
import NIOCore
import NIOPosix
import Testing

@testable import ServerSockets

/// An event loop that looks at its sockets before it sleeps.
@Suite(.timeLimit(.minutes(1))) struct BusyPollingTests {
    private func withLoop(microseconds: Int, _ body: (BusyPolling, any EventLoop) async throws -> Void) async throws {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let loop = group.next()
        let polling = BusyPolling(on: loop, microseconds: microseconds)
        let result: Result<Void, any Error>
        do { result = .success(try await body(polling, loop)) } catch { result = .failure(error) }
        polling.close()
        try await group.shutdownGracefully()
        try result.get()
    }

    private func begins(_ polling: BusyPolling, _ loop: any EventLoop) async throws -> Bool {
        try await loop.submit {
            polling.extend()
            return polling.isOn
        }.get()
    }

    @Test(arguments: [0, -1]) func withoutAWindowItNeverLooks(microseconds: Int) async throws {
        try await withLoop(microseconds: microseconds) { polling, loop in
            try await loop.submit { polling.extend() }.get()
            #expect(try await loop.submit { polling.looks == 0 && !polling.isOn }.get())
        }
    }

    @Test func itLooksForAWhileAndThenSleeps() async throws {
        try await withLoop(microseconds: 2_000) { polling, loop in
            #expect(try await begins(polling, loop))
            while try await loop.submit({ polling.isOn }).get() {}
            let looks = try await loop.submit { polling.looks }.get()
            // Once at least: the whole window may pass while somebody else has the processor.
            #expect(looks > 0)
            // Nothing is left that could look.
            for _ in 0..<100 { #expect(try await loop.submit { polling.looks }.get() == looks) }
            try await loop.submit { polling.extend() }.get()
            #expect(try await loop.submit { polling.looks }.get() > looks)
        }
    }

    /// What comes to a socket that it knows ends its looking, long before the window is over; other sockets wait for that.
    @Test(arguments: [(milliseconds: 600_000, isWatched: true), (milliseconds: 20, isWatched: false)])
    func whatComesIsReadWhileItLooks(milliseconds: Int, isWatched: Bool) async throws {
        try await withLoop(microseconds: milliseconds * 1_000) { polling, loop in
            let (first, second) = (loop.makePromise(of: Bool.self), loop.makePromise(of: Bool.self))
            let server = try await ServerBootstrap(group: loop)
                .childChannelInitializer { channel in
                    if isWatched { polling.watch(channel) }
                    return channel.pipeline.addHandler(Listener([first, second]) { polling.isOn })
                }
                .bind(host: "127.0.0.1", port: 0).get()
            let client = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton).connect(to: #require(server.localAddress)).get()
            try await client.writeAndFlush(ByteBuffer(string: "?"))
            #expect(try await !first.futureResult.get())
            let before = MonotonicTime.now()
            #expect(try await begins(polling, loop))
            try await client.writeAndFlush(ByteBuffer(string: "!"))
            #expect(try await !second.futureResult.get(), "it looks no more")
            if !isWatched { #expect(MonotonicTime.now().milliseconds(since: before) >= Double(milliseconds)) }
            try await client.close()
            try await server.close()
        }
    }

    /// A closed one leaves nothing behind, looking or not, and is asked in vain.
    @Test func closedItLooksNoMore() async throws {
        try await withLoop(microseconds: 600_000_000) { polling, loop in
            try await loop.submit { polling.extend() }.get()
            polling.close()
            try await loop.submit { polling.extend() }.get()
            let looks = try await loop.submit { polling.looks }.get()
            for _ in 0..<100 { #expect(try await loop.submit { polling.looks == looks && !polling.isOn }.get()) }
        }
    }

    /// Asks at each read, for one promise after the other. Used on its event loop only, hence `@unchecked Sendable`.
    private final class Listener: ChannelInboundHandler, @unchecked Sendable {
        typealias InboundIn = ByteBuffer
        /// Connections so far.
        private(set) var connections = 0
        private var promises: [EventLoopPromise<Bool>]
        private let ask: () -> Bool

        init(_ promises: [EventLoopPromise<Bool>], ask: @escaping () -> Bool) { (self.promises, self.ask) = (promises, ask) }

        func channelActive(context: ChannelHandlerContext) { connections += 1 }
        func channelRead(context: ChannelHandlerContext, data: NIOAny) { if !promises.isEmpty { promises.removeFirst().succeed(ask()) } }
    }
}
