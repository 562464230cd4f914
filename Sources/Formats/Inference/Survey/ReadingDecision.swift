import Core
import Records
import Tabular

/// Decides from a survey how a file is read. What the file proves is applied, a few customs are assumed and reported,
/// and anything else that could be read in two ways is refused.
struct ReadingDecision {
    private let survey: Survey
    private let options: ReadingHints
    private(set) var assumptions: [OptionText] = []
    /// The file has the names of the fields, and each value as a Kho export writes it.
    private let isOwn: Bool

    init(_ survey: Survey, _ options: ReadingHints) {
        self.survey = survey
        self.options = options
        isOwn = survey.isOwn
    }

    mutating func reading() throws(FileRefusal) -> Reading {
        var reading = Reading(columns: [])
        reading.isJSON = survey.layout.isJSON
        reading.quotesNumbers = survey.hasIdleNumberQuotes
        reading.hasIdleQuotes = survey.quotesOrdinaryCells && !survey.hasEmptyCells
        reading.widthMin = survey.widthMin
        reading.totalLine = survey.totalLine
        reading.dropsApostrophes = survey.layout.dropsApostrophes(survey.names)
        reading.dropsEscapes = survey.layout.dropsEscapes
        reading.zone = options.zone ?? ReadingDefaults.zone
        reading.nulls = options.nulls.map { Array($0.utf8) }
        try checkTexts()
        reading.columns = try columns()
        reading.keepsNullTexts = reading.columns.contains { VersionColumn(heading: $0.name)?.fields != nil }
        sayForm()
        var decimals = DecimalDecision(survey, options, isOwn: isOwn)
        try decimals.decide(&reading.columns)
        assumptions += decimals.assumptions
        try decideDates(&reading.columns)
        try decideLists(&reading.columns)
        sayZone()
        sayDigits()
        sayApostrophes(reading.columns, areDropped: reading.dropsApostrophes)
        if survey.hiddenRows > 0 { assumptions.append("\(String(survey.hiddenRows)) hidden rows") }
        if survey.columns.contains(where: \.hasAbbreviation), survey.columns.contains(where: \.hasMissingValue),
            !options.nulls.contains("NA")
        {
            assumptions.append("NA as a text where texts belong (\(option: "null"))")
        }
        sayColumns(reading.columns)
        return reading
    }

    // MARK: Columns

    private func columns() throws(FileRefusal) -> [Reading.Column] {
        var columns: [Reading.Column] = []
        for (index, found) in survey.columns.enumerated() {
            var column = found.column
            column.digits = options.digits.value(column.name, survey.name(of: column.target)) ?? 0
            column.nulls = options.nulls(of: column.name, survey.name(of: column.target))
            column.takesCross = !found.hasOtherYes
            column.isDamaged = !LetterCheck(survey: survey).damage(in: found).isEmpty
            if column.target == .unknown, !survey.layout.isJSON { column.target = try unknown(found, index) }
            if column.target.isNamed, let other = columns.first(where: { $0.target == column.target }) {
                throw FileRefusal(
                    "the columns \"\(other.name)\" and \"\(column.name)\" are the same field", column: column.name,
                    remedy: remedy(forSecond: column, other))
            }
            columns.append(column)
        }
        guard columns.contains(where: { $0.target == .key }) || survey.rows == 0 else {
            throw FileRefusal("no record names the key \(survey.keyName)", remedy: "rename its member")
        }
        let named = options.columnNames.filter { name in
            !columns.contains { $0.name == name || survey.name(of: $0.target) == name }
        }
        guard let name = named.min() else { return columns }
        throw FileRefusal("an option is for the column \"\(name)\", which the file does not have")
    }

    /// A name leaves out every column that has it, and a second key begins a second list.
    private func remedy(forSecond column: Reading.Column, _ first: Reading.Column) -> OptionText {
        guard !survey.layout.isJSON, options.columns == nil, column.target == .key || column.name == first.name else {
            return "\(option: "ignore", column.name), or rename one of them"
        }
        let targets = survey.columns.map(\.column.target)
        let end = targets.indices.filter { targets[$0] == .key }.dropFirst().first ?? targets.count
        let names = targets.indices.map { index in
            index < end && !targets[..<index].contains(targets[index]) ? survey.name(of: targets[index]) : ""
        }
        let given: OptionText = """
            \(option: "columns", names.joined(separator: ",")) \(option: "header", String(survey.layout.headerLine))
            """
        return end < targets.count
            ? "move the second list below the first; \(options: [given]) reads only the first"
            : "rename one of them; \(options: [given]) reads only the first"
    }

