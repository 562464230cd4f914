import Core
import Foundation
import Records
import Testing

@testable import Tabular

/// Exports that LibreOffice has opened and saved have the same values. `Tests/Formats/try-libreoffice` has them written here,
/// saves them, and has them read.
@Suite struct LibreOfficeTests {
    static let folder = getenv("KHO_LIBREOFFICE").map { String(cString: $0) }

    /// Without what a spreadsheet cannot hold or write: more than 15 digits, days before 1900, words that only quotation
    /// marks call texts, and the difference between an empty text and none.
    static let records: RandomRecords = {
        var random = SeededRandom(seed: 7)
        let texts = [
            "0012", "=1+2", "+84 24", "-nghỉ", "@a", "a;b", "a,b", "a|b", "\"a\"", "a\nb", "Xưởng mộc An Lạc", "4.567",
            "1.250,5", "2026-04-03", "3/4/2026", "12:30", "漢字", "true", "1e5",
        ]
        func number(_ most: Int64) -> Int64 { .random(in: -most...most, using: &random) }
        func text() -> String { texts.randomElement(using: &random) ?? "" }
        let fields = RecordTextTests.columns.fields
        return RandomRecords(
            fields,
            (1...300).map { count in
                let values = fields.map { field -> Value in
                    if Int.random(in: 0..<5, using: &random) == 0 { return .null }
                    return switch field.kind {
                    case .bool: .bool(.random(using: &random))
                    case .int64: .int64(number(1_000_000_000_000))
                    case .double: .double(Double(number(1_000_000_000)) / 1_000)
                    case .decimal: .decimal(DecimalValue(unscaled: number(1_000_000_000), scale: field.scale))
                    case .date: .date(CalendarDate(day: Int32(number(25_000))))
                    case .timestamp: .timestamp(number(2_000_000_000_000))
                    case .string: .string(text())
                    case .bytes: .bytes([0x12, UInt8(truncatingIfNeeded: number(255))])
                    case .list: .list((0..<Int.random(in: 1...3, using: &random)).map { _ in text() })
                    }
                }
                return (Array("0\(count)".utf8), values)
            })
    }()

    /// The same, with numbers of 16 and 17 digits.
    private static var longNumbers: RandomRecords {
        var random = SeededRandom(seed: 8)
        func lengthened(_ value: Value) -> Value {
            guard case .double = value else { return value }
            let tie = Double("21.\(Int.random(in: 1_000_000_000_000...9_999_999_999_999, using: &random))5") ?? 0
            return .double(Bool.random(using: &random) ? tie : .random(in: -1...1, using: &random))
        }
        return RandomRecords(records.fields, records.records.map { ($0.key, $0.values.map(lengthened)) })
    }

    /// CSV that was saved as a workbook looks like typed cells, in which each line is an element of a list.
    private static var recordsWithSplitLines: RandomRecords {
        func split(_ value: Value) -> Value {
            guard case .list(let elements) = value else { return value }
            // Such a list is exported as a JSON array.
            if elements.joined().contains(where: ",;|".contains) { return value }
            return .list(elements.flatMap { $0.split(separator: "\n").map(String.init) })
        }
        return RandomRecords(records.fields, records.records.map { ($0.key, $0.values.map(split)) })
    }

    @Test(.enabled(if: folder != nil)) func exportsAreWritten() throws {
        let folder = try #require(Self.folder)
        for (name, form) in [("en-US.csv", .csv), ("vi-VN.csv", .semicolons), ("export.xlsx", .workbook)]
            as [(String, RoundTripTests.Form)]
        {
            try FileAccess.replace("\(folder)/\(name)", try Self.records.written(form))
        }
        try FileAccess.replace("\(folder)/editing.xlsx", try Self.longNumbers.workbookForEditing())
    }

    @Test(.enabled(if: folder != nil)) func bothFormatsHaveTheSameCells() throws {
        let folder = try #require(Self.folder) + "/both"
        let names = try FileManager.default.contentsOfDirectory(atPath: folder).filter { $0.hasSuffix(".xls") }
        #expect(!names.isEmpty)
        var refused: [String] = []
        for name in names {
            guard let old = try? XLSTests.contents(InputFile(path: "\(folder)/\(name)")) else {
                refused.append(name)
                continue
            }
            let new = try XLSTests.contents(InputFile(path: "\(folder)/\(name)x"))
            #expect(old == new, "\(name)")
        }
        // LibreOffice saves the text of this sample's formula as zero.
        #expect(refused == ["every-kind-of-cell.xls"])
        print("\(names.count - refused.count) workbooks have the same cells in both formats")
    }

    @Test(.enabled(if: folder != nil)) func savedFilesHaveTheSameValues() throws {
        let folder = try #require(Self.folder)
        for language in ["en-US", "vi-VN"] {
            #expect(try Self.longNumbers.editedCells(in: FileAccess.bytes("\(folder)/\(language)/editing.xlsx")) == 0)
            for name in ["from-xlsx.xlsx", "from-xlsx.xls", "from-xlsx.csv", "from-csv.xlsx", "from-csv.csv"] {
                // A workbook keeps the apostrophes that CSV for a spreadsheet has before formulas.
                if language == "vi-VN", name == "from-csv.xlsx" { continue }
                let file = try FileAccess.bytes("\(folder)/\(language)/\(name)")
                let splits: Bool = name == "from-csv.xlsx"
                let expected: RandomRecords = splits ? Self.recordsWithSplitLines : Self.records
                let assumed = try expected.read(file, note: "\(language)/\(name)")
                #expect(assumed.contains("each line of a list as an element") == splits)
                print("\(language)/\(name): read with \(assumed)")
            }
        }
    }
}
