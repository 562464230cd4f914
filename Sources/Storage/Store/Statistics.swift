import Core
import LMDB

extension Level {
    /// Whether every dataset keeps the time of its last change, by which an import refuses an outdated workbook.
    var datesAllChanges: Bool { self >= .eight }
}

/// How many records a dataset has, and their digest. Two replicas with the same applied index have the same.
package struct DatasetStatistics: Equatable, Sendable {
    package var records: UInt64 = 0
    package var digest = RecordsDigest()
    /// The time of the last change. Before `Level.datesAllChanges`, only of datasets that tell people about themselves.
    package var changedAt: LogTime?
    /// Stands in for `digest` before readers, from the beginning of a sweep to the first write after its end, so that
    /// steps show as no change. It names the last write or that beginning: a hash would keep a trace of the values.
    var shownDigest: UInt128?

    static let prefix = Array("figures".utf8)

    static func key(_ dataset: DatasetID) -> [UInt8] {
        var out = ByteWriter(capacity: 12)
        out.write(raw: prefix)
        out.write(dataset.rawValue)
        return out.bytes
    }

    // Layout: records u64, digest 16 · the shown digest 16, if there is one · the last change i64, if it is kept.

    func encoded() -> [UInt8] {
        var out = ByteWriter(capacity: 24)
        out.write(records)
        out.write(UInt64(truncatingIfNeeded: digest.sum >> 64))
        out.write(UInt64(truncatingIfNeeded: digest.sum))
        if let shownDigest {
            out.write(UInt64(truncatingIfNeeded: shownDigest >> 64))
            out.write(UInt64(truncatingIfNeeded: shownDigest))
        }
        if let changedAt { out.write(changedAt.milliseconds) }
        return out.bytes
    }

    init(records: UInt64 = 0, digest: RecordsDigest = RecordsDigest()) { (self.records, self.digest) = (records, digest) }

    /// Whether both are of the same records.
    func hasRecords(of other: DatasetStatistics) -> Bool { records == other.records && digest == other.digest }

    /// Takes in what was written.
    mutating func add(_ other: DatasetStatistics) {
        records += other.records
        digest = digest &+ other.digest
    }

    init(decoding bytes: [UInt8]) throws(StoreError) {
        do throws(DecodingError) {
            self = try bytes.reading { reader throws(DecodingError) in
                var figures = DatasetStatistics()
                figures.records = try reader.readUInt64()
                figures.digest = RecordsDigest(sum: UInt128(try reader.readUInt64()) << 64 | UInt128(try reader.readUInt64()))
                if reader.remaining >= 16 {
                    figures.shownDigest = UInt128(try reader.readUInt64()) << 64 | UInt128(try reader.readUInt64())
                }
                if !reader.isAtEnd { figures.changedAt = LogTime(milliseconds: try reader.readInt64()) }
                try reader.expectEnd()
                return figures
            }
        } catch { throw .corrupt(path: "meta/figures", what: "\(error)") }
    }

    static func read(_ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases, _ dataset: DatasetID) throws(StoreError) -> DatasetStatistics {
        let bytes = try databases.meta.value(of: key(dataset), transaction)
        return try bytes.map { bytes throws(StoreError) in try DatasetStatistics(decoding: bytes) } ?? DatasetStatistics()
    }

    /// Every dataset's, by number.
    static func readAll(_ transaction: borrowing ReadTransaction, _ databases: Databases) throws(StoreError) -> [(DatasetID, DatasetStatistics)] {
        try stored(transaction, databases).map { entry throws(StoreError) in (entry.dataset, try DatasetStatistics(decoding: entry.bytes)) }
    }

    /// The same as bytes.
    static func stored(_ transaction: borrowing ReadTransaction, _ databases: Databases) throws(StoreError) -> [(dataset: DatasetID, bytes: [UInt8])] {
        try databases.meta.rows(prefix, transaction).prefix { $0.key.count == prefix.count + 4 }.map {
            (DatasetID(ofStored: Array($0.key.suffix(4))), $0.value)
        }
    }
}

/// What the datasets of a state added up to at an index, by number.
package struct StatisticsAtIndex: Sendable {
    package let index: LogIndex
    /// `StateStore.digest`, in hexadecimal.
    package let stateDigest: String
    package let figures: [(dataset: DatasetID, figures: DatasetStatistics)]
}
