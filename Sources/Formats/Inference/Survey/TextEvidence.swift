import Tabular

/// What a column's texts say of what happened to them before they were saved.
struct TextEvidence {
    private(set) var texts = 0
    /// Texts with letters that were damaged in each way, and the first line with one.
    private(set) var damaged: [(damage: LetterDamage, texts: Int, line: Int)] = []
    /// The first line with a number whose last digits a spreadsheet has dropped.
    private(set) var shortenedLine = 0
    /// The first line with a code that is digits and shorter than the codes of its list.
    private(set) var shortLine = 0
    /// The first line with digits and `.0`, as programs write a code that they took for a number; 0 if there are digits
    /// without.
    var fractionLine: Int { plainDigits > 0 ? 0 : firstFractionLine }
    private var firstFractionLine = 0
    private var plainDigits = 0
    private(set) var fewestDigits = Int.max

    /// - Parameters:
    ///   - digits: how many the codes have that it may be one of; 0 if they have no one length.
    ///   - isString: the file says that it is a text, and so no number that was shortened.
    mutating func add(_ text: UnsafeRawBufferPointer, line: Int, digits: Int, isString: Bool) {
        texts += 1
        if text[0] &- 0x30 < 10 {
            if text.allSatisfy({ $0 &- 0x30 < 10 }) {
                fewestDigits = min(fewestDigits, text.count)
                if text.count < digits, shortLine == 0 { shortLine = line }
                plainDigits += 1
                return
            }
            if !isString, text.count > 3, text[text.count - 1] == 0x30, text[text.count - 2] == UInt8(ascii: "."),
                text.dropLast(2).allSatisfy({ $0 &- 0x30 < 10 })
            {
                if firstFractionLine == 0 { firstFractionLine = line }
            } else {
                plainDigits += 1
            }
            if shortenedLine == 0, !isString, Words.isShortenedNumber(text) { shortenedLine = line }
        }
        if let damage = LetterDamage.of(text) { add(damage, texts: 1, line: line) }
    }

    private mutating func add(_ damage: LetterDamage, texts: Int, line: Int) {
        guard let index = damaged.firstIndex(where: { $0.damage == damage }) else {
            damaged.append((damage, texts, line))
            return
        }
        damaged[index].texts += texts
        damaged[index].line = min(damaged[index].line, line)
    }

    /// Joins what was found in cells with quotation marks.
    mutating func add(_ other: TextEvidence) {
        texts += other.texts
        for found in other.damaged { add(found.damage, texts: found.texts, line: found.line) }
        shortenedLine = firstLine(shortenedLine, other.shortenedLine)
        shortLine = firstLine(shortLine, other.shortLine)
        firstFractionLine = firstLine(firstFractionLine, other.firstFractionLine)
        plainDigits += other.plainDigits
        fewestDigits = min(fewestDigits, other.fewestDigits)
    }

    /// Adds a text that is not UTF-8. Its question marks stand for letters in whatever encoding it is read.
    mutating func addBroken(_ text: UnsafeRawBufferPointer, line: Int) {
        texts += 1
        guard text.contains(UInt8(ascii: "?")) else { return }
        var decoded: [UInt8] = []
        TextEncoding.windows1252.decode(text, into: &decoded)
        if decoded.withUnsafeBytes(LetterDamage.of) == .questionMarks { add(.questionMarks, texts: 1, line: line) }
    }

    /// Adds a cell that holds a number a spreadsheet has rounded.
    mutating func addRounded(line: Int) { if shortenedLine == 0 { shortenedLine = line } }
}

extension Survey {
    /// The evidence from a column's texts, except for those that are quoted as literal.
    func texts(_ column: ColumnSurvey) -> TextEvidence {
        var texts = column.texts
        if quotesOrdinaryCells { texts.add(column.quotedTexts) }
        return texts
    }
}

extension LetterDamage {
    /// The damage as a person sees it.
    var sentence: String {
        switch self {
        case .tcvn3: "the text looks like TCVN3 (.VnTime)"
        case .vni: "the text looks like VNI"
        case .utf8Twice: "the text looks like UTF-8 that was opened as something else"
        case .questionMarks: "question marks have replaced letters"
        }
    }
}
