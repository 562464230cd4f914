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
    /// What a person should check.
    private(set) var remarks: [DatasetProposal.Remark] = []

    static let rejectedRemark: String = "Text, because an import would reject some values otherwise."
    static let roundedRemark: String = "A timestamp drops what is below a millisecond."
    static let zoneRemark: String =
        "Read as times of Vietnam. If they are UTC, as those of SQLite are, import with --zone Z."

    private let column: ColumnProfile
    private let name: String
    private let title: ColumnTitle
    private let isGivenNumber: Bool

    /// - Parameter isText: an import has rejected values of another kind.
    init(
        _ column: ColumnProfile, _ title: ColumnTitle, name: String, _ options: ReadingHints, isKey: Bool, isText: Bool
    ) {
        self.column = column
        self.name = name
        self.title = title
        isGivenNumber = options.decimal.columns[name] != nil
        decimal = options.decimal.value(name)
        dates = options.dates.value(name)
        lists = options.lists.value(name)
        let isCode =
            title.isCode || title.isTelephone || title.scheme != nil && column.numbers.digitsMax >= 8
            || options.digits.columns[name] != nil
            || title.isPlace && column.numbers.digitCells == column.values
        if isKey {
            if options.digits.value(name) == nil { remarkOnZeros() }
            return
        }
        if column.values == 0 {
            remark("The column has no values.")
        } else if column.typed > 0 {
            chooseTyped(isCode: isCode)
        } else if isText {
            remark(Self.rejectedRemark)
        } else {
            choose(isCode: isCode, isGivenList: options.lists.columns[name] != nil)
        }
        if options.digits.value(name) == nil {
            if kind == .string, isCode || column.numbers.hasLeadingZeros || column.hasLongCodes { remarkOnZeros() }
            if kind == .int64 { remarkOnCodes() }
        }
        if kind == .timestamp, column.moments.isRounded { remark(Self.roundedRemark) }
        if kind == .timestamp, column.moments.lacksZone, column.typed == 0, options.zone == nil {
            remark(Self.zoneRemark, [])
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
        } else if column.binaries == values {
            kind = .bytes
        } else if column.distantDates * 2 >= values {
            remark("Text, because the digits may be codes.")
        } else if numbers.count == values {
            guard !column.hasLongCodes, !numbers.hasCapitalExponent || numbers.hasSigns else {
                return remark("Text, because the digits may be codes.")
            }
            chooseNumber()
        } else if column.dates == values || column.times == values {
            chooseMoment()
        } else if column.yeses + column.noes == values, column.hasPlainTruths || column.yeses * column.noes > 0 {
            if !column.hasUnpairedLetters { kind = .bool }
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
            guard let other = sign?.other.rawValue else { break }
            remark("Read as thousands. If these are fractions, infer again with --decimal \(name)=\(other).")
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
        if !isGivenNumber, !title.isQuantity {
            if column.typed == 0, evidence.letterLine > 0 || numbers.shapes.lookLikeCodes(among: numbers.count, title) {
                return remark(
                    "Text, because the values may be codes, or lists of them. For a number, infer again with "
                        + "--decimal \(name)=\(sign.rawValue).")
            }
            if sign == .comma, numbers.places(.comma) != nil, numbers.shapes.mayBeLists {
                remark("Read as fractions. If the commas separate codes, infer again with --lists \(name)=comma.")
            }
        }
        if sign == .comma || evidence.ambiguousLine > 0 { decimal = sign }
        kind = numbers.needsDouble ? .double : .int64
        guard let places = numbers.places(sign), kind == .int64 else { return }
        kind = places.count == 1 && places.upperBound <= 4 && places.upperBound > 1 ? .decimal : .double
        if kind == .decimal { scale = UInt8(places.upperBound) }
    }

    private mutating func chooseMoment() {
        var isClear = !column.moments.hasUnclearYears
        switch column.moments.finding {
        case _ where dates != nil: isClear = true
        case .any, .settled: break
        case .ambiguous where isClear && column.moments.looksDayFirst:
            dates = .dmy
            remark("Read with the day first. If the month is first, infer again with --dates \(name)=mdy.")
        case .ambiguous, .contradiction: isClear = false
        }
        guard isClear || column.typed > 0 else {
            return remark(
                "Text, because the dates can be read in two ways. For a date, infer again with "
                    + "--dates \(name)=dmy or --dates \(name)=mdy.")
        }
        kind = column.times > 0 ? .timestamp : .date
    }

    private mutating func remarkOnZeros() {
        let zeros = LostZeros(column.numbers.lengths, named: title.scheme)
        guard zeros.line != nil, column.numbers.digitCells == column.values, !column.countsRows else { return }
        guard let digits = zeros.digits else {
            guard zeros.isLikely || column.numbers.digitsMin > 1 else { return }
            return remark("Leading zeros may have been lost. The codes have several lengths, so add them in the file.")
        }
        remark(
            "If the codes have \(digits) digits, leading zeros were lost. Then import with --digits \(name)=\(digits).")
    }

    /// Adds a remark for whole numbers of nearly one length that are seldom round, and no years.
    private mutating func remarkOnCodes() {
        let numbers = column.numbers
        guard numbers.digitCells == column.values, numbers.digitsMax - numbers.digitsMin <= 1,
            numbers.digitsMax >= (numbers.digitsMin < numbers.digitsMax ? 4 : 5), numbers.roundCells * 2 < column.values
        else { return }
        let digits = LostZeros(numbers.lengths, named: nil).digits ?? numbers.digitsMax
        remark(
            "If these are codes, they may have lost leading zeros. Then infer again with --digits \(name)=\(digits).")
    }

    private mutating func remark(_ text: String, _ samples: [String]? = nil) {
        remarks.append(.init(text: text, samples: samples ?? column.samples))
    }
}
