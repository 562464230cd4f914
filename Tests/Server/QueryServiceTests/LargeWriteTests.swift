import Core
import KhoClient
@testable import QueryService
import Records
import Replica
import Store
import TestSupport
import TestTLS
import Testing
import Wire

/// Large writes wait while those in flight fill the window.
@Suite struct LargeWriteTests {
    private func large(_ number: Int, _ houses: DatasetID) -> WriteOperation {
        let name = String(repeating: "n", count: 4 * Limits.lightRequestBytes) + "\(number)"
        return WriteOperation(kind: .put, dataset: houses, key: World.key(number), fields: [.init(FieldID(1), .string(name)), .init(FieldID(2), .string("219"))])
    }

    /// So many large writes in one piece, on the streams from 11 on, then what else there is.
    private func send(_ count: Int, _ client: RawClient, _ handle: UInt32, _ houses: DatasetID, then more: [UInt8] = []) async throws {
        try client.send(OpenSession(handle: handle), 5)
        let session = try SessionOpened(decoding: try await client.answer(5).body).session
        var bytes: [UInt8] = []
        for number in 0..<count {
            let write = Write(large(number, houses), preamble: RequestPreamble(handle: handle), session: session, sequence: UInt64(number) + 1)
            bytes += try RawClient.frame(write, UInt32(11 + number))
        }
        client.send(bytes + more)
    }

    /// The same with a small write behind them, whose answer says that they have come. Its index.
    @discardableResult
    private func deliver(_ count: Int, _ client: RawClient, _ houses: DatasetID, then more: [UInt8] = []) async throws -> LogIndex {
        let handle = try await client.greet()
        let put = WriteOperation(kind: .put, dataset: houses, key: World.key(900), fields: [.init(FieldID(1), .string("small"))])
        let small = Write(put, preamble: RequestPreamble(handle: handle), session: SessionID(0), sequence: 0)
        try await send(count, client, handle, houses, then: more + RawClient.frame(small, 900))
        return try Written(decoding: try await client.answer(900).body).index
    }

    private func held(_ world: World) async -> Int { await world.server.turns().reduce(0) { $0 + $1.largeWritesHeld } }

    /// A world that begins the first large write and holds the others until the clock goes on.
    private func throttled(by clock: TestClock = TestClock()) async throws -> World {
        try await World {
            $0.bulkWindowBytes = 0
            clock.set(&$0)
        }
    }

    /// Lets time pass until none is held.
    private func release(_ world: World, _ clock: TestClock) async throws {
        for _ in 0..<10_000 {
            guard await world.server.load().requestsKeptBack > 0 else { return }
            clock.advance(milliseconds: 5)
            try await Task.sleep(for: .milliseconds(1))
        }
    }

