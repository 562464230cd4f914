import Core
import LMDB

/// How far the log has been applied. Changes in the same transaction as the data.
package struct AppliedState: Equatable, Sendable {
    /// The last entry applied.
    package var position = LogPosition.zero
    /// The time of the last entry.
    package var time = LogTime.zero
    /// The index of the last change of the catalogue.
    package var policyIndex = LogIndex(0)
    /// The index of the membership in force as applied.
    package var membershipIndex = LogIndex(0)
    /// Has the `loadBit` of each dataset with a load that needs steps. So readers of the others look nothing up.
    package internal(set) var loadBits: UInt64 = 0

    /// The bit of a dataset in `loadBits`. Several datasets share one.
    @inline(__always)
    package static func loadBit(of dataset: DatasetID) -> UInt64 { 1 &<< UInt64(dataset.rawValue & 63) }

    static let key = Array("applied".utf8)
    static let membershipKey = Array("membership".utf8)
    /// Bytes of the value without a checksum.
    static let encodedBytes = 41

    // Layout: format u8 (1), index u64, term u64, time i64, policy index u64, membership index u64 · load bits u64, unless they are 0.

    func encoded() -> [UInt8] {
        var out = ByteWriter(capacity: Self.encodedBytes)
        out.write(UInt8(1))
        out.write(position.index.rawValue)
        out.write(position.term.rawValue)
        out.write(time.milliseconds)
        out.write(policyIndex.rawValue)
        out.write(membershipIndex.rawValue)
        if loadBits != 0 { out.write(loadBits) }
        return out.bytes
    }

    /// Nothing has been applied.
    package init() {}

    init(decoding bytes: RawSpan) throws(DecodingError) {
        var reader = ByteReader(bytes)
        guard try reader.readUInt8() == 1 else { throw .invalid(at: 0, "unknown format") }
        position = LogPosition(index: LogIndex(try reader.readUInt64()), term: Term(try reader.readUInt64()))
        time = LogTime(milliseconds: try reader.readInt64())
        policyIndex = LogIndex(try reader.readUInt64())
        membershipIndex = LogIndex(try reader.readUInt64())
        if reader.remaining >= 8 { loadBits = try reader.readUInt64() }
    }

    /// As of the transaction; of an empty store, zero.
    static func read(_ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases) throws(StoreError) -> AppliedState {
        let key = key
        do {
            guard let bytes = try transaction.get(databases.meta.unchecked, key.span.bytes) else {
                guard try transaction.count(databases.meta.unchecked) == 0 else { throw StoreError.otherRows(in: "meta") }
                return AppliedState()
            }
            // Its length says whether it has a checksum, which saves every snapshot a lookup of the level.
            if bytes.byteCount != encodedBytes { try databases.meta.verify(key.span.bytes, bytes) }
            return try AppliedState(decoding: bytes)
        } catch let error as LMDBError {
            throw .environment(error)
        } catch let error as StoreError {
            throw error
        } catch {
            throw .corrupt(path: "meta/applied", what: "\(error)")
        }
    }

    /// The level as of the transaction.
    static func readLevel(_ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases) throws(StoreError) -> Level {
        try StoredLevel.read(transaction, meta: databases.meta.unchecked)
    }

    /// The membership in force as applied; of an empty store, none.
    static func readMembership(
        _ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases
    ) throws(StoreError) -> Membership {
        guard let bytes = try databases.meta.value(of: membershipKey, transaction) else { return .empty }
        do throws(DecodingError) { return try Membership(decoding: bytes) } catch { throw .corrupt(path: "meta/membership", what: "\(error)") }
    }
}
