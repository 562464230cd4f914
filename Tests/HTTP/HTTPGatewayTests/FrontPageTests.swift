import AdminWire
import Core
import Localization
import Records
import Reports
import Testing

@testable import HTTPGateway

/// What the public front page says of the whole catalogue.
@Suite struct FrontPageTests {
    private let pages: OpenDataPages = OpenDataPages(url: "https://data.example.vn", site: Site())

    /// Sixty datasets of two agencies, each renewed a day after the one before. Every other has a private field.
    private let catalogue: OpenCatalogue = OpenCatalogue(
        (0..<60).map { (number: Int32) -> PublishedDataset in
            var dataset = OpenDataExamples.units
            let day = LocalDay(rawValue: 20_000 + number)
            dataset.code = "d\(number)"
            dataset.publisher = Publisher(code: "so-\(number / 30)", name: "Sở \(number / 30)")
            dataset.figures = number % 2 == 0 ? .init(records: 1_000, digest: 0, changedAt: day.start + 1) : nil
            dataset.confirmedOn = number % 2 == 0 ? nil : day
            return dataset
        })

    private func part(_ style: String, of page: HTML) -> SeenPage {
        SeenPage(SeenPage.pieces(of: page.text, from: "<ul class=\"\(style)\">", to: "</ul>").joined())
    }

    private func totals(of datasets: [PublishedDataset]) -> [String] {
        SeenPage.pieces(
            of: part("totals", of: pages.list(OpenCatalogue(datasets), in: .english)).html, from: "<b>", to: "</b>")
    }

    @Test func theTotalsCountOnlyRecordsThatThePublicIsToldOf() {
        #expect(totals(of: catalogue.datasets) == ["60", "2", "at least 30,000"])
        #expect(totals(of: [OpenDataExamples.units]) == ["1", "1", "28,444"])
        #expect(totals(of: [OpenDataExamples.hostile]) == ["1", "1"])
        #expect(totals(of: []).isEmpty)
    }

    @Test func theNewestChangesAndConfirmationsComeFirst() {
        let renewed = part("renewed", of: pages.list(catalogue, in: .vietnamese))
        #expect(renewed.links.map(\.target) == (55...59).reversed().map { "/datasets/d\($0)" })
        #expect(renewed.text.hasPrefix("Đơn vị hành chính Sở 1 · 02/12/2024\n"))
    }

    @Test func aSearchAndAFurtherPageHaveNeither() {
        let others = [
            pages.list(catalogue, query: "xa", in: .english), pages.list(catalogue, owner: "so-0", in: .english),
            pages.list(catalogue, rows: RowRange(page: "2"), in: .english),
        ]
        for page in others { #expect(part("totals", of: page).html.isEmpty && part("renewed", of: page).html.isEmpty) }
    }
}
