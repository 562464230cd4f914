import Core
import Localization
import Records

/// A report for people: a title, the state that it describes, and sections with a table each.
///
/// It has no language until it is written. A `Message` is translated; users' text goes into one as an argument.
package struct ReportDocument: Sendable {
    package var title: Message
    /// The time of the state that it describes, in milliseconds since 1970.
    package var time: Int64
    /// The reader is told only the day of `time`, which was rounded.
    var showsDayAlone = false
    /// The log index of that state; nil where the reader is not told.
    package var logIndex: UInt64?
    /// Paragraphs below the title.
    package var notes: [Message]
    package var sections: [ReportSection]
    /// The sums with which a page begins. The other forms have them only in their tables.
    var totals: [(column: ReportColumn, cell: ReportCell)] = []
    /// How the figures were made: paragraphs after the last section, or in a workbook before the `notes`.
    var footnotes: [Message] = []
    /// What the report lacks.
    package private(set) var completeness: Completeness = Completeness()

    package init(title: Message, time: Int64, logIndex: UInt64?, notes: [Message] = [], sections: [ReportSection]) {
        self.title = title
        self.time = time
        self.logIndex = logIndex
        self.notes = notes
        self.sections = sections
    }

    /// The report with what it lacks among its notes. The title says so too, since each sheet of a workbook has that.
    package func lacking(_ part: Completeness) -> ReportDocument {
        var report = self
        if completeness.isComplete, !part.isComplete { report.title = "\(title) (incomplete)" }
        report.notes += part.reasons.filter { !completeness.reasons.contains($0) }
        report.completeness.add(part)
        return report
    }

    /// The sections, and the footnotes as a last one.
    package var sectionsWithFootnotes: [ReportSection] {
        footnotes.isEmpty ? sections : sections + [ReportSection(title: "How these figures are made", notes: footnotes)]
    }

    /// The line with time and log index.
    package func stamp(in localization: Localization) -> String {
        if showsDayAlone { return localization.text("State on \(ReportCell.day(at: time).text(in: localization))") }
        let time = ReportCell.time(time).text(in: localization)
        guard let logIndex else { return localization.text("As of \(time) (UTC+7)") }
        return localization.text("As of \(time) (UTC+7), log index \(ReportCell.number(logIndex, localization))")
    }
}

/// One table with its heading: a sheet of a workbook.
package struct ReportSection: Sendable {
    /// Rows below a line across the table, such as the datasets of one owner.
    package struct Group: Sendable {
        package var title: Message?
        package var notes: [Message]
        /// Each row has a cell for each column; missing ones are empty.
        package var rows: [[ReportCell]]

        package init(title: Message? = nil, notes: [Message] = [], rows: [[ReportCell]]) {
            self.title = title
            self.notes = notes
            self.rows = rows
        }
    }

    package var title: Message
    /// Paragraphs above the table.
    package var notes: [Message]
    /// The columns; none for a section of notes alone.
    package var columns: [ReportColumn]
    package var groups: [Group]
    /// A last row, in bold and without bars.
    package var total: [ReportCell]?

    package init(
        title: Message, notes: [Message] = [], columns: [ReportColumn], groups: [Group], total: [ReportCell]? = nil
    ) {
        self.title = title
        self.notes = notes
        self.columns = columns
        self.groups = groups
        self.total = total
    }

    /// A table without groups.
    package init(
        title: Message, notes: [Message] = [], columns: [ReportColumn] = [], rows: [[ReportCell]] = [],
        total: [ReportCell]? = nil
    ) {
        self.init(title: title, notes: notes, columns: columns, groups: [Group(rows: rows)], total: total)
    }

    /// Whether there is nothing below the names of the columns. The word "none" is then written in place of the table.
    package var isEmpty: Bool { groups.allSatisfy { $0.rows.isEmpty && $0.title == nil } }

    /// The row with exactly one cell for each column.
    package func filled(_ row: [ReportCell]) -> [ReportCell] {
        columns.indices.map { $0 < row.count ? row[$0] : .empty }
    }

    /// Whether the column's cells are numbers, which are aligned to the right.
    package func isNumeric(_ column: Int) -> Bool {
        let cells = groups.lazy.flatMap(\.rows).compactMap { column < $0.count ? $0[column] : nil }
        return cells.contains { $0.number != nil }
    }
}

/// The name of a column, and whether a page draws its numbers.
package struct ReportColumn: Sendable, ExpressibleByStringLiteral {
    private let word: String
    private var isNamed = false
    /// Whether each count or percentage has a bar beside it.
    package let hasBars: Bool

    /// - Parameter word: in lower case, with an entry of the context `word` in `vi.po`.
    package init(_ word: String, hasBars: Bool = false) {
        self.word = word
        self.hasBars = hasBars
    }

    package init(stringLiteral word: String) { self.init(word) }

    /// A column whose name is a user's text or a figure, and the same in each language.
    package static func named(_ name: String, hasBars: Bool = false) -> ReportColumn {
        var column = ReportColumn(name, hasBars: hasBars)
        column.isNamed = true
        return column
    }

    /// The name as a heading.
    package func title(in localization: Localization) -> String {
        isNamed ? word : localization.word(word).capitalisedFirst
    }
}

extension String {
    /// The text with a capital first letter.
    package var capitalisedFirst: String {
        guard let first = unicodeScalars.first else { return self }
        return first.properties.uppercaseMapping + String(unicodeScalars.dropFirst())
    }
}
