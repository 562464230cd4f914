import Core
import JSON
import Records
import TestSeed
import Testing

@testable import Tabular

/// Records as CSV and JSON lines are made from their bytes; what they must be is what the values and the writers of single
/// texts say.
@Suite struct RecordTextTests {
    static let columns = RecordColumns(
        keyName: "ma",
        fields: ValueKind.allCases.map {
            FieldDefinition(id: FieldID(UInt16($0.rawValue)), name: $0.name, kind: $0, scale: $0 == .decimal ? 4 : 0)
        })

    static func record(_ key: [UInt8], _ fields: [(FieldID, Value, ValueKind)]) -> [UInt8] {
        RecordCodec.encode(key: key, schemaVersion: 1, modifiedAt: LogIndex(1), time: .zero, fields: fields)
    }

    static func written(
        _ format: RecordFormat, _ columns: RecordColumns, _ records: [(key: [UInt8], bytes: [UInt8])]
    ) throws -> [UInt8] {
        var writer = RecordWriter(format, columns)
        var out: [UInt8] = []
        try writer.begin(into: &out)
        for record in records {
            try writer.write(record: record.bytes.span.bytes, key: record.key.span.bytes, into: &out)
        }
        while try writer.end(into: &out) {}
        return out
    }

    // MARK: The slow way

    static func csv(_ value: Value, _ dialect: CSVDialect) -> String? {
        switch value {
        case .double, .decimal:
            value.text.map { dialect.separator == .comma ? $0 : $0.replacing(".", with: ",") }
        case .withheld: #"{"withheld":true}"#
        case .masked: #"{"masked":true}"#
        case let .list(elements): text(elements)
        default: value.text
        }
    }

    /// Elements with bars between them, or JSON where that would be read as something else.
    static func text(_ elements: [String], takesLines: Bool = true) -> String {
        func fits(_ text: String, _ test: (UnsafeRawBufferPointer) -> Bool) -> Bool {
            Array(text.utf8).withUnsafeBytes(test)
        }
        let text = elements.joined(separator: "|")
        let isPlain =
            elements.allSatisfy { element in
                fits(element) {
                    !$0.isEmpty && $0.trimmed.count == $0.count && !$0.contains { "|,;".utf8.contains($0) }
                }
            } && ![UInt8(ascii: "["), UInt8(ascii: "{")].contains(text.utf8.first)
            && fits(text) {
                !MisreadText.matches($0) && !Words.isNullOutsideTexts($0) && Words.formulaText($0) == nil
                    && (takesLines || !$0.contains(0x0A))
            }
        return isPlain || elements.isEmpty ? text : JSONWriter.compact(.array(elements.map { .string($0) }))
    }

    /// The cells, with quotation marks around the first fraction if it could be thousands and nothing before it says that
    /// this is an own export.
    static func csv(_ key: String, _ values: [Value], _ dialect: CSVDialect) -> String {
        var provesForm = false
        let cells = values.map { value in
            let isText = value.kind == .string || value.kind == .list
            let cell = Self.cell(csv(value, dialect), isText: isText, dialect)
            switch value {
            case .bool, .date, .timestamp: provesForm = true
            case .double, .decimal:
                guard !provesForm, cell.contains(dialect.separator == .comma ? "." : ",") else { break }
                provesForm = true
                if cell.wholeMatch(of: /-?[1-9][0-9]{0,2}[.,][0-9]{3}/) != nil { return "\"\(cell)\"" }
            default: break
            }
            return cell
        }
        return ([cell(key, isText: true, dialect)] + cells)
            .joined(separator: dialect.separator.rawValue) + "\r\n"
    }

    /// With an apostrophe before a formula; for programs only if that could run.
    static func cell(_ text: String?, isText: Bool, _ dialect: CSVDialect) -> String {
        let first: UInt8 = (text ?? "").utf8.first(where: { $0 > 0x20 }) ?? 0
        let isFormula = "=+-@".utf8.contains(first)
        let couldRun = first == UInt8(ascii: "=") || (text ?? "").utf8.contains { "(|".utf8.contains($0) }
        let written = isText && isFormula && (dialect.isForSpreadsheet || couldRun) ? text.map { "'" + $0 } : text
        return String(
            decoding: CSVWriter.record([written], separator: dialect.separator).utf8.dropLast(2), as: UTF8.self)
    }

