import Core
import JSON
import Records
import Tabular

/// Makes a value of a cell, as the reading of its file says.
struct CellReader {
    let reading: Reading

    /// What is wrong with a cell.
    struct Failure: Error, Equatable {
        var rule: Reject.Rule
        var message: String

        init(_ rule: Reject.Rule, _ message: String) {
            self.rule = rule
            self.message = message
        }

        static func expected(_ what: String) -> Failure { Failure(.schema(.wrongKind), "expected \(what)") }
        static let spreadsheet = Failure(.spreadsheetError, "a spreadsheet could not compute the value")
        static let doubtfulZero = Failure(
            .spreadsheetError, "a formula gives 0, and in .xls LibreOffice may save a text as zero: save it as .xlsx")
        static let shortened = Failure(
            .spreadsheetError,
            "a spreadsheet has dropped digits, as in 1.2E+11: format the column as a number and save the file again")
        static let withheld = Failure(.withheld, "the value was withheld when the file was exported")
        static let notUTF8 = Failure(.notUTF8, "the cell is not UTF-8")
    }

    func value(
        _ kind: FileCell.Kind, _ text: UnsafeRawBufferPointer, for field: FieldDefinition, in column: Reading.Column
    ) throws(Failure) -> Value {
        if reading.isTyped { return try typed(kind, text, field, column) }
        guard let text = reading.unlessWithheld(kind, text) else { throw .withheld }
        switch kind {
        case .missing, .null: return .null
        case .bool where field.kind == .bool: return .bool(text.first == UInt8(ascii: "t"))
        case .number, .roundedNumber: return try number(text, field, column, isRounded: kind == .roundedNumber)
        case .formattedNumber:
            let cell = FormattedNumber(text)
            guard field.kind == .string || field.kind == .list else {
                return try number(cell.number, field, column, isRounded: false)
            }
            guard let shown = cell.shown else { throw Failure(.schema(.wrongKind), FormattedNumber.notText) }
            let string = try string(shown, column, digits: field.kind == .list ? column.listDigits : column.digits)
            return field.kind == .list ? .list([string]) : .string(string)
        case .date where column.takesDates: return .string(try string(text, column))
        case .date: return try date(text, field)
        case .list where field.kind == .list: return .list(try elements(json: text))
        case .bool, .list, .other: throw .expected(Self.described(field.kind))
        case .error: throw text.elementsEqual(Words.doubtfulZero.utf8) ? .doubtfulZero : .spreadsheet
        case .text, .quoted, .string: break
        }
        if reading.isExact {
            guard let rest = Apostrophe.removed(from: text) else { return try exact(kind, text, field) }
            return try exact(kind, reading.dropsApostrophe(of: text) ? rest : text, field)
        }
        if !column.nulls.isEmpty, column.nulls.contains(where: { $0.elementsEqual(text.trimmed) }) { return .null }
        if kind == .quoted, !reading.hasIdleQuotes {
            // A cell that is quoted without need is literal text, unless an option says otherwise.
            let (cell, text) = (text, text.trimmed)
            let isBlank = text.isEmpty && !cell.isEmpty
            if isBlank && field.required || withoutApostrophe(text, field.kind, column) != nil {
                return try written(kind, cell, field, column)
            }
            if reading.nulls.contains(where: { $0.elementsEqual(text) }) { return .null }
            switch field.kind {
            case .string where !text.isEmpty: return .string(try string(text, column, digits: column.digits))
            case .list where column.lists != .bar || column.listDigits > 0 || ArrayText.looksLikeOne(text): break
            case .string, .list: return try exact(kind, text, field)
            case .bytes: return try exact(kind, BytesText.digits(text), field)
            default: if !reading.quotesNumbers, let value = try? exact(kind, text, field) { return value }
            }
        }
        return try written(kind, text, field, column)
    }

    /// Whether `value` certainly gives a text field exactly these bytes, as it does for most cells. Whatever it removes
    /// or interprets begins with a sign, has white space at one end, or is a word for no value.
    func isLiteral(_ kind: FileCell.Kind, _ text: UnsafeRawBufferPointer, in column: Reading.Column) -> Bool {
        guard kind == .text || kind == .string, let first = text.first, let last = text.last else { return false }
        let beginsWord = first &- 0x30 < 10 || (first | 0x20) &- 0x61 < 26 || first &- 0xC3 < 4 || first == 0xE1
        return beginsWord && (last &- 0x21 < 0x5F || text.trimmed.count == text.count) && text.count >= column.digits
            && !column.isDamaged && column.nulls.isEmpty && reading.nulls.isEmpty && !Words.isNull(text)
            && TextRules.isPlain(RawSpan(_unsafeBytes: text))
    }

