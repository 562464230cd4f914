import Access
import Catalogue
import Core
import Records
import Testing

@testable import Store

/// Writes and feeds after the unit 213 has become part of 219.
@Suite struct RetiredCodeTests {
    private static let merger: Document = ["code": "units", "successors": ["213": "219"]]

    private func merged() throws -> Fixture {
        let world = try Fixture.withHouses(in: ["213", "219", "220"])
        try world.edit(.dataset, Self.merger)
        return world
    }

    @Test func aRecordKeepsItsCodeAndANewValueMustBeCurrent() throws {
        let world = try merged()
        try world.allow(["get", "write"], where: "district = $principal.district")
        for writer in ["a/sys", "b/sys"] {
            #expect(try world.trial(of: world.house("h213", in: "213"), as: writer) == nil)
            #expect(try world.trial(of: world.house("h213", in: "219"), as: writer) == nil)
            for key in ["h219", "new"] {
                #expect(try world.trial(of: world.house(key, in: "213"), as: writer)?.rule == .notInCodeList)
            }
        }
        #expect(try world.get("houses", "h213", as: "b/sys")?[FieldID(2)] == .string("213"))
    }

    @Test(arguments: [Level.seven, .eight])
    func aCodeThatHasLeftItsListStaysFromLevelEightOn(_ level: Level) throws {
        let world = try Fixture.withHouses(in: ["213"], at: level)
        try world.send(world.put("units", "213", [], kind: .delete))
        let same = try world.house("h213", in: "213")
        #expect(try world.trial(of: same, as: "a/sys")?.rule == (level == .eight ? nil : .notInCodeList))
        // The filter of unchanged rows leaves out only what the state machine would take.
        let owner = try world.principal("a/sys")
        let command = Command.write(
            WriteCommand(principal: owner, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: [same]))
        let bytes = command.encoded()
        let operations = try #require(EncodedWrite(bytes)).operations
        let isUnchanged = try world.store.withReadView { view throws(StoreError) in
            var plans = PlanCache()
            var filter = BatchFilter(for: owner, dataset: same.dataset, view, plans: &plans)
            return try filter?.findsAny(among: operations, in: bytes.span.bytes, view)
        }
        #expect(isUnchanged == (level == .eight))
    }

    @Test func aWriterThatIsNotShownTheCodeCannotConfirmIt() throws {
        let world = try merged()
        try world.allow(["write"])
        try world.allow(["get", "scan"], ["name"], code: "names")
        try world.allow(["match"], ["district"], code: "asks")
        try world.allow(["get"], where: "district = '220'", code: "elsewhere")
        for kind in [WriteOperation.Kind.put, .update] {
            let refusals = try ["h213", "h219"].map { key in
                var guess = try world.house(key, in: "213")
                guess.kind = kind
                return try world.trial(of: guess)
            }
            #expect(refusals[0] == refusals[1] && refusals[0]?.rule == .notInCodeList)
        }
    }

    @Test(arguments: [
        ("district = $principal.district", true), ("district = '219'", true), ("district = '220'", false),
    ])
    func aCopyBeginsAnewWhereTheMergerConcernsIt(_ condition: String, _ isConcerned: Bool) throws {
        let world = try Fixture.withChanges(at: .newest)
        try world.editFields { $0[1] = ["name": "district", "codeList": "units"] }
        try world.edit(.agreement, ["code": "g", "where": .string(condition)])
        let cursor = world.end
        try world.edit(.dataset, Self.merger)
        #expect(try world.canContinue(after: cursor) == !isConcerned)
        // Nor does it go on when the merger is taken back: it may have missed changes.
        try world.edit(.dataset, ["code": "units", "successors": .null])
        #expect(try world.canContinue(after: cursor) == !isConcerned && world.canContinue(after: world.end))
        #expect(try world.canContinue(after: cursor, as: "a/sys"))
    }

    @Test func matchAndARequiredCaseBreakNoCopy() throws {
        let world = try Fixture.withChanges(at: .newest)
        let cursor = world.end
        try world.edit(
            .agreement, ["code": "g", "actions": ["scan", "watch", "match"], "recordsADay": 9, "caseRequired": true])
        #expect(try world.canContinue(after: cursor))
    }
}
