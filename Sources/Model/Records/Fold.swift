/// `fold(field)` of filters and indexes: text as people type it in a hurry, without capitals and tone marks.
///
/// Latin letters up to U+024F and of U+1E00 to U+1EFF become small and lose their marks. đ, Đ and Ð become d.
/// U+0300 to U+036F vanish. Blanks and ASCII punctuation become one blank between words. All else stays.
///
/// **The result never changes**, since stored indexes hold it. That is why the tables are here and not the system's.
package enum Fold {
    /// What U+00C0 to U+024F become, and U+1E00 to U+1EFF. From the canonical decompositions of Unicode 14.0.
    private static let latin = scalars(
        """
        aaaaaaæceeeeiiiidnooooo×øuuuuyþßaaaaaaæceeeeiiii
        ðnooooo÷øuuuuyþyaaaaaaccccccccddddeeeeeeeeeegggg
        gggghhħħiiiiiiiiiıĳĳjjkkĸllllllŀŀłłnnnnnnŉŋŋoooo
        ooœœrrrrrrssssssssttttŧŧuuuuuuuuuuuuwwyyyzzzzzzſ
        ƀɓƃƃƅƅɔƈƈɖɗƌƌƍǝəɛƒƒɠɣƕɩɨƙƙƚƛɯɲƞɵooƣƣƥƥʀƨƨʃƪƫƭƭʈu
        uʊʋƴƴƶƶʒƹƹƺƻƽƽƾƿǀǁǂǃǆǆǆǉǉǉǌǌǌaaiioouuuuuuuuuuǝaa
        aaææǥǥggkkooooʒʒjǳǳǳggƕƿnnaaææøøaaaaeeeeiiiioooo
        rrrruuuussttȝȝhhƞȡȣȣȥȥaaeeooooooooyyȴȵȶȷȸȹⱥȼȼƚⱦȿ
        ɀɂɂƀʉʌɇɇɉɉɋɋɍɍɏɏ
        """)
    private static let additional = scalars(
        """
        aabbbbbbccddddddddddeeeeeeeeeeffgghhhhhhhhhhiiii
        kkkkkkllllllllmmmmmmnnnnnnnnoooooooopppprrrrrrrr
        ssssssssssttttttttuuuuuuuuuuvvvvwwwwwwwwwwxxxxyy
        zzzzzzhtwyẚſẜẝßẟaaaaaaaaaaaaaaaaaaaaaaaaeeeeeeee
        eeeeeeeeiiiioooooooooooooooooooooooouuuuuuuuuuuu
        uuyyyyyyyyỻỻỽỽỿỿ
        """)

    private static func scalars(_ lines: String) -> [Unicode.Scalar] { lines.unicodeScalars.filter { $0 != "\n" } }

    /// The text, folded.
    package static func text(_ text: String) -> String {
        var (text, out) = (text, [UInt8]())
        text.withUTF8 { append(UnsafeRawBufferPointer($0), to: &out) }
        return String(decoding: out, as: UTF8.self)
    }

    /// Appends the folded form of UTF-8.
    package static func append(_ text: UnsafeRawBufferPointer, to out: inout [UInt8]) {
        forEachByte(of: text) {
            out.append($0)
            return true
        }
    }

    /// Compares the folded form of UTF-8 with a text, up to the first byte that differs. No allocation.
    ///
    /// - Returns: below, at or above zero as the folded form is below, at or above the text; and whether it begins so.
    static func compare(_ text: UnsafeRawBufferPointer, with other: String) -> (order: Int, hasPrefix: Bool) {
        var other = other
        return other.withUTF8 { other in
            var (same, order) = (0, 0)
            forEachByte(of: text) { byte in
                order = same == other.count ? 1 : Int(byte) - Int(other[same])
                if order == 0 { same += 1 }
                return order == 0
            }
            return (order == 0 ? same - other.count : order, same == other.count)
        }
    }

    /// Calls with each byte of the folded form, until `take` says false.
    @inline(__always)
    static func forEachByte(of text: UnsafeRawBufferPointer, _ take: (UInt8) -> Bool) {
        var (offset, hasBegun, owesBlank) = (0, false, false)
        while offset < text.count {
            let first = text[offset]
            let length = first < 0xC0 ? 1 : min(first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4, text.count - offset)
            var value = length == 1 ? UInt32(first) : UInt32(first & (0x7F >> UInt8(length)))
            for next in 1..<length { value = value << 6 | UInt32(text[offset + next] & 0x3F) }
            defer { offset += length }
            switch value {
            case 0x300...0x36F: continue
            case 0x09...0x0D, 0x20...0x2F, 0x3A...0x40, 0x5B...0x60, 0x7B...0x7E, 0xA0:
                owesBlank = hasBegun
                continue
            default: break
            }
            if owesBlank, !take(0x20) { return }
            (hasBegun, owesBlank) = (true, false)
            let goesOn =
                switch value {
                case 0x41...0x5A: take(UInt8(value + 0x20))
                case ..<0x80: take(first)
                case 0xC0...0x24F: latin[Int(value - 0xC0)].utf8.allSatisfy(take)
                case 0x1E00...0x1EFF: additional[Int(value - 0x1E00)].utf8.allSatisfy(take)
                default: text[offset..<offset + length].allSatisfy(take)
                }
            guard goesOn else { return }
        }
    }
}
