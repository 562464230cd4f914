import Records
import Tabular

/// Finds the header among the first rows of a table when no names are known: the first row that has a title for each
/// column of the records, alone or with the rows that continue it.
struct TitleSearch {
    struct Header {
        /// The indices of the header's rows; empty, at the first record, for a table without a header.
        let rows: Range<Int>
        /// A title of several rows is joined from top to bottom.
        let titles: [String]
    }

    /// The rows that are compared with those below them.
    private static let judgedRowsMax: Int = 6

    private let rows: [FileRow]
    private let texts: [[String]]
    private let width: Int
    /// The rows that have about as many filled cells as the fullest one.
    private let full: [Int]

    init(_ rows: [FileRow]) {
        self.rows = rows
        texts = rows.map(HeaderSearch.texts)
        let table: [FileRow] = Footnotes.removed(from: rows)
        width = table.map(\.cells.count).max() ?? 0
        let counts = texts.prefix(table.count).map { $0.count { !$0.isEmpty } }
        let most = counts.max() ?? 0
        full = counts.indices.filter { counts[$0] * 3 > most * 2 }
    }

    /// The header; nil if the rows are empty.
    var header: Header? {
        guard let top = full.first else { return nil }
        let used = (0..<width).filter { column in full.count { !text($0, column).isEmpty } * 2 > full.count }
        func titled(_ header: Header) -> Int { used.count { $0 < header.titles.count && !header.titles[$0].isEmpty } }
        // Most files begin with their header, and the rows below it need no verdict.
        if top == 0, used.allSatisfy({ !text(0, $0).isEmpty }), !hasValues(0), !numbersColumns(0),
            evidence(0).verdict == .header
        {
            return header(at: 0)
        }
        let record = full.first { hasValues($0) && ColumnNumbering(texts[$0]) == nil }
        let end: Int = firstRecordOfTexts(before: record ?? rows.count) ?? record ?? rows.count
        let found = (0..<end).filter { rows[$0].hasContent && !numbersColumns($0) }.map(header(at:))
            .drop { $0.rows.count == 1 && isRecordOfTexts($0.rows.lowerBound) }
        // Without numbers a record looks like a header, and has the first cell that some programs leave untitled.
        if let first = found.first, record.map({ $0 > first.rows.upperBound + 1 }) ?? true,
            titled(first) >= max(2, used.count - 1), full.contains(first.rows.upperBound),
            !first.titles.contains(where: { $0.utf8.contains(UInt8(ascii: ":")) })
        {
            return first
        }
        // Such a record is no better header for filling that cell.
        if let lower = found.last, evidence(lower.rows.lowerBound).votes.first != .title,
            let upper = found.first(where: { $0.rows.upperBound == lower.rows.lowerBound }), upper.titles.first == "",
            titled(upper) >= max(2, used.count - 1), evidence(upper.rows.lowerBound).isCertainHeader
        {
            return upper
        }
        guard let most = found.map(titled).max(), most * 2 > used.count else {
            // Of two columns, the first may have no title.
            let half: Header? = found.first { $0.rows.upperBound == top && $0.titles.first == "" && titled($0) == 1 }
            if used.count == 2, let half { return half }
            var start = (0...top).first { hasValues($0) || isRecordOfTexts($0) } ?? top
            if start < rows.count - 1, numbersColumns(start), ColumnNumbering(texts[start])?.letters != 0 { start += 1 }
            return Header(rows: start..<start, titles: Array(repeating: "", count: width))
        }
        // A second table may have more columns than the first.
        let fullest = found.first { titled($0) == most }
        return found.first { upper in
            let titles = zip(upper.titles, fullest?.titles ?? []).filter { !$0.0.isEmpty }
            return titles.count > 1 && titles.allSatisfy { $0 == $1 }
        } ?? fullest
    }

    /// The first row without numbers that looks like those below it, and is not above an obvious header.
    private func firstRecordOfTexts(before end: Int) -> Int? {
        let judged: [(index: Int, evidence: HeaderEvidence)] = full.filter { $0 < end }.prefix(Self.judgedRowsMax)
            .map { ($0, evidence($0)) }
        // A record with gaps may come first, but above a header such a row is a letterhead.
        if !judged.contains(where: { $0.evidence.verdict == .header }),
            let sparse = (0..<full[0]).first(where: isRecordOfTexts)
        {
            return sparse
        }
        let header: Int = judged.firstIndex { $0.evidence.isCertainHeader && $0.index != full.last } ?? 0
        return judged[header...].first { isRecord($0.index, $0.evidence.verdict) }?.index
    }

    private func isRecordOfTexts(_ index: Int) -> Bool {
        let evidence: HeaderEvidence = evidence(index)
        return isRecord(index, evidence.verdict)
            && (evidence.votes.contains(.value) || texts[index].count { !$0.isEmpty } > 1)
    }

