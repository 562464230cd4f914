import Localization

extension ReportDocument {
    /// One file that prints on A4. It has no script and loads nothing.
    package func page(in localization: Localization) -> HTML {
        let isWide = sections.contains { TableLayout($0, localization).isWide }
        let style = HTML(stringLiteral: PaperStyle.page(isLandscape: isWide) + PaperStyle.tables)
        return """
            <!doctype html>
            <html lang="\(localization.language == .english ? "en" : "vi")"><head><meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
            <title>\(localization.text(title))</title>
            <style>
            \(style)</style></head>
            <body><main>
            \(content(in: localization))</main></body></html>

            """
    }

    /// Everything from the `h1` on, for a page with a frame of its own. It has no inline style, and needs
    /// `PaperStyle.tables`.
    ///
    /// - Parameter lead: what a site puts between the sums and the tables.
    package func content(in localization: Localization, lead: HTML = "") -> HTML {
        let figures = HTML.totals(totals.map { ($0.column.title(in: localization), $0.cell.text(in: localization)) })
        return """
            <div class="report"><h1>\(localization.text(title))</h1>
            <p class="facts">\(stamp(in: localization))</p>
            \(figures)\(notes.paragraphs(in: localization))\(lead)\
            \(sectionsWithFootnotes.map { $0.html(in: localization) })</div>

            """
    }
}

extension ReportSection {
    fileprivate func html(in localization: Localization) -> HTML {
        let nothing: HTML = columns.isEmpty ? "" : "<p>\(localization.word("none").capitalisedFirst).</p>\n"
        return """
            <section><h2>\(localization.text(title))</h2>
            \(notes.paragraphs(in: localization))\(isEmpty ? nothing : table(in: localization))</section>

            """
    }

    private func table(in localization: Localization) -> HTML {
        let head: [HTML] = columns.enumerated().map { index, column in
            let span: HTML = column.hasBars ? " colspan=\"2\"" : ""
            let side: HTML = isNumeric(index) && !column.hasBars ? " class=\"number\"" : ""
            return "<th scope=\"col\"\(span)\(side)>\(column.title(in: localization))</th>"
        }
        let scales = columns.indices.map(scale)
        let span = "\(columns.count + columns.count(where: \.hasBars))"
        let bodies: [HTML] = groups.map { group in
            let title: [HTML] = (group.title.map { [$0] } ?? []).map {
                "<tr class=\"group\"><th scope=\"rowgroup\" colspan=\"\(span)\">\(localization.text($0))</th></tr>\n"
            }
            let notes: [HTML] = group.notes.map {
                "<tr class=\"remark\"><td colspan=\"\(span)\">\(localization.text($0))</td></tr>\n"
            }
            let rows: [HTML] = group.rows.map { "<tr>\(cells($0, scales, localization))</tr>\n" }
            return "<tbody>\n\(title)\(notes)\(rows)</tbody>"
        }
        // Not a `tfoot`, which is printed on every page.
        let last: HTML = total.map { "<tbody><tr class=\"total\">\(cells($0, nil, localization))</tr></tbody>" } ?? ""
        let crowded: HTML = TableLayout(self, localization).isCrowded ? " class=\"crowded\"" : ""
        return """
            <div class="wide" tabindex="0" role="region" aria-label="\(localization.text(title))"><table\(crowded)>
            <thead><tr>\(head)</tr></thead>\(bodies)\(last)</table></div>

            """
    }

    /// The number whose bar has the whole width.
    private func scale(of column: Int) -> Int64 {
        guard columns[column].hasBars else { return 0 }
        return groups.flatMap(\.rows).reduce(0) { most, row in
            let cell = filled(row)[column]
            if case .permille = cell { return max(most, 1_000) }
            return max(most, cell.number ?? 0)
        }
    }

    private func cells(_ row: [ReportCell], _ scales: [Int64]?, _ localization: Localization) -> [HTML] {
        filled(row).enumerated().map { index, cell -> HTML in
            guard columns[index].hasBars else { return cell.html(in: localization) }
            return "\(cell.html(in: localization))<td class=\"bar\">\(cell.bar(of: scales?[index] ?? 0))</td>"
        }
    }
}

extension ReportCell {
    fileprivate func html(in localization: Localization) -> HTML {
        let text = text(in: localization)
        let long: HTML = TableLayout.longestWord(of: text) > TableLayout.wordCharacters ? " class=\"unbroken\"" : ""
        switch self {
        case .empty: return "<td></td>"
        case .count, .permille: return "<td class=\"number\">\(text)</td>"
        case .day, .time: return "<td class=\"short\">\(text)</td>"
        case .text, .message: return "<td\(long)>\(text)</td>"
        case .alert: return "<td\(long)><strong>\(text)</strong></td>"
        case .link(_, let address): return "<td\(long)><a href=\"\(address)\">\(text)</a></td>"
        }
    }

    /// The bar of a number. Screen readers skip it, since the number beside it says the same.
    fileprivate func bar(of scale: Int64) -> HTML {
        guard let number, number > 0, scale > 0 else { return "" }
        let length = max(5, Int(Double(min(number, scale)) / Double(scale) * 1_000))
        return """
            <svg viewBox="0 0 1000 10" preserveAspectRatio="none" aria-hidden="true">\
            <rect width="\("\(length)")" height="10"/></svg>
            """
    }
}

extension [Message] {
    fileprivate func paragraphs(in localization: Localization) -> [HTML] { map { "<p>\(localization.text($0))</p>\n" } }
}
