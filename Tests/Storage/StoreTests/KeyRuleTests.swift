import Catalogue
import Core
import Records
import Testing

@testable import Store

/// Writes to `firms` once its key is made of `name` and `district`.
@Suite struct KeyRuleTests {
    /// It has the record `old`, which contradicts its key.
    private func world(at level: Level = .eight) throws -> Fixture {
        let world = try Fixture.withChanges(at: level)
        try world.send(world.firm("old", "Sen", "220"))
        try world.edit(.dataset, ["code": "firms", "keyFrom": ["name", "district"], "keySensitivity": "internal"])
        return world
    }

    @Test func aWriteCannotContradictItsKeyFromLevel8On() throws {
        let world = try world()
        try world.send(world.firm("Sen~220", "Sen", "220"), world.firm("a~~-b~1", "a~b", "1"))
        try world.send(world.firm("Hoa Sen~2", "Hoa \n Sen", "2"), world.firm("Lan~3", "Lan", nil))
        let refusal = Rejection(.invalid, operation: 1, field: FieldID(1), text: KeyRule.refusal)
        #expect(try world.refusal(world.firm("x~1", "x", "1"), world.firm("Sen-220", "Sen", "220")) == refusal)
        #expect(try world.refusal(world.firm("220~Sen", "Sen", "220"))?.field == FieldID(1))
        #expect(try world.refusal(world.update("Sen~220", 2, "221"))?.field == FieldID(2))
        #expect(try world.keys("firms").count == 5)

        let before = try self.world(at: .seven)
        try before.send(before.firm("Sen-220", "Sen", "220"))
    }

    @Test func aStoredContradictionCanBeUpdatedCorrectedAndDeleted() throws {
        let world = try world(at: .seven)
        try world.send(world.firm("Sen~220", "Sen", "999"))
        try world.apply(.level(.eight, actor: Fixture.admin))
        try world.send(world.update("Sen~220", 4, "5"))
        try world.send(world.update("Sen~220", 2, "220"))
        // The owner may send the whole record again, but no other contradiction.
        try world.send(world.firm("old", "Sen", "220", "An"))
        #expect(try world.refusal(world.update("old", 2, "221"))?.field == FieldID(2))
        try world.send(world.removal("old"))
    }

    @Test func aWriterLearnsNothingOfAValueThatItDoesNotSee() throws {
        let world = try world()
        for (code, action, field): (Document, Document, Document) in [("r", "get", "name"), ("w", "write", "district")]
        {
            try world.edit(
                .agreement,
                [
                    "code": code, "dataset": "firms", "consumer": "b/sys", "actions": [action], "fields": [field],
                    "purpose": "p",
                ])
        }
        let right = try world.refusal(world.update("old", 2, "220"), as: "b/sys")
        let wrong = try world.refusal(world.update("old", 2, "221"), as: "b/sys")
        #expect(right?.field == FieldID(2) && right == wrong)
    }
}
