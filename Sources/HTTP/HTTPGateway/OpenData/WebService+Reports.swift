import AdminWire
import Core
import Localization
import NIOCore
import NIOHTTP1
import Records
import Reports
import Tabular

/// The public catalogue and statistics. The node decides what they have.
extension WebService {
    /// The report's page or workbook; nil where nothing is published at this path.
    func report(_ path: [String], _ copy: OpenDataCopy, in language: Language) async throws(Problem) -> WebResponse? {
        guard let publication = copy.publication else {
            let name = path.first?.prefix { $0 != "." }
            if name == "catalogue" || name == "statistics" { throw Problem(.unavailable) }
            return nil
        }
        guard let reports = openData.reports, let asked = ReportAddress(path, publication) else { return nil }
        if let month = asked.month, month == publication.openMonth {
            // Only the address that the front page links to exists already.
            let status: HTTPResponseStatus = path == ["statistics"] ? .ok : .notFound
            return Self.page(pages.awaitedStatistics(of: month, publication, in: language), status: status)
        }
        let localization = Localization(language)
        let name = language.path + asked.path + (asked.isWorkbook ? ".xlsx" : "")
        let body = try await copy.page(name) { () async throws(Problem) -> [UInt8] in
            func address(_ code: String) -> String? {
                copy.catalogue.dataset(code: code).map { "\(pages.root(language))/datasets/\($0.code)" }
            }
            let report: ReportDocument
            if let month = asked.month {
                report = ReportDocument(try await reports.sharing(month), in: language, address: address)
            } else {
                report = ReportDocument(try await reports.annex(), in: language, address: address)
            }
            copy.doubts.withLock { $0[name] = report.completeness }
            guard asked.isWorkbook else { return pages.report(report, at: asked, publication, in: language).bytes }
            do throws(RecordWriterError) { return try report.workbook(in: localization) } catch {
                throw Problem(.refused, detail: "a text is too long for a workbook: read the page instead")
            }
        }
        var response = Self.document(asked.isWorkbook ? Route.FileKind.xlsx.type : Self.html, body)
            .stating(copy.doubts.withLock { $0[name] } ?? Completeness())
        guard asked.isWorkbook else { return response }
        let file = asked.month.map { "statistics-\($0)" } ?? "catalogue"
        response.headers.add(name: "Content-Disposition", value: #"attachment; filename="\#(file).xlsx""#)
        return response
    }
}

/// The address of a report: `/catalogue`, `/statistics` or `/statistics/2026-11`, each also with `.xlsx`.
struct ReportAddress {
    /// The month of the statistics; nil for the catalogue.
    let month: String?
    let isWorkbook: Bool

    /// Returns nil for anything that is neither published nor the open month.
    init?(_ path: [String], _ publication: Publication) {
        guard let last = path.last else { return nil }
        isWorkbook = last.hasSuffix(".xlsx")
        let parts = path.dropLast() + [isWorkbook ? String(last.dropLast(5)) : last]
        let months = publication.months + (publication.openMonth.map { [$0] } ?? [])
        if parts == ["catalogue"], publication.hasCatalogue {
            month = nil
        } else if let found = months.first(where: { parts == ["statistics"] || parts == ["statistics", $0] }) {
            month = found
        } else {
            return nil
        }
    }

    /// The path of the page, without base and language.
    var path: String { month.map { "/statistics/\($0)" } ?? "/catalogue" }
}

extension OpenDataPages {
    /// A report in the site's frame, with its workbook and the other months.
    fileprivate func report(
        _ report: ReportDocument, at address: ReportAddress, _ publication: Publication, in language: Language
    ) -> HTML {
        let (words, localization) = (Words.of(language), Localization(language))
        let links: [HTML] = publication.months.map { month in
            let text = ReportDocument.month(month, in: language)
            if month == address.month { return "<li><b aria-current=\"page\">\(text)</b></li>" }
            return "<li><a class=\"chip\" href=\"\(root(language))/statistics/\(month)\">\(text)</a></li>"
        }
        let months: HTML = """
            <nav class="screen" aria-labelledby="months"><h2 id="months">\(words.months)</h2>
            <ul class="conditions">\(links)</ul></nav>
            """
        return page(
            title: localization.text(report.title), path: address.path, trail: [], isWide: address.month == nil,
            in: language,
            """
            \(report.content(in: localization))
            <ul class="downloads screen"><li><a class="button" href="\(root(language))\(address.path).xlsx">Excel</a>
            \(words.say("opens in Excel and LibreOffice"))</li></ul>
            \(address.month == nil ? "" : months)
            """)
    }

    /// Says when the statistics of the open month come.
    fileprivate func awaitedStatistics(of month: String, _ publication: Publication, in language: Language) -> HTML {
        let words = Words.of(language)
        // 31 days after the first of a month is in the next one.
        let later = CalendarDate(day: (CalendarDate(text: month + "-01")?.day ?? 0) + 31)
        let day = Readable.date(CalendarDate(day: later.day - Int32(later.components.day) + 1), in: language)
        let name = ReportDocument.month(month, in: Localization(language).language)
        let text = publication.months.isEmpty ? words.firstMonth(name, on: day) : words.openMonth(name, on: day)
        return page(
            title: words.statistics, path: "/statistics", trail: [], isIndexed: false, in: language,
            "<h1>\(words.statistics)</h1><p>\(text)</p>")
    }

    /// The front page's links to what is published.
    func reportLinks(_ publication: Publication, in language: Language) -> HTML {
        let words = Words.of(language)
        var links: [HTML] = []
        if publication.hasCatalogue { links.append("<a href=\"\(root(language))/catalogue\">\(words.catalogue)</a>") }
        if publication.openMonth != nil {
            links.append("<a href=\"\(root(language))/statistics\">\(words.statistics)</a>")
        }
        return links.isEmpty ? "" : "<p>\(links.joined(by: " · "))</p>\n"
    }
}

extension Words {
    fileprivate var catalogue: String { say("Catalogue of shared data") }
    fileprivate var statistics: String { say("Statistics of sharing") }
    fileprivate var months: String { say("Months") }

    fileprivate func firstMonth(_ month: String, on day: String) -> String {
        say(
            """
            No month has statistics yet. The first, those of \(month), appear on \(day) if data is read in that month.
            """)
    }

    fileprivate func openMonth(_ month: String, on day: String) -> String {
        say("The month \(month) has not closed. Its statistics appear on \(day).")
    }
}
