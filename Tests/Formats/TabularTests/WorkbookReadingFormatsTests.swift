import Core
import TestSeed
import Testing

@testable import Tabular

/// What numbers mean by their formats.
@Suite struct WorkbookReadingFormatsTests {
    static func cell(_ number: String, _ format: String, properties: String = "") throws -> String? {
        try HandmadeWorkbook(
            #"<row><c s="0"><v>\#(number)</v></c></row>"#, formats: [format], properties: properties
        ).cells().first?.first
    }

    @Test(arguments: [
        ("[$-42A]dd/mm/yyyy", CellFormat.day), ("dd/mm/yyyy;@", .day), ("[$-1010000]d/m/yyyy;@", .day), ("yyyy", .day),
        (#""Ngày "dd" tháng "mm" năm "yyyy"#, .day), (#"d\-mmm\-yy"#, .day), (#"[=0]"";dd/mm/yyyy"#, .day),
        ("[Red][<1]dd/mm;0", .day), ("aaaa", .day), (#"ggge"年""#, .day), ("DD/MM/YYYY", .day),
        ("dd/mm/yyyy h:mm", .time), ("h:mm AM/PM", .time), ("mm:ss.0", .time), ("hh:mm:ss.000", .time),
        ("[$-F400]h:mm:ss AM/PM", .time), ("General", .number), ("GENERAL", .number), ("@", .text),
        ("General;-General", .allDigits), ("", .number),
        ("0.00E+00", .number), ("#,##0", .number), ("#,##0 [$đ-42A]", .other), ("[h]:mm", .duration),
        ("[mm]:ss", .duration), ("[Red]0.0#", .decimal(DecimalStyle(places: 1...2))), ("# ?/?", .other), ("0", .number),
        ("VND #,##0", .other), ("USD 0.00", .other), (#"_-* #,##0_-;\-* #,##0_-"#, .number), ("#,##0,", .other),
        (";;;", .number), ("0%", .other), (#"0\ "#, .number),
        ("00000", .code(zeros: 0, digits: 5)), ("[Blue]000;-000", .code(zeros: 0, digits: 3)),
        ("\"0\"#", .code(zeros: 1, digits: 0)), (#"\0#"#, .code(zeros: 1, digits: 0)),
        ("0000##", .code(zeros: 0, digits: 6)), ("[<=999]0-00;00-00", .other),
    ])
    func aFormatIsToldByItsCode(_ code: String, _ format: CellFormat) {
        #expect(CellFormat(code: Array(code.utf8)) == format, "\(code)")
    }

    @Test(arguments: [
        ("0.30000000000000004", "number 0.3"), ("1004.9999999999999", "number 1005"), ("-12.50", "number -12.5"),
        ("1.5E-7", "number 0.00000015"), ("1.0000000000000001E-20", "number 1e-20"), ("+7", "number 7"),
        ("007", "number 7"), ("1E3", "number 1000"), ("123456789012345", "number 123456789012345"),
        ("1.23456789012345E+17", "roundedNumber 123456789012345000"),
        ("1234567890123456", "roundedNumber 1234567890123460"),
        ("1.7976931348623157E+308", "roundedNumber 1.79769313486232e308"),
        ("999999999999999.9", "roundedNumber 1000000000000000"),
        ("-0", "number 0"), ("0.1234567890123456", "number 0.123456789012346"), ("3.1400000000000001", "number 3.14"),
        // No program should write these, but some do.
        ("1,5", "text 1,5"), ("NaN", "text NaN"), (" 7 ", "number 7"), ("1e", "text 1e"), (".", "text ."),
    ])
    func numbersAreAsExcelShowsThem(_ number: String, _ cell: String) throws {
        #expect(try Self.cell(number, "General") == cell)
    }

    @Test(arguments: [
        ("45000", "dd/mm/yyyy", "date 2023-03-15"), ("45000.5", "14", "date 2023-03-15T12:00:00"),
        ("45000", "22", "date 2023-03-15T00:00:00"), ("45000.416666666664", "14", "date 2023-03-15T10:00:00"),
        ("45000.416672453706", "14", "date 2023-03-15T10:00:00.500"), ("45000.999999999999", "14", "date 2023-03-16"),
        ("1", "14", "date 1900-01-01"), ("59", "14", "date 1900-02-28"), ("61", "14", "date 1900-03-01"),
        ("2958465", "14", "date 9999-12-31"), ("2.5569E4", "14", "date 1970-01-01"),
        // No days.
        ("60", "14", "number 60"), ("0.5", "20", "date 0.5"), ("0", "14", "number 0"), ("-1", "14", "number -1"),
        ("2958466", "14", "number 2958466"), ("1E300", "14", "roundedNumber 1e300"), ("1.5", "46", "date 1.5"),
        // Codes.
        ("7687", "00000", "number 07687"), ("107687", "00000", "number 107687"), ("-7", "000", "number -7"),
        ("7.5", "000", "number 7.5"), ("0", "000", "number 000"), ("912345678", "\"0\"#", "number 0912345678"),
        ("100", "00000", "number 00100"),
    ])
    func numbersAreWhatTheirFormatsSay(_ number: String, _ format: String, _ cell: String) throws {
        #expect(try Self.cell(number, format) == cell)
    }

    @Test func oldMacsCountDaysFrom1904() throws {
        let properties = #"<workbookPr date1904="1"/>"#
        for (number, cell) in [("0", "date 1904-01-01"), ("43538", "date 2023-03-15"), ("2957003", "date 9999-12-31")] {
            #expect(try Self.cell(number, "14", properties: properties) == cell)
        }
        #expect(try Self.cell("2957004", "14", properties: properties) == "number 2957004")
    }

    @Test func timesAsTextsAreTimes() {
        func time(_ text: String) -> String? {
            var bytes: [UInt8] = []
            guard let time = SheetTime.milliseconds(ofText: Array(text.utf8)[...]) else { return nil }
            SheetTime.write(time, showsTime: false, to: &bytes)
            return String(decoding: bytes, as: UTF8.self)
        }
        #expect(time("2026-03-31") == "2026-03-31")
        #expect(time("1899-12-31T00:00:00.000Z") == "1899-12-31")
        #expect(time("2026-03-31T08:30") == "2026-03-31T08:30:00")
        #expect(time("2026-03-31T23:59:59.9999999") == "2026-04-01")
        #expect(time("2026-03-31T08:29:59.99999979045242400") == "2026-03-31T08:30:00")
        #expect(time("2026-03-31T08:30:00.1234") == "2026-03-31T08:30:00.123")
        for text in ["2026-02-29", "2026-03-31T24:00:00", "2026-03-31T08:30:00+07:00", "08:30:00", "2026-3-1", ""] {
            #expect(time(text) == nil, "\(text)")
        }
    }

    /// Against Swift's own reading and writing of numbers.
    @Test func randomNumbersAreRoundedTo15Digits() throws {
        let seed = TestSeed.value
        var random = SeededRandom(seed: seed)
        for _ in 0..<20_000 {
            let digits = UInt64.random(in: 1..<1_000_000_000_000_000, using: &random)
            let power = Int.random(in: -30...20, using: &random)
            let text = "\(digits)e\(power)"
            let value = try #require(Double(text))
            var bytes: [UInt8] = []
            try #require(SheetNumber(Array("\(value)".utf8)[...])).rounded().write(to: &bytes)
            #expect(Double(String(decoding: bytes, as: UTF8.self)) == value, "\(text), seed \(seed)")
        }
    }
}
