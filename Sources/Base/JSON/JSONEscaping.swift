/// Which characters of a JSON string are written as escapes, and in which form.
///
/// Every rule escapes `"`, `\` and the characters below U+0020, as RFC 8259 requires, so a reader gets the same text
/// from all of them. Bytes that are not UTF-8 are copied unchanged. The bytes that a rule writes are released output.
package enum JSONEscaping: Sendable, CaseIterable {
    /// Only what JSON requires. A control character is `\u00xx`.
    case minimal
    /// Like `minimal`, but a line feed is `\n`.
    case http
    /// Also escapes `<`, so that the text cannot end a `script` element of HTML. Hexadecimal digits are in upper case.
    case script
    /// Also escapes DEL, the C1 controls, the bidirectional controls and the line and paragraph separators.
    case audit
    /// Also escapes every character that `isHidden`. Has the short forms `\n`, `\r` and `\t`.
    case terminal

    /// The most bytes that one byte of a text becomes.
    package static let growthMax = 6

    /// Appends the text in quotation marks.
    package func quote(_ text: UnsafeRawBufferPointer, into out: inout [UInt8]) { write(text, to: &out) }

    /// Writes the text in quotation marks, and advances `end` past it.
    ///
    /// - Parameter end: has space for `growthMax * text.count + 2` bytes. This is not checked.
    package func quote(_ text: UnsafeRawBufferPointer, at end: inout UnsafeMutablePointer<UInt8>) {
        write(text, to: &end)
    }

    /// Copies each run of bytes that need no escape at once.
    private func write(_ text: UnsafeRawBufferPointer, to out: inout some ByteSink) {
        out.put(UInt8(ascii: "\""))
        var (start, offset) = (0, 0)
        while let next = candidate(in: text, from: offset) {
            offset = next
            guard let (scalar, length) = Self.scalar(in: text, at: offset), escapes(scalar) else {
                offset += 1
                continue
            }
            out.put(UnsafeRawBufferPointer(rebasing: text[start..<offset]))
            escape(scalar, to: &out)
            offset += length
            start = offset
        }
        out.put(UnsafeRawBufferPointer(rebasing: text[start...]))
        out.put(UInt8(ascii: "\""))
    }

    /// The next byte that can begin a character with an escape. A loop for each kind of rule keeps the test short.
    @inline(__always)
    private func candidate(in text: UnsafeRawBufferPointer, from start: Int) -> Int? {
        func isRequired(_ byte: UInt8) -> Bool { byte < 0x20 || byte == 0x22 || byte == 0x5C }
        var start = start
        while text.count &- start >= 8, isPlain(text.loadUnaligned(fromByteOffset: start, as: UInt64.self)) {
            start &+= 8
        }
        let offsets = start..<text.count
        return switch self {
        case .minimal, .http: offsets.first { isRequired(text[$0]) }
        case .script: offsets.first { isRequired(text[$0]) || text[$0] == UInt8(ascii: "<") }
        case .audit, .terminal: offsets.first { isRequired(text[$0]) || text[$0] == 0x7F || text[$0] >= 0xC2 }
        }
    }

    /// Whether none of eight bytes is a candidate. A byte's highest bit marks it, and may mark its neighbours too.
    @inline(__always)
    private func isPlain(_ bytes: UInt64) -> Bool {
        let ones: UInt64 = 0x0101_0101_0101_0101
        func below(_ limit: UInt64, in bytes: UInt64) -> UInt64 { (bytes &- limit &* ones) & ~bytes }
        func equal(_ byte: UInt64) -> UInt64 { below(1, in: bytes ^ (byte &* ones)) }
        let further: UInt64 =
            switch self {
            case .minimal, .http: 0
            case .script: equal(0x3C)
            case .audit, .terminal: equal(0x7F) | bytes
            }
        return (below(0x20, in: bytes) | equal(0x22) | equal(0x5C) | further) & (0x80 &* ones) == 0
    }

    @inline(__always)
    private func escapes(_ scalar: Unicode.Scalar) -> Bool {
        if scalar.value < 0x20 || scalar == "\"" || scalar == "\\" { return true }
        switch self {
        case .minimal, .http: return false
        case .script: return scalar == "<"
        case .terminal: return scalar.isHidden
        case .audit:
            // The bidirectional controls are those of Unicode Standard Annex 9.
            return switch scalar.value {
            case 0x7F...0x9F, 0x061C, 0x200E, 0x200F, 0x2028...0x202E, 0x2066...0x2069: true
            default: false
            }
        }
    }

    private func escape(_ scalar: Unicode.Scalar, to out: inout some ByteSink) {
        if let letter = shortForm(of: scalar) {
            out.put(UInt8(ascii: "\\"))
            return out.put(UInt8(ascii: letter))
        }
        let ten = self == .script ? UInt8(ascii: "A") : UInt8(ascii: "a")
        for unit in scalar.utf16 {
            out.put(UInt8(ascii: "\\"))
            out.put(UInt8(ascii: "u"))
            for shift in stride(from: 12, through: 0, by: -4) {
                let digit = UInt8(unit >> shift & 15)
                out.put(digit < 10 ? UInt8(ascii: "0") + digit : ten + digit - 10)
            }
        }
    }

    /// What follows the backslash, if the rule has a short form for the character.
    private func shortForm(of scalar: Unicode.Scalar) -> Unicode.Scalar? {
        switch (scalar, self) {
        case ("\"", _), ("\\", _): scalar
        case ("\n", .terminal), ("\n", .http): "n"
        case ("\r", .terminal): "r"
        case ("\t", .terminal): "t"
        default: nil
        }
    }

    /// The character that begins at `offset`, and its bytes; nil if they are not UTF-8.
    @inline(__always)
    private static func scalar(in text: UnsafeRawBufferPointer, at offset: Int) -> (Unicode.Scalar, Int)? {
        let lead = text[offset]
        guard lead >= 0x80 else { return (Unicode.Scalar(lead), 1) }
        let length = (~lead).leadingZeroBitCount
        guard (2...4).contains(length), offset + length <= text.count else { return nil }
        var value = UInt32(lead) & (0x7F >> UInt32(length))
        for next in offset + 1..<offset + length {
            guard UTF8.isContinuation(text[next]) else { return nil }
            value = value << 6 | UInt32(text[next] & 0x3F)
        }
        guard let scalar = Unicode.Scalar(value), UTF8.width(scalar) == length else { return nil }
        return (scalar, length)
    }
}

/// Where escaped text goes. Private, so that the compiler specialises the loop for both kinds in this module.
private protocol ByteSink {
    mutating func put(_ byte: UInt8)
    mutating func put(_ bytes: UnsafeRawBufferPointer)
}

extension [UInt8]: ByteSink {
    fileprivate mutating func put(_ byte: UInt8) { append(byte) }
    fileprivate mutating func put(_ bytes: UnsafeRawBufferPointer) { append(contentsOf: bytes) }
}

extension UnsafeMutablePointer<UInt8>: ByteSink {
    fileprivate mutating func put(_ byte: UInt8) {
        pointee = byte
        self += 1
    }

    fileprivate mutating func put(_ bytes: UnsafeRawBufferPointer) {
        guard let start = bytes.baseAddress else { return }
        UnsafeMutableRawPointer(self).copyMemory(from: start, byteCount: bytes.count)
        self += bytes.count
    }
}
