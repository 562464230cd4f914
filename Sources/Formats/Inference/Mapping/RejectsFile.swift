import Core
import Tabular

/// The CSV of the lines that were not taken: line, column, rule, message. No values, so that the file can be handed on.
package enum RejectsFile {
    package static let header: [UInt8] = Array("line,column,rule,message\r\n".utf8)

    package static func lines(_ rejects: [Reject]) -> [UInt8] {
        // A column's name comes from the imported file, and people open the list in a spreadsheet.
        let lines = CSVLines(CSVDialect(hasByteOrderMark: true))
        return rejects.flatMap {
            lines.line([String($0.line), $0.column?.showingHidden, $0.rule.description, $0.message]).utf8
        }
    }
}
