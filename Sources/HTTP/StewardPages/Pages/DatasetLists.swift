import Core
import HTTPGateway
import Reports

/// `/catalogue` and `/datasets`.
struct DatasetLists {
    let visit: Visit

    private var words: Words { visit.words }

    /// The listed datasets that have all words of the query.
    func catalogue(_ query: String) async throws(Problem) -> WebResponse {
        let cards: [HTML] = try await visit.catalogue(query).map {
            card($0, in: .catalogue, facts: "\(isolated: $0.ownerName) · \(words.sharing($0))")
        }
        let title: String = words.crumb(.catalogue).title
        let none: String = query.isEmpty ? words.say("None yet.") : words.say("Nothing matches. Try fewer words.")
        return visit.page(
            title,
            """
            <h1>\(title)</h1>
            <form role="search" action="\(visit.link("/catalogue"))" method="get">
            <label for="q">\(words.say("Search datasets"))</label>
            <div><input type="search" id="q" name="q" value="\(query)" maxlength="200" aria-describedby="hint">
            <button>\(words.say("Search"))</button></div>
            <p id="hint" class="soft">\(words.say("With or without tone marks."))</p>
            </form>
            \(Markup.cards(words.say("Datasets"), cards, empty: none))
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
