import Catalogue
import Core
import CrashRig
import LMDB
import Records
import Testing

@testable import Store

/// The database `changes`: expiry, snapshots, stops and damage.
@Suite struct ChangeStorageTests {
    private static let kept = Limits.changeMilliseconds

    @Test func aPositionAtTheRowThatWasRemovedLastIsExact() throws {
        let world = try Fixture.withChanges()
        try world.send(world.firm("1", "Sen", "219"), time: 19_999)
        let older = world.end
        try world.pass(to: 20_000)
        let cursor = world.end
        try world.send(world.removal("1"), time: 20_000)
        try world.pass(to: 20_000 + Self.kept)
        #expect(try world.changeRows == 1 && !world.canContinue(after: older))
        #expect(try world.canContinue(after: cursor) && world.told(after: cursor) == ["1"])
        try world.send(world.firm("2", "Sen", "219"), time: 20_001 + Self.kept)
        #expect(try world.changeRows == 1 && !world.canContinue(after: cursor) && world.rescanned() != nil)
    }

    @Test func oldRowsGoInBoundedStepsAlsoAfterChangesAreSwitchedOff() throws {
        let world = try Fixture.withChanges()
        let long = String(repeating: "k", count: 300)
        _ = try world.write((0..<2_100).map { try world.firm(long + "\($0)") })
        try world.pass(to: 2_000 + Self.kept)
        #expect(try world.changeRows == 1_100)
        try world.send(world.firm("1"))
        #expect(try world.changeRows == 1_100 + 1 - 8)
        _ = try world.write((0..<10).map { try world.removal(long + "\($0)") })
        #expect(try world.changeRows == 1_093 + 10 - 20)
        try world.edit(.dataset, ["code": "firms", "changes": false])
        try world.send(world.firm("2"))
        for (time, rows) in [(9_999 + Self.kept, 1_083), (10_000 + Self.kept, 83), (3 * Self.kept, 0)] {
            try world.pass(to: time)
            #expect(try world.changeRows == rows && world.rescanned() != nil)
        }
    }

    @Test func aSnapshotBringsChangesAndBreaks() throws {
        let world = try Fixture.withChanges(), other = try Fixture()
        let broken = world.end
        try world.edit(.principal, ["code": "sys", "agency": "b", "attributes": ["district": "220"]])
        let cursor = world.end
        try world.send(world.firm("1", "Sen", "220"))
        let source = try world.store.exportSnapshot(), sink = try other.store.beginInstall(source.header)
        while let chunk = try source.nextChunk() { try sink.write(chunk) }
        try other.store.install(sink)
        try world.send(world.removal("1"))
        _ = try other.store.apply(world.log.suffix(1))
        #expect(try other.store.digest() == world.store.digest() && other.told(after: cursor) == ["1", "1"])
        #expect(try other.canContinue(after: cursor) && !other.canContinue(after: broken))
    }

    /// An even seed has a dataset with changes, which expire on the way.
    @Test func aStopBetweenAnyWritesLeavesExactChanges() {
        let figures = StoreRig(seed: 2, cuts: 1).run(from: 3, stride: 17)
        #expect(figures.violations.isEmpty && figures.points > 20, "\(figures.violations.prefix(5))")
    }

    @Test func aStateOfAReleaseWithoutTheDatabaseOpens() throws {
        let old = try Fixture.world(), folder = old.folder + "/earlier"
        try DurableFiles().makeFolder(folder)
        let rows = try old.dump()
        do {
            let environment = try Environment(folder: folder, options: .init(mapBytes: 64 << 20))
            let databases = try ["meta", "catalogue", "sessions", "records"].map { try environment.openDatabase($0) }
            var transaction = try environment.beginWrite()
            for row in rows { try transaction.put(databases[row.database], row.key, row.value) }
            try transaction.commit()
        }
        let data = try #require(try DurableFiles().read(folder + "/data.mdb", limit: 64 << 20))
        let environment = try Environment(folder: folder, options: .init(mapBytes: 64 << 20))
        let checkpoint = Checkpoint(
            level: .three, cluster: old.cluster, generation: 1, applied: old.store.applied.position,
            transaction: try environment.lastTransaction(), pages: Array(data[..<(2 * environment.pageBytes)]))
        let opened = try Fixture(of: old, data: data, checkpoint: checkpoint.encoded)
        #expect(try opened.store.digest() == old.store.digest())
        try old.edit(.dataset, ["code": "houses", "changes": true])
        try old.send(old.put("houses", "1", [(1, .string("x"))]))
        _ = try opened.store.apply(old.log.suffix(2))
        #expect(try opened.changeRows == 1 && opened.store.digest() == old.store.digest())
    }

    @Test func aRottenRowIsDamageWhereverItIsMet() throws {
        let world = try Fixture.withChanges()
        let start = world.end
        try world.send(world.firm("canary", "Sen", "219"))
        try world.send(world.removal("canary"))
        #expect(try world.rot("canary") > 0 && ChangeRow.damage.isDamage)
        #expect(throws: ChangeRow.damage) { try world.told(after: start) }
        #expect(throws: ChangeRow.damage) { try world.pass(to: 2 * Self.kept) }
        #expect(throws: StoreError.self) { try world.rescanned() }
        #expect(throws: StoreError.self) { try world.store.exportSnapshot().nextChunk() }
    }

    /// The index of each row in turn becomes lower or higher where it lies, which misleads searches.
    @Test(arguments: [0, 7]) func aRowWithARottenKeyIsNeverPassedOver(byte: Int) throws {
        let world = try Fixture.withChanges()
        var cursors: [ChangeCursor] = []
        for key in 0..<8 {
            cursors.append(world.end)
            try world.send(world.firm("\(key)", "Sen", "219"))
        }
        try world.store.checkpoint()
        let file = try SystemDisk.shared.open(world.dataFile, .readWrite)
        let bytes = try file.read(64 << 20, at: 0)
        for (rotten, row) in try world.dump().filter({ $0.database == 5 }).enumerated() {
            let wanted = row.key + row.value
            let copies = stride(from: 0, to: bytes.count - 8, by: 2)
                .filter { bytes[$0 + 7] == wanted[7] && bytes[$0...].starts(with: wanted) }.map { $0 + byte }
            for place in copies { try file.write([byte == 0 ? 1 : 0], at: place) }
            for cursor in cursors[...rotten] { #expect(throws: ChangeRow.damage) { try world.told(after: cursor) } }
            for place in copies { try file.write([bytes[place]], at: place) }
        }
    }

    @Test(arguments: [Level.first, .completedDocuments, .revocations, .three])
    func aStateWithoutChangesHasNothingOfThem(_ level: Level) throws {
        let world = try Fixture.world(at: level)
        try world.edit(.principal, ["code": "new", "agency": "b"])
        try world.send(world.put("houses", "1", [(1, .string("x"))]), time: 2 * Self.kept)
        let names = [Since.prefix, SummedDatabase.changes.metaKey]
        #expect(try !world.dump().contains { row in row.database == 5 || names.contains { row.key.starts(with: $0) } })
    }
}
