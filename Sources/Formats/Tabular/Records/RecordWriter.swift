import Core
import Records
import Wire

/// The forms in which records are written as a file.
package enum RecordFormat: Equatable, Sendable {
    case csv(CSVDialect = CSVDialect())
    case jsonl
    case workbook(WorkbookSource)
}

/// Writes records as a file, piece by piece: each call appends bytes to a buffer, from which the caller takes them to
/// wherever the file goes. So memory does not grow with the number of records.
package struct RecordWriter: ~Copyable {
    private enum Form {
        case csv(CSVRecords)
        case jsonl(JSONRecords)
        case workbook(WorkbookRecords)
    }

    private let form: Form
    private var csv = CSVRecords.State()

    package init(_ format: RecordFormat, _ columns: RecordColumns) {
        form =
            switch format {
            case let .csv(dialect): .csv(CSVRecords(columns, dialect))
            case .jsonl: .jsonl(JSONRecords(columns))
            case let .workbook(source): .workbook(WorkbookRecords(columns, source))
            }
    }

    /// The values that a workbook has a mark for, since no cell can hold them.
    package var tooLongCount: Int { if case let .workbook(records) = form { records.tooLongCount } else { 0 } }

    /// Appends what appears before the first record.
    package mutating func begin(into out: inout [UInt8]) throws(RecordWriterError) {
        switch form {
        case let .csv(records): records.writeHeader(into: &out)
        case .jsonl: break
        case let .workbook(records): try records.begin(into: &out)
        }
    }

    /// Takes a record as it came from a node, in the layout of `RecordLayout`, and appends it; of a workbook, what is
    /// compressed by now. Throws if the bytes do not fit their checksum and the key, and appends nothing then.
    package mutating func write(
        record: RawSpan, key: RawSpan, into out: inout [UInt8]
    ) throws(RecordWriterError) {
        do throws(RecordError) {
            switch form {
            case let .csv(records):
                return try records.write(record: record, key: key, state: &csv, into: &out)
            case let .jsonl(records): return try records.write(record: record, key: key, into: &out)
            case .workbook: break
            }
        } catch { throw .record(error) }
        if case let .workbook(records) = form { try records.write(record: record, key: key, into: &out) }
    }

    /// Appends records from the front of a scan's batch, until none is left or `out` has `bytes` bytes or more. At
    /// least one is written, if there is one. `rows` loses those that were written, also if this throws.
    package mutating func write(
        _ rows: inout ArraySlice<ScanBatch.Row>, into out: inout [UInt8], until bytes: Int
    ) throws(RecordWriterError) {
        while let row = rows.first {
            try write(record: row.record.span.bytes, key: row.key.span.bytes, into: &out)
            rows.removeFirst()
            if out.count >= bytes { return }
        }
    }

    /// Appends up to 256 KB of what follows the last record. Returns false when nothing is left.
    package mutating func end(into out: inout [UInt8]) throws(RecordWriterError) -> Bool {
        guard case let .workbook(records) = form else { return false }
        return try records.end(into: &out)
    }
}
