import Core
import Files
import JSON
import Messages

/// `-o`.
package enum OutputFormat: String, Sendable, CaseIterable {
    case table, json, yaml, csv
}

/// What a command answers: one document, and how it is laid out for people.
package struct Report: Sendable {
    /// The name and version of the document's form, as `kho.cluster.status/1`. A member that is added keeps the version; one that is
    /// renamed, removed or means something else takes the next.
    package var schema: String
    /// An object.
    package var body: Document
    /// The member of the body whose rows the table and the CSV file show; nil if the body itself is the one row.
    package var rows: String?
    /// The table's columns; every member if empty.
    package var columns: [Table.Column]
    /// What the table and the CSV file show instead of a body that is one row: a flat object. Its names are those of fields or of keys in a file, and so
    /// the same in each language.
    package var listed: Document?
    /// Members of a body that is one row whose texts are words of Kho's own, besides `usualWords`.
    package var words: Set<String> = []
    /// Members that hold such words in every report.
    private static let usualWords: Set<String> = ["role", "state", "effect", "certificateFault"]
    /// A line above the table.
    package var heading: String?
    package var emphasis: (@Sendable (String, Document) -> Emphasis?)?

    package init(
        schema: String, body: Document, rows: String? = nil, columns: [Table.Column] = [], heading: String? = nil,
        words: Set<String> = [], emphasis: (@Sendable (String, Document) -> Emphasis?)? = nil
    ) {
        self.schema = schema
        self.body = body
        self.rows = rows
        self.columns = columns
        self.heading = heading
        self.words = words
        self.emphasis = emphasis
    }

    /// What goes to the standard output, with a line feed at its end.
    package func rendered(
        _ format: OutputFormat, on terminal: Terminal = Terminal(), in localization: Localization = .current
    ) -> String {
        switch format {
        case .json: return JSONWriter.indented(whole) + "\n"
        case .yaml: return YAMLWriter.text(whole)
        case .csv:
            let columns = table.columns.filter { !$0.isLastInFiles } + table.columns.filter(\.isLastInFiles)
            var out = CSVWriter.record(columns.map(\.member), escaping: terminal.outputIsTerminal)
            for row in table.rows {
                out += CSVWriter.record(columns.map { CSVWriter.cell($0.value(in: row)) }, escaping: terminal.outputIsTerminal)
            }
            return out
        case .table:
            var out = heading.map { Emphasis.heading.applied(to: Self.shown($0, localization), terminal.coloursOutput) + "\n" } ?? ""
            guard rows != nil || !columns.isEmpty else { return out + list(colours: terminal.coloursOutput, localization) }
            var table = table
            table.localization = localization
            out += table.rendered(colours: terminal.coloursOutput)
            return out
        }
    }

    /// A heading may have several lines.
    private static func shown(_ heading: String, _ localization: Localization) -> String {
        let lines = heading.split(separator: "\n", omittingEmptySubsequences: false)
        return localization.lines(lines.map { HumanText.escaped(String($0)) }.joined(separator: "\n"))
    }

    private var whole: Document { .object([.init("schema", .string(schema))] + (body.members ?? [])) }

    private var table: Table {
        let rows = rows.map { body[$0]?.array ?? [] } ?? [listed ?? body]
        return columns.isEmpty ? Table(rows: rows) : Table(columns: columns, rows: rows, emphasis: emphasis)
    }

    /// A single object: its members below one another.
    private func list(colours: Bool, _ localization: Localization) -> String {
        let members = (listed ?? body).members ?? []
        let names = members.map { listed == nil ? localization.word(HumanText.escaped($0.name)) : HumanText.escaped($0.name) }
        let width = names.map(HumanText.width).max() ?? 0
        var out = ""
        for (name, member) in zip(names, members) {
            let gap = String(repeating: " ", count: width - HumanText.width(name) + 2)
            let text =
                listed == nil
                ? Table.text(of: member, words: words.union(Self.usualWords), localization)
                : Table.text(member.value, .plain, localization)
            out += name + gap + (emphasis?(member.name, member.value).map { $0.applied(to: text, colours) } ?? text) + "\n"
        }
        return out
    }
}
