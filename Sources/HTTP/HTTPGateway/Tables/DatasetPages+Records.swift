import Core
import Records
import Reports

/// The page on which records are searched, filtered and sorted, and the page of one record.
extension DatasetPages {
    func records(_ listing: RecordListing) -> HTML {
        let choice = listing.choice
        let title = choice.isNarrowed ? words.say("Selected records") : words.say("All records")
        let jump: HTML = dataset.counted.isEmpty ? "" : "<a href=\"#filters\">\(words.say("Filters"))</a> "
        let unfinished: HTML = listing.isCounted || !dataset.mayCount ? "" : countNotice(at: "/records", choice)
        let widened: HTML =
            listing.isByWords
            ? "<p class=\"notice\">\(words.say("No value begins with that text. These records have its words."))</p>"
            : ""
        let api = site.api(of: dataset.published).map { path -> HTML in
            let json = site.link(path + "/records", choice.apiParameters, site.unfollowed, "JSON")
            return "<p><a href=\"\(address)/api\">\(words.say("Using the API"))</a>: \(json)</p>"
        }
        let hint: String =
            choice.isNarrowed || choice.sort != nil || !site.isPublic
            ? words.say("All selected records, in the order of the table.")
            : words.say("The whole dataset, always as it is now.")
        return page(
            title, at: "/records", choice.parameters(of: dataset), isIndexed: choice.isPlain, isWide: true,
            """
            <h1>\(isolated: name) <small>\(title)</small></h1>
            \(searchForm(choice))
            \(conditionForm(choice))
            \(conditions(choice, listing.names))\(widened)\(unfinished)
            <p class="jump">\(jump)<a href="#download">\(words.say("Download"))</a>\
            \(site.editing(nil, back: choice.parameters(of: dataset).query))</p>
            <div class="browse"><div class="found">
            \(table(listing))
            </div>\(filters(listing))</div>
            <section class="screen"><h2 id="download">\(words.say("Download"))</h2>
            <p>\(hint)</p>
            \(downloads(choice))
            \(api ?? "")</section>
            """)
    }

