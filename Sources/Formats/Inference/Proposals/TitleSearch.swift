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

    private let rows: [FileRow]
    private let texts: [[String]]
    private let width: Int
    /// The rows that have about as many filled cells as the fullest one.
    private let full: [Int]

    init(_ rows: [FileRow]) {
        self.rows = rows
        texts = rows.map(HeaderSearch.texts)
        width = rows.map(\.cells.count).max() ?? 0
        let counts = texts.map { $0.count { !$0.isEmpty } }
        let most = counts.max() ?? 0
        full = counts.indices.filter { counts[$0] * 3 > most * 2 }
    }

    /// The header; nil if the rows are empty.
    var header: Header? {
        guard let top = full.first else { return nil }
        let used = (0..<width).filter { column in full.count { !text($0, column).isEmpty } * 2 > full.count }
        func titled(_ header: Header) -> Int { used.count { $0 < header.titles.count && !header.titles[$0].isEmpty } }
        let record = full.first { hasValues($0) && ColumnNumbering(texts[$0]) == nil }
        let found = (0..<(record ?? rows.count)).filter { rows[$0].hasContent && !numbersColumns($0) }
            .map(header(at:))
        // Without numbers a record looks like a header, and has the first cell that some programs leave untitled.
        if let first = found.first, record.map({ $0 > first.rows.upperBound + 1 }) ?? true,
            titled(first) >= max(2, used.count - 1), full.contains(first.rows.upperBound),
            !first.titles.contains(where: { $0.utf8.contains(UInt8(ascii: ":")) })
        {
            return first
        }
        guard let most = found.map(titled).max(), most * 2 > used.count else {
            let start = (0...top).first { hasValues($0) } ?? top
            return Header(rows: start..<start, titles: Array(repeating: "", count: width))
        }
        // A second table may have more columns than the first.
        let fullest = found.first { titled($0) == most }
        return found.first { upper in
            let titles = zip(upper.titles, fullest?.titles ?? []).filter { !$0.0.isEmpty }
            return titles.count > 1 && titles.allSatisfy { $0 == $1 }
        } ?? fullest
    }

    /// The first line above the header that has values in several cells.
    func lineLikeARecord(above header: Header) -> Int? {
        (0..<header.rows.lowerBound).first { texts[$0].count { !$0.isEmpty } > 1 && hasValues($0) }.map {
            rows[$0].line
        }
    }

    /// The header that begins with this row.
    func header(at index: Int) -> Header {
        var titles = texts[index]
        var end = index + 1
        while end < rows.count, continues(end, titles, top: index) {
            var group = ""
            titles = (0..<max(titles.count, texts[end].count)).map { column in
                let (upper, lower) = (column < titles.count ? titles[column] : "", text(end, column))
                // A merged cell has its text in the first of its columns.
                if !upper.isEmpty || lower.isEmpty { group = lower.isEmpty ? "" : upper }
                return lower.isEmpty ? upper : group.isEmpty ? lower : group + " " + lower
            }
            end += 1
        }
        return Header(rows: index..<end, titles: titles)
    }

    private func numbersColumns(_ index: Int) -> Bool { index > 0 && ColumnNumbering(texts[index])?.hasSigns == true }

    /// Whether the row has the parts of groups above it, or only units, and nothing below the first title.
    private func continues(_ index: Int, _ titles: [String], top: Int) -> Bool {
        let filled = texts[index].indices.filter { !texts[index][$0].isEmpty }
        guard let first = titles.firstIndex(where: { !$0.isEmpty }), let start = filled.first, start > first,
            texts[top].count(where: { !$0.isEmpty }) > 1, !hasValues(index)
        else { return false }
        let isUnits = filled.allSatisfy { text(index, $0).hasPrefix("(") && text(index, $0).hasSuffix(")") }
        return isUnits
            || filled.count > 1 && (start..<width).contains { $0 >= titles.count || titles[$0].isEmpty }
                && filled.contains { !text(index - 1, $0).isEmpty && text(index - 1, $0 + 1).isEmpty }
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
        return !numbers.isEmpty && (numbers.count < 3 || zip(numbers, numbers.dropFirst()).contains { $1 &- $0 != 1 })
    }

    private func text(_ row: Int, _ column: Int) -> String {
        row < texts.count && column < texts[row].count ? texts[row][column] : ""
    }
}
