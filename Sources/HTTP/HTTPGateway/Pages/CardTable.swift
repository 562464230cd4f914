import Reports

/// A table of records, which the stylesheet turns into a card for each row on a phone.
///
/// Every element names its role, because some browsers tell screen readers of no table that is laid out as blocks.
/// Every cell has its column's title in `data-label`, which a card shows beside the value.
package enum CardTable {
    /// The table in its box, which scrolls sideways in a wider window.
    ///
    /// - Parameters:
    ///   - style: the table's class.
    ///   - box: the attributes that give the box its role and name.
    ///   - sorting: what a phone shows before the headings that sort; empty if none does.
    package static func html(_ style: String, box: HTML, sorting: String = "", head: [HTML], rows: [HTML]) -> HTML {
        """
        <div class="wide cards" \(box) tabindex="0"><table class="\(style)" role="table">
        <thead role="rowgroup"><tr role="row" data-label="\(sorting)">\(head)</tr></thead>
        <tbody role="rowgroup">\(rows)</tbody></table></div>

        """
    }

    /// The heading of a column. Each of the `attributes` begins with a space.
    package static func heading(_ content: HTML, _ attributes: HTML = "") -> HTML {
        "<th scope=\"col\" role=\"columnheader\"\(attributes)>\(content)</th> "
    }

    /// A record: its key, whose column has this title, and its other cells.
    package static func row(_ key: HTML, title: String, _ cells: [HTML]) -> HTML {
        "<tr role=\"row\"><th data-label=\"\(title)\" role=\"rowheader\" scope=\"row\">\(key)</th>\(cells)</tr>\n"
    }

    /// A cell of the column with this title.
    package static func cell(_ content: HTML, title: String, style: String? = nil) -> HTML {
        let style: HTML = style.map { " class=\"\($0)\"" } ?? ""
        return " <td data-label=\"\(title)\" role=\"cell\"\(style)>\(content)</td>"
    }
}
