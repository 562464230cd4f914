import Records
import Testing

@testable import Localization
@testable import Tabular

/// A value changes its form only when that is certain, and what a file has lost is named.
@Suite struct ValueFormTests {
    /// Reads a column beside a key.
    private func run(_ title: String, _ cells: [String], _ target: FileRun.Target = .inferred) throws -> FileRun {
        let run = try FileRun("ma\t\(title)\n" + cells.enumerated().map { "K\($0)\t\($1)\n" }.joined(), target)
        let sentences: [String] = run.messages.filter { $0 != "tabs" && $0 != "decimal comma" }
        #expect(sentences.filter { Vietnamese.sentences.translation(of: $0) == nil } == [])
        return run
    }

    private func records(_ values: [String]) -> String {
        values.enumerated().map { $1 == "!" ? $1 : "K\($0) \($1)" }.joined(separator: "; ")
    }

    @Test(arguments: [
        ("Lô", ["Đ1", "Đ2", "Đ12"]), ("v", ["đ1", "đ2"]), ("v", ["Đ 100", "Đ1000"]), ("v", ["Đồng 1", "Đồng 2"]),
        ("Số nhà", ["12", "12Đ", "14"]), ("v", ["12", "12đ"]), ("v", ["99", "100Đ"]), ("v", ["7", "12 Đ"]),
        ("v", ["12,13", "7", "9,10"]), ("v", ["1,2", "3,4"]), ("v", ["4711,0111", "5610,4722"]),
        ("Số thửa", ["120,7", "3,15"]), ("v", ["120,121,122", "7"]), ("v", ["192.168.100.101", "10.100.200.150"]),
        ("v", ["912.345.678", "983.111.222"]), ("Điều", ["1", "1.1"]), ("v", ["2E-101", "3E-102"]),
        ("v", ["5610-10-11", "4711-01-02"]), ("v", ["T", "N"]), ("v", ["0x1F", "0x20"]), ("v", ["15-MAR-45"]),
        ("Ngày sinh", ["15-Mar-28"]), ("Hết hạn", ["31-DEC-65 12.00.00 AM"]),
    ])
    func codesStayTexts(_ title: String, _ cells: [String]) throws {
        let run = try run(title, cells)
        #expect(run.kinds == [.string])
        #expect(run.values == records(cells))
    }

    @Test(arguments: [
        ("v", ["15.000đ", "750đ", "0Đ"], ["15000", "750", "0"]), ("Phí", ["500đ", "75đ"], ["500", "75"]),
        ("v", ["đ 1.500.000", "₫5"], ["1500000", "5"]), ("Diện tích thửa", ["12,13", "14,15"], ["12.13", "14.15"]),
        ("v", ["12,13", "14,05"], ["12.13", "14.05"]), ("v", ["12,5", "7,25"], ["12.5", "7.25"]),
        ("v", ["1.250.375", "912.345.678"], ["1250375", "912345678"]), ("v", ["1.200.100.000"], ["1200100000"]),
        ("v", ["t", "f"], ["true", "false"]), ("v", ["Y", "N"], ["true", "false"]),
    ])
    func amountsAndTruthsAreStillRecognised(_ title: String, _ cells: [String], _ values: [String]) throws {
        #expect(try run(title, cells).values == records(values))
    }

    @Test func theAdviceForAFileWithoutAHeaderGuessesNoOrder() throws {
        let file: InputFile = InputFile(Array("A,Huế,An\n".utf8), name: "f")
        #expect(try FileRun(file, .dataset(), []).says("--columns COLUMN,COLUMN gives"))
        #expect(try FileRun(file, .dataset(), [("columns", "COLUMN,COLUMN")]).says("has no field of this name"))
    }

    @Test func anImportDropsNoLetterUnnoticed() throws {
        let run = try run("so", ["Đ1", "12Đ", "12đ"], .dataset())
        #expect(run.values == records(["!", "!", "12"]))
        #expect(run.says("the letter đ as the currency symbol in column \"so\" (first in line 4)"))
    }

