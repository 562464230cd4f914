import Core
import Records
import TestSupport
import TestTLS
import TestTraits
import Testing
import Tokens
import Wire

@testable import QueryService

/// More tokens than anybody needs.
@Suite(.serialized) struct TokenFloodTests {
    private func record(_ client: RawClient, _ handle: UInt32, _ dataset: DatasetID, _ stream: UInt32) async throws
        -> Bool
    {
        try client.send(Get(preamble: RequestPreamble(handle: handle, dataset: dataset), key: World.key(0)), stream)
        return try await client.answer(stream).opcode == Opcode.record.rawValue
    }

    @Test(.slow) func twentyThousandTokensOnAConnectionAreBounded() async throws {
        let most = Limits.handlesPerGateway - 1
        let world = try await World { $0.handlesByTokenMax = most + 1 }
        try await world.fill(1)
        let bus = try await Bus(in: world)
        let houses = try world.dataset("houses")
        let client = try await RawClient(world, as: "bus")
        // The gateway's own is one of them.
        _ = try await client.greet()
        let greeting = client.frames.count
        for thousand in 0..<20 {
            var all: [UInt8] = []
            for number in UInt32(1)...1_000 {
                all += try RawClient.frame(
                    Bind(token: bus.token(for: "stat", #","jti":\#(thousand * 1_000 + Int(number))"#)), number)
            }
            client.send(all)
            try await until("\(thousand + 1) thousand answers come") {
                client.frames.count == greeting + 1_000 * (thousand + 1)
            }
        }
        let answers = client.frames.dropFirst(greeting)
        let bound = try answers.filter { $0.opcode == Opcode.bound.rawValue }.map {
            try Bound(decoding: $0.body).handle
        }
        #expect(bound.count == most && Set(bound).count == most)
        #expect(answers.count { $0.error?.code == .throttled } == 20_000 - most)
        // Those that there are go on.
        for (place, handle) in [try #require(bound.first), try #require(bound.last)].enumerated() {
            #expect(try await record(client, handle, houses, 2_000 + UInt32(place)))
        }
        // All connections together have their bound too, and places are free again with a connection's end.
        let other = try await RawClient(world, as: "bus")
        _ = try await other.greet()
        #expect(try await other.bind(bus.token(for: "own"), 1).get().principal == "consumer/own/sys")
        #expect(try await other.bind(bus.token(for: "tax"), 2) == .failure(WireError(.throttled)))
        client.close()
        try await until("the connection has ended") { world.server.connections == 1 }
        #expect(try await other.bind(bus.token(for: "tax"), 3).get().principal == "consumer/tax/sys")
        other.close()
        await world.stop()
    }

    /// A false token costs a check by every key that may have signed it.
    @Test(.slow) func forgedTokensWithoutPauseLeaveOthersTheirTurn() async throws {
        let world = try await World { $0.turnMilliseconds = 0 }
        try await world.fill(1)
        let bus = try await Bus(in: world)
        let houses = try world.dataset("houses")
        let token = bus.token(for: "own")
        let signed = token.prefix(through: token.lastIndex(of: UInt8(ascii: ".")) ?? 0)
        let count = UInt32(2_000)
        var forged: [UInt8] = []
        for number in 1...count {
            let token = signed + Base64.encodeURL(SystemRandom.bytes(64)).utf8
            forged += try RawClient.frame(Bind(token: Array(token)), number)
        }
        let good = try await RawClient(world, as: "own")
        let handle = try await good.greet()
        // Connections on every event loop.
        var bad: [RawClient] = []
        for _ in 0..<4 {
            let client = try await RawClient(world, as: "bus")
            _ = try await client.greet()
            bad.append(client)
        }
        for client in bad { client.send(forged) }
        var load = QueryLoad()
        for _ in 0..<10_000 where load.requestsUnderWay < 1_000 { load = await world.server.load() }
        #expect(load.requestsUnderWay >= 1_000)
        for stream in UInt32(1)...20 { #expect(try await record(good, handle, houses, stream)) }
        load = await world.server.load()
        #expect(load.requestsUnderWay > 0, "twenty answers came before the forged tokens were looked at")
        for client in bad {
            // In steps, each with a bound of its own: a debug build takes long over 8,000 signatures.
            for some in stride(from: 100, to: Int(count), by: 100) {
                try await until("\(some) answers have come") { client.frames.count >= some }
            }
            try await until("every answer comes") { client.frames.count == Int(count) + 2 }
            #expect(client.frames.dropFirst(2).allSatisfy { $0.error?.code == .unauthenticated })
        }
        let told = world.events.withLock { $0 }.count {
            if case .refusedToken("gateway/ops/bus", "bus", TokenRule.signature.rawValue, _) = $0 {
                true
            } else {
                false
            }
        }
        #expect(told == 4 * Int(count))
        #expect(try await bad[0].bind(token, count + 1).get().principal == "consumer/own/sys")
        for client in bad + [good] { client.close() }
        try await until("they are gone") { world.server.connections == 0 }
        #expect(await world.server.load() == QueryLoad())
        await world.stop()
    }
}
