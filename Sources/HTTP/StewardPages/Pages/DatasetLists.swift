import AdminWire
import Core
import HTTPGateway
import Reports

/// `/catalogue` and `/datasets`.
struct DatasetLists {
    let visit: Visit

    private var words: Words { visit.words }

    /// One page of the listed datasets that have all words of `q`, and are of `owner` or of any agency.
    func catalogue() async throws(Problem) -> WebResponse {
        let address = visit.frame.address
        let query = address.parameter("q") ?? ""
        let rows = RowRange(page: address.parameter("page"))
        var request = CatalogueQuery(words: query)
        request.owner = address.parameter("owner").flatMap { $0.isEmpty ? nil : $0 }
        request.rows = rows
        let pages = try await visit.caller.pages(of: .catalogue, request.document)
        let total = Int(pages[0]["total"]?.int ?? 0)
        let owners = pages[0].list("owners").map { (code: $0.text("code"), name: $0.text("name")) }
        let pager = words.pager(
            rows, total: total, at: visit.link("/catalogue"), [("q", query), ("owner", request.owner)])
        let cards: [HTML] = pages.flatMap { $0.list("datasets") }.map(Dataset.init).map {
            card($0, in: .catalogue, facts: "\(isolated: $0.ownerName) · \(words.sharing($0))")
        }
        let title: String = words.crumb(.catalogue).title
        let none: String =
            query.isEmpty && request.owner == nil
            ? words.say("None yet.") : words.say("Nothing matches. Try fewer words.")
        return visit.page(
            title,
            """
            <h1>\(title)</h1>
            <form role="search" action="\(visit.link("/catalogue"))" method="get">
            \(words.ownerChoice(owners, chosen: request.owner))<label for="q">\(words.say("Search datasets"))</label>
            <div><input type="search" id="q" name="q" value="\(query)" maxlength="200" aria-describedby="hint">
            <button>\(words.say("Search"))</button></div>
            <p id="hint" class="soft">\(words.say("With or without tone marks."))</p>
            </form>
            \(Markup.cards(words.say("Datasets"), cards, empty: none, total: total))\(pager)
            """)
    }

    var own: WebResponse {
        func cards(listed: Bool) -> [HTML] {
            visit.agency.datasets.filter { $0.isListed == listed }.map { dataset -> HTML in
                let facts: [String?] = [words.sharing(dataset), dataset.pause.map(words.period)]
                return card(dataset, in: .datasets, facts: "\(facts.compactMap { $0 }.joined(separator: " · "))")
            }
        }
        let title: String = words.crumb(.datasets).title
        return visit.page(
            title,
            """
            <h1>\(title)</h1>
            \(Markup.cards(words.say("Listed in the catalogue"), cards(listed: true), empty: words.say("None yet.")))\
            \(Markup.cards(words.say("Not listed: others cannot ask for these"), cards(listed: false)))
            """)
    }

    private func card(_ dataset: Dataset, in section: Section, facts: HTML) -> HTML {
        let text: String = dataset.description(in: visit.language)?.shortened(toBytes: 300) ?? ""
        return Markup.card(dataset.name, link: visit.link("/\(section.rawValue)/\(dataset.code)"), text, facts: facts)
    }
}
