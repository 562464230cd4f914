import Catalogue
import Core
import CrashRig
import LMDB
import Records
import Testing

@testable import Store

/// The database `indexes`: snapshots, stops and damage.
@Suite struct IndexStorageTests {
    private let byName = Fixture.index("name", unique: 1)

    private func isDamage(_ body: () throws -> Any?) -> Bool {
        do { _ = try body() } catch { return (error as? StoreError)?.isDamage == true }
        return false
    }

    @Test func aSnapshotOrAStopInMidBuildEndsWithTheSameDigests() throws {
        let world = try Fixture.withFirms(1_100, byName)
        let other = try world.copyBySnapshot(), start = world.log.count
        try world.store.checkpoint()
        try world.send(world.firm("k0001", "a"), world.firm("k0900", "b"))
        try world.finishSteps()
        let digest = try world.store.digest()
        _ = try other.store.apply(Array(world.log[start...]))
        try world.reopen()
        #expect(try world.status().entries == 512)
        try world.replay()
        #expect(try other.store.digest() == digest && world.store.digest() == digest)
        #expect(try other.entryKeys == world.entryKeys && other.status().isUsable && other.rescanned() != nil)
    }

    /// With this seed an index is built, written to, dropped and cleared on the way.
    @Test func killedAtAnyWriteABuildGoesOnFromItsCursor() {
        let figures = StoreRig(seed: 3, cuts: 1).run(from: 3, stride: 17)
        #expect(figures.violations.isEmpty && figures.points > 20, "\(figures.violations.prefix(5))")
    }

    @Test(arguments: ["altered", "removed", "added", "of no index"])
    func verifyFindsAnEntryThatIs(_ what: String) throws {
        let world = try Fixture.withFirms(3, byName)
        let key = try world.entryKeys[1]
        let stray = (what == "added" ? key : [0, 0, 1, 0] + key.dropFirst(4)) + [0x41]
        switch what {
        case "altered": try world.tamper(key, [0, 0, 0, 0])
        case "removed": try world.tamper(key, nil)
        default: try world.tamper(stray, IndexKey.prefix(of: CRC32C.of(stray)))
        }
        #expect(isDamage { try world.rescanned() } && isDamage { try world.copyBySnapshot() })
    }

    /// As a faulty write would leave it: entries and status agree, and the records are others.
    @Test func verifyFindsEntriesThatAreNotThoseOfTheRecords() throws {
        let world = try Fixture.withFirms(3, byName)
        let old = try world.dump().filter { $0.database == 6 || $0.key.starts(with: "index".utf8) }
        try world.send(world.update("k0001", 1, "other"))
        for key in try world.entryKeys { try world.tamper(key, nil) }
        for row in old { try world.tamper(with: row.database, row.key, row.value) }
        let (index, dataset) = (try world.indexes[0].id, try world.dataset("firms"))
        let what = "the status of index \(index) does not fit the records of dataset \(dataset)"
        #expect(throws: StoreError.corrupt(path: "indexes", what: what)) { try world.rescanned() }
    }

    @Test func aDamagedRecordIsReportedAsSuchAndNeverIndexed() throws {
        let world = try Fixture.withFirms(0, byName)
        try world.send(world.firm("1", "x", "canary"))
        #expect(try world.rot("canary") > 0 && world.rescanned()?.map(\.damaged).max() == 1)
        #expect(isDamage { try world.declare([Fixture.index("district")]) })
    }

    @Test func anEntryThatIsMissingWhenRemovedIsDamageAndNothingIsApplied() throws {
        let world = try Fixture.withFirms(3, byName)
        try world.tamper(world.entryKeys[1], nil)
        let digest = try world.store.digest()
        #expect(throws: IndexKey.damage) { try world.write([world.firm("a", "a"), world.removal("k0001")]) }
        #expect(try world.store.digest() == digest && world.entryKeys.count == 2)
    }

    @Test func aMissingEntryOrRecordIsFoundWhenClearingOrBuildingEnds() throws {
        let (dropped, built) = (try Fixture.withFirms(3, byName), try Fixture.withFirms(600, byName))
        try dropped.tamper(dropped.entryKeys[1], nil)
        try dropped.declare([])
        try built.tamper(with: 3, Applier.key(built.dataset("firms"), Array("k0550".utf8)), nil)
        #expect(isDamage { try dropped.finishSteps() } && isDamage { try built.finishSteps() })
    }

    @Test func aWalkKeepsToItsRangeInBothDirections() throws {
        let world = try Fixture.withFirms(5, byName)
        let keys = try world.entryKeys, first = Array(keys[0].prefix(4))
        var bounds = [first]
        for key in keys { bounds += [key, key + [0]] }
        bounds.append(IndexKey.end(ofPrefix: first))
        for (place, low) in bounds.enumerated() {
            for high in bounds[place...] {
                let wanted = keys.filter { !$0.lexicographicallyPrecedes(low) && $0.lexicographicallyPrecedes(high) }
                #expect(try Self.walk(world, low, high) == wanted)
                #expect(try Self.walk(world, low, high, backwards: true) == wanted.reversed())
            }
        }
        #expect(try Self.walk(Fixture.withFirms(0, byName), first, bounds[1], backwards: true).isEmpty)
    }

    /// The key of each entry in turn becomes lower or higher where it lies, which misleads searches.
    @Test(arguments: [0, 255] as [UInt8]) func anEntryWithARottenKeyIsNeverPassedOver(byte: UInt8) throws {
        let world = try Fixture.withFirms(8, byName)
        try world.store.checkpoint()
        let file = try SystemDisk.shared.open(world.dataFile, .readWrite)
        let bytes = try file.read(64 << 20, at: 0)
        for key in try world.entryKeys {
            let copies = stride(from: 0, to: bytes.count - 8, by: 2)
                .filter { bytes[$0 + 6] == key[6] && bytes[$0...].starts(with: key) }.map { $0 + 5 }
            for place in copies { try file.write([byte], at: place) }
            for isBackwards in [false, true] {
                #expect(throws: IndexKey.damage) { try Self.walk(world, key, key + [0], backwards: isBackwards) }
            }
            for place in copies { try file.write([bytes[place]], at: place) }
        }
    }

    private static func walk(_ world: Fixture, _ low: [UInt8], _ high: [UInt8], backwards: Bool = false) throws
        -> [[UInt8]]
    {
        var keys: [[UInt8]] = []
        try world.store.withReadView { view throws(StoreError) in
            _ = try view.walkEntries(from: low, to: high, backwards: backwards) { key in
                keys.append(key.withUnsafeBytes { [UInt8]($0) })
                return true
            }
        }
        return keys
    }
}
