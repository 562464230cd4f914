import Records
import Tabular

/// The kind of field for a column, and the options with which an import reads it. Any doubt makes it a text, which
/// keeps every value as it is written.
struct KindChoice {
    private(set) var kind = ValueKind.string
    private(set) var scale: UInt8 = 0
    /// The options that the caller gave, and those that the kind needs.
    private(set) var decimal: DecimalSign?
    private(set) var dates: DateOrder?
    private(set) var lists: ListSign?
    private(set) var nulls: [String] = []
    /// A text that needs `--dates` for its column, to take the dates of a workbook.
    private(set) var takesDates = false
    /// The length of the codes, if some have leading zeros and others are shorter.
    private(set) var lostZerosDigits: Int?
    /// What a person should check.
    private(set) var remarks: [DatasetProposal.Remark] = []

    private let column: ColumnProfile
    private let name: String
    private let isGivenNumber: Bool

    /// - Parameter isText: an import has rejected values of another kind.
    init(
        _ column: ColumnProfile, _ title: ColumnTitle, name: String, _ options: ReadingHints, isKey: Bool, isText: Bool
    ) {
        self.column = column
        self.name = name
        isGivenNumber = options.decimal.columns[name] != nil
        decimal = options.decimal.value(name)
        dates = options.dates.value(name)
        lists = options.lists.value(name)
        let isCode =
            title.isCode || title.isTelephone || options.digits.columns[name] != nil
            || title.isPlace && column.numbers.digitCells == column.values
        if isKey {
            if options.digits.value(name) == nil { remarkOnZeros(isTelephone: title.isTelephone) }
            return
        }
        if column.values == 0 {
            remark("The column has no values.")
        } else if column.typed > 0 {
            chooseTyped(isCode: isCode)
        } else if isText {
            remark("Text, because an import would reject some values otherwise.")
        } else {
            choose(isCode: isCode, isGivenList: options.lists.columns[name] != nil)
        }
        if options.digits.value(name) == nil {
            if kind == .string, isCode || column.numbers.hasLeadingZeros {
                remarkOnZeros(isTelephone: title.isTelephone)
            }
            if kind == .int64 { remarkOnCodes() }
        }
        guard kind != .string, !column.placeholders.isEmpty else { return }
        nulls = column.placeholders
        remark("--null reads these words as no value in this column.", nulls)
    }

    private mutating func choose(isCode: Bool, isGivenList: Bool) {
        let (values, numbers) = (column.values, column.numbers)
        let hasGaps = column.hasNullWords || !column.placeholders.isEmpty
        if isGivenList || column.lists.count == values && column.lists.sign != nil && !hasGaps {
            kind = .list
            if !isGivenList { lists = column.lists.sign }
            remark("A list, because the cells have several values.")
        } else if isCode {
            return
        } else if numbers.count == values {
            guard !column.hasLongCodes, numbers.strings == 0 || numbers.hasSigns else {
                return remark("Text, because the digits may be codes.")
            }
            chooseNumber()
        } else if column.dates == values || column.times == values {
            chooseMoment()
        } else if column.yeses + column.noes == values, column.hasPlainTruths || column.yeses * column.noes > 0 {
            kind = .bool
        } else if numbers.digitCells == values {
            remark("Text, because a number would lose zeros or digits.")
        } else if max(numbers.count, column.dates + column.times) * 2 >= values {
            remark("Text, because the values are not all of one kind.", column.oddSample.map { [$0] })
        }
    }

    /// A text field rejects some of the cells, so the commonest kind rejects the fewest.
    private mutating func chooseTyped(isCode: Bool) {
        let moments = column.dates + column.times
        let counts = [column.numbers.count, moments, column.yeses + column.noes, column.values - column.typed]
        if column.lists.arrays > 0 { return kind = .list }
        // A few dates among other values are rather what a spreadsheet has made of `1/2`.
        let hasYears = column.numbers.digitsMin == 4 && column.numbers.digitsMax == 4
        if column.dateCells == column.typed, moments < column.values,
            moments * 2 >= column.values || hasYears && moments + column.numbers.digitCells == column.values
        {
            takesDates = true
            return remark("Text, because not all values are whole dates. --dates stores date cells as YYYY-MM-DD.")
        }
        switch counts.max().flatMap(counts.firstIndex) {
        case 0:
            // A number would hide that codes are damaged. The importer names such cells of a text.
            let numbers = column.numbers
            let hasTextCodes = numbers.hasLeadingZeros || numbers.digitCells > numbers.count
            if hasTextCodes || numbers.hasRounded && (isCode || column.hasLongCodes) {
                return remark("Text, because the digits may be codes.")
            }
            chooseNumber()
        case 1: chooseMoment()
        case 2: kind = .bool
        default: break
        }
    }

