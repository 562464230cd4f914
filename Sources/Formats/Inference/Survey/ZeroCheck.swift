import Tabular

/// What an import says of the leading zeros of one column.
struct ZeroCheck {
    private let column: ColumnSurvey
    private let zeros: LostZeros
    /// The column's name in the dataset.
    private let name: String
    private let isOfficial: Bool
    /// The length to which the user has the codes padded.
    private let given: Int?
    /// The codes are texts of JSON or of an exported workbook, so they are as short as they were stored.
    private let isTypedExport: Bool

    /// Returns nil if the column has no codes of digits.
    init?(_ column: ColumnSurvey, in survey: Survey) {
        guard column.lengths.count > 0 else { return nil }
        let target: Reading.Target = column.column.target
        self.column = column
        name = survey.name(of: target)
        let titles: [String] = [column.column.name, name, target.field?.title ?? survey.names.keyTitle ?? ""]
        let named: CodeScheme? = titles.compactMap { ColumnTitle($0).scheme }.first
        isOfficial = named != nil
        zeros = LostZeros(column.lengths, named: named, known: column.codeDigits)
        isTypedExport = (survey.layout.isExportedSheet || survey.layout.isJSON) && !column.hasNumberCells
        given = survey.options.digits.value(column.column.name, name)
    }

    /// Refuses codes that are shorter than the stored ones, unless they are official numbers of another valid length,
    /// and codes whose title or neighbours show that they have lost zeros.
    ///
    /// - Parameter shortLine: the first line with a code that is shorter than the stored ones; 0 for none.
    func check(shortLine: Int) throws(FileRefusal) {
        guard given == nil else { return }
        let (title, length): (String, Int) = (column.column.name, column.codeDigits)
        func refusal(_ message: String, line: Int, digits: Int?) -> FileRefusal {
            let keeping: OptionText = "\(option: "digits", "\(title)=1") if none is missing"
            let adding: OptionText? = digits.map { "\(option: "digits", "\(title)=\($0)") adds the missing zeros" }
            return FileRefusal(
                message, column: title, line: line,
                remedy: "\(options: [adding ?? "add the missing zeros in the file"]); \(options: [keeping])")
        }
        if shortLine > 0, !isOfficial || !zeros.areValid(below: length) {
            let isSafe: Bool = isOfficial ? zeros.digits == length : zeros.completeLine(below: length) == nil
            throw refusal(
                "the codes have \(length) digits, and this one has fewer: a spreadsheet may have dropped zeros in front",
                line: isOfficial ? zeros.line ?? shortLine : shortLine, digits: isSafe ? length : nil)
        }
        guard zeros.isLikely, !isTypedExport, let line = zeros.line else { return }
        throw refusal(
            "this code is too short: a spreadsheet may have dropped zeros in front", line: line, digits: zeros.digits)
    }

    /// Zeros that the user's option adds to complete codes, or that an imported file probably lacks.
    var doubt: OptionText? {
        func place(_ line: Int) -> String { "in column \"\(column.column.name)\" (first in line \(line)" }
        if let given, let line = zeros.completeLine(below: given) {
            return "zeros added to codes that look complete \(place(line)))"
        }
        guard zeros.isLikely, let line = zeros.line, given == nil || isOfficial && given != zeros.digits else {
            return nil
        }
        let lost: String = "codes that may have lost leading zeros \(place(line))"
        guard let digits = zeros.digits else { return "\(lost); add them in the file)" }
        return "\(lost); \(option: "digits", "\(name)=\(digits)") adds them)"
    }

    /// Says that the first keys of a dataset have several lengths.
    var keyLengths: OptionText? {
        guard given == nil, !zeros.isLikely, let digits = zeros.digits else { return nil }
        let lengths: [Int] = column.lengths.forms.map(\.digits)
        guard let fewest = lengths.min(), let most = lengths.max(), fewest < most else { return nil }
        let range: String = "keys of \(fewest) to \(most) digits"
        return "\(range) (\(option: "digits", "\(name)=\(digits)") if leading zeros were lost)"
    }
}
