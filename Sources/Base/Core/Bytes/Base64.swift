/// Base64 (RFC 4648) in both alphabets.
package enum Base64 {
    /// What a character stands for; 0xFF: it is of neither alphabet.
    private static let values: [UInt8] = {
        var values = [UInt8](repeating: 0xFF, count: 256)
        for (value, character) in (plain + url.suffix(2)).enumerated() {
            values[Int(character)] = UInt8(value < 64 ? value : value - 2)
        }
        return values
    }()
    private static let letters = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789".utf8)
    private static let plain = letters + Array("+/".utf8)
    private static let url = letters + Array("-_".utf8)

    /// The bytes, or nil if the text is no base64. Takes either alphabet, with `=` at the end or without; no white
    /// space, and no bits beyond the last byte.
    package static func decode(_ text: borrowing Span<UInt8>) -> [UInt8]? {
        var count = text.count
        if count > 0, count % 4 == 0, text[count - 1] == UInt8(ascii: "=") {
            count -= text[count - 2] == UInt8(ascii: "=") ? 2 : 1
        }
        let tail = count % 4
        guard tail != 1 else { return nil }
        let values = values.span
        // A character of neither alphabet sets the first bit.
        var seen: UInt8 = 0
        var rest: UInt32 = 0
        let bytes = [UInt8](unsafeUninitializedCapacity: count / 4 * 3 + max(0, tail - 1)) { out, written in
            func group(_ start: Int, _ characters: Int) -> UInt32 {
                var bits: UInt32 = 0
                for i in 0..<4 {
                    let value = i < characters ? values[Int(text[start + i])] : 0
                    seen |= value
                    bits = bits << 6 | UInt32(value & 0x3F)
                }
                return bits
            }
            for start in stride(from: 0, to: count - tail, by: 4) {
                let bits = group(start, 4)
                out[written] = UInt8(truncatingIfNeeded: bits >> 16)
                out[written + 1] = UInt8(truncatingIfNeeded: bits >> 8)
                out[written + 2] = UInt8(truncatingIfNeeded: bits)
                written += 3
            }
            guard tail > 0 else { return }
            let bits = group(count - tail, tail)
            out[written] = UInt8(truncatingIfNeeded: bits >> 16)
            if tail == 3 { out[written + 1] = UInt8(truncatingIfNeeded: bits >> 8) }
            written += tail - 1
            rest = bits & (tail == 2 ? 0xFFFF : 0xFF)
        }
        return seen & 0x80 == 0 && rest == 0 ? bytes : nil
    }

    /// Encodes in the alphabet of RFC 4648, 4, with `=` at the end.
    package static func encode(_ bytes: [UInt8]) -> String {
        let text = encode(bytes, plain)
        return text + String(repeating: "=", count: (4 - text.utf8.count % 4) % 4)
    }

    /// Encodes in the alphabet for URLs (RFC 4648, 5), without `=`.
    package static func encodeURL(_ bytes: [UInt8]) -> String { encode(bytes, url) }

    private static func encode(_ bytes: [UInt8], _ alphabet: [UInt8]) -> String {
        var out: [UInt8] = []
        out.reserveCapacity((bytes.count + 2) / 3 * 4)
        for start in stride(from: 0, to: bytes.count, by: 3) {
            let group = bytes[start..<min(start + 3, bytes.count)]
            let bits = group.reduce(UInt32(0)) { $0 << 8 | UInt32($1) } << UInt32(8 * (3 - group.count))
            for i in 0...group.count { out.append(alphabet[Int(bits >> UInt32(18 - 6 * i)) & 0x3F]) }
        }
        return String(decoding: out, as: UTF8.self)
    }
}
