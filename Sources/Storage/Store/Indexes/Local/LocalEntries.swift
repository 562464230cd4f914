import Core
import LMDB

extension Level {
    /// Whether each node builds an index itself, and the log says only that it is declared and that it is ready.
    package var buildsLocally: Bool { self >= .eight }
}

/// Tells which entries of the tree `indexes` are only this node's: those of an index that is declared, or was dropped
/// before it was ready. They are in no sum, snapshot or backup, and no query reads them.
struct LocalEntries {
    /// The numbers of the indexes whose entries are replicated; nil at a level where all are. Only looked up.
    private let replicated: Set<UInt32>?

    init(_ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases) throws(StoreError) {
        guard try AppliedState.readLevel(transaction, databases).buildsLocally else {
            replicated = nil
            return
        }
        replicated = Set(try IndexStatus.readAll(transaction, databases).filter { !$0.status.isDeclared }.map(\.index))
    }

    /// False for a damaged entry, so that the sums find it.
    func contains(_ key: RawSpan, _ value: RawSpan) -> Bool {
        guard let replicated, key.byteCount > IndexKey.prefixBytes, !replicated.contains(key.number(at: 0)) else {
            return false
        }
        return (try? IndexEntries.verify(key, value)) != nil
    }

    /// The first index with such entries. It costs one search for each index.
    func firstIndex(_ transaction: borrowing ReadTransaction, _ databases: Databases) throws(StoreError) -> UInt32? {
        guard let replicated else { return nil }
        var low: [UInt8] = IndexKey.prefix(of: 0)
        let high: [UInt8] = IndexKey.prefix(of: .max)
        while true {
            var found: UInt32?
            _ = try IndexEntries.walk(from: low.span.bytes, to: high.span.bytes, transaction, databases) { key in
                found = key.number(at: 0) as UInt32
                return false
            }
            guard let found, replicated.contains(found) else { return found }
            low = IndexKey.prefix(of: found + 1)
        }
    }

    /// Removes the first local entries of an index. Returns whether none is left.
    static func clear(_ index: UInt32, _ transaction: inout WriteTransaction, _ databases: Databases) throws(StoreError)
        -> Bool
    {
        let (keys, isLast) = try IndexEntries.first(Applier.clearedEntries, of: index, transaction, databases)
        do throws(LMDBError) { for key in keys { try transaction.delete(databases[.indexes], key) } } catch {
            throw .environment(error)
        }
        return isLast
    }
}
