import Core
import Testing

@testable import Records

@Suite struct FilterTests {
    private static let schema = Schema(
        version: 1,
        fields: [
            FieldDefinition(id: FieldID(1), name: "name", kind: .string),
            FieldDefinition(id: FieldID(2), name: "at", kind: .timestamp),
        ])

    private func filter(_ text: String) throws(ConditionError) -> Condition {
        try Condition.parse(filter: text) { Self.schema.field(named: $0) }
    }

    private func agreement(_ text: String) throws(ConditionError) -> Condition {
        try Condition.parse(text) { Self.schema.field(named: $0) }
    }

    /// By bytes: Swift's strings are equal whether their accents are composed or not.
    private func bytes(_ condition: Condition?) -> [UInt8]? {
        condition.map { Array($0.text { Self.schema.field($0)?.name ?? "" }.utf8) }
    }

    @Test(arguments: [
        ("at = '2026-12-31T15:00:00+07:00'", "at = '2026-12-31T08:00:00Z'"),
        ("at IN ('2026-12-31T04:30:00.250000-03:30')", "at IN ('2026-12-31T08:00:00.250Z')"),
        ("name = 'e\u{301}'", "name = '\u{E9}'"), ("name STARTS WITH 'e\u{301}'", "name STARTS WITH '\u{E9}'"),
        ("name NOT LIKE 'e\u{301}%'", "name NOT LIKE '\u{E9}%'"),
    ])
    func aFilterTakesMoreThanAnAgreement(_ typed: String, _ canonical: String) throws {
        let expected = bytes(try agreement(canonical))
        let (asFilter, asAgreement) = (bytes(try filter(typed)), bytes(try? agreement(typed)))
        #expect(asFilter == expected && asAgreement != expected)
    }

    @Test(arguments: [
        ("name = 'e\u{301}' OR nmae = 'x'", 16), ("at = '2026-12-31T15:00:00+24:00'", 5),
        ("at = '2026-12-31T15:00:00'", 5), ("name = $principal.unit", 7),
    ])
    func aFaultIsPlacedInTheCallersBytes(_ text: String, _ position: Int) {
        var found: Int?
        do throws(ConditionError) { _ = try filter(text) } catch { found = error.position }
        #expect(found == position)
    }
}
