import Core
import LMDB

/// What an index holds, and how far it is built. Two replicas with the same applied index have the same.
///
///     meta   "index" | index u32  →  entries u64 | digest 16 | duplicates u64 | long keys u64 | phase u8 | cursor
package struct IndexStatus: Equatable, Sendable {
    enum Phase: UInt8 {
        case building, built, dropped
        /// Building, and some records beyond the cursor have their entries too (`IndexHint`).
        case hinted
        /// From level 8 on, in place of those two: the state has no entry of it until `Command.indexReady`.
        case declared
    }

    /// The count and the digest of the entries.
    var statistics = DatasetStatistics()
    /// Entries that would have to go for the unique columns to be unique. Only a build adds any.
    package internal(set) var duplicates: UInt64 = 0
    /// Records up to the cursor that have no entry, since their keys are longer than `Limits.indexedKeyBytes`.
    package internal(set) var longKeys: UInt64 = 0
    var phase = Phase.building
    /// The last key that the build has passed. Empty before the first, and after the build.
    var cursor: [UInt8] = []

    package var entries: UInt64 { statistics.records }
    /// The build has passed the last record.
    package var isBuilt: Bool { phase == .built }
    /// Each node builds it by itself (`LocalBuild`).
    package var isDeclared: Bool { phase == .declared }
    /// Every record has its entry, so the index may answer queries.
    package var isUsable: Bool { isBuilt && longKeys == 0 }

    /// Whether this record must have its entry.
    func covers(_ key: RawSpan) -> Bool { phase == .built || key.order(cursor.span.bytes) <= 0 }

    // MARK: Storage

    private static let prefix = Array("index".utf8)

    static func key(_ index: UInt32) -> [UInt8] { prefix + IndexKey.prefix(of: index) }

    func encoded() -> [UInt8] {
        var out = ByteWriter(capacity: 41 + cursor.count)
        out.write(raw: statistics.encoded())
        out.write(duplicates)
        out.write(longKeys)
        out.write(phase.rawValue)
        out.write(raw: cursor)
        return out.bytes
    }

    init(phase: Phase = .building) { self.phase = phase }

    private init(decoding bytes: RawSpan) throws(StoreError) {
        guard bytes.byteCount >= 41, let phase = Phase(rawValue: bytes.number(at: 40)) else {
            throw .corrupt(path: "meta/index", what: "not the status of an index")
        }
        let (high, low): (UInt64, UInt64) = (bytes.number(at: 8), bytes.number(at: 16))
        let digest = RecordsDigest(sum: UInt128(high) << 64 | UInt128(low))
        statistics = DatasetStatistics(records: bytes.number(at: 0), digest: digest)
        duplicates = bytes.number(at: 24)
        longKeys = bytes.number(at: 32)
        self.phase = phase
        cursor = bytes.withUnsafeBytes { [UInt8]($0.dropFirst(41)) }
    }

    /// Reads an index's status; nil if there is no such index, or its last entry has been cleared.
    static func read(
        _ index: UInt32, _ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases
    ) throws(StoreError) -> IndexStatus? {
        guard let bytes = try databases.meta.value(of: key(index), transaction) else { return nil }
        return try IndexStatus(decoding: bytes.span.bytes)
    }

    /// Reads the status of every index, dropped ones too, by number.
    static func readAll(
        _ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases
    ) throws(StoreError) -> [(index: UInt32, status: IndexStatus)] {
        var all: [(index: UInt32, status: IndexStatus)] = []
        // The statistics of the whole database, `indexes`, begin alike.
        for (key, value) in try databases.meta.rows(prefix, transaction) where key.count == prefix.count + 4 {
            all.append((key.span.bytes.number(at: prefix.count), try IndexStatus(decoding: value.span.bytes)))
        }
        return all
    }
}
