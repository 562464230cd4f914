import ClusterAdmin
import Console
import Core
import Glibc
import JSON
import Tabular
import Wire

/// Where an export goes: the standard output, or a file with its state beside it (`FILE.kho-export`), so that an interrupted export can go on behind the
/// last record that is surely in the file. An earlier file is replaced only by `finish`.
package struct ExportFile: ~Copyable {
    /// What must be the same for an export to go on.
    package struct Query: Equatable, Sendable {
        var dataset: String
        var format: String
        var filter: String
        var fields: String

        /// Takes the texts as the state file has them.
        package init(dataset: String, format: String, filter: String, fields: String) {
            self.dataset = dataset
            self.format = format
            self.filter = filter
            self.fields = fields
        }
    }

    /// Nil for the standard output.
    private let file: OutputFile?
    /// Nil where the file cannot go on.
    private let query: Query?
    /// What is not in the file yet: whoever writes records appends here, and then says `wrote`.
    package var pending: [UInt8] = []
    private var bytes: Int
    /// The last record's key; nil before the first.
    package private(set) var lastKey: [UInt8]?
    /// The page token after the last whole batch, which holds only while the rights stay; empty for none.
    package private(set) var token: [UInt8]
    /// Records in the file, those of earlier runs included.
    package private(set) var records: Int
    /// Tells the state of the dataset when the file was begun; empty if that is not known.
    package var stamp: String = ""
    private var savedAt = MonotonicTime.now()
    /// A write failed, so the file may end with a part of `pending`.
    private var isTorn = false

    /// The state describes `FILE.kho-part`. An earlier release refuses it, and does not append to the earlier file.
    private static let schema = "kho.export.state/2"
    /// The state describes the file itself.
    private static let inPlaceSchema = "kho.export.state/1"
    private static let pendingMax = 1 << 18
    private static let saveMilliseconds: UInt64 = 1_000

    static func statePath(for path: String) -> String { path + ".kho-export" }

    private init(_ file: OutputFile?, _ query: Query?, bytes: Int = 0, records: Int = 0, lastKey: [UInt8]? = nil, token: [UInt8] = []) {
        self.file = file
        self.query = query
        self.bytes = bytes
        self.records = records
        self.lastKey = lastKey
        self.token = token
    }

    /// - Parameters:
    ///   - path: nil for the standard output.
    ///   - query: nil for a file that cannot go on, and begins anew.
    ///   - isPrivate: only the owner may read the file.
    package static func open(_ path: String?, _ query: Query?, resuming: Bool, isPrivate: Bool = false) throws(CommandError) -> ExportFile {
        guard let path else { return ExportFile(nil, nil) }
        guard resuming, let query else {
            let file = try OutputFile(path, isPrivate: isPrivate)
            // The state of an earlier export does not describe the new file.
            if file.way != .stream { unlink(statePath(for: path)) }
            return ExportFile(file, file.way == .part ? query : nil)
        }
        let state = try state(path, query)
        guard let key = Hex.decode(state["last_key"]?.string ?? ""), let length = state["bytes"]?.int, let count = state["records"]?.int, length >= 0,
            count >= 0, let token = Hex.decode(state["token"]?.string ?? "")
        else { throw .badData("\(statePath(for: path)) is not the progress file of an export", remedy: "repeat the command without --resume") }
        let file = try OutputFile(resuming: path, at: Int(length), inPlace: state["schema"]?.string == inPlaceSchema)
        var resumed = ExportFile(file, query, bytes: Int(length), records: Int(count), lastKey: key, token: token)
        resumed.stamp = state["stamp"]?.string ?? ""
        return resumed
    }

    /// Whether a state was saved, from which `--resume` continues.
    package var isResumable: Bool { file?.keepsPart == true }

    /// Whether the reader gets the records as they are written, also those of an export that fails.
    package var isStream: Bool { file == nil || file?.way == .stream }

    private static func state(_ path: String, _ query: Query) throws(CommandError) -> Document {
        let statePath = statePath(for: path)
        let bytes: [UInt8]
        do throws(FileError) { bytes = try FileAccess.bytes(statePath) } catch {
            guard error.code == ENOENT else { throw .file(error) }
            throw .file("there is no interrupted export: \(statePath) does not exist", remedy: "repeat the command without --resume")
        }
        let document: Document
        do throws(InputError) { document = try JSONReader.document(bytes, file: statePath) } catch { throw error.commandError }
        let old = Query(
            dataset: document["dataset"]?.string ?? "", format: document["format"]?.string ?? "", filter: document["where"]?.string ?? "",
            fields: document["fields"]?.string ?? "")
        guard [schema, inPlaceSchema].contains(document["schema"]?.string ?? ""), old == query else {
            throw .badData("the interrupted export had another dataset, format, --where or --fields", remedy: "repeat the command without --resume")
        }
        return document
    }

    /// Writes the records of a scan's batch. The loop over records is in `Tabular`, since this module is not optimised.
    package mutating func write(_ rows: ArraySlice<ScanBatch.Row>, by writer: inout RecordWriter) throws(CommandError) {
        var rest = rows
        while !rest.isEmpty {
            let first = rest.startIndex
            var failure: RecordWriterError?
            do throws(RecordWriterError) { try writer.write(&rest, into: &pending, until: Self.pendingMax) } catch { failure = error }
            // The records before a failure are pending too, so the state must count them.
            if rest.startIndex > first { try wrote(key: rows[rest.startIndex - 1].key, count: rest.startIndex - first) }
            if let failure { throw failure.commandError }
        }
    }

    /// Whole records were appended to `pending`, the last one with this key.
    package mutating func wrote(key: [UInt8], count: Int = 1) throws(CommandError) {
        lastKey = key
        records += count
        try flushMany()
    }

    /// A batch is written, and the scan goes on by this token. Saves the state about once a second.
    package mutating func endBatch(token: [UInt8]) throws(CommandError) {
        if !token.isEmpty { self.token = token }
        if query != nil, MonotonicTime.now() > savedAt.adding(milliseconds: Self.saveMilliseconds) { try save() }
    }

    /// Writes what is pending if it is much; whether it was.
    @discardableResult package mutating func flushMany() throws(CommandError) -> Bool {
        guard pending.count >= Self.pendingMax else { return false }
        try flush()
        return true
    }

    private mutating func flush() throws(CommandError) {
        guard let file else {
            StandardStreams.write(pending)
            pending.removeAll(keepingCapacity: true)
            return
        }
        isTorn = true
        try file.write(pending)
        if bytes % Limits.unsyncedOutputBytes + pending.count >= Limits.unsyncedOutputBytes { try file.sync() }
        isTorn = false
        bytes += pending.count
        pending.removeAll(keepingCapacity: true)
    }

    /// Makes what is written durable, then notes how far that is.
    package mutating func save() throws(CommandError) {
        guard !isTorn else { return }
        try flush()
        guard let file, let lastKey, let query else { return }
        savedAt = MonotonicTime.now()
        try file.sync()
        let document: Document = [
            "schema": .string(file.way == .inPlace ? Self.inPlaceSchema : Self.schema),
            "dataset": .string(query.dataset), "format": .string(query.format), "where": .string(query.filter),
            "fields": .string(query.fields), "last_key": .string(Hex.encode(lastKey)), "bytes": .int(Int64(bytes)), "records": .int(Int64(records)),
            "token": .string(Hex.encode(token)), "stamp": .string(stamp),
        ]
        // An export does not depend on its state, whose folder may not be writable.
        let text = Array((JSONWriter.indented(document) + "\n").utf8)
        if (try? FileAccess.replace(Self.statePath(for: file.path), text)) != nil { file.keepsPart = true }
    }

    /// Everything is written, durable, and in the place of the earlier file.
    package mutating func finish() throws(CommandError) {
        try flush()
        guard let file else { return }
        try file.finish()
        if file.way != .stream { unlink(Self.statePath(for: file.path)) }
    }
}
