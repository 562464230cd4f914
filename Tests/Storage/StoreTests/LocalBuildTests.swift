import Catalogue
import Core
import Glibc
import LMDB
import Records
import TestSeed
import Testing

@testable import Store

/// From level 8 on each node builds an index itself, and the state does not show how far it has come.
@Suite struct LocalBuildTests {
    /// By key, the record's name.
    private typealias Model = [String: String]

    private static let longKey = String(repeating: "z", count: Limits.indexedKeyBytes + 1)

    /// Many names begin with the same 16 bytes, some are shorter, and some repeat.
    private static func name(_ random: inout SeededRandom) -> String {
        let number = random.next() % 200_000
        return number % 3 == 0 ? "\(number % 700)" : "Nguyễn Thị Thanh \(number)"
    }

    private func world(_ count: Int, level: Level = .eight, seed: UInt64 = 1) throws -> (Fixture, Model) {
        var (random, model) = (SeededRandom(seed: seed), Model())
        let world = try Fixture.withFirms()
        try world.apply(.level(level, actor: Fixture.admin))
        for start in stride(from: 0, to: count, by: Limits.batchOperations) {
            let keys = (start..<count).prefix(Limits.batchOperations).map { "k\($0)" }
            for key in keys { model[key] = Self.name(&random) }
            _ = try world.write(keys.map { try world.firm($0, model[$0] ?? "") })
        }
        return (world, model)
    }

    /// Works until the node has prepared an index or has nothing to do, and returns the number of portions.
    @discardableResult
    private func work(_ world: Fixture, portionsMax: Int = 1_000) throws -> Int {
        var portions = 0
        while world.store.hasIndexWork, portions < portionsMax {
            try world.store.workOnIndexes(mayGrow: true)
            portions += 1
        }
        return portions
    }

    /// The rows of the tree, with those that are only this node's.
    private func rows(_ world: Fixture) throws -> (count: Int, bytes: Int) {
        let generation = world.store.open.generation
        let transaction = try generation.environment.beginRead()
        return (
            try transaction.count(generation.databases[.indexes]), try transaction.bytes(generation.databases[.indexes])
        )
    }

    private func follow(_ leader: Fixture, _ node: Fixture) throws {
        _ = try node.store.apply(leader.log.filter { $0.index > node.store.applied.position.index })
    }

    private func expectExact(_ world: Fixture, _ model: Model, _ comment: Comment? = nil) throws {
        let wanted = model.map { (Array($1.utf8) + [0] + $0.utf8, $0) }.sorted { $0.0.lexicographicallyPrecedes($1.0) }
        #expect(try world.walked().elementsEqual(wanted.map(\.1)), comment)
        #expect(try world.status().duplicates == model.count - Set(model.values).count, comment)
        #expect(try world.status().isUsable && world.rescanned() != nil, comment)
    }

    /// One node works between the writes, one restarts, one begins with a snapshot, and one only applies the log.
    @Test(arguments: [1, TestSeed.value % 1_000_000])
    func nodesThatBuildAtDifferentTimesHaveEqualStates(seed: UInt64) throws {
        var (leader, model) = try world(40_000, seed: seed)
        var random = SeededRandom(seed: seed + 1)
        let (restarting, late) = (try leader.copyBySnapshot(), try leader.copyBySnapshot())
        var joined = late
        try leader.declare([Fixture.index("name", unique: 1)])
        let index = try leader.indexes[0].id, turnOfSnapshot = Int(random.next() % 30)
        for turn in 0..<30 {
            var batch: [String: WriteOperation] = [:]
            for key in (0..<random.next() % 400).map({ _ in "k\(random.next() % 41_000)" }) {
                model[key] = random.next() % 4 == 0 ? nil : Self.name(&random)
                batch[key] = try model[key].map { try leader.firm(key, $0) } ?? leader.removal(key)
            }
            _ = try leader.write(batch.sorted { $0.key < $1.key }.map(\.value))
            try work(leader, portionsMax: Int(random.next() % 3))
            try follow(leader, restarting)
            try work(restarting, portionsMax: 2)
            if turn % 12 == 11 {
                try restarting.store.checkpoint()
                try restarting.reopen()
            }
            if turn == turnOfSnapshot { joined = try leader.copyBySnapshot() }
            #expect(try restarting.store.digest() == leader.store.digest(), "seed \(seed), turn \(turn)")
        }
        #expect(try rows(leader).count > 0 && leader.status().entries == 0 && leader.rescanned() != nil)
        try leader.apply(.indexReady(index))
        try expectExact(leader, model, "seed \(seed)")
        for node in [restarting, late, joined] {
            try follow(leader, node)
            #expect(try node.store.digest() == leader.store.digest() && rows(node).count == model.count, "seed \(seed)")
        }
    }

