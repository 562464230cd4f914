import Core
import Records
import Tabular

/// What the cells of a column could be, in a state whose size does not depend on their number.
struct ColumnProfile {
    /// Cells with a value. Words for no value are not counted.
    private(set) var values = 0
    /// The cells among `values` that only a field of their own kind takes, such as the dates of a workbook.
    private(set) var typed = 0
    /// The workbook dates among `typed`.
    private(set) var dateCells = 0
    /// Objects of JSON, and lists with other elements than texts.
    private var nested = 0
    /// Times of a workbook that have no day.
    private var timesOfDay = 0
    /// Texts that are neither numbers nor dates, or were not tested for that.
    private var plainTexts = 0
    private(set) var bytesMax = 0
    /// The first values, and the first one that is neither a number nor a date.
    private(set) var samples: [String] = []
    private(set) var oddSample: String?
    /// Values from the whole column, by which persons are recognised. They are never shown.
    private(set) var spread: ValueSample = ValueSample()
    /// Whether the column has `NA` and the like, which an import reads as null outside texts.
    private(set) var hasNullWords = false
    /// Other words for no value, as they are written.
    private(set) var placeholders: [String] = []

    private(set) var numbers = NumberProfile()
    private(set) var dates = 0
    /// The cells among `dates` that are more likely codes, such as `5610-10-11`.
    private(set) var distantDates: Int = 0
    private(set) var times = 0
    private(set) var moments = MomentEvidence()
    private(set) var (yeses, noes) = (0, 0)
    /// Some truth value is `true`, `false` or a cross, which can hardly be anything else.
    private(set) var hasPlainTruths = false
    /// The truth values of one letter, with a bit for each letter of the alphabet.
    private var truthLetters: UInt32 = 0
    /// Cells with bytes as PostgreSQL writes them.
    private(set) var binaries: Int = 0
    private(set) var lists = ListProfile()
    /// Cells that have a digit and no blank.
    private(set) var codes = 0
    /// The values are 1, 2, 3 and so on, or 0, 1, 2.
    var countsRows: Bool { counter.isCounting }
    var nearlyCountsRows: Bool { counter.nearlyCounts }
    private var counter: RowCounter = RowCounter()

    private static let plainTextsMin = 64
    private static let sampledValuesMax = 1_000
    private static let samplesMax = 3
    private static let placeholdersMax = 8
    private static let placeholderWords: Set = [
        "dang cap nhat", "chua cap nhat", "chua co", "chua ro", "khong ro", "khong co", "chua xac dinh",
        "khong xac dinh", "chua co so lieu", "khong co so lieu", "n a", "unknown",
    ]

    /// No field takes its values, so an import of it would reject the records.
    var hasNoKind: Bool { nested > 0 || timesOfDay * 2 > values }

    /// Whether letters for yes and no are of different pairs, as `T` beside `N`, and so abbreviate something else.
    var hasUnpairedLetters: Bool {
        ["tf", "yn", "x"].count { $0.utf8.contains { truthLetters & 1 << ($0 & 31) != 0 } } > 1
    }

