import Records
import Reports

extension DatasetPages where Host == OpenDataPages {
    /// Help for programmers: commands with the dataset's own fields, and its OpenAPI document.
    var api: HTML {
        let path = "/v1/datasets/\(dataset.published.code)"
        let document = "\(site.base.text)\(path)/openapi.json"
        func example(_ title: String, _ text: String, _ target: String, _ parameters: String...) -> HTML {
            let options = parameters.map { " \\\n  --data-urlencode \"\($0)\"" }.joined()
            let command = "curl \(parameters.isEmpty ? "" : "-G ")\(site.url)\(path)\(target)\(options)"
            let about: HTML = text.isEmpty ? "" : "<p>\(text)</p>"
            return "<h2>\(title)</h2>\(about)<pre tabindex=\"0\"><code>\(command)</code></pre>\n"
        }
        var examples = [
            example(words.say("Describe the fields"), "", ""),
            example(words.say("Read page by page"), words.apiPagesText, "/records", "limit=100"),
            example(
                words.say("Read one record"), words.say("Replace KEY with its key, escaped as in URLs."), "/records/KEY"
            ),
        ]
        let search = dataset.searched.first.map { "\($0.name) CONTAINS WORDS 'an'" }
        if let condition = search ?? dataset.fields.first.map({ "\($0.name) IS NOT NULL" }) {
            examples.append(
                example(words.say("Search and filter"), words.apiSearchText, "/records", "where=\(condition)"))
        }
        let orders = dataset.fields.compactMap(dataset.indexedOrder)
        if let order = orders.first {
            let text = "\(words.say("The records can be sorted by:")) \(orders.joined(separator: ", "))."
            examples.append(example(words.say("Sort"), text, "/records", "order=\(order) DESC"))
        }
        let byField = dataset.filtered.first.map { example(words.say("Count"), "", "/count", "by=\($0.name)") }
        examples += [
            byField ?? example(words.say("Count"), "", "/count"),
            example(words.say("Download a file"), "", "/records.csv"),
        ]
        return site.page(
            title: "\(words.say("Using the API")) – \(name)", path: dataset.path + "/api",
            trail: site.trail(to: dataset.published, in: language), in: language,
            """
            <h1>\(isolated: name) <small>\(words.say("Using the API"))</small></h1>
            <p>\(words.say("Programs can read this data as JSON, without an account, and from any web page.")) \
            \(words.apiLimitText)</p>
            <h2>\(words.say("OpenAPI document"))</h2>
            <p>\(words.apiDocumentText)</p>
            <p><a class="button" href="\(document)">OpenAPI 3.1</a>
            <a class="button" href="\(document)?version=3.0" rel="nofollow">OpenAPI 3.0</a></p>
            \(examples)
            """)
    }
}
