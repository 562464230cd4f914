import Core
import LMDB

/// Whatever writes a `SummedDatabase` keeps its statistics in `summed`, so that they follow its rows.
extension Applier {
    /// The database's statistics as of the entries applied.
    func statistics(
        of database: SummedDatabase, _ transaction: borrowing WriteTransaction
    ) throws(StoreError) -> DatasetStatistics {
        if let known = summed[database.rawValue] { return known }
        return try database.statistics(transaction, databases)
    }

    /// Puts a row, or deletes it if the value is nil.
    func set(
        _ key: [UInt8], to value: [UInt8]?, in database: SummedDatabase, _ transaction: inout WriteTransaction
    ) throws(StoreError) {
        var statistics = try statistics(of: database, transaction)
        do throws(LMDBError) {
            if let old = try transaction.copied(databases[database], key) {
                statistics.remove(key: key.span.bytes, value: old.span.bytes)
            }
            if var value {
                if database == .usage || database == .loads, catalogue.level.checksEverything {
                    value = RowChecksum.appended(to: value, key: key)
                }
                try transaction.put(databases[database], key, value)
                statistics.add(key: key.span.bytes, value: value.span.bytes)
            } else {
                try transaction.delete(databases[database], key)
            }
        } catch { throw .environment(error) }
        summed[database.rawValue] = statistics
    }

    /// Writes the statistics of the databases that a transaction has changed, at its end.
    func writeSummed(_ transaction: inout WriteTransaction) throws(StoreError) {
        for index in summed.indices {
            guard let statistics = summed[index], let database = SummedDatabase(rawValue: index) else { continue }
            try put(&transaction, databases.meta, database.metaKey, statistics.encoded())
        }
    }

    func forgetSummed() { for index in summed.indices { summed[index] = nil } }
}
