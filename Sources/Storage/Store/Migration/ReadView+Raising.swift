import Catalogue
import Core
import LMDB
import Records

/// What raising the level would cost.
extension ReadView {
    /// Returns the bytes of free space that raising the level needs, and throws the damage that it would meet. Reads
    /// all rows that it would rewrite.
    package func bytesNeeded(toRaiseTo level: Level) throws(StoreError) -> Int {
        guard level.checksEverything, !catalogue.level.checksEverything else { return 0 }
        let usage: DatasetStatistics = try SummedDatabase.usage.statistics(reader.transaction, databases)
        try ChecksumMigration.check(usage: usage, reader.transaction, databases)
        var bytes: Int = 0
        for database in databases.checked {
            bytes += try lmdbBorrowing(reader.transaction) { transaction throws(LMDBError) in
                try transaction.bytes(database.unchecked)
            }
        }
        // Every page is copied, and a full one splits.
        bytes *= 2
        for index in catalogue.datasets.flatMap(\.indexes) { bytes += try bytesOfTwin(of: index.id) ?? 0 }
        return bytes
    }

    /// Estimates the bytes of the twin that level 4 will give the index, by the dataset's first records. Nil if it will
    /// get none.
    package func bytesOfTwin(of number: UInt32) throws(StoreError) -> Int? {
        guard !catalogue.level.foldsAllPunctuation, let (dataset, index) = catalogue.index(number),
            index.hasFirstFolding
        else { return nil }
        let layout = IndexKey(index.twin(id: number), dataset.schema)
        let keyBytes: Int = try Self.meanKeyBytes(layout, in: dataset.id, reader.transaction, databases)
        // LMDB and the checksum add 16 bytes to a key, and a page that has split is half full.
        return 2 * (keyBytes + 16) * Int(try figures(of: dataset.id).records)
    }

    private static func meanKeyBytes(
        _ layout: IndexKey, in dataset: DatasetID, _ transaction: borrowing ReadTransaction, _ databases: Databases
    ) throws(StoreError) -> Int {
        let prefix: [UInt8] = Applier.key(dataset, [])
        var (keys, sampled): ([UInt8], Int) = ([], 0)
        do {
            let cursor = try transaction.cursor(databases.records)
            var more: Bool = try cursor.seek(prefix.span.bytes)
            while more, sampled < Limits.indexStepRecords, cursor.key.starts(with: prefix) {
                let whole: RawSpan = cursor.key
                let key: RawSpan = whole.extracting(prefix.count..<whole.byteCount)
                let record = try RecordView(cursor.value)
                try record.verify(key: key)
                _ = layout.appendEntry(of: record, key: key, to: &keys)
                sampled += 1
                more = try cursor.next()
            }
        } catch let error as LMDBError { throw .environment(error) } catch { throw .corruptRecord(dataset: dataset) }
        return keys.count / max(1, sampled)
    }
}
