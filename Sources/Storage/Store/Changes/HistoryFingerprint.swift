import Core
import LMDB

/// Identifies the history that led to a snapshot, as far as a copy of one dataset depends on it.
///
/// Cluster id, terms and indexes all repeat after every node's folder was put back. The stored changes do not: a row
/// has its entry's time and keys, and from level 4 on a link to the written values and to the rows before it.
package struct HistoryFingerprint: Equatable, Sendable {
    /// The snapshot's applied index.
    package let index: LogIndex
    /// The checksum of the last row of `changes` up to that index, of any dataset; 0 if there is none.
    package let lastRow: UInt32
    /// That row's day since 1970, below level 4, where it expires without a trace. Otherwise `.max`.
    package let lastRowDay: UInt16
    /// The checksum of the dataset's `Since`, which stands for the records from before its stored changes.
    package let origin: UInt32

    /// In `meta` from level 4 on: the checksum of the last row of `changes` that has expired, u32.
    static let expiredKey: [UInt8] = Array("expired".utf8)
    private static let dayMilliseconds: Int64 = 86_400_000

    /// Takes the members as a position holds them.
    package init(index: LogIndex, lastRow: UInt32, lastRowDay: UInt16, origin: UInt32) {
        (self.index, self.lastRow, self.lastRowDay, self.origin) = (index, lastRow, lastRowDay, origin)
    }

    /// The fingerprint of this snapshot.
    package init(of view: borrowing ReadView, for dataset: DatasetID) throws(StoreError) {
        index = view.state.position.index
        origin = try Self.origin(of: dataset, view)
        guard let row = try view.lastChangeRow(through: index) else {
            (lastRow, lastRowDay) = (try Self.lastExpiredRow(view) ?? 0, .max)
            return
        }
        let day = UInt16(clamping: row.time.milliseconds / Self.dayMilliseconds)
        (lastRow, lastRowDay) = (row.checksum, view.catalogue.level.knowsHistories ? .max : day)
    }

    /// Whether the snapshot continues this history. False also after a break of the dataset's rights.
    package func isAncestor(of view: borrowing ReadView, for dataset: DatasetID) throws(StoreError) -> Bool {
        guard index <= view.state.position.index, try origin == Self.origin(of: dataset, view) else { return false }
        if let row = try view.lastChangeRow(through: index) { return row.checksum == lastRow }
        if let expired = try Self.lastExpiredRow(view) { return expired == lastRow }
        let written = LogTime(milliseconds: Int64(lastRowDay) * Self.dayMilliseconds)
        return lastRow == 0 || !written.isKept(at: view.state.time)
    }

    private static func origin(of dataset: DatasetID, _ view: borrowing ReadView) throws(StoreError) -> UInt32 {
        let key: [UInt8] = Since.key(dataset.rawValue)
        return CRC32C.of(key + (try view.databases.meta.value(of: key, view.reader.transaction) ?? []))
    }

    private static func lastExpiredRow(_ view: borrowing ReadView) throws(StoreError) -> UInt32? {
        guard let bytes = try view.databases.meta.value(of: expiredKey, view.reader.transaction) else { return nil }
        guard bytes.count == 4 else { throw .corrupt(path: "meta/expired", what: "\(bytes.count) bytes") }
        return bytes.reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
    }

    /// Hashes what an entry brings together with what was there before it, for a row's link and a dataset's `Since`.
    static func link(_ bytes: [UInt8], to before: RecordsDigest) -> UInt32 {
        let words = InlineArray<1, UInt128>(repeating: before.sum.littleEndian)
        return UInt32(truncatingIfNeeded: XXH3.hash(words.span.bytes, bytes.span.bytes))
    }
}
