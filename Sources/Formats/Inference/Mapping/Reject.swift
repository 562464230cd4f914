import Records

/// Why a line is rejected. It names no value but the key of a query's row: a file of rejects may be handed on.
package struct Reject: Sendable, Equatable {
    package var line: Int
    /// The column's or member's name; nil where it concerns the record as a whole.
    package var column: String?
    package var rule: Rule
    /// One of a few sentences, so that rejects can be counted by them.
    package var message: String
    /// Nil for a line of a file, and for a row without a readable key.
    package var key: String?

    package init(line: Int, column: String? = nil, rule: Rule, message: String) {
        self.line = line
        self.column = column
        self.rule = rule
        self.message = message
    }

    /// The rules of a schema, and those of the file.
    package enum Rule: Sendable, Equatable, CustomStringConvertible {
        case schema(SchemaRule)
        case missingKey, keyTooLong, keyNotNFC, duplicateKey
        /// The key has characters that nobody sees.
        case hiddenCharacter
        /// The line has another number of cells than the header.
        case cells
        case notUTF8
        /// The line is not JSON, or no object.
        case notJSON
        /// What an export writes for a value that its reader may not see.
        case withheld
        /// A spreadsheet could not compute the value.
        case spreadsheetError
        /// Letters were lost or replaced before the file was saved.
        case damagedText
        /// The file cannot be read from here on: what is after the line is neither taken nor refused.
        case unreadable
        /// A node refused the record.
        case refused
        /// The row was edited, and its record has changed or gone since the download.
        case conflict
        /// The record was erased, and an import does not bring it back.
        case erased

        package var description: String {
            if case let .schema(rule) = self { return "\(rule)" }
            return switch self {
            case .schema: ""
            case .missingKey: "missingKey"
            case .keyTooLong: "keyTooLong"
            case .keyNotNFC: "keyNotNFC"
            case .duplicateKey: "duplicateKey"
            case .hiddenCharacter: "hiddenCharacter"
            case .cells: "cells"
            case .notUTF8: "notUTF8"
            case .notJSON: "notJSON"
            case .withheld: "withheld"
            case .spreadsheetError: "spreadsheetError"
            case .damagedText: "damagedText"
            case .unreadable: "unreadable"
            case .refused: "refused"
            case .conflict: "conflict"
            case .erased: "erased"
            }
        }
    }
}
