import AdminWire
import Core
import HTTPGateway
import Localization
import Records
import Reports
import Wire

/// `/readers`: how many persons each system and officer has read in the agency's datasets.
struct ReadersPage {
    static let workbookPath: [String] = ["readers", "readers.xlsx"]
    /// Rows of each list on the page. The workbook has more.
    private static let rows: Int64 = 20

    let visit: Visit

    private var words: Words { visit.words }
    private var dataset: String? { visit.frame.address.parameter("dataset").flatMap { $0.isEmpty ? nil : $0 } }

    func page() async throws(Problem) -> WebResponse {
        let readers = try await readers(rows: Self.rows)
        let report = ReportDocument(readers, in: visit.language)
        let query =
            "?month=\(PercentEncoding.encoded(readers.period))&dataset=\(PercentEncoding.encoded(dataset ?? ""))"
        let lead: HTML = """
            <form class="fields" action="\(visit.link("/readers"))" method="get">
            \(UsagePage(visit: visit).choice(of: readers.period))
            \(Self.choice(of: dataset, among: visit, orAll: true))
            <button>\(words.say("Show"))</button></form>
            \(picture(of: readers.days))
            <p class="buttons">\
            \(Markup.button(words.say("Download as a workbook"), link: visit.link("/readers/readers.xlsx") + query))\
            \(Markup.button(words.say("Who has read one record?"), link: visit.link("/readers/record")))</p>
            <p class="soft">\(words.say("Each look at this page is logged with your name."))</p>
            """
        let content = report.content(in: Localization(visit.language), lead: lead)
        return visit.page(words.crumb(.readers).title, content).stating(report.completeness)
    }

    func workbook() async throws(Problem) -> WebResponse {
        let readers = try await readers(rows: nil)
        var report = ReportDocument(readers, in: visit.language)
        if let dataset { report.notes.append("Only the dataset \(dataset) is in this report.") }
        guard let bytes = try? report.workbook(in: Localization(visit.language)) else { throw Problem(.internal) }
        var response = WebResponse(type: Route.FileKind.xlsx.type, bytes: bytes)
        response.headers.add(
            name: "Content-Disposition", value: #"attachment; filename="readers-\#(readers.period).xlsx""#)
        return response.stating(report.completeness)
    }

    private func readers(rows: Int64?) async throws(Problem) -> Readers {
        var request = ReadersRequest()
        request.period = visit.frame.address.parameter("month")
        request.dataset = try dataset.map(visit.own)?.code
        request.rows = rows
        return try await visit.call(.readers, request.document).decoded()
    }

    /// The input for one of the agency's datasets.
    static func choice(of chosen: String?, among visit: Visit, orAll: Bool) -> HTML {
        let all = orAll ? [("", visit.say("All datasets"))] : []
        let options = (all + visit.agency.datasets.map { ($0.code, $0.name) }).map { code, name -> HTML in
            "<option value=\"\(code)\"\(code == chosen ? " selected" : "")>\(name)</option>"
        }
        return """
            <p><label for="dataset">\(visit.say("Dataset"))</label>
            <select id="dataset" name="dataset">\(options)</select></p>
            """
    }

    /// A column for each day. The table by day has the same numbers.
    private func picture(of days: [Readers.Row]) -> HTML {
        func size(_ row: Readers.Row) -> Int64 { max(row.persons, row.questions) }
        func name(_ row: Readers.Row?) -> String {
            row?.day.flatMap { CalendarDate(text: $0) }.map { words.day(LocalDay(rawValue: $0.day)) } ?? ""
        }
        guard let peak = days.max(by: { size($0) < size($1) }), size(peak) > 0 else { return "" }
        let columns = days.enumerated().filter { size($1) > 0 }.map { index, day -> HTML in
            let height = max(1, Int(100 * Double(size(day)) / Double(size(peak))))
            return """
                <rect x="\(String(10 * index + 1))" y="\(String(100 - height))" width="8" height="\(String(height))">\
                <title>\(name(day)): \(words.number(UInt64(size(day))))</title></rect>
                """
        }
        let (most, when) = (words.number(UInt64(size(peak))), name(peak))
        let caption = words.say("Persons or questions a day. The most were \(most), on \(when).")
        return """
            <figure class="days"><figcaption>\(caption)</figcaption>
            <svg viewBox="0 0 \(String(10 * days.count)) 100" preserveAspectRatio="none" aria-hidden="true">\(columns)</svg>
            <p aria-hidden="true"><span>\(name(days.first))</span> <span>\(days.count > 1 ? name(days.last) : "")</span></p></figure>
            """
    }
}
