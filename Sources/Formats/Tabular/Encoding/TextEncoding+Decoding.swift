import Core

extension TextEncoding {
    /// Appends a whole text as UTF-8, with Vietnamese letters composed. Whatever is no text in the encoding becomes
    /// `[UInt8].noText`: nothing is dropped, and the cell that holds it is rejected later. Unicode is copied.
    ///
    /// - Parameter isUTF8: the text has a character of Windows for each code, `méc An L¹c`, instead of its byte.
    package func decode(_ text: UnsafeRawBufferPointer, isUTF8: Bool = false, into out: inout [UInt8]) {
        var letter = HeldLetter()
        switch self {
        case .utf8, .utf16LittleEndian, .utf16BigEndian: out.append(contentsOf: text)
        case .windows1258, .windows1252:
            let page: WindowsCharacters = self == .windows1258 ? .vietnamese : .western
            text.forEachCode(isUTF8: isUTF8) { code in
                let scalar = code.flatMap { page[$0] } ?? .noScalar
                // A mark that fits no letter of Vietnamese stays a character of its own: it is valid, if not composed.
                if VietnameseLetter.isMark(scalar), letter.add(mark: scalar) { return }
                letter.take(scalar, into: &out)
            }
        case .tcvn3: text.forEachCode(isUTF8: isUTF8) { out.append(scalar: $0.map(FontLetters.tcvn3) ?? .noScalar) }
        case .vni:
            text.forEachCode(isUTF8: isUTF8) { code in
                guard let code else { return letter.take(.noScalar, into: &out) }
                // Fonts have small marks for small letters. Capitals appear with either.
                let fits = code >= 0xE0 || letter.isCapital
                if fits, let marks = FontLetters.vniMarks(code), letter.add(marks: marks) { return }
                letter.take(FontLetters.vni(code), into: &out)
            }
        case .utf8Twice: text.forEachCode(isUTF8: isUTF8) { out.append($0 ?? [UInt8].noText) }
        }
        letter.finish(into: &out)
    }
}

extension UnsafeRawBufferPointer {
    /// Calls `use` with each code, or with nil for a character that no byte of Windows stands for.
    @inline(__always)
    fileprivate func forEachCode(isUTF8: Bool, _ use: (UInt8?) -> Void) {
        var offset = 0
        while offset < count {
            if isUTF8, self[offset] >= 0x80 {
                let character = scalar(at: offset)
                use(WindowsCharacters.byte(of: character.value))
                offset += character.length
            } else {
                use(self[offset])
                offset += 1
            }
        }
    }

    /// Whether UTF-8 has a Vietnamese letter that no misreading makes: `đ`, `ơ`, `ư`, or one from U+1E80 to U+1EFF.
    package var hasUnicodeLetters: Bool {
        indices.dropLast().contains { index in
            switch (self[index], self[index + 1]) {
            case (0xE1, 0xBA...0xBB), (0xC4, 0x91), (0xC6, 0xA1), (0xC6, 0xB0): true
            default: false
            }
        }
    }
}
