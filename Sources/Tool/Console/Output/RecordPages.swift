import Core
import JSON
import Records
import Tabular

/// Many records as text, page by page, so that memory does not grow with their number.
///
/// JSON is one document, `{schema, dataset, records: […]}`, with a record a line. A table's heading is above the first
/// page, and its columns may get wider on later ones.
package struct RecordPages {
    private let rows: RecordRows
    private let format: OutputFormat
    private let terminal: Terminal
    private var page: [Document] = []
    private var widths: [Int]?
    private var count = 0
    private let csv: CSVOutput

    /// Rows of one page.
    private static let pageRows = 200

    package init(rows: RecordRows, format: OutputFormat, terminal: Terminal, dialect: CSVDialect = CSVDialect()) {
        csv = CSVOutput(on: terminal, dialect)
        self.rows = rows
        self.format = format
        self.terminal = terminal
    }

    private static let schema = "kho.records/1"

    /// Returns the text before the first record.
    package mutating func begin() -> String {
        switch format {
        case .table: ""
        case .csv: csv.header(rows.columns.map(\.title))
        case .json:
            "{\n  \"schema\": \"\(Self.schema)\",\n  \"dataset\": \(JSONWriter.compact(.string(rows.dataset.code))),\n  \"records\": ["
        case .yaml: YAMLWriter.text(["schema": .string(Self.schema), "dataset": .string(rows.dataset.code)])
        }
    }

    /// Returns the text that is ready to print.
    package mutating func take(_ record: Record) -> String {
        page.append(rows.document(of: record))
        return page.count == Self.pageRows ? flush() : ""
    }

    /// Returns the text of the records that are held back.
    package mutating func flush() -> String {
        defer { page = [] }
        switch format {
        case .table:
            guard !page.isEmpty || widths == nil else { return "" }
            return Table(columns: rows.columns, rows: page, emphasis: RecordRows.emphasis).page(
                &widths, colours: terminal.coloursOutput)
        case .csv: return csv.text(of: page, rows.columns)
        case .json:
            return page.map { row in
                count += 1
                return (count == 1 ? "\n    " : ",\n    ") + JSONWriter.compact(row)
            }.joined()
        case .yaml:
            guard !page.isEmpty else { return "" }
            defer { count += page.count }
            let text = YAMLWriter.text(["records": .array(page)])
            return count == 0 ? text : String(text.drop { $0 != "\n" }.dropFirst())
        }
    }

    /// Returns the remaining records and the text after the last record.
    package mutating func end() -> String {
        let rest = flush()
        return switch format {
        case .table, .csv: rest
        case .json: rest + (count == 0 ? "]\n}\n" : "\n  ]\n}\n")
        case .yaml: count == 0 ? "records: []\n" : rest
        }
    }
}
