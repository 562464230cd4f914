import Reports

/// An HTML document under construction: sections in order, with a list of them at the top, and ids that occur once.
struct Page {
    private let title: String
    private let head: HTML
    private var contents: [HTML] = []
    private var body = HTML(trusted: "")
    private var idsGiven = 0

    /// - Parameters:
    ///   - title: of the window, and the heading.
    ///   - head: what stands between the heading and the list of sections: the lead paragraph, the warnings.
    init(title: String, head: HTML) {
        self.title = title
        self.head = head
    }

    /// Occurs once in the document.
    mutating func newID() -> String {
        idsGiven += 1
        return "i\(idsGiven)"
    }

    /// Nothing is added for an empty section.
    mutating func section(_ title: String, _ content: HTML) {
        guard !content.isEmpty else { return }
        let id = newID()
        contents.append("<li><a href=\"#\(id)\">\(title)</a></li>")
        body += "<section aria-labelledby=\"\(id)\">\n<h2 id=\"\(id)\">\(title)</h2>\n\(content)\n</section>\n"
    }

    /// The whole file. The policy keeps even a browser that finds a reference in it from loading anything.
    var html: String {
        let document: HTML = """
            <!doctype html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <title>\(title)</title>
            <style>
            \(HTML(trusted: PageStyle.css))
            </style>
            </head>
            <body>
            <header>
            <h1>\(title)</h1>
            \(head)
            <nav aria-label="Sections"><ul>\(contents)</ul></nav>
            </header>
            <main>
            \(body)</main>
            <div id="readout" hidden></div>
            <script>
            \(HTML(trusted: PageScript.text))
            </script>
            </body>
            </html>

            """
        return document.text
    }
}

/// A table: the first cell of a row is its heading.
struct Table {
    enum Column {
        /// Words, to the left.
        case words(HTML)
        /// Figures, to the right, with digits of one width.
        case figures(HTML)
    }
    var caption: HTML?
    var columns: [Column]
    var rows: [[HTML]] = []
    /// Rows that begin a group: a line is drawn above them.
    var groupStarts: Set<Int> = []

    var markup: HTML {
        func style(_ column: Column) -> HTML { if case .figures = column { " class=\"n\"" } else { "" } }
        let head = columns.map { column -> HTML in
            switch column {
            case .words(let name): "<th scope=\"col\">\(name)</th>"
            case .figures(let name): "<th scope=\"col\" class=\"n\">\(name)</th>"
            }
        }
        let body = rows.enumerated().map { number, row -> HTML in
            let cells = zip(columns, row).enumerated().map { position, cell -> HTML in
                position == 0 ? "<th scope=\"row\"\(style(cell.0))>\(cell.1)</th>" : "<td\(style(cell.0))>\(cell.1)</td>"
            }
            return "<tr\(groupStarts.contains(number) && number > 0 ? " class=\"first\"" as HTML : "")>\(cells)</tr>\n"
        }
        let caption = caption.map { "<caption>\($0)</caption>" as HTML } ?? ""
        return """
            <div class="scroll" tabindex="0" role="region" aria-label="table"><table>\(caption)
            <thead><tr>\(head)</tr></thead>
            <tbody>
            \(body)</tbody></table></div>
            """
    }
}
