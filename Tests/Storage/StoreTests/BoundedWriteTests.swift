import Catalogue
import Core
import Records
import Testing

@testable import Store

/// Rights to write as entries have them from the level on that corrects rights (`Level.correctsRights`).
@Suite struct BoundedWriteTests {
    let world: Fixture

    /// `b/sys` has the district 219.
    init() throws {
        world = try Fixture()
        try world.makeWorld()
        try world.apply(.level(.completedDocuments, actor: Fixture.admin))
        _ = try world.write([world.put("units", "219", []), world.put("units", "213", [])])
        for (key, district) in [("near", "219"), ("far", "213")] { _ = try world.write([house(key, district)]) }
    }

    private func house(_ key: String, _ district: String, _ condition: WriteCondition = .none) throws -> WriteOperation
    {
        try world.put("houses", key, [(1, .string("Một")), (2, .string(district)), (4, .int64(5))], condition)
    }

    private func agree(
        _ actions: [String], _ fields: Document = "*", where condition: String? = nil, code: String = "g"
    ) throws {
        let document: Document = [
            "code": .string(code), "dataset": "houses", "consumer": "b/sys", "purpose": "p",
            "actions": .array(actions.map { .string($0) }), "fields": fields,
            "where": condition.map { .string($0) } ?? .null,
        ]
        let outcome = try world.change(.agreement, document)
        if case .rejected? = outcome { Issue.record("the agreement is refused: \(String(describing: outcome))") }
    }

    /// Why the partner's write is refused; nil if it took effect.
    private func refusal(_ operation: WriteOperation) throws -> Rejection.Reason? {
        guard case let .rejected(rejection)? = try world.write([operation], as: "b/sys") else { return nil }
        return rejection.reason
    }

    private func update(_ key: String, _ fields: [(UInt16, Value)]) throws -> WriteOperation {
        try world.put("houses", key, fields, kind: .update)
    }

    private func delete(_ key: String) throws -> WriteOperation { try world.put("houses", key, [], kind: .delete) }

    // MARK: A condition beside the right to write

    private static let own = "district = $principal.district"

