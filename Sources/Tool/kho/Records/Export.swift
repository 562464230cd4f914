import ArgumentParser
import ClusterAdmin
import Configuration
import Console
import Core
import Imports
import KhoClient
import Localization
import Records
import Tabular
import Transfer

/// `kho export`
struct ExportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export", abstract: "Write the records of a dataset to a file.",
        discussion: """
            Records are written in key order, as CSV with a header line, as JSON lines, or as a workbook of Excel (.xlsx). kho import reads the same values from \
            each. A value that you may not see is written as {"withheld":true}, in a workbook as ‹withheld›, which an import rejects.

            For Excel, write a workbook: Excel reads CSV by its own settings, and drops the leading zeros of codes. A \
            workbook has at most 1,048,575 records and 32,767 characters in a cell; its times are Vietnam's (+07:00).

            In CSV, an empty cell is null and "" is an empty string. Text that an import could misread is quoted, such \
            as "NULL" and "#N/A". The first fraction may be quoted too, so that "4.567" is not read as thousands. A \
            list is a|b, or a JSON array if an element is empty, has a bar, comma or semicolon, or begins or ends with \
            a space.

            In CSV, a text that a spreadsheet could run gets an apostrophe, unless you give --exact. With --bom or \
            --separator ';' every text that begins with =, +, - or @ gets one. kho import removes it.

            The right to scan is needed; an agreement for export alone is not enough. All records are of one moment, \
            except that those which are erased meanwhile are left out. The progress is kept in FILE.kho-export, for \
            --resume. A resumed export ends with 2 unless the dataset is known to be unchanged, and a workbook starts again.

            An earlier file is replaced only when the export is complete. Until then the records are in FILE.kho-part.
            """)

    @Argument(help: ArgumentHelp("Dataset code.", valueName: "dataset"))
    var dataset: String
    @Option(name: .shortAndLong, help: ArgumentHelp("File to write (default: standard output).", valueName: "file"), completion: .file())
    var file: String?
    @Option(
        name: [.customShort("o"), .customLong("output"), .customLong("format")],
        help: "File format (default: by the file's name, else csv); json means jsonl.")
    var format: ExportFormat?
    @Flag(help: "Begin CSV with a byte order mark, by which Excel knows that it is UTF-8.")
    var bom = false
    @OptionGroup var text: ExactTextOption
    @Option(help: ArgumentHelp("Column separator of CSV; with ';' numbers have a decimal comma.", valueName: "sign"))
    var separator = CSVDialect.Separator.comma
    @Option(name: .customLong("where"), help: ArgumentHelp("Filter, such as \"district = 'D01' AND workers >= 5\".", valueName: "filter"))
    var filter = ""
    @Option(help: ArgumentHelp("Fields to write, comma-separated (default: all visible).", valueName: "names"))
    var fields: String?
    @Flag(help: "Continue an interrupted export.")
    var resume = false
    @OptionGroup var disclosure: DisclosureOptions
    @OptionGroup var transfer: TransferOptions

    mutating func validate() throws {
        // As in an import, "-" is the standard stream.
        if file == "-" { file = nil }
        guard !resume || file != nil else { throw ValidationError("--resume needs --file: only an export to a file can be continued") }
    }

    func run() async throws {
        let format = try ExportFormat.format(format, file: file)
        guard format == .csv || !bom && separator == .comma else {
            throw CommandError.usage("--bom and --separator are for CSV", remedy: "the command without them, or with --format csv")
        }
        guard format != .xlsx || file != nil || !Terminal.current().outputIsTerminal else {
            throw CommandError.usage("a workbook is not for a terminal", remedy: "kho export \(arguments) -f \(workbookName)")
        }
        let dialect = try text.dialect(bom: bom, separator: separator)
        try transfer.protect(from: file)
        let client = try await transfer.client()
        defer { client.close() }
        for attempt in 1... {
            if try await export(format, dialect, by: client, mayRepeat: attempt < Self.attemptsMax) { return }
            StandardStreams.note("the export begins again, since the node has lost its snapshot")
        }
    }

    private static let attemptsMax: Int = 3

    /// Returns false if the file should be begun again.
    private func export(_ format: ExportFormat, _ dialect: CSVDialect, by client: KhoClient, mayRepeat: Bool) async throws -> Bool {
        let dataset = try await client.dataset(named: dataset, context: disclosure.context)
        let (filter, named) = try await client.checking(dataset.code, disclosure.context) { () throws(CommandError) in
            (self.filter.isEmpty ? "" : try dataset.filter(self.filter), try dataset.fields(named: fields))
        }
        // "No right" is not "no value": a column that the caller may only write would hold neither.
        let chosen = named.filter { fields != nil || !dataset.writeOnly.contains($0.id) }
        let total = format == .xlsx ? try await countForWorkbook(client, dataset, filter) : nil
        let columns = RecordColumns(keyName: dataset.keyName, fields: chosen)
        var writer = RecordWriter(try await recordFormat(format, dialect, dataset, client), columns)
        let options = (separator == .comma ? "" : separator.rawValue) + (bom ? "+bom" : text.exact ? "+exact" : "")
        let query = ExportFile.Query(
            dataset: dataset.code, format: format.rawValue + options,
            filter: filter, fields: chosen.map(\.name).joined(separator: ","))
        var output = try ExportFile.open(file, format == .xlsx ? nil : query, resuming: resume)
        let last = output.lastKey
        output.stamp = last == nil ? Self.stamp(of: dataset) : output.stamp
        // By its token an export goes on only with the same rights. The state of release 0.4.0 has none.
        let selection = Selection(from: output.token.isEmpty ? last ?? [] : [], filter: filter)
        let old = output.records
        var progress = Progress(ProgressState(title: "export", total: total, unit: "records"), on: Terminal.current())
        let begun = MonotonicTime.now()
        do throws(CommandError) {
            let ids = fields == nil ? nil : chosen.map(\.id)
            let scan = client.scan(
                dataset.id, selection, batchRecords: UInt16(Limits.scanBatchRecords), readOptions(ids))
            // What is resumed was counted when it began.
            var batches = scan.asDownload(last == nil).at(ScanMoment(of: dataset)).steadyBatches(behind: output.token)
                .makeAsyncIterator()
            if last == nil { try Self.write { () throws(RecordWriterError) in try writer.begin(into: &output.pending) } }
            while let batch = try await Self.next(&batches) {
                // The file may have the first records already.
                try output.write(batch.drop { last?.lexicographicallyPrecedes($0.key) == false }, by: &writer)
                try output.endBatch(token: selection.from.isEmpty ? batches.token : [])
                progress.update(output.records - old)
            }
            while try Self.write({ () throws(RecordWriterError) in try writer.end(into: &output.pending) }) { try output.flushMany() }
        } catch {
            progress.finish(output.records - old)
            if error.number == WireError.momentLost.number, mayRepeat, !output.isStream, !resume { return false }
            try output.save()
            var failure = error
            if let file, format == .xlsx, output.isStream {
                failure.details.append("\(file) is not whole")
            } else if output.isResumable, error.number != ErrorCode.invalidToken.rawValue {
                if error.number == WireError.limitReached.number, let advice = error.remedy { failure.details.append(advice) }
                failure.remedy = "kho export \(RepeatedArguments().without(flags: ["--resume"])) --resume"
            }
            throw failure
        }
        if last != nil {
            let now = try? await client.describe(code: dataset.code)
            if output.stamp.isEmpty || output.stamp != now.map(Self.stamp) {
                StandardStreams.doubt("the file is not of one moment: records may have changed since its first part was written")
            }
        }
        if writer.tooLongCount > 0 {
            let count = HumanText.grouped(writer.tooLongCount)
            StandardStreams.doubt("values that are too long for a cell, and that only CSV or JSON can have: \(count)")
        }
        try output.finish()
        progress.finish(output.records - old)
        let seconds = MonotonicTime.now().milliseconds(since: begun) / 1_000
        let rate = seconds > 0 ? Int(Double(output.records - old) / seconds) : 0
        let count = HumanText.grouped(output.records), speed = HumanText.grouped(rate)
        StandardStreams.note(file.map { "\(count) records in \($0), \(speed)/s" } ?? "\(count) records, \(speed)/s")
        if format == .csv, file != nil, Terminal.current().errorsAreTerminal {
            StandardStreams.note("Excel drops the leading zeros of codes in CSV; for Excel: kho export \(arguments) -f \(workbookName)")
        }
        return true
    }

    /// Changes with every write to the dataset. Empty for a caller that does not see all of it.
    private static func stamp(of dataset: DatasetDescription) -> String {
        dataset.summary?.figures.map { "\($0.digest) \($0.changedAt ?? 0)" } ?? ""
    }

    private func readOptions(_ fields: [FieldID]?) -> ReadOptions {
        ReadOptions(fields: fields, context: disclosure.context, deadline: transfer.timeout.duration)
    }

    private var arguments: String { RepeatedArguments().ofAnyFormat }
    private var workbookName: String { Paths.unusedName(dataset, ".xlsx") }

    private func recordFormat(
        _ format: ExportFormat, _ dialect: CSVDialect, _ dataset: DatasetDescription, _ client: KhoClient
    ) async throws(CommandError) -> RecordFormat {
        guard format == .xlsx else { return format == .csv ? .csv(dialect) : .jsonl }
        var key: VersionKey?
        var index = LogIndex(0)
        if dataset.isEditable {
            do throws(KhoError) {
                let answer = try await client.describe("", dataset.id, after: DatasetID(0), nil, isForImport: true)
                key = answer.datasets.first?.versionKey
                index = answer.info.appliedIndex
            } catch { throw CommandError(error) }
        }
        let isVietnamese: Bool = Localization.current.language == .vietnamese
        return .workbook(
            dataset.workbookSource(time: WallClock.now(), isVietnamese: isVietnamese, key: key, index: index))
    }

    /// How many records there will be, as far as the caller may know. Throws if they are too many, before anything is written.
    private func countForWorkbook(_ client: KhoClient, _ dataset: DatasetDescription, _ filter: String) async throws(CommandError) -> Int? {
        guard dataset.actions.contains(.count) else { return nil }
        let count: UInt64
        do throws(KhoError) {
            count = try await client.count(dataset.id, Selection(filter: filter), readOptions(nil)).value
        } catch { throw CommandError(error) }
        guard count <= WorkbookLimits.records else {
            var error = RecordWriterError.tooManyRecords.commandError
            error.details = ["there are \(HumanText.grouped(count)); nothing was written"]
            throw error
        }
        return Int(count)
    }

    private static func next(_ batches: inout KhoScan.Batches.Iterator) async throws(CommandError) -> [ScanBatch.Row]? {
        do throws(KhoError) { return try await batches.next() } catch {
            var failure = CommandError(error)
            if failure.number == ErrorCode.invalidToken.rawValue {
                // What is no longer shown would look like fields without values.
                failure.message = "your rights to the dataset have changed during the export"
                failure.remedy = "repeat the command without --resume"
            }
            if failure.number == WireError.momentLost.number {
                failure.status = .tryAgain
                failure.remedy = "repeat the command"
            }
            throw failure
        }
    }

    private static func write<T>(_ body: () throws(RecordWriterError) -> T) throws(CommandError) -> T {
        do throws(RecordWriterError) { return try body() } catch { throw error.commandError }
    }
}
