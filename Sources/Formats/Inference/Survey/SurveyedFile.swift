import Core
import Records
import Tabular

/// A file after the first pass: how it is read, and what was taken for granted.
package struct SurveyedFile {
    package let layout: FileLayout
    package let reading: Reading
    /// What a person should know of how the file is read. Empty for a file in the form of a Kho export.
    package let assumptions: [OptionText]
    /// The assumptions where the file's writer may have meant something else.
    var doubts: ArraySlice<OptionText> { assumptions.suffix(doubtCount) }
    /// Fields of the dataset that the file does not name.
    package let missing: [FieldDefinition]
    /// Rows with something in them, and the last one's line.
    package let rows: Int
    package let lastLine: Int
    package let keys: KeyHashes
    /// The first line that only an exact import leaves unchanged, in a text file that may be a Kho export.
    package let shortenedLine: Int?
    private let names: ColumnNames
    private let asides: [(line: Int, kind: RowSorter.Aside)]
    private let widthMax: Int
    private let doubtCount: Int
    private let joinedKey: JoinedKey?
    private let omission: FileRefusal?
    private let wrappedKeys: [[UInt8]]
    private let versionIndex: Int?

    /// Nil unless the file is a workbook with the second sheet of an export.
    package var origin: Workbook.Origin? {
        if case .sheet(let workbook, _) = layout.rows { workbook.origin } else { nil }
    }

    /// Whether the file has a column for the key. It reads only the beginning.
    package static func hasKey(_ file: InputFile, names: ColumnNames, _ options: ReadingHints) -> Bool {
        let search = LayoutSearch(file: file, names: names, options: options)
        do throws(FileRefusal) {
            let layout = try search.layout()
            var headings = layout.columns.map(\.name)
            if layout.isJSON {
                let reader = try layout.open()
                var row = FileRow()
                _ = try reader.next(&row)
                headings = reader.names
            }
            return headings.contains { names.target(of: $0) == .key && !options.ignored.contains($0) }
        } catch { return error != search.noHeader }
    }

    /// Reads the whole file once.
    ///
    /// - Parameter codeDigits: what is known of the codes that the file may name.
    package init(
        _ file: InputFile, names: ColumnNames, _ options: ReadingHints = ReadingHints(),
        codeDigits: CodeDigits = CodeDigits()
    ) throws(FileRefusal) {
        let parts = options.keyColumns.isEmpty ? nil : try KeyParts(options.keyColumns, of: names)
        let sought = parts?.names ?? names
        var layout = try LayoutSearch(file: file, names: sought, options: options).layout()
        layout.findTitlesOlderThanTheKeys(sought)
        var survey = Survey(layout, names: sought, options: options, codeDigits: codeDigits, keyParts: parts)
        try survey.run()
        let indices = try parts?.indices(in: survey) ?? []
        var decision = ReadingDecision(parts == nil ? survey : survey.withJoinedKey, options)
        var reading = try decision.reading()
        for (index, column) in reading.columns.enumerated() {
            guard let field = column.target.field, field.kind == .string else { continue }
            reading.columns[index].takesDates = [column.name, field.name].contains { options.dates.columns[$0] != nil }
        }
        let joinedKey = parts?.finish(&reading, at: indices, survey)
        (self.reading, self.joinedKey) = (reading, joinedKey)
        let doubts = survey.doubts
        (assumptions, doubtCount) = (layout.notes + decision.assumptions + doubts, doubts.count)
        (asides, widthMax, omission) = (survey.asides, survey.widthMax, survey.omission)
        let columns = reading.columns
        versionIndex = columns.firstIndex { VersionColumn(heading: $0.name) != nil && !survey.isIgnored($0.name) }
        missing = names.schema.fields.filter { field in !columns.contains { $0.target.field?.id == field.id } }
        let mayBeOwn =
            parts == nil && layout.encoding == .utf8
            && columns.allSatisfy { names.exactTarget(of: $0.name) != .unknown }
        let changed: [Int] = survey.columns.flatMap { [$0.shortenedLine, $0.wrappedKeyLine] }
        shortenedLine = mayBeOwn ? changed.filter { $0 > 0 }.min() : nil
        self.layout = layout
        self.names = names
        wrappedKeys = parts == nil ? survey.wrappedKeys : []
        (rows, lastLine) = (survey.rows, survey.lastLine)
        keys = try survey.rows > 0 ? joinedKey?.keys(in: layout) ?? survey.keys : survey.keys
    }

    /// The records, from the first on.
    ///
    /// - Parameter requiresAll: a record without a value for a required field is rejected.
    package func records(requiresAll: Bool) throws(FileRefusal) -> FileRecords {
        let repeated = keys.repeated
        var mapping = RecordMapping(reading, names: names, requiresAll: requiresAll, repeated: repeated)
        mapping.joinedKey = joinedKey
        mapping.check = RowCheck(reading, schema: names.schema, joinedKey: joinedKey, repeated: repeated)
        let records = FileRecords(try layout.open(), mapping)
        (records.asides, records.widthMax, records.omission) = (asides[...], widthMax, omission)
        records.wrappedKeys = wrappedKeys
        records.versionIndex = versionIndex
        return records
    }

    /// `RowVersion.key` of all versions in the file. It reads the file once more.
    package func versionedKeys() throws(FileRefusal) -> Set<UInt32> {
        guard let versionIndex else { return [] }
        let reader = try layout.open()
        var (row, keys) = (FileRow(), Set<UInt32>())
        while try reader.next(&row) {
            if let version = row.withText(at: versionIndex, { RowVersion(text: $0) }) { keys.insert(version.key) }
        }
        return keys
    }
}

