import Configuration
import Core
import Harness
import Logging
import NIOPosix
import Synchronization
import TestTLS
import Testing
import Transport
import Wire

@testable import AdminService
@testable import Node
@testable import NodeFiles

/// How the administrators' port answers what is no request: as the clients' port does.
@Suite(.serialized) struct AdminPortTests {
    /// A node that belongs to no cluster yet, and a port where it listens for administrators.
    private func with(_ body: (AdminService, MultiThreadedEventLoopGroup, Int) async throws -> Void) async throws {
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
            admin = "127.0.0.1:\(port)"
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
        var problem: (any Error)?
        do { try await body(AdminService(runtime: runtime), group, port) } catch { problem = error }
        await runtime.stop()
        try await group.shutdownGracefully()
        if let problem { throw problem }
    }

    private func frame(_ opcode: Opcode, _ body: [UInt8]) throws -> [UInt8] {
        var out = ByteWriter()
        let start = out.beginFrame(opcode, stream: 0)
        out.write(raw: body)
        try out.endFrame(at: start)
        return out.bytes
    }

    @Test func aMalformedGreetingOrSignOfLifeEndsTheConnection() async throws {
        try await with { service, group, port in
            let identity = try AdministrationTests.certificates.get().identity("n1")
            // However long the machine takes, nobody is slow.
            let now = MonotonicTime.now()
            let server = AdminServer(service: service, group: group, clocks: AdminServer.Clocks(monotonic: { now }))
            try await server.start(
                address: "127.0.0.1:\(port)", identity: RenewableIdentity(identity), clusterName: "thu")
            let admin = try AdministrationTests.certificates.get().identity("admin")
            let hello = try RawClient.frame(Hello(client: "test", clientVersion: "0"), 0)
            let old = try RawClient.frame(Hello(versions: [9], client: "test", clientVersion: "0"), 0)
            let cases: [(bytes: [UInt8], code: ErrorCode)] = [
                (try frame(.hello, [1, 2, 3]), .badBody), (old, .unsupportedVersion),
                (hello + (try frame(.ping, [1])), .badBody), (hello + hello, .outOfOrder),
            ]
            for (bytes, code) in cases {
                let client = try await RawClient(port: port, identity: admin, group: group)
                client.send(bytes)
                try await client.waitUntilClosed()
                #expect(client.frames.last?.stream == 0 && client.frames.last?.error?.code == code)
            }
            await server.stop()
        }
    }

    @Test func aConnectionEndsWithItsAuthority() async throws {
        try await with { service, group, port in
            let files = try TestCertificates.changingAuthority([
                "n1": "kho://thu/node/-/n1", "admin": "kho://thu/administrator/ops/admin",
            ])
            let identity = RenewableIdentity(try files.identity("new-n1", authority: "both"))
            let server = AdminServer(service: service, group: group)
            try await server.start(address: "127.0.0.1:\(port)", identity: identity, clusterName: "thu")
            func connect(_ name: String) async throws -> RawClient {
                let client = try await RawClient(port: port, identity: try files.identity(name, authority: "both"))
                try client.send(Hello(client: "test", clientVersion: "0"), 0)
                _ = try await client.answer(0)
                return client
            }
            let (new, old) = (try await connect("new-admin"), try await connect("old-admin"))
            try identity.renew(try files.identity("new-n1", authority: "new"))
            try await old.waitUntilClosed()
            #expect(old.frames.last?.error == WireError(.unauthenticated, detail: PeerTrust.endedText))
            try new.send(Ping(number: 1), 0)
            _ = try await new.wait { $0.first { $0.opcode == Opcode.pong.rawValue } }
            await server.stop()
        }
    }

    @Test func anExpiredCertificateMakesNoRequest() async throws {
        try await with { service, group, port in
            let files = try TestCertificates()
            try files.issue("n1", "URI:kho://thu/node/-/n1")
            try files.issue("admin", "URI:kho://thu/administrator/ops/admin", days: 1)
            let clocks = AdminServer.Clocks(wall: { WallClock.now() + 25 * 3_600_000 })
            let server = AdminServer(service: service, group: group, clocks: clocks)
            try await server.start(
                address: "127.0.0.1:\(port)", identity: RenewableIdentity(try files.identity("n1")), clusterName: "thu")
            let client = try await RawClient(port: port, identity: try files.identity("admin"))
            try client.send(Hello(client: "test", clientVersion: "0"), 0)
            try await client.waitUntilClosed()
            #expect(client.frames.map { $0.error?.code } == [.unauthenticated])
            #expect(try !files.isSessionResumed(port: port, as: "admin", options: "-alpn kho/1", request: "?"))
            await server.stop()
        }
    }

    @Test func aSlowConnectionIsToldSo() async throws {
        try await with { service, group, port in
            let ahead = Atomic<UInt64>(0)
            let began = MonotonicTime.now()
            let clocks = AdminServer.Clocks(monotonic: { began.adding(milliseconds: ahead.load(ordering: .relaxed)) })
            let certificates = try AdministrationTests.certificates.get()
            let server = AdminServer(service: service, group: group, clocks: clocks)
            try await server.start(
                address: "127.0.0.1:\(port)", identity: RenewableIdentity(try certificates.identity("n1")),
                clusterName: "thu")
            let identity = try certificates.identity("admin")
            let silent = try await RawClient(port: port, identity: identity, group: group)
            // Of the last, a frame has begun; that of the first stands.
            let idle = try await RawClient(port: port, identity: identity, group: group)
            let slow = try await RawClient(port: port, identity: identity, group: group)
            for client in [idle, slow] {
                try client.send(Hello(client: "test", clientVersion: "0"), 0)
                _ = try await client.answer(0)
            }
            slow.send([0, 0, 0])
            try idle.send(Ping(number: 1), 0)
            _ = try await idle.wait { $0.first { $0.opcode == Opcode.pong.rawValue } }
            ahead.store(UInt64(Limits.handshakeMilliseconds) + 1_000, ordering: .relaxed)
            for client in [silent, slow] {
                try await client.waitUntilClosed()
                #expect(client.frames.last?.stream == 0 && client.frames.last?.error?.code == .tooSlow)
            }
            #expect(!idle.isClosed)
            await server.stop()
            try await idle.waitUntilClosed()
            #expect(idle.frames.last?.opcode == Opcode.goAway.rawValue)
        }
    }
}
