import Core
import Records
import Testing

@testable import Inference
@testable import Tabular

/// A cell is read as its writer meant it, or not at all.
@Suite struct CellMeaningTests {
    /// The last value of each record and the rule of each reject; of a refused file, the first option that is named.
    static func outcome(_ file: InputFile, _ hints: ReadingHints = ReadingHints()) throws -> String {
        do {
            let read = try SampleFileTests.read(file, hints)
            let values = read.records.map { $0.values.last?.1.text ?? "null" }
            return (values + read.rejects.map { "!\($0.rule)" }).joined(separator: ", ")
        } catch let refusal as FileRefusal {
            return String(refusal.remedy?.commandLine.prefix { $0 != "," } ?? "")
        }
    }

    static func file(_ text: String) -> InputFile { InputFile(Array(text.utf8), name: "f") }

    @Test(arguments: [
        ("dates-from-1904.xlsx", "2023-05-11, 2021-09-02, 2020-12-01"),
        ("json-amounts-with-thousands-points.json", "--decimal comma"),
        ("decimal-point-of-another-column.csv", "--decimal von=comma"),
        ("three-places-between-semicolons.csv", "--decimal point"),
        ("stopped-is-read-as-true.csv", "true, true, !wrongKind"),
        ("time-of-day-in-a-text.xlsx", "null, null, !wrongKind"),
        ("amount-shortened-by-excel.csv", "50000000.00, 1200000000.00, !spreadsheetError"),
        ("required-text-empty.json", "Xưởng mộc An Lạc, Quán phở Hòa Phú, !required"),
        ("list-in-lines-of-a-cell.xlsx", "mộc|sơn, tạp hóa, ăn uống|giải khát"),
        ("one-code-in-a-list-cell.xlsx", "3100|4330, 4711, 5610"),
        ("difference-computed-by-excel.xlsx", "0.06, 5.00, 7.50"), ("cross-for-yes.csv", "true, null, true"),
        ("time-before-the-date.csv", "2024-12-31T01:00:00Z, 2024-06-15T08:30:00Z, 2023-01-20T03:15:30Z"),
        ("amounts-with-the-dong-sign.csv", "350000000.00, 50000000.00, 1200000000.00"),
    ])
    func filesThatPeopleBring(_ name: String, _ expected: String) throws {
        #expect(try Self.outcome(SampleFileTests.file(name)) == expected)
    }

