extension CellFormat {
    /// Parses a format's code (ECMA-376, part 1, 18.8.31), such as `[$-42A]dd/mm/yyyy;@` or `#,##0 "đ"`. Of its
    /// sections the first counts that shows anything of the number.
    init(code: [UInt8]) {
        guard code != [UInt8(ascii: "@")] else {
            self = .text
            return
        }
        // A spreadsheet that saves it may write \- for the minus.
        guard !code.filter({ $0 != UInt8(ascii: "\\") }).elementsEqual(CellStyle.allDigitsCode.utf8) else {
            self = .allDigits
            return
        }
        var reader = FormatCode(code)
        self = .number
        while let section = reader.section() {
            if let format = section {
                self = format
                return
            }
        }
    }
}

/// Goes through a format's code.
private struct FormatCode {
    private let code: [UInt8]
    private var offset = 0
    private var isAtEnd = false
    // What the current section has so far.
    private var hasDay = false
    private var hasTime = false
    private var hasNumber = false
    /// The section has digits that are no parts of a second, whatever its letters: `VND #,##0`.
    private var isNumber = false
    /// The section has only digits so far, and what may appear between those of a code.
    private var isCode = true
    private var zeros = 0
    private var digits = 0
    private var pattern = NumberPattern()
    private var isScaled = false
    private var hasCondition = false
    /// How many parts of the pattern come before the decimal point, and before the last comma.
    private var point: Int?
    private var comma: Int?
    private var hasExponent = false
    /// The section shows characters that the pattern does not have, such as the sign of a currency.
    private var hasOtherSigns = false

    init(_ code: [UInt8]) { self.code = code }

    /// The next section's format; nil within if it shows only words.
    mutating func section() -> CellFormat?? {
        guard !isAtEnd else { return nil }
        (hasDay, hasTime, hasNumber, isNumber, isCode, zeros, digits) = (false, false, false, false, true, 0, 0)
        (pattern, isScaled, point, comma, hasExponent, hasOtherSigns) = (NumberPattern(), false, nil, nil, false, false)
        while let byte = next(), byte != UInt8(ascii: ";") {
            if byte == UInt8(ascii: "[") {
                if isElapsedTime() { return .some(.duration) }
                continue
            }
            guard !hasDay, !hasTime, isGeneral(byte) else {
                read(byte)
                continue
            }
            offset += "eneral".utf8.count
            (isNumber, hasNumber) = (true, true)
            pattern.parts.append(.digit)
        }
        if hasTime, !isNumber { return .some(.time) }
        if hasDay, !isNumber { return .some(.day) }
        guard hasNumber else { return .some(nil) }
        // A code of Excel has at most 255 characters.
        if isScaled || pattern.parts.count > 1_024 { return .some(.other) }
        guard isCode else { return .some(decimal) }
        if hasLiterals { return .some(hasCondition ? .other : .pattern(pattern)) }
        guard zeros > 0 || digits > 1 else { return .some(.number) }
        return .some(.code(zeros: UInt8(clamping: zeros), digits: UInt8(clamping: digits)))
    }

    /// The format of a section that has more than the digits of a code.
    private var decimal: CellFormat {
        guard !hasExponent else { return .number }
        let parts = pattern.parts
        // A comma after the last digit divides by a thousand.
        let divides = comma.map { parts[$0...].allSatisfy { $0.literal != nil } } ?? false
        guard !hasOtherSigns, !hasCondition, !divides,
            let style = DecimalStyle(parts, point: point ?? parts.count, groups: comma != nil)
        else { return .other }
        return style.hasWords || style.places.upperBound > 0 ? .decimal(style) : .number
    }

    /// Whether it shows more than digits, zeros before them, and spaces around them.
    private var hasLiterals: Bool {
        let parts = pattern.parts.drop { $0 == .literal(0x20) }.drop { $0 == .literal(UInt8(ascii: "0")) }
        return parts.drop { $0 == .digit || $0 == .optionalDigit }.contains { $0 != .literal(0x20) }
    }

