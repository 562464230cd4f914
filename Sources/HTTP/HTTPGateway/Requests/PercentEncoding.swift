/// The `%` escapes of URLs (RFC 3986, 2.1).
package enum PercentEncoding {
    private static let digits = Array("0123456789ABCDEF".utf8)
    /// The bytes that need no escape anywhere (RFC 3986, 2.3).
    fileprivate static let unreserved = Set("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~".utf8)
    /// Those that need none in a path segment or a query value.
    private static let plain = unreserved.union("'(),*:@!".utf8)

    /// The decoded text; nil if an escape is malformed or the bytes are not UTF-8.
    package static func decoded(_ part: some Collection<UInt8>, plusIsSpace: Bool = false) -> String? {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(part.count)
        var rest = part.makeIterator()
        while let byte = rest.next() {
            if byte == UInt8(ascii: "%") {
                guard let high = rest.next().flatMap(value), let low = rest.next().flatMap(value) else { return nil }
                bytes.append(high << 4 | low)
            } else {
                bytes.append(byte == UInt8(ascii: "+") && plusIsSpace ? UInt8(ascii: " ") : byte)
            }
        }
        return String(validating: bytes, as: UTF8.self)
    }

    package static func decoded(_ text: String) -> String? { decoded(text.utf8) }

    /// The text as a part of a path, or as the value of a parameter.
    package static func encoded(_ text: String) -> String { escaping(text, except: plain) }

    fileprivate static func escaping(_ text: String, except plain: Set<UInt8>) -> String {
        var out: [UInt8] = []
        for byte in text.utf8 {
            if plain.contains(byte) {
                out.append(byte)
            } else {
                out += [UInt8(ascii: "%"), digits[Int(byte >> 4)], digits[Int(byte & 15)]]
            }
        }
        return String(decoding: out, as: UTF8.self)
    }

    private static func value(_ digit: UInt8) -> UInt8? {
        switch digit {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0")
        case UInt8(ascii: "a")...UInt8(ascii: "f"): digit - UInt8(ascii: "a") + 10
        case UInt8(ascii: "A")...UInt8(ascii: "F"): digit - UInt8(ascii: "A") + 10
        default: nil
        }
    }
}

extension String {
    /// The text as a part of a page's link. A browser escapes nothing more in it, so its length is final.
    var percentEncoded: String { PercentEncoding.escaping(self, except: PercentEncoding.unreserved) }
}
