import Records
import Tabular

/// The evidence from all cells of a column.
struct ColumnSurvey {
    let column: Reading.Column
    /// Whether it is the key or a text field. Asking `column` would copy the field's definition for each cell.
    private let takesText: Bool
    /// The length of the codes in the column's code list; 0 if it is unknown.
    let codeDigits: Int
    private(set) var numbers = NumberEvidence()
    /// The numbers in cells that are quoted without need.
    private(set) var quotedNumbers = NumberEvidence()
    private(set) var moments = MomentEvidence()
    /// Cells that a spreadsheet knows as dates.
    private var dateCells = 0
    private(set) var texts = TextEvidence()
    /// The texts in cells that are quoted without need.
    private(set) var quotedTexts = TextEvidence()
    /// The codes of digits among all texts.
    private(set) var lengths: DigitLengths = DigitLengths()
    /// Some cell is a number of JSON or of a workbook.
    private(set) var hasNumberCells: Bool = false
    /// Some text is sound Vietnamese in Unicode.
    private(set) var hasUnicodeLetters: Bool = false
    /// The first line with U+FFFD, which a program writes for a letter that it cannot decode.
    private(set) var replacedLine: Int = 0
    private(set) var hasOwnTruths = true
    private(set) var truths = 0
    /// Some cell is neither a cross nor a word for no, so a cross may mean no.
    private(set) var hasOtherYes = false
    /// The first line with a list whose elements are separated by commas or semicolons, if by anything.
    private(set) var commaLine = 0
    private(set) var hasBars = false
    /// Some list has several lines.
    private(set) var hasLines = false
    /// Some cell begins with an `Apostrophe`.
    private(set) var hasApostrophes = false
    /// Some of these cells could not run, so an export for programs has not escaped them.
    private(set) var hasPlainApostrophes: Bool = false
    /// The first line with a value, and whether the values only count the rows.
    private(set) var firstLine = 0
    private(set) var countsRows = true
    private var lastNumber: Int?
    /// The first line with a cell that is not UTF-8.
    private(set) var brokenLine = 0
    /// Whether the column has `NA` in a text, where it may be a province, and in another field, where it is no value.
    private(set) var hasAbbreviation = false
    private(set) var hasMissingValue = false

    /// The first line with a text that is written as an export writes it, and loses white space or `="…"`.
    private(set) var shortenedLine = 0
    /// Whether the column is the key or a part of it, and then the first line with a line break or tab in its cell.
    let isInKey: Bool
    private(set) var wrappedKeyLine: Int = 0

    /// The first line with a number of JSON like `500.000`, in a field that has no third place.
    private(set) var groupedLine = 0
    /// The first line with a day whose number is a year from 1900 to 2100, as if that was typed into a cell for dates.
    private(set) var yearLine = 0

    init(_ column: Reading.Column, codeDigits: Int, isInKey: Bool = false) {
        self.column = column
        takesText = column.target == .key || column.target.field?.kind == .string
        self.isInKey = isInKey
        self.codeDigits = codeDigits
    }

    mutating func add(_ kind: FileCell.Kind, _ cell: UnsafeRawBufferPointer, line: Int) {
        guard kind != .missing, kind != .null else { return }
        var text = cell.trimmed
        if let inner = Words.formulaText(text) { text = inner }
        if text.count < cell.count, shortenedLine == 0, isExportedText(kind, cell) { shortenedLine = line }
        guard !text.isEmpty else { return }
        if let rest = Apostrophe.removed(from: text) {
            if !Apostrophe.couldRun(text) { hasPlainApostrophes = true }
            (text, hasApostrophes) = (rest, true)
        }
        if firstLine == 0 { firstLine = line }
        if kind == .number || kind == .formattedNumber { hasNumberCells = true }
        if isInKey, wrappedKeyLine == 0, KeyText.hasBreak(text) { wrappedKeyLine = line }
        // Rejected, and no evidence of how values are written.
        if Words.isWithheld(text) { return }
        if takesText, kind == .text { return add(text: text, kind, line) }
        switch column.target {
        case .none: return
        case .unknown: return count(kind == .formattedNumber ? FormattedNumber(text).number : text)
        case .key where kind == .formattedNumber: add(formatted: text, line)
        case .key: if kind == .roundedNumber { texts.addRounded(line: line) } else { add(text: text, kind, line) }
        case let .field(field):
            switch kind {
            case .text, .quoted, .string: add(text, kind, field, line)
            case .roundedNumber where field.kind == .string: texts.addRounded(line: line)
            case .number where field.kind == .string: add(text: text, kind, line)
            case .formattedNumber where field.kind == .string: add(formatted: text, line)
            case .date:
                dateCells += 1
                if yearLine == 0, Self.mayBeYear(text) { yearLine = line }
            case .bool where field.kind == .bool, .number where field.kind == .bool: add(truth: text)
            case .number: if groupedLine == 0, !field.takesThreePlaces, Self.looksGrouped(text) { groupedLine = line }
            default: break
            }
        }
    }

