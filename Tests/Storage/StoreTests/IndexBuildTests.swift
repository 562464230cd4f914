import Access
import Catalogue
import Core
import Records
import Testing

@testable import Store

/// Declaring, building, maintaining and dropping indexes.
@Suite struct IndexBuildTests {
    private let byName = Fixture.index("name")

    @Test func theDeclaringEntryBuildsASmallIndexAndWritesKeepIt() throws {
        let world = try Fixture.withFirms(3, Fixture.index("fold(name)", "district"))
        #expect(try world.status().isUsable && world.status().entries == 3 && world.nextWork() == nil)
        try world.send(world.firm("a", "Ông"), world.firm("b", "ĐÀO"), world.firm("c"), world.removal("k0001"))
        try world.send(world.update("k0000", 1, "z"))
        let order = ["c", "b", "k0002", "a", "k0000"]
        #expect(try world.walked() == order && world.walked(backwards: true) == order.reversed())
    }

    @Test func writesBeforeAtAndBehindTheCursor() throws {
        let world = try Fixture.withFirms(1_100, byName)
        #expect(try world.status().cursor == Array("k0511".utf8) && !world.status().isBuilt)
        try world.send(world.firm("k0510", "a"), world.firm("k0511", "b"), world.firm("k0511\0", "c"))
        try world.send(world.firm("k0512", "d"), world.firm("j", "e"), world.removal("k0000"), world.removal("k1099"))
        #expect(try world.walked().prefix(4) == ["k0510", "k0511", "j", "k0001"] && world.status().entries == 512)
        try world.send(world.removal("k0511"))
        #expect(try world.rescanned() != nil && world.finishSteps() == 2)
        #expect(try world.walked().prefix(4) == ["k0510", "k0511\0", "k0512", "j"])
        #expect(try world.status().isUsable && world.status().entries == 1_099 && world.rescanned() != nil)
    }

    @Test func aStepTakesAtMostOneMebibyte() throws {
        let world = try Fixture.withFirms(), text = String(repeating: "x", count: 4_000)
        _ = try world.write((0..<60).map { try world.firm("\($0)", text, text, text, text, text) })
        try world.declare([byName])
        #expect(try world.status().entries == 52 && world.finishSteps() == 1)
    }

    @Test func theFirstStepsOfOneEntryAreBoundedAndEmptyDatasetsAreBuiltAtOnce() throws {
        let world = try Fixture.withFirms(512)
        try world.send(world.put("houses", "1", [(1, .string("x"))]))
        let fields = ["name", "district", "owner", "note"].flatMap {
            [Fixture.index($0), Fixture.index($0, "capital")]
        }
        try world.edit(.dataset, ["code": "late", "owner": "a", "class": "open", "fields": [Fixture.field("name")]])
        try world.edit(.dataset, ["code": "last", "owner": "a", "class": "open", "fields": [Fixture.field("name")]])
        try world.send(world.put("late", "1", []))
        let lists: [(Document, [Document])] = [("firms", fields), ("late", [byName]), ("last", [byName])]
        let changes = lists.map { CatalogueChange(kind: .dataset, document: ["code": $0, "indexes": .array($1)]) }
        try world.apply(.catalogueChanges(changes, actor: Fixture.admin))
        #expect(try world.entryKeys.count == 8 * 512 && world.finishSteps() == 1 && world.rescanned() != nil)
    }

    @Test func aWriteSkipsIndexesWhoseFieldsKeepTheirValuesAndTheOthersAreCounted() throws {
        let world = try Fixture.withFirms(1, Fixture.index("fold(name)"), Fixture.index("owner"))
        func staged(_ operation: WriteOperation) throws -> Int {
            let write = WriteCommand(
                principal: try world.principal("a/sys"), session: .none, sequence: 0, policyIndex: LogIndex(0),
                operations: [operation])
            _ = try world.store.stage([world.entry(.write(write))])
            let count = world.store.stagedIndexEntries
            try world.store.commit()
            return count
        }
        #expect(try staged(world.firm("k0000", "n0", "219", nil)) == 0 && staged(world.update("k0000", 1, "N0")) == 0)
        #expect(try staged(world.update("k0000", 3, "")) == 2 && staged(world.firm("new")) == 2)
        #expect(world.store.stagedIndexEntries == 0)
        #expect(Command.operations(Command.indexStep(index: 1).encoded()) == Limits.indexStepRecords)
    }

    @Test func aStepTouchesNoRecordNoPolicyAndNothingWhereThereIsNothingToDo() throws {
        let world = try Fixture.withFirms(600, byName), touched = TouchedRecords()
        let (policy, index) = (world.store.applied.policyIndex, try world.indexes[0].id)
        try world.finishSteps()
        let rows = try world.dump().dropFirst().map(\.value)
        for number in [index, 0, .max] { try world.apply(.indexStep(index: number)) }
        touched.note(world.log.suffix(4))
        #expect(try touched.newest(world.dataset("firms")) == LogIndex(0) && world.store.applied.policyIndex == policy)
        #expect(try world.dump().dropFirst().map(\.value) == rows)
        #expect(try Command(decoding: [1, 9, 0, 0, 1, 2]) == .indexStep(index: 258))
    }

