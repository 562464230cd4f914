import Core
import Cryptography
import Records

/// What a reader was shown of one record, as two keyed digests. Its text is `v` and 24 hexadecimal digits, which no
/// spreadsheet takes for a number.
package struct RowVersion: Equatable, Sendable {
    /// Of the key and the values.
    package let values: UInt64
    /// Of the key alone. It tells a row that was copied for a new record from one whose record has gone.
    package let key: UInt32

    /// As a cell has it.
    package var text: String { "v" + Hex.encode(UInt64(key)).suffix(8) + Hex.encode(values) }
}

extension RowVersion {
    /// Nil unless the text is that of a version.
    package init?(text: UnsafeRawBufferPointer) {
        guard text.count == 25, text[0] == UInt8(ascii: "v"),
            let number = UInt128(String(decoding: text[1...], as: UTF8.self), radix: 16)
        else { return nil }
        self.init(values: UInt64(truncatingIfNeeded: number), key: UInt32(number >> 64))
    }
}

/// Makes versions by HMAC-SHA-256. Without the secret, a version tells nothing of a column that was removed.
package struct VersionKey: Equatable, Sendable {
    private let secret: [UInt8]

    /// - Parameter secret: `ImportTerms.versionKey`.
    package init(_ secret: [UInt8]) { self.secret = secret }

    /// Four digits that tell it from other keys.
    package var tag: String { String(Hex.encode(digest([])).prefix(4)) }

    /// The version of a record with these values. Those that are null or withheld do not count.
    package func version(of key: [UInt8], _ values: [(FieldID, Value)]) -> RowVersion {
        var message = ByteWriter(capacity: 512)
        // An import trims a key that no record has any more, and puts a space for its line break.
        let words = key.withUnsafeBytes { Array($0.trimmed.split { $0 <= 0x20 }.joined(separator: [0x20])) }
        message.write16(words)
        let keyDigest = UInt32(truncatingIfNeeded: digest(message.bytes))
        message.write32(ShownDigest.encoded(values.map { ($0.0, $0.1.afterSpreadsheet) }))
        return RowVersion(values: digest(message.bytes), key: keyDigest)
    }

    private func digest(_ message: [UInt8]) -> UInt64 {
        HMACSHA256.authenticate(message, key: secret).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }
}
