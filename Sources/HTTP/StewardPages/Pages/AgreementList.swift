import AdminWire
import HTTPGateway
import Records
import Reports

/// `/agreements`, and the tables and cards by which other pages link to agreements.
struct AgreementList {
    let visit: Visit

    /// The rows of one page.
    private static let pageRows: Int = 50

    private var words: Words { visit.words }

    /// The agreements that have all words of `q`, about `dataset` or any.
    func page() async throws(Problem) -> WebResponse {
        let address = visit.frame.address
        let (query, dataset) = (address.parameter("q") ?? "", address.parameter("dataset"))
        let sought = Fold.text(query).split(separator: " ")
        let found = try await visit.agreements(about: dataset).filter { agreement in
            guard !sought.isEmpty else { return true }
            let shown = [
                agreement.datasetName, party(agreement), words.standing(agreement), last(agreement), agreement.code,
            ]
            let text = Fold.text(shown.joined(separator: " "))
            return sought.allSatisfy { text.contains($0) }
        }
        let title = words.crumb(.agreements).title
        let none = query.isEmpty ? words.say("None yet.") : words.say("Nothing matches. Try fewer words.")
        let number = address.parameter("page").flatMap { Int($0) } ?? 1
        let list: HTML =
            found.isEmpty ? "<p>\(none)</p>" : rows(of: found, page: number, query: query, dataset: dataset)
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

    /// One page of at least one agreement. Those that wait come first, and those that are over last.
    func rows(of agreements: [SeenAgreement], page: Int = 1, query: String = "", dataset: String?) -> HTML {
        let pages = (agreements.count - 1) / Self.pageRows + 1
        let page = min(max(page, 1), pages)
        let sorted = Alphabet.sorted(agreements) { "\($0.datasetName) \(party($0))" }.sorted {
            $0.standing < $1.standing
        }
        let shown = Array(sorted.dropFirst((page - 1) * Self.pageRows).prefix(Self.pageRows))
        guard pages > 1 else { return table(shown) }
        func button(_ label: String, to other: Int) -> HTML {
            guard (1...pages).contains(other) else { return "" }
            let about = dataset.map { "&dataset=" + PercentEncoding.encoded($0) } ?? ""
            return Markup.button(
                label, link: visit.link("/agreements?page=\(other)&q=\(PercentEncoding.encoded(query))\(about)"))
        }
        let buttons = [button(words.say("Previous page"), to: page - 1), button(words.say("Next page"), to: page + 1)]
        return "\(table(shown))<div class=\"pager\"><p>\(words.say("Page \(page) of \(pages)"))</p> \(buttons)</div>\n"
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
