import Core
import Records
import Reports

/// The table of records, with its headings that sort and its links to other pages.
extension DatasetPages {
    /// A link to chosen records. Crawlers are asked to follow only those to plain pages.
    func link(to choice: RecordChoice, _ attributes: HTML = "", _ content: HTML) -> HTML {
        let relation: HTML = choice.isPlain ? "" : site.unfollowed
        return site.link("\(address)/records", choice.parameters(of: dataset), "\(relation)\(attributes)", content)
    }

    /// A link to a record's page. The key is in the query: browsers and proxies would resolve `..` and `//` in a path.
    func link(toRecord key: String, in dataset: PublishedDataset, back: String = "", _ content: HTML) -> HTML {
        let parameters = [("key", key)] + (back.isEmpty ? [] : [("back", back)])
        return site.link(site.address(of: dataset, in: language) + "/record", parameters, "", content)
    }

    /// What stands for a value that the reader may not see, so that it is not taken for an empty one.
    func mark(of value: Value?) -> HTML? {
        switch value {
        case .withheld?, .masked?: "<i class=\"soft\">\(words.say("‹withheld›"))</i>"
        default: nil
        }
    }

    /// Says which rows these are, shows them, and says whether more follow.
    func table(_ listing: RecordListing) -> HTML {
        let (choice, records) = (listing.choice, listing.found.records)
        let limits = searchLimits(choice, isEmpty: records.isEmpty && choice.seen == 0)
        guard !records.isEmpty else {
            let empty =
                site.isPublic
                ? words.say("There are no records yet.") : words.say("There is no record that you may see.")
            let none =
                choice.isFirstPage
                ? (choice.isNarrowed ? words.say("No record matches.") : empty)
                : words.say("There are no further records.")
            let text = listing.found.ending == .last ? none : words.say("No record in the part just read.")
            return "<p class=\"rows\">\(text)</p>\n\(limits)\(pager(listing))"
        }
        // A public record has one address.
        let back = site.isPublic ? "" : choice.parameters(of: dataset).query
        let rows: [HTML] = records.map { record in
            let key = String(decoding: record.key, as: UTF8.self)
            let cells = dataset.fields.map { cell(record[$0.id], of: $0, listing.names) }
            let page = link(toRecord: key, in: dataset.published, back: back, "\(isolated: key.cell)")
            return CardTable.row(page, title: dataset.published.shownKeyTitle, cells)
        }
        let shown = words.rows(choice.seen + 1, to: choice.seen + UInt64(records.count), of: listing.total)
        let head: [HTML] = [keyHeading(listing)] + dataset.fields.map { heading(of: $0, listing) }
        let box: HTML = "role=\"region\" aria-labelledby=\"rows\""
        return """
            \(limits)<div class="pager"><p class="rows" id="rows">\(shown)</p> \(firstPageLink(choice))</div>
            \(CardTable.html("records", box: box, sorting: words.say("Sort"), head: head, rows: rows))\(pager(listing))
            """
    }

    private func keyHeading(_ listing: RecordListing) -> HTML {
        let (choice, key) = (listing.choice, dataset.key)
        let title: HTML = "\(isolated: key.title)"
        let column: String = dataset.order(by: key) ?? key.name
        let reversed = choice.sorted(.init(field: key, column: column, isDescending: true))
        guard let sort = choice.sort else {
            let content: HTML = listing.isSmall ? sortLink(title, "↑", to: reversed) : title
            return CardTable.heading(content, " aria-sort=\"ascending\"")
        }
        guard sort.field.id == key.id else { return CardTable.heading(sortLink(title, "↕", to: choice.sorted(nil))) }
        guard sort.isDescending else {
            return CardTable.heading(sortLink(title, "↑", to: reversed), " aria-sort=\"ascending\"")
        }
        // Without a sort, keys are in the order of their bytes.
        let ascending: RecordChoice.Sort? =
            column == key.name ? nil : RecordChoice.Sort(field: key, column: column, isDescending: false)
        return CardTable.heading(sortLink(title, "↓", to: choice.sorted(ascending)), " aria-sort=\"descending\"")
    }

