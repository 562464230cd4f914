/// Numbers as JSON writes them (RFC 8259, section 6), taken for what they are and not for how they are written.
package enum JSONNumber {
    /// More digits than a whole or a decimal number of Kho has.
    private static let digitsMax = 64

    /// The number without an exponent and without zeros that say nothing: `5e7` and `50000000.0` are `50000000`. Nil
    /// for what is no number, and for one with more digits than any field takes.
    package static func plain(_ text: String) -> String? {
        var rest = text.utf8[...]
        func take(_ signs: String) -> UInt8? {
            guard let sign = rest.first, signs.utf8.contains(sign) else { return nil }
            return rest.removeFirst()
        }
        func takeDigits() -> [UInt8] {
            let digits = Array(rest.prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) })
            rest = rest.dropFirst(digits.count)
            return digits
        }
        let isNegative = take("-") != nil
        let whole = takeDigits()
        guard !whole.isEmpty else { return nil }
        var fraction: [UInt8] = []
        if take(".") != nil {
            fraction = takeDigits()
            guard !fraction.isEmpty else { return nil }
        }
        var exponent = 0
        if take("eE") != nil {
            let isBelow = take("+-") == UInt8(ascii: "-")
            let digits = takeDigits()
            guard !digits.isEmpty else { return nil }
            // One that does not fit is as good as the largest that does.
            let size = Int(String(decoding: digits, as: UTF8.self)) ?? .max
            exponent = min(size, 1 << 40) * (isBelow ? -1 : 1)
        }
        guard rest.isEmpty else { return nil }
        return written(whole + fraction, point: whole.count + exponent, isNegative: isNegative)
    }

    /// - Parameter point: how many digits are before the decimal point; below 0 for zeros after it.
    private static func written(_ digits: [UInt8], point: Int, isNegative: Bool) -> String? {
        let zero = UInt8(ascii: "0")
        let leading = digits.prefix { $0 == zero }.count
        guard leading < digits.count else { return "0" }
        let end = (digits.lastIndex { $0 != zero } ?? 0) + 1
        let digits = digits[leading..<end].map { $0 }
        let point = point - leading
        guard digits.count <= digitsMax, (-digitsMax...digitsMax).contains(point) else { return nil }
        let before = point > 0 ? Array(digits.prefix(point)) : [zero]
        let behind = [UInt8](repeating: zero, count: max(0, -point)) + digits.dropFirst(max(0, point))
        var text = isNegative ? "-" : ""
        text += String(decoding: before + [UInt8](repeating: zero, count: max(0, point - digits.count)), as: UTF8.self)
        if !behind.isEmpty { text += "." + String(decoding: behind, as: UTF8.self) }
        return text
    }
}
