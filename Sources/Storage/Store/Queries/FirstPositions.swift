import Core

/// Keeps the first of many positions, in memory for twice their number.
///
/// A full buffer is sorted and cut. Unlike a heap, that is quick also when each position precedes all earlier ones, as
/// under `DESC` of a column that grows with the key.
struct FirstPositions {
    /// Where a position and its key lie in `bytes`.
    struct Entry {
        let position: Range<Int>
        let keyBytes: Int

        var key: Range<Int> { position.upperBound - keyBytes..<position.upperBound }
    }

    private(set) var bytes: [UInt8] = []
    /// In order after `sort`.
    private(set) var entries: [Entry] = []
    /// Whether a position was left out.
    private(set) var isCut: Bool = false
    private let capacity: Int
    private let column: SortColumn

    /// - Parameter capacity: at least 1.
    init(capacity: Int, by column: SortColumn) {
        self.capacity = capacity
        self.column = column
    }

    /// Takes a position that ends in a key of so many bytes.
    mutating func add(_ position: [UInt8], keyBytes: Int) {
        if isCut, followsKept(position) { return }
        entries.append(Entry(position: bytes.count..<bytes.count + position.count, keyBytes: keyBytes))
        bytes.append(contentsOf: position)
        if entries.count >= max(2 * capacity, 256) { sort() }
    }

    private func followsKept(_ position: [UInt8]) -> Bool {
        let (all, last): ([UInt8], Range<Int>) = (bytes, entries[capacity - 1].position)
        return column.compare(position.span.bytes, all.span.bytes.extracting(last)) > 0
    }

    /// Sorts the entries, and drops those beyond the capacity.
    mutating func sort() {
        let (all, column): ([UInt8], SortColumn) = (bytes, column)
        func precedes(_ a: Entry, _ b: Entry) -> Bool {
            column.compare(all.span.bytes.extracting(a.position), all.span.bytes.extracting(b.position)) < 0
        }
        entries.sort(by: precedes)
        guard entries.count > capacity else { return }
        entries.removeLast(entries.count - capacity)
        (bytes, isCut) = ([], true)
        bytes.reserveCapacity(all.count)
        for index in entries.indices {
            let (entry, start): (Entry, Int) = (entries[index], bytes.count)
            bytes.append(contentsOf: all[entry.position])
            entries[index] = Entry(position: start..<bytes.count, keyBytes: entry.keyBytes)
        }
    }
}
