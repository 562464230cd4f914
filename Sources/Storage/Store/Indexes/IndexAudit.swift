import Catalogue
import Core
import LMDB
import Records

/// Adds up each index anew and compares the sums with its status: from the stored entries, or from the records. Both
/// together find entries that are altered, missing or stray. Only beyond the cursor of a hinted build is any looked up.
struct IndexAudit {
    private struct Index {
        let number: UInt32
        let kept: IndexStatus
        /// The layout of the keys; nil for a dropped index.
        let layout: IndexKey?
        let dataset: DatasetID?
        var found = IndexStatus()
    }

    /// The indexes, by number.
    private var indexes: [Index] = []
    /// Where the last entry's index is in `indexes`.
    private var position = 0
    /// The last record's dataset, and where its indexes are in `indexes`.
    private var dataset: DatasetID?, positions: [Int] = []
    /// The unique beginning of the last entry, or the entry of the last record.
    private var bytes: [UInt8] = []

    /// Throws damage unless the indexes that are not dropped are those of the catalogue.
    init(_ transaction: borrowing ReadTransaction, _ databases: Databases) throws(StoreError) {
        let datasets = try CatalogueLoader.load(transaction, databases).datasets.filter { !$0.indexes.isEmpty }
        var declared: [UInt32: (layout: IndexKey, dataset: DatasetID)] = [:]
        for dataset in datasets {
            for index in dataset.indexes { declared[index.id] = (IndexKey(index, dataset.schema), dataset.id) }
        }
        for (number, status) in try IndexStatus.readAll(transaction, databases) {
            let known = declared.removeValue(forKey: number)
            guard (known == nil) == (status.phase == .dropped) else { throw Self.undeclared(number) }
            indexes.append(Index(number: number, kept: status, layout: known?.layout, dataset: known?.dataset))
        }
        if let number = declared.keys.min() { throw Self.undeclared(number) }
    }

    // MARK: From the entries

    /// Takes the entries in the order of their keys.
    mutating func add(entry key: RawSpan, _ value: RawSpan) throws(StoreError) {
        guard key.byteCount >= IndexKey.prefixBytes else { throw IndexKey.damage }
        let number: UInt32 = key.number(at: 0)
        while position < indexes.count, indexes[position].number < number { position += 1 }
        guard position < indexes.count, indexes[position].number == number else { throw IndexKey.damage }
        do throws(StoreError) { try IndexEntries.verify(key, value) } catch {
            throw .corrupt(path: "indexes", what: "an entry of index \(number) does not fit its checksum")
        }
        indexes[position].found.statistics.add(key: key, value: value)
        guard let unique = try indexes[position].layout?.uniqueBytes(of: key), unique > 0 else { return }
        if unique == bytes.count, key.starts(with: bytes) { indexes[position].found.duplicates += 1 }
        bytes.removeAll(keepingCapacity: true)
        key.withUnsafeBytes { bytes.append(contentsOf: $0.prefix(unique)) }
    }

    /// Checks the sums after the last entry.
    func expectEntries() throws(StoreError) {
        for index in indexes
        where index.found.statistics != index.kept.statistics || index.found.duplicates != index.kept.duplicates {
            throw .corrupt(path: "indexes", what: "the status of index \(index.number) does not fit its stored entries")
        }
    }

    // MARK: From the records

    /// Takes a sound record. Costs a comparison for one of a dataset without indexes.
    mutating func add(
        _ record: borrowing RecordView, key: RawSpan, of dataset: DatasetID, _ transaction: borrowing ReadTransaction,
        _ databases: Databases
    ) {
        if dataset != self.dataset {
            positions = indexes.indices.filter { indexes[$0].dataset == dataset }
            self.dataset = dataset
        }
        for position in positions {
            let isCovered = indexes[position].kept.covers(key)
            guard isCovered || indexes[position].kept.phase == .hinted else { continue }
            guard key.byteCount <= Limits.indexedKeyBytes else {
                if isCovered { indexes[position].found.longKeys += 1 }
                continue
            }
            bytes.removeAll(keepingCapacity: true)
            _ = indexes[position].layout?.appendEntry(of: record, key: key, to: &bytes)
            let entry = bytes
            // Damage that a lookup meets is reported by the pass over the entries.
            if !isCovered, (try? IndexEntries.contains(entry.span.bytes, transaction, databases)) != true { continue }
            indexes[position].found.statistics.add(IndexEntries.statistics(of: entry.span.bytes))
        }
    }

    /// Checks the sums after the last record.
    ///
    /// - Parameter unsound: datasets whose records are damaged, which says nothing of their indexes.
    func expectRecords(besides unsound: [DatasetID]) throws(StoreError) {
        for index in indexes {
            guard let dataset = index.dataset, !unsound.contains(dataset) else { continue }
            guard index.found.statistics == index.kept.statistics, index.found.longKeys == index.kept.longKeys else {
                let what = "the status of index \(index.number) does not fit the records of dataset \(dataset)"
                throw .corrupt(path: "indexes", what: what)
            }
        }
    }

    private static func undeclared(_ index: UInt32) -> StoreError {
        .corrupt(path: "indexes", what: "the status of index \(index) does not fit the catalogue")
    }
}
