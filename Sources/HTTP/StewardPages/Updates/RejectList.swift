import HTTPGateway
import Inference
import KhoClient
import Reports
import Tabular

/// The rejected rows of a check or an import: the first ones on the page, and all in a workbook.
struct RejectList {
    private static let shownMax: Int = 20

    private let pages: UpdatePages
    private let rejects: [Reject]

    init(_ pages: UpdatePages, _ outcome: FileUpload.Outcome?) {
        self.pages = pages
        rejects = outcome?.rejects ?? []
    }

    private var words: HTTPGateway.Words { pages.words }
    private var heading: String { words.say("Rejected rows") }
    private var titles: [String] { [words.say("Row"), words.say("Column"), words.say("Reason")] }

    var html: HTML {
        guard !rejects.isEmpty else { return "" }
        let rows = rejects.prefix(Self.shownMax).map { reject -> [HTML] in
            ["\(String(reject.line))", "\(isolated: column(reject))", "\(words.relayed(reject.message))"]
        }
        let rest: HTML = rejects.count > rows.count ? "<p>\(onlyFirst(rows.count))</p>" : ""
        let link = pages.link("rejects.xlsx?file=" + PercentEncoding.encoded(pages.id))
        return """
            <h2>\(heading)</h2>
            \(Markup.table("rejects", label: heading, titles, rows))\(rest)\
            <p><a href="\(link)">\(words.say("Download this list for Excel"))</a></p>

            """
    }

    /// For the one row of a form.
    var sentences: [HTML] {
        rejects.map {
            Markup.warning([column($0), words.relayed($0.message)].filter { !$0.isEmpty }.joined(separator: ": "))
        }
    }

    func workbook() throws(Problem) -> WebResponse {
        var rows: [PrintedSheet.Row] = [.title("\(heading): \(pages.dataset.name)")]
        if rejects.count == FileUpload.rejectsMax { rows.append(.note(onlyFirst(rejects.count))) }
        rows.append(.header(titles))
        // Most lines have one of a few messages, and each translation is a search.
        var reasons: [String: String] = [:]
        for reject in rejects {
            let reason = reasons[reject.message] ?? words.relayed(reject.message)
            reasons[reject.message] = reason
            rows.append(.cells([.count(Int64(reject.line)), .text(column(reject)), .text(reason)]))
        }
        let sheet = PrintedSheet(name: heading, widths: [10, 28, 70], rows: rows, isLandscape: true)
        guard let bytes = try? PrintedWorkbook.bytes(of: [sheet]) else { throw Problem(.internal) }
        var response = WebResponse(type: Download.xlsx.mediaType, bytes: bytes)
        response.headers.add(
            name: "Content-Disposition", value: #"attachment; filename="\#(pages.dataset.code)-rejects.xlsx""#)
        return response
    }

    private func onlyFirst(_ faults: Int) -> String {
        let count = words.number(UInt64(faults))
        return words.say("Only the first \(count) faults are listed here.")
    }

    /// A node names the field, where the file and its writer have the title.
    private func column(_ reject: Reject) -> String {
        guard let name = reject.column else { return "" }
        return name == pages.dataset.keyName ? pages.keyTitle : pages.dataset.schema.field(named: name)?.label ?? name
    }
}
