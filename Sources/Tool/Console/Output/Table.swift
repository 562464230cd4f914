import Core
import JSON
import Localization
import Records

/// Rows in aligned columns, as a person reads them.
package struct Table: Sendable {
    /// How a column's values are shown.
    package enum Style: Sendable {
        /// Texts to the left, numbers to the right. The member's name tells which are figures.
        case plain
        /// Whole numbers with separators of thousands.
        case count
        /// Bytes, as `2.1 GiB`.
        case bytes
        /// Milliseconds since 1970 or a time in UTC, as the clocks in Vietnam show it, with the offset.
        case time
        /// The time at which a term ends, as its last day or as the clocks in Vietnam show it.
        case end
        /// Milliseconds, as `0.3 ms`.
        case milliseconds
        /// Words and sentences of Kho's own, in the reader's language. All other texts are data and stay as they are.
        case words
    }

    /// Where a column's texts stand.
    package enum Alignment: Sendable { case left, right }

    package struct Column: Sendable {
        package var title: String
        /// The row's member; `a.b` is member b of member a.
        package var member: String
        package var style: Style
        /// nil: to the right where every value is a number.
        package var alignment: Alignment?
        /// Whether the title is a name that somebody gave, as that of a field, and so the same in each language.
        package var isNamed = false
        /// Whether files have it behind the other columns: those who count columns find them where they were before there was this one.
        package var isLastInFiles = false
        /// What a table shows of a row instead of the value, which files have all the same; nil to show the value. Words of Kho's own.
        package var shown: (@Sendable (_ row: Document) -> String?)?
        /// The cell in another language than English, for a value that mixes words of Kho's own with users' text.
        private var translated: (@Sendable (_ row: Document, Localization) -> String)?

        package init(
            _ title: String, _ member: String, _ style: Style = .plain, alignment: Alignment? = nil,
            shown: (@Sendable (_ row: Document) -> String?)? = nil
        ) {
            self.title = title
            self.member = member
            self.style = style
            self.alignment = alignment
            self.shown = shown
        }

        /// The row's value for this column; null if it has none.
        package func value(in row: Document) -> Document {
            var value: Document? = row
            for part in member.split(separator: ".") { value = value?[String(part)] }
            return value ?? .null
        }

        /// A column of what people named and wrote.
        package static func named(_ title: String, _ member: String, _ style: Style = .plain, alignment: Alignment? = nil) -> Column {
            var column = Column(title, member, style, alignment: alignment)
            column.isNamed = true
            return column
        }

        /// A column whose values are English as they are, and are put into other languages by `translated`.
        package static func mixed(
            _ title: String, _ member: String, translated: @escaping @Sendable (_ row: Document, Localization) -> String
        ) -> Column {
            var column = Column(title, member)
            column.translated = translated
            return column
        }

        func title(_ localization: Localization) -> String { isNamed ? title : localization.word(title) }

        func cell(in row: Document, _ localization: Localization) -> String {
            if let text = shown?(row) { return localization.word(HumanText.escaped(text)) }
            if let translated {
                let english = Table.text(value(in: row), .plain, localization)
                guard localization.language != .english else { return localization.zoned(english) }
                return localization.zoned(english, translation: HumanText.escaped(translated(row, localization)))
            }
            if isNamed, style == .time { return Table.text(ofTimestamp: value(in: row), localization) }
            guard style == .plain, !isNamed else { return Table.text(value(in: row), style, localization) }
            return Table.text(value(in: row), of: member, localization)
        }
    }

    package var columns: [Column]
    package var rows: [Document]
    package var localization = Localization.current
    /// Finished texts that stand indented below a row, in lines of at most `width` columns.
    package var details: (@Sendable (_ row: Document, Localization) -> [String])?
    package var width: Int = 120
    /// An emphasis for a cell, by the column's member and the value.
    package var emphasis: (@Sendable (_ member: String, _ value: Document) -> Emphasis?)?

    package init(columns: [Column], rows: [Document], emphasis: (@Sendable (String, Document) -> Emphasis?)? = nil) {
        self.columns = columns
        self.rows = rows
        self.emphasis = emphasis
    }

    /// A column for each member that a row has, in the order in which they are first met.
    package init(rows: [Document]) {
        var names: [String] = []
        for row in rows { for member in row.members ?? [] where !names.contains(member.name) { names.append(member.name) } }
        self.init(columns: names.map { Column(HumanText.escaped($0).uppercased(), $0) }, rows: rows)
    }

    /// Lines with a line feed each. Colours only if told so.
    package func rendered(colours: Bool = false) -> String {
        var widths: [Int]?
        return page(&widths, colours: colours)
    }

    /// The rows as one page of a long table: the heading stands above the first page only, and a column never gets narrower than on the page
    /// before. `widths` is nil before the first page.
    package func page(_ widths: inout [Int]?, colours: Bool = false) -> String {
        let cells = rows.map { row in columns.map { $0.cell(in: row, localization) } }
        let right = columns.map { column in
            if let alignment = column.alignment { return alignment == .right }
            return ![.plain, .words, .time, .end].contains(column.style)
                || rows.contains { $0.isNumber(column) } && rows.allSatisfy { $0.isNumber(column) || column.value(in: $0) == .null }
        }
        let isFirst = widths == nil
        let titles = isFirst ? columns.map { $0.title(localization) } : []
        let old = widths ?? titles.map(HumanText.width)
        let grown = columns.indices.map { i in max(old[i], cells.map { HumanText.width($0[i]) }.max() ?? 0) }
        widths = grown
        var out = ""
        func line(_ texts: [String], _ emphases: (Int) -> Emphasis?) {
            var line = ""
            for (i, text) in texts.enumerated() {
                let gap = String(repeating: " ", count: grown[i] - HumanText.width(text))
                let shown = emphases(i).map { $0.applied(to: text, colours) } ?? text
                if i > 0 { line += "  " }
                line += right[i] ? gap + shown : i == texts.count - 1 ? shown : shown + gap
            }
            while line.last == " " { line.removeLast() }
            out += line + "\n"
        }
        if isFirst { line(titles) { _ in .heading } }
        for (row, texts) in zip(rows, cells) {
            line(texts) { i in emphasis?(columns[i].member, columns[i].value(in: row)) }
            for text in details?(row, localization) ?? [] {
                out += "    " + HumanText.wrapped(text, to: width, indent: 6, behind: 4) + "\n"
            }
        }
        return out
    }

    /// A value as a person reads it, in one line.
    static func text(_ value: Document, _ style: Style, _ localization: Localization = .current) -> String {
        switch (value, style) {
        case (.null, _): "–"
        case let (.bool(value), _): value ? localization.yes : localization.no
        case let (.int(number), .count): localization.number(HumanText.grouped(number))
        case let (.int(number), .bytes): localization.measure(ByteSize.text(Int(number)))
        case let (.string(moment), .time): localization.measure(HumanText.escaped(moment))
        case let (.string(moment), .end): localization.end(ofTerm: HumanText.escaped(moment))
        case let (.int(number), .time): localization.measure(TimestampText.write(number))
        case let (.int(number), .milliseconds): localization.measure("\(number).0 ms")
        case let (.double(number), .milliseconds): localization.measure(tenths(number) + " ms")
        case let (.int(number), _): String(number)
        case let (.double(number), _): "\(number)"
        case let (.string(text), .words): text.isEmpty ? "" : localization.word(HumanText.escaped(text))
        case let (.string(text), _): HumanText.escaped(text)
        case let (.array(values), _): values.map { text($0, style, localization) }.joined(separator: ", ")
        case (.withheld, _): localization.withheld
        case (.masked, _): localization.masked
        case let (.object(members), _) where localization.spellsOut:
            members.map { HumanText.escaped($0.name) + ": " + text($0.value, style, localization) }
                .joined(separator: "; ")
        case (.object, _): HumanText.escaped(JSONWriter.compact(value))
        }
    }

    /// A value whose names and texts stay as they can be typed.
    package static func text(ofData value: Document, _ localization: Localization) -> String {
        text(value, .plain, localization)
    }

    /// The value of a field of the kind `timestamp`. It is the same in each language, as a filter takes it.
    static func text(ofTimestamp value: Document, _ localization: Localization) -> String {
        text(value.string.map { .string(english.local($0)) } ?? value, .plain, localization)
    }

    private static let english: Localization = Localization(.english)

    private static func tenths(_ number: Double) -> String {
        guard number.magnitude < 1e15 else { return "\(number)" }
        let tenths = Int64((number.magnitude * 10).rounded())
        return "\(number < 0 ? "-" : "")\(tenths / 10).\(tenths % 10)"
    }
}

extension Document {
    fileprivate func isNumber(_ column: Table.Column) -> Bool {
        switch column.value(in: self) {
        case .int, .double: true
        default: false
        }
    }
}

extension Document {
    /// What stands for a value that the reader may not see in this record; not the same as null.
    package static let withheld: Document = ["withheld": true]
    /// What stands for a value of which the reader sees only that there is one.
    package static let masked: Document = ["masked": true]
}
