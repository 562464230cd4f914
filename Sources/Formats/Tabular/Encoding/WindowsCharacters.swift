/// The code pages 1252 (western) and 1258 (Vietnamese) of Windows, equal to `cp1252` and `cp1258` of Python.
struct WindowsCharacters: Sendable {
    /// The characters of the bytes from 0x80 on; 0 where there is none.
    private let upper: [UInt32]

    static let western = WindowsCharacters(changes: [:], missing: [0x81, 0x8D, 0x8F, 0x90, 0x9D])
    /// Code page 1258: without the letters that Vietnamese does not use, and with five tone marks, which appear after
    /// their letter.
    static let vietnamese = WindowsCharacters(
        changes: vietnameseChanges, missing: [0x81, 0x8A, 0x8D, 0x8E, 0x8F, 0x90, 0x9A, 0x9D, 0x9E])

    private static let vietnameseChanges: [UInt8: UInt32] = [
        0xC3: 0x102, 0xCC: 0x300, 0xD0: 0x110, 0xD2: 0x309, 0xD5: 0x1A0, 0xDD: 0x1AF, 0xDE: 0x303, 0xE3: 0x103,
        0xEC: 0x301, 0xF0: 0x111, 0xF2: 0x323, 0xF5: 0x1A1, 0xFD: 0x1B0, 0xFE: 0x20AB,
    ]
    /// The characters from 0x80 to 0x9F. Where code page 1252 has no character, programs take the control character of
    /// Latin-1.
    private static let signs = "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8D}Ž\u{8F}\u{90}‘’“”•–—˜™š›œ\u{9D}žŸ".unicodeScalars.map(\.value)

    private init(changes: [UInt8: UInt32], missing: Set<UInt8>) {
        upper = (UInt8(0x80)...0xFF).map { byte in
            if missing.contains(byte) { return 0 }
            return changes[byte] ?? (byte < 0xA0 ? Self.signs[Int(byte) - 0x80] : UInt32(byte))
        }
    }

    /// The byte's character; nil for a byte that the page does not have.
    subscript(byte: UInt8) -> UInt32? {
        if byte < 0x80 { return UInt32(byte) }
        let scalar = upper[Int(byte) - 0x80]
        return scalar == 0 ? nil : scalar
    }

    /// The byte for which a program put this character, having taken it for text of either page or of Latin-1.
    ///
    /// The pages never have one character at two codes, so there is only one answer. Nil if there is none.
    static func byte(of scalar: UInt32) -> UInt8? {
        switch scalar {
        case 0..<0x100: return UInt8(scalar)
        case 0x100..<0x400, 0x2000..<0x2200:
            let code = bytes[Int(scalar < 0x400 ? scalar : scalar - 0x2000 + 0x400)]
            return code == 0 ? nil : code
        default: return nil
        }
    }

    /// The bytes for U+0000 to U+03FF and U+2000 to U+21FF; 0 for none.
    private static let bytes: [UInt8] = {
        var bytes = [UInt8](repeating: 0, count: 0x600)
        func set(_ scalar: UInt32, _ byte: UInt8) {
            bytes[Int(scalar < 0x400 ? scalar : scalar - 0x2000 + 0x400)] = byte
        }
        for (index, scalar) in signs.enumerated() { set(scalar, UInt8(index) + 0x80) }
        for (byte, scalar) in vietnameseChanges { set(scalar, byte) }
        return bytes
    }()
}
