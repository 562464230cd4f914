import Configuration
import Core
import Glibc
import Harness
import Logging
import NIOCore
import NIOPosix
import Synchronization
import TestSupport
import TestTLS
import Testing

@testable import Node
@testable import NodeFiles

/// The port for metrics and probes, with callers who do not keep to what they should.
@Suite(.serialized) struct MetricsPortTests {
    /// A node that belongs to no cluster yet, whose clients' event loop a test may hold up.
    private func with(_ body: (NodeRuntime, MetricsServer, Int, any EventLoop) async throws -> Void) async throws {
        let certificates = try AdministrationTests.certificates.get()
        let folder = "/tmp/kho-node-\(SystemRandom.uint64())"
        defer { FileAccess.removeTree(folder) }
        let port = HeldPort.forGood(1)[0]
        let text = """
            role = "storage"
            name = "n1"
            data = "\(folder)"
            [listen]
            peer = "127.0.0.1:1"
            metrics = "127.0.0.1:\(port)"
            [tls]
            certificate = "\(certificates.path("n1.pem"))"
            key = "\(certificates.path("n1.key"))"
            ca = "\(certificates.path("authority.pem"))"
            """
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let runtime = try NodeRuntime(
            NodeConfiguration(TOMLFile(parsing: text, name: "khod.toml")),
            loops: NodeLoops(clients: group, peers: group),
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }, failed: { Issue.record("\($0)") })
        let server = MetricsServer()
        var problem: (any Error)?
        do {
            try await server.start(runtime)
            try await body(runtime, server, port, group.next())
        } catch { problem = error }
        await server.stop()
        await runtime.stop()
        try await group.shutdownGracefully()
        if let problem { throw problem }
    }

    private final class Collector: ChannelInboundHandler, Sendable {
        typealias InboundIn = ByteBuffer
        let text = Mutex("")

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            let new = String(buffer: unwrapInboundIn(data))
            text.withLock { $0 += new }
        }
        func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
    }

    /// All that comes until the other side ends the connection.
    private static func exchange(_ request: String, port: Int, endsOutput: Bool = false) async throws -> String {
        let collector = Collector()
        let channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .channelInitializer { $0.pipeline.addHandler(collector) }
            .connect(host: "127.0.0.1", port: port).get()
        // One that is closed already takes nothing.
        if !request.isEmpty { try? await channel.writeAndFlush(ByteBuffer(string: request)).get() }
        if endsOutput { try? await channel.close(mode: .output).get() }
        try await channel.closeFuture.get()
        return collector.text.withLock { $0 }
    }

    /// The answer of a node whose threads have time for it, which other tests may keep busy for seconds.
    private static func answer(_ request: String, _ port: Int, endsOutput: Bool = false) async throws -> String {
        var answer = ""
        for _ in 0..<20 {
            answer = try await exchange(request, port: port, endsOutput: endsOutput)
            if !answer.contains("the node does not answer") { break }
        }
        return answer
    }

    private static func get(_ path: String, _ port: Int) async throws -> String {
        try await exchange("GET \(path) HTTP/1.1\r\nHost: n1\r\n\r\n", port: port)
    }

    @Test func eachPathIsAnsweredOnce() async throws {
        try await with { _, _, port, _ in
            func get(_ path: String) async throws -> String {
                try await Self.answer("GET \(path) HTTP/1.1\r\nHost: n1\r\n\r\n", port)
            }
            let live = try await get("/livez")
            #expect(live.hasPrefix("HTTP/1.1 200 ") && live.hasSuffix("\r\n\r\nlive\n"), "\(live)")
            let ready = try await get("/readyz?verbose")
            #expect(
                ready.hasPrefix("HTTP/1.1 503 ") && ready.hasSuffix("\r\n\r\nbelongs to no cluster yet\n"), "\(ready)")
            let metrics = try await get("/metrics")
            #expect(metrics.contains("Content-Type: text/plain; version=0.0.4"))
            let body = try #require(metrics.ranges(of: "\r\n\r\n").first.map { String(metrics[$0.upperBound...]) })
            #expect(try MetricsReader(body)["kho_ready"] == 0)
            #expect(try await get("/").hasPrefix("HTTP/1.1 404 "))
            // A second request of a connection is not looked at: the first answer says that it is the last.
            let two = try await Self.answer("GET /livez HTTP/1.1\r\n\r\nGET /livez HTTP/1.1\r\n\r\n", port)
            #expect(two.ranges(of: "HTTP/1.1 200").count == 1 && two.contains("Connection: close"))
        }
    }

    @Test func probesAreAnsweredAsLoadBalancersAsk() async throws {
        try await with { _, _, port, _ in
            let notReady = "belongs to no cluster yet\n"
            let cases = [
                ("HEAD /livez HTTP/1.1", "200", ""), ("HEAD /readyz HTTP/1.0", "503", ""),
                ("OPTIONS /livez HTTP/1.0", "200", "live\n"), ("OPTIONS /readyz HTTP/1.0", "503", notReady),
                ("OPTIONS / HTTP/1.0", "503", notReady), ("GET /livez?from=lb HTTP/1.0", "200", "live\n"),
                ("GET http://n1:7403/livez HTTP/1.1", "200", "live\n"),
            ]
            for (line, status, body) in cases {
                for endsOutput in [false, true] {
                    let answer = try await Self.answer(line + "\r\n\r\n", port, endsOutput: endsOutput)
                    #expect(answer.hasPrefix("HTTP/1.1 \(status) "), "\(line): \(answer)")
                    #expect(answer.hasSuffix("\r\n\r\n" + body), "\(line): \(answer)")
                }
            }
            // Checks that only connect hold no place.
            for _ in 0..<2 * Limits.metricsConnections {
                #expect(try await Self.exchange("", port: port, endsOutput: true).isEmpty)
            }
            #expect(try await Self.answer("HEAD /livez HTTP/1.1\r\n\r\n", port).contains("Content-Length: 5\r\n"))
        }
    }

    @Test func whatIsNoSmallGETIsRefused() async throws {
        try await with { _, _, port, _ in
            let long = String(repeating: "x", count: Limits.metricsRequestBytes)
            let cases = [
                ("POST /metrics HTTP/1.1\r\nContent-Length: 2\r\n\r\nab", "405 "),
                ("GET /\(long) HTTP/1.1\r\n\r\n", "431 "), ("GET /livez HTTP/1.1\r\nX: \(long)\r\n\r\n", "431 "),
                ("hello\r\n\r\n", "400 "),
            ]
            for (request, status) in cases {
                let answer = try await Self.exchange(request, port: port)
                #expect(answer.hasPrefix("HTTP/1.1 " + status), "\(request.prefix(30)): \(answer)")
            }
            #expect(try await Self.exchange("HEAD / HTTP/1.1\r\n\r\n", port: port).hasSuffix("\r\n\r\n"))
        }
    }

    /// Sixteen who say nothing keep the seventeenth out, for five seconds. Event loops that hang are no life.
    @Test func silentCallersAndLoopsThatHang() async throws {
        try await with { _, _, port, loop in
            let held = Mutex(true)
            loop.execute { while held.withLock({ $0 }) { usleep(10_000) } }
            defer { held.withLock { $0 = false } }
            try await withThrowingTaskGroup(of: String.self) { group in
                group.addTask { try await Self.get("/livez", port) }
                // The first has its place before the others come.
                try await Task.sleep(for: .milliseconds(300))
                for _ in 1..<Limits.metricsConnections { group.addTask { try await Self.exchange("", port: port) } }
                try await Task.sleep(for: .milliseconds(300))
                let began = MonotonicTime.now()
                #expect(try await Self.get("/metrics", port).isEmpty)
                #expect(MonotonicTime.now().milliseconds(since: began) < 2_000)
                var answers: [String] = []
                for try await answer in group where !answer.isEmpty { answers.append(answer) }
                #expect(
                    answers.count == 1 && answers[0].hasPrefix("HTTP/1.1 503 ")
                        && answers[0].hasSuffix("the node does not answer\n"))
            }
            held.withLock { $0 = false }
            #expect(try await Self.get("/livez", port).hasPrefix("HTTP/1.1 200 "))
        }
    }

    /// Only a port that the configuration names must be free.
    @Test func aTakenPortIsAnErrorIfItWasAskedFor() async throws {
        try await with { runtime, _, _, _ in
            await #expect(throws: NodeError.self) { try await MetricsServer().start(runtime) }
        }
        func address(_ lines: String) throws -> String? {
            let text = NodeConfigurationTests.storage + lines + NodeConfigurationTests.tls
            return try NodeConfiguration(TOMLFile(parsing: text, name: "khod.toml")).metricsAddress
        }
        #expect(try address("") == "127.0.0.1:7403")
        #expect(try address("listen.admin = \"10.0.0.1:80\"\n") == "127.0.0.1:81")
        #expect(try address("listen.metrics = \"10.0.0.1\"\n") == "10.0.0.1:7403")
        #expect(try address("listen.admin = \"10.0.0.1:7400\"\n") == nil)
    }
}
