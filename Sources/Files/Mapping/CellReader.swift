import Core
import JSON
import Records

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
        static let withheld = Failure(.withheld, "the value was withheld when the file was exported")
        static let notUTF8 = Failure(.notUTF8, "the cell is not UTF-8")
    }

    func value(
        _ kind: FileCell.Kind, _ text: UnsafeRawBufferPointer, for field: FieldDefinition, in column: Reading.Column
    ) throws(Failure) -> Value {
        switch kind {
        case .missing, .null: return .null
        case .bool where field.kind == .bool: return .bool(text.first == UInt8(ascii: "t"))
        case .number, .roundedNumber: return try number(text, field, column, isRounded: kind == .roundedNumber)
        case .date: return try date(text, field)
        case .list where field.kind == .list: return .list(try elements(json: text))
        case .bool, .list, .other: throw .expected(Self.described(field.kind))
        case .error: throw .spreadsheet
        case .text, .quoted, .string:
            // Taken for a text, it would replace what the file's writer was not shown.
            if Words.isWithheld(text) { throw .withheld }
        }
        if reading.isExact { return try exact(kind, text, field) }
        if kind == .quoted, !reading.hasIdleQuotes {
            // Marks that nothing asks for say that the text means itself, unless somebody has said otherwise.
            let text = text.trimmed
            if reading.nulls.contains(where: { $0.elementsEqual(text) }) { return .null }
            switch field.kind {
            case .string where !text.isEmpty: return .string(try string(text, column, digits: column.digits))
            case .list where column.lists != .bar: break
            case .string, .list, .bytes: return try exact(kind, text, field)
            default: if !reading.quotesNumbers, let value = try? exact(kind, text, field) { return value }
            }
        }
        return try written(kind, text, field, column)
    }

    // MARK: As somebody wrote it

    private func written(
        _ kind: FileCell.Kind, _ cell: UnsafeRawBufferPointer, _ field: FieldDefinition, _ column: Reading.Column
    ) throws(Failure) -> Value {
        var text = cell.trimmed
        if text.isEmpty { return kind == .string ? Self.empty(field.kind) : .null }
        // A string of JSON means itself where a text belongs.
        if kind != .string || field.kind != .string {
            if isNull(text, field.kind) { return .null }
            if Words.isError(text) { throw .spreadsheet }
            if let inner = Words.formulaText(text) { text = inner }
            if text.isEmpty { return .null }
        }
        switch field.kind {
        case .string: return .string(try string(text, column, digits: column.digits))
        case .int64, .double, .decimal: return try number(text, field, column, decimal: column.decimal)
        case .date, .timestamp: return try moment(text, field.kind, column)
        case .bool:
            guard let truth = Words.truth(text) else { throw .expected("true or false, yes or no, 1 or 0") }
            return .bool(truth)
        case .list:
            if text.first == UInt8(ascii: "["), text.last == UInt8(ascii: "]") {
                return .list(try elements(json: text))
            }
            var elements: [String] = []
            for element in text.split(separator: column.lists.byte, omittingEmptySubsequences: false) {
                elements.append(try string(UnsafeRawBufferPointer(rebasing: element).trimmed, column))
            }
            return .list(elements)
        case .bytes: return try exact(kind, text, field)
        }
    }

    /// What a text without letters is, where the file says that it is a text.
    private static func empty(_ kind: ValueKind) -> Value {
        switch kind {
        case .string: .string("")
        case .bytes: .bytes([])
        case .list: .list([])
        default: .null
        }
    }

    func isNull(_ text: UnsafeRawBufferPointer, _ kind: ValueKind?) -> Bool {
        if Words.isNull(text) || kind != .string && kind != nil && Words.isNullOutsideTexts(text) { return true }
        return reading.nulls.contains { $0.elementsEqual(text) }
    }

    /// A text in NFC, filled up by zeros if it is digits and the column asks for more.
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
        _ text: UnsafeRawBufferPointer, _ field: FieldDefinition, _ column: Reading.Column, decimal: DecimalSign
    ) throws(Failure) -> Value {
        if field.kind == .int64, let number = Self.wholeNumber(text) { return .int64(number) }
        guard NumberText(text).fits(decimal) else {
            throw .expected(field.kind == .int64 ? "a whole number" : "a number")
        }
        return try value(ofNumber: NumberText.plain(text, decimal), field)
    }

    /// The usual case: a few digits, perhaps behind a minus.
    private static func wholeNumber(_ text: UnsafeRawBufferPointer) -> Int64? {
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
            return try value(ofNumber: String(decoding: text, as: UTF8.self), field)
        // 1 and 0 only.
        case .bool where !reading.isExact:
            guard let truth = Words.truth(text) else { throw .expected("true or false") }
            return .bool(truth)
        case .date where !reading.isExact: throw .expected("a date, not a number: format the column as dates")
        default: throw .expected(Self.described(field.kind))
        }
    }

    /// - Parameter number: as JSON writes it.
    private func value(ofNumber number: String, _ field: FieldDefinition) throws(Failure) -> Value {
        // What counts is the number and not its form: 5e7 is a whole one, and so is 12.0.
        let text = field.kind == .double ? number : JSONNumber.plain(number) ?? number
        do throws(ValueTextError) {
            return try Value(text: text, kind: field.kind, scale: field.scale)
        } catch { throw Failure(.schema(.wrongKind), error.message) }
    }

    // MARK: Days and times

    private func moment(
        _ text: UnsafeRawBufferPointer, _ kind: ValueKind, _ column: Reading.Column
    ) throws(Failure) -> Value {
        guard let moment = MomentText(text) else { throw .expected(Self.expectedDay(text, kind)) }
        guard let day = moment.day.date(column.dates, shortYears: column.hasShortYears) else {
            guard !moment.day.hasShortYear else {
                throw .expected(
                    "a year of four digits (--dates \(column.dates == .ymd ? "dmy" : column.dates.rawValue) takes two)")
            }
            throw Failure(
                .schema(.wrongKind), "there is no such day, or its parts stand in another order than in other rows")
        }
        guard kind == .timestamp else {
            guard moment.time?.milliseconds ?? 0 == 0 else {
                throw .expected("a date without a time of day")
            }
            return .date(day)
        }
        let offset = moment.time?.offset ?? reading.zone
        return .timestamp(Int64(day.day) * 86_400_000 + Int64(moment.time?.milliseconds ?? 0) - Int64(offset) * 60_000)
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

    /// As `kho export` writes it.
    private func exact(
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

    private func elements(json text: UnsafeRawBufferPointer) throws(Failure) -> [String] {
        var reader = JSONReader(Array(text), file: "")
        guard let values = try? reader.whole().array else { throw .expected("a list of texts") }
        var elements: [String] = []
        for value in values {
            guard let element = value.string else { throw .expected("a list of texts") }
            let keepsForm = reading.isExact && !reading.normalises || TextRules.isNFC(element)
            elements.append(keepsForm ? element : TextRules.normalised(element))
        }
        return elements
    }

    private static func described(_ kind: ValueKind) -> String {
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
