import Core

/// Entries whose records are read next. The records lie all over the file, so they are looked for together, and memory
/// is waited for once.
struct EntryBatch {
    /// So many records fill the processor's nearest cache.
    static let entriesMax = 32

    /// The entries' positions (`EntryRange.sharedBytes`), one after the other.
    private(set) var bytes: [UInt8] = []
    /// Where each lies in `bytes`, and the record's key with which it ends.
    private(set) var entries: [(position: Range<Int>, key: Range<Int>)] = []
    /// Made when a batch is first worth it.
    private var ahead: RecordsAhead?

    /// - Parameters:
    ///   - position: where that begins in the entry.
    ///   - key: the same of the record's key.
    mutating func append(_ entry: RawSpan, position: Int, key: Int) {
        let start = bytes.count
        entry.withUnsafeBytes { bytes.append(contentsOf: $0[position...]) }
        entries.append((start..<bytes.count, start + key - position..<bytes.count))
    }

    mutating func removeAll() {
        bytes.removeAll(keepingCapacity: true)
        entries.removeAll(keepingCapacity: true)
    }

    /// The locations of the records among `keys`, in the order of the entries. Nil if they are too few to gain by it.
    mutating func fetch(_ keys: KeyRange, of dataset: DatasetID, in view: borrowing ReadView) -> RecordsAhead? {
        guard entries.count >= ReadView.aheadMin else { return nil }
        let (found, bytes) = (ahead ?? RecordsAhead(), bytes)
        ahead = found
        found.removeAll()
        for entry in entries {
            let key = bytes.span.bytes.extracting(entry.key)
            if keys.contains(key) { found.append(key, in: dataset) }
        }
        view.fetch(found)
        return found
    }
}
