import Core
import Records

/// What the batch at hand does to indexes, collected while its operations are judged: the old records are still there
/// then. Keeps its memory.
struct PendingEntries {
    /// An entry's key in `bytes`.
    struct Entry {
        let key: Range<Int>
        /// Its beginning that no other entry may have; empty if it collides with nothing.
        let unique: Range<Int>
    }

    /// One operation's effect on one index. In the order of the operations.
    struct Move {
        let index: UInt32
        /// Where the record's key lies in the log entry.
        let key: Range<Int>
        /// The entries before and after the operation; nil where there is no record.
        let old: Entry?, new: Entry?
        /// The field that a refusal names.
        let field: FieldID?
    }

    private(set) var moves: [Move] = []
    private(set) var bytes: [UInt8] = []

    mutating func removeAll() {
        moves.removeAll(keepingCapacity: true)
        bytes.removeAll(keepingCapacity: true)
    }

    /// Adds a move for each index but those whose fields keep their values.
    mutating func add(
        key: Range<Int>, in entry: RawSpan, from old: RecordView?, to new: RecordView?, _ target: Applier.WriteTarget
    ) {
        for layout in target.indexes {
            if let old, let new, Self.agree(old, new, in: layout.index.columns) { continue }
            var (before, after): (Entry?, Entry?)
            if let old { before = append(layout, of: old, key: entry.extracting(key)) }
            if let new { after = append(layout, of: new, key: entry.extracting(key)) }
            // Other texts may fold alike.
            if let before, let after, bytes[before.key] == bytes[after.key] { continue }
            // One that the writer knows of.
            let named = layout.index.columns.prefix(layout.index.uniqueColumns).first {
                target.plan.writable.contains($0.field)
            }
            moves.append(Move(index: layout.index.id, key: key, old: before, new: after, field: named?.field))
        }
    }

    /// Appends the key of a record's entry to `bytes`.
    mutating func append(_ layout: IndexKey, of record: borrowing RecordView, key: RawSpan) -> Entry {
        let start = bytes.count
        let unique = layout.appendEntry(of: record, key: key, to: &bytes)
        return Entry(key: start..<bytes.count, unique: start..<start + unique)
    }

    /// Null and missing are alike.
    private static func agree(_ old: borrowing RecordView, _ new: borrowing RecordView, in columns: [Column]) -> Bool {
        for column in columns {
            let (a, b) = (old.slot(of: column.field), new.slot(of: column.field))
            guard let a, let b else {
                if a?.isNull == false || b?.isNull == false { return false }
                continue
            }
            guard a.length == b.length, old.content(a).order(new.content(b)) == 0 else { return false }
        }
        return true
    }
}