    // MARK: As somebody wrote it

    private func written(
        _ kind: FileCell.Kind, _ cell: UnsafeRawBufferPointer, _ field: FieldDefinition, _ column: Reading.Column
    ) throws(Failure) -> Value {
        var text = cell.trimmed
        if text.isEmpty {
            return kind != .string || field.required && field.kind == .string ? .null : Self.empty(field.kind)
        }
        if let rest = withoutApostrophe(text, field.kind, column) {
            text = rest
        } else if kind != .string || field.kind != .string {
            // A JSON string is literal text in a text field.
            if isNull(text, field.kind) || Words.isGap(text, in: field.kind) { return .null }
            if Words.isError(text) { throw .spreadsheet }
            if let inner = Words.formulaText(text) { text = inner }
            if text.isEmpty { return .null }
        }
        switch field.kind {
        case .string: return .string(try string(text, column, digits: column.digits))
        case .int64, .double, .decimal: return try number(text, field, column, decimal: column.decimal)
        case .date, .timestamp: return try moment(text, field.kind, column)
        case .bool:
            if Words.isCross(text) {
                guard column.takesCross else { throw .expected("yes or no: beside other marks, x may mean either") }
                return .bool(true)
            }
            guard let truth = Words.truth(text) else { throw .expected("true or false, yes or no, 1 or 0") }
            return .bool(truth)
        case .list: return .list(try elements(text, column))
        case .bytes: return try exact(.quoted, BytesText.digits(text), field)
        }
    }

    /// The text after an `Apostrophe` that is no part of it; nil if there is none.
    private func withoutApostrophe(
        _ text: UnsafeRawBufferPointer, _ kind: ValueKind, _ column: Reading.Column
    ) -> UnsafeRawBufferPointer? {
        guard let rest = Apostrophe.removed(from: text) else { return nil }
        return reading.dropsApostrophe(of: text) || column.digits > 0 || kind != .string && kind != .list ? rest : nil
    }

    private func elements(_ text: UnsafeRawBufferPointer, _ column: Reading.Column) throws(Failure) -> [String] {
        if text.first == UInt8(ascii: "["), text.last == UInt8(ascii: "]") { return try self.elements(json: text) }
        var elements: [String] = []
        if ArrayText.looksLikeOne(text) {
            guard let array = ArrayText.elements(text) else { throw .expected("a list of texts") }
            for element in array {
                guard let string = String(validating: element, as: UTF8.self) else { throw .notUTF8 }
                elements.append(TextRules.normalised(string))
            }
            try check(text, column)
            return elements
        }
        let sign = column.lists.byte
        func add(_ line: Slice<UnsafeRawBufferPointer>) throws(Failure) {
            for element in line.split(separator: sign, omittingEmptySubsequences: false) {
                elements.append(
                    try string(UnsafeRawBufferPointer(rebasing: element).trimmed, column, digits: column.listDigits))
            }
        }
        guard column.splitsLines, text.contains(0x0A) else {
            try add(text[...])
            return elements
        }
        for line in text.split(separator: UInt8(ascii: "\n")) { try add(line) }
        // Empty lines, and a separator at the end of a line.
        return elements.filter { !$0.isEmpty }
    }

    /// The value of an empty cell that the file marks as a text.
    private static func empty(_ kind: ValueKind) -> Value {
        switch kind {
        case .string: .string("")
        case .bytes: .bytes([])
        case .list: .list([])
        default: .null
        }
    }

    func isNull(_ text: UnsafeRawBufferPointer, _ kind: ValueKind?) -> Bool {
        if Words.isNull(text), kind != .string || !reading.keepsNullTexts { return true }
        if kind != .string && kind != nil && Words.isNullOutsideTexts(text) { return true }
        return reading.nulls.contains { $0.elementsEqual(text) }
    }

    /// A text in NFC, padded with zeros if it is digits and the column asks for more.
    func string(_ text: UnsafeRawBufferPointer, _ column: Reading.Column, digits: Int = 0) throws(Failure) -> String {
        guard TextRules.isPlain(RawSpan(_unsafeBytes: text)) else {
            guard let string = String(validating: text, as: UTF8.self) else { throw .notUTF8 }
            try check(text, column)
            return TextRules.isNFC(string) ? string : TextRules.normalised(string)
        }
        try check(text, column)
        let string = String(decoding: text, as: UTF8.self)
        guard digits > text.count, text.allSatisfy({ $0 &- 0x30 < 10 }) else { return string }
        return String(repeating: "0", count: digits - text.count) + string
    }

