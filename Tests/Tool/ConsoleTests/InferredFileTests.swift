import Catalogue
import Console
import Core
import Foundation
import Records
import TestSeed
import Testing

@testable import Inference
@testable import Tabular

/// A file after `infer`, `apply` and `import`: the records are read with the dataset that a catalogue made of the YAML.
struct InferredFile {
    let proposal: DatasetProposal
    let yaml: String
    let keySensitivity: Sensitivity
    private(set) var records: [MappedRecord] = []

    init(text: String, _ options: ReadingHints = ReadingHints()) throws {
        try self.init(InputFile(Array(text.utf8), name: "f"), options)
    }

    init(_ file: InputFile, _ options: ReadingHints = ReadingHints()) throws {
        proposal = try DatasetProposal(file, options)
        yaml = proposal.yaml(code: "d", name: "no", owner: "a")
        var catalogue = Catalogue()
        catalogue.raise(to: .newest, at: LogIndex(1))
        _ = try catalogue.apply(.init(kind: .agency, document: ["code": "a", "name": "A"]), at: LogIndex(2))
        let document = try #require(try YAMLReader.documents(Array(yaml.utf8), file: "d.yaml").first).document
        _ = try catalogue.apply(.init(kind: .dataset, document: document), at: LogIndex(3))
        let dataset = try #require(catalogue.dataset(code: "d"))
        keySensitivity = dataset.keySensitivity
        #expect(dataset.schema.fields == proposal.fields)
        let names = ColumnNames(
            schema: dataset.schema, keyName: dataset.keyName, keyTitle: document["keyTitle"]?.string)
        let read = try SurveyedFile(file, names: names, proposal.optionsKeepingCodes).records(requiresAll: true)
        while let (_, outcome) = try read.next() { if case let .record(record) = outcome { records.append(record) } }
        #expect(records.count == proposal.records)
    }
}

/// A proposal works without an edit, and loses no value.
@Suite struct InferredFileTests {
    private static let samples = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../Formats/TabularTests/Samples").standardized.path

    /// The samples that are refused, and the lines of the others that are rejected.
    private static let refused: Set<String> = [
        "json-list-cut-off.json", "long-codes-became-exponents.csv", "text-decoded-wrongly-once-is-taken.csv",
        "text-in-tcvn3-letters-is-taken.csv", "windows-1258.csv", "question-marks-in-windows-1252.csv",
        "every-kind-of-cell.xls", "every-kind-of-cell.xlsx", "formula-without-a-result.xls", "last-row.xls",
        "formulas-that-give-zero.xls", "unended-chain-and-split-emoji.xls",
    ]
    private static let rejected: [String: [Int]] = [
        "amount-shortened-by-excel.csv": [2], "comma-in-a-number-shifts-the-cells.csv": [3],
        "form-with-a-merged-total.xlsx": [8], "second-table-has-a-column-more.csv": [6, 7],
        "one-gap-in-each-good-column.csv": [12], "statistics-with-footnotes.csv": [7, 8, 9],
        "signatures-become-records.xlsx": [9, 10], "spreadsheet-errors-as-text.csv": [2, 3],
        "last-empty-cells-left-out.csv": [3], "text-of-a-formula-saved-as-zero.xls": [2],
    ]

    @Test func everySampleIsImportedOrHasAFault() throws {
        var (refused, rejected) = (Set<String>(), [String: [Int]]())
        for name in try FileManager.default.contentsOfDirectory(atPath: Self.samples) {
            do {
                let file = try InferredFile(try InputFile(path: Self.samples + "/" + name))
                if !file.proposal.rejected.isEmpty { rejected[name] = file.proposal.rejected.flatMap(\.lines) }
                #expect(!file.records.isEmpty || Self.rejected[name]?.first == 2, "\(name)")
            } catch is FileRefusal { refused.insert(name) }
        }
        #expect(refused == Self.refused)
        #expect(rejected == Self.rejected)
    }

