/// One character of a text in UTF-8.
struct UTF8Scalar {
    /// The code point; `invalid` where the bytes are no character.
    let value: UInt32
    /// How many bytes it takes, at least one.
    let length: Int

    /// A value above all code points.
    static let invalid: UInt32 = 0x11_0000

    /// Reads the character that begins there.
    @inline(__always)
    init(_ text: UnsafeRawBufferPointer, at offset: Int) {
        let lead = text[offset]
        if lead < 0x80 {
            self.init(value: UInt32(lead), length: 1)
        } else if lead >= 0xC2, lead < 0xE0, offset + 1 < text.count, text[offset + 1] & 0xC0 == 0x80 {
            self.init(value: UInt32(lead & 0x1F) << 6 | UInt32(text[offset + 1] & 0x3F), length: 2)
        } else {
            self.init(sequence: text, at: offset, lead: UInt32(lead))
        }
    }

    @inline(__always)
    private init(value: UInt32, length: Int) { (self.value, self.length) = (value, length) }

    private init(sequence text: UnsafeRawBufferPointer, at offset: Int, lead: UInt32) {
        self.init(value: Self.invalid, length: 1)
        let length = Self.length(lead: UInt8(lead))
        guard length > 1, offset + length <= text.count else { return }
        var value = lead & (0x7F >> UInt32(length))
        for byte in text[offset + 1..<offset + length] {
            guard byte & 0xC0 == 0x80 else { return }
            value = value << 6 | UInt32(byte & 0x3F)
        }
        if Self.isCharacter(value, length: length) { self.init(value: value, length: length) }
    }

    /// Whether a character of this value may take so many bytes, of two or more: it must not take more than it needs.
    static func isCharacter(_ value: UInt32, length: Int) -> Bool {
        let least: UInt32 = length == 2 ? 0x80 : length == 3 ? 0x800 : 0x1_0000
        return value >= least && value < invalid && !(0xD800...0xDFFF).contains(value)
    }

    /// How many bytes a character has that begins with this one; 1 for ASCII and for bytes that begin none.
    static func length(lead: UInt8) -> Int {
        switch lead {
        case 0xC2...0xDF: 2
        case 0xE0...0xEF: 3
        case 0xF0...0xF4: 4
        default: 1
        }
    }
}

extension [UInt8] {
    /// A byte that no text in UTF-8 has. The decoders write it for whatever is no text in their encoding, so that the
    /// cell around it is found wrong later.
    static var noText: UInt8 { 0xFF }

    /// Adds a character in UTF-8.
    mutating func append(scalar: UInt32) {
        switch scalar {
        case 0..<0x80: append(UInt8(scalar))
        case 0x80..<0x800:
            append(UInt8(0xC0 | scalar >> 6))
            append(UInt8(0x80 | scalar & 0x3F))
        case 0x800..<0x1_0000:
            append(UInt8(0xE0 | scalar >> 12))
            append(UInt8(0x80 | scalar >> 6 & 0x3F))
            append(UInt8(0x80 | scalar & 0x3F))
        case 0x1_0000..<0x11_0000:
            append(UInt8(0xF0 | scalar >> 18))
            append(UInt8(0x80 | scalar >> 12 & 0x3F))
            append(UInt8(0x80 | scalar >> 6 & 0x3F))
            append(UInt8(0x80 | scalar & 0x3F))
        default: append(Self.noText)
        }
    }
}
