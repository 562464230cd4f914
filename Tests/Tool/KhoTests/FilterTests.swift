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

    @Test func aDayThatCouldBeTwoIsRefused() {
        #expect(throws: CommandError.self) { try Self.dataset.filter("since = '03/04/2026'") }
    }
}
