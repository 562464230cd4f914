import Catalogue
import Core
import Records
import Testing

@testable import Store

/// The values of a deleted field leave the state, and no reader notices.
@Suite struct SweepTests {
    /// Three steps' worth of firms. Stored changes hold their districts and owners, and an index their owners.
    private func world(at level: Level = .four) throws -> Fixture {
        let world: Fixture = try Fixture.withChanges(at: level)
        try world.edit(.agreement, Fixture.agreement("h", where: "owner = 'x'", ["name"], of: "ops"))
        try world.declare([Fixture.index("owner")])
        _ = try world.write((0..<300).map { try world.firm(Fixture.key($0), "n", "219", "OWNER", nil, "NOTE") })
        return world
    }

    private func removeOwner(_ world: Fixture) throws {
        try world.edit(.dataset, ["code": "firms", "removed": ["owner"], "indexes": []])
    }

    private func progress(_ world: Fixture) throws -> [Int] {
        try world.store.withReadView { view throws(StoreError) in try view.unfinishedRemovals().map(\.percent) }
    }

    /// What DESCRIBE tells the owner, of which a file's ETag is made.
    private func described(_ world: Fixture) throws -> String {
        let id: DatasetID = try world.dataset("firms")
        let figures = try world.store.withReadView { view throws(StoreError) in try view.figures(of: id) }
        return "\(figures.keyedDigest(of: id, key: [1])) \(figures.changedAt as Any) \(world.store.applied.policyIndex)"
    }

    @Test func valuesLeaveRecordsIndexesAndChanges() throws {
        let world: Fixture = try world(), written: AppliedState = world.store.applied
        try removeOwner(world)
        #expect(try world.holds("OWNER"))
        try world.sweepFirms()
        #expect(try progress(world) == [42])
        try world.finishSteps()
        #expect(try !world.holds("OWNER"))
        #expect(try world.entryKeys.isEmpty)
        #expect(try progress(world).isEmpty)
        #expect(try world.isReproducible())
        let values: [(UInt16, Value)] = [(1, .string("n")), (2, .string("219")), (4, .null), (5, .string("NOTE"))]
        let record: [UInt8] = RecordCodec.encode(
            key: Array("k0000".utf8), schemaVersion: 1, modifiedAt: written.position.index, time: written.time,
            fields: values.map { (FieldID($0.0), $0.1, .string) })
        #expect(try world.dump().first { $0.database == 3 }?.value == record)
    }

    @Test(arguments: [Level.three, .four]) func noStepChangesWhatAReaderIsShown(level: Level) throws {
        let world: Fixture = try world(at: level), start: ChangeCursor = world.end
        try world.edit(.dataset, ["code": "firms", "about": ["source": "s"]])
        try world.send(world.update("k0001", 2, "220"), world.update("k0002", 3, "OWNER2"), world.removal("k0003"))
        try world.send(world.update("k0001", 1, "hidden"), world.update("k0004", 1, "shown"))
        let id: DatasetID = try world.dataset("firms")
        let history = try world.following { view, _ throws(StoreError) in try HistoryFingerprint(of: view, for: id) }
        try removeOwner(world)
        try world.apply(.level(.four, actor: Fixture.admin))
        let (scans, description) = (try [world.scanned(), world.scanned(as: "a/sys")], try described(world))
        let content: [RecordsDigest]? = try world.rescanned()?.map(\.content)
        while let number = try world.nextWork() {
            try world.apply(.indexStep(index: number), time: world.store.applied.time.milliseconds + 1)
            #expect(try [world.scanned(), world.scanned(as: "a/sys")] == scans)
            #expect(try described(world) == description)
            #expect(try world.rescanned()?.map(\.content) == content)
            #expect(try world.canContinue(after: start))
            #expect(try world.told(after: start) == ["k0001", "k0003", "k0004"])
        }
        #expect(try !world.holds("OWNER"))
        // The row that a position names is swept a second time, and then expires.
        try world.editFields(removed: ["district"])
        try world.finishSteps()
        for time in [0, 2 * Limits.changeMilliseconds] {
            try world.pass(to: time)
            let goesOn = try world.following { view, _ throws(StoreError) in try history.isAncestor(of: view, for: id) }
            #expect(goesOn)
        }
    }

    @Test func everyWriteChangesTheShownDigest() throws {
        let world: Fixture = try world()
        try removeOwner(world)
        var seen: Set<String> = [try described(world)]
        for round in 0..<5 {
            try world.send(world.update("k0299", 1, "n\(round)"))
            let description: String = try described(world)
            #expect(seen.insert(description).inserted)
            try world.sweepFirms()
            #expect(try described(world) == description)
        }
        let before: String = try described(world)
        try world.send(world.firm("new"))
        try world.send(world.removal("new"))
        #expect(try described(world) == before)
        #expect(try world.isReproducible())
    }

    @Test func valuesStayUntilTheLevelIsRaised() throws {
        let world: Fixture = try world(at: .three)
        try removeOwner(world)
        #expect(try world.finishSteps() == 1)
        #expect(try world.holds("OWNER"))
        try world.apply(.level(.four, actor: Fixture.admin))
        #expect(try progress(world) == [0])
        try world.finishSteps()
        #expect(try !world.holds("OWNER"))
        #expect(try world.isReproducible())
    }

    @Test func aSecondRemovalReachesSweptRecordsAndSparesANewFieldOfTheSameName() throws {
        let world: Fixture = try world()
        try removeOwner(world)
        try world.sweepFirms()
        try world.editFields(removed: ["note"]) { $0.append(Fixture.field("owner")) }
        try world.send(world.update("k0200", 6, "KEPT"))
        try world.finishSteps()
        #expect(try ["OWNER", "NOTE", "KEPT"].filter(world.holds) == ["KEPT"])
    }

    @Test func aSweepGoesOnAfterARestartAndFromASnapshot() throws {
        let world: Fixture = try world()
        try removeOwner(world)
        try world.sweepFirms()
        let copy: Fixture = try world.copyBySnapshot()
        try world.store.checkpoint()
        try world.reopen()
        try world.finishSteps()
        _ = try copy.store.apply(world.log.filter { $0.index > copy.store.applied.position.index })
        #expect(try copy.store.digest() == world.store.digest())
        #expect(try !copy.copyBySnapshot().holds("OWNER"))
    }

    @Test func theLongestKeysAndLargeRecordsAreSwept() throws {
        let world: Fixture = try Fixture.withChanges(at: .four)
        let large: Document = ["name": "scan", "kind": "string", "sensitivity": "internal", "maxBytes": 400_000]
        try world.editFields { $0.append(large) }
        for letter in ["a", "b", "c"] {
            let key: String = String(repeating: letter, count: Limits.recordKeyBytes)
            try world.send(world.put("firms", key, [(6, .string(String(repeating: "SCAN", count: 70_000)))]))
        }
        try world.editFields(removed: ["scan"])
        try world.sweepFirms()
        try world.pass(to: 60_000)
        try world.finishSteps()
        #expect(try !world.holds("SCAN"))
    }

    @Test(arguments: [3, 5]) func aDamagedRowGetsNoNewChecksum(database: Int) throws {
        let world: Fixture = try world()
        try removeOwner(world)
        let row = try #require(try world.dump().first { $0.database == database })
        try world.tamper(with: database, row.key, row.value.dropLast() + [0])
        let error: StoreError? = #expect(throws: StoreError.self) { try world.finishSteps() }
        #expect(error?.isDamage == true)
    }
}
