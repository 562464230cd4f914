import Configuration
import Core
import Records
import Testing

@testable import Inference
@testable import Tabular

/// Files as Excel, databases and people save them. `Samples` has one of each kind; most hold the same three records.
@Suite struct SampleFileTests {
    static let names = ColumnNames(
        schema: Schema(
            version: 1,
            fields: [
                .init(id: FieldID(1), name: "ten", title: "Tên cơ sở", kind: .string, required: true),
                .init(id: FieldID(2), name: "xa", title: "Mã xã", kind: .string, codeList: DatasetID(9)),
                .init(id: FieldID(3), name: "lao_dong", title: "Số lao động", kind: .int64),
                .init(id: FieldID(4), name: "dien_tich", title: "Diện tích (m²)", kind: .double),
                .init(id: FieldID(5), name: "san_luong", title: "Sản lượng (tấn)", kind: .decimal, scale: 3),
                .init(id: FieldID(6), name: "von", title: "Vốn", kind: .decimal, scale: 2),
                .init(id: FieldID(7), name: "hoat_dong", title: "Đang hoạt động", kind: .bool),
                .init(id: FieldID(8), name: "ngay_cap", title: "Ngày cấp", kind: .date),
                .init(id: FieldID(9), name: "cap_nhat", title: "Cập nhật lúc", kind: .timestamp),
                .init(id: FieldID(10), name: "nganh", title: "Ngành nghề", kind: .list),
                .init(id: FieldID(11), name: "ghi_chu", title: "Ghi chú", kind: .string),
            ]), keyName: "ma_so")

    static func file(_ name: String) throws -> InputFile {
        let folder = #filePath.split(separator: "/").dropLast().joined(separator: "/")
        return try InputFile(path: "/\(folder)/Samples/\(name)")
    }

    struct Read {
        var records: [MappedRecord] = []
        var rejects: [Reject] = []
        var assumed: String
    }

    static func read(
        _ file: InputFile, _ hints: ReadingHints = ReadingHints(), codeDigits: CodeDigits = CodeDigits(),
        names: ColumnNames = names
    ) throws -> Read {
        let surveyed = try SurveyedFile(file, names: names, hints, codeDigits: codeDigits)
        var read = Read(assumed: surveyed.assumptions.map(\.commandLine).joined(separator: ", "))
        let records = try surveyed.records(requiresAll: false)
        while let (_, outcome) = try records.next() {
            switch outcome {
            case let .record(record): read.records.append(record)
            case let .rejected(rejects): read.rejects += rejects
            }
        }
        return read
    }

    /// Key and values by field, without those that are null.
    static func values(_ record: MappedRecord) -> [String] {
        let fields = record.values.filter { $0.1 != .null }.sorted { $0.0 < $1.0 }
        return [String(decoding: record.key, as: UTF8.self)] + fields.map { "\($0.0.rawValue)=\($0.1)" }
    }

