import Core
import JSON
import Records
import Tabular

/// Makes a record's key of a text that a user wrote.
package struct KeyText: Sendable {
    let reading: Reading
    /// The number of digits to which a number is padded; 0 for none.
    let digits: Int

    package struct Failure: Error, Equatable {
        package var rule: Reject.Rule
        package var message: String

        static let missing = Failure(rule: .missingKey, message: "the record has no key")
        static let tooLong = Failure(rule: .keyTooLong, message: "the key has more than \(Limits.recordKeyBytes) bytes")
    }

    /// A key that a user types: without white space at its ends and in NFC.
    package static func typed(_ text: String) -> [UInt8] {
        let text = TextRules.isNFC(text) ? text : TextRules.normalised(text)
        return Array(text.utf8).withUnsafeBytes { Array($0.trimmed) }
    }

    /// Why an import would reject this key; nil if it would not.
    package static func failure(of key: [UInt8]) -> Failure? {
        key.withUnsafeBytes { text in
            do throws(Failure) { _ = try KeyText(reading: Reading(columns: []), digits: 0).key(.string, text) } catch {
                return error
            }
            return nil
        }
    }

    /// Whether the cell is a usual code, and so its own key unless it is padded. It costs no allocation.
    static func isKey(_ kind: FileCell.Kind, _ cell: UnsafeRawBufferPointer) -> Bool {
        guard kind == .text || kind == .string || kind == .number, let first = cell.first else { return false }
        // No word for a null or an error is like `K12`.
        let isLettered: Bool = (first | 0x20) &- 0x61 < 26 && cell.last?.decimalDigit != nil
        return (first.decimalDigit != nil || isLettered)
            && cell.count <= Limits.recordKeyBytes && cell.allSatisfy { $0 > 0x20 && $0 < 0x7F }
    }

    func key(_ kind: FileCell.Kind, _ cell: UnsafeRawBufferPointer) throws(Failure) -> [UInt8] {
        guard let cell = reading.unlessWithheld(kind, cell) else {
            throw Failure(rule: .withheld, message: CellReader.Failure.withheld.message)
        }
        switch kind {
        case .missing, .null: throw .missing
        case .text, .quoted, .string, .number: break
        case .formattedNumber:
            guard let shown = FormattedNumber(cell).shown else {
                throw Failure(rule: .schema(.wrongKind), message: FormattedNumber.notText)
            }
            return try key(.string, shown)
        case .error: throw Failure(rule: .spreadsheetError, message: CellReader.Failure.spreadsheet.message)
        case .date:
            throw Failure(
                rule: .schema(.wrongKind), message: "expected a key, not a date: a spreadsheet has changed the cell")
        case .roundedNumber:
            throw Failure(rule: .schema(.wrongKind), message: "the number has more digits than a spreadsheet keeps")
        case .bool, .list, .other: throw Failure(rule: .schema(.wrongKind), message: "expected text")
        }
        var text = reading.isExact ? cell : cell.trimmed
        if let rest = Apostrophe.removed(from: text), reading.dropsApostrophe(of: text) || digits > 0 {
            text = rest
        } else if !reading.isExact, kind != .string, let inner = Words.formulaText(text) {
            text = inner
        }
        guard !text.isEmpty else { throw .missing }
        if !reading.isExact, kind == .text || kind == .quoted && reading.hasIdleQuotes {
            if Words.isNull(text) { throw .missing }
            if Words.isError(text) {
                throw Failure(rule: .spreadsheetError, message: CellReader.Failure.spreadsheet.message)
            }
        }
        // This is several times as fast as `String(validating:)`.
        var string: String = String(decoding: text, as: UTF8.self)
        guard string.withUTF8({ $0.elementsEqual(text) }) else {
            throw Failure(rule: .notUTF8, message: "the key is not UTF-8")
        }
        if !reading.isExact, Self.hasBreak(text) {
            if reading.storedKeys.contains(Self.typed(string)) { return Self.typed(string) }
            string = Self.oneLine(text)
            guard !string.isEmpty else { throw .missing }
        }
        if !TextRules.isNFC(string) {
            guard !reading.isExact || reading.normalises else {
                throw Failure(rule: .keyNotNFC, message: SchemaRule.notNFC.text)
            }
            string = TextRules.normalised(string)
        }
        if !reading.isExact {
            if string.unicodeScalars.contains(where: \.isHidden) {
                throw Failure(rule: .hiddenCharacter, message: "the key contains invisible characters")
            }
            if string.utf8.count < digits, string.utf8.allSatisfy({ $0 &- 0x30 < 10 }) {
                string = String(repeating: "0", count: digits - string.utf8.count) + string
            }
        }
        guard string.utf8.count <= Limits.recordKeyBytes else { throw .tooLong }
        return Array(string.utf8)
    }

    /// Whether the text has a line break or a tab.
    static func hasBreak(_ text: UnsafeRawBufferPointer) -> Bool { text.contains { isBreak($0) } }

    private static func isBreak(_ byte: UInt8) -> Bool { byte == 0x09 || byte == 0x0A || byte == 0x0D }

    /// The text with one space for each line break or tab and the white space around it. Keys are stored, so any other
    /// white space must stay as it is.
    private static func oneLine(_ text: UnsafeRawBufferPointer) -> String {
        text.split { isBreak($0) }
            .map { String(decoding: UnsafeRawBufferPointer(rebasing: $0).trimmed, as: UTF8.self) }
            .filter { !$0.isEmpty }.joined(separator: " ")
    }
}