    static func document(_ value: Value) -> Document {
        switch value {
        case .null: .null
        case .withheld: ["withheld": true]
        case .masked: ["masked": true]
        case let .bool(value): .bool(value)
        case let .int64(value): .int(value)
        case let .double(value): .double(value)
        case let .list(texts): .array(texts.map { .string($0) })
        default: .string(value.text ?? "")
        }
    }

    static func line(_ format: RecordFormat, _ columns: RecordColumns, _ key: String, _ values: [FieldID: Value])
        -> String
    {
        let cells = columns.fields.map { ($0.name, values[$0.id] ?? .null) }
        return switch format {
        case let .csv(dialect): csv(key, cells.map(\.1), dialect)
        default:
            JSONWriter.compact(
                .object([.init(columns.keyName, .string(key))] + cells.map { .init($0.0, document($0.1)) })) + "\n"
        }
    }

    // MARK: Tests

    static let formats: [RecordFormat] = [.csv(), .csv(CSVDialect(separator: .semicolon)), .jsonl]

    @Test func eachKindIsWrittenAsPeopleKnowIt() throws {
        let values: [Value] = [
            .bool(true), .int64(-7), .double(0.5), .decimal(DecimalValue(unscaled: -12_345, scale: 4)),
            .date(CalendarDate(day: 0)), .timestamp(1_500), .string("Xã \"A\", B"), .bytes([0xAB, 1]),
            .list(["a", "b"]),
        ]
        let record = Self.record(Array("01".utf8), zip(Self.columns.fields, values).map { ($0.id, $1, $0.kind) })
        let records = [(Array("01".utf8), record)]
        #expect(
            String(decoding: try Self.written(.csv(), Self.columns, records), as: UTF8.self) == """
                ma,bool,int64,double,decimal,date,timestamp,string,bytes,list\r
                01,true,-7,0.5,-1.2345,1970-01-01,1970-01-01T00:00:01.500Z,"Xã ""A"", B",ab01,a|b\r

                """)
        #expect(
            String(decoding: try Self.written(.jsonl, Self.columns, records), as: UTF8.self)
                == #"{"ma":"01","bool":true,"int64":-7,"double":0.5,"decimal":"-1.2345","date":"1970-01-01","#
                + #""timestamp":"1970-01-01T00:00:01.500Z","string":"Xã \"A\", B","bytes":"ab01","list":["a","b"]}"#
                + "\n")
    }

    @Test(arguments: formats)
    func randomRecordsAreWrittenAsTheirValuesAre(_ format: RecordFormat) throws {
        let seed = TestSeed.value
        var random = SeededRandom(seed: seed)
        for _ in 0..<2_000 {
            var columns = Self.columns
            // Some of the fields, in any order.
            if Bool.random(using: &random) {
                columns.fields = Array(
                    columns.fields.shuffled(using: &random).dropFirst(Int.random(in: 0..<9, using: &random)))
            }
            let values = Self.columns.fields.filter { _ in Int.random(in: 0..<8, using: &random) > 0 }
                .map { ($0.id, RandomValues.value(of: $0, &random), $0.kind) }
            let key = RandomValues.text(&random)
            let bytes = Array((key.isEmpty ? "k" : key).utf8)
            var out: [UInt8] = []
            var writer = RecordWriter(format, columns)
            try writer.write(record: Self.record(bytes, values).span.bytes, key: bytes.span.bytes, into: &out)
            let expected = Self.line(
                format, columns, String(decoding: bytes, as: UTF8.self),
                Dictionary(uniqueKeysWithValues: values.map { ($0.0, $0.1) }))
            #expect(out.elementsEqual(expected.utf8), "seed \(seed): \(values)")
        }
    }

    @Test(arguments: formats)
    func aRecordThatDoesNotFitItsChecksumIsRefused(_ format: RecordFormat) throws {
        let (key, other): ([UInt8], [UInt8]) = ([0x61], [0x62])
        let record = Self.record(key, [(FieldID(7), .string("Xã"), .string)])
        var writer = RecordWriter(format, Self.columns)
        var out: [UInt8] = [1]
        for place in record.indices {
            var broken = record
            broken[place] ^= 1
            #expect(throws: RecordWriterError.self) {
                try writer.write(record: broken.span.bytes, key: key.span.bytes, into: &out)
            }
        }
        #expect(throws: RecordWriterError.record(.checksum)) {
            try writer.write(record: record.span.bytes, key: other.span.bytes, into: &out)
        }
        #expect(out == [1])
    }

    @Test func aSpreadsheetWithDecimalCommasReadsSemicolons() throws {
        var columns = Self.columns
        columns.fields = columns.fields.filter { [.double, .decimal, .string].contains($0.kind) }
        let values: [Value] = [.double(2.5), .decimal(DecimalValue(unscaled: 25_000, scale: 4)), .string("a;b, c.d")]
        let record = Self.record(Array("1,5".utf8), zip(columns.fields, values).map { ($0.id, $1, $0.kind) })
        let format = RecordFormat.csv(CSVDialect(separator: .semicolon, hasByteOrderMark: true))
        #expect(
            String(decoding: try Self.written(format, columns, [(Array("1,5".utf8), record)]), as: UTF8.self)
                == "\u{FEFF}ma;double;decimal;string\r\n1,5;2,5;2,5000;\"a;b, c.d\"\r\n")
    }

    @Test func aKeyThatIsNoTextIsHexadecimal() throws {
        let columns = RecordColumns(keyName: "k", fields: [])
        let records = [([0xFF, 0x01] as [UInt8], Self.record([0xFF, 0x01], []))]
        #expect(try Self.written(.csv(), columns, records) == Array("k\r\n0xff01\r\n".utf8))
        #expect(try Self.written(.jsonl, columns, records) == Array("{\"k\":\"0xff01\"}\n".utf8))
    }
}

