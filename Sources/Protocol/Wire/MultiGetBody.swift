import Core

/// A MULTIGET as a node keeps it until its turn: checked as a whole, the keys one after the other as they came. Each
/// key as an array of its own would take some ten times the bytes.
package struct MultiGetBody: Sendable {
    /// Its preamble, without the texts.
    package let head: RequestHead
    /// How many keys there are.
    package let count: Int
    /// `key bytes16 …`
    package let bytes: [UInt8]

    /// Throws what `MultiGet` throws.
    package init(of reader: inout ByteReader) throws(DecodingError) {
        head = try RequestHead(of: &reader)
        count = try reader.readCount16(minimumSize: 2)
        guard count <= Limits.multigetKeys else { throw .invalid(at: reader.position - 2, "too many keys") }
        var ahead = copy reader
        for _ in 0..<count { _ = try ahead.readSpan16(max: Limits.recordKeyBytes) }
        bytes = try reader.copiedBytes(ahead.position - reader.position)
    }

    /// Where each key lies in `bytes`, in their order.
    package var keys: Keys { Keys(bytes: bytes) }

    /// Goes from key to key.
    package struct Keys: IteratorProtocol {
        fileprivate let bytes: [UInt8]
        private var offset = 0

        fileprivate init(bytes: [UInt8]) { self.bytes = bytes }

        /// Returns the next key's range in `bytes`, or nil after the last.
        package mutating func next() -> Range<Int>? {
            guard offset < bytes.count else { return nil }
            let start = offset + 2
            offset = start + Int(bytes[offset]) << 8 + Int(bytes[offset + 1])
            return start..<offset
        }
    }
}
