import Core
import KhoClient
import Records
import Store
import Testing
import Wire

@testable import Replica

/// What readers get beside loads and other writes. No leader's thread takes the steps here.
@Suite struct LoadedReadTests {
    private static let rows: Int = Int(Limits.smallLoadRows) + 452
    private let brief: ReadOptions = ReadOptions(deadline: .milliseconds(300))

    private func stage(_ numbers: Range<Int>, in load: LogIndex, of houses: DatasetID, by client: KhoClient)
        async throws -> UInt64
    {
        var options = WriteOptions()
        options.mark = ImportMark(load: load, order: UInt32(numbers.lowerBound), lines: numbers.map { UInt32($0 + 1) })
        let operations = numbers.map {
            WriteOperation(
                kind: .put, dataset: houses, key: World.key($0), fields: [.init(FieldID(1), .string("loaded"))])
        }
        return try await client.batch(operations, options).value.rawValue
    }

    private func commit(_ houses: DatasetID, by client: KhoClient) async throws {
        let load = try #require(try await client.beginLoad(of: houses))
        var sum: UInt64 = 0
        for first in stride(from: 0, to: Self.rows, by: 500) {
            sum += try await stage(first..<first + 500, in: load, of: houses, by: client)
        }
        try await client.commitLoad(load, of: houses, .init(sum: sum))
    }

    private func step(_ world: World) async throws -> Bool {
        let step = try world.store.withReadView { view throws(StoreError) in try view.nextLoadStep()
        }
        if let step { try await world.apply(.load(step)) }
        return step != nil
    }

    private func names(_ scan: KhoScan) async throws -> [String] {
        var names: [String] = []
        for try await record in scan { names.append(record[FieldID(1)]?.text ?? "") }
        return names
    }

    @Test func countsAndScansWaitForTheOwnersLoadAndAGetDoesNot() async throws {
        let world = try await World()
        try await world.fill(10)
        let (owner, reader, houses) = (
            try await world.client("own"), try await world.client("stat"), try world.dataset("houses")
        )
        try await commit(houses, by: owner)
        await #expect(throws: KhoError.self) { try await reader.count(houses, Selection(), brief) }
        try #require(try await step(world))
        #expect(try await owner.describe(houses)?.summary?.isLoading == true)
        #expect(try await reader.get(World.key(3), from: houses, brief).value != nil)
        await #expect(throws: KhoError.self) { try await reader.count(houses, Selection(), brief) }
        await #expect(throws: KhoError.self) { try await names(reader.scan(houses, Selection(), brief)) }
        async let waiting = reader.count(houses).value
        while try await step(world) {}
        #expect(try await waiting == UInt64(Self.rows))
        #expect(try await names(reader.scan(houses)) == Array(repeating: "loaded", count: Self.rows))
        #expect(try await owner.describe(houses)?.summary?.loadedAt != nil)
        for client in [owner, reader] { client.close() }
        await world.stop()
    }

    @Test(arguments: [true, false]) func aFeedsWholeCopyHasNoneOrAllOfALoad(beginsBefore: Bool) async throws {
        let world = try await World.watched(houses: 10)
        let (owner, houses) = (try await world.client("own"), try world.dataset("houses"))
        let follower = try await Follower(world, as: "own")
        if beginsBefore { try await follower.catchUp() }
        try await commit(houses, by: owner)
        repeat {
            guard (try? await follower.ask())?.isWhole == true else { continue }
            #expect([0, Self.rows].contains(follower.copy.values.count { $0.contains(.string("loaded")) }))
        } while try await step(world)
        try await follower.catchUp()
        #expect(follower.copy.count == Self.rows && follower.copy.values.allSatisfy { $0.contains(.string("loaded")) })
        owner.close()
        await world.stop()
    }

    @Test func anExportHasOneMomentButNoErasedRecordAndNoWithdrawnRight() async throws {
        let world = try await World()
        try await world.fill(200)
        let (owner, reader, houses) = (
            try await world.client("own"), try await world.client("stat"), try world.dataset("houses")
        )
        let moment = ScanMoment(of: try #require(try await reader.describe(houses)))
        #expect(try await names(reader.scan(houses, limit: 1).at(moment)) == ["house 0!"])
        try await commit(houses, by: owner)
        try #require(try await step(world))
        _ = try await owner.erase(World.key(150), in: houses, if: .none, WriteOptions())
        try await owner.put(World.key(150), in: houses, [.init(FieldID(1), .string("another"))], if: .absent)
        #expect(
            try await names(reader.scan(houses).at(moment)) == (0..<200).filter { $0 != 150 }.map { "house \($0)!" })
        try await world.change(.agreement, ["code": "stat-all"], .revoke)
        await #expect(throws: KhoError.self) { try await names(reader.scan(houses, Selection(), brief).at(moment)) }
        for client in [owner, reader] { client.close() }
        await world.stop()
    }

    @Test func aReaderSlowsBulkWorkAndAnImporterThatWaitsDoesNot() async throws {
        let world = try await World()
        let (owner, houses) = (try await world.client("own"), try world.dataset("houses"))
        let load = try #require(try await owner.beginLoad(of: houses))
        func hasReaders() -> Bool { world.replica.context.hasReaders.load(ordering: .relaxed) }
        _ = try await owner.status(ofLoad: load, of: houses)
        #expect(!hasReaders())
        _ = try await owner.get(World.key(1), from: houses)
        #expect(hasReaders())
        owner.close()
        await world.stop()
    }

    @Test func anErasedKeyIsRefusedBeforeTheLog() async throws {
        let world = try await World()
        try await world.fill(10)
        let (owner, houses) = (try await world.client("own"), try world.dataset("houses"))
        _ = try await owner.erase(World.key(4), in: houses, if: .none, WriteOptions())
        let load = try #require(try await owner.beginLoad(of: houses))
        let before = world.store.applied.position
        let error = await #expect(throws: KhoError.self) { try await stage(0..<10, in: load, of: houses, by: owner) }
        #expect(error?.isNode(.erased) == true && world.store.applied.position == before)
        owner.close()
        await world.stop()
    }

    @Test func aMirrorIsSentOnlyTheKeysThatItsFileLacks() async throws {
        let world = try await World()
        try await world.fill(10)
        let (owner, houses) = (try await world.client("own"), try world.dataset("houses"))
        let hashes = (1..<10).map { World.key($0).withUnsafeBytes { KeyExceptions.hash($0) } }.sorted()
        #expect(
            try await names(owner.scan(houses).except(KeyExceptions(range: 0...UInt64.max, hashes: hashes))) == [
                "house 0!"
            ])
        owner.close()
        await world.stop()
    }
}
