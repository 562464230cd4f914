import Core
import Records
import TestSupport
import TestTLS
import Testing
import Wire

@testable import QueryService

/// What a client still gets from a node that stops, and what it does not.
@Suite(.serialized) struct StopTests {
    /// Ten records of 60,000 bytes. An answer with each of them twelve times is more than two sockets hold.
    private func fill(_ world: World) async throws -> [[UInt8]] {
        let owner = try await world.client("own")
        defer { owner.close() }
        let houses = try world.dataset("houses")
        for number in 0..<10 {
            let name = String(repeating: "a", count: 60_000)
            try await owner.put(World.key(number), in: houses, [.init(FieldID(1), .string(name))])
        }
        return (0..<120).map { World.key($0 % 10) }
    }

    /// The client begins to read after the time that TLS takes for a farewell.
    @Test func anAnswerUnderWayIsDelivered() async throws {
        let world = try await World { $0.outgoingBytesMax = 64 << 10 }
        let keys = try await fill(world)
        let client = try await RawClient(world, as: "stat", receiveBufferBytes: 8_192)
        let preamble = RequestPreamble(handle: try await client.greet(), dataset: try world.dataset("houses"))
        try await client.setReading(false)
        try client.send(MultiGet(preamble: preamble, keys: keys), 1)
        while await world.server.load().paused == 0 { try await Task.sleep(for: .milliseconds(1)) }
        let server = world.server
        let stopping = Task { await server.stop(withinMilliseconds: 30_000) }
        try await Task.sleep(for: .milliseconds(900))
        try await client.setReading(true)
        await stopping.value
        #expect(world.server.connections == 0)
        try await client.waitUntilClosed()
        #expect(try RecordsReply(decoding: try await client.answer(1).body).records.count == keys.count)
        #expect(client.frames.contains { $0.opcode == Opcode.goAway.rawValue })
        await world.stop()
    }

    /// The bound of a stop holds for who takes nothing.
    @Test func whoTakesNothingIsNotWaitedForLonger() async throws {
        let world = try await World { $0.outgoingBytesMax = 64 << 10 }
        let keys = try await fill(world)
        let client = try await RawClient(world, as: "stat", receiveBufferBytes: 8_192)
        let preamble = RequestPreamble(handle: try await client.greet(), dataset: try world.dataset("houses"))
        try await client.setReading(false)
        try client.send(MultiGet(preamble: preamble, keys: keys), 1)
        while await world.server.load().paused == 0 { try await Task.sleep(for: .milliseconds(1)) }
        await world.server.stop(withinMilliseconds: 100)
        try await until("its socket is closed") { world.server.connections == 0 }
        client.close()
        await world.stop()
    }

    /// Keys of TLS are good for so many bytes, and the client goes on with a new connection.
    @Test func aConnectionIsReplacedBeforeItsKeysAreWornOut() async throws {
        let world = try await World { $0.tlsKeyBytesMax = 100_000 }
        let keys = try await fill(world)
        let client = try await RawClient(world, as: "stat")
        let preamble = RequestPreamble(handle: try await client.greet(), dataset: try world.dataset("houses"))
        await world.server.sweep()
        try client.send(Get(preamble: preamble, key: keys[0]), 1)
        #expect(try await client.answer(1).opcode == Opcode.record.rawValue)
        #expect(!client.frames.contains { $0.opcode == Opcode.goAway.rawValue })
        try client.send(Get(preamble: preamble, key: keys[0]), 2)
        #expect(try await client.answer(2).opcode == Opcode.record.rawValue)
        await world.server.sweep()
        try await client.waitUntilClosed()
        #expect(try GoAway(decoding: try #require(client.frames.last).body).reason == ErrorCode.goingAway.rawValue)
        await world.stop()
    }

    /// Nobody may grant credit any more, and the next node goes on behind the last batch.
    @Test func aScanWithoutCreditEnds() async throws {
        let world = try await World()
        try await world.fill(20)
        let client = try await RawClient(world, as: "stat")
        let preamble = RequestPreamble(handle: try await client.greet(), dataset: try world.dataset("houses"))
        try client.send(Scan(preamble: preamble, selection: Selection(), batchRecords: 5, credit: 1), 1)
        #expect(try await client.answer(1).opcode == Opcode.scanBatch.rawValue)
        let server = world.server
        let stopping = Task { await server.stop(withinMilliseconds: 30_000) }
        try await client.waitUntilClosed()
        await stopping.value
        #expect(client.frames.filter { $0.stream == 1 }.last?.error?.code == .shuttingDown)
        await world.stop()
    }
}
