import Core
import LMDB
import Records

/// Keeps the entries of the records that a batch writes, as far as each index is built, and keeps unique columns unique.
extension Applier {
    /// The first moves that leave a record with new unique values which another record has after the batch.
    ///
    /// A declared index checks nothing. Below level 8, a build knows the records that it has reached and the batch's.
    ///
    /// - Parameter keys: the log entry.
    func duplicates(
        keys: RawSpan, most: Int, _ transaction: borrowing WriteTransaction
    ) throws(StoreError) -> [PendingEntries.Move] {
        let bytes = entries.bytes
        // By the unique beginning of keys. They are only looked up, so their order decides nothing.
        var leaving: [ArraySlice<UInt8>: Int] = [:], taken: Set<ArraySlice<UInt8>> = []
        var arriving: [(move: PendingEntries.Move, unique: Range<Int>)] = []
        for move in entries.moves {
            let (old, new) = (move.old?.unique ?? 0..<0, move.new?.unique ?? 0..<0)
            guard bytes[old] != bytes[new] else { continue }
            let position = try position(ofIndex: move.index, transaction)
            guard !statuses[position].status.isDeclared else { continue }
            if !new.isEmpty { arriving.append((move, new)) }
            guard !old.isEmpty, move.key.count <= Limits.indexedKeyBytes else { continue }
            if try hasOldEntry(move, keys: keys, at: position, transaction) { leaving[bytes[old], default: 0] += 1 }
        }
        var found: [PendingEntries.Move] = []
        for (move, unique) in arriving where found.count < most {
            guard taken.insert(bytes[unique]).inserted else {
                found.append(move)
                continue
            }
            let left = leaving[bytes[unique]] ?? 0
            let holders = try IndexEntries.count(
                beginningWith: bytes.span.bytes.extracting(unique), most: left + 1, transaction, databases)
            if holders > left { found.append(move) }
        }
        return found
    }

    /// Carries out the moves of a batch that is taken.
    func storeEntries(keys: RawSpan, _ transaction: inout WriteTransaction) throws(StoreError) {
        let bytes = entries.bytes
        for move in entries.moves {
            let position = try position(ofIndex: move.index, transaction)
            if statuses[position].status.isDeclared, localBuild?.layout.index.id == move.index {
                try localBuild?.note(move, key: keys.extracting(move.key), bytes: bytes.span.bytes)
                hasLocalWork = true
            }
            let isCovered = statuses[position].status.covers(keys.extracting(move.key))
            guard isCovered || statuses[position].status.phase == .hinted else { continue }
            guard move.key.count <= Limits.indexedKeyBytes else {
                // No such record is created while the index is there.
                if move.new == nil, isCovered { statuses[position].status.longKeys &-= 1 }
                continue
            }
            if let old = move.old, try hasOldEntry(move, keys: keys, at: position, transaction) {
                let key = bytes.span.bytes.extracting(old.key)
                try remove(key, uniqueBytes: old.unique.count, fromIndexAt: position, &transaction)
            }
            if let new = move.new { try insert(new, in: bytes.span.bytes, intoIndexAt: position, &transaction) }
            stagedEntries += (move.old == nil ? 0 : 1) + (move.new == nil ? 0 : 1)
        }
    }

    // MARK: One entry

    /// Whether the index has the entry that the move replaces. Beyond the cursor only a lookup tells.
    private func hasOldEntry(
        _ move: PendingEntries.Move, keys: RawSpan, at position: Int, _ transaction: borrowing WriteTransaction
    ) throws(StoreError) -> Bool {
        if statuses[position].status.covers(keys.extracting(move.key)) { return true }
        guard statuses[position].status.phase == .hinted, let old = move.old else { return false }
        let bytes = entries.bytes
        return try IndexEntries.contains(bytes.span.bytes.extracting(old.key), transaction, databases)
    }

    func insert(
        _ entry: PendingEntries.Entry, in bytes: RawSpan, intoIndexAt position: Int, isAscending: Bool = false,
        _ transaction: inout WriteTransaction
    ) throws(StoreError) {
        var all = try statistics(of: .indexes, transaction)
        all.add(
            try statuses[position].status.insert(
                bytes.extracting(entry.key), uniqueBytes: entry.unique.count, isAscending: isAscending, &transaction,
                databases))
        summed[SummedDatabase.indexes.rawValue] = all
    }

    /// Throws damage if the entry is not there.
    func remove(
        _ key: RawSpan, uniqueBytes: Int, fromIndexAt position: Int, _ transaction: inout WriteTransaction
    ) throws(StoreError) {
        var all = try statistics(of: .indexes, transaction)
        all.remove(try statuses[position].status.remove(key, uniqueBytes: uniqueBytes, &transaction, databases))
        summed[SummedDatabase.indexes.rawValue] = all
    }

    // MARK: Statuses

    /// Where the index is in `statuses`; nil if the state has no such index.
    func find(index: UInt32, _ transaction: borrowing WriteTransaction) throws(StoreError) -> Int? {
        if let known = statuses.firstIndex(where: { $0.index == index }) { return known }
        guard let status = try IndexStatus.read(index, transaction, databases) else { return nil }
        statuses.append((index, status))
        return statuses.count - 1
    }

    /// Like `find`, for an index of the catalogue, which must have a status.
    func position(ofIndex index: UInt32, _ transaction: borrowing WriteTransaction) throws(StoreError) -> Int {
        guard let position = try find(index: index, transaction) else { throw IndexKey.damage }
        return position
    }

    /// Writes the indexes' statuses at the end of a transaction.
    func writeStatuses(_ transaction: inout WriteTransaction) throws(StoreError) {
        for (index, status) in statuses {
            try put(&transaction, databases.meta, IndexStatus.key(index), status.encoded())
        }
    }
}
