import Records
import Tabular

/// Decides the decimal separator of each column of numbers. Real lists mix signs by column, so another column only
/// confirms a reading that is plausible for the column itself.
struct DecimalDecision {
    private let survey: Survey
    private let options: ReadingHints
    private let isOwn: Bool
    private(set) var assumptions: [OptionText] = []

    init(_ survey: Survey, _ options: ReadingHints, isOwn: Bool) {
        self.survey = survey
        self.options = options
        self.isOwn = isOwn
    }

    mutating func decide(_ columns: inout [Reading.Column]) throws(FileRefusal) {
        var open: [(index: Int, field: FieldDefinition)] = []
        var settled: Set<DecimalSign> = []
        for index in columns.indices {
            guard let field = columns[index].target.field, [.int64, .double, .decimal].contains(field.kind) else {
                continue
            }
            if let given = options.decimal.value(columns[index].name, field.name) {
                columns[index].decimal = given
                continue
            }
            let numbers = numbers(index)
            switch numbers.finding {
            case .any:
                if let provenSign, !survey.columns[index].quotedNumbers.isEmpty { columns[index].decimal = provenSign }
            case let .settled(sign):
                // 500.000 beside 2.5, in a field that has no third place.
                if !field.takesThreePlaces, numbers.hasOtherPlaces, numbers.zeroLine > 0,
                    numbers.ambiguousSign != sign.other
                {
                    throw ambiguous(index, field, sign, line: numbers.zeroLine)
                }
                columns[index].decimal = sign
                settled.insert(sign)
            case .ambiguous: open.append((index, field))
            case let .contradiction(point, comma):
                let (first, second) = (optionPrefix(index) + "point", optionPrefix(index) + "comma")
                throw FileRefusal(
                    "line \(point) has a decimal point, and line \(comma) a decimal comma", column: columns[index].name,
                    line: max(point, comma),
                    remedy: "correct one of them, or \(option: "decimal", first) or \(option: "decimal", second)")
            }
        }
        for (index, field) in open {
            let numbers = numbers(index)
            let others = settled.count == 1 ? settled.first : nil
            guard let sign = decimal(numbers, field, others: others) else {
                throw ambiguous(index, field, numbers.ambiguousSign ?? .point, line: numbers.ambiguousLine)
            }
            columns[index].decimal = sign
            if sign == others { sayTaken(sign, numbers, field) }
        }
        if columns.contains(where: { $0.decimal == .comma }), options.decimal.all == nil { say("decimal comma") }
    }

    /// A Kho export that nothing else proves has quotation marks around a fraction that could be thousands.
    private var provenSign: DecimalSign? {
        let hasQuoted = survey.columns.contains { !$0.quotedNumbers.isEmpty }
        return hasQuoted && !survey.hasIdleNumberQuotes ? survey.ownSign : nil
    }

    private func numbers(_ index: Int) -> NumberEvidence {
        let column = survey.columns[index]
        var numbers = column.numbers
        if survey.hasIdleNumberQuotes { numbers.add(column.quotedNumbers) }
        return numbers
    }

    /// The sign of a column in which each number could be read in both ways; nil if it would be a guess.
    ///
    /// - Parameter others: the decimal sign of the columns that prove one.
    private mutating func decimal(
        _ numbers: NumberEvidence, _ field: FieldDefinition, others: DecimalSign?
    ) -> DecimalSign? {
        if numbers.isOwn(survey.ownSign), isOwn || provenSign != nil { return survey.ownSign }
        guard let sign = numbers.ambiguousSign else { return field.takesThreePlaces ? others : nil }
        let separator = survey.layout.separator
        guard field.takesThreePlaces else {
            if others == sign.other { return others }
            let isUsual = sign == .point || field.kind == .int64 || separator != ";"
            guard others == nil, separator != ",", numbers.looksGrouped, isUsual else { return nil }
            return thousands(sign)
        }
        let hasAllPlaces = numbers.looksFractional(field)
        // Neither a program that writes all places nor one that drops zeros writes 950 and 1.250.
        let looksGrouped = numbers.looksGrouped && numbers.zeroLine > 0
        if others ?? provenSign == sign {
            guard hasAllPlaces || !looksGrouped && !numbers.areWholeThousands else { return nil }
            if sign == .point, others == nil, !numbers.isOwn(.point) { say("decimal point (\(option: "decimal"))") }
            return sign
        }
        if let others {
            // Groups in another column do not say that the file has no fractions with their sign.
            let hasFractions = survey.columns.indices.contains { self.numbers($0).hasOtherPlaces }
            let isUsual = sign == .point || separator != ";"
            return (hasFractions || looksGrouped) && isUsual ? others : nil
        }
        if survey.layout.isJSON { return sign == .point && hasAllPlaces ? .point : nil }
        if separator != "," { return sign == .point && looksGrouped ? thousands(sign) : nil }
        guard hasAllPlaces else { return nil }
        say("decimal \(sign.rawValue) (\(option: "decimal"))")
        return sign
    }

    /// Reports that other columns have decided between two readings that both fit the field.
    private mutating func sayTaken(_ sign: DecimalSign, _ numbers: NumberEvidence, _ field: FieldDefinition) {
        let mayBeExport = numbers.isOwn(survey.ownSign) && (survey.layout.isJSON || survey.hasOwnValues)
        // Nothing else could be meant by "decimal comma", which is said anyway.
        guard field.takesThreePlaces, !mayBeExport, sign == .point || numbers.ambiguousSign != .comma else { return }
        let other: OptionText = "\(option: "decimal", "\(field.name)=\(sign.other.rawValue)")"
        let line = String(numbers.ambiguousLine)
        say("the decimal \(sign.rawValue) of other columns for \(field.name) in line \(line) (or \(options: [other]))")
    }

    /// Assumes that the sign groups thousands, and returns the decimal separator.
    private mutating func thousands(_ sign: DecimalSign) -> DecimalSign {
        say("\(sign == .point ? "points" : "commas") between thousands (\(option: "decimal"))")
        return sign.other
    }

    private mutating func say(_ assumption: OptionText) {
        if !assumptions.contains(assumption) { assumptions.append(assumption) }
    }

    private func optionPrefix(_ index: Int) -> String {
        survey.optionPrefix(index) { $0.numbers.finding != .any || $0.quotedNumbers.finding != .any }
    }

    private func ambiguous(_ index: Int, _ field: FieldDefinition, _ sign: DecimalSign, line: Int) -> FileRefusal {
        let column = optionPrefix(index)
        return FileRefusal(
            "the \(sign.rawValue) before three digits may group thousands or begin a fraction",
            column: survey.columns[index].column.name, line: line,
            remedy: """
                \(option: "decimal", column + sign.other.rawValue), if 1\(sign.text)250 is more than a thousand; \
                \(option: "decimal", column + sign.rawValue), if it is a little more than one
                """)
    }
}

extension FieldDefinition {
    var takesThreePlaces: Bool { kind == .double || kind == .decimal && scale >= 3 }
}