    mutating func add(_ kind: FileCell.Kind, _ cell: UnsafeRawBufferPointer, line: Int) {
        let text = cell.trimmed
        guard kind != .missing, kind != .null, kind != .error, !text.isEmpty, !Words.isWithheld(text) else { return }
        bytesMax = max(bytesMax, cell.count)
        if kind == .text || kind == .quoted || kind == .string {
            if kind == .text, Words.isNull(text) || Words.isError(text) { return }
            if Words.isNull(text) || Words.isNullOutsideTexts(text) { return hasNullWords = true }
            if isPlaceholder(text) { return }
        }
        values += 1
        counter.add(text)
        var shown = text
        switch kind {
        case .other: nested += 1
        case .list:
            typed += 1
            if !lists.add(json: text) { nested += 1 }
        case .bool:
            typed += 1
            addTruth(text)
        case .date:
            typed += 1
            if addMoment(text, line: line) { dateCells += 1 } else { timesOfDay += 1 }
        case .roundedNumber:
            typed += 1
            numbers.add(certain: text, isRounded: true)
        case .formattedNumber:
            let cell = FormattedNumber(text)
            shown = cell.shown ?? cell.number
            if cell.shown == nil { typed += 1 }
            // `2.3 ha` is an amount, and is shown with fewer places than it has.
            let amount = shown.last?.decimalDigit == nil ? shown.prefix { $0 != 0x20 } : shown[...]
            if cell.shown == nil || NumberProfile.isAmount(UnsafeRawBufferPointer(rebasing: amount)) {
                numbers.add(certain: cell.number)
            }
        case .number:
            if NumberProfile.isAmount(text) { numbers.add(certain: text) }
            lists.add(text)
        default: add(text: text, kind, line: line)
        }
        if !shown.contains(0x20), shown.contains(where: { $0.decimalDigit != nil }) { codes += 1 }
        numbers.measure(shown)
        spread.add(shown)
        // A column of yes and no never has enough of them.
        if samples.count < Self.samplesMax, values <= Self.sampledValuesMax, case let sample = Self.sample(shown),
            !samples.contains(sample)
        {
            samples.append(sample)
        }
    }

    private mutating func add(text: UnsafeRawBufferPointer, _ kind: FileCell.Kind, line: Int) {
        if yeses + noes == values - 1, text[0].decimalDigit == nil { addTruth(text) }
        if binaries == values - 1, BytesText.isCertain(text) { binaries += 1 }
        // This many plain texts have ruled out numbers and dates.
        guard typed > 0 || plainTexts < Self.plainTextsMin || plainTexts * 2 <= values else {
            plainTexts += 1
            return lists.add(text)
        }
        if numbers.add(text, kind, line: line) { return lists.add(text, isNumber: true) }
        if addMoment(text, line: line) { return }
        plainTexts += 1
        lists.add(text)
        if oddSample == nil { oddSample = Self.sample(text) }
    }

    private mutating func addTruth(_ text: UnsafeRawBufferPointer) {
        guard let truth = Words.isCross(text) ? true : Words.truth(text) else { return }
        if text.count == 1, text[0] > 0x40 { truthLetters |= 1 << (text[0] & 31) }
        if truth { yeses += 1 } else { noes += 1 }
        if Words.isCross(text) || text.count >= 4 && text[text.count - 1] | 0x20 == UInt8(ascii: "e") {
            hasPlainTruths = true
        }
    }

    /// Adds a date or a time. Eight digits alone do not count as a date.
    private mutating func addMoment(_ text: UnsafeRawBufferPointer, line: Int) -> Bool {
        guard text.contains(where: { $0.decimalDigit == nil }), let moment = MomentText(text),
            moment.day.date(.dmy, shortYears: true) != nil || moment.day.date(.mdy, shortYears: true) != nil
        else { return false }
        // Databases write 2999 or 9999 for no end.
        if moment.day.year > 2_200, moment.day.year % 1_000 != 999, moment.time == nil { distantDates += 1 }
        if moment.time == nil { dates += 1 } else { times += 1 }
        moments.add(text, moment.time == nil ? .date : .timestamp, line: line)
        return true
    }

    private mutating func isPlaceholder(_ text: UnsafeRawBufferPointer) -> Bool {
        if placeholders.contains(where: { $0.utf8.elementsEqual(text) }) { return true }
        // Folding is slow, and a column with a text is no column of numbers or dates anyway.
        let isGap = Words.isGap(text, in: .date)
        guard oddSample == nil, text.count <= 32,
            isGap || text[0].decimalDigit == nil && text.last?.decimalDigit == nil,
            placeholders.count < Self.placeholdersMax, let word = String(validating: text, as: UTF8.self),
            isGap || Self.placeholderWords.contains(word.plainTitle) || [".", "....", "--", "?"].contains(word),
            word.showingHidden == word
        else { return false }
        placeholders.append(word)
        return true
    }

    private static func sample(_ text: UnsafeRawBufferPointer) -> String {
        let whole = String(decoding: text.prefix(200), as: UTF8.self)
        return whole.count > 40 ? whole.prefix(40) + "…" : whole
    }
}
