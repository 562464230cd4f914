import Catalogue
import Core
import LMDB
import Records

/// Makes the hints for one build: it sorts the entries of a bounded run of records, names these records in that order,
/// and goes on with the next run. Owned by one thread of the leader, which it blocks.
///
/// No snapshot is kept between two calls, and nothing of it has to survive: another leader sorts again, and leaves out
/// what the index has.
package final class SortedBuild {
    /// An entry of the run.
    private struct Item {
        let start: UInt32
        let count: UInt16
        /// The record's key ends the entry.
        let keyBytes: UInt8
        /// The size of the record, in parts of which a hint has `Limits.indexStepRecords`; at least 1.
        let weight: UInt8

        var entry: Range<Int> { Int(start)..<Int(start) + Int(count) }
        var key: Range<Int> { entry.suffix(Int(keyBytes)) }
    }

    /// Bytes of records that are read from one snapshot.
    private static let readBytesMax: Int = 8 << 20

    /// The number of the index.
    package let index: UInt32
    private let runBytesMax: Int
    /// The last key that a run has taken.
    private var lastKey: [UInt8] = []
    private var hasReadAll: Bool = false
    private var bytes: [UInt8] = []
    private var items: [Item] = []
    /// The first item that no hint has passed; nil until the run is sorted.
    private var next: Int?
    /// Of the dataset, if all snapshots of the run had the same. A snapshot with these has the run's records.
    private var statistics: DatasetStatistics?

    /// - Parameter runBytesMax: the memory of a run.
    package init(index: UInt32, runBytesMax: Int = Limits.indexRunBytes) {
        self.index = index
        self.runBytesMax = runBytesMax
    }

    /// Whether `hints` is to be called, and not `advance`.
    package var hasHints: Bool { next != nil }
    /// Whether every record has had its hint, or the build has ended.
    package var isFinished: Bool { hasReadAll && items.isEmpty }

    /// Reads some more records, and sorts the run when it is complete. That takes up to a few seconds.
    package func advance(in store: StateStore) throws(StoreError) {
        try store.withReadView { view throws(StoreError) in
            guard let (dataset, definition) = try building(view) else { return }
            let now = try view.figures(of: dataset.id)
            statistics = items.isEmpty || statistics?.hasRecords(of: now) == true ? now : nil
            try read(IndexKey(definition, dataset.schema), dataset.id, view.reader.transaction, view.databases)
        }
        guard !items.isEmpty, hasReadAll || isFull else { return }
        let all = bytes
        let span = all.span.bytes
        items.sort { span.extracting($0.entry).order(span.extracting($1.entry)) < 0 }
        next = 0
    }

    /// The next hints, at most so many, until `pass` is called. They name no record that the snapshot lacks.
    package func hints(atMost count: Int, _ view: borrowing ReadView) throws(StoreError) -> [IndexHint] {
        guard let (dataset, _) = try building(view), var position = next else { return [] }
        let isUnchanged = try statistics?.hasRecords(of: view.figures(of: dataset.id)) == true
        var hints: [IndexHint] = []
        for _ in 0..<count {
            let part = part(from: position)
            position += part.count
            let hint = try hint(of: part, in: isUnchanged ? nil : dataset.id, view.reader.transaction, view.databases)
            if !hint.keys.isEmpty { hints.append(hint) }
        }
        return hints
    }

    /// Goes past the records that `hints` has named for this count.
    package func pass(_ count: Int) {
        for _ in 0..<count { next = next.map { part(from: $0).endIndex } }
        if next == items.count { endRun() }
    }

    /// The items of one hint. Like a step, it has every node read about `Limits.indexStepBytes` at most.
    private func part(from start: Int) -> ArraySlice<Item> {
        var weight = 0
        return items[start...].prefix { item in
            weight += Int(item.weight)
            return weight <= Limits.indexStepRecords
        }
    }

    /// Sorting takes half of the items' memory again.
    private var isFull: Bool { bytes.count + items.count * MemoryLayout<Item>.stride * 3 / 2 >= runBytesMax }

    private func endRun() {
        bytes = []
        items = []
        next = nil
    }

    /// Returns nil, and finishes, if the index is built or dropped.
    private func building(_ view: borrowing ReadView) throws(StoreError) -> (Dataset, IndexDefinition)? {
        if let (dataset, definition) = view.catalogue.index(index), try !view.status(of: definition).isBuilt {
            return (dataset, definition)
        }
        hasReadAll = true
        endRun()
        return nil
    }

    private func read(
        _ layout: IndexKey, _ dataset: DatasetID, _ transaction: borrowing ReadTransaction, _ databases: Databases
    ) throws(StoreError) {
        let prefix = Applier.key(dataset, []), first = Applier.key(dataset, lastKey + [0])
        var readBytes = 0
        // Growing would hold two copies. Pages that stay untouched take no memory.
        bytes.reserveCapacity(runBytesMax + 1_024)
        do {
            var cursor = try transaction.bulkCursor(databases.records, named: Databases.recordsName)
            var more = try cursor.seek(first.span.bytes)
            while more, cursor.key.starts(with: prefix) {
                try add(layout, of: cursor.value, key: cursor.key.extracting(droppingFirst: prefix.count))
                readBytes += cursor.value.byteCount
                if isFull || readBytes >= Self.readBytesMax {
                    lastKey = cursor.key.withUnsafeBytes { [UInt8]($0.dropFirst(prefix.count)) }
                    return
                }
                more = try cursor.next()
            }
        } catch let error as LMDBError { throw .environment(error) } catch { throw .corruptRecord(dataset: dataset) }
        hasReadAll = true
    }

    private func add(_ layout: IndexKey, of value: RawSpan, key: RawSpan) throws(RecordError) {
        let record = try RecordView(value)
        try record.verify(key: key)
        guard key.byteCount <= Limits.indexedKeyBytes else { return }
        let start = bytes.count
        _ = layout.appendEntry(of: record, key: key, to: &bytes)
        let weight = UInt8(clamping: 1 + value.byteCount * Limits.indexStepRecords / Limits.indexStepBytes)
        items.append(
            Item(
                start: UInt32(start), count: UInt16(bytes.count - start), keyBytes: UInt8(key.byteCount), weight: weight
            ))
    }

    /// - Parameter dataset: where the records must still be; nil if they are known to.
    private func hint(
        of part: ArraySlice<Item>, in dataset: DatasetID?, _ transaction: borrowing ReadTransaction,
        _ databases: Databases
    ) throws(StoreError) -> IndexHint {
        var hint = IndexHint(index: index)
        let all = bytes
        let span = all.span.bytes
        do throws(LMDBError) {
            let entries = try transaction.cursor(databases[.indexes])
            for item in part {
                let entry = span.extracting(item.entry)
                if try entries.seek(entry), entries.key.order(entry) == 0 { continue }
                if let dataset {
                    let key = RecordKey(dataset, span.extracting(item.key))
                    guard try transaction.get(databases.records, key.bytes) != nil else { continue }
                }
                hint.append(span.extracting(item.key))
            }
        } catch { throw .environment(error) }
        return hint
    }
}
