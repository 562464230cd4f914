import Core
import LMDB

/// The only way to write a `SummedDatabase`, so that its figures follow its rows.
extension Applier {
    /// Puts a row, or deletes it if the value is nil.
    func set(
        _ key: [UInt8], to value: [UInt8]?, in database: SummedDatabase, _ transaction: inout WriteTransaction
    ) throws(StoreError) {
        var figures: DatasetFigures
        if let known = summed[database.rawValue] {
            figures = known
        } else {
            figures = try database.figures(transaction, databases)
        }
        do throws(LMDBError) {
            if let old = try transaction.copied(databases[database], key) {
                figures.remove(key: key.span.bytes, value: old.span.bytes)
            }
            if let value {
                try transaction.put(databases[database], key, value)
                figures.add(key: key.span.bytes, value: value.span.bytes)
            } else {
                try transaction.delete(databases[database], key)
            }
        } catch { throw .environment(error) }
        summed[database.rawValue] = figures
    }

    /// At the end of a transaction: the figures of the databases that it has changed.
    func writeSummed(_ transaction: inout WriteTransaction) throws(StoreError) {
        for place in summed.indices {
            guard let figures = summed[place], let database = SummedDatabase(rawValue: place) else { continue }
            try put(&transaction, databases.meta, database.metaKey, figures.encoded())
        }
    }

    func forgetSummed() { for place in summed.indices { summed[place] = nil } }
}