/// Values as they are stored, with what is special in one of the formats.
enum RandomValues {
    static let texts = [
        "", " ", "a ", " a", "yes", "null", "00123", "=1+2", "+84 24", "-", "@a", "1.5", "Sở Y tế", "a\nb", "a\r\nb",
        "\u{1B}[31m",
        "\t", "a,b", "a;b", "a|b", "\"", "\"\"", "x\"\u{301}", "\u{202E}", "\u{1F600}", "\u{AD}", "\u{85}", "漢字",
        "\u{E0001}", "_x000A_",
        "NULL", "null", "\\N", "NA", "#N/A", "###", "1.2E+11", "=\"007\"", "Xu?ng m?c", "X­ëng méc", "[x]", "\u{A0}",
        "<a & b>", "]]>", "\u{0}", "\u{FFFE}", "Xã Đồng Kỳ, huyện Yên Thế", "abcdefgh\"", "1234567,89012345678",
    ]

    static func text(_ random: inout SeededRandom) -> String {
        (0..<Int.random(in: 1..<4, using: &random)).map { _ in texts.randomElement(using: &random) ?? "" }.joined()
    }

    static func value(of field: FieldDefinition, _ random: inout SeededRandom) -> Value {
        switch Int.random(in: 0..<20, using: &random) {
        case 0: return .null
        case 1: return .withheld
        case 2: return .masked
        default: break
        }
        let bits = Int64(bitPattern: random.next()) >> Int64.random(in: 0..<64, using: &random)
        return switch field.kind {
        case .bool: .bool(.random(using: &random))
        case .int64: .int64(bits)
        case .double:
            .double(
                Bool.random(using: &random)
                    ? Double(Int.random(in: -1_000_000...1_000_000, using: &random)) / 1_000
                    : Double.random(in: -1...1, using: &random) * (Bool.random(using: &random) ? 1e9 : 1e200))
        case .decimal: .decimal(DecimalValue(unscaled: bits, scale: field.scale))
        case .date: .date(CalendarDate(day: .random(in: -719_162...2_932_896, using: &random)))
        case .timestamp: .timestamp(.random(in: -62_135_596_800_000...253_402_300_799_999, using: &random))
        case .string: .string(text(&random))
        case .bytes:
            .bytes((0..<Int.random(in: 0...9, using: &random)).map { _ in UInt8.random(in: 0...255, using: &random) })
        case .list: .list((0..<Int.random(in: 0...4, using: &random)).map { _ in text(&random) })
        }
    }
}
