import Core
import Store

/// What a transaction of the state has taken, or may take at the most.
struct TransactionLoad {
    var entries = 0
    /// Of the entries.
    var bytes = 0
    /// Of their writes.
    var operations = 0

    func adding(_ entry: LogEntry) -> TransactionLoad {
        TransactionLoad(
            entries: entries + 1, bytes: bytes + entry.weight, operations: operations + (entry.kind == .command ? Command.operations(entry.payload) : 1))
    }

    /// Whether it is above none of the bounds.
    func fits(_ bounds: TransactionLoad) -> Bool { entries <= bounds.entries && bytes <= bounds.bytes && operations <= bounds.operations }

    /// Whether it has reached one of them.
    func fills(_ bounds: TransactionLoad) -> Bool { entries >= bounds.entries || bytes >= bounds.bytes || operations >= bounds.operations }
}
