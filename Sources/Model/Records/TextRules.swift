// The standard library normalises for its own comparisons, and shows how under this name.
@_spi(_Unicode) import Swift

import Core

/// What text must be to become a key or a value: UTF-8 in NFC (Unicode Standard Annex 15), so that what looks the same is
/// the same bytes.
public enum TextRules {
    /// Whether the bytes are well-formed UTF-8 in NFC. Vietnamese and other Latin text costs a look at each byte.
    public static func isNFC(_ bytes: [UInt8]) -> Bool {
        guard let text = String(validating: bytes, as: UTF8.self) else { return false }
        return isNFC(text)
    }

    public static func isNFC(_ text: String) -> Bool {
        var text = text
        return text.withUTF8 { isComposedLatin($0) } || text._nfc.elementsEqual(text.unicodeScalars)
    }

    /// The version of Unicode whose characters can be stored. Runtimes have different tables: Swift 6.0 those of 15.0,
    /// 6.1 of 16.0, 6.3 of 17.0. Whether text of characters that a table knows is in NFC is the same in every later one
    /// (Unicode's normalisation stability policy), so replicas agree about such text alone.
    package static let newestCharacters = (major: 15, minor: 0)

    /// Whether a key or a value can have the text: in NFC and, at a level that bounds them, of assigned characters that
    /// are no newer than `newestCharacters`.
    package static func isStorable(_ text: String, at level: Level) -> Bool {
        var text = text
        // These are older.
        if text.withUTF8({ isComposedLatin($0) }) { return true }
        return text._nfc.elementsEqual(text.unicodeScalars)
            && (!level.boundsCharacters || text.unicodeScalars.allSatisfy(isKnown))
    }

    /// The same of bytes, which must be well-formed UTF-8.
    package static func isStorable(_ bytes: RawSpan, at level: Level) -> Bool {
        if isPlain(bytes) { return true }
        return bytes.withUnsafeBytes { String(validating: $0, as: UTF8.self) }.map { isStorable($0, at: level) } ?? false
    }

    private static func isKnown(_ scalar: Unicode.Scalar) -> Bool {
        scalar.properties.age.map { ($0.major, $0.minor) <= newestCharacters } ?? false
    }

    /// Whether well-formed UTF-8 has only scalars of U+0000–U+02FF and U+1E00–U+1EFF (Latin Extended Additional, the letters of Vietnamese):
    /// all of these are in NFC however they stand together, as none combines with what stands before it and none is
    /// excluded (NFC_Quick_Check in DerivedNormalizationProps.txt, Unicode 15).
    static func isComposedLatin(_ utf8: UnsafeBufferPointer<UInt8>) -> Bool {
        isPlain(RawSpan(_unsafeBytes: UnsafeRawBufferPointer(utf8)))
    }

    /// Whether the bytes are well-formed UTF-8 of the scalars that `isComposedLatin` takes, and so in NFC: found by one look at each byte, and at many at
    /// a time where all are ASCII. False says nothing: other text may be in NFC too.
    @inline(__always)
    package static func isPlain(_ bytes: borrowing RawSpan) -> Bool { bytes.withUnsafeBytes(isASCII) || isLatin(bytes) }

    /// An automaton without branches, which would be mispredicted at each accent. A state is a shift: at that shift, the
    /// word of a byte has the next state. State 0 is the refusal, and no byte leaves it.
    private enum Latin {
        static var whole: UInt64 { 6 }
        static var lacksOne: UInt64 { 12 }
        static var afterE1: UInt64 { 18 }
        static let words: [UInt64] = (0...255).map { (byte: UInt8) in
            switch byte {
            case 0x00...0x7F: whole << whole
            case 0xB8...0xBB: whole << lacksOne | lacksOne << afterE1
            case 0x80...0xBF: whole << lacksOne
            case 0xC2...0xCB: lacksOne << whole
            case 0xE1: afterE1 << whole
            default: 0
            }
        }
    }

    @inline(never)
    private static func isLatin(_ bytes: borrowing RawSpan) -> Bool {
        bytes.withUnsafeBytes { bytes in
            Latin.words.withUnsafeBufferPointer { words in
                var state = Latin.whole
                for byte in bytes { state = words[Int(byte)] &>> state }
                return state & 63 == Latin.whole
            }
        }
    }

    @inline(__always)
    private static func isASCII(_ bytes: UnsafeRawBufferPointer) -> Bool {
        guard bytes.count >= 8 else { return bytes.allSatisfy { $0 < 0x80 } }
        // The last eight are looked at first, so that what is left is whole eights; some bytes are looked at twice.
        var all = bytes.loadUnaligned(fromByteOffset: bytes.count &- 8, as: UInt64.self)
        var i = 0
        while i &+ 8 < bytes.count {
            all |= bytes.loadUnaligned(fromByteOffset: i, as: UInt64.self)
            i &+= 8
        }
        return all & 0x8080_8080_8080_8080 == 0
    }

    /// The text in NFC.
    public static func normalised(_ text: String) -> String {
        var scalars = String.UnicodeScalarView()
        scalars.append(contentsOf: text._nfc)
        return String(scalars)
    }
}
