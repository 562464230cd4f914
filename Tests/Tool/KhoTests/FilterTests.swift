import KhoClient
import Testing

@testable import Console
@testable import kho

/// What Kho prints it also takes in `--where`; nodes get their own grammar.
@Suite struct FilterTests {
    static let dataset = DatasetDescription(
        id: DatasetID(3), code: "d", name: "", owner: "so", keyName: "k", sharing: .open, actions: [.get],
        schema: Schema(
            version: 1,
            fields: [
                FieldDefinition(id: FieldID(1), name: "active", kind: .bool),
                FieldDefinition(id: FieldID(2), name: "since", kind: .date),
                FieldDefinition(id: FieldID(3), name: "name", kind: .string),
            ]))

    @Test(arguments: [
        ("active = TRUE  AND name = 'a'", "active = TRUE  AND name = 'a'"), ("active = yes", "active = true"),
        ("since >= '31/12/2026'", "since >= '2026-12-31'"), ("name = 'e\u{301}'", "name = '\u{E9}'"),
        ("fold(name) LIKE 'Đào-Văn%'", "fold(name) LIKE 'Đào-Văn%'"),
        ("since between '30/1/2026' and '31/12/2026'", "since between '2026-01-30' and '2026-12-31'"),
        ("(name, k) CONTAINS WORDS 'Đào' AND k > 'a'", "(name, k) CONTAINS WORDS 'Đào' AND k > 'a'"),
    ])
    func aFilterIsTakenAsPeopleWriteIt(_ text: String, _ sent: String) throws {
        #expect(Array(try Self.dataset.filter(text).utf8) == Array(sent.utf8))
    }

    @Test func theKeyMayBeAmongTheFieldsToShow() throws {
        #expect(try Self.dataset.fields(named: "k, name").map(\.name) == ["name"])
        #expect(try Self.dataset.fields(named: "k").isEmpty)
        let error = #expect(throws: CommandError.self) { try Self.dataset.field(named: "k") }
        #expect(error?.description.contains("is the key") == true)
    }

    private static let visits = DatasetDescription(
        id: DatasetID(4), code: "v", name: "", owner: "so", keyName: "Mã số", sharing: .open, actions: [.scan],
        schema: Schema(
            version: 1,
            fields: [
                FieldDefinition(id: FieldID(1), name: "at", kind: .timestamp),
                FieldDefinition(id: FieldID(2), name: "tags", kind: .list),
            ]))

    @Test(arguments: [
        ("at BETWEEN '2026-01-01' AND '2026-01-31'", 1), ("at <= '31/1/2026'", 1), ("at <= '2026-01-31 23:59'", 0),
        ("at < '2026-02-01T00:00:00Z'", 0),
    ])
    func aDayInThePlaceOfATimeIsSaidToBeMidnight(_ text: String, _ expected: Int) throws {
        var notes: Int = 0
        _ = try Self.visits.filter(text) { _ in notes += 1 }
        #expect(notes == expected)
    }

    @Test func aSearchWithinATextLeadsToWords() {
        let error = #expect(throws: CommandError.self) { try Self.dataset.filter("name LIKE '%lan%'") }
        #expect(error?.description.contains("CONTAINS WORDS") == true)
    }

    @Test(arguments: [("-at", "at DESC"), ("Mã số DESC", "key DESC"), ("Mã số", "key")])
    func anOrderInAnotherSpellingIsCorrected(_ order: String, _ right: String) throws {
        let error = #expect(throws: CommandError.self) { try ScanCommand.check(order, of: Self.visits) }
        #expect(error?.remedy?.description.contains(right) == true)
        try ScanCommand.check(right, of: Self.visits)
    }

    @Test func noIndexIsAdvisedForTheOrderOfAList() {
        let error: CommandError = ScanCommand.noIndex("tags DESC", "", Self.visits, principal: nil)
        #expect(error.remedy?.description == "order by another field" && error.details.count == 1)
        let other: CommandError = ScanCommand.noIndex("at", "", Self.visits, principal: "consumer/a/b")
        #expect(other.remedy?.description == "kho index explain v --as a/b --order at")
    }

    @Test func aDayThatCouldBeTwoIsRefused() {
        #expect(throws: CommandError.self) { try Self.dataset.filter("since = '03/04/2026'") }
    }
}
