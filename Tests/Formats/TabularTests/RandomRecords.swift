import Catalogue
import Core
import JSON
import Records
import Testing

@testable import Inference
@testable import Tabular

/// A dataset's records to be written and read again, with what is hard to tell from something else.
struct RandomRecords {
    let fields: [FieldDefinition]
    let records: [(key: [UInt8], values: [Value])]

    var names: ColumnNames { ColumnNames(schema: Schema(version: 1, fields: fields), keyName: "ma") }
    var columns: RecordColumns { RecordColumns(keyName: "ma", fields: fields) }

    init(_ fields: [FieldDefinition], _ records: [(key: [UInt8], values: [Value])]) {
        self.fields = fields
        self.records = records
    }

    /// 1 to 60 records with 1 to 10 fields.
    init(_ random: inout SeededRandom) {
        fields = (1...Int.random(in: 1...10, using: &random)).map { number in
            let kind = ValueKind.allCases.randomElement(using: &random) ?? .string
            return FieldDefinition(
                id: FieldID(UInt16(number)), name: "f\(number)", title: "Trường \(number)", kind: kind,
                scale: kind == .decimal ? UInt8.random(in: 0...6, using: &random) : 0)
        }
        let fields = fields
        records = (1...Int.random(in: 1...60, using: &random)).map { number in
            let key =
                Self.texts.randomElement(using: &random).map { $0.unicodeScalars.contains(where: \.isHidden) ? "" : $0 }
                ?? ""
            let values = fields.map { field in
                Int.random(in: 0..<5, using: &random) == 0 ? Value.null : Self.value(of: field, &random)
            }
            return (Array("\(key)\(number)".utf8), values)
        }
    }

    // MARK: Values

    static let texts = [
        "NULL", "null", "\\N", "NA", "N/A", "None", "-", "#N/A", "#REF!", "####", "#1", "1.2E+11", "4.567", "1.250,5",
        "0012", "=1+2", "+84 24", "-nghỉ", "@a", "a,b", "a;b", "a|b", "[a]", "[", "{", "\"", "\"a\"", "a\"b", "a\nb",
        "a\r\nb", "a\tb", "Xưởng mộc An Lạc", "Hòa Phú", "Sở Y tế, Hà Nội", "Đông", "true", "2026-04-03", "3/4/2026",
        "漢字",
        "\u{1F600}", "a?b", "Ai?", "<a & b>", "_x000A_", "STT", "ma", "f1",
    ]

    static func text(_ random: inout SeededRandom) -> String {
        (0..<([0, 1, 1, 1, 2].randomElement(using: &random) ?? 0)).map { _ in texts.randomElement(using: &random) ?? ""
        }
        .joined(separator: " ")
    }

    static func value(of field: FieldDefinition, _ random: inout SeededRandom) -> Value {
        let bits = Int64(bitPattern: random.next()) >> Int64.random(in: 0..<64, using: &random)
        switch field.kind {
        case .bool: return .bool(.random(using: &random))
        case .int64: return .int64([.min, .max, bits, bits, bits].randomElement(using: &random) ?? 0)
        case .double:
            let numbers = [
                Double.greatestFiniteMagnitude, .leastNonzeroMagnitude, 1e16, Double(bits),
                Double(Int.random(in: -1_000_000...1_000_000, using: &random)) / 1_000,
                Double(Int.random(in: 1_000...9_999, using: &random)) / 1_000,
                Double.random(in: -1...1, using: &random),
            ]
            return .double(numbers.randomElement(using: &random) ?? 0)
        case .decimal: return .decimal(DecimalValue(unscaled: bits, scale: field.scale))
        case .date: return .date(CalendarDate(day: .random(in: -719_162...2_932_896, using: &random)))
        case .timestamp: return .timestamp(.random(in: -62_135_596_800_000...253_402_300_799_999, using: &random))
        case .string: return .string(text(&random))
        case .bytes:
            return .bytes(
                (0..<Int.random(in: 0...9, using: &random)).map { _ in UInt8.random(in: 0...255, using: &random) })
        case .list: return .list((0..<Int.random(in: 0...4, using: &random)).map { _ in text(&random) })
        }
    }

    // MARK: Writing and reading

    func written(_ form: RoundTripTests.Form) throws -> [UInt8] { try written(form.format(fields)) }

    func written(_ format: RecordFormat) throws -> [UInt8] {
        try RecordTextTests.written(
            format, columns,
            records.map { key, values in
                (key, RecordTextTests.record(key, zip(fields, values).map { ($0.id, $1, $0.kind) }))
            })
    }

    /// Reads the file, and expects these records and no reject. Gives what was assumed.
    func read(_ file: [UInt8], note: String) throws -> String {
        let surveyed: SurveyedFile
        do {
            surveyed = try SurveyedFile(InputFile(file, name: "f"), names: names)
        } catch {
            Issue.record("\(note): \(error)\n\(String(decoding: file.prefix(2_000), as: UTF8.self))")
            return ""
        }
        let read = try surveyed.records(requiresAll: true)
        for (key, values) in records {
            switch try read.next()?.outcome {
            case let .record(record)?:
                let found = fields.map { field in record.values.first { $0.0 == field.id }?.1 }
                guard record.key != key || found != values else { continue }
                Issue.record("\(note): \(found) instead of \(values)")
            case let .rejected(rejects)?: Issue.record("\(note): \(rejects)")
            case nil: Issue.record("\(note): a record is missing")
            }
        }
        #expect(try read.next() == nil, "\(note)")
        return surveyed.assumptions.map(\.commandLine).joined(separator: ", ")
    }
}
