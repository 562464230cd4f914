/// Cells that a spreadsheet would compute, for CSV that is not made of records.
extension CSVWriter {
    /// Whether a spreadsheet may take the text for a formula.
    package static func isFormula(_ text: String) -> Bool { Array(text.utf8).withUnsafeBytes(Apostrophe.isFormula) }

    /// The text as an export for a spreadsheet has it.
    package static func forSpreadsheet(_ text: String) -> String {
        Array(text.utf8).withUnsafeBytes(Apostrophe.isNeeded) ? "'" + text : text
    }
}