    private func check(_ text: UnsafeRawBufferPointer, _ column: Reading.Column) throws(Failure) {
        guard column.isDamaged, let damage = LetterDamage.of(text) else { return }
        throw Failure(.damagedText, damage.sentence)
    }

    // MARK: Numbers

    private func number(
        _ cell: UnsafeRawBufferPointer, _ field: FieldDefinition, _ column: Reading.Column, decimal: DecimalSign
    ) throws(Failure) -> Value {
        if field.kind == .int64, let number = Self.wholeNumber(cell) { return .int64(number) }
        let text = AmountText(cell)?.number ?? cell
        let number = NumberText(text)
        guard number.fits(decimal) else { throw .expected(field.kind == .int64 ? "a whole number" : "a number") }
        if number.hasExponent, Self.hasLostDigits(text, places: number.places, field.kind) { throw .shortened }
        return try value(ofNumber: NumberText.plain(text, decimal), field)
    }

    /// Whether a spreadsheet has shortened the number, as in `1.23457E+11`. It does so from 12 digits on; programs
    /// write a floating-point number in this way from 16 on.
    private static func hasLostDigits(_ text: UnsafeRawBufferPointer, places: Int, _ kind: ValueKind) -> Bool {
        let text = UnsafeRawBufferPointer(rebasing: text.dropFirst(text.first == UInt8(ascii: "-") ? 1 : 0))
        guard Words.isShortenedNumber(text), let plus = text.lastIndex(of: UInt8(ascii: "+")) else { return false }
        var cursor = TextCursor(text)
        cursor.position = plus + 1
        let exponent = cursor.digits().value
        return exponent > places && exponent >= 11 && (kind != .double || exponent <= 14)
    }

    /// Parses the usual case: a few digits, perhaps after a minus.
    static func wholeNumber(_ text: UnsafeRawBufferPointer) -> Int64? {
        var cursor = TextCursor(text)
        let isNegative = cursor.take(UInt8(ascii: "-"))
        let digits = cursor.digits()
        guard (1...18).contains(digits.count), cursor.isAtEnd else { return nil }
        return Int64(isNegative ? -digits.value : digits.value)
    }

    /// A number of JSON or of a workbook.
    private func number(
        _ text: UnsafeRawBufferPointer, _ field: FieldDefinition, _ column: Reading.Column, isRounded: Bool
    ) throws(Failure) -> Value {
        switch field.kind {
        case .string where !isRounded: return .string(try string(text, column, digits: column.digits))
        case .int64, .double, .decimal:
            guard !isRounded || field.kind == .double else {
                throw Failure(.schema(.wrongKind), "the number has more digits than a spreadsheet keeps")
            }
            let number = String(decoding: text, as: UTF8.self)
            let mayHaveError = text.count > 12 && field.kind != .double && !reading.isJSON && !reading.isExact
            return try value(ofNumber: mayHaveError ? Self.withoutError(number, places: field.scale) : number, field)
        // With a fraction it may be two codes: 3100,4330.
        case .list where !isRounded && !reading.isExact && text.allSatisfy({ $0.decimalDigit != nil }):
            return .list([try string(text, column, digits: column.listDigits)])
        // Only 1 and 0 are Booleans.
        case .bool where !reading.isExact:
            guard let truth = Words.truth(text) else { throw .expected("true or false") }
            return .bool(truth)
        case .date where !reading.isExact: throw .expected("a date, not a number: format the column as dates")
        default: throw .expected(Self.described(field.kind))
        }
    }

    /// Removes the error of binary arithmetic: a spreadsheet computes 1234.56 - 1234.5 as 0.0599999999999454. A number
    /// that is further from one of so many places stays as it is.
    private static func withoutError(_ number: String, places: UInt8) -> String {
        guard number.utf8.contains(UInt8(ascii: ".")), let units = Double("\(number)e\(places)"), abs(units) < 1e12,
            abs(units - units.rounded()) < 1e-4
        else { return number }
        return "\(Int64(units.rounded()))e-\(places)"
    }

    /// - Parameter number: as JSON writes it.
    func value(ofNumber number: String, _ field: FieldDefinition) throws(Failure) -> Value {
        // What counts is the number and not its form: 5e7 is a whole one, and so is 12.0.
        let text = field.kind == .double ? number : JSONNumber.plain(number) ?? number
        do throws(ValueTextError) {
            return try Value(text: text, kind: field.kind, scale: field.scale)
        } catch { throw Failure(.schema(.wrongKind), error.message) }
    }

