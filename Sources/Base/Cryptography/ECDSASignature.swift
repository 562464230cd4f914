import Core

/// The two forms of an ECDSA signature: that of tokens, and the DER that libcrypto takes.
package enum ECDSASignature {
    /// Bytes of r and of s.
    static let numberBytes = 32

    /// `SEQUENCE { r INTEGER, s INTEGER }` of r and s, 32 bytes each.
    static func der(_ raw: [UInt8]) -> [UInt8] {
        invariant(raw.count == 2 * numberBytes, "r and s have 32 bytes each")
        var numbers: [UInt8] = []
        numbers.reserveCapacity(72)
        for number in [raw[..<numberBytes], raw[numberBytes...]] {
            var digits = number.drop { $0 == 0 }
            if digits.isEmpty { digits = number.suffix(1) }
            // A first bit would make it negative.
            let isNegative = (digits.first ?? 0) & 0x80 != 0
            numbers += [0x02, UInt8(digits.count + (isNegative ? 1 : 0))]
            if isNegative { numbers.append(0) }
            numbers += digits
        }
        return [0x30, UInt8(numbers.count)] + numbers
    }

    /// r and s of what libcrypto wrote.
    static func raw(_ der: [UInt8]) -> [UInt8] {
        var raw: [UInt8] = []
        var position = 2
        for _ in 0..<2 {
            let end = position + 2 + Int(der[position + 1])
            let digits = der[position + 2..<end].drop { $0 == 0 }
            raw += [UInt8](repeating: 0, count: numberBytes - digits.count) + digits
            position = end
        }
        return raw
    }
}
