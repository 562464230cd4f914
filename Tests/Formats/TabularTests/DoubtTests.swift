import Core
import Testing

@testable import Inference
@testable import Tabular

/// What only the values of a file show is rejected if it is certain, and otherwise said.
@Suite struct DoubtTests {
    private func file(_ text: String) -> InputFile { InputFile(Array(text.utf8), name: "f") }

    private func surveyed(_ text: String) throws -> SurveyedFile {
        try SurveyedFile(file(text), names: SampleFileTests.names)
    }

    /// `!` and the line of each row that is rejected, then `?` and the line of each record that is doubted.
    private func oddRows(_ text: String) throws -> String {
        let read = try SampleFileTests.read(file(text))
        let doubted = read.assumed.split(separator: ", ").filter { $0.hasSuffix("a total or a heading") }
        return (read.rejects.map { "!\($0.line)" } + doubted.map { "?\($0.split(separator: " ")[1])" })
            .joined(separator: " ")
    }

    @Test(arguments: [
        ("1;A1;An;5\n2;A2;Hà;7\n;Tổng số tiền;;12\n", "!4"), ("1;A1;An;5\n2;A2;Hà;7\n;TC;;12\n", "!4"),
        (";Toàn xã;;2.300.000\n1;A1;An;1.500.000\n2;A2;Hà;800.000\n", "!2"),
        ("I;Thôn Đông;;12\n1;A1;An;5\n2;A2;Hà;7\nII;Thôn Tây;;1\n3;A3;Lê;1\n", "!2 !5"),
        ("1;A1;An;5\n;Chuyển sang trang sau;;5\n2;A2;Hà;7\n", "!3"),
        ("1;An Lạc;An;5\n2;Hòa Phú;Hà;7\n;Toàn huyện;;12\n", "!4"),
        (";A1;An;5\n;A2;Hà;7\n;T.Cộng;;12\n", "!4"), (";A1;An;5\n;A2;Hà;7\n;Danh sách có 02 hộ./.;;\n", "!4"),
        (";Thôn Đông;;\n;A1;An;5\n;A2;Hà;7\n;Thôn Tây;;\n;A3;Lê;1\n", "!2 !5"),
        // These may be records.
        (";A1;An;5\n;A2;Hà;7\n;KHAC;Lê;12\n", "?4"), (";A1;An;5\n;A2;Hà;7\n;KHAC;;7\n", "?4"),
        ("1;A1;An;5\n2;A2;Hà;7\n3;KHAC;;12\n", "?4"), (";Bắc;a;5\n;Nam;b;7\n;Tây;c;1\n;Cả tỉnh;d;13\n", "?5"),
        // These are.
        ("1;A1;An;5\n2;A2;Hà;5\n;A3;;10\n", ""), ("1;A1;An;5\n2;A2;Hà;7\n;Chợ Mới;Lê;7\n", ""),
        (";An Lạc;An;5\n;Hòa Phú;Hà;7\n;Chợ Mới;;\n", ""),
    ])
    func totalsAndHeadingsAreToldByTheirValues(_ rows: String, _ expected: String) throws {
        #expect(try oddRows("STT;Mã số;Ghi chú;Vốn\n" + rows) == expected)
    }

    @Test func whatMayBeAnExportLosesNoRecord() throws {
        #expect(try oddRows("ma_so,ghi_chu,lao_dong\nA1,An,5\nA2,Hà,7\nTC,,12\n") == "?4")
        #expect(try oddRows("ma_so,ghi_chu,hoat_dong\nA1,An,true\nA2,Hà,true\nChợ Mới,,\n") == "")
    }

