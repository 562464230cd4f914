import ArgumentParser
import ClusterAdmin
import Console
import Core
import Localization
import Reports
import Tabular
import Transfer

extension Language: ExpressibleByArgument {}

/// Where a report goes, in which form and in which language.
struct ReportOptions: ParsableArguments {
    @Option(
        name: .shortAndLong,
        help: ArgumentHelp("Write a workbook (.xlsx) or a page that prints on A4 (.html).", valueName: "file"),
        completion: .file())
    var file: String?
    @Option(help: "Language of the report (default: that of the messages).")
    var language: Language?
    @OptionGroup var output: OutputOptions

    /// Checks the file's name and begins the file, so that a wrong name shows before anything is asked.
    ///
    /// - Parameters:
    ///   - settings: of the command's connection, whose files are never overwritten.
    ///   - isPrivate: the report has personal data, and its file gets mode 600.
    func open(_ settings: Settings?, isPrivate: Bool = false) throws(CommandError) -> ReportOutput {
        let localization = language.map { Localization($0, showsLocalTimes: true) } ?? .current
        guard let file else { return ReportOutput(file: nil, options: output, localization: localization) }
        guard [".xlsx", ".html", ".htm"].contains(where: { file.lowercased().hasSuffix($0) }) else {
            throw .usage("the name of a report must end in .xlsx or .html: \(file)")
        }
        try ProtectedFiles.check(file, settings: settings)
        let begun = try OutputFile(file, isPrivate: isPrivate)
        return ReportOutput(file: begun, options: output, localization: localization)
    }
}

/// The destination of one report. An earlier file stays as it is unless `write` succeeds.
struct ReportOutput {
    fileprivate let file: OutputFile?
    fileprivate let options: OutputOptions
    fileprivate let localization: Localization
    /// What the command line has left out of the report. They become its first notes.
    var selections: [Message] = []

    var language: Language { localization.language }

    /// Writes the file, or else prints the tables. `-o json`, `yaml` and `csv` print `data`, with or without a file.
    func write(_ document: ReportDocument, data: Report) throws(CommandError) {
        var document: ReportDocument = document.lacking(CommandDoubts.add(document.completeness))
        var data: Report = data
        data.completeness = document.completeness
        document.notes = selections + document.notes
        if let file {
            try file.write(bytes(of: document, for: file.path))
            try file.finish()
            StandardStreams.note("the report is in \(file.path)")
        }
        if options.output != .table {
            options.print(data)
        } else if file == nil {
            StandardStreams.write(document.text(on: Terminal.current(), in: localization))
        }
    }

    private func bytes(of document: ReportDocument, for path: String) throws(CommandError) -> [UInt8] {
        guard path.lowercased().hasSuffix(".xlsx") else { return document.page(in: localization).bytes }
        do throws(RecordWriterError) { return try document.workbook(in: localization) } catch {
            var failure = error.commandError
            if case .limit = error { failure.remedy = "a file name that ends in .html" }
            throw failure
        }
    }
}