    // MARK: Days and times

    func moment(
        _ text: UnsafeRawBufferPointer, _ kind: ValueKind, _ column: Reading.Column
    ) throws(Failure) -> Value {
        guard let moment = MomentText(text) else { throw .expected(Self.expectedDay(text, kind)) }
        guard let day = moment.day.date(column.dates, shortYears: column.hasShortYears) else {
            guard !moment.day.hasShortYear || column.hasShortYears else {
                let value = "\(column.target.field?.name ?? column.name)=\(column.dates == .mdy ? "mdy" : "dmy")"
                throw .expected("a year of four digits (--dates \(value) takes two as 1930 to 2029)")
            }
            if reading.isTyped { throw Self.noTypedDay }
            throw Failure(
                .schema(.wrongKind), "there is no such day, or its parts are in another order than in other rows")
        }
        guard kind == .timestamp else {
            guard moment.time?.milliseconds ?? 0 == 0 else {
                throw .expected("a date without a time of day")
            }
            return .date(day)
        }
        let offset = (moment.time?.offset ?? reading.zone) * 60 + (moment.time?.offsetSeconds ?? 0)
        return .timestamp(Int64(day.day) * 86_400_000 + Int64(moment.time?.milliseconds ?? 0) - Int64(offset) * 1_000)
    }

    private static func expectedDay(_ text: UnsafeRawBufferPointer, _ kind: ValueKind) -> String {
        let isNumber = text.allSatisfy { $0 &- 0x30 < 10 || $0 == UInt8(ascii: ".") || $0 == UInt8(ascii: ",") }
        if isNumber, text.count == 4 { return "a whole date; this is a year alone" }
        if isNumber, text.count >= 5 {
            return "a date; this looks like a spreadsheet's day number: format the column as dates"
        }
        return kind == .date
            ? "a date, such as 2026-12-31 or 31/12/2026" : "a time, such as 2026-12-31T08:00:00Z or 31/12/2026 15:00"
    }

    /// A day or a time of a workbook.
    private func date(_ text: UnsafeRawBufferPointer, _ field: FieldDefinition) throws(Failure) -> Value {
        guard field.kind == .date || field.kind == .timestamp else {
            throw .expected(Self.described(field.kind) + ", not a date: a spreadsheet may have changed the cell")
        }
        return try moment(text, field.kind, Reading.Column("", .none))
    }

    // MARK: Exactly this text

    /// Parses a value in the form that `kho export` writes.
    func exact(
        _ kind: FileCell.Kind, _ text: UnsafeRawBufferPointer, _ field: FieldDefinition
    ) throws(Failure) -> Value {
        guard !text.isEmpty || kind != .text else { return .null }
        guard var string = String(validating: text, as: UTF8.self) else { throw .notUTF8 }
        // In JSON a list is a list.
        if kind == .string, field.kind == .list { throw .expected(Self.described(.list)) }
        if field.kind == .list, text.first == UInt8(ascii: "["), let elements = try? elements(json: text) {
            return .list(elements)
        }
        if reading.normalises || !reading.isExact, !TextRules.isNFC(string) { string = TextRules.normalised(string) }
        do throws(ValueTextError) {
            return try Value(text: string, kind: field.kind, scale: field.scale)
        } catch {
            let isNotNFC = (field.kind == .string || field.kind == .list) && error.message == SchemaRule.notNFC.text
            throw Failure(.schema(isNotNFC ? .notNFC : .wrongKind), error.message)
        }
    }

    func elements(json text: UnsafeRawBufferPointer) throws(Failure) -> [String] {
        var reader = JSONReader(Array(text), file: "")
        guard let values = try? reader.whole().array else { throw .expected("a list of texts") }
        var elements: [String] = []
        for value in values {
            if case let .int(code) = value, !reading.isExact {
                elements.append(String(code))
                continue
            }
            guard let element = value.string else { throw .expected("a list of texts") }
            let keepsForm = reading.isExact && !reading.normalises || TextRules.isNFC(element)
            elements.append(keepsForm ? element : TextRules.normalised(element))
        }
        return elements
    }

    static func described(_ kind: ValueKind) -> String {
        switch kind {
        case .bool: "true or false"
        case .int64: "a whole number"
        case .double, .decimal: "a number"
        case .date: "a text as YYYY-MM-DD"
        case .timestamp: "a text as YYYY-MM-DDThh:mm:ssZ"
        case .string: "text"
        case .bytes: "a text of hexadecimal digits"
        case .list: "a list of texts"
        }
    }
}
