import Core
import LMDB

/// Gives every row of each `CheckedDatabase` its checksum, in the entry that reaches `Level.checksEverything`.
enum ChecksumMigration {
    /// Rows that are in memory at a time.
    private static let batchRows: Int = 1_000

    /// Throws whatever damage can be found without checksums, since they would vouch for it afterwards.
    ///
    /// - Parameter usage: what the rows of `usage` must add up to.
    static func check(
        usage: DatasetStatistics, _ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases
    ) throws(StoreError) {
        try databases.verifyCheckedRows(transaction)
        guard try usageStatistics(transaction, databases).hasRecords(of: usage) else {
            throw .otherRows(in: SummedDatabase.usage.name)
        }
    }

    /// Rewrites the rows. The caller must then write the level, before anything is read.
    ///
    /// - Returns: what the rows of `usage` add up to now.
    static func run(
        usage: DatasetStatistics, _ transaction: inout WriteTransaction, _ databases: Databases
    ) throws(StoreError) -> DatasetStatistics {
        try check(usage: usage, transaction, databases)
        for database in databases.checked {
            do throws(LMDBError) { try rewrite(database.unchecked, &transaction) } catch { throw .environment(error) }
        }
        return try usageStatistics(transaction, databases)
    }

    private static func rewrite(_ database: Database, _ transaction: inout WriteTransaction) throws(LMDBError) {
        var rows: [CheckedDatabase.Row] = try batch(from: [0], database, transaction)
        while let last = rows.last {
            for (key, value) in rows { try transaction.put(database, key, RowChecksum.appended(to: value, key: key)) }
            rows = try batch(from: last.key + [0], database, transaction)
        }
    }

    private static func batch(
        from start: [UInt8], _ database: Database, _ transaction: borrowing WriteTransaction
    ) throws(LMDBError) -> [CheckedDatabase.Row] {
        var rows: [CheckedDatabase.Row] = []
        let cursor = try transaction.cursor(database)
        var more = try cursor.seek(start.span.bytes)
        while more, rows.count < batchRows {
            rows.append((cursor.key.withUnsafeBytes { [UInt8]($0) }, cursor.value.withUnsafeBytes { [UInt8]($0) }))
            more = try cursor.next()
        }
        return rows
    }

    private static func usageStatistics(
        _ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases
    ) throws(StoreError) -> DatasetStatistics {
        var found = DatasetStatistics()
        do throws(LMDBError) {
            let cursor = try transaction.cursor(databases.usage.unchecked)
            var more = try cursor.first()
            while more {
                found.add(key: cursor.key, value: cursor.value)
                more = try cursor.next()
            }
        } catch { throw .environment(error) }
        return found
    }
}
