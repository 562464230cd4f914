import Core
import Cryptography

/// A mark as the state keeps it: a hash instead of its sums.
///
///     time i64 | node string16 | previous: file u32, bytes u64 | SHA-256 of the file | SHA-256 of the sums
///     first day i32, last day i32, if it had sums
package struct StoredMark: Equatable, Sendable {
    /// The mark without its sums.
    package var mark: DisclosureMark
    /// The time of its entry in the replicated log.
    package var time: LogTime
    /// From the first to the last day of its sums; nil if it had none.
    package var days: ClosedRange<LocalDay>?
    /// `DisclosureMark.sumsHash` of the mark as it was proposed.
    package var sumsHash: [UInt8]

    /// What is kept of a whole mark.
    package init(_ whole: DisclosureMark, time: LogTime) {
        mark = whole
        (mark.usage, mark.agreements) = ([], [])
        self.time = time
        let all = whole.usage.map(\.day) + whole.agreements.map(\.day)
        if let first = all.min(), let last = all.max() { days = first...last }
        sumsHash = whole.sumsHash
    }

    /// The row's value. Log and position are in its key.
    func encoded() -> [UInt8] {
        var out = ByteWriter(capacity: 128)
        out.write(time.milliseconds)
        out.write16(mark.node)
        out.write(mark.previous)
        out.write(raw: mark.hash)
        out.write(raw: sumsHash)
        if let days { for day in [days.lowerBound, days.upperBound] { out.write(day.rawValue) } }
        return out.bytes
    }

    init(log: UInt64, position: DisclosureMark.Position, from reader: inout ByteReader) throws(DecodingError) {
        time = LogTime(milliseconds: try reader.readInt64())
        mark = DisclosureMark(
            log: log, node: try reader.readString16(), previous: try reader.readPosition(), position: position,
            hash: try reader.copiedBytes(DisclosureMark.hashBytes))
        sumsHash = try reader.copiedBytes(DisclosureMark.hashBytes)
        guard !reader.isAtEnd else { return }
        let first = LocalDay(rawValue: Int32(bitPattern: try reader.readUInt32()))
        let last = LocalDay(rawValue: Int32(bitPattern: try reader.readUInt32()))
        guard first <= last else { throw .invalid(at: reader.position - 4, "the days end before they begin") }
        days = first...last
    }
}

extension DisclosureMark {
    /// SHA-256 of the two lists of sums, as they are encoded in the command.
    package var sumsHash: [UInt8] {
        var out = ByteWriter(capacity: 256)
        encode(into: &out)
        let head = 8 + 2 + node.utf8.count + 2 * 12 + Self.hashBytes
        return SHA256.digest(of: Array(out.bytes[head...])).bytes
    }
}

extension ByteWriter {
    mutating func write(_ position: DisclosureMark.Position) {
        write(position.file)
        write(position.bytes)
    }
}

extension ByteReader {
    mutating func readPosition() throws(DecodingError) -> DisclosureMark.Position {
        DisclosureMark.Position(file: try readUInt32(), bytes: try readUInt64())
    }
}