    private mutating func add(
        _ text: UnsafeRawBufferPointer, _ kind: FileCell.Kind, _ field: FieldDefinition, _ line: Int
    ) {
        if field.kind != .string,
            Words.isNull(text) || Words.isNullOutsideTexts(text) || Words.isGap(text, in: field.kind)
        {
            if text.elementsEqual("NA".utf8) { hasMissingValue = true }
            return
        }
        switch field.kind {
        case .string: add(text: text, kind, line)
        case .int64, .double, .decimal:
            if kind == .quoted {
                quotedNumbers.add(text, field, line: line)
            } else {
                numbers.add(text, field, line: line)
            }
        case .date, .timestamp: moments.add(text, field.kind, line: line)
        case .bool:
            truths += 1
            if !text.elementsEqual("true".utf8), !text.elementsEqual("false".utf8) { hasOwnTruths = false }
            add(truth: text)
        case .list:
            if text[0] == UInt8(ascii: "[") { return }
            if ArrayText.looksLikeOne(text) { return add(text: text, kind, line) }
            if text.contains(0x0A) { hasLines = true }
            if text.contains(UInt8(ascii: "|")) { hasBars = true }
            if commaLine == 0, text.contains(where: { $0 == UInt8(ascii: ",") || $0 == UInt8(ascii: ";") }) {
                commaLine = line
            }
            add(text: text, kind, line)
        case .bytes: break
        }
    }

    private static func mayBeYear(_ day: UnsafeRawBufferPointer) -> Bool {
        day.starts(with: "1905-".utf8)
            && ("1905-03-14"..."1905-09-30").contains(String(decoding: day.prefix(10), as: UTF8.self))
    }

    private static func looksGrouped(_ number: UnsafeRawBufferPointer) -> Bool {
        (5...7).contains(number.count) && number[number.count - 4] == UInt8(ascii: ".") && number.last == 0x30
            && number.first != 0x30
    }

    private mutating func add(truth text: UnsafeRawBufferPointer) {
        guard !hasOtherYes, !Words.isCross(text) else { return }
        hasOtherYes = Words.truth(text) != false
    }

    private mutating func add(formatted cell: UnsafeRawBufferPointer, _ line: Int) {
        if let shown = FormattedNumber(cell).shown { lengths.add(shown, line: line) }
    }

    private mutating func add(text: UnsafeRawBufferPointer, _ kind: FileCell.Kind, _ line: Int) {
        if !TextRules.isPlain(RawSpan(_unsafeBytes: text)) {
            guard String(validating: text, as: UTF8.self) != nil else {
                if brokenLine == 0 { brokenLine = line }
                return texts.addBroken(text, line: line)
            }
            if replacedLine == 0, text.firstRange(of: "\u{FFFD}".utf8) != nil { replacedLine = line }
        }
        // A sample of a long file is enough, and spares a column of ASCII one more pass over its bytes.
        if !hasUnicodeLetters, line < 4_096 || line.isMultiple(of: 16) { hasUnicodeLetters = text.hasUnicodeLetters }
        lengths.add(text, line: line)
        if text.count == 2, text.elementsEqual("NA".utf8) { hasAbbreviation = true }
        if kind == .quoted {
            quotedTexts.add(text, line: line, digits: codeDigits, isString: false)
        } else {
            texts.add(text, line: line, digits: codeDigits, isString: kind == .string)
        }
    }

    /// Whether an export could have written the cell: in CSV it quotes a text that an import would shorten.
    private func isExportedText(_ kind: FileCell.Kind, _ cell: UnsafeRawBufferPointer) -> Bool {
        takesText && (kind != .text || cell.contains { "\n\r\",;".utf8.contains($0) })
    }

    /// A line with a date that an American spreadsheet seems to have left as a text, having swapped others; nil for
    /// none.
    var swappedLine: Int? {
        guard moments.dayLine > 0 else { return nil }
        if moments.paddedLine > 0, moments.unpaddedLine > 0 { return moments.unpaddedLine }
        return dateCells > 0 && moments.ambiguousLine == 0 ? moments.dayLine : nil
    }

    /// Whether the values are 1, 2, 3 or any numbers that grow by one.
    private mutating func count(_ text: UnsafeRawBufferPointer) {
        guard countsRows else { return }
        var cursor = TextCursor(text)
        let digits = cursor.digits()
        _ = cursor.take(UInt8(ascii: "."))
        guard (1...9).contains(digits.count), cursor.isAtEnd, lastNumber.map({ $0 + 1 == digits.value }) ?? true else {
            countsRows = false
            return
        }
        lastNumber = digits.value
    }
}