    @Test(arguments: [
        // PostgreSQL
        ("luc", "2026-12-31 15:00:00.123456+07", "2026-12-31T08:00:00.123Z"),
        ("luc", "1905-12-31 15:06:30+07:06:30", "1905-12-31T08:00:00Z"),
        ("luc", "12/31/2026 15:00:00 ICT", "2026-12-31T08:00:00Z"),
        ("bam", #"\xdeadbeef"#, "deadbeef"), ("bam", #"\\x00ff"#, "00ff"), ("bam", #""\x00ff""#, "00ff"),
        ("bam", #"\x"#, ""),
        // MySQL and SQLite
        ("luc", "2026-12-31 15:00:00", "2026-12-31T08:00:00Z"),
        ("luc", "2026-12-31 15:00:00.123456", "2026-12-31T08:00:00.123Z"),
        // SQL Server
        ("luc", "2026-12-31 15:00:00.1234567 +07:00", "2026-12-31T08:00:00.123Z"),
        ("luc", "Dec  3 2026  3:00PM", "2026-12-03T08:00:00Z"),
        ("luc", "31 Dec 2026 15:00:00:123", "2026-12-31T08:00:00.123Z"), ("ngay", "Dec 03, 2026", "2026-12-03"),
        // Oracle
        ("ngay", "03-DEC-2026", "2026-12-03"), ("ngay", "03-Dec-1945", "1945-12-03"),
        ("luc", "31-DEC-26 03.00.00.123456000 PM", "2026-12-31T08:00:00.123Z"),
        ("luc", "31-DEC-26 03.00.00.000000 AM -05:00", "2026-12-31T08:00:00Z"),
        ("luc", "31-DEC-2026 15.00.00,000000 ASIA/HO_CHI_MINH", "2026-12-31T08:00:00Z"),
    ])
    func valuesOfDatabasesAreTaken(_ field: String, _ cell: String, _ value: String) throws {
        for target in [FileRun.Target.inferred, .dataset()] {
            let run = try run(field, [cell], target)
            #expect(run.values == records([value]))
            #expect(run.says("below a millisecond") == cell.contains("1234"))
            #expect(run.says("1930 to 2029") == cell.contains("DEC-26"))
        }
    }

    @Test(arguments: [
        ("luc", "31-DEC-1970 15.00.00 ASIA/SAIGON"), ("luc", "31-DEC-2026 15.00.00 EUROPE/PARIS"),
        ("luc", "31/12/2026 15.30"), ("ngay", "31-FEB-2026"), ("ngay", "15-MAR-45"), ("ngay", "1980-00-00"),
        ("bam", #"\xabc"#), ("ngay", "15-MAR-28"),
    ])
    func unclearValuesAreRejected(_ field: String, _ cell: String) throws {
        #expect(try run(field, [cell], .dataset()).values == "!")
    }

    @Test(arguments: [
        ("so", ["5", ".."], ["5", "_"]), ("ten", ["..", "An"], ["..", "An"]),
        ("ngay", ["0000-00-00", "2026-12-31"], ["_", "2026-12-31"]),
        ("luc", ["2026-12-31 15:00:00", "0000-00-00 00:00:00"], ["2026-12-31T08:00:00Z", "_"]),
    ])
    func marksForNoValueAreNullOutsideTexts(_ field: String, _ cells: [String], _ values: [String]) throws {
        #expect(try run(field, cells).values == records(values))
        #expect(try run(field, cells, .dataset()).values == records(values))
    }

    /// The last part is the recommended length: 0 if the loss is named without an option, nil if nothing is said.
    @Test(
        arguments: [
            ("Số CCCD", ["24000000001", "1080000002"], 12), ("soCMND", ["12000002", "024000000001"], 9),
            ("CMND/CCCD", ["120000002", "24000000001"], 0), ("CMND/CCCD", ["120000002", "024000000001"], nil),
            ("v", ["120000002", "024000000001"], nil), ("v", ["2400000003", "0100000001001"], nil),
            ("v", ["24080000001", "24190000002", "79200000003"], 12), ("v", ["01", "99", "100"], nil),
            ("MST", ["100000001", "2400000003001"], 10), ("MST", ["2400000003", "100000001001"], 0),
            ("Điện thoại", ["912345678", "02043854321"], 10), ("Điện thoại", ["912345678", "19001234"], 0),
            ("v", ["7687", "07210"], 5), ("v", ["024", "219", "07210"], nil),
        ] as [(String, [String], Int?)])
    func paddingIsRecommendedOnlyIfItChangesNoSoundCode(_ title: String, _ cells: [String], _ digits: Int?) throws {
        let run = try run(title, cells)
        let advised: [Int] = run.messages.compactMap { $0.firstMatch(of: #/--digits \w+=(\d+)/#).flatMap { Int($0.1) } }
        #expect(run.values == records(cells))
        #expect((run.says("leading zeros") ? advised.first ?? 0 : nil) == digits)
        #expect(Set(advised).count <= 1)
    }

    @Test func anImportNamesLostAndAddedZeros() throws {
        #expect(try run("cccd", ["24000000001"], .dataset()).says("this code is too short"))
        let padded = try FileRun("ma,cccd\nA,24000000001\nB,120000002\n", .dataset(), [("digits", "cccd=12")])
        #expect(padded.says("zeros added to codes that look complete in column \"cccd\" (first in line 3)"))
        #expect(try FileRun("cmnd,ten\n120000002,An\n", .dataset(key: "cmnd", digits: 12)).values == "120000002 An")
    }

    @Test(
        arguments: [
            ("old-and-new-numbers.csv", "H2 120000002 Trần Thị Mẫu 0100000001001", nil),
            ("citizen-numbers-all-without-zero.xlsx", "24000000001", "--digits so_cccd=12"),
            ("plot-numbers-with-commas.csv", "A1 12,13 4711,4722; A2 14,15 4711;", "may be codes"),
            ("two-dots-for-no-value.csv", "Xã An Lạc 86; Xã Bình An _;", "--null"),
            ("question-marks-in-windows-1252.csv", "refused", "question marks"),
        ] as [(String, String, String?)])
    func filesOfOffices(_ name: String, _ values: String, _ message: String?) throws {
        let run = try FileRun(SampleFileTests.file(name), .inferred)
        #expect(run.values.contains(values))
        #expect(run.says(message ?? "--digits") == (message != nil))
    }

    @Test(arguments: [nil, "windows-1252", "windows-1258"])
    func noEncodingHidesLostLetters(_ encoding: String?) throws {
        let file = try SampleFileTests.file("question-marks-in-windows-1252.csv")
        let run = try FileRun(file, .dataset(key: "ma_so"), encoding.map { [("encoding", $0)] } ?? [])
        #expect(run.values == "refused")
        #expect(run.says("question marks"))
        #expect(!run.says("--encoding"))
    }

    @Test func lostLettersThatAreImportedAreNamed() throws {
        #expect(try FileRun("ma,ten\nA,B?c Giang\n", .dataset(), [("encoding", "utf-8")]).says("lost letters"))
        #expect(try run("ten", ["B\u{FFFD}c Giang"], .dataset()).says("lost letters"))
        #expect(try run("Tên", ["\"B?c Giang\""]).says("lost letters"))
        #expect(try run("Di?n tích", ["5"]).says("lost letters"))
        #expect(try !run("ten", ["Ai?"]).says("lost letters"))
    }

    @Test(arguments: [Array("T¹p hãa Hång V©n".utf8), EncodingSamples.windows1258("Hồng Vân")])
    func noEncodingIsRecommendedForAMixedFile(_ cell: [UInt8]) throws {
        let run = try FileRun(InputFile(Array("ma,ten\nA,Hà Nội\nB,Hòa\nC,".utf8) + cell, name: "f"), .dataset())
        #expect(run.says("mixes encodings"))
    }

    @Test func anEncodingDoesNotEndTheCheckOfAWorkbook() throws {
        let file = InputFile(try Advice.workbook(["S": "ma,ten\nA,T¹p hãa Hång V©n"]), name: "f")
        #expect(try FileRun(file, .dataset(), [("encoding", "tcvn3")]).values == "refused")
    }
}
