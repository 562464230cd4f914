import Core
import KhoClient
import Records
import TestTLS
import Testing
import Wire

@testable import QueryService

/// A gateway goes on with a request whose token has expired since it began.
@Suite struct GraceTests {
    private let clock = TestClock()
    private let refused = WireError(.unauthenticated)
    private static let hour: UInt64 = 3_600_000

    @Test func aGraceHasAHandleOfItsOwnAndABound() async throws {
        let world = try await World(settings: clock.set)
        let bus = try await Bus(in: world, clock: clock)
        // Ahead of the log's time, which counts where it is later.
        clock.advance(milliseconds: Self.hour)
        let client = try await RawClient(world, as: "bus")
        _ = try await client.greet()
        let token = bus.token(for: "own", endsIn: 3_000)
        let graced = try await client.bind(token, 1, grace: .max).get()
        let plain = try await client.bind(token, 2).get()
        #expect(graced.handle != plain.handle && graced.principal == plain.principal)
        #expect(graced.endsAt == clock.wallMilliseconds + BindHandler.graceHandleMilliseconds)
        #expect(try await client.bind(token, 3, grace: Bind.graceMillisecondsMax).get() == graced)
        client.close()

        // Another connection knows nothing of the first.
        let end = try #require(plain.endsAt)
        clock.advance(milliseconds: UInt64(end - clock.wallMilliseconds) + Bind.graceMillisecondsMax - 1)
        let other = try await RawClient(world, as: "bus")
        _ = try await other.greet()
        #expect(try await other.bind(token, 1, grace: .max).get().endsAt == clock.wallMilliseconds + 1)
        #expect(try await other.bind(token, 2) == .failure(refused))
        #expect(try await other.bind(token, 3, grace: Self.hour) == .failure(refused))
        clock.advance(milliseconds: 1)
        #expect(try await other.bind(token, 4, grace: .max) == .failure(refused))
        other.close()
        await world.stop()
    }

    @Test func scansAndWritesGoOnUntilAccessIsWithdrawn() async throws {
        // Tokens go by this clock, and connections by the real one.
        let world = try await World { [clock] in $0.wallClock = { clock.wallMilliseconds } }
        try await world.fill(30)
        let bus = try await Bus(in: world, clock: clock)
        let houses = try world.dataset("houses")
        let gateway = try await world.client("bus")
        let plain = gateway.as(.token(String(decoding: bus.token(for: "own"), as: UTF8.self)))
        let lasting = plain.withGrace(milliseconds: Bind.graceMillisecondsMax)
        try await plain.delete(World.key(0), in: houses)

        var batches = lasting.scan(houses, Selection(), batchRecords: 10).steadyBatches().makeAsyncIterator()
        var count = 0
        while let rows = try await batches.next() {
            count += rows.count
            clock.advance(milliseconds: Self.hour)
        }
        #expect(count == 29)
        try await lasting.delete(World.key(1), in: houses)
        #expect(try await lasting.get(World.key(1), from: houses).value == nil)
        await #expect(throws: KhoError.node(refused)) { try await plain.get(World.key(2), from: houses) }

        try await world.change(.issuer, ["code": "bus", "active": false])
        // By the handle, and by a new BIND.
        for _ in 0..<2 {
            await #expect(throws: KhoError.node(refused)) { try await lasting.delete(World.key(2), in: houses) }
        }
        gateway.close()
        await world.stop()
    }
}
