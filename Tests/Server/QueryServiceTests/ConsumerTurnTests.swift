import Core
import TestSupport
import TestTLS
import Testing
import Wire

@testable import QueryService

/// Long requests take turns by principal, though the bus brings all of them over one connection.
@Suite struct ConsumerTurnTests {
    @Test func aPagePassesAnotherConsumersCounts() async throws {
        let world = try await World {
            $0.examinedMax = 5
            $0.stepMilliseconds = 600_000
        }
        try await world.fill(100)
        let bus = try await Bus(in: world)
        let client = try await RawClient(world, as: "bus")
        _ = try await client.greet()
        var preambles: [RequestPreamble] = []
        // Several tokens give the first consumer no more turns.
        for (number, name) in ["stat", "stat", "tax"].enumerated() {
            let bound = try await client.bind(bus.token(for: name, #","n":\#(number)"#), UInt32(100 + number)).get()
            preambles.append(RequestPreamble(handle: bound.handle, dataset: try world.dataset("houses")))
        }
        var frames: [UInt8] = []
        for number in 0..<24 {
            let count = Count(preamble: preambles[number % 2], selection: Selection(filter: "name = 'none'"))
            frames += try RawClient.frame(count, UInt32(11 + number))
        }
        let before = client.frames.count
        client.send(try frames + RawClient.frame(Scan(preamble: preambles[2], selection: Selection(), limit: 3), 99))
        try await until("all are answered") { client.frames.count == before + 25 }
        #expect(client.frames[before].stream == 99 && client.frames.allSatisfy { $0.error == nil })
        client.close()
        await world.stop()
    }
}
