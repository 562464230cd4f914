import Core
import Tabular

/// The output of every command with `-o csv`.
package struct CSVOutput {
    private let lines: CSVLines
    /// Characters that a terminal would act on are written as escapes.
    private let isEscaping: Bool

    /// For a report, which people read.
    ///
    /// - Parameter isForSpreadsheet: `--bom`.
    package init(on terminal: Terminal, isForSpreadsheet: Bool = false) {
        self.init(on: terminal, CSVDialect(hasByteOrderMark: isForSpreadsheet, isReport: true))
    }

    /// For records.
    package init(on terminal: Terminal, _ dialect: CSVDialect) {
        lines = CSVLines(dialect)
        isEscaping = terminal.outputIsTerminal
    }

    /// The first line.
    package func header(_ names: [String]) -> String { lines.header(names.map(shown)) }

    /// A line for each row.
    package func text(of rows: [Document], _ columns: [Table.Column]) -> String {
        var text: String = ""
        for row in rows {
            let values: [Document] = columns.map { $0.value(in: row) }
            let cells: [String?] = values.map { CSVWriter.cell($0).map(shown) }
            text += lines.line(cells) { Self.isNumber(values[$0], in: columns[$0]) }
        }
        return text
    }

    private func shown(_ text: String) -> String { isEscaping ? HumanText.escaped(text) : text }

    /// A document has a decimal as a text. So `-1.50` counts as a number, except in a column that is for texts.
    private static func isNumber(_ value: Document, in column: Table.Column) -> Bool {
        guard let text = value.string else { return true }
        return column.alignment != .left && text.hasPrefix("-") && text.last?.isNumber == true && Double(text) != nil
    }
}
