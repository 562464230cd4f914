/// Reads text that is written in the codes of a font, and gives them one by one, whichever way the file has them: each
/// as its byte, or as the character for which a program of Windows took that byte, in UTF-8.
///
/// The two cannot be confused. No Vietnamese word in TCVN3 or VNI has two codes side by side that are a character of
/// Windows in UTF-8. A few have with a quotation mark after them, `nghị”`, and there they are one of other alphabets.
struct FontCodes: Sendable {
    /// The beginning of what may be a character in UTF-8: its first byte is the lowest.
    private var held: UInt32 = 0
    private var heldCount = 0
    /// How many bytes the character has.
    private var length = 0
    private var scalar: UInt32 = 0
    /// Whether a character was seen that no font's bytes look like.
    private var isUTF8 = false

    /// Calls `use` with each code, or with nil for a character that no byte of Windows stands for.
    @inline(__always)
    mutating func read(_ bytes: UnsafeRawBufferPointer, _ use: (UInt8?) -> Void) {
        for byte in bytes {
            if byte < 0x80, heldCount == 0 { use(byte) } else { add(byte, use) }
        }
    }

    private mutating func add(_ byte: UInt8, _ use: (UInt8?) -> Void) {
        if heldCount > 0, byte & 0xC0 == 0x80 {
            hold(byte, payload: byte & 0x3F)
            return heldCount == length ? complete(use) : ()
        }
        finish(use)
        length = UTF8Scalar.length(lead: byte)
        if length == 1 { use(byte) } else { hold(byte, payload: byte & 0x7F >> UInt8(length)) }
    }

    private mutating func hold(_ byte: UInt8, payload: UInt8) {
        held |= UInt32(byte) << UInt32(8 * heldCount)
        heldCount += 1
        scalar = scalar << 6 | UInt32(payload)
    }

    private mutating func complete(_ use: (UInt8?) -> Void) {
        let code = WindowsCharacters.byte(of: scalar)
        let isCharacter =
            isUTF8 || code != nil || length > 2 || VietnameseLetter(scalar).isVowel || VietnameseLetter.isMark(scalar)
        guard isCharacter, UTF8Scalar.isCharacter(scalar, length: length) else { return finish(use) }
        isUTF8 = true
        (held, heldCount, scalar) = (0, 0, 0)
        use(code)
    }

    /// Passes on the codes that looked like the beginning of a character, and were none.
    mutating func finish(_ use: (UInt8?) -> Void) {
        for index in 0..<heldCount { use(UInt8(truncatingIfNeeded: held >> UInt32(8 * index))) }
        (held, heldCount, scalar) = (0, 0, 0)
    }
}
