/// Reads a text's bytes one after the other.
@usableFromInline package struct TextCursor {
    /// The borrowed bytes.
    @usableFromInline package let text: UnsafeRawBufferPointer
    /// The offset of the next byte.
    @usableFromInline package var position: Int

    /// Starts at the first byte.
    @inlinable package init(_ text: UnsafeRawBufferPointer) { (self.text, position) = (text, 0) }

    /// Whether every byte was taken.
    @inlinable package var isAtEnd: Bool { position >= text.count }
    /// The next byte; 0 at the end.
    @inlinable package var next: UInt8 { position < text.count ? text[position] : 0 }

    /// Takes the byte if it is the next.
    @inlinable @inline(__always)
    package mutating func take(_ byte: UInt8) -> Bool {
        guard position < text.count, text[position] == byte else { return false }
        position += 1
        return true
    }

    /// Takes the bytes if they come next.
    @inlinable package mutating func take(_ sequence: StaticString) -> Bool {
        let count = sequence.utf8CodeUnitCount
        guard position + count <= text.count else { return false }
        for i in 0..<count where text[position + i] != sequence.utf8Start[i] { return false }
        position += count
        return true
    }

    /// Takes decimal digits. Returns their count, and their value if there are at most 18.
    @inlinable @inline(__always)
    package mutating func digits() -> (count: Int, value: Int) {
        let start = position
        var value = 0
        while position < text.count {
            let digit = text[position] &- UInt8(ascii: "0")
            guard digit < 10 else { break }
            value = value &* 10 &+ Int(digit)
            position += 1
        }
        return (position - start, value)
    }

    /// Takes blanks, no-break ones included.
    @inlinable package mutating func skipBlanks() {
        while take(0x20) || take("\u{A0}") || take("\u{202F}") || take(0x09) {}
    }
}

extension UnsafeRawBufferPointer {
    /// The text without white space at its ends: spaces of every width, line ends and invisible characters.
    @inlinable package var trimmed: UnsafeRawBufferPointer {
        var (start, end) = (0, count)
        while start < end {
            let width = spaceWidth(at: start, end)
            if width == 0 { break }
            start += width
        }
        while start < end {
            let last = self[end - 1]
            if last <= 0x20 {
                end -= 1
            } else if last < 0x80 {
                break
            } else if end - start >= 2, spaceWidth(at: end - 2, end) == 2 {
                end -= 2
            } else if end - start >= 3, spaceWidth(at: end - 3, end) == 3 {
                end -= 3
            } else {
                break
            }
        }
        return UnsafeRawBufferPointer(rebasing: self[start..<end])
    }

    /// Bytes of the white space that begins there; 0 if something else does.
    @inlinable func spaceWidth(at offset: Int, _ end: Int) -> Int {
        let first = self[offset]
        if first <= 0x20 { return 1 }
        if first < 0x80 || offset + 1 >= end { return 0 }
        // No-break space.
        if first == 0xC2 { return self[offset + 1] == 0xA0 ? 2 : 0 }
        guard offset + 2 < end else { return 0 }
        switch (first, self[offset + 1], self[offset + 2]) {
        // U+2000 to U+200B, U+2028, U+2029, U+202F, U+2060, U+3000, U+FEFF.
        case (0xE2, 0x80, 0x80...0x8B), (0xE2, 0x80, 0xA8), (0xE2, 0x80, 0xA9), (0xE2, 0x80, 0xAF), (0xE2, 0x81, 0xA0),
            (0xE3, 0x80, 0x80), (0xEF, 0xBB, 0xBF):
            return 3
        default: return 0
        }
    }
}
