import HTTPGateway
import Reports

/// Pieces of HTML that have no words of their own.
enum Markup {
    /// What somebody else has written, set apart so that it cannot pass for a part of the page.
    static func quotation(_ text: String?) -> HTML {
        guard let text else { return "" }
        return "<blockquote>\(isolated: text)</blockquote>"
    }

    /// A list of terms, without those that have no value.
    static func facts(_ facts: [(term: String, value: String?)]) -> HTML { "<dl>\(rows(facts))</dl>\n" }

    /// The content of `facts`.
    static func rows(_ facts: [(term: String, value: String?)]) -> HTML {
        var rows: [HTML] = []
        for case (let term, let value?) in facts { rows.append(row(term, "\(isolated: value)")) }
        return "\(rows)"
    }

    static func row(_ term: String, _ value: HTML) -> HTML { "<div><dt>\(term)</dt> <dd>\(value)</dd></div>\n" }

    /// A `CardTable`. The first cell of each row is its heading.
    ///
    /// - Parameter isFocused: whether the page opens at the table.
    static func table(
        _ style: String, label: String, _ titles: [String], _ rows: [[HTML]], isFocused: Bool = false
    ) -> HTML {
        let body = rows.map { row in
            CardTable.row(row[0], title: titles[0], zip(row, titles).dropFirst().map { CardTable.cell($0, title: $1) })
        }
        let box: HTML = "role=\"group\" aria-label=\"\(label)\"\(isFocused ? " autofocus" : "")"
        return CardTable.html(style, box: box, head: titles.map { CardTable.heading("\(isolated: $0)") }, rows: body)
    }

    /// A link that looks like a button.
    static func button(_ label: String, link: String, style: String = "secondary") -> HTML {
        "<a class=\"button \(style)\" href=\"\(link)\">\(label)</a> "
    }

    /// An item of `cards`.
    static func card(_ title: String, link: String, _ text: String, facts: HTML) -> HTML {
        """
        <li><a href="\(link)">\(isolated: title)</a> <p>\(isolated: text)</p> <p class="facts">\(facts)</p></li>

        """
    }

    /// Cards below a heading. Without any it says `empty`, or is left out.
    static func cards(_ heading: String, _ cards: [HTML], empty: String? = nil, total: Int? = nil) -> HTML {
        if cards.isEmpty {
            guard let empty else { return "" }
            return "<h2>\(heading)</h2>\n<p class=\"soft\">\(empty)</p>\n"
        }
        return
            "<h2>\(heading) <small>(\(String(total ?? cards.count)))</small></h2>\n<ul class=\"datasets\">\(cards)</ul>\n"
    }

    /// An item of `verbs`: the link to a form, beside what that form does.
    static func verb(_ label: String, link: String, style: String = "secondary", _ effect: String) -> HTML {
        "<li>\(button(label, link: link, style: style))<p>\(effect)</p></li>\n"
    }

    static func verbs(_ heading: String, _ verbs: [HTML]) -> HTML {
        verbs.isEmpty ? "" : "<section class=\"verbs\"><h2>\(heading)</h2>\n<ul>\(verbs)</ul></section>\n"
    }
}
