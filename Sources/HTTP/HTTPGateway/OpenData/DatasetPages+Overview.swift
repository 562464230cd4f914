import Core
import Localization
import Records
import Reports

/// An open dataset's own page.
extension DatasetPages where Host == OpenDataPages {
    /// Everything about the dataset, with its first records and its downloads.
    ///
    /// - Parameter listing: nil during a pause.
    func overview(_ listing: RecordListing?) -> HTML {
        let about: [HTML] = (dataset.published.description(in: language) ?? "").split(separator: "\n").map {
            "<p>\(isolated: String($0))</p>"
        }
        var notices: [HTML] = []
        if let pause = dataset.published.pause {
            notices.append("<p class=\"notice\">\(words.pause(pause)) \(isolated: pause.reason)</p>")
        } else if listing == nil {
            notices.append("<p class=\"notice\">\(words.say("The publisher has paused this dataset."))</p>")
        }
        let records: [HTML] = listing.map { [firstRecords($0)] } ?? []
        return site.page(
            title: name, path: dataset.path, trail: site.trail(to: dataset.published, in: language).dropLast(),
            in: language,
            """
            <p class="kind">\(words.say("Dataset"))</p>
            <h1>\(isolated: name)</h1>
            \(notices)\(about)
            \(facts(count: listing?.total))
            \(records)
            <section><h2 id="fields">\(words.say("Fields"))</h2>
            \(fields)</section>
            """)
    }

    private func firstRecords(_ listing: RecordListing) -> HTML {
        let command =
            "curl -o \(dataset.published.code).csv \(site.url)\(Download.csv.path(of: dataset.published.code))"
        return """
            <p class="screen"><a class="button" href="\(address)/records">\(words.say("Browse all records"))</a></p>
            <section class="screen"><h2 id="download">\(words.say("Download"))</h2>
            <p>\(words.say("The whole dataset, always as it is now."))</p>
            \(downloads(listing.choice))
            <p>\(words.say("Or from a command line:"))</p><pre tabindex="0"><code>\(command)</code></pre>
            <p><a href="\(address)/api">\(words.say("Using the API"))</a></p></section>
            <section><h2 id="records">\(words.say("First records"))</h2>
            \(searchForm(listing.choice))
            \(table(listing))</section>
            """
    }

    private func facts(count: RecordCount?) -> HTML {
        let dataset = self.dataset.published
        var facts: [(String, HTML)] = []
        let agency = "\(site.root(language))/agencies/\(dataset.publisher.code)"
        facts.append((words.say("Publisher"), "<a href=\"\(agency)\">\(isolated: dataset.publisher.name)</a>"))
        if let count { facts.append((words.say("Records"), "\(words.count(count))")) }
        if let time = dataset.figures?.changedAt {
            facts.append((words.say("Last change"), "\(Readable.time(time, in: language))"))
        }
        if let day = dataset.confirmedOn {
            facts.append((words.say("Confirmed as up to date"), "\(Readable.day(day, in: language))"))
        }
        if let frequency = dataset.about.frequency {
            facts.append((words.say("Updated"), "\(words.name(of: frequency))"))
        }
        // Only addresses of the web are links: the catalogue takes no others, and a page does not rely on it.
        if let licence = dataset.about.licence, licence.isWebAddress {
            facts.append(
                (
                    words.say("Licence"),
                    "<a href=\"\(licence)\" rel=\"license noreferrer\">\(words.name(ofLicence: licence))</a>"
                ))
        } else {
            facts.append(
                (
                    words.say("Licence"),
                    "\(dataset.about.licence ?? words.say("The publisher has not stated a licence."))"
                ))
        }
        if let contact = dataset.about.contact {
            facts.append((words.say("Contact"), "<a href=\"mailto:\(contact.percentEncodedAddress)\">\(contact)</a>"))
        }
        if !dataset.about.keywords.isEmpty {
            let links: [HTML] = dataset.about.keywords.map {
                "<a href=\"\(site.root(language))/?q=\($0.percentEncoded)\" rel=\"nofollow\">\(isolated: $0)</a>"
            }
            facts.append((words.say("Keywords"), links.joined(by: ", ")))
        }
        let rows: [HTML] = facts.map { "<div><dt>\($0.0)</dt><dd>\($0.1)</dd></div>\n" }
        return "<dl>\(rows)</dl>"
    }

    private var fields: HTML {
        let rows: [HTML] = dataset.fields.map { field in
            var kind: HTML = "\(words.name(of: field.kind))"
            if let list = dataset.codeLists[field.id] {
                let page = "\(site.root(language))/datasets/\(list.code)"
                kind = "\(kind), \(words.say("codes of")) <a href=\"\(page)\">\(isolated: list.name(in: language))</a>"
            }
            return """
                <tr><th scope="row"><code>\(field.name)</code></th><td>\(isolated: field.shownTitle)</td>\
                <td>\(kind)</td></tr>

                """
        }
        var key: HTML = "\(words.say("the record's key"))"
        if let title = dataset.published.keyTitle { key = "\(isolated: title) (\(key))" }
        return """
            <div class="wide" role="region" aria-labelledby="fields" tabindex="0"><table>
            <thead><tr><th scope="col">\(words.say("Field"))</th><th scope="col">\(words.say("Meaning"))</th>\
            <th scope="col">\(words.say("Type"))</th></tr></thead>
            <tbody><tr><th scope="row"><code>\(dataset.published.keyName)</code></th><td>\(key)</td>\
            <td>\(words.name(of: .string))</td></tr>
            \(rows)</tbody></table></div>
            """
    }
}

extension String {
    fileprivate var isWebAddress: Bool { utf8.starts(with: "https://".utf8) || utf8.starts(with: "http://".utf8) }

    /// An address of electronic mail in `mailto:` (RFC 6068): its `@` stays.
    fileprivate var percentEncodedAddress: String {
        utf8.split(separator: UInt8(ascii: "@"), omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self).percentEncoded }.joined(separator: "@")
    }
}