    @Test(arguments: [
        ("co-so.csv", ""), ("co-so.jsonl", ""), ("NAME-IN-CAPITALS.CSV", ""), ("json-array.json", ""),
        (
            "excel-vietnamese-csv-utf-8.csv",
            "semicolons, decimal comma, day before month (--dates), times at +07:00 (--zone)"
        ),
        ("semicolons.csv", "semicolons"), ("tabs.tsv", "tabs"),
        ("macos-decomposed-accents.csv", ""), ("titles-of-the-schema-as-header.csv", ""),
        ("field-names-in-capitals.csv", ""), ("title-rows-above-the-header.csv", "the header above line 5 (--header)"),
        ("header-of-two-rows.csv", "the header above line 3 (--header)"),
        ("row-number-column.csv", "without column STT (--ignore)"), ("empty-columns-and-rows-behind-the-data.csv", ""),
        ("empty-rows-behind-the-data.csv", ""),
        ("every-cell-quoted.csv", ""),
        ("true-false-in-capitals.csv", ""), ("dates-as-dd-mm-yyyy.csv", "day before month (--dates)"),
        ("times-with-offset-07.csv", ""), ("times-with-seven-places.csv", ""),
        ("whole-numbers-with-point-zero.csv", ""),
        ("workbook.xlsx", "times at +07:00 (--zone)"), ("workbook.xls", "times at +07:00 (--zone)"),
        (
            "excel-unicode-text.txt",
            "tabs, utf-16le, decimal comma, day before month (--dates), times at +07:00 (--zone)"
        ),
        ("json-whole-numbers-with-point-zero.jsonl", ""), ("json-array-of-which-only-the-last-is-taken.jsonl", ""),
    ])
    func theThreeRecordsAreRead(_ name: String, _ assumed: String) throws {
        let original = try Self.read(try Self.file("co-so.jsonl"))
        let expected = original.records.map(Self.values)
        try #require(expected.map(\.count) == [12, 11, 11], "\(original)")
        let read = try Self.read(try Self.file(name))
        #expect(read.records.map(Self.values) == expected)
        #expect(read.rejects.isEmpty && read.assumed == assumed)
    }

    @Test(arguments: [
        ("null-written-as-a-word.csv", ["CS-0001 1=Xưởng mộc An Lạc", "CS-0002 1=Tạp hóa Hồng Vân"]),
        ("blank-behind-the-key-makes-a-second-record.csv", ["CS-0001 1=Xưởng mộc An Lạc"]),
        (
            "blank-before-each-name-is-kept.csv",
            ["CS-0001 1=Xưởng mộc An Lạc", "CS-0002 1=Tạp hóa Hồng Vân", "CS-0003 1=Quán phở Hòa Phú"]
        ),
        (
            "quotation-marks-inside-a-cell.csv",
            ["CS-0001 1=Xưởng mộc An Lạc", "CS-0006 1=Quán \"Hương Quê\"", "CS-0002 1=Tạp hóa Hồng Vân"]
        ),
        (
            "texts-like-formulas.csv",
            [
                "CS-0007 1=Chợ phiên Bình Sơn 11==1+2", "CS-0008 1=Đại lý vé Hạnh 11=+84900000000",
                "CS-0009 1=Tiệm may Hạnh 11=-nghỉ",
            ]
        ),
    ])
    func textsMeanWhatTheirWriterMeant(_ name: String, _ expected: [String]) throws {
        let read = try Self.read(try Self.file(name))
        let texts = read.records.map { record in
            record.values.reduce(String(decoding: record.key, as: UTF8.self)) { text, value in
                value.1.text.map { "\(text) \(value.0.rawValue)=\($0)" } ?? text
            }
        }
        #expect(texts == expected && read.rejects.isEmpty)
    }

    /// Thousands between points are never a little more than one.
    @Test func pointsBetweenThousandsAreNoDecimalPoints() throws {
        let read = try Self.read(try Self.file("thousands-points-read-as-decimals.csv"))
        #expect(read.records.compactMap { $0.values.last?.1 } == [.double(950), .double(1_250), .double(12_500_000)])
        #expect(read.assumed == "decimal comma")
    }

    @Test(arguments: [
        (
            "list-with-commas-is-one-element.csv", "nganh", 2,
            "--lists ',' or --lists ';' if they separate, --lists '|' if not"
        ),
        ("long-codes-became-exponents.csv", "ma_so", 2, "format the column as text"),
        ("no-header-line.csv", nil, 0, "--columns COLUMN,COLUMN gives"),
        ("windows-1258.csv", "ten", 2, "name its encoding with --encoding"),
        ("text-in-tcvn3-letters-is-taken.csv", "ten", 2, "--encoding tcvn3, or --encoding utf-8 if it is right"),
        ("text-decoded-wrongly-once-is-taken.csv", "ten", 2, "--encoding utf-8-twice"),
    ])
    func whatCouldBeReadInTwoWaysIsRefused(_ name: String, _ column: String?, _ line: Int, _ remedy: String) throws {
        do {
            _ = try Self.read(try Self.file(name))
            Issue.record("taken")
        } catch let refusal as FileRefusal {
            #expect(refusal.column == column && refusal.line == line, "\(refusal)")
            #expect(refusal.remedy?.commandLine.contains(remedy) == true, "\(refusal)")
        }
    }