    /// What narrows the table, each with a link that removes it.
    func conditions(_ choice: RecordChoice, _ names: CodeNames) -> HTML {
        var parts: [(text: HTML, without: RecordChoice)] = choice.filters.map {
            (
                "\(isolated: $0.field.shownTitle): \(label($0.value, of: $0.field, names))",
                choice.filtering($0.field, by: nil)
            )
        }
        for condition in choice.conditions {
            let column: FieldDefinition = condition.column
            let values: [String] = condition.values.map { TypedValue.shown($0, of: column, in: language) }
            let operand: HTML = values.isEmpty ? "" : " \(isolated: values.joined(separator: "; "))"
            let text: HTML = "\(isolated: column.shownTitle) \(words.phrase(condition.comparison))\(operand)"
            parts.append((text, choice.without(condition)))
        }
        if !choice.text.isEmpty {
            let text: HTML =
                switch choice.searched {
                case .words: "“\(isolated: choice.text)”"
                case .beginning(let field): "\(isolated: field.shownTitle): “\(isolated: choice.text)…”"
                case .keyPrefix: "\(isolated: dataset.published.shownKeyTitle): “\(isolated: choice.text)…”"
                }
            parts.insert((text, choice.withoutText), at: 0)
        }
        guard !parts.isEmpty else { return "" }
        let items: [HTML] = parts.map {
            let cross: HTML = "<span aria-hidden=\"true\">&nbsp;×</span>"
            let content: HTML = "<span class=\"unseen\">\(words.say("Remove")) </span>\($0.text)\(cross)"
            return "<li>\(link(to: $0.without, " class=\"chip\"", content))</li>"
        }
        let all = link(to: RecordChoice().sorted(choice.sort), "", "\(words.say("Clear all"))")
        let clear: HTML = parts.count > 1 ? "<li class=\"screen\">\(all)</li>" : ""
        return "<ul class=\"conditions\">\(items)\(clear)</ul>\n"
    }

    // MARK: One record

    /// - Parameter back: the query of the table from which the reader has come.
    func record(_ record: Record, names: CodeNames, back: String = "") -> HTML {
        let (published, key) = (dataset.published, String(decoding: record.key, as: UTF8.self))
        let title = published.name(of: record, in: language) ?? key
        let rows: [HTML] = dataset.fields.map {
            "<div><dt>\(isolated: $0.shownTitle)</dt><dd>\(value(record[$0.id], of: $0, names))</dd></div>\n"
        }
        // A browser takes these two keys for steps in the path, however they are escaped.
        var api: HTML = ""
        if let path = site.api(of: published), ![".", ".."].contains(key) {
            api = " · \(site.link("\(path)/records/\(key.percentEncoded)", [], site.unfollowed, "JSON"))"
        }
        let results = site.link(
            "\(address)/records", site.parameters(of: back), "", "\(words.say("Back to the records"))")
        let way: HTML = back.isEmpty ? "" : "\(results) · "
        let all = published.actions.contains(.scan) ? words.say("All records") : words.say("Look up another record")
        return page(
            title, at: "/record", [("key", key)] + (back.isEmpty ? [] : [("back", back)]), isIndexed: true,
            """
            <p class="kind">\(words.say("Record"))</p>
            <h1>\(isolated: title)</h1>
            <dl class="record"><div><dt>\(isolated: published.shownKeyTitle)</dt><dd>\(isolated: key)</dd></div>
            \(rows)</dl>
            \(site.editing(key, back: back))\
            <p class="screen">\(way)\(link(to: RecordChoice(), "", "\(all)"))\(api)</p>
            """)
    }

    /// The whole value. A code leads to its record in the code list, and to the other records that have it.
    private func value(_ value: Value?, of field: FieldDefinition, _ names: CodeNames) -> HTML {
        if let mark = mark(of: value) { return mark }
        let text = Readable.value(value, of: field, in: language)
        guard !text.isEmpty else { return "<span class=\"soft\">\(words.say("(empty)"))</span>" }
        guard field.kind == .bool || field.codeList != nil else { return "\(isolated: text)" }
        var shown: HTML = "\(isolated: text)"
        if let list = dataset.codeLists[field.id], names.name(of: text, in: field) != nil {
            shown = link(toRecord: dataset.current(text, in: field), in: list, named(text, in: field, names))
        }
        guard dataset.published.actions.contains(.scan) else { return shown }
        let same = RecordChoice().filtering(field, by: dataset.current(RecordChoice.Filter.text(of: value), in: field))
        return
            """
            \(shown) <small class=\"screen\">· \(link(to: same, "", "\(words.say("records with this value"))"))</small>
            """
    }

    // MARK: Refusals

    /// The page for an address that asks for what the dataset does not offer. It repeats nothing of the address.
    var wrongChoice: HTML {
        let way = link(to: RecordChoice(), "", "\(words.say("All records"))")
        return site.message(words.say("This selection cannot be shown"), words.wrongChoiceText, way: way, in: language)
    }

    /// The page for an order that needs an index.
    func unsorted(_ choice: RecordChoice) -> HTML {
        let way = link(to: choice.sorted(nil), "", "\(words.say("Back to the records"))")
        return site.message(
            words.say("This table cannot be sorted by that column"),
            words.say("It is too large for that. Download the records, and sort them in a spreadsheet."), way: way,
            in: language)
    }

    /// The page for a count by a field with too many values.
    func uncounted(_ field: FieldDefinition, _ choice: RecordChoice) -> HTML {
        let way = link(to: choice.firstPage, "", "\(words.say("Back to the records"))")
        let persons = words.say("A search that looks at personal data cannot be counted by this column.")
        let text = dataset.published.isPersonal && choice.isNarrowed ? persons : words.tooManyValues
        return site.message(field.shownTitle, text, way: way, in: language)
    }

    /// The page for a page token that the node no longer takes.
    func pageExpired(_ choice: RecordChoice) -> HTML {
        let way = link(to: choice.firstPage, "", "\(words.say("First page"))")
        return site.message(
            words.say("The link to this page has expired"), words.pageExpiredText, way: way, in: language)
    }
}
