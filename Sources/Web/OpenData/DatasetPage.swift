import Core
import Records

extension OpenDataPages {
    /// Everything about one dataset, with its first records and its downloads. `count`: the number of its records,
    /// where its figures are not told. `catalogue`: other datasets, for the names of code lists.
    package func dataset(
        _ dataset: PublishedDataset, first records: [Record], count: UInt64? = nil, of catalogue: OpenCatalogue,
        in language: Language
    ) -> HTML {
        let words = Words.of(language)
        let about: HTML =
            dataset.description(in: language).map { text in
                let paragraphs: [HTML] = text.split(separator: "\n").map { "<p>\(isolated: String($0))</p>" }
                return "\(paragraphs)"
            } ?? ""
        return page(
            title: dataset.name(in: language), path: "/datasets/\(dataset.code)", in: language,
            """
            <h1>\(isolated: dataset.name(in: language))</h1>
            \(about)
            \(facts(dataset, count: dataset.figures?.records ?? count, in: language))
            <section><h2 id="download">\(words.download)</h2>
            <p>\(words.downloadHint)</p>
            \(downloads(dataset, in: language))</section>
            <section><h2 id="records">\(words.firstRecords)</h2>
            \(table(records, of: dataset, in: language))</section>
            <section><h2 id="fields">\(words.fields)</h2>
            \(fields(dataset, of: catalogue, in: language))</section>
            """)
    }

    private func facts(_ dataset: PublishedDataset, count: UInt64?, in language: Language) -> HTML {
        let words = Words.of(language)
        var facts: [(String, HTML)] = []
        let agency = "\(root(language))/agencies/\(dataset.publisher.code)"
        facts.append((words.publisher, "<a href=\"\(agency)\">\(isolated: dataset.publisher.name)</a>"))
        if let count { facts.append((words.records, "\(Readable.number(count, in: language))")) }
        if let time = dataset.figures?.changedAt {
            facts.append((words.changed, "\(Readable.time(time, in: language))"))
        }
        if let frequency = dataset.about.frequency {
            facts.append((words.frequency, "\(Words.frequency(frequency, in: language))"))
        }
        // Only addresses of the web are links: the catalogue takes no others, and a page does not rely on it.
        if let licence = dataset.about.licence, licence.isWebAddress {
            facts.append((words.licence, "<a href=\"\(licence)\" rel=\"license noreferrer\">\(licence)</a>"))
        } else {
            facts.append((words.licence, "\(dataset.about.licence ?? words.noLicence)"))
        }
        if let contact = dataset.about.contact {
            facts.append((words.contact, "<a href=\"mailto:\(contact.percentEncodedAddress)\">\(contact)</a>"))
        }
        if !dataset.about.keywords.isEmpty {
            let links: [HTML] = dataset.about.keywords.map {
                "<a href=\"\(root(language))/?q=\($0.percentEncoded)\">\(isolated: $0)</a>"
            }
            facts.append((words.keywords, links.joined(by: ", ")))
        }
        let rows: [HTML] = facts.map { "<div><dt>\($0.0)</dt><dd>\($0.1)</dd></div>\n" }
        return "<dl>\(rows)</dl>"
    }

    private func downloads(_ dataset: PublishedDataset, in language: Language) -> HTML {
        let words = Words.of(language)
        let links: [HTML] = Download.allCases.map { format in
            let hint =
                switch format {
                case .xlsx: words.excelHint
                case .csv: words.csvHint
                case .ndjson: words.jsonHint
                }
            let address = base.text + format.path(of: dataset.code)
            return
                "<li><a class=\"button\" href=\"\(address)\" download>\(format.title)</a> <span>\(hint)</span></li>\n"
        }
        let command = "curl -o \(dataset.code).csv \(url)\(Download.csv.path(of: dataset.code))"
        return """
            <ul class="downloads">\(links)</ul>
            <p>\(words.commandHint)</p><pre tabindex="0"><code>\(command)</code></pre>
            """
    }

    private func table(_ records: [Record], of dataset: PublishedDataset, in language: Language) -> HTML {
        let words = Words.of(language)
        guard !records.isEmpty else { return "<p>\(words.noRecords)</p>" }
        let head: [HTML] = dataset.schema.fields.map { "<th scope=\"col\">\(isolated: $0.shownTitle)</th>" }
        let rows: [HTML] = records.map { record in
            let cells: [HTML] = dataset.schema.fields.map { field in
                let text = Readable.value(record[field.id], in: language).shortened(toBytes: 200)
                return field.kind.isNumber ? "<td class=\"number\">\(text)</td>" : "<td>\(isolated: text)</td>"
            }
            let key = String(decoding: record.key, as: UTF8.self)
            return "<tr><th scope=\"row\">\(isolated: key)</th>\(cells)</tr>\n"
        }
        return """
            <p>\(words.more)</p>
            <div class="wide" role="region" aria-labelledby="records" tabindex="0"><table>
            <thead><tr><th scope="col">\(isolated: dataset.keyTitle ?? dataset.keyName)</th>\(head)</tr></thead>
            <tbody>\(rows)</tbody></table></div>
            """
    }

    private func fields(_ dataset: PublishedDataset, of catalogue: OpenCatalogue, in language: Language) -> HTML {
        let words = Words.of(language)
        let rows: [HTML] = dataset.schema.fields.map { field in
            var kind: HTML = "\(Words.kind(field.kind, in: language))"
            if let list = field.codeList.flatMap({ id in catalogue.datasets.first { $0.id == id } }) {
                let address = "\(root(language))/datasets/\(list.code)"
                kind = "\(kind), \(words.codeList) <a href=\"\(address)\">\(isolated: list.name(in: language))</a>"
            }
            return """
                <tr><th scope="row"><code>\(field.name)</code></th><td>\(isolated: field.shownTitle)</td><td>\(kind)</td></tr>

                """
        }
        var key: HTML = "\(words.key)"
        if let title = dataset.keyTitle { key = "\(isolated: title) (\(key))" }
        return """
            <div class="wide" role="region" aria-labelledby="fields" tabindex="0"><table>
            <thead><tr><th scope="col">\(words.field)</th><th scope="col">\(words.meaning)</th>\
            <th scope="col">\(words.kind)</th></tr></thead>
            <tbody><tr><th scope="row"><code>\(dataset.keyName)</code></th><td>\(key)</td>\
            <td>\(Words.kind(.string, in: language))</td></tr>
            \(rows)</tbody></table></div>
            """
    }
}

extension FieldDefinition {
    fileprivate var shownTitle: String { title.isEmpty ? name : title }
}

extension ValueKind {
    fileprivate var isNumber: Bool { self == .int64 || self == .double || self == .decimal }
}

extension String {
    fileprivate var isWebAddress: Bool { utf8.starts(with: "https://".utf8) || utf8.starts(with: "http://".utf8) }

    /// An address of electronic mail in `mailto:` (RFC 6068): its `@` stays.
    fileprivate var percentEncodedAddress: String {
        utf8.split(separator: UInt8(ascii: "@"), omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self).percentEncoded }.joined(separator: "@")
    }
}
