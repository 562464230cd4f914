import AdminWire
import Core
import Localization
import Records
import Reports

/// The pages of open data: HTML without scripts, in two languages.
package struct OpenDataPages: Sendable {
    /// The pages' URL, without a slash at the end.
    package let url: String
    package let site: Site
    let base: BasePath

    package init(url: String, site: Site) {
        self.url = url
        self.site = site
        base = BasePath(of: url)
    }

    /// What links to pages in the language begin with.
    func root(_ language: Language) -> String { base.text + language.path }

    /// One page of the datasets by publisher; `query` is what somebody searches for, among those of `owner` or of all.
    package func list(
        _ catalogue: OpenCatalogue, _ publication: Publication = Publication(), query: String = "",
        owner: String? = nil, rows: RowRange = RowRange(), in language: Language
    ) -> HTML {
        let words = Words.of(language)
        let found = catalogue.matching(query).filter { owner == nil || $0.publisher.code == owner }
        let number = rows.place(in: found.count).page
        let parameters = [("q", query), ("owner", owner ?? ""), ("page", number == 1 ? "" : "\(number)")]
            .filter { !$0.1.isEmpty }.map { "\($0)=\($1.percentEncoded)" }
        let pager = words.pager(rows, total: found.count, at: root(language) + "/", [("q", query), ("owner", owner)])
        let choice = words.ownerChoice(catalogue.publishers.map { ($0.code, $0.name) }, chosen: owner)
        let empty: HTML =
            catalogue.datasets.isEmpty
            ? "<p>\(words.say("There is no open dataset yet."))</p>"
            : """
            <p>\(words.say("No dataset matches")) \u{201C}\(isolated: query)\u{201D}. <a href=\"\(root(language))/\">\
            \(words.say("Show all"))</a></p>
            """
        let sums: HTML = parameters.isEmpty ? totals(catalogue, in: language) : ""
        let renewed: HTML = parameters.isEmpty ? renewals(catalogue, in: language) : ""
        return page(
            title: site.name(in: language), path: "/",
            query: parameters.isEmpty ? "" : "?" + parameters.joined(separator: "&"),
            isIndexed: query.isEmpty && owner == nil, in: language,
            """
            <h1>\(site.name(in: language))</h1>
            <p class="lead">\(site.description(in: language))</p>
            \(sums)\(reportLinks(publication, in: language))\(search(query, choice, in: language))
            \(renewed)<h2>\(words.say("Datasets")) <small>(\(words.number(UInt64(found.count))))</small></h2>
            \(found.isEmpty ? empty : groups(found, rows, in: language))\(pager)
            """)
    }

    /// One page of the datasets of a publisher.
    package func agency(
        _ publisher: Publisher, _ catalogue: OpenCatalogue, rows: RowRange = RowRange(), in language: Language
    ) -> HTML {
        let words = Words.of(language)
        let datasets = Alphabet.sorted(catalogue.datasets.filter { $0.publisher == publisher }) {
            $0.name(in: language)
        }
        let pager = words.pager(rows, total: datasets.count, at: "\(root(language))/agencies/\(publisher.code)")
        return page(
            title: publisher.name, path: "/agencies/\(publisher.code)", trail: [], in: language,
            """
            <p class="kind">\(words.say("Agency"))</p>
            <h1>\(isolated: publisher.name)</h1>
            <h2>\(words.say("Datasets")) <small>(\(words.number(UInt64(datasets.count))))</small></h2>
            \(items(Array(datasets[rows.place(in: datasets.count).rows]), in: language))\(pager)
            """)
    }

    private func search(_ query: String, _ owners: HTML, in language: Language) -> HTML {
        let words = Words.of(language)
        return """
            <form role="search" action="\(root(language))/" method="get">
            \(owners)<label for="q">\(words.say("Search datasets"))</label>
            <div><input type="search" id="q" name="q" value="\(query)" maxlength="\("\(Limits.webQuestionBytes)")" \
            aria-describedby="hint">
            <button>\(words.say("Search"))</button></div>
            <p id="hint" class="soft">\(words.say("With or without tone marks."))</p>
            </form>
            """
    }

    private func groups(_ datasets: [PublishedDataset], _ rows: RowRange, in language: Language) -> HTML {
        let words = Words.of(language)
        let all = Dictionary(grouping: datasets, by: \.publisher)
        let publishers = Alphabet.sorted(all.keys.sorted { $0.code < $1.code }, by: \.name)
        let sorted = publishers.flatMap { Alphabet.sorted(all[$0] ?? []) { $0.name(in: language) } }
        let shown = Dictionary(grouping: sorted[rows.place(in: sorted.count).rows], by: \.publisher)
        let groups: [HTML] = publishers.compactMap { publisher in
            guard let own = shown[publisher] else { return nil }
            let address = "\(root(language))/agencies/\(publisher.code)"
            return """
                <section class="agency"><h3><span class="kind">\(words.say("Agency"))</span>
                <a href="\(address)">\(isolated: publisher.name)</a> <small>\(words.datasets(all[publisher]?.count ?? 0))</small></h3>
                \(items(own, in: language))</section>

                """
        }
        return "\(groups)"
    }

    private func items(_ datasets: [PublishedDataset], in language: Language) -> HTML {
        let words = Words.of(language)
        let items: [HTML] = datasets.map { dataset in
            var facts: [HTML] = dataset.pause?.hasBegun == true ? ["\(words.say("Paused"))"] : []
            if let figures = dataset.figures {
                facts.append("\(words.say("Records")): \(Readable.number(figures.records, in: language))")
                if let time = figures.changedAt {
                    facts.append("\(words.say("Last change")): \(Readable.time(time, in: language))")
                }
            }
            if let day = dataset.confirmedOn {
                facts.append("\(words.say("Confirmed as up to date")): \(Readable.day(day, in: language))")
            }
            let about: HTML = dataset.description(in: language).map { "<p>\(isolated: $0.firstSentence)</p>" } ?? ""
            let spans: [HTML] = facts.map { "<span>\($0)</span>" }
            let line: HTML = facts.isEmpty ? "" : "<p class=\"facts\">\(spans.joined(by: " · "))</p>"
            let address = "\(root(language))/datasets/\(dataset.code)"
            return "<li><a href=\"\(address)\">\(isolated: dataset.name(in: language))</a>\(about)\(line)</li>\n"
        }
        return "<ul class=\"datasets\">\(items)</ul>"
    }

    /// What somebody sees at an address where there is nothing, or no longer.
    package func notFound(in language: Language) -> HTML {
        let words = Words.of(language)
        return message(
            words.say("Page not found"), words.say("The address is wrong, or the data is no longer public."),
            in: language)
    }

    /// What everybody sees while the cluster cannot be asked.
    package func unavailable(in language: Language) -> HTML {
        let words = Words.of(language)
        return message(
            words.say("The data cannot be read at the moment"), words.say("Please try again in some minutes."),
            in: language)
    }

    /// A page that says why there is no other. `way`: the link that leads on, if not to the home page.
    package func message(_ title: String, _ text: String, way: HTML? = nil, in language: Language) -> HTML {
        let home: HTML = "<a href=\"\(root(language))/\">\(Words.of(language).say("Home"))</a>"
        return page(
            title: title, path: "/", isIndexed: false, in: language,
            "<h1>\(title)</h1><p>\(text)</p><p>\(way ?? home)</p>")
    }

    /// The links from the home page down to a page. `trail`: those between them, with paths as in `page`.
    private func breadcrumb(_ trail: [(title: String, path: String)], in language: Language) -> HTML {
        let words = Words.of(language)
        let links: [HTML] = ([(title: words.say("Home"), path: "/")] + trail).map {
            "<li><a href=\"\(root(language))\($0.path)\">\(isolated: $0.title)</a></li>"
        }
        return "<nav class=\"trail\" aria-label=\"\(words.say("Breadcrumb"))\"><ol>\(links)</ol></nav>\n"
    }

    /// The frame that all pages share.
    ///
    /// - Parameters:
    ///   - path: the page's address without base, language and query.
    ///   - isIndexed: false tells crawlers to neither list the page nor follow its links.
    ///   - isWide: for a table that needs the whole window.
    func page(
        title: String, path: String, query: String = "", trail: [(title: String, path: String)]? = nil,
        isIndexed: Bool = true, isWide: Bool = false, in language: Language, _ content: HTML
    ) -> HTML {
        let words = Words.of(language)
        let other = language.other
        let robots: HTML = isIndexed ? "" : "<meta name=\"robots\" content=\"noindex, nofollow\">\n"
        let body: HTML = isWide ? "<body class=\"full\">" : "<body>"
        let above: HTML = trail.map { breadcrumb($0, in: language) } ?? ""
        let name = site.name(in: language)
        let fullTitle = title.utf8.elementsEqual(name.utf8) ? title : "\(title) – \(name)"
        return """
            <!doctype html>
            <html lang="\(language.rawValue)">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            \(robots)<title>\(fullTitle)</title>
            <link rel="stylesheet" href="\(base.text)/style.css">
            <link rel="alternate" hreflang="\(other.rawValue)" href="\(url)\(other.path)\(path)\(query)">
            <link rel="alternate" type="application/ld+json" href="\(base.text)/catalog.jsonld">
            </head>
            \(body)
            <a class="skip" href="#main">\(words.say("Skip to the main content"))</a>
            <header><a class="home" href="\(root(language))/">\(site.brand.heading(name, below: base.text))</a>
            <a href="\(root(other))\(path)\(query)" hreflang="\(other.rawValue)" lang="\(other.rawValue)">\(words.otherLanguage)</a></header>
            <main id="main">
            \(above)\(content)
            </main>
            <footer><p>\(isolated: site.publisher)</p>
            <p>\(words.say("Catalogue for programs")): <a href="\(base.text)/catalog.jsonld">JSON-LD</a>, \
            <a href="\(base.text)/catalog.ttl">Turtle</a>, \
            <a href="\(base.text)/v1/datasets/">JSON</a>, \
            <a href="\(base.text)/v1/openapi.json">OpenAPI</a></p></footer>
            </body>
            </html>

            """
    }
}

extension [HTML] {
    package func joined(by separator: HTML) -> HTML {
        var out: HTML = ""
        for (position, piece) in enumerated() { out.text += (position == 0 ? "" : separator.text) + piece.text }
        return out
    }
}

extension String {
    /// The first sentence, for lists, where a whole description is too long.
    fileprivate var firstSentence: String {
        guard let end = unicodeScalars.firstIndex(where: { $0 == "\n" }) else { return sentence }
        return String(String.UnicodeScalarView(unicodeScalars[..<end])).sentence
    }

    private var sentence: String {
        guard let end = range(ofFirst: ". ") else { return self }
        return String(self[..<end]) + "."
    }

    private func range(ofFirst text: String) -> Index? {
        var position = utf8.startIndex
        while position < utf8.endIndex {
            if utf8[position...].starts(with: text.utf8) { return position }
            position = utf8.index(after: position)
        }
        return nil
    }
}
