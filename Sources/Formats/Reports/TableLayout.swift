import Localization

/// How wide the columns of a section are on paper, in characters.
struct TableLayout {
    /// What fits across A4 within its margins.
    static let portraitCharacters = 100, landscapeCharacters = 150
    /// A longer text is broken into lines.
    private static let textCharacters = 40
    /// A longer word is broken too.
    static let wordCharacters = 24
    private static let paddingCharacters = 2, barCharacters = 12

    /// The widths with which few cells have a second line.
    private(set) var widths: [Int] = []
    /// The widths with which no word is divided.
    private var narrowest: [Int] = []
    private let bars: Int

    init(_ section: ReportSection, _ localization: Localization) {
        bars = section.columns.count(where: \.hasBars) * Self.barCharacters
        narrowest = section.columns.map { Self.longestWord(of: $0.title(in: localization)) }
        // A name has about two lines.
        widths = section.columns.map { min($0.title(in: localization).unicodeScalars.count / 2 + 2, 16) }
        for row in section.groups.flatMap(\.rows) + [section.total ?? []] {
            for (index, cell) in zip(widths.indices, row) {
                let text = cell.text(in: localization)
                let length = text.unicodeScalars.count
                widths[index] = max(widths[index], min(length, Self.textCharacters))
                narrowest[index] = max(narrowest[index], cell.isFigure ? length : Self.longestWord(of: text))
            }
        }
        narrowest = narrowest.map { min($0, Self.wordCharacters) + Self.paddingCharacters }
        widths = zip(widths, narrowest).map { max($0 + Self.paddingCharacters, $1) }
    }

    /// Whether the table needs A4 in landscape. Texts may take a few more lines to avoid that.
    var isWide: Bool {
        let (least, most) = (narrowest.reduce(bars, +), widths.reduce(bars, +))
        return (least + most) / 2 > Self.portraitCharacters
    }

    /// Whether even landscape has no space for whole words.
    var isCrowded: Bool { narrowest.reduce(bars, +) > Self.landscapeCharacters }

    /// Widths that fill the page, as far as no word is divided.
    var pageWidths: [Int] {
        let page = isWide ? Self.landscapeCharacters : Self.portraitCharacters
        let (least, most) = (narrowest.reduce(0, +), widths.reduce(0, +))
        guard most > page else { return widths.map { $0 * max(most, page - 10) / most } }
        guard least < page else { return narrowest }
        return zip(narrowest, widths).map { $0 + ($1 - $0) * (page - least) / (most - least) }
    }

    static func longestWord(of text: String) -> Int {
        text.unicodeScalars.split { $0 == " " || $0 == "\n" }.map(\.count).max() ?? 0
    }
}
