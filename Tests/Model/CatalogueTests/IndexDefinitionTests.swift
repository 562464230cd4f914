import Core
import Records
import Testing

@testable import Catalogue

/// The member `indexes` of a dataset, and the action `probe` (`Level.knowsIndexes`).
@Suite struct IndexDefinitionTests {
    private static let byOwner: Document = ["fields": ["fold(owner)"]]
    private static let byRate: Document = ["fields": ["rate", "unit"], "unique": ["rate"]]

    private func world() throws -> World {
        var world = try World()
        world.catalogue.raise(to: .three, at: LogIndex(100))
        try world.change(.dataset, ["code": "houses", "indexes": [Self.byOwner, Self.byRate]])
        return world
    }

    @Test(arguments: [Level.first, .completedDocuments, .revocations])
    func belowTheLevelTheyAreRefusedWithTheWayOn(_ level: Level) throws {
        var world = try World()
        world.catalogue.raise(to: level, at: LogIndex(100))
        let index = world.refusal(.dataset, World.houses(["indexes": [Self.byOwner]]))
        let probe = world.refusal(.agreement, World.agreement(["actions": ["write", "probe"]]))
        #expect(index?.path == "indexes" && index?.message.contains("kho cluster upgrade") == true)
        #expect(probe?.path == "actions[1]" && probe?.message.contains("kho cluster upgrade") == true)
        #expect(world.refusal(.agreement, World.agreement(["actions": ["prob"]]))?.message.contains("probe") == false)
    }

    @Test func whatIsShownCanBeAppliedAgainAndWhatIsStoredReadAgain() throws {
        var world = try world()
        try world.change(.agreement, World.agreement(["actions": ["write", "probe"]]))
        #expect(world.catalogue.documents(of: .agreement)[0]["actions"] == ["write", "probe"])
        let document = world.catalogue.document(of: world.houses)
        #expect(document["indexes"] == [Self.byOwner, Self.byRate] && world.houses.schema.version == 1)
        #expect(try Catalogue(loading: world.entries).datasets == world.catalogue.datasets)
        let stored: [UInt8] = [1, 4, 0, 21, 0, 0, 0, 9, 0, 1, 0, 4, 1, 0, 0, 0, 10, 1, 2, 0, 3, 0, 0, 2, 0]
        #expect(world.houses.encoded().first == 4 && Array(world.houses.encoded().suffix(25)) == stored)
        let reordered: Document = ["code": "houses", "indexes": [Self.byRate, ["fields": ["FOLD( owner )"]]]]
        for same in [document, World.houses(), reordered] {
            #expect(try world.change(.dataset, same).effect == .unchanged)
        }
    }

    @Test(arguments: [Document.null, []]) func aGivenListReplacesAndNoNumberIsGivenTwice(none: Document) throws {
        var world = try world()
        try world.change(.dataset, ["code": "houses", "indexes": [["fields": ["rate", "unit"]], Self.byOwner]])
        #expect(world.houses.indexes.map(\.id) == [9, 11])
        try world.change(.dataset, ["code": "houses", "indexes": none])
        #expect(try world.houses.encoded() == World().houses.encoded())
        try world.change(.dataset, World.houses(["code": "other", "indexes": [Self.byOwner]]))
        try world.change(.agency, ["code": "c"])
        #expect(world.catalogue.index(13)?.dataset.id == DatasetID(12) && world.catalogue.index(9) == nil)
        #expect(world.catalogue.agency(code: "c")?.id == AgencyID(14))
    }

    @Test(arguments: [nil, "fold(owner)", "fold(holder)"] as [Document?])
    func anIndexKeepsItsNumberOverARenamedField(listed: Document?) throws {
        var world = try world()
        let before = world.houses.indexes
        let fields: Document = [
            ["name": "name"], ["name": "unit"], ["name": "rate"], ["name": "holder", "renamedFrom": "owner"],
        ]
        let list: [Document.Member] = listed.map { [.init("indexes", [["fields": [$0]], Self.byRate])] } ?? []
        try world.change(.dataset, .object([.init("code", "houses"), .init("fields", fields)] + list))
        #expect(world.houses.indexes == before && world.houses.text(of: before[0]) == "(fold(holder))")
    }

