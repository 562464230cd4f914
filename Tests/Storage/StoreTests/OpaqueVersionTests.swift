import Catalogue
import Core
import Records
import Testing

@testable import Store

/// Conditions of a writer that reads and writes all fields in its district, 219.
@Suite struct OpaqueVersionTests {
    private func world(at level: Level = .newest) throws -> Fixture {
        let world = try Fixture.withHouses(in: ["213", "219"], at: level)
        try world.allow(["get", "scan", "write"], where: "district = $principal.district")
        return world
    }

    private func refusal(_ key: String, _ condition: WriteCondition, in world: Fixture) throws -> Rejection.Reason? {
        try world.trial(of: world.house(key, in: "219", condition))?.reason
    }

    @Test func aStaleVersionConflicts() throws {
        let world = try world()
        let seen = try #require(try world.get("houses", "h219", as: "b/sys"))
        let version = try #require(seen.version)
        #expect(seen.modifiedAt == nil && (1 << 46..<100_000_000_000_000).contains(version.rawValue))
        #expect(try refusal("h219", .modifiedAt(version), in: world) == nil)
        try world.send(world.put("houses", "h219", [(4, .int64(1))], kind: .update))
        #expect(try refusal("h219", .modifiedAt(version), in: world) == .conflict)
        let next = try #require(try world.get("houses", "h219", as: "b/sys")?.version)
        let outcome = try world.write([world.house("h219", in: "219", .modifiedAt(next))], as: "b/sys")
        guard case .written(let index)? = outcome else { throw Fixture.Refused(outcome: outcome) }
        #expect(try refusal("h219", .modifiedAt(next), in: world) == .conflict)
        #expect(
            try refusal("h219", .modifiedAt(index), in: world) == nil && refusal("h219", .present, in: world) == nil)
    }

    /// It would confirm a guess of the other fields, whose reading is logged.
    @Test func aReadOfSomeFieldsHasNoVersion() throws {
        let some = try world().get("houses", "h219", as: "b/sys", fields: FieldMask([FieldID(2)]))
        #expect(some != nil && some?.version == nil)
    }

    @Test func aHiddenRecordFailsAsAnAbsentOneDoes() throws {
        let world = try world()
        let index = try #require(try world.get("houses", "h213")?.modifiedAt)
        for condition in [WriteCondition.present, .modifiedAt(index), .modifiedAt(LogIndex(1 << 46))] {
            for kind in [WriteOperation.Kind.put, .update, .delete] {
                let fields: [(UInt16, Value)] = kind == .delete ? [] : [(1, .string("x")), (2, .string("219"))]
                let refusals = try ["h213", "none"].map {
                    try world.trial(of: world.put("houses", $0, fields, condition, kind: kind))
                }
                #expect(refusals[0] == refusals[1] && refusals[0]?.reason == .conflict)
            }
        }
    }

    @Test func levelSevenAndAWriterOfSomeFieldsHaveNone() throws {
        let (old, partial) = (try world(at: .seven), try world())
        try partial.allow(["get", "write"], ["name", "district", "capital"], where: "district = $principal.district")
        for world in [old, partial] {
            #expect(try #require(try world.get("houses", "h219", as: "b/sys")).version == nil)
            let update = try world.put("houses", "h219", [(1, .string("x"))], .present, kind: .update)
            #expect(try world.trial(of: update)?.reason == .denied)
        }
    }
}
