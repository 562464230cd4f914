import Core

/// What a reader was shown of one record, as keyed digests. Its text is `v` and hexadecimal digits, which no spreadsheet
/// takes for a number: 8 for the key, and 12 for each field of its `VersionColumn`.
package struct RowVersion: Equatable, Sendable {
    /// Of the key alone. It tells a row that was copied for a new record from one whose record has gone.
    package let key: UInt32
    /// Those of the cells, by ascending field number.
    package let digests: [UInt8]

    /// As a cell has it.
    package var text: String { "v" + Hex.encode(UInt64(key)).suffix(8) + Hex.encode(digests) }
}

extension RowVersion {
    /// Nil unless the text begins as a version does. If its rest is damaged, it has no digests.
    package init?(text: UnsafeRawBufferPointer) {
        guard text.count >= 9, text[0] == UInt8(ascii: "v"),
            let key = UInt32(String(decoding: text[1..<9], as: UTF8.self), radix: 16)
        else { return nil }
        self.init(key: key, digests: Hex.decode(String(decoding: text[9...], as: UTF8.self)) ?? [])
    }
}
