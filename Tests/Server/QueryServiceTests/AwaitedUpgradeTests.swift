import Core
import Store
import TestTLS
import Testing
import Wire

/// What clients get from a node whose state is below `Level.oldestServed`.
@Suite(.serialized) struct AwaitedUpgradeTests {
    @Test func noClientIsServedUntilTheLevelIsRaised() async throws {
        let world = try await World(level: .first)
        let client = try await RawClient(world, as: "own")
        try client.send(Hello(client: "test", clientVersion: "0"), 0)
        var stream: UInt32 = 0
        func ask(_ message: any WireMessage) async throws -> RawClient.Frame {
            stream += 1
            try client.send(message, stream)
            return try await client.answer(stream)
        }
        let stale = RequestPreamble(
            handle: 1, dataset: try world.dataset("units"), consistency: .stale(maxAgeMilliseconds: 600_000))
        let (read, write) = (Get(preamble: stale, key: World.key(0)), OpenSession(handle: 1))
        for level in 1...Level.oldestServed.rawValue {
            for token in ["", Bind.anonymous, "a.b.c"] {
                #expect(try await ask(Bind(token: Array(token.utf8))).error == WireError.awaitsUpgrade)
            }
            // Every other request needs the handle that was refused.
            #expect(try await ask(read).error?.code == .unknownHandle)
            #expect(try await ask(write).error?.code == .unknownHandle)
            try await world.apply(.level(Level(rawValue: level), actor: PrincipalID(2)))
        }
        #expect(try Bound(decoding: try await ask(Bind()).body).handle == 1)
        #expect(try await ask(read).error == nil)
        #expect(try await ask(write).error == nil)
        #expect(WireError.awaitsUpgrade.code == .unavailable)
        #expect(WireError.awaitsUpgrade.detail.contains("kho cluster upgrade"))
        await world.stop()
    }
}
