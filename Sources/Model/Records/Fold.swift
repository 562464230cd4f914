/// Text as people type it in a hurry: words without capitals and tone marks, with one blank between them. `Folding`
/// has the rules.
package enum Fold {
    /// The text, folded.
    package static func text(_ text: String, by folding: Folding = .two) -> String {
        var (text, out) = (text, [UInt8]())
        text.withUTF8 { append(UnsafeRawBufferPointer($0), by: folding, to: &out) }
        return String(decoding: out, as: UTF8.self)
    }

    /// Appends the folded form of UTF-8.
    package static func append(_ text: UnsafeRawBufferPointer, by folding: Folding = .two, to out: inout [UInt8]) {
        forEachByte(of: text, by: folding) {
            out.append($0)
            return true
        }
    }

    /// Compares the folded form of UTF-8 with a text, up to the first byte that differs. No allocation.
    ///
    /// - Returns: below, at or above zero as the folded form is below, at or above the text; and whether it begins so.
    static func compare(_ text: UnsafeRawBufferPointer, by folding: Folding, with other: String) -> (
        order: Int, hasPrefix: Bool
    ) {
        var other = other
        return other.withUTF8 { other in
            var (same, order) = (0, 0)
            forEachByte(of: text, by: folding) { byte in
                order = same == other.count ? 1 : Int(byte) - Int(other[same])
                if order == 0 { same += 1 }
                return order == 0
            }
            return (order == 0 ? same - other.count : order, same == other.count)
        }
    }

    /// Calls with each byte of the folded form of valid UTF-8, until `take` says false. No allocation.
    @inline(__always)
    static func forEachByte(of text: UnsafeRawBufferPointer, by folding: Folding = .two, _ take: (UInt8) -> Bool) {
        let table: UnsafePointer<UInt32> = folding == .two ? secondTable : firstTable
        let count: Int = text.count
        var (offset, hasBegun, owesBlank): (Int, Bool, Bool) = (0, false, false)
        while offset < count {
            let value: UInt32 = codePoint(in: text, at: &offset)
            var bytes: UInt32 = value < tableEnd ? table[Int(value)] : packed(value, by: folding)
            if bytes == 0x20 {
                owesBlank = hasBegun
            } else if bytes != vanished {
                if owesBlank, !take(0x20) { return }
                (hasBegun, owesBlank) = (true, false)
                repeat {
                    guard take(UInt8(truncatingIfNeeded: bytes)) else { return }
                    bytes &>>= 8
                } while bytes != 0
            }
        }
    }

    /// Decodes the character at an offset of valid UTF-8, and moves the offset past it.
    @inline(__always)
    static func codePoint(in text: UnsafeRawBufferPointer, at offset: inout Int) -> UInt32 {
        var value = UInt32(text[offset])
        offset &+= 1
        if value >= 0xC0 {
            let end: Int = min(text.count, offset &+ (value < 0xE0 ? 1 : value < 0xF0 ? 2 : 3))
            value &= value < 0xE0 ? 0x1F : 0x0F
            while offset < end {
                value = value &<< 6 | UInt32(text[offset] & 0x3F)
                offset &+= 1
            }
        }
        return value
    }

    /// The tables end after the Vietnamese letters and the common dashes and quotation marks.
    private static let tableEnd: UInt32 = 0x2030
    private static let vanished: UInt32 = 0xFF

    /// `packed` of each character below `tableEnd`. Unchecked because nothing writes or frees them.
    private nonisolated(unsafe) static let firstTable: UnsafePointer<UInt32> = makeTable(.one)
    private nonisolated(unsafe) static let secondTable: UnsafePointer<UInt32> = makeTable(.two)

    private static func makeTable(_ folding: Folding) -> UnsafePointer<UInt32> {
        let table = UnsafeMutablePointer<UInt32>.allocate(capacity: Int(tableEnd))
        for value in 0..<tableEnd { table[Int(value)] = packed(value, by: folding) }
        return UnsafePointer(table)
    }

    /// The UTF-8 that a character becomes, its first byte lowest; or `vanished`.
    @inline(never)
    private static func packed(_ value: UInt32, by folding: Folding) -> UInt32 {
        guard let scalar = Unicode.Scalar(value), let folded = folding.replacement(of: scalar) else { return vanished }
        return folded.utf8.reversed().reduce(0) { $0 << 8 | UInt32($1) }
    }
}
