import Core
import Records
import Testing

/// A template reads a filter exactly as the parser does, or not at all.
@Suite struct FilterTemplateTests {
    private static let kinds: [ValueKind] = [
        .string, .int64, .double, .bool, .decimal, .date, .timestamp, .bytes, .string,
    ]
    private let schema = Schema(
        version: 1,
        fields: kinds.enumerated().map { FieldDefinition(id: FieldID(UInt16($0 + 1)), name: "f\($0)", kind: $1) })

    private func parsed(_ text: String) -> Condition? { try? Condition.parse(filter: text) { schema.field(named: $0) } }

    private func template(_ text: String) throws -> FilterTemplate? {
        FilterTemplate(text, parsed: try #require(parsed(text)), schema: schema)
    }

    private let literals: [String] = [
        "''", "'a'", "'it''s'", "''''", "'e\u{301}'", "'Đỗ  Ân'", "' AND f8 = '", "'00ff'", "'2026-02-28'",
        "'2026-02-30'",
        "'2026-12-31T15:00:00+07:00'", "'2026-12-31T08:00:00Z'", "'7'", "7", "-0", "1.5", "1e3", "1e", "-", " 7",
        "99999999999999999999", "TRUE", "false", "NULL", "$principal.a", "'a", "", "?",
    ]

    @Test(arguments: ["f0", "fold( f0)", "f1", "f2", "f3", "f4", "f5", "f6", "f7"])
    func everyLiteralGivesTheParsersFilterOrIsRefusedByBoth(_ column: String) throws {
        for (head, tail) in [
            ("\(column)=", ""), ("(f8 = '=' and\n\(column) = ", ") "), ("\(column) = ", " AND f8='x'"),
        ] {
            let texts: [String] = literals.map { head + $0 + tail }
            let first: String = try #require(texts.first { parsed($0) != nil })
            let template: FilterTemplate = try #require(try template(first))
            for text in texts { #expect(template.filter(in: text) == parsed(text), "\(text)") }
        }
    }

    @Test(arguments: [
        "f0 = 'a' OR f1 = 1", "f0 = 'a' AND f1 = 1 OR f1 = 2", "f8 = 'a' AND f1 = 1", "f0 = 'a'", "f0", "",
    ])
    func anotherShapeDoesNotMatch(_ text: String) throws {
        #expect(try #require(try template("f0 = 'a' AND f1 = 1")).filter(in: text) == nil)
    }

    @Test(arguments: [
        "f1 >= 1", "f1 IN (1)", "NOT f1 = 1", "f1 = 1 OR f2 = 1", "f1 = 1 AND f2 IS NULL",
        "f1 = 1 AND (f2 = 1 AND f1 = 1)",
        "f0 = 'a' AND fold(f0) = 'a'",
    ])
    func onlyEqualitiesOfDifferentFieldsHaveATemplate(_ text: String) throws { #expect(try template(text) == nil) }
}
