import Core
import Records
import Testing

@testable import Inference
@testable import Tabular

/// The quick look at a row hides no reject of the mapping.
@Suite struct RowCheckTests {
    private static let texts = [
        "", "0", "-0.00", "007", "12", "-12", "-", "1.", ".5", "1.5", "1,5", "1.25", "1,250", "1.255", "1.2.3", " 1.5",
        "1.2E+11", "9999999999999999.99", "99999999999999999.99", "999999999999999999", "9999999999999999999", "NULL",
        "#N/A", "x", "có", "31/12/2026", "2026-02-30", "2026-12-31", "a|b", "key", "twice", "79", "a\u{200B}b",
        #"{"withheld":true}"#, String(repeating: "1", count: 5_000),
    ]
    private static let cellKinds: [FileCell.Kind] = [.missing, .null, .text, .quoted, .string, .number, .error, .other]

    /// Puts each text in each kind of cell into a column, twice, and compares the rejects. Returns how many rows pass.
    private func compare(place: Int, _ kind: ValueKind, _ sign: DecimalSign) throws -> Int {
        let field = FieldDefinition(
            id: FieldID(1), name: "a", title: "a", kind: kind, scale: kind == .decimal ? 2 : 0, sensitivity: .internal)
        let schema = Schema(version: 0, fields: [field])
        var reading = Reading(columns: [Reading.Column("key", .key), Reading.Column("a", .field(field))])
        reading.columns[1].decimal = sign
        var repeated = KeyHashes()
        for key in ["twice", "79"] { repeated.insert(Array(key.utf8)) }
        repeated.sort()
        let made = RowCheck(reading, schema: schema, joinedKey: nil, repeated: repeated)
        let check = try #require(made)
        let names = ColumnNames(schema: schema, keyName: "key", keyTitle: nil)
        var whole = RecordMapping(reading, names: names, requiresAll: true, repeated: repeated)
        var quick = whole
        quick.check = check
        var (row, passed) = (FileRow(), 0)
        for text in Self.texts + Self.texts {
            for cellKind in Self.cellKinds {
                row.reset(line: row.line + 1)
                for column in 0...1 {
                    row.append(column == place ? cellKind : .text, (column == place ? text : "1").utf8)
                }
                var expected: [Reject] = []
                if case let .rejected(rejects) = whole.map(row) { expected = rejects }
                let found = quick.rejects(of: row)
                #expect(found == expected, "\(text.prefix(30)) as \(cellKind) in \(kind)")
                if check.passes(row) { passed += 1 }
            }
        }
        return passed
    }

    @Test func aValueIsRejectedAsByTheMapping() throws {
        let kinds: [ValueKind] = [.int64, .double, .decimal, .string, .bool, .date, .timestamp, .list]
        for kind in kinds {
            for sign in DecimalSign.allCases {
                let passed = try compare(place: 1, kind, sign)
                #expect(passed > 0)
            }
        }
    }

    @Test func aKeyIsRejectedAsByTheMapping() throws {
        let passed = try compare(place: 0, .string, .point)
        #expect(passed > 0)
    }
}
