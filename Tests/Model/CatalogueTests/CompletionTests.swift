import Core
import Records
import Testing

@testable import Catalogue

/// From the first level on a document is completed by the object that is there.
@Suite struct CompletionTests {
    private func world() throws -> World {
        var world = try World()
        world.catalogue.raise(to: .completedDocuments, at: LogIndex(100))
        return world
    }

    // MARK: What is left out stays

    @Test func whatADocumentLeavesOutStays() throws {
        var world = try world()
        try world.change(.agency, ["code": "b", "name": "Sở B"])
        try world.change(.principal, ["code": "sys", "agency": "b", "name": "S", "attributes": ["district": "219"]])
        try world.change(.agreement, World.agreement(["where": "name = 'x'", "until": "2030-01-31"]))
        let before = world.dump
        let documents: [(ObjectKind, Document)] = [
            (.agency, ["code": "b"]), (.principal, ["code": "sys", "agency": "b"]), (.agreement, ["code": "g"]),
            (.dataset, ["code": "houses"]), (.dataset, ["code": "houses", "fields": .array(Self.bareFields)]),
        ]
        for (kind, document) in documents {
            #expect(try world.change(kind, document).effect == .unchanged, "\(document)")
        }
        #expect(world.dump == before)
    }

    /// The fields of `houses` by name alone.
    private static let bareFields: [Document] = ["name", "unit", "rate", "owner"].map { ["name": .string($0)] }

    @Test func nullTakesAMemberAway() throws {
        var world = try world()
        try world.change(.agreement, World.agreement(["where": "name = 'x'", "until": "2030-01-31"]))
        try world.change(.agreement, ["code": "g", "where": .null, "until": .null])
        let agreement = try #require(world.catalogue.agreement(code: "g"))
        #expect(agreement.condition == nil && agreement.until == nil && agreement.purpose == "planning")
        try world.change(
            .dataset,
            [
                "code": "houses",
                "fields": .array(
                    Self.bareFields.map { field in
                        field["name"] == "unit" ? ["name": "unit", "codeList": .null] : field
                    }),
            ])
        #expect(world.houses.schema.field(named: "unit")?.codeList == nil)
        #expect(world.houses.schema.field(named: "rate")?.scale == 2)
    }

    // MARK: What was taken comes back by a verb alone

    @Test func aPrincipalThatIsSwitchedOffStaysSo() throws {
        var world = try world()
        try world.change(.principal, ["code": "sys", "agency": "b", "active": false])
        for document in [["code": "sys", "agency": "b"], ["code": "sys", "agency": "b", "active": true]] as [Document] {
            let result = try world.change(.principal, document)
            #expect(result.effect == .unchanged && result.notes.isEmpty == (document["active"] == nil))
        }
        #expect(world.catalogue.principal(path: "b/sys")?.active == false)
        try world.change(.principal, ["code": "sys", "agency": "b"], verb: .activate)
        #expect(world.catalogue.principal(path: "b/sys")?.active == true)
        try world.change(.principal, ["code": "sys", "agency": "b"], verb: .deactivate)
        #expect(world.catalogue.principal(path: "b/sys")?.active == false)
    }

    @Test func anAgreementKeepsWhatAVerbMadeOfIt() throws {
        // State before, state in the document, state after.
        let table: [(CatalogueChange.Verb, String, AgreementState)] = [
            (.suspend, "approved", .suspended), (.suspend, "proposed", .suspended), (.approve, "proposed", .approved),
            (.approve, "suspended", .suspended), (.approve, "ended", .ended), (.revoke, "approved", .revoked),
            (.revoke, "proposed", .revoked),
        ]
        for (verb, word, state) in table {
            var world = try world()
            try world.change(.agreement, World.agreement())
            try world.change(.agreement, ["code": "g"], verb: verb)
            let result = try world.change(.agreement, World.agreement(["state": .string(word)]))
            #expect(world.catalogue.agreement(code: "g")?.state == state, "\(verb), then \(word)")
            #expect(result.notes.map(\.kept) == (word == state.rawValue ? [] : ["state \(state.rawValue)"]))
        }
        var world = try world()
        try world.change(.agreement, World.agreement(["state": "proposed"]))
        try world.change(.agreement, World.agreement(["state": "approved"]))
        #expect(world.catalogue.agreement(code: "g")?.state == .approved, "a proposal is approved by its file")
    }

    @Test func theLastActiveAdministratorStays() throws {
        var world = try world()
        let admin: Document = ["code": "admin", "agency": "ops"]
        let off: Document = ["code": "admin", "agency": "ops", "role": "administrator", "active": false]
        #expect(world.refusal(.principal, off)?.path == "active")
        #expect(world.refusal(.principal, admin, verb: .deactivate)?.path == "active")
        #expect(world.refusal(.principal, admin, verb: .delete)?.path == "active")
        try world.change(.principal, ["code": "second", "agency": "ops", "role": "administrator"])
        try world.change(.principal, off)
        #expect(world.refusal(.principal, ["code": "second", "agency": "ops"], verb: .deactivate) != nil)
    }

    // MARK: Fields