    @Test func aFieldInAnIndexCannotBeDeletedUnlessTheIndexGoesToo() throws {
        var world = try world()
        let kept = world.refusal(.dataset, ["code": "houses", "removed": ["unit"]])
        #expect(kept?.message.contains("unit would be deleted, and is in an index; keep the field, or list") == true)
        let listed = world.refusal(.dataset, ["code": "houses", "removed": ["unit"], "indexes": [Self.byRate]])
        #expect(listed?.path == "indexes[0].fields[1]" && listed?.message.contains("would be deleted") == true)
        try world.change(.dataset, ["code": "houses", "removed": ["unit"], "indexes": [Self.byOwner]])
        #expect(world.houses.indexes.map(\.id) == [9])
    }

    @Test(
        arguments: [
            ("name", "indexes"), (["name"], "indexes[0]"), (.array(Array(repeating: byOwner, count: 9)), "indexes"),
            ([byOwner, byOwner], "indexes[1]"), ([["field": ["name"]]], "indexes[0].field"),
            ([["fields": []]], "indexes[0].fields"),
            ([["fields": ["name", "unit", "rate", "owner"]]], "indexes[0].fields"),
            ([["fields": ["name", "name"]]], "indexes[0].fields[1]"), ([["fields": ["nme"]]], "indexes[0].fields[0]"),
            ([["fields": [7]]], "indexes[0].fields[0]"), ([["fields": ["key"]]], "indexes[0].fields[0]"),
            ([["fields": ["fold(rate)"]]], "indexes[0].fields[0]"), ([["fields": ["file"]]], "indexes[0].fields[0]"),
            ([["fields": ["tags"]]], "indexes[0].fields[0]"),
            ([["fields": ["name"], "unique": true]], "indexes[0].unique"),
            ([["fields": ["name", "unit"], "unique": ["unit"]]], "indexes[0].unique"),
        ] as [(Document, String)])
    func aWrongListIsRefusedWithItsPlace(list: Document, path: String) throws {
        var world = try world()
        let more: [Document] = [
            ["name": "file", "kind": "bytes", "sensitivity": "public"],
            ["name": "tags", "kind": "list", "sensitivity": "public"],
        ]
        let fields = (World.houses()["fields"]?.array ?? []) + more
        #expect(world.refusal(.dataset, World.houses(["indexes": list], fields: fields))?.path == path)
    }

    @Test func aUniqueFieldThatTheIndexHasOnlyFoldedIsNotSentToTheFront() throws {
        var world = try world()
        let index: Document = ["fields": ["fold(owner)"], "unique": ["owner"]]
        #expect(
            world.refusal(.dataset, World.houses(["indexes": [index]]))?.message
                == "the index has no column owner; write unique as the beginning of [fold(owner)]")
    }

    @Test func aPartOfADocumentUnderAnUnknownCodeIsAMistypedCode() throws {
        var world = try world()
        try world.change(.agreement, World.agreement(["code": "grant"]))
        func refusal(_ kind: ObjectKind, _ document: Document) -> String? {
            let change = CatalogueChange(kind: kind, document: document)
            do throws(CatalogueError) { try world.catalogue.expectSubject(of: change) } catch { return error.message }
            return nil
        }
        #expect(refusal(.dataset, ["code": "housse", "indexes": []])?.hasSuffix("mean \"houses\"?") == true)
        #expect(refusal(.agreement, ["code": "grnt", "actions": ["get"]])?.hasSuffix("mean \"grant\"?") == true)
        #expect(refusal(.dataset, ["code": "houses", "indexes": []]) == nil)
        #expect(refusal(.dataset, World.houses(["code": "new"])) == nil)
        #expect(refusal(.agreement, World.agreement()) == nil)
    }

    /// The last index's number, its unique columns, its count of columns, a field, and `fold` of a decimal.
    @Test(arguments: [(9, 9), (8, 3), (7, 0), (5, 99), (4, 1)] as [(Int, UInt8)])
    func impossibleStoredIndexesAreNotRead(fromEnd: Int, byte: UInt8) throws {
        var bytes = try world().houses.encoded()
        bytes[bytes.count - fromEnd] = byte
        #expect(throws: DecodingError.self) { try Dataset(decoding: bytes) }
    }
}
