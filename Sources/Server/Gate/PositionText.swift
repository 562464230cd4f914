import Core
import Reads
import Store

/// What a sealed position holds.
///
///     text      cluster id 16 | rights u64 | hash of the fields u64 | index u64 | part u16 | change u16 | time i64 |
///               records u8 | key bytes16 | history 16 | zeros
///     history   the snapshot's index less the cursor's u32 | last row u32 | origin u32 | last row's day u16 | name u16
///
/// `records`: 0 the copy has been through them, 1 it goes on at the key, 2 after the key.
///
/// A position that a client has stored may have zeros for the history. Where the key leaves no space for the history,
/// it is XORed into the cluster id. Another cluster then reads a history that it does not have, and begins a new copy.
struct PositionText {
    let position: FeedPosition
    /// A hash of the requested fields.
    let fields: UInt64
    /// A hash of the principal's name; nil if it is not known.
    let name: UInt16?

    private static let historyBytes: Int = 16

    /// The text without its final zeros.
    func encoded(in cluster: ClusterID) -> [UInt8] {
        let (records, key): (UInt8, [UInt8]) =
            switch position.records {
            case nil: (0, [])
            case let .at(key): (1, key)
            case let .after(key): (2, key)
            }
        var out = ByteWriter(capacity: Limits.positionBytes)
        out.write(raw: Self.xor(cluster, Self.fitsHistory(after: key) ? [] : encodedHistory))
        out.write(position.rights)
        out.write(fields)
        out.write(position.cursor.index.rawValue)
        out.write(position.cursor.part)
        out.write(position.cursor.change)
        out.write(position.cursor.time.milliseconds)
        out.write(records)
        out.write16(key)
        if Self.fitsHistory(after: key) { out.write(raw: encodedHistory) }
        return out.bytes
    }

    private var encodedHistory: [UInt8] {
        guard let history = position.history else { return [] }
        var out = ByteWriter(capacity: Self.historyBytes)
        // A copy that is further behind begins anew.
        out.write(UInt32(clamping: history.index.rawValue &- position.cursor.index.rawValue))
        out.write(history.lastRow)
        out.write(history.origin)
        out.write(history.lastRowDay)
        out.write(name ?? 0)
        return out.bytes
    }

    private static func fitsHistory(after key: [UInt8]) -> Bool { key.count + historyBytes <= Limits.recordKeyBytes }

    private static func xor(_ cluster: ClusterID, _ bytes: [UInt8]) -> [UInt8] {
        var out = ByteWriter(capacity: historyBytes)
        out.write(cluster.high)
        out.write(cluster.low)
        for (offset, byte) in bytes.enumerated() { out.bytes[offset] ^= byte }
        return out.bytes
    }
}

extension PositionText {
    /// Reads a padded text; nil if it is of another cluster.
    init?(_ bytes: [UInt8], in cluster: ClusterID) {
        let text: PositionText? = try? bytes.reading { reader throws(DecodingError) in
            try Self.read(&reader, in: cluster)
        }
        guard let text else { return nil }
        self = text
    }

    private static func read(_ reader: inout ByteReader, in cluster: ClusterID) throws(DecodingError) -> PositionText {
        var history: [UInt8] = xor(cluster, try reader.copiedBytes(historyBytes))
        let (rights, fields) = (try reader.readUInt64(), try reader.readUInt64())
        let cursor = ChangeCursor(
            index: LogIndex(try reader.readUInt64()), part: try reader.readUInt16(), change: try reader.readUInt16(),
            time: LogTime(milliseconds: try reader.readInt64()))
        let (records, key) = (try reader.readUInt8(), try reader.copiedBytes16())
        if fitsHistory(after: key) {
            guard history.allSatisfy({ $0 == 0 }) else { throw .invalid(at: 0, "another cluster") }
            history = try reader.copiedBytes(historyBytes)
        }
        var position = FeedPosition(
            rights: rights, cursor: cursor, records: records == 0 ? nil : records == 1 ? .at(key) : .after(key))
        if history.allSatisfy({ $0 == 0 }) { return PositionText(position: position, fields: fields, name: nil) }
        return try history.reading { reader throws(DecodingError) in
            let index = LogIndex(cursor.index.rawValue &+ UInt64(try reader.readUInt32()))
            let (lastRow, origin) = (try reader.readUInt32(), try reader.readUInt32())
            let (day, name) = (try reader.readUInt16(), try reader.readUInt16())
            position.history = HistoryFingerprint(index: index, lastRow: lastRow, lastRowDay: day, origin: origin)
            // Another cluster's id would have garbled the name.
            return PositionText(position: position, fields: fields, name: fitsHistory(after: key) ? name : nil)
        }
    }
}