    @Test func aShortStepCoversItsRecordsFromLevel5On() throws {
        let (old, new) = (try Fixture.withFirms(600, byName), try Fixture.withFirms(600, byName))
        try old.apply(.level(.four, actor: Fixture.admin))
        try new.apply(.level(.five, actor: Fixture.admin))
        let step = Command.indexStep(index: try new.indexes[0].id, recordsMax: 10)
        #expect(throws: StoreError.self) { try old.apply(step) }
        try new.apply(step)
        #expect(try new.status().entries == UInt64(Limits.indexStepRecords + 10))
        #expect(try Command(decoding: [1, 9, 0, 0, 1, 2, 10]) == .indexStep(index: 258, recordsMax: 10))
    }

    @Test func whereSpaceIsShortBuildingWaitsAndAnIndexCanBeDroppedAndCleared() throws {
        let world = try Fixture.withFirms(4_200, byName)
        let dropped = try world.indexes[0]
        #expect(try world.nextWork(isLowOnSpace: true) == nil && world.finishSteps() == 8)
        try world.declare([Fixture.index("note")])
        #expect(Command.need(world.log[world.log.count - 1].payload) == .urgent)
        #expect(Command.need(Command.indexStep(index: dropped.id).encoded()) == .urgent)
        let status = try world.store.withReadView { view throws(StoreError) in try view.status(of: dropped) }
        #expect(!status.isUsable && status.entries == 4_200)
        try world.send(world.removal("k0000"))
        for left in [104, 0] {
            #expect(try world.nextWork(isLowOnSpace: true) == dropped.id && world.rescanned() != nil)
            try world.apply(.indexStep(index: dropped.id))
            #expect(try world.entryKeys.count == left + 511)
        }
        #expect(try world.nextWork(isLowOnSpace: true) == nil && world.nextWork() == world.indexes[0].id)
        #expect(try !world.dump().contains { $0.key == IndexStatus.key(dropped.id) })
    }

    @Test func aDeletedDatasetLeavesNothingOfItsIndexes() throws {
        let world = try Fixture.withFirms(2, byName, Fixture.index("note"))
        try world.declare([byName])
        try world.send(world.removal("k0000"), world.removal("k0001"))
        try world.edit(.agreement, ["code": "g"], .revoke)
        try world.edit(.dataset, ["code": "firms"], .delete)
        #expect(try world.rescanned() != nil && world.finishSteps() == 1 && world.entryKeys.isEmpty)
        #expect(try !world.dump().contains { $0.key.count == 9 && $0.key.starts(with: "index".utf8) })
    }

    @Test func aLongKeyIsCountedAndKeepsTheIndexUnusedUntilItIsDeleted() throws {
        let world = try Fixture.withFirms(), most = String(repeating: "k", count: 160)
        try world.send(world.firm(most + "1", "x"))
        try world.declare([Fixture.index("name", "district", "owner")])
        #expect(try world.status().isBuilt && !world.status().isUsable && world.status().longKeys == 1)
        let text = String(repeating: "t", count: 200)
        let refusal = try world.refusal(world.firm(most, text, text, text), world.firm(most + "2"))
        #expect(refusal?.reason == .invalid && refusal?.operation == 1)
        try world.send(world.firm(most, text, text, text), world.firm(most + "1", "y"), world.removal(most + "2"))
        #expect(try world.entryKeys.map(\.count) == [506] && world.rescanned() != nil)
        // A writer that is shown no record does not learn which long keys there are.
        try world.edit(.agreement, ["code": "g", "actions": ["write"], "fields": "*", "where": .null])
        for key in ["1", "2"] { #expect(try world.refusal(world.firm(most + key), as: "b/sys")?.reason == .invalid) }
        try world.send(world.removal(most + "1"))
        #expect(try world.status().isUsable && world.rescanned() != nil)
    }

    @Test func noIndexAndNoProbeEndsAPageTokenOrAWatchPosition() throws {
        let world = try Fixture.withChanges()
        try world.send(world.firm("1", "Sen", "219"))
        func rights() throws -> [UInt64] {
            try ["a/sys", "b/sys"].map { path in try world.following(as: path) { _, plan in plan.rights } }
        }
        let (cursor, before) = (world.end, try rights())
        try world.declare([Fixture.index("name", unique: 1)])
        try world.edit(.agreement, ["code": "g", "actions": ["scan", "watch", "probe"]])
        try world.declare([])
        #expect(try rights() == before && world.canContinue(after: cursor, as: "a/sys"))
        #expect(try world.canContinue(after: cursor) && world.told(after: cursor).isEmpty)
    }

    @Test(arguments: [Level.first, .completedDocuments, .revocations, .three])
    func aStateWithoutIndexesHasNothingOfThemAndBelowTheLevelTheyAreRefused(_ level: Level) throws {
        let world = try Fixture.world(at: level)
        try world.send(world.put("houses", String(repeating: "k", count: 400), [(1, .string("x"))]))
        if !level.knowsIndexes {
            let document: Document = ["code": "houses", "indexes": [byName]]
            #expect(throws: Fixture.Refused.self) { try world.edit(.dataset, document) }
        }
        #expect(try !world.dump().contains { $0.database == 6 || $0.key.starts(with: "index".utf8) })
    }
}