    private mutating func next() -> UInt8? {
        guard offset < code.count else {
            isAtEnd = true
            return nil
        }
        defer { offset += 1 }
        return code[offset]
    }

    private mutating func read(_ byte: UInt8) {
        switch byte {
        case UInt8(ascii: "\""): while let byte = next(), byte != UInt8(ascii: "\"") { literal(byte) }
        case UInt8(ascii: "\\"), UInt8(ascii: "!"):
            next().map { literal($0) }
            // The other bytes of the character.
            while offset < code.count, code[offset] & 0xC0 == 0x80 { next().map { literal($0) } }
        // A blank as wide as the next character, or that character repeated to fill the cell.
        case UInt8(ascii: "_"), UInt8(ascii: "*"): _ = next()
        case UInt8(ascii: "0"):
            let before = offset > 1 ? code[offset - 2] : 0
            if ![UInt8(ascii: "."), UInt8(ascii: ","), UInt8(ascii: "0")].contains(before) { isNumber = true }
            hasNumber = true
            digits += 1
            pattern.parts.append(.digit)
        case UInt8(ascii: "#"), UInt8(ascii: "?"):
            isNumber = true
            hasNumber = true
            // After a zero it shows one too.
            if digits > 0 { digits += 1 }
            pattern.parts.append(.optionalDigit)
        case UInt8(ascii: " "), UInt8(ascii: "-"), UInt8(ascii: "+"), UInt8(ascii: "("), UInt8(ascii: ")"):
            literal(byte)
        case UInt8(ascii: "%"): isScaled = true
        case UInt8(ascii: "/") where hasNumber: isScaled = true
        // What follows a digit placeholder is no day: `0.00E+00`.
        case _ where hasNumber && !hasDay && !hasTime:
            isCode = false
            switch byte {
            case UInt8(ascii: ".") where point == nil: point = pattern.parts.count
            case UInt8(ascii: ","): comma = pattern.parts.count
            case UInt8(ascii: "E"), UInt8(ascii: "e"): hasExponent = true
            default: hasOtherSigns = true
            }
        default:
            hasOtherSigns = true
            switch byte | 0x20 {
            case UInt8(ascii: "h"), UInt8(ascii: "s"): hasTime = true
            // Years of eras and of Buddha, names of weekdays.
            case UInt8(ascii: "y"), UInt8(ascii: "m"), UInt8(ascii: "d"), UInt8(ascii: "e"), UInt8(ascii: "g"),
                UInt8(ascii: "b"), UInt8(ascii: "a"):
                hasDay = true
            default: isCode = false
            }
        }
    }

    /// A character that is shown as it is.
    private mutating func literal(_ byte: UInt8) {
        if byte == UInt8(ascii: "0"), !hasNumber { zeros += 1 }
        pattern.parts.append(.literal(byte))
    }

    /// Reads to the end of a colour, a condition, a language or an elapsed time. Returns whether it was an elapsed
    /// time.
    private mutating func isElapsedTime() -> Bool {
        var letters = 0
        var isTime = true
        while let byte = next(), byte != UInt8(ascii: "]") {
            if letters == 0, "<=>".utf8.contains(byte) { hasCondition = true }
            if letters == 1, code[offset - 2] == UInt8(ascii: "$"), byte != UInt8(ascii: "-") { hasOtherSigns = true }
            letters += 1
            let letter = byte | 0x20
            isTime =
                isTime && (letter == UInt8(ascii: "h") || letter == UInt8(ascii: "m") || letter == UInt8(ascii: "s"))
        }
        return isTime && letters > 0
    }

    private func isGeneral(_ byte: UInt8) -> Bool {
        byte | 0x20 == UInt8(ascii: "g")
            && code[offset...].prefix(6).map { $0 | 0x20 }.elementsEqual("eneral".utf8)
    }
}