    private mutating func chooseNumber() {
        let (numbers, evidence) = (column.numbers, column.numbers.evidence)
        var sign = decimal
        switch evidence.finding {
        case _ where sign != nil: break
        case .any: sign = .point
        // 500.000 beside 2.5 may be thousands that another hand typed.
        case let .settled(found) where evidence.zeroLine > 0 && evidence.ambiguousSign != found.other:
            if numbers.places(found) == 3...3 && !evidence.areWholeThousands { sign = found }
        case let .settled(found): sign = found
        case .ambiguous where evidence.areWholeThousands:
            sign = evidence.ambiguousSign?.other
            if sign != nil { remark("Read as thousands. If these are fractions, change --decimal and the kind.") }
        case .ambiguous, .contradiction: break
        }
        if sign == .comma, numbers.hasQuotedPoint, numbers.places(.comma) != nil { sign = nil }
        guard let sign else {
            if column.typed > 0 { return kind = .double }
            return remark(
                "Text, because the decimal separator is unclear. For a number, infer again with "
                    + "--decimal \(name)=comma or --decimal \(name)=point.")
        }
        if numbers.mayBeSections(sign), column.typed == 0, !isGivenNumber {
            return remark(
                "Text, because a number would lose the last zero, as of section 1.10. For a number, infer again with "
                    + "--decimal \(name)=\(sign.rawValue).")
        }
        if sign == .comma || evidence.ambiguousLine > 0 { decimal = sign }
        kind = numbers.needsDouble ? .double : .int64
        guard let places = numbers.places(sign), kind == .int64 else { return }
        kind = places.count == 1 && places.upperBound <= 4 && places.upperBound > 1 ? .decimal : .double
        if kind == .decimal { scale = UInt8(places.upperBound) }
    }

    private mutating func chooseMoment() {
        var isClear = !column.hasShortYears
        switch column.moments.finding {
        case _ where dates != nil: isClear = true
        case .any, .settled: break
        case .ambiguous where isClear && column.moments.looksDayFirst:
            dates = .dmy
            remark("Read with the day first. If the month is first, change --dates.")
        case .ambiguous, .contradiction: isClear = false
        }
        guard isClear || column.typed > 0 else {
            return remark(
                "Text, because the dates can be read in two ways. For a date, infer again with "
                    + "--dates \(name)=dmy or --dates \(name)=mdy.")
        }
        kind = column.times > 0 ? .timestamp : .date
    }

    private mutating func remarkOnZeros(isTelephone: Bool) {
        let numbers = column.numbers
        guard numbers.digitCells == column.values, column.values > 0, !column.countsRows,
            isTelephone ? numbers.digitsMin == 9 && numbers.digitsMax <= 10 : numbers.digitsMin < numbers.digitsMax
        else { return }
        let digits = isTelephone ? 10 : numbers.digitsMax
        remark("Leading zeros may have been lost. To add them, import with --digits \(name)=\(digits).")
        if numbers.hasLeadingZeros { lostZerosDigits = digits }
    }

    /// Adds a remark for whole numbers of nearly one length that are seldom round, and no years.
    private mutating func remarkOnCodes() {
        let numbers = column.numbers
        guard numbers.digitCells == column.values, numbers.digitsMax - numbers.digitsMin <= 1,
            numbers.digitsMax >= (numbers.digitsMin < numbers.digitsMax ? 4 : 5), numbers.roundCells * 2 < column.values
        else { return }
        let digits = numbers.digitsMax
        remark(
            "If these are codes, they may have lost leading zeros. Then infer again with --digits \(name)=\(digits).")
    }

    private mutating func remark(_ text: String, _ samples: [String]? = nil) {
        remarks.append(.init(text: text, samples: samples ?? column.samples))
    }
}