    /// Leaves an unknown column out if it is empty or it counts the rows; anything else may be a field whose name is
    /// misspelt.
    private func unknown(_ column: ColumnSurvey, _ index: Int) throws(FileRefusal) -> Reading.Target {
        let name = column.column.name
        if column.firstLine == 0 { return .none }
        if column.numbersRows { return .none }
        guard !name.isEmpty else {
            throw FileRefusal(
                "column \(index + 1) has values and no name", line: column.firstLine,
                remedy: "give it a name in the header, or \(option: "columns")")
        }
        guard !survey.names.isAmbiguous(name) else {
            throw FileRefusal(
                "two fields of the dataset have this name", column: name,
                remedy: "name the one that is meant in the header")
        }
        if let several = survey.unknownColumns { throw several }
        throw FileRefusal(
            "the dataset has no field \"\(name)\"\(survey.hint(name))", column: name,
            remedy: survey.requiredFieldAdvice(unknown: [name]) ?? "\(option: "ignore", name) leaves the column out"
        ).lacking(field: name)
    }

    // MARK: What is said

    private mutating func sayForm() {
        if survey.layout.firstLine > 2, !survey.layout.isJSON, options.header == nil, options.columns == nil {
            assumptions.append("the header above line \(String(survey.layout.firstLine)) (\(option: "header"))")
        }
        switch survey.layout.separator {
        case ";": assumptions.append("semicolons")
        case "\t": assumptions.append("tabs")
        case "|": assumptions.append("bars")
        default: break
        }
        if let encoding = survey.layout.encoding, encoding != .utf8 { assumptions.append("\(encoding.rawValue)") }
    }

    private mutating func sayZone() {
        let moments = survey.columns.filter { $0.column.target.field?.kind == .timestamp }.map(\.moments)
        if options.zone == nil, moments.contains(where: { $0.lacksZone && !$0.isEmpty }) || survey.hasSheetTimes {
            assumptions.append("times at \(ReadingDefaults.text(zone: ReadingDefaults.zone)) (\(option: "zone"))")
        }
        if moments.contains(where: \.isRounded) { assumptions.append("times without what is below a millisecond") }
    }

    /// The first edition of a list says how long its codes are.
    private mutating func sayDigits() {
        guard survey.codeDigits.isNew, let key = survey.columns.first(where: { $0.column.target == .key }),
            let lengths = ZeroCheck(key, in: survey)?.keyLengths
        else { return }
        assumptions.append(lengths)
    }

    private mutating func sayApostrophes(_ columns: [Reading.Column], areDropped: Bool) {
        for (column, found) in zip(columns, survey.columns) where found.hasApostrophes && column.digits == 0 {
            guard column.target == .key || [.string, .list].contains(column.target.field?.kind) else { continue }
            if areDropped { return assumptions.append("without the apostrophe before digits and formulas") }
            guard found.hasPlainApostrophes || !survey.layout.dropsEscapes else { continue }
            let fewest = survey.texts(found).fewestDigits
            let value = "\(survey.name(of: column.target))=\(fewest == .max ? 1 : min(fewest, 18))"
            assumptions.append("the apostrophe as part of the text (\(option: "digits", value) removes it)")
        }
    }

    private mutating func sayColumns(_ columns: [Reading.Column]) {
        for (column, found) in zip(columns, survey.columns)
        where found.column.target == .unknown && column.target == .none && found.firstLine > 0 {
            assumptions.append(
                column.name.isEmpty
                    ? "without the column of row numbers" : "without column \(column.name) (\(option: "ignore"))")
        }
    }

    // MARK: Texts

    /// Refuses a file whose letters or digits were lost before it was saved.
    private func checkTexts() throws(FileRefusal) {
        try LetterCheck(survey: survey).check()
        for column in survey.columns {
            let name = column.column.name
            let texts = survey.texts(column)
            if texts.shortenedLine > 0 {
                throw FileRefusal(
                    "a spreadsheet has dropped digits of a number, as in 1.2E+11", column: name,
                    line: texts.shortenedLine,
                    remedy: "format the column as text in the file that it came from, and save it again")
            }
            let target = column.column.target
            let isCode = target == .key || target.field?.codeList != nil || survey.keyParts?.contains(target) == true
            if texts.fractionLine > 0, isCode {
                throw FileRefusal(
                    "a program has made numbers of the codes, as in 7687.0", column: name, line: texts.fractionLine,
                    remedy: "save the column as text in the program that it comes from")
            }
            try ZeroCheck(column, in: survey)?.check(shortLine: texts.shortLine)
        }
    }

    // MARK: Dates

