import Catalogue
import Core
import Records
import Testing

@testable import Store

/// What the steps of a load make of rows that depend on each other, on later writes or on rights.
@Suite struct LoadStepTests {
    @Test func writesAndDeletionsAfterTheCommitWin() throws {
        let world = try Fixture.forLoads(records: 3)
        let load = try TestLoad(world)
        try load.stage(Fixture.rows(0..<Fixture.manyRows, "m"))
        try #require(try load.tryCommit() == nil)
        try world.send(world.firm(Fixture.key(1), "corrected"), world.removal(Fixture.key(2)))
        try #require(try world.stepLoads())
        try world.send(world.removal(Fixture.key(2_000)))
        try world.finishLoads()
        let names = try world.names()
        #expect([0, 1, 2, 2_000].map { names[Fixture.key($0)] } == ["m0", "corrected", nil, nil])
        #expect(try load.rejects == [2: .conflict, 3: .conflict, 2_001: .conflict])
        #expect(try !world.dump().contains { $0.database == Fixture.loadsPlace && $0.key.first == UInt8(ascii: "w") })
        try world.expectSoundAndRepeatable()
    }

    @Test func aChainOfDuplicatesRejectsNoOtherRow() throws {
        let world = try Fixture.forLoads(records: 21)
        let load = try TestLoad(world)
        try load.stage((0..<20).map { (Fixture.key($0), "n\($0 + 1)") } + [("other", "free")])
        try load.finish()
        #expect(try load.rejects.keys.sorted() == Array(1...20))
        #expect(try world.names()["other"] == "free")
    }

    @Test func aListThatNamesItselfIsLoadedAtAnyDepth() throws {
        let world = try Fixture.world(at: .newest)
        let parent: Document = ["name": "parent", "kind": "string", "sensitivity": "public", "codeList": "firms"]
        try world.edit(
            .dataset, ["code": "firms", "owner": "a", "class": "open", "kind": "codeList", "fields": [parent]])
        let load = try TestLoad(world)
        try #require(try load.stage([world.firm(Fixture.key(0), nil)]) == nil)
        try load.stage((1..<5_000).map { (Fixture.key($0), Fixture.key($0 - 1)) })
        try load.finish()
        #expect(try load.rejects.isEmpty && world.names().count == 5_000)
    }

    @Test func aConditionThatItsAttributesMakeLargeStopsNoLoad() throws {
        let world = try Fixture.withChanges(at: .newest)
        let lists = ["x", "y"].map { name in Document.array((0..<200).map { .string("\(name)\($0)") }) }
        try world.edit(.principal, ["code": "sys", "agency": "b", "attributes": ["x": lists[0], "y": lists[1]]])
        try world.edit(
            .agreement,
            [
                "code": "w", "dataset": "firms", "consumer": "b/sys", "actions": ["get", "write"], "fields": "*",
                "purpose": "p", "where": "name IN ($principal.x, $principal.y)",
            ])
        let load = try TestLoad(world, as: "b/sys")
        try load.stage([("k", "y199")])
        try load.finish()
        #expect(try world.names() == ["k": "y199"])
    }
}