    /// In their order, each once; what is small passes them.
    @Test func whatIsHeldIsBegunLater() async throws {
        let clock = TestClock()
        let world = try await throttled(by: clock)
        let houses = try world.dataset("houses")
        let client = try await RawClient(world, as: "own")
        let passed = try await deliver(20, client, houses)
        try await release(world, clock)
        var indexes: [LogIndex] = []
        for number in 0..<20 {
            let answer = try await client.answer(UInt32(11 + number))
            #expect(answer.opcode == Opcode.written.rawValue, "\(answer)")
            indexes.append(try Written(decoding: answer.body).index)
        }
        #expect(indexes == indexes.sorted() && Set(indexes).count == 20)
        #expect(passed < indexes[1])
        #expect(await held(world) == 19)
        let reader = try await world.client("own")
        for number in 0..<20 { #expect(try await reader.get(World.key(number), from: houses).value?[FieldID(1)] == large(number, houses).fields[0].value) }
        let load = await world.server.load()
        #expect(load.heldBytes == 0 && load.requestsKeptBack == 0)
        reader.close()
        client.close()
        await world.stop()
    }

    /// The clock stands still, so only answers let the others begin.
    @Test func eachAnswerMakesRoomInTheWindow() async throws {
        let clock = TestClock()
        let world = try await World {
            $0.bulkWindowBytes = BulkWindow.stepBytes
            clock.set(&$0)
        }
        let houses = try world.dataset("houses")
        let client = try await RawClient(world, as: "own")
        let preamble = RequestPreamble(handle: try await client.greet())
        world.partners.hold(true)
        defer { world.partners.hold(false) }
        for number in 0..<20 {
            try client.send(Write(large(number, houses), preamble: preamble, session: .none, sequence: 0), UInt32(11 + number))
        }
        while await world.server.load().requestsUnderWay < 20 { try await Task.sleep(for: .milliseconds(1)) }
        #expect(await world.server.load().requestsKeptBack == 16)
        world.partners.hold(false)
        for number in 0..<20 { #expect(try await client.answer(UInt32(11 + number)).opcode == Opcode.written.rawValue) }
        client.close()
        await world.stop()
    }

    @Test func aWindowBelowAStepLeavesAGapAfterEachAnswer() async throws {
        let clock = TestClock()
        let world = try await World {
            $0.bulkWindowBytes = BulkWindow.narrowestBytes
            clock.set(&$0)
        }
        let client = try await RawClient(world, as: "own")
        try await deliver(3, client, try world.dataset("houses"))
        for number in 0..<3 {
            #expect(try await client.answer(UInt32(11 + number)).opcode == Opcode.written.rawValue)
            #expect(await world.server.load().requestsKeptBack == 2 - number)
            clock.advance(milliseconds: 16)
        }
        client.close()
        await world.stop()
    }

    @Test func readsCountAsDelayedByTheShareOfTimeWithoutAProcessor() {
        var waits = ProcessorWaits()
        let delayed = [(100, 0), (500, 25), (501, 50), (900, 125), (999, 200)].enumerated().map { turn, totals in
            let now = MonotonicTime(nanoseconds: UInt64(turn) * 100_000_000)
            return waits.sample(at: now, reads: totals.0, applied: LogIndex(UInt64(min(turn, 3)))) { totals.1 * 1_000_000 }
        }
        #expect(delayed == [0, 100, 0, 200, 0])
    }

    @Test func whereNobodyWaitsNothingIsHeld() async throws {
        let world = try await World()
        let houses = try world.dataset("houses")
        let client = try await RawClient(world, as: "own")
        try await send(20, client, try await client.greet(), houses)
        for number in 0..<20 { #expect(try await client.answer(UInt32(11 + number)).opcode == Opcode.written.rawValue) }
        #expect(await held(world) == 0)
        client.close()
        await world.stop()
    }

    private func lookedOn(_ world: World, after reads: Int, of houses: DatasetID, by reader: KhoClient) async throws -> Int {
        let before = await world.server.turns().reduce(0) { $0 + $1.lookedOn }
        // A key that nobody writes. A record would be logged, and no loop looks on while a line waits for its sync.
        for _ in 0..<reads { _ = try await reader.get(World.key(500), from: houses) }
        return await world.server.turns().reduce(0) { $0 + $1.lookedOn } - before
    }

    @Test func noLoopLooksOnWhileOneIsUnderWay() async throws {
        let world = try await throttled()
        let houses = try world.dataset("houses")
        let reader = try await world.client("own")
        #expect(try await lookedOn(world, after: 10, of: houses, by: reader) > 0)
        let client = try await RawClient(world, as: "own")
        try await deliver(20, client, houses)
        #expect(try await lookedOn(world, after: 10, of: houses, by: reader) == 0)
        #expect(await world.server.load().requestsKeptBack == 19)
        client.close()
        // Who has gone has none under way.
        var looked = 0
        for _ in 0..<1_000 where looked == 0 { looked = try await lookedOn(world, after: 10, of: houses, by: reader) }
        #expect(looked > 0)
        reader.close()
        await world.stop()
    }

    /// A scan may go on for as long as its client likes.
    @Test func loopsLookOnWhileALargeScanIsUnderWay() async throws {
        let world = try await World()
        try await world.fill(9)
        let houses = try world.dataset("houses")
        // Its reads are not logged: a loop does not look on while it waits for the log.
        let reader = try await world.client("stat"), client = try await RawClient(world, as: "own")
        let selection = Selection(filter: "name <> '" + String(repeating: "x", count: Limits.lightRequestBytes) + "'")
        let preamble = RequestPreamble(handle: try await client.greet(), dataset: houses)
        try client.send(Scan(preamble: preamble, selection: selection, batchRecords: 1, credit: 1), 11)
        #expect(try await client.answer(11).opcode == Opcode.scanBatch.rawValue)
        #expect(try await lookedOn(world, after: 10, of: houses, by: reader) > 0)
        reader.close()
        client.close()
        await world.stop()
    }

    /// Or somebody who sends half of a frame and then nothing would slow down everybody's reads.
    @Test func loopsLookOnWhileOneIsComing() async throws {
        // Half a frame is nobody's slowness here, however long the machine takes.
        let clock = TestClock()
        let world = try await World { clock.set(&$0) }
        let houses = try world.dataset("houses")
        let reader = try await world.client("own"), client = try await RawClient(world, as: "own")
        let handle = try await client.greet()
        let name = String(repeating: "n", count: 4 * Limits.receivedBytesFree)
        let put = WriteOperation(kind: .put, dataset: houses, key: World.key(900), fields: [.init(FieldID(1), .string(name))])
        let frame = try RawClient.frame(Write(put, preamble: RequestPreamble(handle: handle), session: SessionID(0), sequence: 0), 11)
        client.send(Array(frame.prefix(frame.count / 2)))
        var load = QueryLoad()
        for _ in 0..<10_000 where load.heldBytes == 0 {
            load = await world.server.load()
            try await Task.sleep(for: .milliseconds(1))
        }
        #expect(load.heldBytes > 0, "half of it has not come")
        #expect(try await lookedOn(world, after: 10, of: houses, by: reader) > 0)
        client.send(Array(frame.suffix(from: frame.count / 2)))
        #expect(try await client.answer(11).opcode == Opcode.written.rawValue)
        reader.close()
        client.close()
        await world.stop()
    }

    @Test func aCancelledOneIsNotBegun() async throws {
        let clock = TestClock()
        let world = try await throttled(by: clock)
        let houses = try world.dataset("houses")
        let client = try await RawClient(world, as: "own")
        try await deliver(20, client, houses, then: RawClient.frame(Cancel(), 30))
        try await release(world, clock)
        #expect(try await client.answer(30).error?.code == .cancelled)
        for number in 0..<19 { #expect(try await client.answer(UInt32(11 + number)).opcode == Opcode.written.rawValue) }
        let reader = try await world.client("own")
        #expect(try await reader.get(World.key(19), from: houses).value == nil)
        reader.close()
        client.close()
        await world.stop()
    }

    /// Neither what it holds, nor what it would have written.
    @Test func aConnectionThatEndsTakesThemWithIt() async throws {
        let world = try await throttled()
        let houses = try world.dataset("houses")
        let client = try await RawClient(world, as: "own")
        try await deliver(20, client, houses)
        client.close()
        try await until("the connection is gone") { world.server.connections == 0 }
        #expect(await world.server.load() == QueryLoad())
        let reader = try await world.client("own")
        #expect(try await reader.get(World.key(1), from: houses).value == nil)
        reader.close()
        await world.stop()
    }
}
