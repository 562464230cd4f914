import Core
import TestTLS
import Testing
import Transport
import Wire

@testable import QueryService

/// A connection ends with the authority of its certificate, and with no other.
@Suite(.serialized) struct AuthorityTests {
    @Test(arguments: [false, true]) func aConnectionEndsWithItsAuthority(expires: Bool) async throws {
        let files = try TestCertificates.changingAuthority([
            "node": "kho://\(World.cluster)/node/-/n1", "stat": "kho://\(World.cluster)/consumer/stat/sys",
        ])
        // A certificate of an intermediate authority does not name its root.
        try files.run("req -new -key new.key -subj /CN=between -addext basicConstraints=CA:TRUE -out between.csr")
        try files.run("x509 -req -in between.csr -copy_extensions copy -CA old.pem -CAkey old.key -out between.pem")
        try files.copy("new.key", to: "between.key")
        try files.issue("far", "URI:kho://\(World.cluster)/consumer/stat/sys", authority: "between")
        try files.copy("far.pem", "between.pem", to: "far.pem")

        let clock = TestClock()
        let world = try await World { clock.set(&$0) }
        let identity = RenewableIdentity(try files.identity("new-node", authority: "both"))
        let port = try await world.server.start(host: "127.0.0.1", port: 0, identity: identity)
        func connect(_ name: String) async throws -> RawClient {
            let client = try await RawClient(port: port, identity: try files.identity(name, authority: "both"))
            _ = try await client.greet()
            return client
        }
        let (old, far, new) = (try await connect("old-stat"), try await connect("far"), try await connect("new-stat"))
        try identity.renew(try files.identity("old-node", authority: "both"))
        await world.server.sweep()
        #expect(await world.server.load().connections == 3)

        if expires {
            clock.advance(milliseconds: 30 * 3_600_000)
        } else {
            try identity.renew(try files.identity("new-node", authority: "new"))
        }
        await world.server.sweep()
        for client in [old, far] {
            try await client.waitUntilClosed()
            #expect(client.frames.last?.error == WireError(.unauthenticated, detail: PeerTrust.endedText))
        }
        try new.send(Bind(), 7)
        #expect(try await new.answer(7).error == nil)
        await world.stop()
    }
}