    /// A row that only looks like a record is one, unless that would leave the table without a header.
    private func isRecord(_ index: Int, _ verdict: HeaderEvidence.Verdict) -> Bool {
        guard verdict == .alike else { return verdict == .record }
        // A letterhead above an obvious header is no header either.
        if full.dropLast().first(where: { $0 > index }).map(evidence)?.isCertainHeader == true { return true }
        return index > full[0] || index < full[0] && (hasValues(full[0]) || evidence(full[0]).verdict == .record)
    }

    private func evidence(_ index: Int) -> HeaderEvidence {
        HeaderEvidence(texts[index], below: fullRows(below: index))
    }

    private func fullRows(below index: Int) -> [[String]] { full.filter { $0 > index }.map { texts[$0] } }

    /// The guesses about the header and the rows next to it that a person should check.
    func warnings(on header: Header) -> [String] {
        var warnings: [String] = [lostRecordWarning(header)].compactMap { $0 }
        guard let first = header.rows.first else { return warnings }
        // A caption may stand between the groups and their columns.
        if let upper = (0..<first).last(where: { mayHaveGroups($0) || texts[$0].count { !$0.isEmpty } != 1 }),
            rows[upper].line + first - upper == rows[first].line, mayHaveGroups(upper)
        {
            warnings.append("line \(rows[upper].line) may name groups of columns, but is no part of their titles")
        }
        return warnings
    }

    /// Nil unless the row below the header may have titles as well as be a record. As a record, it would make texts of
    /// all columns of numbers.
    func refusalOfLowerTitles(below header: Header) -> FileRefusal? {
        guard let first = header.rows.first, let next = rows[header.rows.upperBound...].firstIndex(where: \.hasContent),
            hasWordsAboveNumbers(next)
        else { return nil }
        return FileRefusal(
            "this row has words above numbers, and may be a part of the header", line: rows[next].line,
            remedy: "move its words into the header, or \(option: "header", String(rows[first].line)) if it is a record"
        )
    }

    /// Whether the row has only short texts, which are not all in its first column as a caption would be.
    private func mayHaveGroups(_ index: Int) -> Bool {
        texts[index].dropFirst().contains { !$0.isEmpty } && !hasValues(index)
            && texts[index].allSatisfy { !$0.contains(":") && $0.split(separator: " ").count <= 4 }
    }

    /// Whether the row has a text in every column of numbers, and is not the row of names that templates have.
    private func hasWordsAboveNumbers(_ index: Int) -> Bool {
        guard !hasValues(index), !numbersColumns(index), !texts[index].allSatisfy(ColumnTitle.isName) else {
            return false
        }
        let below: [Int] = Array(full.filter { $0 > index }.prefix(Self.judgedRowsMax))
        let columns: [Int] = (0..<width).filter { column in below.allSatisfy { CellShape(text($0, column)).isFigure } }
        return below.count > 1 && columns.last ?? 0 > 0 && columns.allSatisfy { CellShape(text(index, $0)) == .text }
            && columns.contains { text(index, $0).contains(where: \.isLetter) }
    }

    /// Says that a row which is not imported may be a record; nil if there is no such doubt.
    private func lostRecordWarning(_ header: Header) -> String? {
        let index: Int = header.rows.lowerBound
        guard !header.rows.isEmpty else {
            return rows[..<index].last(where: \.hasContent).map {
                "the lines up to \($0.line) are taken for a caption, and are not imported"
            }
        }
        guard header.rows.count == 1, evidence(index).verdict != .header else { return nil }
        var hints: ReadingHints = ReadingHints()
        hints.header = index > 0 ? rows[index - 1].line : nil
        hints.columns = ColumnTitle.names(header.titles.map { _ in "" })
        let options: String = hints.arguments.joined(separator: " ")
        return
            "line \(rows[index].line) is taken for the header; if it is a record, repeat this command with \(options)"
    }

    /// The first line above the header that has values in several cells.
    func lineLikeARecord(above header: Header) -> Int? {
        (0..<header.rows.lowerBound).first { index in
            guard texts[index].count(where: { !$0.isEmpty }) > 1 else { return false }
            return hasValues(index)
                || (full.contains(index) || evidence(header.rows.lowerBound).verdict == .alike)
                    && evidence(index).verdict >= .alike
        }.map { rows[$0].line }
    }

