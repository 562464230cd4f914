import Core
import Records
import Testing

@testable import Store

@Suite struct ContentDigestTests {
    /// Writes the record `h` anew, and reads the dataset.
    private func scan(_ world: Fixture, key: String = "h", _ fields: [(UInt16, Value)]) throws -> RescannedDataset {
        _ = try world.write([try world.put("houses", key, fields)])
        let found = try #require(try world.store.exportSnapshot().rescan()?.last)
        _ = try world.write([try world.put("houses", key, [], kind: .delete)])
        #expect(found.found.records == 1)
        return found
    }

    @Test func itDependsOnKeysAndValuesAlone() throws {
        let world = try Fixture()
        try world.makeWorld()
        let values: [(UInt16, Value)] = [(1, .string("a")), (3, .string("b"))]
        let first = try scan(world, values), again = try scan(world, values + [(4, .null)])
        #expect(first.content == again.content && first.found.digest != again.found.digest)
        let others = [
            try scan(world, key: "h ", values), try scan(world, [(1, .string("b")), (3, .string("a"))]),
            try scan(world, [(1, .string("a")), (3, .string("b "))]), try scan(world, [(1, .string("a"))]),
            try scan(world, [(1, .string("a")), (3, .string(""))]), try scan(world, values + [(4, .int64(0))]),
        ]
        #expect(Set(others.map(\.content) + [first.content]).count == others.count + 1)
    }

    @Test func aDatasetThatIsMadeAnewHasItToo() throws {
        let world = try Fixture()
        try world.makeWorld()
        try world.apply(.level(.completedDocuments, actor: Fixture.admin))
        let before = try scan(world, [(1, .string("a")), (4, .int64(7))])
        _ = try world.change(.dataset, ["code": "houses"], verb: .delete)
        let fields: Document = [
            ["name": "capital", "kind": "int64", "sensitivity": "internal"],
            ["name": "name", "kind": "string", "sensitivity": "public"],
        ]
        _ = try world.change(.dataset, ["code": "houses", "owner": "a", "class": "sharedOnRequest", "fields": fields])
        let after = try scan(world, [(1, .int64(7)), (2, .string("a"))])
        #expect(after.dataset != before.dataset && after.content == before.content)
    }
}
