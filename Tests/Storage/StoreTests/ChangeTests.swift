import Access
import Catalogue
import Core
import Records
import Testing

@testable import Store

/// Which writes a reader is told of.
@Suite struct ChangeTests {
    let world: Fixture

    init() throws { world = try Fixture.withChanges() }

    private func told(of operation: WriteOperation, as path: String = "b/sys", fields: [UInt16]? = nil) throws -> Bool {
        let start = world.end
        try world.send(operation)
        return try !world.told(after: start, as: path, fields: fields).isEmpty
    }

    @Test func aRecordThatMovesToAnotherDistrictAndBackIsToldEachTime() throws {
        for (district, isTold) in [("219", true), ("220", true), ("221", false), (nil, false), ("219", true)] {
            #expect(try told(of: world.firm("1", "Sen", district)) == isTold)
        }
        #expect(try told(of: world.removal("1")))
    }

    @Test func aRecordDeletedThatWasNeverSeenTellsNothing() throws {
        #expect(try !told(of: world.firm("1", "Sen", "220")) && !told(of: world.removal("1")))
        #expect(try !told(of: world.removal("2")) && world.changeRows == 2)
    }

    @Test func aHiddenFieldThatChangesTellsNothing() throws {
        try world.send(world.firm("1", "Sen", "219", "An"))
        #expect(try !told(of: world.firm("1", "Sen", "219", "Chi")))
        #expect(try told(of: world.firm("1", "Sen", "219", "Mai"), as: "a/sys"))
        #expect(try told(of: world.firm("1", "Sen", "219", "Mai", "")), "empty is not null")
        #expect(try !told(of: world.firm("1", "Sen", "219", "Mai", "5"), fields: [1, 3]))
    }

    @Test func theSameFileImportedAgainLeavesNoChange() throws {
        try world.send(world.firm("1", "Sen", "219", "An", nil, "old"))
        try world.editFields(removed: ["note"]) { $0.append(Fixture.field("phone")) }
        try world.send(world.firm("1", "Sen", "219", "An"))
        try world.send(world.put("firms", "1", [(1, .string("Sen"))], kind: .update))
        #expect(try world.changeRows == 1)
    }

    @Test func aFieldThatBecomesWithheldIsToldEvenIfItIsNull() throws {
        try world.edit(.agreement, Fixture.agreement("h", where: .null, ["name"]))
        try world.send(world.firm("1", "Sen", "219"))
        #expect(try told(of: world.firm("1", "Sen", "220")))
        #expect(try !told(of: world.firm("1", "Sen", "220", nil, "5")))
        #expect(try !told(of: world.firm("1", "Sen", "219", nil, "5"), fields: [1]))
    }

    @Test func aGrantWithoutScanShowsNothing() throws {
        try world.edit(.agreement, Fixture.agreement("h", where: .null, "*"))
        try world.edit(.agreement, ["code": "h", "actions": ["get", "watch"]])
        #expect(try !told(of: world.firm("1", "Sen", "220")))
    }

    @Test func theLastFieldAndALargeDecidingValueAreKept() throws {
        try world.editFields { $0 += (6...255).map { Fixture.field("f\($0)") } }
        try world.edit(.agreement, Fixture.agreement("g", where: "f255 STARTS WITH 'x' AND note IS NULL", ["f254"]))
        let long = Value.string(String(repeating: "x", count: 4_096))
        #expect(try told(of: world.put("firms", "1", [(255, long)])))
        #expect(try !told(of: world.put("firms", "1", [(253, long), (255, .string("xy"))])))
        #expect(try told(of: world.put("firms", "1", [(254, long)], kind: .update)))
        #expect(try told(of: world.put("firms", "1", [(5, long)], kind: .update)))
    }

    @Test func aRefusedBatchLeavesNoChange() throws {
        let start = world.end
        let refused = try world.write([world.firm("1", "Sen", "219"), world.put("firms", "2", [], .present)])
        #expect(refused == .rejected(Rejection(.conflict, operation: 1)))
        try world.send(world.put("units", "219", [(1, .string("x"))]))
        #expect(try world.changeRows == 0)
        try world.send(world.firm("3", "Sen", "219"))
        #expect(try world.told(after: start) == ["3"])
    }

    @Test func aBatchOverSeveralDatasetsHasRowsOfEach() throws {
        try world.edit(.dataset, ["code": "units", "changes": true])
        let (start, name) = (world.end, [(UInt16(1), Value.string("x"))])
        try world.send(
            world.firm("a1", "", "219"), world.put("units", "u", name), world.put("houses", "h", name),
            world.firm("b2", "", "219"), world.firm("a3", "", "219"))
        #expect(try world.changeRows == 3 && world.told(after: start, examinedMax: 1) == ["a1", "b2", "a3"])
        #expect(try world.told(after: start, prefix: "a") == ["a1", "a3"])
        let both = [try world.dataset("units"), try world.dataset("firms")]
        let found = try world.following { view, _ throws(StoreError) in
            [
                try view.changedDatasets(after: start.index, rowsMax: 3),
                try view.changedDatasets(after: start.index, rowsMax: 2),
                try view.changedDatasets(after: start.index.next, rowsMax: 0),
            ]
        }
        #expect(found == [both, nil, []])
        #expect(try world.following { view, _ throws(StoreError) in try view.changeBytes() } > 0)
    }

    @Test(arguments: [true, false]) func theLargestBatchHasARowForEachLongKey(readsPages: Bool) throws {
        let (start, firm) = (world.end, try world.firm("", "", "219"))
        let keys = (0..<Limits.batchOperations).map { String(repeating: "k", count: 500) + "\($0)" }
        _ = try world.write(
            keys.map {
                WriteOperation(
                    kind: .put, dataset: firm.dataset, key: Array($0.utf8), condition: .none, fields: firm.fields)
            })
        try world.store.checkpoint()
        try world.close()
        world.store = try StateStore(
            directory: world.folder + "/state", cluster: world.cluster,
            options: .init(mapBytes: 64 << 20, readsPages: readsPages))
        #expect(try world.changeRows == keys.count && world.told(after: start, examinedMax: 100) == keys)
    }

    @Test func aRefusedRowIsOfferedAgainAndTheLastOneIsNeverTheEnd() throws {
        var cursor = world.end
        try world.send(world.firm("hidden", "", "220"), time: 2_000)
        try world.send(world.firm("1", "", "219"), world.firm("2", "", "219"), time: 3_000)
        for (intake, rest) in [(RowIntake.refused, ["1", "2"]), (.last, ["2"]), (.refused, ["2"]), (.last, [])] {
            let isWhole = try world.following { view, plan throws(StoreError) in
                try view.changes(after: &cursor, prefix: [], fields: nil, through: plan, examinedMax: 9) {
                    _, _ throws(StoreError) in intake
                }
            }
            #expect(try !isWhole && world.told(after: cursor) == rest && cursor.time.milliseconds == 3_000)
        }
    }
}