    @Test func aFieldGoesByNameAlone() throws {
        var world = try world()
        let rate = try #require(world.field("rate"))
        let fields = Self.bareFields.filter { $0["name"] != "rate" }
        let refusal = world.refusal(.dataset, ["code": "houses", "fields": .array(fields)])
        #expect(refusal?.path == "fields" && refusal?.message.contains("rate") == true)
        let removing: Document = ["code": "houses", "removed": ["rate"], "fields": .array(fields)]
        #expect(try world.change(.dataset, removing).effect == .updated)
        #expect(world.houses.schema.field(rate) == nil)
        #expect(try world.change(.dataset, removing).effect == .unchanged, "the line may stay")
        let again: Document = ["code": "houses", "removed": ["rate"], "fields": .array(Self.bareFields)]
        #expect(world.refusal(.dataset, again)?.path == "removed")
        #expect(try world.change(.dataset, ["code": "houses", "removed": ["owner"]]).effect == .updated)
        #expect(world.field("owner") == nil && world.field("name") != nil)
    }

    @Test func aRenamedFieldKeepsItsNumberAndEverythingElse() throws {
        var world = try world()
        let old = try #require(world.houses.schema.field(named: "owner"))
        let fields = Self.bareFields.map { field in
            field["name"] == "owner" ? ["name": "holder", "renamedFrom": "owner"] : field
        }
        let renaming: Document = ["code": "houses", "fields": .array(fields)]
        try world.change(.dataset, renaming)
        var expected = old
        (expected.name, expected.title) = ("holder", "holder")
        #expect(world.houses.schema.field(old.id) == expected)
        #expect(try world.change(.dataset, renaming).effect == .unchanged, "the line may stay")
        // The place of one that is there is not free.
        let onto = Self.bareFields.filter { $0["name"] != "owner" && $0["name"] != "unit" }
        let both: [Document] = onto + [["name": "holder", "renamedFrom": "unit"]]
        #expect(world.refusal(.dataset, ["code": "houses", "fields": .array(both)])?.path == "fields[2].renamedFrom")
    }

    // MARK: Days, names

    @Test func aDayIsAWholeDayInVietnam() throws {
        var world = try world()
        try world.change(.agreement, World.agreement(["from": "2027-01-01", "until": "2027-12-31"]))
        let agreement = try #require(world.catalogue.agreement(code: "g"))
        #expect(agreement.from?.milliseconds == TimestampText.parse("2026-12-31T17:00:00Z"))
        #expect(agreement.until?.milliseconds == TimestampText.parse("2027-12-31T17:00:00Z"))
        #expect(try world.change(.agreement, world.catalogue.document(of: agreement)).effect == .unchanged)
    }

    @Test func namesAreMeasuredInLetters() throws {
        var world = try world()
        let name = String(repeating: "ữ", count: Limits.nameBytes)
        try world.change(.agency, ["code": "b", "name": .string(name)])
        #expect(world.refusal(.agency, ["code": "b", "name": .string(name + "a")])?.path == "name")
        var first = try World()
        #expect(first.refusal(.agency, ["code": "b", "name": .string(name)])?.path == "name", "as release 0.1.0")
    }

    /// A row condition must not cover more records than it says; at the first level it stays as release 0.1.0 made it.
    @Test func aConditionKeepsWhatCombinesWithItsSigns() throws {
        let document = World.agreement(["where": "name LIKE 'a\u{600}%'"])
        for (level, beginning) in [(Level.first, "a"), (.completedDocuments, "a\u{600}")] {
            var world = try World()
            world.catalogue.raise(to: level, at: LogIndex(100))
            try world.change(.agreement, document)
            let name = try #require(world.field("name"))
            let expected = Condition(.startsWith(name, .literal(.string(beginning))))
            #expect(world.catalogue.agreement(code: "g")?.condition?.encoded() == expected.encoded(), "level \(level)")
        }
    }

    // MARK: Deleting

    @Test func anObjectThatIsNeededStays() throws {
        var world = try world()
        try world.change(.agreement, World.agreement())
        let documents: [(ObjectKind, Document)] = [
            (.agency, ["code": "b"]), (.principal, ["code": "sys", "agency": "b"]), (.dataset, ["code": "houses"]),
            (.dataset, ["code": "units"]), (.agreement, ["code": "g"]),
        ]
        for (kind, document) in documents {
            #expect(world.refusal(kind, document, verb: .delete) != nil, "\(kind)")
        }
        try world.change(.agreement, ["code": "g"], verb: .revoke)
        let numbers = world.catalogue.agreements.map(\.id.rawValue)
        let result = try world.change(.dataset, ["code": "houses"], verb: .delete)
        #expect(result.removed.count == 2 && !result.notes.isEmpty, "an agreement that is over goes with its dataset")
        try world.change(.dataset, ["code": "units"], verb: .delete)
        try world.change(.principal, ["code": "sys", "agency": "b"], verb: .delete)
        try world.change(.agency, ["code": "b"], verb: .delete)
        #expect(world.catalogue.agreements.isEmpty && world.catalogue.datasets.isEmpty)
        try world.change(.dataset, World.houses(fields: [["name": "name", "kind": "string", "sensitivity": "public"]]))
        #expect(numbers.allSatisfy { $0 < world.houses.id.rawValue }, "a number is never given again")
    }

    @Test func theFirstLevelTakesDocumentsAsTheyAre() throws {
        var world = try World()
        try world.change(.principal, ["code": "sys", "agency": "b", "active": false])
        try world.change(.principal, ["code": "sys", "agency": "b"])
        #expect(world.catalogue.principal(path: "b/sys")?.active == true)
        #expect(world.refusal(.agency, ["code": "b"], verb: .delete) != nil)
    }
}
