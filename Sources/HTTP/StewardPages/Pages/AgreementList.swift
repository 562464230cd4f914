import AdminWire
import HTTPGateway
import Records
import Reports

/// `/agreements`, and the tables and cards by which other pages link to agreements.
struct AgreementList {
    let visit: Visit

    private var words: Words { visit.words }

    /// The agreements that have all words of `q`, about `dataset` or any.
    func page() async throws(Problem) -> WebResponse {
        let address = visit.frame.address
        let (query, dataset) = (address.parameter("q") ?? "", address.parameter("dataset"))
        let found = try await find(query, about: dataset, RowRange(page: address.parameter("page")))
        let title = words.crumb(.agreements).title
        let none = query.isEmpty ? words.say("None yet.") : words.say("Nothing matches. Try fewer words.")
        let list: HTML = found.total == 0 ? "<p>\(none)</p>" : found.table
        return visit.page(
            title,
            """
            <h1>\(title)</h1>
            <form role="search" action="\(visit.link("/agreements"))" method="get">
            <label for="q">\(words.say("Search by agency, dataset, status or last day"))</label>
            <div><input type="search" id="q" name="q" value="\(query)" maxlength="200">
            <button>\(words.say("Search"))</button></div></form>
            \(list)
            """)
    }

    /// One page of the agreements that have all words of the query. Those that wait come first, and those that are over
    /// last.
    func find(
        _ query: String = "", about dataset: String?, _ rows: RowRange = RowRange()
    ) async throws(Problem) -> (table: HTML, total: Int, needsExtension: Bool) {
        var request = AgreementQuery(dataset: dataset)
        request.rows = rows
        request.words = query
        request.labels = SeenAgreement.Standing.allCases.map(words.standing) + [words.say("No last day")]
        let pages = try await visit.caller.pages(of: .agreements, request.document)
        let shown = pages.flatMap { $0.list("agreements") }.map { SeenAgreement($0) }
        let needsExtension = pages[0]["extendable"] == true
        let total = Int(pages[0]["total"]?.int ?? 0)
        let pager = words.pager(
            rows, total: total, at: visit.link("/agreements"), [("q", query), ("dataset", dataset)])
        return ("\(table(shown))\(pager)", total, needsExtension)
    }

    func table(_ agreements: [SeenAgreement]) -> HTML {
        let rows = agreements.map { agreement -> [HTML] in
            [
                "<a href=\"\(visit.link(agreement.path))\">\(isolated: agreement.datasetName)</a> <small>\(agreement.code)</small>",
                "\(isolated: party(agreement))", words.tag(agreement), "\(last(agreement))",
            ]
        }
        let titles = [words.say("Dataset"), words.say("Agency"), words.say("Status"), words.say("Last day")]
        return Markup.table("agreements", label: words.say("Agreements"), titles, rows)
    }

    func cards(_ agreements: [SeenAgreement]) -> [HTML] {
        agreements.map { card($0, facts: "\(words.tag($0)) \($0.code)") }
    }

    /// Names the dataset and the other party.
    func card(_ agreement: SeenAgreement, facts: HTML) -> HTML {
        Markup.card(agreement.datasetName, link: visit.link(agreement.path), party(agreement), facts: facts)
    }

    private func party(_ agreement: SeenAgreement) -> String {
        let consumer: String = words.consumer(agreement)
        return agreement.owner == visit.agency.code
            ? visit.say("For \(consumer)") : visit.say("From \(agreement.ownerName)")
    }

    private func last(_ agreement: SeenAgreement) -> String {
        agreement.until.map(words.end) ?? words.say("No last day")
    }
}
