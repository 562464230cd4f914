import Console
import Imports
import KhoClient
import Tabular

/// The forms in which an export writes records.
package enum ExportFormat: String, CaseIterable, Sendable {
    case csv, jsonl, xlsx
}

extension ExportFormat {
    /// The format that was given, or the one that the file's name says; CSV on the standard output.
    package static func format(_ given: ExportFormat?, file: String?) throws(CommandError) -> ExportFormat {
        if let given { return given }
        guard let file else { return .csv }
        switch FileFormat(fileName: file) {
        case .csv?: return .csv
        case .json?: return .jsonl
        case .workbook?: return .xlsx
        case nil:
            throw .usage("the name \(file) does not show the file's format", remedy: "--format csv, jsonl or xlsx")
        }
    }
}
