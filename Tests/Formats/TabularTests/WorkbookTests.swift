import Core
import Records
import TestSeed
import TestSupport
import Testing

@testable import Tabular

/// Records as workbooks of Excel, read by another program's means.
@Suite struct WorkbookTests {
    typealias Cell = WorkbookReader.Cell

    static func source(_ fields: [FieldDefinition], licence: String? = nil) -> WorkbookSource {
        var about = AboutDataset()
        about.licence = licence
        return WorkbookSource(
            name: "Hộ kinh doanh", code: "ho-kinh-doanh", owner: "so-cong-thuong",
            summary: DatasetSummary(ownerName: "Sở Công Thương", about: about), time: 1_798_094_700_000, fields: fields)
    }

    static func workbook(
        _ columns: RecordColumns, _ records: [(key: [UInt8], bytes: [UInt8])], licence: String? = nil
    ) throws -> WorkbookReader {
        try WorkbookReader(
            try RecordTextTests.written(.workbook(source(columns.fields, licence: licence)), columns, records))
    }

    @Test func eachKindIsWrittenAsExcelKnowsIt() throws {
        let values: [Value] = [
            .bool(true), .int64(-7), .double(0.5), .decimal(DecimalValue(unscaled: -12_345, scale: 4)),
            .date(CalendarDate(day: 0)), .timestamp(1_500), .string("=1+2"), .bytes([0xAB, 1]), .list(["a", "b"]),
        ]
        let columns = RecordTextTests.columns
        let record = RecordTextTests.record(
            Array("007".utf8), zip(columns.fields, values).map { ($0.id, $1, $0.kind) })
        let empty = RecordTextTests.record(Array("008".utf8), [])
        let workbook = try Self.workbook(
            columns, [(Array("007".utf8), record), (Array("008".utf8), empty)], licence: "https://example.vn/cc-by")
        #expect(workbook.sheets.map(\.name) == ["Dữ liệu", "Nguồn"])
        let rows = workbook.sheets[0].rows
        #expect(rows.count == 3)
        let names = ["ma", "bool", "int64", "double", "decimal", "date", "timestamp", "string", "bytes", "list"]
        #expect(rows[0] == Dictionary(uniqueKeysWithValues: names.enumerated().map { ($0, .text($1)) }))
        #expect(
            rows[1] == [
                0: .text("007"), 1: .bool(true), 2: .number("-7", format: "0"), 3: .number("0.5", format: "General"),
                4: .number("-1.2345", format: "0.0000"), 5: .number("25569", format: "dd/mm/yyyy"),
                // 7 hours and 1.5 s behind midnight.
                6: .number("25569.29168402778", format: "dd/mm/yyyy hh:mm:ss.000"), 7: .text("=1+2"), 8: .text("ab01"),
                9: .text("a|b"),
            ])
        #expect(rows[2] == [0: .text("008")])
        #expect(
            workbook.sheets[1].rows.map { $0[1] } == [
                .text("Hộ kinh doanh"), .text("ho-kinh-doanh"), .text("Sở Công Thương"),
                .text("https://example.vn/cc-by"),
                .number("46380.57291666667", format: "dd/mm/yyyy hh:mm:ss"),
            ])
    }

    @Test func asManyFieldsAsADatasetHasAreColumns() throws {
        let fields = (1...UInt16(Limits.fieldsPerDataset)).map {
            FieldDefinition(id: FieldID($0), name: "f\($0)", title: "f\($0)", kind: .int64)
        }
        let record = RecordTextTests.record(
            Array("1".utf8), fields.map { ($0.id, .int64(Int64($0.id.rawValue)), $0.kind) })
        let workbook = try Self.workbook(RecordColumns(keyName: "key", fields: fields), [(Array("1".utf8), record)])
        #expect(workbook.sheets[0].rows.map(\.count) == [256, 256])
        #expect(workbook.sheets[0].rows[1][255] == .number("255", format: "0"))
    }

    /// What a cell has to be, by the value alone.
    static func cell(_ value: Value) -> Cell? {
        func text(_ value: Value) -> Cell? { value.text.map { .text($0) } }
        switch value {
        case .null: return nil
        case .withheld: return .text("‹không cung cấp›")
        case .masked: return .text("‹đã che›")
        case let .bool(value): return .bool(value)
        case let .int64(number):
            return String(number.magnitude).count > 15 ? text(value) : .number("\(number)", format: "0")
        case let .decimal(number):
            return String(number.unscaled.magnitude).count > 15 ? text(value) : .number(number.text, format: "0.0000")
        case let .double(number):
            return .number("\(number)", format: "\(number)".count > 16 ? "General;-General" : "General")
        case let .date(date):
            let march1900: Int32 = -25_508
            return date.day < march1900 ? text(value) : .number("\(date.day + 25_569)", format: "dd/mm/yyyy")
        // Compared by its day alone.
        case .timestamp: return nil
        case let .list(elements): return .text(RecordTextTests.text(elements, takesLines: false))
        case .string, .bytes: return text(value)
        }
    }

    @Test func randomRecordsComeBack() throws {
        let seed = TestSeed.value
        var random = SeededRandom(seed: seed)
        var columns = RecordTextTests.columns
        columns.fields.removeAll { $0.kind == .timestamp }
        var records: [(key: [UInt8], bytes: [UInt8])] = []
        var expected: [WorkbookReader.Row] = []
        for number in 0..<1_000 {
            let values = columns.fields.filter { _ in Int.random(in: 0..<8, using: &random) > 0 }
                .map { ($0, RandomValues.value(of: $0, &random)) }
            let key = "\(number)" + RandomValues.text(&random)
            records.append(
                (Array(key.utf8), RecordTextTests.record(Array(key.utf8), values.map { ($0.id, $1, $0.kind) })))
            var row: WorkbookReader.Row = [0: .text(key)]
            for (field, value) in values {
                guard let column = columns.fields.firstIndex(of: field) else { continue }
                row[column + 1] = Self.cell(value)
            }
            expected.append(row)
        }
        let rows = try Self.workbook(columns, records).sheets[0].rows.dropFirst()
        #expect(rows.count == expected.count)
        for (row, expected) in zip(rows, expected) {
            // By bytes: to Swift equal texts may have other ones.
            #expect(
                "\(row.sorted { $0.key < $1.key })".utf8.elementsEqual("\(expected.sorted { $0.key < $1.key })".utf8),
                "seed \(seed)")
        }
    }

    /// What waits goes through a temporary file, and no step gives much at a time.
    @Test func manyRecordsAreWrittenInPieces() throws {
        let columns = RecordColumns(
            keyName: "ma", fields: [FieldDefinition(id: FieldID(1), name: "ten", kind: .string)])
        var random = SeededRandom(seed: 1)
        var writer = RecordWriter(.workbook(Self.source(columns.fields)), columns)
        var (whole, piece): ([UInt8], [UInt8]) = ([], [])
        var most = 0
        func take() {
            most = max(most, piece.count)
            whole += piece
            piece = []
        }
        try writer.begin(into: &piece)
        let names = (0..<20_000).map { _ in Hex.encode((0..<12).map { _ in UInt8.random(in: 0...255, using: &random) })
        }
        for (number, name) in names.enumerated() {
            let key = Array("\(number)".utf8)
            let record = RecordTextTests.record(key, [(FieldID(1), .string(name), .string)])
            try writer.write(record: record.span.bytes, key: key.span.bytes, into: &piece)
            take()
        }
        while try writer.end(into: &piece) { take() }
        take()
        #expect(whole.count > 300_000)
        #expect(most < 200_000)
        let rows = try WorkbookReader(whole).sheets[0].rows.dropFirst()
        #expect(rows.map { $0[1] } == names.map { .text($0) })
    }

    @Test func whatNoWorkbookHoldsIsAnErrorAndNeverCut() throws {
        let columns = RecordColumns(
            keyName: "ma", fields: [FieldDefinition(id: FieldID(1), name: "ghi_chu", kind: .string)])
        func write(_ text: String, to workbook: WorkbookRecords) throws {
            let key: [UInt8] = [0x61]
            let record = RecordTextTests.record(key, [(FieldID(1), .string(text), .string)])
            var out: [UInt8] = []
            try workbook.write(record: record.span.bytes, key: key.span.bytes, into: &out)
        }
        let workbook = WorkbookRecords(columns, Self.source(columns.fields), recordsMax: 4)
        var out: [UInt8] = []
        try workbook.begin(into: &out)
        // Excel counts units of UTF-16: one of a letter with marks, two of an emoji.
        try write(String(repeating: "ế", count: 32_767), to: workbook)
        try write(String(repeating: "\u{1F600}", count: 16_383), to: workbook)
        for text in [String(repeating: "ế", count: 32_768), String(repeating: "\u{1F600}", count: 16_384)] {
            let other = WorkbookRecords(columns, Self.source(columns.fields))
            try other.begin(into: &out)
            try write(text, to: other)
            #expect(other.tooLongCount == 1)
        }
        #expect(workbook.tooLongCount == 0)
        try write("3", to: workbook)
        try write("4", to: workbook)
        #expect(throws: RecordWriterError.tooManyRecords) { try write("5", to: workbook) }
        #expect(WorkbookLimits.records == 1_048_575)
    }

    @Test func aTitleThatCouldMeanTwoFieldsIsNoColumnsName() {
        func field(_ id: UInt16, _ name: String, _ title: String) -> FieldDefinition {
            FieldDefinition(id: FieldID(id), name: name, title: title, kind: .string)
        }
        let fields = [
            field(1, "ten", "Tên hộ"), field(2, "xa", "Xã, phường"), field(3, "xa_phuong", "Nơi ở"),
            field(4, "ma_so", "Mã"),
            field(5, "ngay", "…"), field(6, "von", "VỐN"), field(7, "ghi_chu", "Chú thích"),
            field(8, "khac", "chu thich"),
        ]
        // A title counts also where its field is not in the file.
        let columns = RecordColumns(keyName: "ma", fields: Array(fields[..<7]))
        #expect(
            Self.source(fields).header(columns) == ["ma", "Tên hộ", "xa", "Nơi ở", "ma_so", "ngay", "VỐN", "ghi_chu"])
    }
}
