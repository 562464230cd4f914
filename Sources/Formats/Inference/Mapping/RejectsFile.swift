import Core
import Tabular

/// The CSV of the lines that were not taken: line, column, rule, message. No values, so that the file can be handed on.
package enum RejectsFile {
    package static let header = Array(CSVWriter.record(["line", "column", "rule", "message"]).utf8)

    package static func lines(_ rejects: [Reject]) -> [UInt8] {
        rejects.flatMap {
            CSVWriter.record([String($0.line), $0.column.map(cell), $0.rule.description, $0.message]).utf8
        }
    }

    /// A column's name comes from the imported file, and people open the list in a spreadsheet.
    private static func cell(_ column: String) -> String {
        let name = column.showingHidden
        return Array(name.utf8).withUnsafeBytes { Apostrophe.isFormula($0) } ? "'" + name : name
    }
}
