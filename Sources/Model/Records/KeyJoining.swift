/// A key of several parts: `79~2026`. Keys are stored, so this rule never changes.
package enum KeyJoining {
    /// The separator needs no escape in a URL (RFC 3986, section 2.3), and is rare in codes and names.
    private static let separator: UInt8 = UInt8(ascii: "~")
    /// A separator within a part. No part is empty, so two separators never follow each other otherwise.
    private static let escaped: [UInt8] = Array("~~-".utf8)

    /// Different lists of equally many parts, none of them empty, give different keys. A single part is the key.
    package static func joined(_ parts: [[UInt8]]) -> [UInt8] {
        guard parts.count > 1 else { return parts.first ?? [] }
        var key: [UInt8] = []
        for part in parts {
            if !key.isEmpty { key.append(separator) }
            for byte in part { if byte == separator { key += escaped } else { key.append(byte) } }
        }
        return key
    }

    /// The reverse of `joined` for several parts.
    static func parts(of key: [UInt8]) -> [[UInt8]] {
        var (parts, rest) = ([[UInt8]()], key[...])
        while let byte = rest.first {
            let isEscaped = rest.starts(with: escaped)
            if byte == separator, !isEscaped { parts.append([]) } else { parts[parts.count - 1].append(byte) }
            rest.removeFirst(isEscaped ? escaped.count : 1)
        }
        return parts
    }
}
