import Core
import Cryptography
import Records

/// Makes versions by HMAC-SHA-256. Without the secret, a version tells nothing of a column that was removed.
package struct VersionKey: Equatable, Sendable {
    /// The length of a cell's digest.
    static let cellBytes: Int = 6

    private let secret: [UInt8]

    /// - Parameter secret: one of the `ImportTerms`.
    package init(_ secret: [UInt8]) { self.secret = secret }

    /// Four digits that tell it from other keys.
    package var tag: String { Hex.encode(digest([], bytes: 2)) }

    /// The version of a record with these values. Each of the fields gets a digest, also if it is null.
    package func version(of key: [UInt8], _ values: [(FieldID, Value)], fields: FieldMask) -> RowVersion {
        let prefix = Self.prefix(for: key)
        var digests: [UInt8] = []
        fields.forEach { field in
            let value = values.first { $0.0 == field }?.1 ?? .null
            digests += digest(of: value.cellTexts[0], in: field, after: prefix)
        }
        return RowVersion(key: digest(of: key), digests: digests)
    }

    /// See `RowVersion.key`.
    package func digest(of key: [UInt8]) -> UInt32 {
        digest(Self.prefix(for: key), bytes: 4, skipping: 4).reduce(0) { $0 << 8 | UInt32($1) }
    }

    /// The beginning of every message about the record.
    static func prefix(for key: [UInt8]) -> [UInt8] {
        var message = ByteWriter()
        // An import trims a key that no record has any more, and puts a space for its line break.
        message.write16(key.withUnsafeBytes { Array($0.trimmed.split { $0 <= 0x20 }.joined(separator: [0x20])) })
        return message.bytes
    }

    /// - Parameter text: one of `Value.cellTexts`.
    func digest(of text: String, in field: FieldID, after prefix: [UInt8]) -> [UInt8] {
        digest(prefix + [0xFF, UInt8(field.rawValue)] + text.utf8, bytes: Self.cellBytes)
    }

    private func digest(_ message: [UInt8], bytes: Int, skipping offset: Int = 0) -> [UInt8] {
        Array(HMACSHA256.authenticate(message, key: secret)[offset..<offset + bytes])
    }
}