    private func heading(of field: FieldDefinition, _ listing: RecordListing) -> HTML {
        let choice: RecordChoice = listing.choice
        let title: HTML = "\(isolated: field.shownTitle)"
        let style: HTML = field.kind.isNumber ? " class=\"number\"" : ""
        let current = choice.sort?.field.id == field.id ? choice.sort : nil
        let offered: String? = listing.isSmall ? dataset.order(by: field) : dataset.indexedOrder(by: field)
        guard let column = offered ?? current?.column else { return CardTable.heading(title, style) }
        let other = choice.sorted(.init(field: field, column: column, isDescending: current?.isDescending == false))
        guard let current else { return CardTable.heading(sortLink(title, "↕", to: other), style) }
        let (state, arrow) = current.isDescending ? ("descending", "↓") : ("ascending", "↑")
        return CardTable.heading(sortLink(title, arrow, to: other), "\(style) aria-sort=\"\(state)\"")
    }

    private func sortLink(_ title: HTML, _ arrow: String, to choice: RecordChoice) -> HTML {
        let hint = words.sort(descending: choice.sort?.isDescending == true)
        return link(to: choice, " title=\"\(hint)\"", "\(title)<span aria-hidden=\"true\">&nbsp;\(arrow)</span>")
    }

    private func cell(_ value: Value?, of field: FieldDefinition, _ names: CodeNames) -> HTML {
        if let mark = mark(of: value) { return CardTable.cell(mark, title: field.shownTitle, style: "short") }
        let text = Readable.value(value, of: field, in: language)
        if field.kind.isNumber { return CardTable.cell("\(text)", title: field.shownTitle, style: "number") }
        // Long texts wrap so that more columns fit; a date must not.
        let isShort = text.unicodeScalars.count <= 16 && names.name(of: text, in: field) == nil
        return CardTable.cell(named(text, in: field, names), title: field.shownTitle, style: isShort ? "short" : "long")
    }

    /// A value, after its name if it is a code that has one.
    func named(_ text: String, in field: FieldDefinition, _ names: CodeNames) -> HTML {
        guard let name = names.name(of: text, in: field) else { return "\(isolated: text.cell)" }
        return "\(isolated: name) <small>\(isolated: text.cell)</small>"
    }

    /// The link to the first page. A scan goes only forwards, so a page does not know where the one before it began.
    private func firstPageLink(_ choice: RecordChoice) -> HTML {
        choice.isFirstPage ? "" : link(to: choice.firstPage, "", "\(words.say("First page"))")
    }

    private func pager(_ listing: RecordListing) -> HTML {
        let first = firstPageLink(listing.choice)
        let content: HTML
        var style = "pager"
        switch listing.found.ending {
        case .last:
            if listing.found.records.isEmpty, listing.choice.isFirstPage { return "" }
            content = "<p>\(words.say("End of the table."))</p>"
        case .more(let next):
            content =
                """
                <p>\(words.say("The table continues."))</p> \
                \(link(to: next, " class=\"button\"", "\(words.say("Next page"))"))
                """
        case .limited:
            style += " notice"
            content = "<p>\(words.say("The table continues.")) \(words.limitReached)</p>"
        case .stopped(let next):
            style += " notice"
            content =
                """
                <p>\(words.searchStopped)</p> \
                \(link(to: next, " class=\"button\"", "\(words.say("Continue the search"))"))
                """
        }
        return "<nav class=\"\(style)\" aria-label=\"\(words.say("Pages of the table"))\">\(content) \(first)</nav>"
    }
}

extension String {
    /// As much of the text as a table shows, with an ellipsis where that is not all.
    var cell: String { utf8.count <= Limits.webCellBytes ? self : shortened(toBytes: Limits.webCellBytes) + "…" }
}
