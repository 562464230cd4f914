import Catalogue
import Console
import Core
import Records
import Replay
import Store
import TestArchive
import Testing

@testable import Undo

/// What an undo does with each record.
@Suite struct UndoPlanTests {
    private let archive: TestArchive

    init() throws { archive = try TestArchive() }

    @Test func eachRecordIsDecidedByItsHistory() async throws {
        for key in ["changed", "deleted", "corrected", "same", "repaired", "gone"] { try archive.put(key, "old") }
        let changedAt: LogIndex = archive.last.next
        let period: WritePeriod = try archive.period {
            for key in ["changed", "added", "corrected", "repaired"] { try archive.put(key, "wrong") }
            for key in ["deleted", "gone"] { try archive.put(key, nil) }
            try archive.put("same", "old")
        }
        for key in ["corrected", "same"] { try archive.put(key, "new") }
        try archive.put("repaired", "old")
        try archive.put("gone", nil)
        try archive.flush()
        let plan: UndoPlan = try await archive.plan(period)
        #expect(try plan.lines() == ["delete added", "update changed old", "put deleted old"])
        #expect(plan.steps.map(\.condition) == [.modifiedAt(changedAt.next), .modifiedAt(changedAt), .absent])
        #expect(plan.rejects.map(\.keyText) == ["corrected", "gone"])
        #expect(plan.unchanged == 2 && plan.confirmations.isEmpty)
        let whole = try await archive.plan(WritePeriod(since: period.since))
        #expect(whole.changes == 6 && whole.confirmations.isEmpty)
    }