    /// The header that begins with this row.
    func header(at index: Int) -> Header {
        var header: HeaderRows = HeaderRows(texts[index])
        var end = index + 1
        func take(_ row: Int) -> Bool {
            row < rows.count && !hasValues(row) && header.take(texts[row], below: fullRows(below: row))
        }
        while let last = (isCaption(end, inHeaderAt: index) ? [end + 1, end] : [end]).first(where: take) {
            end = last + 1
        }
        let typed = (end..<min(rows.count, index + Self.judgedRowsMax)).prefix(while: continuesTitles).count
        if typed > 0, texts[index].count(where: { !$0.isEmpty }) > 1, !hasValues(index) {
            return Header(rows: index..<end + typed, titles: HeaderRows.titles(of: Array(texts[index..<end + typed])))
        }
        // A row that numbers the columns shows where the header ends.
        let next = (index..<min(rows.count, index + Self.judgedRowsMax)).first { !mayHaveTitles($0) }
        if let next, next > end, numbersColumns(next), texts[index].count(where: { !$0.isEmpty }) > 1 {
            return Header(rows: index..<next, titles: HeaderRows.titles(of: Array(texts[index..<next])))
        }
        return Header(rows: index..<end, titles: header.titles)
    }

    /// Whether the row lacks the name that all records below it begin with, and has only words and years above their
    /// figures. Titles that are typed over several rows go on like this.
    private func continuesTitles(_ index: Int) -> Bool {
        guard text(index, 0).isEmpty, !numbersColumns(index),
            !texts[index].contains(where: { CellShape($0) == .figure })
        else { return false }
        let records: [Int] = full.filter { $0 > index && texts[$0].contains { CellShape($0) == .figure } }
        guard records.count > 1, records[0] < index + Self.judgedRowsMax,
            records.allSatisfy({ CellShape(text($0, 0)) == .text })
        else { return false }
        let figures: [Int] = (0..<width).filter { column in
            CellShape(text(index, column)) != .blank
                && records.prefix(Self.judgedRowsMax).allSatisfy { CellShape(text($0, column)) == .figure }
        }
        // A record has names or codes beside its figures. A title there is the rest of a phrase, in small letters.
        return figures.count > 1 && figures.contains { text(index, $0).contains { !$0.isNumber } }
            && texts[index].indices.allSatisfy {
                figures.contains($0) || text(index, $0).allSatisfy { !$0.isUppercase }
            }
    }

    /// Whether the row has only words, and is no caption.
    private func mayHaveTitles(_ index: Int) -> Bool {
        texts[index].dropFirst().contains { !$0.isEmpty } && !hasValues(index) && !numbersColumns(index)
            && !texts[index].contains { $0.contains(":") }
    }

    /// Whether the row is one text between two rows of titles, such as `Đơn vị: người`. Without a colon or the word for
    /// a unit it may be a record, unless its column gets its title only below it.
    private func isCaption(_ index: Int, inHeaderAt top: Int) -> Bool {
        func filled(_ row: Int) -> [String] { row < texts.count ? texts[row].filter { !$0.isEmpty } : [] }
        guard filled(index).count == 1, filled(top).count > 1, filled(index + 1).count > 1 else { return false }
        let caption: String = filled(index)[0]
        return caption.contains(":") || ["don vi ", "dvt ", "unit "].contains(where: caption.plainTitle.hasPrefix)
            || caption == text(index, 0) && text(top, 0).isEmpty && !text(index + 1, 0).isEmpty
    }

    /// Whether the row only numbers the columns. Months beside an untitled column are titles, and so is a first row
    /// `a, b, c`.
    private func numbersColumns(_ index: Int) -> Bool {
        guard let numbering = ColumnNumbering(texts[index]) else { return false }
        if numbering.hasSigns { return index > 0 }
        guard numbering.count >= 3, full.allSatisfy({ text($0, 0).isEmpty }) || !text(index, 0).isEmpty else {
            return false
        }
        return index > 0 || (1..<numbering.count).contains(numbering.letters)
    }

    /// Whether the row has numbers, dates or codes. Years and numbers that count up may be titles.
    private func hasValues(_ index: Int) -> Bool {
        var numbers: [Int] = []
        for (column, text) in texts[index].enumerated() where text.utf8.contains(where: { $0.decimalDigit != nil }) {
            if let number = Int(text) {
                if !(1900...2100).contains(number) { numbers.append(number) }
                continue
            }
            let isValue = rows[index].withText(at: column) { NumberText($0).isNumber || MomentText($0) != nil }
            let letters = text.utf8.filter { $0.decimalDigit == nil }
            if isValue || letters == self.text(index + 1, column).utf8.filter({ $0.decimalDigit == nil }) {
                return true
            }
        }
        guard numbers.count >= 3 else { return !numbers.isEmpty }
        // Quarters and months begin again below each year.
        let mayRestart: Bool = text(index, 0).isEmpty && numbers.starts(with: [1, 2, 3])
        return zip(numbers, numbers.dropFirst()).contains { $1 &- $0 != 1 && !(mayRestart && $1 == 1) }
    }

    private func text(_ row: Int, _ column: Int) -> String {
        row < texts.count && column < texts[row].count ? texts[row][column] : ""
    }
}
