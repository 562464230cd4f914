/// The text of a cell, below `si` or `is`: plain, or in runs that look different. Its pronunciation, in workbooks from
/// East Asia, is left out.
struct RichText {
    /// Elements that are open, and those of them that are of no interest.
    private var depth = 0
    private var ignored = 0
    /// Whether the parser is between `t` and its end.
    private(set) var isOpen = false
    private var start = 0
    private var keepsBlanks = false

    /// - Parameter offset: how many bytes the text has so far.
    mutating func begin(_ name: XMLName, _ attributes: XMLAttributes, at offset: Int) {
        depth += 1
        guard ignored == 0, !isOpen else {
            ignored += 1
            return
        }
        switch name {
        case "r": break
        case "t":
            isOpen = true
            start = offset
            keepsBlanks = attributes["xml:space"] == "preserve"
        default: ignored = 1
        }
    }

    /// Whether the text itself ends here.
    mutating func end(_ bytes: inout [UInt8]) -> Bool {
        guard depth > 0 else { return true }
        depth -= 1
        if ignored > 0 {
            ignored -= 1
        } else if isOpen {
            isOpen = false
            if !keepsBlanks { bytes.trimBlanks(from: start) }
            bytes.unescape(from: start)
        }
        return false
    }
}

extension [UInt8] {
    /// Trims white space from the text that begins at `start`, as Excel does where a part does not ask to keep it.
    mutating func trimBlanks(from start: Int) {
        while count > start, self[count - 1].isBlank { removeLast() }
        let blanks = self[start...].prefix { $0.isBlank }.count
        if blanks > 0 { removeSubrange(start..<(start + blanks)) }
    }

    /// Reads Excel's escapes from there on: `_x000B_` for what XML does not allow.
    mutating func unescape(from start: Int) {
        guard var offset = self[start...].firstIndex(of: UInt8(ascii: "_")) else { return }
        var end = offset
        var high: UInt32?
        while offset < count {
            let unit = escape(at: offset)
            // Half a character, whose other half does not follow.
            if high != nil, unit.map({ !(0xDC00..<0xE000).contains($0) }) ?? true {
                put(0xFFFD, at: &end)
                high = nil
            }
            guard let unit else {
                self[end] = self[offset]
                (end, offset) = (end + 1, offset + 1)
                continue
            }
            offset += 7
            switch unit {
            case 0xD800..<0xDC00: high = unit
            case 0xDC00..<0xE000:
                put(high.map { 0x10000 + ($0 - 0xD800) << 10 + unit - 0xDC00 } ?? 0xFFFD, at: &end)
                high = nil
            default: put(unit, at: &end)
            }
        }
        if high != nil { put(0xFFFD, at: &end) }
        removeSubrange(end...)
    }

    /// The unit of UTF-16 that is escaped there.
    private func escape(at offset: Int) -> UInt32? {
        guard self[offset] == UInt8(ascii: "_"), offset + 7 <= count, self[offset + 1] == UInt8(ascii: "x"),
            self[offset + 6] == UInt8(ascii: "_")
        else { return nil }
        var unit: UInt32 = 0
        for digit in self[(offset + 2)..<(offset + 6)] {
            guard let value = digit.hexadecimalDigit else { return nil }
            unit = unit << 4 | UInt32(value)
        }
        return unit
    }

    /// Writes the character over an escape, which has more bytes.
    private mutating func put(_ scalar: UInt32, at end: inout Int) {
        for byte in Unicode.UTF8.encode(Unicode.Scalar(scalar) ?? "\u{FFFD}")
            ?? Unicode.UTF8.encodedReplacementCharacter
        {
            self[end] = byte
            end += 1
        }
    }
}

extension UInt8 {
    /// White space of XML.
    fileprivate var isBlank: Bool { self == 0x20 || (0x09...0x0D).contains(self) }
}