    @Test(arguments: [Level.five, .six]) func aLaterImportThatLeftRowsOutIsNamed(level: Level) async throws {
        let archive = try TestArchive(level: level)
        let period = try archive.period { try archive.put("draft", "wrong") }
        var batch = WriteCommand(
            principal: try #require(try archive.catalogue.principal(path: "a/sys")).id, session: .none, sequence: 0,
            policyIndex: archive.last, operations: [try archive.operation("houses", "final", ["right"])])
        batch.omitsRows = level.notesOmittedRows
        try archive.apply(.write(batch))
        try archive.flush()
        let plan = try await archive.plan(period)
        #expect(plan.confirmations.map(\.first.index) == [archive.last])
        #expect(throws: CommandError.self) { try UndoReport(plan).checkLaterImports(areOverridden: false) }
        #expect(try await archive.plan(WritePeriod(since: period.since)).confirmations.isEmpty)
        batch.omitsRows = true
        if level == .five { #expect(throws: StoreError.self) { try archive.apply(.write(batch)) } }
    }

    @Test func refusedAndRetriedWritesDoNotCount() async throws {
        let principal: PrincipalID = try #require(try archive.catalogue.principal(path: "a/sys")).id
        try archive.apply(.openSession(principal))
        let write: Command = .write(
            .init(
                principal: principal, session: SessionID(archive.last.rawValue), sequence: 1, policyIndex: archive.last,
                operations: [try archive.operation("houses", "k", ["wrong"])]))
        let period: WritePeriod = try archive.period { try archive.apply(write) }
        try archive.apply(write)
        try archive.put("k", "denied", as: "b/sys")
        try archive.put("other", nil)
        archive.now += 61_000
        try archive.put("other", "later")
        try archive.flush()
        #expect(try await archive.plan(period).lines() == ["delete k"])
        let search: WriteSearch = try .init(
            archive.archived(), dataset: "houses", period: .init(since: .time(.zero)), in: archive.scratch)
        #expect(search.runs.all.map { [$0.puts, $0.deletions] } == [[1, 0], [0, 1], [1, 0]])
    }

    /// - Parameter isOpen: whether the period lasts until now, and has the other's write only for that reason.
    @Test(arguments: [false, true]) func severalWritersAreUndoneOnlyOnRequest(isOpen: Bool) async throws {
        try archive.change(.principal, ["code": "other", "agency": "a"])
        let first = try archive.period { try archive.put("imported", "wrong") }
        try archive.put("registered", "right", as: "a/other")
        try archive.flush()
        let period = isOpen ? WritePeriod(since: first.since) : .init(since: first.since, until: .index(archive.last))
        #expect(try await archive.refusal(period).contains("writes of a/other, a/sys"))
        #expect(try await archive.plan(first).lines() == ["delete imported"])
        #expect(try await archive.plan(period, by: "a/sys").lines() == ["delete imported"])
        #expect(try await archive.plan(period, allWriters: true).lines() == ["delete imported", "delete registered"])
    }

    @Test func aChosenRunTakesNoOtherRunWithIt() async throws {
        let one = try archive.period { try archive.put("a", "wrong") }
        archive.now += 61_000
        try archive.put("b", "right")
        try archive.flush()
        try UndoReport(await archive.plan(one)).expectOneRun()
        let both = try UndoReport(await archive.plan(WritePeriod(since: one.since)))
        #expect(throws: CommandError.self) { try both.expectOneRun() }
    }

    @Test(arguments: [Level.three, .four]) func aDeletionThatMayBeAnErasureIsNotTakenBack(level: Level) async throws {
        let archive = try TestArchive(level: level)
        let added = try archive.period { try archive.put("a", "wrong") }
        try archive.put("b", "old")
        let deleted = try archive.period { try archive.put("b", nil) }
        try archive.flush()
        try UndoReport(await archive.plan(added)).checkUnmarkedDeletions()
        let report = try UndoReport(await archive.plan(deleted))
        #expect(((try? report.checkUnmarkedDeletions()) != nil) == level.knowsErasures)
    }

    @Test func oneWriterIsUndoneEvenAfterItWasDeleted() async throws {
        let period: WritePeriod = try archive.period {
            try archive.change(.principal, ["code": "bad", "agency": "a"])
            try archive.put("before", "good")
            for key in ["alone", "before", "after"] { try archive.put(key, "wrong", as: "a/bad") }
            for key in ["after", "other"] { try archive.put(key, "good") }
            try archive.change(.principal, ["code": "bad", "agency": "a"], verb: .delete)
        }
        try #require(try archive.catalogue.principal(path: "a/bad") == nil)
        try archive.flush()
        let plan: UndoPlan = try await archive.plan(period, by: "a/bad")
        #expect(try plan.lines() == ["delete alone"])
        #expect(plan.rejects.map(\.keyText) == ["after", "before"])
        #expect(try await archive.refusal(period, by: "a/bda").contains("its writers: a/bad, a/sys"))
    }

    @Test func aTimeMeansAllWritesThatHaveIt() async throws {
        let time: Int64 = archive.now + 1_500
        for (key, offset) in [("a", -1), ("b", 0), ("c", 0), ("d", 1), ("e", 500)] {
            archive.now = time + Int64(offset)
            try archive.put(key, "x")
        }
        try archive.flush()
        let exact: String = TimestampText.write(time), second: String = TimestampText.write(time - 500)
        #expect(try await archive.plan(.init(since: exact, until: exact)).lines() == ["delete b", "delete c"])
        #expect(try await archive.plan(.init(since: second, until: second)).changes == 4)
    }

    @Test func codesThatLeftTheirListAreNamed() async throws {
        try archive.declare("xa", [["name": "name"]], ["kind": "codeList"])
        try archive.declare("houses", [["name": "name"], ["name": "commune", "codeList": "xa"]])
        try archive.set("xa", "tan-yen", [])
        for key in ["k1", "k2"] { try archive.set("houses", key, ["old", "tan-yen"]) }
        let period: WritePeriod = try archive.period {
            try archive.put("k1", nil)
            try archive.set("houses", "k2", ["wrong", "tan-yen"])
        }
        try archive.set("xa", "tan-yen", nil)
        try archive.flush()
        let plan: UndoPlan = try await archive.plan(period)
        #expect(plan.missingCodes == ["xa": ["tan-yen": 1]])
        #expect(plan.rejects.map(\.keyText) == ["k1"])
        #expect(try plan.lines() == ["update k2 old"])
        // The advice is followed, and the undo is repeated before the code is archived.
        try archive.set("xa", "tan-yen", [])
        #expect(try await archive.plan(period) { try? archive.flush() }.changes == 2)
    }

    @Test func aListThatNamesItselfGetsItsCodesBack() async throws {
        try archive.declare("xa", [["name": "parent", "codeList": "xa"]], ["kind": "codeList"])
        try archive.set("xa", "z", [])
        try archive.set("xa", "a", ["z"])
        let period: WritePeriod = try archive.period { for key in ["a", "z"] { try archive.set("xa", key, nil) } }
        try archive.flush()
        #expect(try await archive.plan(period, of: archive.live("xa")).lines() == ["put a z", "put z"])
    }

    @Test func aSweepIsNobodysWrite() async throws {
        try archive.declare("houses", [["name": "name"], ["name": "note"]])
        for key in ["k1", "k2"] { try archive.set("houses", key, ["old", "dropped"]) }
        let period: WritePeriod = try archive.period {
            try archive.set("houses", "k1", ["wrong", "dropped"])
            try archive.declare("houses", [["name": "name"]], ["removed": ["note"]])
            try archive.apply(.indexStep(index: try archive.live().description.id.rawValue))
        }
        try archive.flush()
        let plan: UndoPlan = try await archive.plan(period)
        #expect(try plan.lines() == ["update k1 old"])
        #expect(plan.rejects.isEmpty)
    }

    @Test func todaysSchemaDecides() async throws {
        try archive.declare("houses", [["name": "name"], ["name": "note"]])
        try archive.set("houses", "k1", ["old", "dropped"])
        try archive.set("houses", "k2", [])
        let period: WritePeriod = try archive.period { for key in ["k1", "k2"] { try archive.put(key, nil) } }
        try archive.declare(
            "houses", [["name": "title", "renamedFrom": "name", "required": true]], ["removed": ["note"]])
        try archive.flush()
        let plan: UndoPlan = try await archive.plan(period)
        #expect(try plan.lines() == ["put k1 old"])
        #expect(plan.droppedValues == ["note": 1])
        #expect(plan.rejects.map(\.cause) == [.refused(field: "title", .schema(.required), SchemaRule.required.text)])
    }
}
