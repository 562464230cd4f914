import Core
import LMDB

/// The row `level` of `meta`: u16, absent at the first level.
///
/// The level says whether rows have checksums, so damage must not be able to lower it. The row's length tells whether
/// it has a checksum itself, and the length of `applied` whether it may be absent.
enum StoredLevel {
    static let key: [UInt8] = Array("level".utf8)

    static func encoded(_ level: Level) -> [UInt8] {
        [UInt8(level.rawValue >> 8), UInt8(truncatingIfNeeded: level.rawValue)]
    }

    /// Returns the level as of the transaction. Allocates nothing.
    static func read(
        _ transaction: borrowing some ReadableTransaction & ~Copyable, meta: Database
    ) throws(StoreError) -> Level {
        let level: Level?
        do throws(LMDBError) { level = try soundLevel(transaction, meta) } catch { throw .environment(error) }
        guard let level else { throw .badChecksum(in: "meta/level") }
        return level
    }

    private static func soundLevel(
        _ transaction: borrowing some ReadableTransaction & ~Copyable, _ meta: Database
    ) throws(LMDBError) -> Level? {
        let key: [UInt8] = key, appliedKey: [UInt8] = AppliedState.key
        guard let stored = try transaction.get(meta, key.span.bytes) else {
            guard let applied = try transaction.get(meta, appliedKey.span.bytes) else { return .first }
            return applied.byteCount == AppliedState.encodedBytes ? .first : nil
        }
        guard stored.byteCount >= 2 else { return nil }
        let level = Level(rawValue: stored.number(at: 0))
        guard level.checksEverything else { return stored.byteCount == 2 ? level : nil }
        return RowChecksum.fits(stored, key: key.span.bytes) ? level : nil
    }
}
