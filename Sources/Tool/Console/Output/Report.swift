import Core
import JSON
import Localization
import Reports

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
    /// What the answer lacks. JSON and YAML state it, unless this is nil.
    package var completeness: Completeness?
    /// The member of the body whose rows the table and the CSV file show; nil if the body itself is the one row.
    package var rows: String?
    /// The table's columns; every member if empty.
    package var columns: [Table.Column]
    /// What the table and the CSV file show instead of a body that is one row: a flat object. Its names are those of fields or of keys in a file, and so
    /// the same in each language.
    package var listed: Document?
    /// The members of `listed` that hold times.
    package var timestamps: Set<String> = []
    /// Members of a body that is one row whose texts are words of Kho's own, besides `usualWords`.
    package var words: Set<String> = []
    /// Members that hold such words in every report.
    private static let usualWords: Set<String> = ["role", "state", "effect", "certificateFault"]
    /// Members that JSON, YAML and CSV have, and the text for people has not: a log index means nothing to a clerk.
    package var omittedInText: Set<String>
    /// A line above the table.
    package var heading: String?
    /// Finished text above the table, which is neither translated nor escaped.
    package var preface: String = ""
    package var emphasis: (@Sendable (String, Document) -> Emphasis?)?
    /// What people read in place of the members of a body that is one row, or else below the table. Labels are words of
    /// Kho's own; texts are in the reader's language already.
    package var lines: (@Sendable (Localization) -> [Line])?

    /// See `Table.details`.
    package var details: (@Sendable (_ row: Document, Localization) -> [String])?

    package typealias Line = (label: String, text: String)

    package init(
        schema: String, body: Document, rows: String? = nil, columns: [Table.Column] = [], heading: String? = nil,
        words: Set<String> = [], completeness: Completeness? = nil,
        omittedInText: Set<String> = [], emphasis: (@Sendable (String, Document) -> Emphasis?)? = nil
    ) {
        self.schema = schema
        self.body = body
        self.completeness = completeness
        self.rows = rows
        self.columns = columns
        self.heading = heading
        self.words = words
        self.omittedInText = omittedInText
        self.emphasis = emphasis
    }

    /// What goes to the standard output, with a line feed at its end.
    package func rendered(
        _ format: OutputFormat, on terminal: Terminal = Terminal(), in localization: Localization = .current
    ) -> String {
        switch format {
        case .json: return JSONWriter.indented(whole) + "\n"
        case .yaml: return YAMLWriter.text(whole)
        case .csv: return csv(by: CSVOutput(on: terminal))
        case .table:
            var localization = localization
            localization.spellsOut = terminal.outputIsTerminal
            var out = heading.map { Emphasis.heading.applied(to: Self.shown($0, localization), terminal.coloursOutput) + "\n" } ?? ""
            out += preface
            let own = lines.map { lines in
                Self.aligned(lines(localization).map { (localization.word($0.label), HumanText.escaped($0.text)) })
            }
            guard rows != nil || !columns.isEmpty else { return out + (own ?? list(colours: terminal.coloursOutput, localization)) }
            var table = table
            table.columns.removeAll { omittedInText.contains($0.member) }
            table.localization = localization
            table.details = details
            table.width = min(max(terminal.columns, 60), 120)
            out += table.rendered(colours: terminal.coloursOutput)
            if let own, !own.isEmpty { out += "\n" + own }
            return out
        }
    }

    /// The rows as CSV, below their header.
    package func csv(by output: CSVOutput) -> String {
        let table: Table = table
        let columns: [Table.Column] = table.columns.filter { !$0.isLastInFiles } + table.columns.filter(\.isLastInFiles)
        return output.header(columns.map(\.member)) + output.text(of: table.rows, columns)
    }

    /// A heading may have several lines.
    private static func shown(_ heading: String, _ localization: Localization) -> String {
        let lines = heading.split(separator: "\n", omittingEmptySubsequences: false)
        return localization.lines(lines.map { HumanText.escaped(String($0)) }.joined(separator: "\n"))
    }

    private var whole: Document {
        let own: [Document.Member] = (body.members ?? []).filter { completeness == nil || $0.name != "complete" }
        return .object([.init("schema", .string(schema))] + own + (completeness?.members ?? []))
    }

    private var table: Table {
        let rows = rows.map { body[$0]?.array ?? [] } ?? [listed ?? body]
        return columns.isEmpty ? Table(rows: rows) : Table(columns: columns, rows: rows, emphasis: emphasis)
    }

    /// A single object: its members below one another.
    private func list(colours: Bool, _ localization: Localization) -> String {
        Self.aligned(((listed ?? body).members ?? []).filter { !omittedInText.contains($0.name) }.map { member in
            let name = HumanText.escaped(member.name)
            let text =
                listed == nil
                ? Table.text(of: member, words: words.union(Self.usualWords), localization)
                : timestamps.contains(member.name)
                    ? Table.text(ofTimestamp: member.value, localization) : Table.text(member.value, .plain, localization)
            let shown = emphasis?(member.name, member.value).map { $0.applied(to: text, colours) } ?? text
            return (listed == nil ? localization.word(name) : name, shown)
        })
    }

    private static func aligned(_ lines: [Line]) -> String {
        let width = lines.map { HumanText.width($0.label) }.max() ?? 0
        return lines.map { $0.label + String(repeating: " ", count: width - HumanText.width($0.label) + 2) + $0.text + "\n" }.joined()
    }
}
