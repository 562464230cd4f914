import Core
import Records

/// Sorts the entries of one index by an external merge sort: `add` and `endRun` fill it, and `next` empties it.
///
/// It holds one run while it is filled, and one block of each run while it is emptied.
struct EntrySort {
    /// An entry with its first 16 bytes after the index's number. They decide most comparisons without a `memcmp`.
    private struct Item {
        let prefix: UInt128
        let start: UInt32
        let count: UInt32

        init(_ entry: Range<Int>, in bytes: RawSpan) {
            let first = entry.lowerBound + IndexKey.prefixBytes
            var prefix: UInt128 = 0
            if entry.upperBound - first >= 16 {
                prefix = bytes.number(at: first)
            } else {
                for offset in 0..<entry.upperBound - first {
                    prefix |= UInt128(bytes.number(at: first + offset) as UInt8) << (120 - 8 * offset)
                }
            }
            self.prefix = prefix
            start = UInt32(entry.lowerBound)
            count = UInt32(entry.count)
        }

        var entry: Range<Int> { Int(start)..<Int(start + count) }
    }

    /// A sorted run that is being merged.
    private struct Run {
        var blocks: ArraySlice<SortFile.Block>
        var rows: SortFile.Rows = SortFile.Rows()
    }

    /// The entries of the run that is being filled.
    private var bytes: [UInt8] = []
    private var items: [Item] = []
    private var runs: [Run] = []
    /// The least entry of each run, and the runs that have one. Nil before the merge.
    private var heads: [Item] = []
    private var heap: RangeHeap?

    /// The entries that were added since the last `endRun`.
    var runCount: Int { items.count }

    mutating func add(_ layout: IndexKey, of record: borrowing RecordView, key: RawSpan) {
        let start = bytes.count
        _ = layout.appendEntry(of: record, key: key, to: &bytes)
        items.append(Item(start..<bytes.count, in: bytes.span.bytes))
    }

    /// Sorts the run, and writes it.
    mutating func endRun(in file: SortFile) throws(StoreError) {
        guard !items.isEmpty else { return }
        let all = bytes
        let span = all.span.bytes
        items.sort {
            $0.prefix != $1.prefix
                ? $0.prefix < $1.prefix : span.extracting($0.entry).order(span.extracting($1.entry)) < 0
        }
        var blocks: [SortFile.Block] = []
        var rows = SortFile.Rows()
        for item in items {
            if rows.isFull { blocks.append(try file.write(&rows)) }
            rows.append(span.extracting(item.entry))
        }
        runs.append(Run(blocks: (blocks + [try file.write(&rows)])[...]))
        bytes = []
        items.removeAll(keepingCapacity: true)
    }

    /// Removes the least entries, at most so many, and returns them in their order.
    mutating func next(_ count: Int, in file: SortFile) throws(StoreError) -> SortFile.Rows {
        var heap = if let begun = self.heap.take() { begun } else { try beginMerge(in: file) }
        var rows = SortFile.Rows()
        for _ in 0..<count {
            guard let run = heap.first else { break }
            let bytes = runs[run].rows.bytes
            rows.append(bytes.span.bytes.extracting(heads[run].entry))
            if let head = try advance(run, in: file) {
                heads[run] = head
                heap.firstChanged(by: { Self.precedes($0, $1, heads, runs) })
            } else {
                heap.removeFirst(by: { Self.precedes($0, $1, heads, runs) })
            }
        }
        self.heap = heap
        return rows
    }

    private mutating func beginMerge(in file: SortFile) throws(StoreError) -> RangeHeap {
        invariant(items.isEmpty, "a merge begins before the last run is sorted")
        items = []
        for run in runs.indices {
            guard let head = try advance(run, in: file) else { unreachable("a run without entries") }
            heads.append(head)
        }
        return RangeHeap(Array(runs.indices), by: { Self.precedes($0, $1, heads, runs) })
    }

    /// The run's next entry; nil after its last.
    private mutating func advance(_ run: Int, in file: SortFile) throws(StoreError) -> Item? {
        while true {
            if let row = runs[run].rows.next() {
                let bytes = runs[run].rows.bytes
                return Item(row.entry, in: bytes.span.bytes)
            }
            guard let block = runs[run].blocks.popFirst() else { return nil }
            runs[run].rows = try file.read(block)
        }
    }

    /// It is static, since a method would copy the whole sort for each comparison.
    @inline(__always)
    private static func precedes(_ a: Int, _ b: Int, _ heads: borrowing [Item], _ runs: borrowing [Run]) -> Bool {
        guard heads[a].prefix == heads[b].prefix else { return heads[a].prefix < heads[b].prefix }
        let (one, other) = (runs[a].rows.bytes, runs[b].rows.bytes)
        return one.span.bytes.extracting(heads[a].entry).order(other.span.bytes.extracting(heads[b].entry)) < 0
    }
}
