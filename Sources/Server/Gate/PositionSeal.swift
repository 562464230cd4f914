import Core
import Cryptography
import Reads
import Records
import Store
import Wire

/// Seals the positions of WATCH. A position holds a key and a log index that its bearer may not see, and is good for
/// one principal, dataset, prefix and choice of fields. It is a `SaltedSeal` of:
///
///     cluster id, 16 bytes | rights u64 | hash of the fields u64 | index u64 | part u16 | change u16 | time i64 |
///     records u8 | key bytes16 | zeros
///
/// `records`: 0 the copy has been through them, 1 it goes on at the key, 2 after the key.
package struct PositionSeal {
    private let key: [UInt8]
    private let cluster: ClusterID
    private let bound: [UInt8]
    private let fields: UInt64

    private static let salted = SaltedSeal(label: "kho position", bytes: Limits.positionBytes)

    /// - Parameter dataset: its code, so that a copy of one that was deleted and made again begins anew.
    package init(key: [UInt8], cluster: ClusterID, principal: PrincipalID, dataset: String, _ message: Watch) {
        (self.key, self.cluster) = (key, cluster)
        var out = ByteWriter()
        out.write(principal.rawValue)
        out.write16(dataset)
        out.write16(message.prefix)
        bound = out.bytes
        // All fields and none are not the same.
        out.write(message.preamble.fields != nil)
        for field in message.preamble.fields?.fields ?? [] { out.write(field.rawValue) }
        let none: [UInt8] = []
        fields = UInt64(truncatingIfNeeded: XXH3.hash(out.bytes.span.bytes, none.span.bytes))
    }

    func seal(_ position: FeedPosition) -> [UInt8] {
        var out = ByteWriter(capacity: Self.salted.plainBytes)
        out.write(cluster.high)
        out.write(cluster.low)
        out.write(position.rights)
        out.write(fields)
        out.write(position.cursor.index.rawValue)
        out.write(position.cursor.part)
        out.write(position.cursor.change)
        out.write(position.cursor.time.milliseconds)
        let (records, next): (UInt8, [UInt8]) =
            switch position.records {
            case nil: (0, [])
            case let .at(key): (1, key)
            case let .after(key): (2, key)
            }
        out.write(records)
        out.write16(next)
        return Self.salted.seal(out.bytes, key: key, associated: bound)
    }

    /// What came with a request.
    package enum Opened: Equatable {
        case position(FeedPosition)
        /// The request has no position, or one that a new copy replaces.
        case nothing
        case invalid
    }

    /// Opens a request's position.
    ///
    /// - Parameter rightsNow: `AccessPlan.rights`.
    package func open(_ sealed: [UInt8], rightsNow: @autoclosure () -> UInt64) -> Opened {
        if sealed.isEmpty { return .nothing }
        guard let plain = Self.salted.open(sealed, key: key, associated: bound) else { return .invalid }
        let opened: Opened? = try? plain.reading { reader throws(DecodingError) in
            // Another id is that of the cluster that this one was restored or recovered from.
            guard ClusterID(high: try reader.readUInt64(), low: try reader.readUInt64()) == cluster else {
                return .nothing
            }
            let rights = try reader.readUInt64()
            // Clients ask by names, and a name has another number after its field was deleted and made again.
            guard try reader.readUInt64() == fields else { return rights == rightsNow() ? .invalid : .nothing }
            let cursor = ChangeCursor(
                index: LogIndex(try reader.readUInt64()), part: try reader.readUInt16(),
                change: try reader.readUInt16(), time: LogTime(milliseconds: try reader.readInt64()))
            let (records, key) = (try reader.readUInt8(), try reader.copiedBytes16())
            let start: ReadView.Start? = records == 0 ? nil : records == 1 ? .at(key) : .after(key)
            return .position(FeedPosition(rights: rights, cursor: cursor, records: start))
        }
        return opened ?? .invalid
    }
}