    @Test func aPartnerWritesItsOwnRecords() throws {
        try agree(["get", "scan", "count", "write"], where: Self.own)
        #expect(try refusal(house("near", "219")) == nil)
        #expect(try refusal(house("new", "219")) == nil)
        #expect(try refusal(update("near", [(4, .int64(9))])) == nil)
        #expect(try world.get("houses", "near")?[FieldID(4)] == .int64(9))
        // Neither taken from another nor given away: the condition holds before and after.
        #expect(
            try refusal(house("new", "213")) == .denied && refusal(update("near", [(2, .string("213"))])) == .denied)
        #expect(try refusal(house("other", "213")) == .denied && refusal(update("near", [(2, .null)])) == .denied)
        #expect(try refusal(delete("new")) == nil && world.get("houses", "new") == nil)
    }

    /// For who is not shown it there is no such record, but its key is taken.
    @Test func aRecordThatIsNotShownStays() throws {
        try agree(["get", "scan", "count", "write"], where: Self.own)
        let before = try world.get("houses", "far")
        #expect(try refusal(house("far", "219")) == .denied)
        #expect(try refusal(house("far", "219", .absent)) == .conflict)
        #expect(try refusal(update("far", [(4, .int64(9))])) == .notFound && refusal(update("none", [])) == .notFound)
        #expect(try refusal(delete("far")) == nil && refusal(delete("none")) == nil)
        #expect(try world.get("houses", "far") == before && before != nil)
    }

    @Test func newRecordsCanBeAddedAlone() throws {
        try agree(["get", "scan", "count", "write"], where: Self.own)
        #expect(try refusal(house("new", "219", .absent)) == nil && refusal(house("new", "219", .absent)) == .conflict)
        // Who may write no such record is not told whether the key is taken.
        #expect(
            try refusal(house("far", "213", .absent)) == .denied && refusal(house("none", "213", .absent)) == .denied)
        for condition in [WriteCondition.present, .modifiedAt(LogIndex(1))] {
            #expect(try refusal(house("near", "219", condition)) == .denied)
        }
        try agree(["write"], where: "district = $principal.nothing")
        #expect(
            try refusal(house("far", "219", .absent)) == .denied && refusal(house("none", "219", .absent)) == .denied)
    }

    /// What it sees by another right it may still not write; and it is told so.
    @Test func aRecordThatIsShownAndNotCoveredIsDenied() throws {
        try agree(["write"], where: Self.own)
        #expect(
            try refusal(house("near", "219")) == .denied && refusal(house("new", "219")) == nil,
            "it adds, and sees nothing")
        try agree(["get"], ["name"], code: "h")
        let far = try world.get("houses", "far")
        #expect(try refusal(house("far", "219")) == .denied && refusal(delete("far")) == .denied)
        #expect(try refusal(update("far", [(1, .string("x"))])) == .denied && refusal(update("far", [])) == .denied)
        #expect(try refusal(house("near", "219")) == nil && refusal(delete("near")) == nil)
        #expect(try world.get("houses", "far") == far)
    }

    /// Rights add up: what one without a condition allows stays allowed, and grants that hold together cover together.
    @Test func rightsAddUp() throws {
        try agree(["get", "write"], ["name", "district"], where: Self.own)
        try agree(["write"], ["owner", "capital"], where: "capital > 3", code: "h")
        #expect(try refusal(house("near", "219")) == nil)
        let low: [(UInt16, Value)] = [(1, .string("Một")), (2, .string("219")), (4, .int64(1))]
        #expect(try refusal(world.put("houses", "near", low)) == .denied)
        #expect(try refusal(update("near", [(4, .int64(1))])) == .denied)
        try agree(["write"], ["capital"], code: "i")
        #expect(try refusal(update("near", [(4, .int64(1))])) == nil)
        try agree(["write"], code: "i")
        #expect(try refusal(house("far", "219")) == nil && refusal(delete("far")) == nil)
    }

    // MARK: Full rights

    @Test func whoReadsEverythingMayAskForConditions() throws {
        try agree(["get", "scan", "count", "write"])
        for condition in [WriteCondition.absent, .modifiedAt(LogIndex(1))] {
            #expect(try refusal(house("near", "219", condition)) == .conflict)
        }
        #expect(try refusal(house("near", "219", .present)) == nil)
        #expect(try world.get("houses", "near", as: "b/sys")?.modifiedAt != nil)
        // Who sees something of every record knows which there are, but not when what is hidden changed.
        try agree(["get"], ["name"])
        try agree(["write"], code: "h")
        #expect(try refusal(house("near", "219", .present)) == nil)
        #expect(try refusal(house("near", "219", .absent)) == .conflict)
        #expect(try refusal(house("near", "219", .modifiedAt(LogIndex(1)))) == .denied)
        try agree(["get"], ["name"], where: Self.own)
        #expect(try refusal(house("near", "219", .present)) == .denied)
    }

    // MARK: Text

    @Test func newerCharactersAreRefused() throws {
        let text = try update("near", [(1, .string("\u{1FAE9}"))])
        guard case let .rejected(rejection)? = try world.write([text]) else { return #expect(Bool(false)) }
        #expect(rejection.rule == .notNFC)
        guard case .rejected? = try world.write([house("\u{1FAE9}", "219")]) else { return #expect(Bool(false)) }
        guard case .written? = try world.write([house("日本", "219")]) else { return #expect(Bool(false)) }
    }

    // MARK: Code lists

    /// A list that shows no field shows its codes to all, and any other dataset shows nothing.
    @Test func aCodeListShowsItsCodesWhateverElse() throws {
        try agree(["get", "write"])
        let fields: Document = [["name": "name", "sensitivity": "internal"]]
        _ = try world.change(.dataset, ["code": "units", "fields": fields])
        #expect(try refusal(house("near", "213")) == nil)
        _ = try world.change(.dataset, ["code": "units", "kind": "masterData"])
        #expect(try refusal(house("near", "213")) == .schema)
    }
}
