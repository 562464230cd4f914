import Localization
import Records
import Tabular
import TestSupport
import Testing

@testable import Reports

@Suite struct ReportFormTests {
    private let english = Localization(.english), vietnamese = Localization(.vietnamese)
    /// 2026-12-31T18:00:00Z, which is in 2027 in Vietnam.
    private static let time: Int64 = 1_798_740_000_000

    private func report(_ sections: ReportSection...) -> ReportDocument {
        ReportDocument(title: "Quality of data", time: Self.time, logIndex: 12_480, sections: sections)
    }

    private func counts(_ numbers: Int64...) -> ReportSection {
        ReportSection(
            title: "Datasets", columns: ["dataset", ReportColumn("records", hasBars: true)],
            rows: numbers.map { [.text("d"), .count($0)] }, total: [.message(.word("total")), .count(1_000_000)])
    }

    @Test func titleTimeAndIndexAreInTheReadersLanguage() {
        #expect(report().stamp(in: english) == "As of 2027-01-01 01:00:00 (UTC+7), log index 12,480")
        #expect(report().stamp(in: vietnamese) == "Số liệu lúc 01/01/2027 01:00:00 (UTC+7), vị trí nhật ký 12.480")
        let page = report(counts(1_234)).page(in: vietnamese).text
        for part in [#"<html lang="vi">"#, "<h1>Báo cáo chất lượng dữ liệu</h1>", ">Tập dữ liệu</th>", ">1.234<"] {
            #expect(page.contains(part), "\(part)")
        }
    }

    @Test(arguments: ["=1+2", "<script>alert(1)</script>", "\"><img src=x>", "dataset", "1,234", "_x000A_ & '"])
    func markupOrAFormulaInANameStaysText(_ text: String) throws {
        let section = ReportSection(
            title: .verbatim("A " + text), notes: ["Faults in \(text) (\("d"))"], columns: [.named(text)],
            groups: [.init(title: .verbatim("B " + text), rows: [[.text(text)], [.link(text, to: text)]])])
        let page = report(section).page(in: vietnamese).text
        let escaped: HTML = "\(text)"
        #expect(!page.contains("<script") && !page.contains("<img") && page.contains(">\(escaped.text)</td>"))
        #expect(page.contains("<p>Lỗi dữ liệu trong \(escaped.text) (d)</p>"))
        let workbook = try WorkbookReader(try report(section).workbook(in: vietnamese))
        let cells = workbook.sheets[0].rows.suffix(4).map { $0[0] }
        #expect(cells == [.text(text), .text("B " + text), .text(text), .text(text)])
        #expect(!workbook.parts.values.contains { String(decoding: $0, as: UTF8.self).contains("<f>") })
    }

    @Test func cellsOfAWorkbookAreTyped() throws {
        let row: [ReportCell] = [.text("007"), .count(1_234), .share(1, of: 8), .day(at: Self.time), .time(Self.time)]
        let section = ReportSection(title: "Fields", columns: row.map { _ in "field" }, rows: [row])
        let last = try WorkbookReader(try report(section).workbook(in: english)).sheets[0].rows.last
        #expect(last?[0] == .text("007") && last?[2] == .number("0.125", format: "0.0%"))
        guard case .number("1234", _)? = last?[1] else { return #expect(Bool(false), "\(String(describing: last))") }
        #expect(last?[3] == .number("46388", format: "dd/mm/yyyy"))
        #expect(last?[4] == .number("46388.04166666667", format: "dd/mm/yyyy hh:mm:ss"))
    }

    @Test func aWideTableTurnsThePageAndEachPageHasTheHead() throws {
        let cells = (0..<9).map { _ in ReportCell.text("ho-kinh-doanh-ca-the") }
        let wide = ReportSection(title: "Fields", columns: cells.map { _ in "field" }, rows: [cells])
        #expect(report(counts(1)).page(in: english).text.contains("size: A4 portrait"))
        #expect(report(counts(1), wide).page(in: english).text.contains("size: A4 landscape"))
        let parts = try WorkbookReader(try report(counts(1), wide).workbook(in: english)).parts
            .mapValues { String(decoding: $0, as: UTF8.self) }
        for (sheet, side) in [(1, "portrait"), (2, "landscape")] {
            let setup = #"<pageSetup paperSize="9" orientation="\#(side)" fitToWidth="1" fitToHeight="0"/>"#
            #expect(parts["xl/worksheets/sheet\(sheet).xml"]?.contains(setup) == true)
        }
        #expect(parts["xl/workbook.xml"]?.contains(#"localSheetId="1">'Fields'!$4:$4<"#) == true)
    }

    @Test func aRowIsAsHighAsItsLongestTextNeeds() throws {
        let texts = [
            "one line", "a\nb\nc", String(repeating: "word ", count: 40), String(repeating: "a", count: 9_000),
        ]
        let section = ReportSection(title: "Fields", columns: ["field"], rows: texts.map { [.text($0)] })
        let sheet = try WorkbookReader(try report(section).workbook(in: english)).parts["xl/worksheets/sheet1.xml"]
        let heights = String(decoding: sheet ?? [], as: UTF8.self).matches(of: /" ht="(\d+)"/).map { String($0.1) }
        #expect(heights.suffix(4) == ["17", "47", "47", "409"])
    }

    @Test func barsAreInProportionAndLeaveOutZeroAndTheTotal() {
        let content = report(counts(200, 50, 0)).content(in: english).text
        #expect(content.matches(of: /<rect width="(\d+)"/).map { String($0.1) } == ["1000", "250"])
        #expect(!content.contains("style"))
    }

    @Test func sheetsGetNamesThatExcelTakes() throws {
        let titles =
            ["a/b: 'c' <&>", "A B C", "[]", "History"] + Array(repeating: String(repeating: "ư", count: 40), count: 2)
        var document = report()
        document.sections = titles.map { ReportSection(title: .verbatim($0)) }
        let long = [String(repeating: "ư", count: 31), String(repeating: "ư", count: 25) + " 2"]
        let names = try WorkbookReader(try document.workbook(in: english)).sheets.map(\.name)
        #expect(names == ["a b c", "A B C 2", "2", "History 2"] + long)
        #expect(try WorkbookReader(try report().workbook(in: english)).sheets.count == 1)
    }

    @Test func aTextThatNoCellHoldsIsRefusedAndNotCut() throws {
        func document(_ count: Int) -> ReportDocument {
            let text = String(repeating: "a", count: count)
            return report(ReportSection(title: "Fields", columns: ["field"], rows: [[.text(text)]]))
        }
        _ = try document(WorkbookLimits.cellCharacters).workbook(in: english)
        #expect(throws: RecordWriterError.self) {
            try document(WorkbookLimits.cellCharacters + 1).workbook(in: english)
        }
    }

    @Test func aShareIsZeroOnlyForNoneAndWholeOnlyForAll() {
        let shares = [0, 1, 500_000, 999_999, 1_000_000].map {
            ReportCell.share($0, of: 1_000_000).text(in: vietnamese)
        }
        #expect(shares == ["0,0%", "0,1%", "50,0%", "99,9%", "100,0%"])
        #expect(ReportCell.share(0, of: 0) == .empty)
    }
}
