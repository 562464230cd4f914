import Records

/// The words that a workbook has in place of a value that its reader may not see, or that no cell can hold.
///
/// A true text that `resembles` one is written with an apostrophe before it, which survives saving the workbook as CSV.
/// CSV for programs quotes it instead, so that their value stays as it is.
package enum WithheldWord: String, CaseIterable, Sendable {
    case withheld = "‹withheld›"
    case masked = "‹masked›"
    case withheldInVietnamese = "‹không cung cấp›"
    case maskedInVietnamese = "‹đã che›"
    case tooLong = "‹too long›"
    case tooLongInVietnamese = "‹quá dài›"

    /// No spelling of a word is longer.
    private static let bytesMax: Int = 32

    /// Whether the text is a word, also with blanks around it, or after an old encoding has lost its accents.
    package static func matches(_ text: UnsafeRawBufferPointer) -> Bool {
        let text: UnsafeRawBufferPointer = text.trimmed
        guard text.count <= bytesMax, text.starts(with: "‹".utf8) || text.first == UInt8(ascii: "?") else {
            return false
        }
        let found: String = TextRules.normalised(String(decoding: text, as: UTF8.self).lowercased())
        return allCases.contains { word in
            word.rawValue.unicodeScalars.elementsEqual(found.unicodeScalars) { $0 == $1 || !$0.isASCII }
        }
    }

    /// Whether the text is a word after any number of apostrophes.
    @inline(__always)
    package static func resembles(_ text: UnsafeRawBufferPointer) -> Bool {
        // The first byte rules out nearly all texts. White space of several bytes begins with one of the last four.
        switch text.first ?? UInt8(ascii: "a") {
        case 0...0x20, Apostrophe.byte, UInt8(ascii: "?"), 0xC2, 0xE2, 0xE3, 0xEF:
            matches(UnsafeRawBufferPointer(rebasing: text.drop { $0 == Apostrophe.byte }))
        default: false
        }
    }
}