    /// A comma sees none of these quotation marks, and so finds more rows of two cells than the table has rows.
    @Test(arguments: ["\t", ";"])
    func lineBreaksInCellsDoNotFavourAWrongSeparator(_ separator: String) throws {
        let text: String = "Mã số|\"hai\ndòng\"|x, y|\"ba\ndòng\"|x, z\n010|A28, B28|5|6|7\n011|A21, B21|8|9|4\n"
        let file = try InferredFile(text: text.replacing("|", with: separator))
        #expect(file.storedKeys == ["010", "011"])
        #expect(file.proposal.fields.count == 4)
    }

    private static let titles = [
        "Tên", "tên", "Số tiền", "Ghi chú: #1", "no", "1.0x", "a \"b\"", "hai\ndòng", "{x}, [y]", "Diện tích (m²)",
        "null",
        "名前", "%", "key", "it's", String(repeating: "rất dài ", count: 40) + "x",
    ]

    /// A cell as it is written, and its value if the column is not a text.
    private static func cell(style: Int, _ random: inout SeededRandom) -> (written: String, meant: String) {
        let (number, day, month) = (
            Int.random(in: 2...999, using: &random), Int.random(in: 10...28, using: &random),
            Int.random(in: 1...9, using: &random)
        )
        switch style {
        case 0: return ("\(number)", "\(number)")
        case 1: return ("00\(number)", "00\(number)")
        case 2: return ("\(number).250,\(day)", "\(number)250.\(day)")
        case 3: return ("\(number).\(month)", "\(number).\(month)")
        case 4: return ("\(day)/0\(month)/1980", "1980-0\(month)-\(day)")
        case 5: return ("A\(day), B\(day)", "A\(day)|B\(day)")
        case 6: return ("\(number)12345678901234567890", "")
        case 7: return ("\(number).\(day)5", "\(number).\(day)5")
        default:
            let texts = [
                "102(TROY)", "12 Lê Lợi, Huế", "a: \"b\" #c", "x\ny", "no", "+84912345678", "\u{2028}z\u{85}z",
            ]
            return ((texts.randomElement(using: &random) ?? "").replacing("\u{2028}", with: "z\u{2028}"), "")
        }
    }

    @Test func everyValueOfARandomTableIsStored() throws {
        let seed = TestSeed.value
        var random = SeededRandom(seed: seed)
        for _ in 0..<60 {
            let styles = (0..<Int.random(in: 1...6, using: &random)).map { _ in Int.random(in: 0...9, using: &random) }
            let header = ["Mã số"] + styles.map { _ in Self.titles.randomElement(using: &random) ?? "" }
            let rows = (0..<Int.random(in: 1...12, using: &random)).map { row in
                [(written: "0\(row + 10)", meant: "")]
                    + styles.map { style in
                        // Some cells are empty, and some are of another style than their column.
                        let chance = Int.random(in: 0..<30, using: &random)
                        return chance < 3 ? ("", "") : Self.cell(style: chance == 3 ? 1 : style, &random)
                    }
            }
            let separator = [",", ";", "\t"].randomElement(using: &random) ?? ","
            let text = ([header] + rows.map { $0.map(\.written) }).map { cells in
                cells.map { cell in
                    cell.contains { "\"\n\(separator)".contains($0) }
                        ? "\"\(cell.replacing("\"", with: "\"\""))\"" : cell
                }.joined(separator: separator) + "\n"
            }.joined()
            let file = try InferredFile(text: text)
            let expected = rows.map { row in
                [row[0].written]
                    + zip(row.dropFirst(), file.proposal.fields).map { $1.kind == .string ? $0.written : $0.meant }
            }
            let stored = file.records.map {
                [String(decoding: $0.key, as: UTF8.self)] + $0.values.map { $0.1.text ?? "" }
            }
            try #require(
                stored == expected && file.proposal.fields.count == styles.count, "seed \(seed):\n\(text)\n\(file.yaml)"
            )
        }
    }
}
