import Core
import LMDB

/// A database after the records, whose count and digest are stored under its name in `meta`.
///
/// So comparing `meta` compares these databases, and rescans and snapshots check their rows against it. One that was
/// never written has no entry in `meta`: it adds nothing to a state's digest or snapshot, whatever the level. A further
/// one needs a case at the end, and an element in `Databases.summed` and `Databases.names`.
enum SummedDatabase: Int, CaseIterable {
    case usage, changes, indexes, loads

    /// The database's name in LMDB and in `meta`.
    var name: String { "\(treeName)" }
    private var treeName: StaticString { Databases.names[Databases.recordsPlace + 1 + rawValue] }

    var metaKey: [UInt8] { Array(name.utf8) }

    /// The database with this number in a snapshot, if there is one.
    init?(number: Int) { self.init(rawValue: number - Databases.recordsPlace - 1) }

    /// The count and the digest that `meta` states.
    func statistics(
        _ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases
    ) throws(StoreError) -> DatasetStatistics {
        guard let bytes = try databases.meta.value(of: metaKey, transaction) else { return DatasetStatistics() }
        return try DatasetStatistics(decoding: bytes)
    }

    /// Throws damage unless `meta` states what all rows were found to add up to.
    func expect(
        _ found: DatasetStatistics, _ transaction: borrowing ReadTransaction, _ databases: Databases
    ) throws(StoreError) {
        guard try statistics(transaction, databases).hasRecords(of: found) else { throw .otherRows(in: name) }
    }

    /// Reads every row of all these databases, and throws damage unless they add up to what `meta` states, for each
    /// index too.
    ///
    /// - Parameter goOn: asked after each `every` rows of a database; false ends the check.
    /// - Returns: whether all rows were read.
    static func verifyAll(
        _ transaction: borrowing ReadTransaction, _ databases: Databases, every: Int = 10_000,
        _ goOn: () -> Bool = { true }
    ) throws(StoreError) -> Bool {
        for database in allCases {
            var found = DatasetStatistics()
            var audit = database == .indexes ? try IndexAudit(transaction, databases) : nil
            let local = database == .indexes ? try LocalEntries(transaction, databases) : nil
            do {
                var cursor = try transaction.bulkCursor(databases[database], named: database.treeName)
                var more = try cursor.first()
                while more {
                    if local?.contains(cursor.key, cursor.value) != true {
                        found.add(key: cursor.key, value: cursor.value)
                        try audit?.add(entry: cursor.key, cursor.value)
                        if found.records % UInt64(every) == 0, !goOn() { return false }
                    }
                    more = try cursor.next()
                }
                try audit?.expectEntries()
                try database.expect(found, transaction, databases)
                if let damage = cursor.pageDamage { throw damage }
            } catch { throw IndexEntries.failure(error) }
        }
        return true
    }
}

extension DatasetStatistics {
    /// Counts a row.
    mutating func add(key: RawSpan, value: RawSpan) {
        records &+= 1
        digest = digest &+ RecordsDigest(key: key, record: value)
    }

    /// Takes out rows that were counted.
    mutating func remove(_ other: DatasetStatistics) {
        records &-= other.records
        digest = digest &- other.digest
    }

    /// Takes out a row that was counted.
    mutating func remove(key: RawSpan, value: RawSpan) {
        records &-= 1
        digest = digest &- RecordsDigest(key: key, record: value)
    }
}
