import Core
import LMDB

/// The rows of the database `usage`.
///
///     0 | log u64                             the position of the log's last mark
///     1 | log u64 | file u32 | bytes u64      a `StoredMark`
///     2 | year i32 | month u8 | XXH3 16       owner, dataset, principal string16 | four counts u64
///     3 | day i32 | XXH3 16 | log u64         agreement string16 | records u64
///     4 | id u64                              a `KnownGap`
///     5 | day i32 | XXH3 16 | log u64         a share: life, version, used, size, recalled at u64
///     6 | day i32 | log u64 | XXH3 16         the agreement of a recalled share
///     7 | day i32 | subject 16                the count u8 of `WrongAnswers`
///
/// Keys have a hash of the codes, since three codes can be longer than the 511 bytes of a key. Signed numbers in keys
/// have their first bit inverted, so that they ascend.
enum UsageRows {
    typealias Row = (key: [UInt8], value: [UInt8])

    enum Kind: UInt8 { case lastPosition, mark, month, charge, gap, share, recall, wrongAnswers }

    // MARK: Keys

    static func key(_ kind: Kind, _ rest: (inout ByteWriter) -> Void = { _ in }) -> [UInt8] {
        var out = ByteWriter(capacity: 32)
        out.write(kind.rawValue)
        rest(&out)
        return out.bytes
    }

    static func lastPositionKey(log: UInt64) -> [UInt8] { key(.lastPosition) { $0.write(log) } }

    /// A mark's key. Without a position, the prefix of all the log's marks.
    static func markKey(log: UInt64, _ position: DisclosureMark.Position? = nil) -> [UInt8] {
        key(.mark) { out in
            out.write(log)
            if let position { out.write(position) }
        }
    }

    /// The key of a month's sum. Without names, the prefix of the whole month.
    static func monthKey(year: Int, month: Int, _ names: UsageKey? = nil) -> [UInt8] {
        key(.month) { out in
            out.write(Int32(clamping: year) ^ .min)
            out.write(UInt8(clamping: month))
            if let names { write(hashOf: [names.owner, names.dataset, names.principal], into: &out) }
        }
    }

    /// The key of a charge or a share. Without a log, the prefix of those of the agreement on that day.
    static func chargeKey(_ kind: Kind = .charge, day: LocalDay, agreement: String, log: UInt64? = nil) -> [UInt8] {
        key(kind) { out in
            out.write(day.rawValue ^ .min)
            write(hashOf: [agreement], into: &out)
            if let log { out.write(log) }
        }
    }

    /// A recall's key. Without an agreement, the prefix of the log's recalls on that day.
    static func recallKey(day: LocalDay, log: UInt64, agreement: String? = nil) -> [UInt8] {
        key(.recall) { out in
            out.write(day.rawValue ^ .min)
            out.write(log)
            if let agreement { write(hashOf: [agreement], into: &out) }
        }
    }

    private static func write(hashOf codes: [String], into out: inout ByteWriter) {
        var names = ByteWriter(capacity: 128)
        for code in codes { names.write16(code) }
        let bytes = names.bytes, none: [UInt8] = []
        let hash = XXH3.hash(bytes.span.bytes, none.span.bytes)
        out.write(UInt64(truncatingIfNeeded: hash >> 64))
        out.write(UInt64(truncatingIfNeeded: hash))
    }

    // MARK: Values

    static func month(_ names: UsageKey, _ counts: ReadCounts) -> [UInt8] {
        var out = ByteWriter(capacity: 128)
        for code in [names.owner, names.dataset, names.principal] { out.write16(code) }
        for number in [counts.requests, counts.records, counts.notFound, counts.downloads] { out.write(number) }
        return out.bytes
    }

    static func month(decoding value: [UInt8]) throws(StoreError) -> (key: UsageKey, counts: ReadCounts) {
        try decode(value) { reader throws(DecodingError) in
            let names = UsageKey(
                owner: try reader.readString16(), dataset: try reader.readString16(),
                principal: try reader.readString16())
            let counts = ReadCounts(
                requests: try reader.readUInt64(), records: try reader.readUInt64(), notFound: try reader.readUInt64(),
                downloads: try reader.readUInt64())
            return (names, counts)
        }
    }

    static func charge(_ agreement: String, _ records: UInt64) -> [UInt8] {
        var out = ByteWriter(capacity: 64)
        out.write16(agreement)
        out.write(records)
        return out.bytes
    }

    static func charge(decoding value: [UInt8]) throws(StoreError) -> (agreement: String, records: UInt64) {
        try decode(value) { reader throws(DecodingError) in
            (try reader.readString16(), try reader.readUInt64())
        }
    }

    static func share(_ share: DayShares.Share) -> [UInt8] {
        var out = ByteWriter(capacity: 40)
        for number in [share.life, share.version.rawValue, share.used, share.size, share.recalledAt?.rawValue ?? 0] {
            out.write(number)
        }
        return out.bytes
    }

    static func share(decoding row: Row) throws(StoreError) -> DayShares.Share {
        try decode(row.value) { reader throws(DecodingError) in
            var share = try DayShares.Share(
                log: log(endingKey: row.key), life: reader.readUInt64(), version: LogIndex(reader.readUInt64()),
                used: reader.readUInt64(), size: reader.readUInt64(), recalledAt: LogIndex(reader.readUInt64()))
            if share.recalledAt == LogIndex(0) { share.recalledAt = nil }
            return share
        }
    }

    static func position(decoding value: [UInt8]) throws(StoreError) -> DisclosureMark.Position {
        try decode(value) { reader throws(DecodingError) in try reader.readPosition() }
    }

    /// The log with which the key of a last position, a charge or a share ends.
    static func log(endingKey key: [UInt8]) -> UInt64 { key.suffix(8).reduce(0) { $0 << 8 | UInt64($1) } }

    static func mark(decoding row: Row) throws(StoreError) -> StoredMark {
        try decode(row.key + row.value) { reader throws(DecodingError) in
            _ = try reader.readUInt8()
            let log = try reader.readUInt64(), position = try reader.readPosition()
            return try StoredMark(log: log, position: position, from: &reader)
        }
    }

    static func gap(decoding value: [UInt8]) throws(StoreError) -> KnownGap {
        try decode(value) { reader throws(DecodingError) in try KnownGap(from: &reader) }
    }

    private static func decode<T>(
        _ bytes: [UInt8], _ body: (inout ByteReader) throws(DecodingError) -> T
    ) throws(StoreError) -> T {
        do throws(DecodingError) {
            return try bytes.reading { reader throws(DecodingError) in
                let value = try body(&reader)
                try reader.expectEnd()
                return value
            }
        } catch { throw .corrupt(path: SummedDatabase.usage.name, what: "\(error)") }
    }

    // MARK: Reading

    static func value(
        of key: [UInt8], _ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases
    ) throws(StoreError) -> [UInt8]? {
        try databases.usage.value(of: key, transaction)
    }

    /// Copies of the rows whose keys begin with `prefix`, ascending.
    ///
    /// - Parameters:
    ///   - start: the least key; nil for the prefix.
    ///   - end: the first key that is left out.
    static func rows(
        _ prefix: [UInt8], from start: [UInt8]? = nil, to end: [UInt8]? = nil, max: Int = .max,
        _ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases
    ) throws(StoreError) -> [Row] {
        try databases.usage.rows(prefix, from: start, to: end, max: max, transaction)
    }
}
