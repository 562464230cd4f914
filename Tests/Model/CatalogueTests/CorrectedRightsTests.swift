import Core
import Records
import Testing

@testable import Catalogue

/// What agreements and datasets can say from the level on that corrects rights (`Level.correctsRights`).
@Suite struct CorrectedRightsTests {
    private func world() throws -> World {
        var world = try World()
        world.catalogue.raise(to: .completedDocuments, at: LogIndex(100))
        return world
    }

    // MARK: Agreements

    @Test func aRightToWriteCanDependOnTheRecord() throws {
        var world = try world()
        let document = World.agreement(["actions": ["get", "write"], "where": "name = $principal.district"])
        #expect(try world.change(.agreement, document).effect == .created)
        var first = try World()
        #expect(first.refusal(.agreement, document)?.path == "where", "as release 0.1.0")
    }

    /// An attribute is a text: such a condition would hold for no record, without a word.
    @Test(arguments: [
        "rate = $principal.level", "NOT rate < $principal.level", "name = 'x' OR rate IN (1, $principal.level)",
    ])
    func aNumberIsNotComparedWithAnAttribute(_ condition: String) throws {
        var world = try World()
        let document = World.agreement(["where": .string(condition)])
        try world.change(.agreement, document)
        world.catalogue.raise(to: .completedDocuments, at: LogIndex(100))
        #expect(try world.change(.agreement, document).effect == .unchanged, "what was taken once stays")
        let refusal = world.refusal(.agreement, World.agreement(["code": "h", "where": .string(condition)]))
        #expect(refusal?.path == "where")
        #expect(refusal?.message.contains("rate is of kind decimal") == true, "\(refusal?.message ?? "")")
        try world.change(
            .agreement, World.agreement(["code": "h", "where": "rate = 1 AND name IN ('a', $principal.level)"]))
    }

    /// What is shown can be applied again, whatever became of the fields.
    @Test func anAgreementOutlivesItsFields() throws {
        var world = try world()
        try world.change(.agreement, World.agreement(["fields": ["owner"], "where": "owner = 'x' OR rate > 1"]))
        try world.change(.dataset, ["code": "houses", "removed": ["owner"]])
        let agreement = try #require(world.catalogue.agreement(code: "g"))
        let shown = world.catalogue.document(of: agreement)
        #expect(shown["where"]?.string?.hasPrefix("(deleted_4 = 'x' OR rate > ") == true)
        #expect(shown["fields"] == .array([]))
        #expect(try world.change(.agreement, shown).effect == .unchanged)
        #expect(try world.change(.agreement, ["code": "g", "purpose": "other"]).effect == .updated)
        var expected = agreement
        expected.purpose = "other"
        #expect(world.catalogue.agreement(code: "g") == expected)
        // A field of that name is another one, and the condition does not move to it.
        var fields: [Document] = ["name", "unit", "rate"].map { ["name": .string($0)] }
        fields.append(["name": "deleted_4", "kind": "string", "sensitivity": "public"])
        try world.change(.dataset, ["code": "houses", "fields": .array(fields)])
        #expect(try world.change(.agreement, shown).effect == .updated)
        #expect(world.catalogue.agreement(code: "g") == agreement)
        let unknown = World.agreement(["fields": "*", "where": "deleted_3 = 'x'"])
        #expect(world.refusal(.agreement, unknown)?.path == "where")
    }

    // MARK: Keys

    @Test func keysHaveASensitivity() throws {
        var world = try world()
        let bytes = world.houses.encoded()
        #expect(world.houses.keySensitivity == .public && bytes.first == 1, "release 0.1.0 reads it")
        #expect(world.catalogue.document(of: world.houses)["keySensitivity"] == nil)
        try world.change(.dataset, ["code": "houses", "keySensitivity": "personal"])
        #expect(world.houses.keySensitivity == .personal)
        let loaded = try Catalogue(loading: world.entries)
        #expect(loaded.datasets == world.catalogue.datasets && world.houses.encoded().first == 2)
        let document = world.catalogue.document(of: world.houses)
        #expect(document["keySensitivity"] == "personal")
        #expect(try world.change(.dataset, document).effect == .unchanged)
        #expect(try world.change(.dataset, ["code": "houses"]).effect == .unchanged)
        // The fields are the same: so is the schema's version.
        #expect(world.houses.schema.version == 1)
        #expect(world.refusal(.dataset, ["code": "houses", "keySensitivity": "secret"])?.path == "keySensitivity")
        try world.change(.dataset, ["code": "houses", "keySensitivity": .null])
        #expect(world.houses.encoded() == bytes)
        var first = try World()
        #expect(
            first.refusal(.dataset, World.houses(["keySensitivity": "public"]))?.message.contains("unknown") == true)
    }

    @Test(arguments: [
        ("open", "public", true), ("open", "internal", false), ("sharedByDefault", "internal", true),
        ("sharedByDefault", "personal", false), ("sharedOnRequest", "sensitive", true),
    ])
    func aClassShowsNoMoreThanTheKeysAllow(_ sharing: String, _ sensitivity: String, _ isAllowed: Bool) throws {
        var world = try world()
        let members: Document = ["class": .string(sharing), "keySensitivity": .string(sensitivity)]
        let refusal = world.refusal(.dataset, World.houses(members))
        #expect(refusal?.path == (isAllowed ? nil : "class"))
        if !isAllowed {
            // Nor by two steps.
            try world.change(.dataset, ["code": "houses", "keySensitivity": .string(sensitivity)])
            #expect(world.refusal(.dataset, ["code": "houses", "class": .string(sharing)])?.path == "class")
        }
    }
}
