import AdminWire
import Core
import Localization
import Records
import TestSupport
import Testing

@testable import Reports

/// The reports that are made of a node's answers.
@Suite struct FigureReportTests {
    /// The three reports with every kind of row, and this as each text of a user.
    private func reports(saying text: String, in language: Language, isPublished: Bool) -> [ReportDocument] {
        var (due, annex, sharing) = (DueList(), Annex(), SharingStatistics())
        for (place, kind) in (Duty.Kind.allCases + [.renewal]).enumerated() {
            var duty = Duty()
            (duty.kind, duty.agencyName, duty.datasetName, duty.dataset, duty.contact) = (kind, text, text, "d", text)
            (duty.day, duty.isOverdue, duty.isChangeUnknown) = (place > 0 ? "2026-11-30" : nil, place == 0, place == 5)
            due.duties.append(duty)
        }
        for (place, frequency) in AboutDataset.Frequency.allCases.enumerated() {
            var entry = Annex.Entry()
            (entry.code, entry.name, entry.description, entry.source) = ("d\(place)", text, text, text)
            (entry.frequency, entry.reach) = (frequency.rawValue, Annex.Reach.allCases[place % 3])
            if place > 0 { (entry.owner, entry.ownerName) = ("a", text) }
            entry.fields = [Annex.Field(name: "f", title: text, reach: entry.reach)]
            annex.datasets.append(entry)
        }
        var (named, everybody, open) = (
            SharingStatistics.Party(), SharingStatistics.Party(), SharingStatistics.OpenDataset()
        )
        (named.agency, named.name, named.datasets, named.reads.requests) = ("a", text, 2, 1_200)
        (everybody.isPublic, everybody.reads.requests, open.name) = (true, 34, text)
        (sharing.owners, sharing.consumers) = ([named], [named, SharingStatistics.Party(), everybody])
        (sharing.month, sharing.openDatasets, sharing.isClosed, due.hasRules) = (
            "2026-11", [open], isPublished, isPublished
        )
        if !isPublished { (annex.index, sharing.index) = (7, 7) }
        return [ReportDocument(due), ReportDocument(annex, in: language), ReportDocument(sharing, in: language)]
    }

    @Test(arguments: ["<script>alert(1)</script>", "=1+2", "overdue"])
    func markupAndFormulasInNamesStayText(_ text: String) throws {
        let vietnamese = Localization(.vietnamese)
        let escaped: HTML = ">\(text)</td>"
        for report in reports(saying: text, in: .vietnamese, isPublished: false) {
            let page = report.page(in: vietnamese).text
            #expect(!page.contains("<script") && page.contains(escaped.text))
            let workbook = try WorkbookReader(try report.workbook(in: vietnamese))
            #expect(workbook.sheets[0].rows.contains { $0.values.contains(.text(text)) })
            #expect(!workbook.parts.values.contains { String(decoding: $0, as: UTF8.self).contains("<f>") })
        }
    }

    @Test(arguments: [false, true]) func everyWordHasItsVietnamese(_ isPublished: Bool) throws {
        let folder = try TemporaryFolder(prefix: "kho-words")
        defer { folder.remove() }
        let vietnamese = Localization(.vietnamese, untranslated: folder.path + "/missing")
        let pages = reports(saying: "x", in: .vietnamese, isPublished: isPublished).map { $0.page(in: vietnamese).text }
        #expect((try? FileAccess.text(folder.path + "/missing")) == nil)
        #expect(pages[0].contains("30/11/2026"))
        #expect(pages[2].contains("Thống kê chia sẻ dữ liệu tháng 11/2026"))
    }

    @Test func whatAReportLacksIsInItsFileAndOnEachSheet() throws {
        let vietnamese = Localization(.vietnamese)
        let whole = reports(saying: "x", in: .vietnamese, isPublished: false)[2]
        #expect(whole.lacking(Completeness()).page(in: vietnamese).text == whole.page(in: vietnamese).text)
        let report = whole.lacking(Completeness([.verbatim("q1?")])).lacking(Completeness([.verbatim("q1?")]))
        let title = "Thống kê chia sẻ dữ liệu tháng 11/2026 (chưa đầy đủ)"
        #expect(["<h1>\(title)</h1>", "<p>q1?</p>"].allSatisfy(report.page(in: vietnamese).text.contains))
        let sheets = try WorkbookReader(try report.workbook(in: vietnamese)).sheets
        #expect(sheets.count == 4 && sheets.allSatisfy { $0.rows[0].values.contains(.text(title)) })
        #expect(sheets[0].rows.contains { $0.values.contains(.text("q1?")) })
    }

    @Test(arguments: [false, true]) func onlyThePublishedFormsAreForThePublic(_ isPublished: Bool) {
        let english = Localization(.english)
        let made = reports(saying: "x", in: .english, isPublished: isPublished)
        #expect(made[2].page(in: english).text.contains("Not for publication") != isPublished)
        // Their time is rounded, so they give the day alone.
        for report in made[1...] { #expect((report.stamp(in: english) == "State on 1970-01-01") == isPublished) }
    }

    @Test func statisticsBeginWithTheirFiguresAndEndWithTheirMethod() throws {
        let english = Localization(.english)
        let report = reports(saying: "x", in: .english, isPublished: true)[2]
        let page = report.content(in: english).text
        let marks = ["<li>Number of datasets <b>2</b>", "<li>Requests <b>1,200</b>", "By owner", "Twelve", "SHA-256"]
        let offsets = try marks.map { try #require(page.firstRange(of: $0), "\($0)").lowerBound }
        #expect(offsets == offsets.sorted() && !page[..<offsets[2]].contains("<p>"))
        let sheets = try WorkbookReader(try report.workbook(in: english)).sheets
        #expect(sheets[0].rows.contains { $0.values.contains(.text("Only open and listed datasets are counted.")) })
    }

    @Test(arguments: [([0, 5, 0, 0] as [Int64], 3), ([0, 0, 0, 0], 1), ([1, 0, 0, 0], 4)])
    func theMonthsBeginWithTheFirstRead(_ requests: [Int64], _ rows: Int) {
        var figures = SharingStatistics()
        for (place, count) in requests.enumerated() {
            var month = SharingStatistics.Month()
            (month.month, month.reads.requests) = ("2026-0\(place + 1)", count)
            figures.months.append(month)
        }
        figures.month = "2026-04"
        #expect(ReportDocument(figures, in: .english).sections[3].groups[0].rows.count == rows)
    }

    @Test func thePublishedFormsHaveNoColumnsForWhatTheyLack() {
        let english = Localization(.english)
        let made = reports(saying: "x", in: .english, isPublished: true)
        #expect(made[1].sections[1].columns.map { $0.title(in: english) } == ["No.", "Dataset", "Open data"])
        #expect(made[1].sections[0].groups.map(\.title) == ["x", "Another agency"])
        let consumers = made[2].sections[1]
        #expect(!consumers.columns.contains { $0.title(in: english) == "Records" })
        #expect(consumers.total?.prefix(4).map { $0.text(in: english) } == ["total", "", "0", "1,234"])
    }
}