    @Test(arguments: [
        ("ma_so,san_luong,lao_dong\nA,2.5,1.000\n", "--decimal lao_dong=comma"),
        ("ma_so,san_luong,dien_tich\nA,2.5,950\nB,1,1.250\n", "--decimal dien_tich=comma"),
        ("ma_so,san_luong,dien_tich\nA,2.5,2.000\n", "--decimal dien_tich=comma"),
        ("ma_so;von;san_luong\nA;1.250.000;2.125\n", "--decimal san_luong=comma"),
        ("ma_so;dien_tich;san_luong\nA;2.5;2,125\n", "--decimal san_luong=point"),
        ("ma_so\tsan_luong\nA\t12\nB\t2.125\n", "--decimal comma"),
        ("ma_so,von\nA,2.5\nB,500.000\n", "--decimal comma"),
        (#"{"ma_so":"A","dien_tich":"1.250"}"#, "--decimal comma"),
        (#"{"ma_so":"A","lao_dong":"1.000"}"#, "--decimal comma"),
        ("ma_so,von\nA,1234.500\nB,12.500\n", "1234.50, 12.50"),
        ("ma_so;dien_tich;san_luong\nA;2,5;2,125\n", "2.125"), ("ma_so;dien_tich;von\nA;2,5;500.000\n", "500000.00"),
        ("ma_so;dien_tich\nA;950\nB;1.250\n", "950.0, 1250.0"),
        ("ma_so,von\nA,500.000đ\nB,VND 20.000\nC,5 đồng\nD,5 $\n", "500000.00, 20000.00, 5.00, !wrongKind"),
        ("ma_so;von\nA;-1,23457E+11\nB;1,25E+02\n", "125.00, !spreadsheetError"),
        ("ma_so,dien_tich\nA,1.23457E+11\nB,1.5E+20\n", "1.5e+20, !spreadsheetError"),
        ("ma_so,hoat_dong\nA,ĐÚNG\nB,Kho\u{302}ng\nC,dung\nD,Cổ\n", "true, false, !wrongKind, !wrongKind"),
        ("ma_so,hoat_dong\nA,X\nB,không\n", "true, false"), ("ma_so,hoat_dong\nA,x\nB,✓\n", "!wrongKind, !wrongKind"),
        ("ma_so,cap_nhat\nA,8:00 CH ngày 31/12/2024\nB,08:00 xx 31/12/2024\n", "2024-12-31T13:00:00Z, !wrongKind"),
        ("ma_so,nganh\nA,{mộc}\nB,\"{a,\"\"b, c\"\"}\"\nC,\"{a,NULL}\"\n", "mộc, a|b, c, !wrongKind"),
        ("Mã số,nganh\nA,\"a\r\n\r\nb|c\"\n", "a|b|c"), (#"{"ma_so":"A","nganh":[4711,"a"]}"#, "4711|a"),
        ("ma_so,ten\nA,\" \"\n", "!required"), ("Mã số,ten\nA,'0912 345\nB,'a\n", "0912 345, 'a"),
        ("ma_so,lao_dong\nA,'012\n", "12"),
        ("ma_so,von\nA,500.000 VNĐ\nB,20.000vnđ\n", "500000.00, 20000.00"),
        ("ma_so,lao_dong\nA,1.500000E+07\nB,5E+10\nC,5E+11\n", "15000000, 50000000000, !spreadsheetError"),
    ])
    func otherForms(_ text: String, _ expected: String) throws {
        #expect(try Self.outcome(Self.file(text)) == expected)
    }

    @Test func anOptionForOneColumnSaysNothingOfOthers() throws {
        var hints = ReadingHints()
        hints.decimal.columns["von"] = .comma
        let file = try SampleFileTests.file("decimal-point-of-another-column.csv")
        #expect(try Self.outcome(file, hints) == "500000.00, 750000.00, 20000.00")
        let open = Self.file("ma_so,von,dien_tich\nA,500.000,1.255\n")
        #expect(try Self.outcome(open, hints) == "--decimal dien_tich=comma")
    }

    @Test(arguments: [
        ("ten", "7", #""CS-"0000"#, "CS-0007"), ("ten", "12345", #""CS-"00"#, "CS-12345"),
        ("ten", "9900000001001", "0000000000-000", "9900000001-001"), ("ten", "5", #"General\ \đ"#, "5 đ"),
        ("ten", "912345678", "0000 000 000", "0912 345 678"), ("ten", "0.15", "9", "!wrongKind"),
        ("ten", "0.5", "# ?/?", "!wrongKind"), ("ten", "1.5", "[h]:mm", "!wrongKind"),
        ("ten", "1.5", #""CS-"0"#, "!wrongKind"), ("lao_dong", "5", #"00" người""#, "5"),
        ("dien_tich", "0.15", "0%", "0.15"), ("dien_tich", "0.5", "h:mm", "!wrongKind"),
        ("nganh", "3100.433", "General", "!wrongKind"), ("von", "0.333333333333333", "0.00", "!wrongKind"),
        ("ten", "1.1", "0.00", "1.10"), ("ten", "1.1", "2", "1.10"), ("ten", "-3", "0.00", "-3"),
        ("ten", "1001", "2", "1001"), ("ten", "1001", "#,##0.00", "1001"),
        ("ten", "2.5", #"0.0 "ha""#, "2.5 ha"), ("ten", "2.345", "0.0", "2.3"), ("ten", "9.96", "0.0", "10.0"),
        ("ten", "1.1", "00.00", "01.10"), ("ten", "1.5", "0.0#", "1.5"), ("ten", "1E-30", "0.0", "0.0"),
        ("ten", "1500000", #"#,##0 "đ""#, "!wrongKind"), ("ten", "1500000", "#,##0", "1500000"),
        ("von", "1500000", #"#,##0 "đ""#, "1500000.00"), ("dien_tich", "2.345", #"0.0 "ha""#, "2.345"),
        ("von", "5.5511151231257827E-17", "General", "0.00"), ("lao_dong", "2.99999999999909", "General", "3"),
    ])
    func aNumberIsWhatItsFormatShows(_ field: String, _ number: String, _ format: String, _ expected: String) throws {
        func text(_ text: String) -> String { #"<c t="inlineStr"><is><t>\#(text)</t></is></c>"# }
        let rows = "<row>\(text("ma_so"))\(text(field))</row><row>\(text("A"))<c s=\"1\"><v>\(number)</v></c></row>"
        let workbook = try HandmadeWorkbook(rows, formats: ["General", format]).container()
        #expect(try Self.outcome(InputFile(workbook, name: "f.xlsx")) == expected)
    }

    /// The first pass must find the same keys: `--mirror` deletes the others.
    private func keys(_ file: InputFile, _ hints: ReadingHints = ReadingHints()) throws -> [String] {
        let keys = try SampleFileTests.read(file, hints).records.map(\.key)
        let surveyed = try SurveyedFile(file, names: SampleFileTests.names, hints)
        #expect(keys.allSatisfy { surveyed.keys.contains($0) })
        return keys.map { String(decoding: $0, as: UTF8.self) }
    }

    @Test func keysAreAsTheyAreShown() throws {
        #expect(
            try keys(SampleFileTests.file("key-with-a-prefix-by-format.xlsx")) == ["CS-0001", "CS-0002", "CS-0003"])
        #expect(try keys(Self.file("ma_so;ten\n'00123;a\n'-1;b\n''7;c\n")) == ["00123", "-1", "'7"])
    }

    @Test func anApostropheThatIsDroppedIsSaid() throws {
        let assumed = try SampleFileTests.read(Self.file("Mã số,ten\n'007,'=a\n")).assumed
        #expect(assumed == "without the apostrophe before digits and formulas")
    }

    /// In the form of an export it may be part of the text.
    @Test func anApostropheThatIsKeptIsSaid() throws {
        let file = try SampleFileTests.file("apostrophe-keeps-zeros.csv")
        #expect(
            try SampleFileTests.read(file).assumed == "the apostrophe as part of the text (--digits ma_so=5 removes it)"
        )
        var hints = ReadingHints()
        hints.digits.columns["ma_so"] = 5
        #expect(try keys(file, hints) == ["00123", "00124"])
    }
}
