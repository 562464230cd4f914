import Core
import LMDB

/// The rows of the database `indexes`: an `IndexKey`, and as its value the CRC-32C of that key.
enum IndexEntries {
    typealias Checksum = InlineArray<1, UInt32>

    static func value(of key: RawSpan) -> Checksum { Checksum(repeating: CRC32C.of(key).bigEndian) }

    /// The count and the digest of one entry.
    static func statistics(of key: RawSpan) -> DatasetStatistics {
        let value = value(of: key)
        return DatasetStatistics(records: 1, digest: RecordsDigest(key: key, record: value.span.bytes))
    }

    /// Throws damage unless the entry fits its checksum.
    @inline(__always)
    static func verify(_ key: RawSpan, _ value: RawSpan) throws(StoreError) {
        guard key.byteCount > IndexKey.prefixBytes, value.byteCount == 4, value.number(at: 0) == CRC32C.of(key) else {
            throw IndexKey.damage
        }
    }

    /// Calls with the key of each entry from `low` on and below `high`, until `body` says false.
    ///
    /// A damaged key can mislead a search past sound entries. So the entries on both sides of the position where the
    /// walk begins are verified, and so is the one that ends it.
    ///
    /// - Returns: whether `body` took all entries of the range.
    @inline(__always)
    static func walk(
        from low: RawSpan, to high: RawSpan, backwards: Bool = false,
        _ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases,
        _ body: (_ key: RawSpan) throws(StoreError) -> Bool
    ) throws(StoreError) -> Bool {
        do {
            let cursor = try transaction.cursor(databases[.indexes])
            var more = try position(cursor, at: backwards ? high : low, backwards: backwards)
            while more {
                try verify(cursor.key, cursor.value)
                if backwards ? cursor.key.order(low) < 0 : cursor.key.order(high) >= 0 { break }
                guard try body(cursor.key) else { return false }
                more = try backwards ? cursor.previous() : cursor.next()
            }
            return true
        } catch { throw failure(error) }
    }

    /// Walks forwards like `walk`, in the leaf to which `fetch` has led the key `low`.
    ///
    /// - Returns: false unless the leaf has sound entries from one below the range to the one that ends the walk. The
    ///   calls of `body` then do not count, and `walk` must decide.
    @inline(__always)
    static func walkLeaf(
        of number: Int, in ahead: Lookahead, from low: RawSpan, to high: RawSpan,
        _ transaction: borrowing ReadTransaction, _ body: (_ key: RawSpan) throws(StoreError) -> Bool
    ) -> Bool {
        var (isFirst, hasEnded) = (true, false)
        transaction.walkLeaf(of: number, in: ahead) { key, value in
            guard (try? verify(key, value)) != nil, (key.order(low) < 0) == isFirst else { return false }
            if exchange(&isFirst, with: false) { return true }
            if key.order(high) < 0 {
                guard let goesOn = try? body(key) else { return false }
                if goesOn { return true }
            }
            hasEnded = true
            return false
        }
        return hasEnded
    }

    /// Walks forwards over many entries, whose pages lie all over the file: each is fetched ahead.
    @inline(__always)
    static func walkFar(
        from low: RawSpan, to high: RawSpan, _ transaction: borrowing ReadTransaction, _ databases: Databases,
        _ body: (_ key: RawSpan) throws(StoreError) -> Bool
    ) throws(StoreError) -> Bool {
        guard transaction.readsPages else { return try walk(from: low, to: high, transaction, databases, body) }
        do {
            let start = try transaction.cursor(databases[.indexes])
            guard try position(start, at: low, backwards: false) else { return true }
            var cursor = try transaction.forwardCursor(Databases.indexesName)
            guard try cursor.seek(low), cursor.key.order(start.key) == 0 else { throw IndexKey.damage }
            repeat {
                try verify(cursor.key, cursor.value)
                if cursor.key.order(high) >= 0 { break }
                guard try body(cursor.key) else { return false }
            } while try cursor.next()
            return true
        } catch { throw failure(error) }
    }

    /// Moves to the first entry from the key on, or to the last one below it. False if there is none.
    private static func position(_ cursor: borrowing Cursor, at key: RawSpan, backwards: Bool) throws -> Bool {
        let hasLater = try cursor.seek(key)
        if hasLater {
            try verify(cursor.key, cursor.value)
            guard cursor.key.order(key) >= 0 else { throw IndexKey.damage }
        }
        guard try hasLater ? cursor.previous() : cursor.last() else {
            return try !backwards && hasLater && cursor.first()
        }
        try verify(cursor.key, cursor.value)
        guard cursor.key.order(key) < 0 else { throw IndexKey.damage }
        return try backwards || hasLater && cursor.next()
    }

    /// Whether the entry is stored. Like a walk, it verifies the entries on both sides.
    static func contains(
        _ key: RawSpan, _ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases
    ) throws(StoreError) -> Bool {
        do {
            let cursor = try transaction.cursor(databases[.indexes])
            guard try position(cursor, at: key, backwards: false) else { return false }
            return cursor.key.order(key) == 0
        } catch { throw failure(error) }
    }

    /// How many entries begin with the prefix, counted up to `most`.
    static func count(
        beginningWith prefix: RawSpan, most: Int, _ transaction: borrowing WriteTransaction, _ databases: Databases
    ) throws(StoreError) -> Int {
        let end = IndexKey.end(ofPrefix: prefix.withUnsafeBytes { [UInt8]($0) })
        var count = 0
        _ = try walk(from: prefix, to: end.span.bytes, transaction, databases) { _ in
            count += 1
            return count < most
        }
        return count
    }

    /// Copies of the first entries of an index, and whether it has no others.
    static func first(_ count: Int, of index: UInt32, _ transaction: borrowing WriteTransaction, _ databases: Databases)
        throws(StoreError) -> (keys: [[UInt8]], isLast: Bool)
    {
        let low = IndexKey.prefix(of: index), high = IndexKey.end(ofPrefix: low)
        var keys: [[UInt8]] = []
        let isLast = try walk(from: low.span.bytes, to: high.span.bytes, transaction, databases) { key in
            guard keys.count < count else { return false }
            keys.append(key.withUnsafeBytes { [UInt8]($0) })
            return true
        }
        return (keys, isLast)
    }

    /// The error of a block that calls LMDB and the store.
    static func failure(_ error: any Error) -> StoreError {
        (error as? LMDBError).map { .environment($0) } ?? error as? StoreError ?? IndexKey.damage
    }
}
