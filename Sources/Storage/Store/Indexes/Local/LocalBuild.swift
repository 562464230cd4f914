import Catalogue
import Core
import LMDB
import Records

/// One node's work on a declared index, in portions between log entries. It changes no outcome and no digest.
///
/// It scans the records, sorts their entries, and appends these to the tree. Meanwhile it notes what writes do to the
/// records that it has scanned, and repeats that last. For example, if record `k` changes from `a` to `b` after the scan
/// has passed it, the build appends `a k`, and later removes it and inserts `b k`.
///
/// Invariant: the entries in the tree and in the sort, corrected by the notes, are those of the records that `status`
/// covers. Owned by the `Applier`, and lost with it.
struct LocalBuild {
    private enum Phase {
        /// Removes what an earlier build of the same index has left in the tree.
        case clearing
        case scanning, appending, correcting
    }

    /// Records or entries in one portion, and corrections, each of which changes a page of its own.
    private static let portionEntries: Int = 4_096, portionCorrections: Int = 512
    /// Entries that are sorted together.
    private static let runEntries: Int = 8 * portionEntries

    let layout: IndexKey
    let dataset: DatasetID
    /// The cursor is the scan's, and the sums are those of the tree's entries.
    private(set) var status: IndexStatus = IndexStatus()
    /// Whether the tree has once had all entries. Only the notes of the latest writes remain then.
    private(set) var isPrepared: Bool = false

    private var phase: Phase = .clearing
    private var scanned: UInt64 = 0
    private let file: SortFile
    private var sort: EntrySort = EntrySort()
    /// The unique beginning of the last entry that was appended.
    private var lastUnique: [UInt8] = []
    /// The notes, oldest first: those that are being repeated, those in the file, and the newest.
    private var repeating: SortFile.Rows = SortFile.Rows()
    private var noted: ArraySlice<SortFile.Block> = []
    private var noting: SortFile.Rows = SortFile.Rows()
    /// The most notes that were taken since the last portion. The next repeats so many more, so writes cannot outrun it.
    private var newNotes: Int = 0

    init(_ index: IndexDefinition, of dataset: Dataset, file: SortFile) {
        layout = IndexKey(index, dataset.schema)
        self.dataset = dataset.id
        self.file = file
    }

    var isSorting: Bool { phase == .scanning || phase == .appending }

    /// How far it is, in records: the scan counts for one half of each, and the append for the other.
    var progress: UInt64 { (scanned + status.entries) / 2 }

    /// Notes what a write does to the index. The scan will find a record that it has not passed.
    ///
    /// - Parameter bytes: `PendingEntries.bytes`.
    mutating func note(_ move: PendingEntries.Move, key: RawSpan, bytes: RawSpan) throws(StoreError) {
        guard status.covers(key) else { return }
        guard key.byteCount <= Limits.indexedKeyBytes else {
            if move.new == nil { status.longKeys &-= 1 }
            return
        }
        if let old = move.old { noting.append(bytes.extracting(old.key), isRemoval: true) }
        if let new = move.new { noting.append(bytes.extracting(new.key)) }
        newNotes += 2
        if noting.isFull { noted.append(try file.write(&noting)) }
    }

    /// Does one portion, of a few milliseconds. Returns false once the tree has exactly the entries of all records.
    mutating func advance(_ transaction: inout WriteTransaction, _ databases: Databases) throws(StoreError) -> Bool {
        defer { newNotes = 0 }
        switch phase {
        case .clearing: if try LocalEntries.clear(layout.index.id, &transaction, databases) { phase = .scanning }
        case .scanning: try scan(transaction, databases)
        case .appending: try append(&transaction, databases)
        case .correcting: return try correct(&transaction, databases)
        }
        return true
    }

    private mutating func scan(_ transaction: borrowing WriteTransaction, _ databases: Databases) throws(StoreError) {
        let passed = try status.pass(Self.portionEntries, of: dataset, transaction, databases) { [layout] record, key in
            sort.add(layout, of: record, key: key)
        }
        scanned += UInt64(passed)
        if sort.runCount >= Self.runEntries || status.isBuilt { try sort.endRun(in: file) }
        if status.isBuilt { phase = .appending }
    }

    private mutating func append(_ transaction: inout WriteTransaction, _ databases: Databases) throws(StoreError) {
        var rows = try sort.next(Self.portionEntries, in: file)
        let all = rows.bytes
        let bytes = all.span.bytes
        var entries: [Range<Int>] = []
        while let row = rows.next() {
            entries.append(row.entry)
            try countDuplicate(bytes.extracting(row.entry))
        }
        guard let first = entries.first else {
            sort = EntrySort()
            return phase = .correcting
        }
        do throws(LMDBError) {
            let tree = databases[.indexes]
            let isAtEnd = try transaction.isBeyondLast(tree, bytes.extracting(first))
            // Before other rows, LMDB leaves ascending rows in half-full pages. Four of every nine then fill these.
            for pass in 0..<(isAtEnd ? 1 : 2) {
                for (number, entry) in entries.enumerated() where isAtEnd || number % 9 % 2 == pass {
                    let key = bytes.extracting(entry)
                    let value = IndexEntries.value(of: key)
                    try transaction.set(tree, key, value.span.bytes)
                    status.statistics.add(key: key, value: value.span.bytes)
                }
            }
        } catch { throw .environment(error) }
    }

    /// Entries with the same unique beginning are neighbours.
    private mutating func countDuplicate(_ entry: RawSpan) throws(StoreError) {
        let unique = try layout.uniqueBytes(of: entry)
        guard unique > 0 else { return }
        if unique == lastUnique.count, entry.starts(with: lastUnique) { status.duplicates += 1 }
        lastUnique.removeAll(keepingCapacity: true)
        entry.withUnsafeBytes { lastUnique.append(contentsOf: $0.prefix(unique)) }
    }

    /// Repeats some notes. Returns whether more are left.
    private mutating func correct(_ transaction: inout WriteTransaction, _ databases: Databases) throws(StoreError)
        -> Bool
    {
        for _ in 0..<Self.portionCorrections + newNotes {
            guard let note = try nextNote() else {
                isPrepared = true
                return false
            }
            let bytes = repeating.bytes
            let key = bytes.span.bytes.extracting(note.entry)
            let unique = try layout.uniqueBytes(of: key)
            if note.isRemoval {
                try status.remove(key, uniqueBytes: unique, &transaction, databases)
            } else {
                try status.insert(key, uniqueBytes: unique, &transaction, databases)
            }
        }
        return true
    }

    private mutating func nextNote() throws(StoreError) -> (entry: Range<Int>, isRemoval: Bool)? {
        if let note = repeating.next() { return note }
        if let block = noted.popFirst() {
            repeating = try file.read(block)
        } else {
            try file.clear()
            repeating = exchange(&noting, with: SortFile.Rows())
        }
        return repeating.next()
    }
}
