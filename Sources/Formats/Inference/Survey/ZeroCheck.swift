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
        given = survey.options.digits.value(column.column.name, name)
    }

    /// Refuses codes that are shorter than the stored ones, unless they are official numbers of another valid length.
    func check(shortLine: Int) throws(FileRefusal) {
        let (title, length): (String, Int) = (column.column.name, column.codeDigits)
        guard given == nil, !isOfficial || !zeros.areValid(below: length) else { return }
        let isSafe: Bool = isOfficial ? zeros.digits == length : zeros.completeLine(below: length) == nil
        throw FileRefusal(
            "the codes have \(length) digits, and this one has fewer: a spreadsheet may have dropped zeros in front",
            column: title, line: isOfficial ? zeros.line ?? shortLine : shortLine,
            remedy: isSafe
                ? "\(option: "digits", "\(title)=\(length)") adds the missing zeros"
                : "add the missing zeros in the file; \(option: "digits", "\(title)=1") if none is missing")
    }

    /// Zeros that are probably lost, or that the user's option adds to complete codes.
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
