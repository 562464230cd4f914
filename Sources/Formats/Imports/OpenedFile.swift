import Core
import Inference
import KhoClient
import Tabular

/// A file that is ready to be imported: its records, and what is known of it before anything is written.
package struct OpenedFile {
    /// The records, to be read once.
    package let records: FileRecords
    /// The options that were assumed because the caller gave none.
    package private(set) var assumptions: [OptionText] = []
    /// The keys of the file. With the hint `isExact`, nil unless `needsKeys` asks for them.
    package private(set) var keys: KeyHashes?
    /// Whether rows have no readable key, so that it does not show which records the file lacks.
    package private(set) var lacksKeys: Bool = false
    /// The line of the last record. Nil with the hint `isExact`.
    package private(set) var lastLine: Int?
    /// Fields that the file does not name and that keep their values in existing records. Empty with the hint
    /// `isExact`.
    package private(set) var kept: [FieldDefinition] = []
    /// Fields that the file does not name and that become null. Empty with the hint `isExact`.
    package private(set) var cleared: [FieldDefinition] = []
    /// If the file may be an export: the first line with a text that only the hint `isExact` would keep as it is.
    package private(set) var shortenedLine: Int?
    private var origin: Workbook.Origin?
    private var downloadedKeys: Set<UInt32> = []
    private var surveyed: SurveyedFile?
    /// The fields that some row has. Empty without `keys`.
    private var namedFields: [FieldID] = []
    /// Of a query: a log index from before it began.
    private var queriedAfter: LogIndex?

    /// Whether the rows are those of a query.
    package var isQuery: Bool { records.keyOfRow != nil }

    /// The code of the dataset from which the file was exported, if it says so.
    package var source: String? { records.versionColumn?.dataset ?? (origin?.dataset == "" ? nil : origin?.dataset) }
    /// That dataset, if it is another one.
    package private(set) var otherSource: DatasetDescription?
    /// When its export began, in milliseconds since 1970, if it says so.
    package var exportTime: Int64? { origin?.time }

    /// Reads the whole file once to find out how it is written. With the hint `isExact` it reads only the beginning.
    ///
    /// - Parameters:
    ///   - file: its name counts only with the hint `isExact`, to tell the format.
    ///   - hints: what the caller says of the file.
    ///   - dataset: as the caller sees it.
    ///   - isWhole: fields that the file does not name are to be cleared.
    ///   - needsKeys: with the hint `isExact`, the whole file is read once for its keys.
    ///   - describe: finds the dataset of a code as the caller sees it.
    ///   - codeDigits: asks the cluster how long codes are. Not called with the hint `isExact`.
    /// - Throws: if the file cannot be read, can be read in two ways, or is the workbook of a dataset that may be
    ///   more restricted.
    package init(
        _ file: InputFile, _ hints: ReadingHints, for dataset: DatasetDescription, isWhole: Bool,
        needsKeys: Bool = false, describe: (String) async -> DatasetDescription?, codeDigits: () async -> CodeDigits
    ) async throws(FileRefusal) {
        guard !hints.isExact else {
            let format = if let given = hints.format { given } else { try Self.exactFormat(of: file) }
            try self.init(exact: TextBlocks(file), format, hints, for: dataset, isWhole: isWhole)
            if needsKeys {
                let first = try OpenedFile(exact: TextBlocks(file), format, hints, for: dataset, isWhole: isWhole)
                let found = try first.readKeys()
                keys = found.keys
                lacksKeys = found.hasRejects
                namedFields = first.records.fields
            }
            return
        }
        try dataset.checkKey(from: hints.keyColumns)
        var hints = hints
        if hints.keyColumns.isEmpty, !dataset.keyParts.isEmpty,
            !SurveyedFile.hasKey(file, names: ColumnNames(dataset), hints)
        {
            hints.keyColumns = dataset.keyParts.map(\.name)
        }
        let surveyed = try SurveyedFile(file, names: ColumnNames(dataset), hints, codeDigits: await codeDigits())
        try self.init(surveyed, for: dataset, isWhole: isWhole)
        guard let source, source != dataset.code else { return }
        otherSource = await describe(source)
        // A dataset that the caller cannot see may be anything.
        guard otherSource?.isMoreRestricted(than: dataset) == false else {
            var refusal = FileRefusal(
                "the workbook was exported from dataset \(source), whose records may be more restricted",
                remedy: "choose this dataset's workbook, or copy the columns that belong here into a new file")
            refusal.restrictedSource = otherSource?.name ?? source
            throw refusal
        }
    }

    /// Opens a text in the form of an export, which may come from a pipe.
    package init(
        exact text: consuming TextBlocks, _ format: FileFormat, _ hints: ReadingHints, for dataset: DatasetDescription,
        isWhole: Bool
    ) throws(FileRefusal) {
        guard hints.keyColumns.isEmpty else {
            throw FileRefusal(
                "an exact import takes the keys as an export writes them",
                remedy: "leave out \(option: "exact") or \(option: "key-from")")
        }
        records = try FileRecords.exact(
            text, format, names: ColumnNames(dataset), normalises: hints.normalises,
            requiresAll: dataset.takesWholeRecords(isWhole))
    }

    /// The result of a query.
    ///
    /// - Parameter load: it has begun before the query; nil for a dry run.
    package init(
        _ table: TypedTable, _ reading: TypedReading, for dataset: DatasetDescription, isWhole: Bool,
        in load: RunningLoad?
    ) throws(FileRefusal) {
        let (records, keys) = try reading.records(
            of: table, requiresAll: dataset.takesWholeRecords(isWhole),
            keyDigits: dataset.importTerms?.digits.whole ?? 0)
        (self.records, self.keys, lastLine) = (records, keys, table.rowCount)
        lacksKeys = table.rowCount > 0 && keys.count == 0
        queriedAfter = load?.number
        try divide(missing: reading.missing, in: dataset, isWhole: isWhole)
    }

    private init(_ surveyed: SurveyedFile, for dataset: DatasetDescription, isWhole: Bool) throws(FileRefusal) {
        records = try surveyed.records(requiresAll: dataset.takesWholeRecords(isWhole))
        (assumptions, keys, lastLine) = (surveyed.assumptions, surveyed.keys, surveyed.lastLine)
        lacksKeys = surveyed.rows > 0 && surveyed.keys.count == 0
        shortenedLine = surveyed.shortenedLine
        origin = surveyed.origin
        self.surveyed = surveyed
        namedFields = records.fields
        try divide(missing: surveyed.missing, in: dataset, isWhole: isWhole)
        if versions(of: dataset) != nil { downloadedKeys = try surveyed.versionedKeys() }
    }

    /// Divides the fields without a column into those that are kept and those that are cleared.
    private mutating func divide(missing: [FieldDefinition], in dataset: DatasetDescription, isWhole: Bool)
        throws(FileRefusal)
    {
        let keeping = dataset.fieldsKept(isWhole: isWhole)
        kept = missing.filter { keeping.contains($0.id) }
        cleared = missing.filter { !keeping.contains($0.id) && dataset.schema.field($0.id) != nil }
        if dataset.needsEveryField(isWhole: isWhole), !cleared.isEmpty {
            let names = cleared.map(\.name).joined(separator: ", ")
            throw FileRefusal(
                "without the right to get or scan, the fields that the file lacks cannot be kept (\(names))",
                remedy: "add their columns, or give \(option: "whole") to clear them")
        }
    }

    /// Its column of versions, unless that is another dataset's.
    package func versions(of dataset: DatasetDescription) -> VersionColumn? {
        records.versionColumn.flatMap { $0.dataset == dataset.code ? $0 : nil }
    }

    /// How to write the unedited rows too; nil unless the file has versions of this dataset.
    package func adviceOnUneditedRows(in dataset: DatasetDescription) -> OptionText? {
        guard let column = versions(of: dataset), !downloadedKeys.isEmpty else { return nil }
        return "to write every row, give \(option: "ignore", column.heading) and \(option: "overwrite")"
    }

    /// Throws if the rows have versions of this dataset, and it has no records. The file is then meant to fill it, and
    /// its unedited rows would be left out.
    package func requireRecords(in dataset: DatasetDescription) throws(FileRefusal) {
        guard dataset.actions.contains(.scan), dataset.importTerms?.isEmpty == true,
            let advice = adviceOnUneditedRows(in: dataset)
        else { return }
        throw FileRefusal("the dataset has no records, and this workbook writes only edited rows", remedy: advice)
    }

    /// Throws if the file is a workbook of this dataset without versions, and records have changed since its export.
    /// Its rows would undo those changes, so only a writer that has seen or accepted them may skip this check.
    package func requireCurrent(in dataset: DatasetDescription) throws(FileRefusal) {
        guard source == dataset.code, records.versionColumn == nil, let exportTime,
            dataset.summary?.figures?.changedAt ?? 0 >= exportTime
        else { return }
        throw FileRefusal(
            "records were changed or deleted after this workbook was exported, and it may undo that",
            remedy: "export it again, or give \(option: "overwrite") to write it anyway")
    }

    /// Finds the records that have none of these keys, and are older than the file's download.
    package func surplus(
        beside keys: KeyHashes, in dataset: DatasetDescription, by client: KhoClient, timeout: Duration,
        context: RequestContext = RequestContext()
    ) async throws(KhoError) -> MirrorPlan {
        try await MirrorPlan(
            of: dataset, keeping: keys, by: client, timeout: timeout, context: context,
            after: (queriedAfter ?? versions(of: dataset)?.index, source == dataset.code ? exportTime : nil))
    }

    /// Adds what the file decides to the options. Throws if its rows are to be compared with their records, and the
    /// writer may not read these, or would reach its daily limit on the way.
    ///
    /// - Parameter isMirror: the keys of all records will be read too, and each record becomes equal to its row.
    package func prepare(_ options: inout ImportOptions, for dataset: DatasetDescription, isMirror: Bool = false)
        throws(KhoError)
    {
        if isMirror { records.fill(namedFields) }
        options.fileKeys = keys
        options.takesNames = !records.isExact && options.plannedWrite == nil
        options.downloadedKeys = downloadedKeys
        let column = versions(of: dataset)
        let hasVersions = column != nil
        if options.overwrites, let column, dataset.versionKey(of: column) == nil {
            throw .invalid(
                "--overwrite cannot tell which rows were edited: the workbook is of other rights or an older release")
        }
        if let downloaded = column?.fields, let missing = (kept + cleared).first(where: { downloaded.contains($0.id) }),
            let added = dataset.schema.fields.first(where: {
                !downloaded.contains($0.id) && !(kept + cleared).contains($0) && !dataset.writeOnly.contains($0.id)
            }), downloaded.fields.allSatisfy({ dataset.schema.field($0) != nil })
        {
            // A new field may have taken the name of a renamed one. All cells of that column would count as edited.
            throw .invalid(
                "the column \(added.name) was not in the download, and \(missing.name) is missing: correct the heading")
        }
        let read = dataset.schema.fields.filter {
            (hasVersions || !kept.contains($0)) && !dataset.writeOnly.contains($0.id)
        }
        let hasReadOnly = dataset.importTerms?.readsMore == true && read.contains { !dataset.writable.contains($0.id) }
        guard options.isPlan || !options.isDryRun && (hasVersions || hasReadOnly) else { return }
        guard dataset.knowsItsRecords else {
            throw .node(WireError(.denied, detail: "comparing the file with the records needs the action get or scan"))
        }
        guard let left = dataset.importTerms?.recordsLeft, let rows = keys?.count,
            dataset.hasPersonalKey || read.contains(where: { $0.sensitivity >= .personal })
        else { return }
        // A scan for a personal key counts as a question too, and so does each batch that is written.
        let each = dataset.hasPersonalKey && dataset.importTerms?.comparesByScan == true ? 2 : 1
        let listed = isMirror && dataset.hasPersonalKey ? Int(clamping: dataset.summary?.figures?.records ?? 0) : 0
        let batches = (rows + options.batchRecords - 1) / options.batchRecords
        guard rows * each + listed + batches > left else { return }
        let edited = column?.fields == nil ? rows : editedRows(RecordComparison(dataset, column, options)) ?? rows
        let needed = edited * each + listed + min(edited, batches)
        guard needed > left else { return }
        var error = WireError.limitReached
        error.detail = """
            comparing this file takes \(needed) records of the daily limit, and \(left) records are left; none was used; \
            keep only the changed rows in the file, or try tomorrow
            """
        throw .node(error)
    }

    /// The number of rows whose records must be read. It reads the file once more, and is nil if that fails.
    private func editedRows(_ rules: RecordComparison) -> Int? {
        guard let rows = try? surveyed?.records(requiresAll: false) else { return nil }
        rows.keepWithheld()
        var count = 0
        do throws(FileRefusal) {
            while let (_, outcome) = try rows.next() {
                if case .record(let row) = outcome, rules.edits(in: row) != nil { count += 1 }
            }
        } catch { return nil }
        return count
    }

    /// Reads all rows, and tells whether one has no readable key.
    private func readKeys() throws(FileRefusal) -> (keys: KeyHashes, hasRejects: Bool) {
        var keys = KeyHashes()
        var hasRejects = false
        // The import may accept such a row, and `hasRejects` must hold for it too.
        records.keepWithheld()
        while let (_, outcome) = try records.next() {
            let key = if case let .record(record) = outcome { record.key } else { records.rejectedKey }
            if let key { keys.insert(key) } else { hasRejects = true }
        }
        keys.sort()
        return (keys, hasRejects)
    }

    /// The format of an export, by the file's name or else by its first character: CSV never begins with `{`.
    private static func exactFormat(of file: InputFile) throws(FileRefusal) -> FileFormat {
        if let named = FileFormat(fileName: file.name) {
            guard named != .workbook else { throw .formatUnknown(file.name) }
            return named
        }
        var blocks = TextBlocks(file, blockBytes: 4_096)
        var text: [UInt8] = []
        _ = try blocks.append(to: &text)
        return text.first { !" \t\r\n".utf8.contains($0) } == UInt8(ascii: "{") ? .json : .csv
    }
}

