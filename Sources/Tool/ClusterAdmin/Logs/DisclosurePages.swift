import Console
import Core
import JSON
import Localization
import Reports

/// The lines that a search finds as text, piece by piece, so that memory does not grow with their number.
package struct DisclosurePages {
    private let format: OutputFormat
    private let columns: [Table.Column]
    private let terminal = Terminal.current()
    private var widths: [Int]?
    /// Whether no line was found.
    package private(set) var isEmpty = true
    private let csv: CSVOutput

    private static let schema = "kho.disclosure.search/1"

    /// A CSV file has every member of a line.
    private static let members = [
        "time", "node", "event", "id", "index", "principal", "gateway", "dataset", "operation", "right", "fields",
        "purpose", "case", "endUser", "signed", "selection", "records", "keysNotFound", "keys", "persons", "stated",
    ]

    /// Begins an output without lines.
    package init(format: OutputFormat, showsKeys: Bool, isForSpreadsheet: Bool) {
        self.format = format
        csv = CSVOutput(on: terminal, isForSpreadsheet: isForSpreadsheet)
        let always: [Table.Column] = [
            .init("TIME", "time", .time), .init("NODE", "node"), .init("EVENT", "what"), .init("BY", "by"),
            .init("DATASET", "dataset"), .init("RIGHT", "right"), .init("FIELD", "fields"),
            .init("RECORDS", "records", .count), .init("NOT FOUND", "keysNotFound", .count),
            .init("PURPOSE", "why"),
        ]
        columns = always + (showsKeys ? [.init("KEYS", "keys")] : [])
    }

    /// The row with the members that only a table has.
    package static func shown(_ row: Document) -> Document {
        var why = row["purpose"] ?? .null
        if let purpose = why.string, row["stated"] == false {
            why = .string(Localization.current.text("(not stated) \(purpose)"))
        }
        let what = [row["event"], row["selection"]?["answer"]].compactMap { $0?.string }.joined(separator: ": ")
        let by = consumer(row["principal"]?.string ?? "")
        return .object(
            (row.members ?? []) + [.init("by", .string(by)), .init("what", .string(what)), .init("why", why)])
    }

    /// Returns the text of these rows.
    package mutating func take(_ rows: [Document]) -> String {
        guard !rows.isEmpty else { return "" }
        defer { isEmpty = false }
        switch format {
        case .table:
            return Table(columns: columns, rows: rows.map(Self.shown)).page(&widths, colours: terminal.coloursOutput)
        case .csv:
            let columns: [Table.Column] = Self.members.map { .named($0, $0, alignment: .left) }
            return (isEmpty ? opening() : "") + csv.text(of: rows, columns)
        case .json:
            return (isEmpty ? opening() : ",") + rows.map { "\n    " + JSONWriter.compact($0) }.joined(separator: ",")
        case .yaml:
            let text = YAMLWriter.text(["lines": .array(rows)])
            return isEmpty ? opening() + text : String(text.drop { $0 != "\n" }.dropFirst())
        }
    }

    /// Returns the text that comes after the last line, and adds the gaps to the command's result.
    ///
    /// - Parameter more: further members of JSON and YAML.
    package mutating func end(gaps: [LogGap], more: [Document.Member] = []) -> String {
        let whole: Completeness = CommandDoubts.add(gaps.completeness)
        let members: [Document.Member] = whole.members + gaps.members + more
        switch format {
        case .table:
            return (isEmpty ? Table(columns: columns, rows: []).page(&widths, colours: terminal.coloursOutput) : "")
                + whole.lines(on: terminal)
        case .csv: return isEmpty ? opening() : ""
        case .json:
            let rest = members.map { ",\n  \"\($0.name)\": \(JSONWriter.compact($0.value))" }
            return (isEmpty ? opening() + "]" : "\n  ]") + rest.joined() + "\n}\n"
        case .yaml: return (isEmpty ? opening() + "lines: []\n" : "") + YAMLWriter.text(.object(members))
        }
    }

    private mutating func opening() -> String {
        switch format {
        case .table: ""
        case .csv: csv.header(Self.members)
        case .json: "{\n  \"schema\": \"\(Self.schema)\",\n  \"lines\": ["
        case .yaml: YAMLWriter.text(["schema": .string(Self.schema)])
        }
    }

    /// `agency/system` of a consumer; any other principal as it is.
    package static func consumer(_ principal: String) -> String { String(principal.trimmingPrefix("consumer/")) }
}
