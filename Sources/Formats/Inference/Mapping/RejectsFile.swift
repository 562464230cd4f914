import Core
import Tabular

/// The CSV of the lines that were not taken: line, column, rule, message. No values, so that the file can be handed on.
/// That of a query also has the key, since nothing else finds the row at the source.
package enum RejectsFile {
    /// The beginning of every such file.
    package static let titles: [UInt8] = Array("line,column,rule,message".utf8)

    package static func header(hasKeys: Bool = false) -> [UInt8] { titles + (hasKeys ? ",key\r\n" : "\r\n").utf8 }

    package static func lines(_ rejects: [Reject], hasKeys: Bool = false) -> [UInt8] {
        // A column's name comes from the imported file, and people open the list in a spreadsheet.
        let lines = CSVLines(CSVDialect(hasByteOrderMark: true))
        return rejects.flatMap { reject in
            let cells = [String(reject.line), reject.column?.showingHidden, reject.rule.description, reject.message]
            return lines.line(hasKeys ? cells + [reject.key] : cells).utf8
        }
    }
}
