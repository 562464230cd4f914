import Core
import LMDB

/// A database whose values end with a `RowChecksum` from `Level.checksEverything` on. Callers never see the checksum:
/// each call reads the level of its transaction, and throws damage for a row that does not fit.
///
/// A damaged key hides its row, and can mislead a search past sound rows. Such a search ends beside the damaged key, so
/// a row counts as absent only if both its neighbours are sound.
struct CheckedDatabase: Sendable {
    typealias Row = (key: [UInt8], value: [UInt8])

    enum Name: String { case meta, catalogue, sessions, usage, loads }

    let name: Name
    /// The rows as they are stored.
    let unchecked: Database
    /// Holds the level.
    private let meta: Database

    init(_ name: Name, _ database: Database, meta: Database) {
        (self.name, unchecked, self.meta) = (name, database, meta)
    }

    /// Returns a copy of the key's value; nil if there is none.
    func value(
        of key: [UInt8], _ transaction: borrowing some ReadableTransaction & ~Copyable
    ) throws(StoreError) -> [UInt8]? {
        var value: [UInt8]?
        do throws(LMDBError) { value = try transaction.copied(unchecked, key) } catch { throw .environment(error) }
        guard try hasChecksums(transaction) else { return value }
        guard var stored = value.take() else {
            _ = try rows(key, max: 0, transaction)
            return nil
        }
        try verify(key.span.bytes, stored.span.bytes)
        stored.removeLast(RowChecksum.bytes)
        return stored
    }

    /// Returns copies of the rows whose keys begin with `prefix`, ascending.
    ///
    /// - Parameters:
    ///   - start: the least key; nil for the prefix, which is then not empty.
    ///   - end: the first key that is left out.
    func rows(
        _ prefix: [UInt8], from start: [UInt8]? = nil, to end: [UInt8]? = nil, max: Int = .max,
        _ transaction: borrowing some ReadableTransaction & ~Copyable
    ) throws(StoreError) -> [Row] {
        let isChecked: Bool = try hasChecksums(transaction), first: [UInt8] = start ?? prefix
        var rows: [Row] = []
        do {
            let cursor = try transaction.cursor(unchecked)
            var more = try isChecked ? seekBetweenSoundRows(cursor, first) : cursor.seek(first.span.bytes)
            while more, rows.count < max {
                if isChecked { try verify(cursor.key, cursor.value) }
                guard cursor.key.starts(with: prefix) else { break }
                if let end, !cursor.key.precedes(end) { break }
                let value: [UInt8] = cursor.value.withUnsafeBytes {
                    [UInt8]($0.dropLast(isChecked ? RowChecksum.bytes : 0))
                }
                rows.append((cursor.key.withUnsafeBytes { [UInt8]($0) }, value))
                more = try cursor.next()
            }
        } catch { throw IndexEntries.failure(error) }
        return rows
    }

    /// Returns a copy of the last row whose key is less; nil if there is none.
    func row(
        before key: [UInt8], _ transaction: borrowing some ReadableTransaction & ~Copyable
    ) throws(StoreError) -> Row? {
        let isChecked = try hasChecksums(transaction)
        do {
            let cursor = try transaction.cursor(unchecked)
            let hasLater = try isChecked ? seekBetweenSoundRows(cursor, key) : cursor.seek(key.span.bytes)
            guard try hasLater ? cursor.previous() : cursor.last() else { return nil }
            let value = cursor.value.withUnsafeBytes { [UInt8]($0.dropLast(isChecked ? RowChecksum.bytes : 0)) }
            return (cursor.key.withUnsafeBytes { [UInt8]($0) }, value)
        } catch { throw IndexEntries.failure(error) }
    }

    /// Calls with every row, ascending. At every level it throws damage if keys are out of order or rows are missing.
    func forEach(
        _ transaction: borrowing some ReadableTransaction & ~Copyable,
        _ body: (_ key: RawSpan, _ value: RawSpan) -> Void
    ) throws(StoreError) {
        let isChecked: Bool = try hasChecksums(transaction)
        var count: Int = 0, previous: [UInt8] = []
        do {
            let cursor = try transaction.cursor(unchecked)
            var more = try cursor.first()
            while more {
                let key = cursor.key, stored = cursor.value
                if isChecked { try verify(key, stored) }
                guard count == 0 || key.order(previous.span.bytes) > 0 else { throw otherRows }
                body(key, stored.extracting(0..<stored.byteCount - (isChecked ? RowChecksum.bytes : 0)))
                previous.removeAll(keepingCapacity: true)
                key.withUnsafeBytes { previous.append(contentsOf: $0) }
                count += 1
                more = try cursor.next()
            }
            guard try transaction.count(unchecked) == count else { throw otherRows }
        } catch { throw IndexEntries.failure(error) }
    }

    /// Sets the key's value. The applier has a quicker way, since it knows the level.
    func put(_ key: [UInt8], _ value: [UInt8], _ transaction: inout WriteTransaction) throws(StoreError) {
        let stored: [UInt8] = try hasChecksums(transaction) ? RowChecksum.appended(to: value, key: key) : value
        do throws(LMDBError) { try transaction.put(unchecked, key, stored) } catch { throw .environment(error) }
    }

    /// Throws damage unless a stored row ends with its checksum.
    func verify(_ key: RawSpan, _ stored: RawSpan) throws(StoreError) {
        guard RowChecksum.fits(stored, key: key) else { throw .badChecksum(in: name.rawValue) }
    }

    private var otherRows: StoreError { .otherRows(in: name.rawValue) }

    private func hasChecksums(_ transaction: borrowing some ReadableTransaction & ~Copyable) throws(StoreError) -> Bool
    {
        try StoredLevel.read(transaction, meta: meta).checksEverything
    }

    /// Moves to the first row from the key on; false if there is none.
    private func seekBetweenSoundRows(_ cursor: borrowing Cursor, _ key: [UInt8]) throws -> Bool {
        let hasLater: Bool = try cursor.seek(key.span.bytes)
        if hasLater {
            try verify(cursor.key, cursor.value)
            guard !cursor.key.precedes(key) else { throw otherRows }
        }
        guard try hasLater ? cursor.previous() : cursor.last() else { return try hasLater && cursor.first() }
        try verify(cursor.key, cursor.value)
        guard cursor.key.precedes(key) else { throw otherRows }
        return try hasLater && cursor.next()
    }
}

extension StoreError {
    static func badChecksum(in path: String) -> StoreError {
        .corrupt(path: path, what: "a row does not fit its checksum")
    }

    static func otherRows(in path: String) -> StoreError {
        .corrupt(path: path, what: "the stored rows are not those that were written")
    }
}
