/// Converts text to UTF-8, block by block; blocks may end anywhere. Whatever is no text in the encoding becomes the
/// byte 0xFF, which UTF-8 does not have: nothing is dropped, and the cell that holds it is rejected later.
///
/// `utf8` passes through unchanged, valid or not. Vietnamese letters come out composed (NFC), but for those of a file
/// that has them decomposed in UTF-8 or UTF-16.
///
/// `tcvn3`, `vni` and `utf8Twice` are encodings of letters. The file around them may be UTF-8 or UTF-16, in which a
/// program put a character of Windows for each byte, `méc An L¹c`; or the bytes themselves. Both are read.
package struct TextDecoder: Sendable {
    private var letters: any LetterDecoder
    /// The outer decoder, for letters of a font in a file of UTF-16.
    private var characters: UTF16Decoder?
    private var buffer: [UInt8] = []

    /// `file` is what `TextEncoding.certain` says of the file. It only matters for an encoding of letters in a file of
    /// UTF-16.
    package init(_ encoding: TextEncoding, file: TextEncoding? = nil) {
        letters =
            switch encoding {
            case .utf8: UTF8Passage()
            case .utf16LittleEndian: UTF16Decoder(bigEndian: false)
            case .utf16BigEndian: UTF16Decoder(bigEndian: true)
            case .windows1258: WindowsDecoder(.vietnamese)
            case .windows1252: WindowsDecoder(.western)
            case .tcvn3: FontDecoder(.tcvn3)
            case .vni: FontDecoder(.vni)
            case .utf8Twice: TwiceDecoder()
            }
        guard [.tcvn3, .vni, .utf8Twice].contains(encoding) else { return }
        guard let file, [.utf16LittleEndian, .utf16BigEndian].contains(file) else { return }
        characters = UTF16Decoder(bigEndian: file == .utf16BigEndian)
    }

    /// Appends the text of the block, but for a letter at its end that may go on.
    package mutating func decode(_ bytes: UnsafeRawBufferPointer, into out: inout [UInt8]) {
        guard characters != nil else { return letters.decode(bytes, into: &out) }
        buffer.removeAll(keepingCapacity: true)
        characters?.decode(bytes, into: &buffer)
        buffer.withUnsafeBytes { letters.decode($0, into: &out) }
    }

    /// Appends what was held back. Call it once, after the last block.
    package mutating func finish(into out: inout [UInt8]) {
        if characters != nil {
            buffer.removeAll(keepingCapacity: true)
            characters?.finish(into: &buffer)
            buffer.withUnsafeBytes { letters.decode($0, into: &out) }
        }
        letters.finish(into: &out)
    }
}

/// One way to read letters; `TextDecoder` says what is asked of it.
protocol LetterDecoder: Sendable {
    mutating func decode(_ bytes: UnsafeRawBufferPointer, into out: inout [UInt8])
    mutating func finish(into out: inout [UInt8])
}

private struct UTF8Passage: LetterDecoder {
    func decode(_ bytes: UnsafeRawBufferPointer, into out: inout [UInt8]) { out.append(contentsOf: bytes) }
    func finish(into out: inout [UInt8]) {}
}

struct UTF16Decoder: LetterDecoder {
    let bigEndian: Bool
    private var oddByte: UInt8?
    /// The first half of a character of two units.
    private var highSurrogate: UInt32?

    init(bigEndian: Bool) { self.bigEndian = bigEndian }

    mutating func decode(_ bytes: UnsafeRawBufferPointer, into out: inout [UInt8]) {
        for byte in bytes {
            guard let first = oddByte else {
                oddByte = byte
                continue
            }
            oddByte = nil
            add(bigEndian ? UInt32(first) << 8 | UInt32(byte) : UInt32(byte) << 8 | UInt32(first), into: &out)
        }
    }

    private mutating func add(_ unit: UInt32, into out: inout [UInt8]) {
        if let high = highSurrogate {
            highSurrogate = nil
            if (0xDC00...0xDFFF).contains(unit) {
                return out.append(scalar: 0x1_0000 + (high - 0xD800) << 10 + (unit - 0xDC00))
            }
            out.append([UInt8].noText)
        }
        switch unit {
        case 0xD800...0xDBFF: highSurrogate = unit
        case 0xDC00...0xDFFF: out.append([UInt8].noText)
        default: out.append(scalar: unit)
        }
    }

    mutating func finish(into out: inout [UInt8]) {
        if oddByte != nil || highSurrogate != nil { out.append([UInt8].noText) }
        (oddByte, highSurrogate) = (nil, nil)
    }
}
