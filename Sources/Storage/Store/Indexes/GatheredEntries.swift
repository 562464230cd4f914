import Core
import Records

/// The entries that consecutive steps of one build have made, until they are inserted together.
///
/// In the order of their keys, each leaf is found once. The state does not depend on that order, nor on how many steps
/// are gathered: digests are sums, and `n` equal values are `n - 1` duplicates in any order.
struct GatheredEntries {
    /// Where their index is in `Applier.statuses`.
    let position: Int
    private var keys: PendingEntries = PendingEntries()
    private var entries: [PendingEntries.Entry] = []

    init(position: Int) { self.position = position }

    /// What the entries' ranges point into.
    var bytes: [UInt8] { keys.bytes }

    mutating func add(_ layout: IndexKey, of record: borrowing RecordView, key: RawSpan) {
        entries.append(keys.append(layout, of: record, key: key))
    }

    func sorted() -> [PendingEntries.Entry] {
        let bytes = bytes
        let span = bytes.span.bytes
        return entries.sorted { span.extracting($0.key).order(span.extracting($1.key)) < 0 }
    }
}
