import Core
import Records
import Reports

/// The values of a field with their counts: the most frequent beside the table, and all on a page of their own.
extension DatasetPages {
    func filters(_ listing: RecordListing) -> HTML {
        guard !dataset.counted.isEmpty else { return "" }
        let choice = listing.choice
        let sections: [HTML] = listing.filters.map { counts in
            let values = counts.frequent(with: choice.value(of: counts.field))
            let all: HTML =
                "<p>\(valuesLink(counts.field, choice, "\(words.allValues(counts.tally.groups.count))"))</p>"
            let more: HTML = counts.tally.groups.count > values.count ? all : ""
            return """
                <section><h3>\(isolated: counts.field.shownTitle)</h3>
                \(bars(values, of: counts, choice, listing.names))\(more)</section>

                """
        }
        let others: [FieldDefinition] = dataset.counted.filter { field in
            !listing.filters.contains { $0.field.id == field.id }
        }
        let links: [HTML] = others.map {
            "<li>\(valuesLink($0, choice, "\(isolated: $0.shownTitle)"))</li>\n"
        }
        let counts: HTML =
            links.isEmpty
            ? "" : "<section><h3>\(words.say("Count by column"))</h3><ul class=\"counted\">\(links)</ul></section>"
        return
            """
            <aside aria-labelledby=\"filters\"><h2 id=\"filters\">\(words.say("Filters"))</h2>\
            \n\(sections)\(counts)</aside>
            """
    }

    private func valuesLink(_ field: FieldDefinition, _ choice: RecordChoice, _ content: HTML) -> HTML {
        site.link("\(address)/values/\(field.name)", choice.firstPage.parameters(of: dataset), site.unfollowed, content)
    }

    /// - Parameter values: those of this page by code, after the first `choice.seen`.
    func values(_ values: [String], of counts: FieldCounts, _ choice: RecordChoice, names: CodeNames) -> HTML {
        let (field, all) = (counts.field, counts.tally.groups.count)
        let path = "/values/" + field.name
        // Only the names of one page are read, so a longer list stays in the order of its codes.
        let byName = Alphabet.sorted(values) { names.name(of: $0, in: field) ?? $0 }
        let ordered: [String] = values.count == all && field.kind == .string ? byName : values
        func button(_ text: String, seen: UInt64) -> HTML {
            var other = choice
            other.seen = seen
            let link = site.link(
                address + path, other.parameters(of: dataset), style: "button", site.unfollowed, "\(text)")
            return "\(link) "
        }
        let (before, after) = (min(choice.seen, UInt64(Limits.webListedValues)), choice.seen + UInt64(values.count))
        let back: HTML = before > 0 ? button(words.say("Previous page"), seen: choice.seen - before) : ""
        let more: HTML = after < all ? button(words.say("Next page"), seen: after) : ""
        let unfinished: HTML = counts.tally.isComplete ? "" : countNotice(at: path, choice)
        return page(
            field.shownTitle, at: path, choice.parameters(of: dataset),
            """
            <p class="kind">\(words.say("Filters"))</p>
            <h1>\(isolated: field.shownTitle) <small>(\(words.number(UInt64(all))))</small></h1>
            \(conditions(choice, names))\(searchLimits(choice, isEmpty: all == 0))\(unfinished)
            <div class="values">\(bars(ordered, of: counts, choice, names))</div>
            <p class="pager">\(back)\(more)\(link(to: choice.firstPage, "", "\(words.say("Back to the records"))"))</p>
            """)
    }

    /// Says that counts are unfinished. Its link loads the page again, which goes on with them.
    func countNotice(at path: String, _ choice: RecordChoice) -> HTML {
        guard site.isPublic else { return "<p class=\"notice\">\(words.countStopped)</p>" }
        let again = address + path + choice.parameters(of: dataset).query
        return
            """
            <p class=\"notice\">\(words.countStopped) <a href=\"\(again)\" rel=\"nofollow\">\
            \(words.say("Continue counting"))</a></p>
            """
    }

    /// A value of a filter for people.
    func label(_ value: String, of field: FieldDefinition, _ names: CodeNames) -> HTML {
        if value.isEmpty { return "\(words.say("(empty)"))" }
        return named(TypedValue.shown(value, of: field, in: language), in: field, names)
    }

    /// Each value is a link that chooses it; the chosen one's link removes the filter. A bar's length is an attribute,
    /// because the content security policy allows no `style`.
    private func bars(_ values: [String], of counts: FieldCounts, _ choice: RecordChoice, _ names: CodeNames) -> HTML {
        let (field, tally) = (counts.field, counts.tally)
        guard !values.isEmpty || tally.withheld > 0 else {
            return
                """
                <p class=\"soft\">\
                \(tally.isComplete ? words.say("No record matches.") : words.say("Not counted yet."))</p>
                """
        }
        let most = max(tally.groups.values.max() ?? 1, 1)
        let byName = Dictionary(grouping: values) { names.name(of: $0, in: field) }
        let items: [HTML] = values.map { value in
            // A code beside a count looks like one, so it is shown only where the name does not tell values apart.
            var called = label(value, of: field, names)
            if let name = names.name(of: value, in: field), byName[name]?.count == 1 { called = "\(isolated: name)" }
            let (records, isChosen) = (tally.groups[value] ?? 0, choice.value(of: field) == value)
            let percent = (records * 100 + most - 1) / most
            let content: HTML = """
                <span>\(called)</span> \
                <b>\(tally.isComplete ? "" : "≥ ")\(words.number(records))</b>\
                <svg aria-hidden="true" width="100%" height="6"><rect width="\("\(percent)")%" height="6"/></svg>
                """
            let state: HTML = isChosen ? " aria-current=\"true\" title=\"\(words.say("Remove"))\"" : ""
            return "<li>\(link(to: choice.filtering(field, by: isChosen ? nil : value), state, content))</li>\n"
        }
        // No filter can choose these records, so they have no link.
        let withheld: HTML = """
            <li class="soft">\(words.say("‹withheld›")) \
            <b>\(tally.isComplete ? "" : "≥ ")\(words.number(tally.withheld))</b></li>
            """
        return "<ul class=\"bars\">\(items + (tally.withheld > 0 ? [withheld] : []))</ul>"
    }
}
