import ArgumentParser
import Console
import Imports
import KhoClient
import Tabular

/// The forms in which an export writes records.
enum ExportFormat: String, CaseIterable, Sendable {
    case csv, jsonl, xlsx
}

extension ExportFormat: ExpressibleByArgument {
    /// `json` too, as other commands call it; an array of everything would have no use for a file that an import reads
    /// line by line.
    init?(argument: String) { self.init(rawValue: argument == "json" ? "jsonl" : argument) }
}

extension ExportFormat {
    /// The format that was given, or the one that the file's name says; CSV on the standard output.
    static func format(_ given: ExportFormat?, file: String?) throws(CommandError) -> ExportFormat {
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

extension CSVDialect.Separator: ExpressibleByArgument {}

extension RecordWriterError {
    /// As the end of a command.
    var commandError: CommandError {
        switch self {
        case .record: CommandError(.brokenAnswer(description))
        case .limit:
            .badData(.relayed(description), remedy: "write fewer records (--where) or fields (--fields), or CSV")
        case let .temporaryFile(error): .file(error)
        }
    }
}