extension FileLayout {
    /// An export keeps its meaning if the key gets a title later that one of its columns has too.
    fileprivate mutating func findTitlesOlderThanTheKeys(_ names: ColumnNames) {
        guard isExportedSheet, names.keyTitle != nil else { return }
        let earlier = names.withoutKeyTitle
        for index in columns.indices where columns[index].target == .unknown {
            columns[index].target = earlier.target(of: columns[index].name)
        }
    }
}

/// The records of a file, one after the other.
package final class FileRecords {
    private let reader: any RowReader
    private var mapping: RecordMapping
    private var row = FileRow()
    /// The rows ahead that the first pass has found to be no records.
    fileprivate var asides: ArraySlice<(line: Int, kind: RowSorter.Aside)> = []
    fileprivate var widthMax = Int.max
    /// Why these may not be all of the file's records: a part of it was left out by a guess. Nothing may be removed for
    /// not being among them.
    package fileprivate(set) var omission: FileRefusal?
    /// The keys that are written with a line break or a tab. Each gets a space there, unless it is kept.
    package fileprivate(set) var wrappedKeys: [[UInt8]] = []
    fileprivate var versionIndex: Int?
    /// Finds the key of a row by its line. Only the rows of a query have it, whose numbers tell nobody anything.
    package internal(set) var keyOfRow: ((Int) -> String?)?

    /// Nil if the rows have no versions.
    package var versionColumn: VersionColumn? {
        versionIndex.flatMap { VersionColumn(heading: mapping.reading.columns[$0].name) }
    }

    /// The key of the row that `next` has just rejected; nil if it is not readable.
    package var rejectedKey: [UInt8]? { mapping.rejectedKey }

    /// Whether every text is taken as it is.
    package var isExact: Bool { mapping.reading.isExact }

    package init(_ reader: any RowReader, _ mapping: RecordMapping) {
        self.reader = reader
        self.mapping = mapping
    }

    /// Leaves these of the `wrappedKeys` as they are, since the dataset has them.
    package func keep(_ keys: [[UInt8]]) { mapping.keep(keys) }

    /// Makes `Value.withheld` of a withheld cell, in place of a reject.
    package func keepWithheld() { mapping.keepWithheld() }

    /// The fields of the columns that are known so far.
    package var fields: [FieldID] {
        mapping.reading.columns.compactMap { if case .field(let field) = $0.target { field.id } else { nil } }
    }

    /// Gives each record a null for those of these fields that its object of JSON lacks.
    package func fill(_ fields: [FieldID]) { mapping.filled = mapping.reading.isJSON ? fields : [] }

    /// The next record, or why it is none; nil at the end. Throws where the file cannot be read any further.
    package func next() throws(FileRefusal) -> (line: Int, outcome: RecordMapping.Outcome)? {
        guard let rejects = try advance() else { return nil }
        mapping.rejectedKey = nil
        let outcome = rejects.isEmpty ? mapping.map(row) : .rejected(rejects)
        guard let versionIndex, case .record(var record) = outcome else { return (row.line, outcome) }
        record.version = row.withText(at: versionIndex) { RowVersion(text: $0) }
        return (row.line, .record(record))
    }

    /// A faster `next` for a caller that needs no values. A valid record has no rejects.
    func nextRejects() throws(FileRefusal) -> (line: Int, rejects: [Reject])? {
        guard let rejects = try advance() else { return nil }
        return (row.line, rejects.isEmpty ? mapping.rejects(of: row) : rejects)
    }

    /// Reads the next row. Returns what is wrong with it whatever its cells say; nil at the end.
    private func advance() throws(FileRefusal) -> [Reject]? {
        while try reader.next(&row) {
            if let fault = row.fault { return [Reject(line: row.line, rule: .notJSON, message: fault)] }
            guard mapping.reading.isExact || mapping.reading.isTyped || row.hasContent else { continue }
            if let aside = asides.first, aside.line == row.line {
                asides.removeFirst()
                let column = mapping.names.keyName
                return [Reject(line: row.line, column: column, rule: .missingKey, message: aside.kind.rawValue)]
            }
            // A row whose values were cleared is one that was deleted.
            if let versionIndex, row.cells.indices.allSatisfy({ $0 == versionIndex || row.withText(at: $0, \.isEmpty) })
            {
                continue
            }
            let known = mapping.reading.columns.count
            if row.cells.count > widthMax {
                let message = "the line has \(row.cells.count) cells, but the header has \(known)"
                return [Reject(line: row.line, rule: .cells, message: message)]
            }
            if reader.names.count > known { mapping.add(columns: columns(reader.names[known...])) }
            return []
        }
        return nil
    }

    private func columns(_ names: ArraySlice<String>) -> ArraySlice<Reading.Column> {
        let known = mapping.names
        return names.map { name in
            .init(name, mapping.reading.isExact ? known.exactTarget(of: name) : known.target(of: name))
        }[...]
    }
}