    @Test(arguments: [
        ("spreadsheet-errors-as-text.csv", ["2 ghi_chu spreadsheetError", "3 ten spreadsheetError"]),
        ("quoted-empty-required-text-is-taken.csv", ["2 ten required"]),
    ])
    func whatIsMissingIsNotTaken(_ name: String, _ expected: [String]) throws {
        let read = try Self.read(try Self.file(name))
        #expect(read.records.isEmpty)
        #expect(read.rejects.map { "\($0.line) \($0.column ?? "") \($0.rule)" } == expected)
    }

    /// A sum below the table is no record.
    @Test func aTotalIsNoRecord() throws {
        let text = "ma_so;lao_dong\nCS-1;3\nCS-2;4\nTổng cộng;7\n"
        let read = try Self.read(InputFile(Array(text.utf8), name: "f.csv"))
        #expect(read.records.count == 2 && read.rejects.map(\.line) == [4])
    }

    private func refusal(_ text: String) -> String? {
        do { return try "\(Self.read(InputFile(Array(text.utf8), name: "f.csv")).rejects.map(\.message))" } catch {
            return (error as? FileRefusal)?.message
        }
    }

    /// An American spreadsheet has read 03/04 as 4 March, shows 3/4, and left 25/12 as somebody typed it.
    @Test func daysThatASpreadsheetHasSwappedAreRefused() {
        let found = refusal("ma_so,ngay_cap\nCS-1,4/3/2026\nCS-2,25/03/2026\n")
        #expect(found?.hasPrefix("a spreadsheet may have swapped day and month") == true)
        #expect(refusal("ma_so,ngay_cap\nCS-1,4/3/2026\nCS-2,25/3/2026\n") == "[]")
    }

    @Test func codesThatAProgramTookForNumbersAreRefused() {
        #expect(
            refusal("ma_so,ten\n7687.0,An\n7688.0,Hà\n")?.hasPrefix("a program has made numbers of the codes") == true)
        #expect(refusal("ma_so,ten\n100.0,An\n100.1,Hà\n") == "[]")
    }

    @Test func aRowThatIsCutOffIsNotTaken() {
        #expect(refusal("ma_so,ten,lao_dong\nCS-1,An,4\nCS-2,Hà")?.contains("the line has 2 cells") == true)
        #expect(refusal("ma_so,ten,lao_dong\nCS-1,An,4\nCS-2,Hà\n")?.contains("the line has 2 cells") == true)
    }

    /// Whoever writes accents means these, wherever a keyboard sets them.
    @Test func accentsOfAHeaderCount() {
        #expect(Self.names.target(of: "Vốn").field?.name == "von" && Self.names.target(of: "VON").field?.name == "von")
        #expect(Self.names.target(of: "Vọn") == .unknown)
        let names = ColumnNames(
            schema: Schema(version: 1, fields: [.init(id: FieldID(1), name: "hd", title: "Hóa đơn", kind: .string)]),
            keyName: "k")
        #expect(names.target(of: "Hoá đơn").field?.name == "hd")
    }

    /// `NA` is no number; as a text it may be a province, so it stays and is said.
    @Test func anAbbreviationThatIsNoValueElsewhereIsSaid() throws {
        let read = try Self.read(InputFile(Array("ma_so,ten,lao_dong\nCS-1,NA,NA\n".utf8), name: "f.csv"))
        #expect(read.assumed == "NA as a text where texts belong (--null)")
        #expect(read.records.first.map(Self.values)?.count == 2)
    }
}
