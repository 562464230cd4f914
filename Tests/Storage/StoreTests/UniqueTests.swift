import Access
import Catalogue
import Core
import Records
import Testing

@testable import Store

/// Unique columns, and who may learn that a value is taken.
@Suite struct UniqueTests {
    private let byName = Fixture.index("name", "district", unique: 1)

    private func duplicate(_ operation: Int, field: UInt16 = 1) -> Rejection {
        Rejection(.duplicate, operation: operation, field: FieldID(field))
    }

    @Test func twoWritersRaceForAValueAndOneWins() throws {
        let world = try Fixture.withFirms(0, byName)
        let entries = try ["1", "2"].map { key in
            let write = WriteCommand(
                principal: try world.principal("a/sys"), session: .none, sequence: 0, policyIndex: LogIndex(0),
                operations: [try world.firm(key, "x", key)])
            return world.entry(.write(write))
        }
        #expect(try world.store.apply(entries) == [.written(entries[0].index), .rejected(duplicate(0))])
        #expect(try world.keys("firms") == ["1"] && world.walked() == ["1"])
    }

    @Test func aBatchIsJudgedByItsResult() throws {
        let world = try Fixture.withFirms(3, byName)
        try world.edit(.dataset, ["code": "firms", "changes": true])
        try world.send(world.update("k0000", 1, "n1"), world.update("k0001", 1, "n0"))
        try world.send(world.firm("a", "n2"), world.removal("k0002"))
        let rows = try world.dump().dropFirst().map(\.value)
        #expect(try world.refusal(world.firm("b", "new"), world.firm("c"), world.firm("d", "new")) == duplicate(2))
        #expect(try world.refusal(world.firm("b", "n2"), world.update("a", 2, "moved")) == duplicate(0))
        #expect(try world.dump().dropFirst().map(\.value) == rows)
        try world.send(world.firm("e", "new"))
        #expect(try world.walked() == ["k0001", "k0000", "a", "e"] && world.rescanned() != nil)
    }

    @Test func allOtherChecksComeFirst() throws {
        let world = try Fixture.withFirms(1, byName)
        let taken = try world.firm("a", "n0")
        #expect(try world.refusal(taken, world.update("none", 2, "x"))?.reason == .notFound)
        #expect(try world.refusal(taken, world.put("firms", "b", [(1, .int64(1))]))?.reason == .schema)
        #expect(try world.refusal(taken, world.put("firms", "k0000", [], .absent))?.reason == .conflict)
    }

    @Test func nullCollidesWithNothingAndTextsBeyond96BytesByTheirWhole() throws {
        let world = try Fixture.withFirms(0, Fixture.index("district", "fold(name)", unique: 2))
        let long = String(repeating: "Đà ", count: 40)
        try world.send(world.firm("1", nil, "d"), world.firm("2", nil, "d"), world.firm("3", "x"), world.firm("4", "x"))
        try world.send(world.firm("5", long + "a", "d"), world.firm("6", long + "b", "d"), world.firm("7", "", "d"))
        #expect(try world.refusal(world.firm("8", long + "Á!", "d")) == duplicate(0, field: 2))
        #expect(try world.refusal(world.update("1", 1, "")) == duplicate(0, field: 2))
        #expect(try world.status().duplicates == 0 && world.rescanned() != nil)
    }

    @Test func oldDuplicatesAreCountedAndNoWriteAddsOne() throws {
        let world = try Fixture.withFirms(600)
        _ = try world.write(["a", "b", "c", "z"].map { try world.firm($0, "same") })
        try world.declare([byName])
        #expect(try world.status().duplicates == 2)
        // Behind the cursor too, a write is held against what is built.
        #expect(try world.refusal(world.firm("y", "n1")) == duplicate(0))
        #expect(try world.refusal(world.removal("z"), world.firm("d", "n599"), world.firm("y", "same")) == duplicate(2))
        try world.send(world.firm("d", "n599"), world.update("a", 2, "other"))
        #expect(try world.finishSteps() == 1 && world.status().isUsable && world.status().duplicates == 4)
        #expect(try world.refusal(world.removal("a"), world.removal("b"), world.firm("e", "same")) == duplicate(2))
        try world.send(world.removal("a"), world.update("b", 1, nil), world.update("c", 1, "c"), world.removal("d"))
        #expect(try world.status().duplicates == 0 && world.rescanned() != nil)
    }

    @Test func aRetryGetsTheStoredRefusal() throws {
        let world = try Fixture.withFirms(1, byName)
        guard case let .sessionOpened(session)? = try world.apply(.openSession(world.principal("a/sys"))) else {
            throw Fixture.Refused(outcome: nil)
        }
        let put = try world.firm("a", "n0")
        let first = try world.write([put], session: session, sequence: 1)
        guard case .rejected(let refusal)? = first else { throw Fixture.Refused(outcome: first) }
        #expect(refusal.reason == .duplicate && refusal.field == FieldID(1) && refusal.dataset == put.dataset)
        try world.send(world.removal("k0000"))
        #expect(try world.write([put], session: session, sequence: 1) == first)
        #expect(try world.keys("firms").isEmpty)
    }

    /// `b/sys` may get and write everything, and has a second agreement.
    private func writer(_ actions: Document, _ fields: Document, where rows: Document = .null) throws -> Fixture {
        let world = try Fixture.withFirms(0, Fixture.index("name", "district", unique: 2))
        try world.send(world.firm("1", "taken", "219"), world.firm("2", "own", "219"))
        try world.edit(.agreement, ["code": "g", "actions": ["get", "write"], "fields": "*", "where": .null])
        try world.edit(.agreement, Fixture.agreement("h", where: rows, fields))
        try world.edit(.agreement, ["code": "h", "actions": actions])
        return world
    }

    @Test(
        arguments: [
            (["get", "watch", "export"], "*", .null), (["scan", "count"], "*", "district = '219'"),
            (["scan", "count"], ["name"], .null), (["probe"], ["name"], .null),
        ] as [(Document, Document, Document)])
    func aWriterWithoutProbeIsDeniedTakenAndFreeValuesAlike(actions: Document, fields: Document, rows: Document) throws
    {
        let world = try writer(actions, fields, where: rows)
        for name in ["taken", "free", nil] {
            #expect(try world.refusal(world.firm("3", name, "219"), as: "b/sys") == Rejection(.denied))
            #expect(try world.refusal(world.update("2", 1, name), as: "b/sys") == Rejection(.denied))
        }
        #expect(try world.refusal(world.update("2", 2, "220"), as: "b/sys") == Rejection(.denied))
        #expect(try world.refusal(world.update("2", 5, "note"), world.removal("1"), as: "b/sys") == nil)
    }

    @Test(arguments: ["scan", "count", "probe"])
    func aWriterThatMayScanCountOrProbeLearnsThatAValueIsTaken(action: String) throws {
        let world = try writer([.string(action)], ["name", "district"])
        #expect(try world.refusal(world.update("2", 1, "taken"), as: "b/sys") == duplicate(0))
        #expect(try world.refusal(world.firm("3", "free", "219"), as: "b/sys") == nil)
        #expect(try world.following { _, plan in plan.probed.count } == (action == "probe" ? 2 : 0))
    }

    @Test func aRefusalNamesNoFieldThatTheWriterDoesNotKnow() throws {
        let world = try writer(["probe"], ["name", "district"])
        try world.send(world.firm("3", "taken", "220"))
        try world.edit(.agreement, ["code": "g", "fields": ["district"]])
        #expect(try world.refusal(world.update("3", 2, "219"), as: "b/sys") == duplicate(0, field: 2))
    }
}