    @Test func aPreparedIndexCostsItsLastEntryAFewPagesAndFillsItsOwn() throws {
        let (world, model) = try world(20_000)
        try world.declare([Fixture.index("name", unique: 1)])
        let index = try world.indexes[0].id
        try work(world)
        #expect(world.store.preparedIndex == index && world.store.progress(ofIndex: index) == 20_000)
        let written = world.store.writtenBytes
        try world.apply(.indexReady(index))
        #expect(world.store.writtenBytes - written < 64 << 10)
        try expectExact(world, model)
        #expect(try 10 * world.entryKeys.reduce(0) { $0 + $1.count + 14 } > 9 * rows(world).bytes)
        #expect(try work(world) == 1 && world.store.preparedIndex == nil)
    }

    @Test func steadyWritesDoNotOutrunABuild() throws {
        var (world, model) = try world(6_000)
        try world.declare([Fixture.index("name", unique: 1)])
        for turn in 0..<40 where world.store.preparedIndex == nil {
            let keys = (0..<400).map { "k\($0)" }
            for key in keys { model[key] = "\(turn) \(key)" }
            _ = try world.write(keys.map { try world.firm($0, model[$0] ?? "") })
            try work(world, portionsMax: 1)
        }
        try world.apply(.indexReady(try #require(world.store.preparedIndex)))
        try expectExact(world, model)
    }

    @Test func anIndexBeforeAnotherFillsItsPagesToo() throws {
        let (world, model) = try world(20_000)
        try world.declare([Fixture.index("name", unique: 1), Fixture.index("owner")])
        try world.apply(.indexReady(try world.indexes[1].id))
        try work(world)
        try world.apply(.indexReady(try world.indexes[0].id))
        try expectExact(world, model)
        #expect(try 10 * world.entryKeys.reduce(0) { $0 + $1.count + 14 } > 8 * rows(world).bytes)
    }

    @Test func aSmallDatasetHasItsIndexAtOnce() throws {
        let (world, model) = try world(Limits.indexStepRecords)
        try world.declare([Fixture.index("name", unique: 1)])
        try expectExact(world, model)
    }

    @Test func uniqueChecksBeginWhenTheIndexIsReadyAndStepsDoNothing() throws {
        let (world, _) = try world(600)
        try world.declare([Fixture.index("name", unique: 1)])
        let index = try world.indexes[0].id
        try work(world)
        for stale in [Command.indexStep(index: index), .indexHint(IndexHint(index: index))] { try world.apply(stale) }
        #expect(try world.status() == IndexStatus(phase: .declared))
        #expect(try world.refusal(world.firm("a", "same"), world.firm("b", "same")) == nil)
        try world.apply(.indexReady(index))
        #expect(try world.refusal(world.firm("c", "same"))?.reason == .duplicate && world.rescanned() != nil)
    }

    @Test(arguments: [false, true]) func longKeysAreCounted(isDeleted: Bool) throws {
        let (world, _) = try world(600)
        try world.send(world.firm(Self.longKey))
        try world.declare([Fixture.index("name")])
        try work(world)
        if isDeleted { try world.send(world.removal(Self.longKey)) }
        try world.finishSteps()
        #expect(try world.status().longKeys == (isDeleted ? 0 : 1) && world.rescanned() != nil)
    }

    @Test func aDroppedBuildLeavesNothingAlsoWithoutSpace() throws {
        let (world, _) = try world(6_000)
        let other = try world.copyBySnapshot()
        try world.declare([Fixture.index("name")])
        try work(world)
        try world.declare([Fixture.index("owner")])
        try follow(world, other)
        #expect(try rows(world).count == 6_000 && other.store.digest() == world.store.digest())
        #expect(try world.rescanned() != nil && rows(world.copyBySnapshot()).count == 0)
        for _ in 0..<20 { try world.store.workOnIndexes(mayGrow: false) }
        #expect(try rows(world).count == 0 && world.store.hasIndexWork)
        #expect(access(world.store.open.generation.folder + "/sort", F_OK) != 0)
    }

    @Test func raisingTheLevelRestartsAnUnfinishedBuild() throws {
        let (world, model) = try world(2_000, level: .seven)
        try world.declare([Fixture.index("name", unique: 1)])
        #expect(try world.status().entries == Limits.indexStepRecords && !world.store.hasIndexWork)
        try world.apply(.level(.eight, actor: Fixture.admin))
        #expect(try world.status() == IndexStatus(phase: .declared) && world.rescanned() != nil)
        try work(world)
        try world.finishSteps()
        try expectExact(world, model)
    }

    @Test func aBuildThatLacksARecordIsDamage() throws {
        let (world, _) = try world(600)
        try world.declare([Fixture.index("name")])
        let row = try #require(try world.dump().first { $0.key.suffix(4) == Array("k599".utf8)[...] })
        try world.tamper(with: row.database, row.key, nil)
        let error = #expect(throws: StoreError.self) { try world.finishSteps() }
        #expect(error?.isDamage == true)
    }
}
