import Core
import Records
import Testing

@testable import Inference
@testable import Tabular

/// A cell that is copied into its batch unread has the value that reading gives.
@Suite struct LiteralCellTests {
    private static let parts: [String] = [
        "", "a", "N", "7", "Đ", "ồ", " ", "\t", "\u{A0}", "\u{200B}", "'", "=\"1\"", "#N/A", "NULL", "null", "\\N",
        "NA", "-",
        "‹masked›", "?masked?", #"{"withheld":true}"#, "o\u{301}", "Ã©", "漢", "\u{7F}",
    ]

    @Test(arguments: 0..<6) func itsValueIsItsBytes(variant: Int) {
        let field = FieldDefinition(id: FieldID(1), name: "a", kind: .string)
        var reading = Reading(columns: [Reading.Column("a", .field(field))])
        switch variant {
        case 1: reading.isExact = true
        case 2: reading.columns[0].digits = 3
        case 3: reading.columns[0].isDamaged = true
        case 4: reading.columns[0].nulls = [Array("NA".utf8)]
        case 5: reading.nulls = [Array("NA".utf8)]
        default: break
        }
        let (cells, column) = (CellReader(reading: reading), reading.columns[0])
        var literals: Int = 0
        for text in Self.parts.flatMap({ a in Self.parts.flatMap { b in Self.parts.map { a + b + $0 } } }) {
            for kind in [FileCell.Kind.text, .quoted, .string, .error] {
                Array(text.utf8).withUnsafeBytes { bytes in
                    guard cells.isLiteral(kind, bytes, in: column) else { return }
                    literals += 1
                    let value: Value? = try? cells.value(kind, bytes, for: field, in: column)
                    if value?.text?.utf8.elementsEqual(bytes) != true { Issue.record("\(text.debugDescription)") }
                }
            }
        }
        #expect((literals > 1_000) == (variant < 3))
    }
}
