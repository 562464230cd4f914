import Access
import Catalogue
import Core
import LMDB
import Records

extension ReadView {
    /// The status of an index. One that this snapshot does not have is neither built nor usable.
    package func status(of index: IndexDefinition) throws(StoreError) -> IndexStatus {
        try IndexStatus.read(index.id, reader.transaction, databases) ?? IndexStatus(phase: .dropped)
    }

    /// Bytes that the entries of all indexes take in the state's file.
    package func indexBytes() throws(StoreError) -> Int {
        try lmdbBorrowing(reader.transaction) { [databases] transaction throws(LMDBError) in
            try transaction.bytes(databases[.indexes])
        }
    }

    /// What the next `Command.indexStep` is for: a dropped index that still has entries, else a sweep, else the oldest
    /// index that is not built. Nil if there is nothing to do.
    ///
    /// - Parameter isLowOnSpace: leaves out builds, whose steps would be refused.
    package func nextIndexWork(isLowOnSpace: Bool) throws(StoreError) -> UInt32? {
        let all = try IndexStatus.readAll(reader.transaction, databases)
        if let dropped = all.first(where: { $0.status.phase == .dropped }) { return dropped.index }
        if let sweep = try nextSweep() { return sweep }
        return isLowOnSpace ? nil : all.first { !$0.status.isBuilt }?.index
    }

    /// Whether this work is an index that each node builds by itself, so that it needs no steps.
    package func isDeclared(_ work: UInt32) throws(StoreError) -> Bool {
        try IndexStatus.read(work, reader.transaction, databases)?.isDeclared == true
    }

    /// Calls with the key of each entry from `low` on and below `high`, until `body` says false. Each is verified by
    /// its checksum. Entries pass no mask: the caller answers for the range.
    ///
    /// - Parameters:
    ///   - low: begins with an index's `IndexKey.prefix`. Neither bound need be an entry's key.
    ///   - backwards: from the last entry of the range to the first.
    /// - Returns: whether `body` took all entries of the range.
    @discardableResult
    func walkEntries(
        from low: [UInt8], to high: [UInt8], backwards: Bool = false,
        _ body: (_ key: RawSpan) throws(StoreError) -> Bool
    ) throws(StoreError) -> Bool {
        try IndexEntries.walk(
            from: low.span.bytes, to: high.span.bytes, backwards: backwards, reader.transaction, databases, body)
    }
}