    @Test(arguments: [
        (
            "Mã số;san_luong;dien_tich\nA;1.250;2.34\n",
            "semicolons, the decimal point of other columns for san_luong in line 2 (or --decimal san_luong=comma)"
        ),
        (
            "Mã số;san_luong;dien_tich\nA;1.250;2,34\n",
            "the decimal comma of other columns for san_luong in line 2 (or --decimal san_luong=point), decimal comma"
        ),
        (
            "ma_so,ngay_cap,cap_nhat\nA,03/04/1980,12/31/2026 08:00\n",
            "the date order of other columns for ngay_cap in line 2 (or --dates ngay_cap=dmy)"
        ),
        ("ma_so,ten,von\nA1,An,5\nA2,Hà\nA3,Lê\n", "missing cells of lines that are too short (first in line 3)"),
        ("DANH SÁCH\n,Đơn vị tính: nghìn đồng\nma_so,von\nA,500\n", "numbers not multiplied by the unit in line 2"),
        ("(Triệu đồng)\nma_so,von\nA,500\n", "numbers not multiplied by the unit in line 1"),
        (#"{"ma_so":"A","lao_dong":500.000}"#, "like 500.000 as 500 in column \"lao_dong\" (first in line 1)"),
    ])
    func aDoubtIsSaidWithItsLine(_ text: String, _ expected: String) throws {
        let read = try SampleFileTests.read(file(text))
        #expect(read.assumed.contains(expected) && read.rejects.isEmpty, "\(read.assumed)")
    }

    @Test(arguments: [
        "Đơn vị: Công ty Đông Á,ĐVT: đồng\nma_so,von\nA,500\n", #"{"ma_so":"A","lao_dong":500.0,"san_luong":1.250}"#,
        "ma_so,ten,ghi_chu\nA1,An,\"a, b\nc\"\n", #"{"total":1,"page":1,"data":[{"ma_so":"A"}],"next":null}"#,
    ])
    func nothingIsSaidOfAnOrdinaryFile(_ text: String) throws {
        #expect(try surveyed(text).assumptions.filter { !$0.commandLine.hasPrefix("the header above") }.isEmpty)
        #expect(try surveyed(text).records(requiresAll: false).omission == nil)
    }

    @Test(arguments: [(1954, true), (29_000, false)]) func aYearInACellForDatesIsSaid(_ day: Int, _ isSaid: Bool) throws
    {
        func text(_ text: String) -> String { #"<c t="inlineStr"><is><t>\#(text)</t></is></c>"# }
        let rows = "<row>\(text("ma_so"))\(text("ngay_cap"))</row><row>\(text("A"))<c s=\"1\"><v>\(day)</v></c></row>"
        let workbook = try HandmadeWorkbook(rows, formats: ["General", "dd/mm/yyyy"]).container()
        #expect(try SampleFileTests.read(InputFile(workbook, name: "f.xlsx")).assumed.contains("1905") == isSaid)
    }

    @Test(arguments: [
        "ma_so,ten,ghi_chu\nA1,An,\"ống 5\nA2,Hà,x\nA3,Lê,ống 6\"\n", "ten,ma_so\n\"An,A1\r\nHà,A2\r\nLê\",A3\r\n",
    ])
    func linesBetweenStrayQuotationMarksKeepTheirRecordsFromAMirror(_ text: String) throws {
        let file = try surveyed(text)
        #expect(["A1", "A2", "A3"].allSatisfy { file.keys.contains(Array($0.utf8)) })
        #expect(file.assumptions.last?.commandLine.hasSuffix("as one quoted cell (first in line 2)") == true)
    }

    @Test func linesBetweenStrayQuotationMarksAreNoKey() throws {
        #expect(try oddRows("Mã số,ten\nA1,a\n\"A2,a\nA3,b\nA4\",b\nA5,c\n") == "!3")
    }

    @Test func aKeyThatMayBeStoredWithItsLineBreakIsReportedAndKeptFromAMirror() throws {
        let file = try surveyed("ma_so,ten\nA1,An\n\"A\n2\",Hà\n")
        for key in ["A 2", "A\n2"] { #expect(file.keys.contains(Array(key.utf8))) }
        #expect(file.shortenedLine == 3)
    }

    @Test(arguments: [
        #"{"total":200,"page":1,"data":[{"ma_so":"A"}]}"#, #"{"data":[{"ma_so":"A"}],"meta":{"total_pages":2}}"#,
        #"{"data":[{"ma_so":"A"}],"next":"?page=2"}"#, #"{"hasMore":true,"data":[{"ma_so":"A"}]}"#,
    ])
    func onePageIsNotMirrored(_ text: String) throws {
        #expect(try surveyed(text).records(requiresAll: false).omission != nil)
        #expect(try SampleFileTests.read(file(text)).assumed.hasPrefix("what may be one page"))
    }

    @Test func theAdviceForTwoListsSideBySideWorks() throws {
        let text = "DANH SÁCH\nMã số,ten,,Mã số,ten\nA1,An,,A3,Lê\n"
        let refusal = #expect(throws: FileRefusal.self) { try surveyed(text) }
        #expect(refusal?.remedy?.commandLine.contains("; --columns ma_so,ten,,, --header 2 reads") == true)
        var hints = ReadingHints()
        (hints.columns, hints.header) = (["ma_so", "ten", "", "", ""], 2)
        #expect(try SampleFileTests.read(file(text), hints).records.map(\.key) == [Array("A1".utf8)])
    }
}