extension DatasetDescription {
    /// How the columns of a query become records. Throws if a column is new, or a field has none.
    package func reading(of columns: [TypedColumn], _ hints: ReadingHints, isWhole: Bool) throws(FileRefusal)
        -> TypedReading
    {
        try checkKey(from: hints.keyColumns)
        var hints = hints
        if hints.keyColumns.isEmpty { hints.keyColumns = keyParts.map(\.name) }
        let expected = isWhole ? [] : schema.fields.filter { writable.contains($0.id) }
        return try TypedReading(columns, names: ColumnNames(self), hints, expected: expected)
    }

    /// Throws if keys of these columns would show personal data.
    fileprivate func checkKey(from columns: [String]) throws(FileRefusal) {
        for column in columns where !hasPersonalKey {
            guard case .field(let part) = ColumnNames(self).target(of: column), part.sensitivity >= .personal
            else { continue }
            throw FileRefusal(
                "the keys would have personal data, and the dataset's keys are not personal", column: column,
                remedy: "ask an administrator to give the dataset keySensitivity: personal")
        }
    }

    /// Whether a record replaces the existing one, and so needs every required field.
    fileprivate func takesWholeRecords(_ isWhole: Bool) -> Bool { isWhole || !knowsItsRecords }
}

extension FileFormat {
    /// The format that the extension of a file's name shows, if it is one that an export has.
    package init?(fileName: String) {
        let endings: [(String, FileFormat)] = [
            (".csv", .csv), (".jsonl", .json), (".ndjson", .json), (".xlsx", .workbook),
        ]
        guard let (_, format) = endings.first(where: { fileName.hasSuffix($0.0) }) else { return nil }
        self = format
    }
}

extension FileRefusal {
    /// An exact import cannot tell whether its input is CSV or JSON lines.
    package static func formatUnknown(_ name: String) -> FileRefusal {
        FileRefusal("the name \(name) does not show the file's format", remedy: "--format csv or --format jsonl")
    }
}