    private mutating func decideDates(_ columns: inout [Reading.Column]) throws(FileRefusal) {
        var open: [Int] = []
        var settled: Set<DateOrder> = []
        for index in columns.indices {
            guard let field = columns[index].target.field, [.date, .timestamp].contains(field.kind) else { continue }
            if let given = options.dates.value(columns[index].name, field.name) {
                columns[index].dates = given
                columns[index].hasShortYears = true
                settled.insert(given)
                continue
            }
            let moments = survey.columns[index].moments
            columns[index].dates = moments.shortYearOrder
            columns[index].hasShortYears = !moments.hasUnclearYears
            switch moments.finding {
            case .any: break
            case let .settled(order):
                columns[index].dates = order
                settled.insert(order)
                if let line = survey.columns[index].swappedLine { throw swapped(index, line) }
            case .ambiguous: open.append(index)
            case let .contradiction(day, month):
                let (dmy, mdy) = dateOptions(index)
                throw FileRefusal(
                    "line \(day) has the day first, and line \(month) the month", column: columns[index].name,
                    line: max(day, month),
                    remedy: "correct one of them, or \(option: "dates", dmy) or \(option: "dates", mdy)")
            }
        }
        for index in open {
            let moments = survey.columns[index].moments
            if settled.count == 1, let order = settled.first, order != .ymd {
                columns[index].dates = order
                guard order == .mdy, options.dates.all == nil else { continue }
                let (name, line) = (survey.name(of: columns[index].target), String(moments.ambiguousLine))
                assumptions.append(
                    "the date order of other columns for \(name) in line \(line) (or \(option: "dates", name + "=dmy"))"
                )
            } else if moments.looksDayFirst {
                columns[index].dates = .dmy
            } else {
                let (dmy, mdy) = dateOptions(index)
                throw FileRefusal(
                    "the day or the month may stand first", column: columns[index].name, line: moments.ambiguousLine,
                    remedy: "\(option: "dates", dmy) if the day does, \(option: "dates", mdy) if the month does")
            }
        }
        let orders = Set(
            columns.indices.filter { survey.columns[$0].moments.finding != .any }.map { columns[$0].dates })
        guard options.dates.all == nil else { return }
        if orders.contains(.dmy) { assumptions.append("day before month (\(option: "dates"))") }
        if orders.contains(.mdy) { assumptions.append("month before day (\(option: "dates"))") }
    }

    /// The two values of the option for a column's dates. They name the column if the option would change others too.
    private func dateOptions(_ index: Int) -> (dmy: String, mdy: String) {
        let column = survey.optionPrefix(index) { $0.moments.finding != .any || $0.moments.shortYearLine > 0 }
        return (column + "dmy", column + "mdy")
    }

    /// An American spreadsheet reads 03/04 as 4 March, shows 3/4, and leaves 25/12 as the text that a user typed.
    private func swapped(_ index: Int, _ line: Int) -> FileRefusal {
        let (dmy, mdy) = dateOptions(index)
        return FileRefusal(
            "a spreadsheet may have swapped day and month of some dates, and left others as texts",
            column: survey.columns[index].column.name, line: line,
            remedy: """
                compare this line with the list that it comes from; \(option: "dates", dmy) or \(option: "dates", mdy) if it is right
                """)
    }

    // MARK: Lists

    /// The value of the option for a column's lists. It names the column if the file has other lists.
    private func listOption(_ index: Int, _ sign: ListSign) -> String {
        let column = survey.optionPrefix(index) { $0.column.target.field?.kind == .list }
        return column.isEmpty ? "'\(sign.rawValue)'" : "\(column)\(sign)"
    }

    /// An export writes the line ends within an element as they are in CSV, and as JSON elsewhere.
    private mutating func decideLines(_ column: inout Reading.Column, at index: Int, isGiven: Bool) {
        let mayBeExport = survey.layout.separator != nil && survey.layout.hasExactNames(survey.names)
        column.splitsLines = isGiven || !mayBeExport
        let assumption: OptionText =
            column.splitsLines
            ? "each line of a list as an element"
            : "line breaks as part of a list's elements (\(option: "lists", listOption(index, .bar)) splits there)"
        if !assumptions.contains(assumption) { assumptions.append(assumption) }
    }

    private mutating func decideLists(_ columns: inout [Reading.Column]) throws(FileRefusal) {
        for index in columns.indices {
            guard let field = columns[index].target.field, field.kind == .list else { continue }
            let found = survey.columns[index]
            if [found.column.name, field.name].contains(where: { options.digits.columns[$0] != nil }),
                !found.hasApostrophes
            {
                columns[index].listDigits = columns[index].digits
            }
            let given = options.lists.value(columns[index].name, field.name)
            if found.hasLines { decideLines(&columns[index], at: index, isGiven: given != nil) }
            if let given {
                columns[index].lists = given
            } else if found.commaLine > 0, !found.hasBars, !isOwn {
                throw FileRefusal(
                    "the commas or semicolons may separate the list's elements or be part of them; Kho separates them by |",
                    column: columns[index].name,
                    line: found.commaLine,
                    remedy: """
                        \(option: "lists", listOption(index, .comma)) or \
                        \(option: "lists", listOption(index, .semicolon)) if they separate, \
                        \(option: "lists", listOption(index, .bar)) if not
                        """)
            }
        }
    }
}

extension Survey {
    /// `COLUMN=` for a recommended option, or nothing if the option for all columns affects no other one.
    func optionPrefix(_ index: Int, affects: (ColumnSurvey) -> Bool) -> String {
        columns.indices.contains { $0 != index && affects(columns[$0]) }
            ? name(of: columns[index].column.target) + "=" : ""
    }
}
