import Core
import Records
import TestSeed
import Testing

@testable import Inference
@testable import Tabular

/// Text stays text in a spreadsheet.
@Suite struct FormulaExportTests {
    static let records = RandomRecords(
        [
            FieldDefinition(id: FieldID(1), name: "a", kind: .string),
            FieldDefinition(id: FieldID(2), name: "b", kind: .list),
            FieldDefinition(id: FieldID(3), name: "c", kind: .int64),
        ],
        [
            (Array("-1".utf8), [.string("=1+2"), .list(["@a", "b"]), .int64(-7)]),
            (Array("k".utf8), [.string("+84900000000"), .list(["'-a"]), .null]),
            (Array("l".utf8), [.string("=\"007\""), .null, .null]),
        ])

    @Test(arguments: [CSVDialect(hasByteOrderMark: true), CSVDialect(separator: .semicolon)])
    func noTextBeginsAFormula(_ dialect: CSVDialect) throws {
        let file = try Self.records.written(.csv(dialect))
        let lines = "'-1,'=1+2,'@a|b,-7\r\nk,'+84900000000,''-a,\r\nl,\"'=\"\"007\"\"\",,\r\n"
        #expect(String(decoding: file, as: UTF8.self).hasSuffix(lines.replacing(",", with: dialect.separator.rawValue)))
        _ = try Self.records.read(file, note: "")
    }

    @Test func importedFormulasAreExportedAsTexts() throws {
        let read = try SampleFileTests.read(SampleFileTests.file("formulas-in-an-export-for-spreadsheets.csv"))
        let fields = SampleFileTests.names.schema.fields.filter { field in
            read.records.first?.values.contains { $0.0 == field.id } == true
        }
        let records = RandomRecords(fields, read.records.map { ($0.key, $0.values.map(\.1)) })
        let file = try records.written(.semicolons)
        #expect(String(decoding: file, as: UTF8.self).contains(";'=1+2"))
        _ = try records.read(file, note: "")
    }

    @Test func anExactImportRemovesTheApostrophes() throws {
        let file = InputFile(try Self.records.written(.marked), name: "f")
        let read = try FileRecords.exact(TextBlocks(file), .csv, names: Self.records.names, requiresAll: true)
        for (key, values) in Self.records.records {
            guard case let .record(record)? = try read.next()?.outcome else { throw Failed() }
            #expect(record.key == key && record.values.map(\.1) == values)
        }
    }

    @Test func csvForProgramsEscapesOnlyWhatCouldRun() throws {
        let texts = ["=1", " =1", "+84912", "-", "@a", "-a(1)", "@a|b", "'=1", "'-1", "'007"]
        func written(_ dialect: CSVDialect) throws -> String {
            let records = RandomRecords([Self.records.fields[0]], texts.map { (Array("k".utf8), [.string($0)]) })
            let file = String(decoding: try records.written(.csv(dialect)), as: UTF8.self)
            #expect(
                file == CSVLines(dialect).header(["ma", "a"])
                    + texts.map { CSVLines(dialect).line(["k", $0]) }.joined())
            return file.replacing("\r\nk,", with: ";")
        }
        #expect(try written(CSVDialect()) == "ma,a;'=1;' =1;+84912;-;@a;'-a(1);'@a|b;''=1;'-1;'007\r\n")
        #expect(try written(CSVDialect(isExact: true)) == "ma,\"a\";=1;\" =1\";+84912;-;@a;-a(1);@a|b;'=1;'-1;'007\r\n")
    }

    @Test(arguments: [CSVDialect(), CSVDialect(isExact: true), CSVDialect(hasByteOrderMark: true)])
    func randomTextsLikeFormulasComeBack(_ dialect: CSVDialect) throws {
        var random = SeededRandom(seed: TestSeed.value)
        func text() -> String {
            let start = (0..<Int.random(in: 0...3, using: &random)).map { _ in "'='=+'-@".randomElement(using: &random)
            }
            let rest = (0..<Int.random(in: 0...3, using: &random)).map { _ in "a1(|,'=".randomElement(using: &random) }
            return String((start + rest).compactMap { $0 }) + "z"
        }
        for _ in 0..<100 {
            let rows = (0..<Int.random(in: 1...4, using: &random)).map { number -> (key: [UInt8], values: [Value]) in
                (Array((text() + "\(number)").utf8), [.string(text()), .list([text(), text()]), .int64(-7)])
            }
            let records = RandomRecords(Self.records.fields, rows)
            let file = try records.written(.csv(dialect))
            _ = try records.read(file, note: "seed \(TestSeed.value)")
            let blocks = TextBlocks(InputFile(file, name: "f"))
            let exact = try FileRecords.exact(blocks, .csv, names: records.names, requiresAll: true)
            for (key, values) in rows {
                guard case let .record(record)? = try exact.next()?.outcome else { throw Failed() }
                #expect(record.key == key, "seed \(TestSeed.value)")
                #expect(record.values.map(\.1) == values, "seed \(TestSeed.value)")
            }
        }
    }

    @Test func theNameOfAKeyIsNoFormula() throws {
        let columns = RecordColumns(keyName: "=1+2", fields: [])
        let file: [UInt8] = try RecordTextTests.written(.csv(CSVDialect(separator: .semicolon)), columns, [])
        #expect(file == Array("'=1+2\r\n".utf8))
    }

    @Test func aColumnInTheListOfRejectsIsNoFormula() {
        let lines = RejectsFile.lines([Reject(line: 2, column: "=1+2", rule: .cells, message: "m")])
        #expect(lines == Array("2,'=1+2,cells,m\r\n".utf8))
    }
}
