import Records
import Tabular

/// The rows of one header: groups above their parts, and units below their titles.
///
/// A merged cell has its text in the first of its columns, and an unmerged one may repeat it. A sheet lists its merged
/// cells only after its last row, and CSV has none, so the texts alone decide.
struct HeaderRows {
    private static let unitLabels: Set<String> = ["don vi", "don vi tinh", "dvt", "unit", "units"]
    private static let units: Set<Substring> = [
        "%", "‰", "ha", "m", "m2", "m²", "m3", "m³", "km", "km2", "km²", "kg", "tấn", "tạ", "người", "hộ", "đồng",
        "vnd", "vnđ", "usd", "nghìn", "ngàn", "triệu", "tỷ", "vụ", "lượt", "cái", "con", "chiếc",
    ]

    private var rows: [[String]]

    init(_ top: [String]) { rows = [top] }

    /// A title for each column, joined from top to bottom.
    var titles: [String] {
        var left: [String] = []
        return (0..<(rows.map(\.count).max() ?? 0)).map { column in
            var path: [String] = rows.map { $0[cell: column] }
            let depth: Int = min(path.lastIndex { !$0.isEmpty } ?? 0, left.lastIndex { !$0.isEmpty } ?? 0)
            for level in 0..<depth {
                guard path[level].isEmpty || path[level] == left[level], !isAfterGroups(column) else { break }
                path[level] = left[level]
            }
            left = path
            let parts: [String] = path.filter { !$0.isEmpty }
            return parts.indices.filter { $0 == 0 || parts[$0] != parts[$0 - 1] }.map { parts[$0] }
                .joined(separator: " ")
        }
    }

    /// The titles of rows that are known to be one header.
    static func titles(of rows: [[String]]) -> [String] {
        var header = HeaderRows([])
        header.rows = rows
        // A merged cell has its text in its top row. If the first title begins lower, the titles are typed over rows.
        guard rows[0].filled.first != rows.compactMap(\.filled.first).min() else { return header.titles }
        return (0..<(rows.map(\.count).max() ?? 0)).map { column in
            rows.map { $0[cell: column] }.filter { !$0.isEmpty }.joined(separator: " ")
        }
    }

    /// Where the lower row has the titles of ungrouped columns, nothing marks the end of the last group. It is taken to
    /// be no wider than the others.
    private func isAfterGroups(_ column: Int) -> Bool {
        let starts: [Int] = rows[0].filled
        guard let last = starts.last, let widest = zip(starts.dropFirst(), starts).map({ $0 - $1 }).max(),
            let first = rows[1].filled.first, first < starts[0]
        else { return false }
        return column >= last + widest
    }

    /// Adds the next row if it belongs to the header. The caller has ruled out that it has numbers or dates.
    ///
    /// - Parameter below: the rows below it that may be records.
    mutating func take(_ row: [String], below: [[String]]) -> Bool {
        guard !row.filled.isEmpty, !rows[0].filled.isEmpty else { return false }
        var joined: HeaderRows = self
        joined.rows.append(row)
        let isCaption: Bool = rows[0].contains { $0.contains(":") }
        guard
            hasPartsOrBrackets(row)
                || !isCaption && ColumnNumbering(row) == nil
                    && (hasLabels(row, below) || hasGroupedTitles(row, below, joined: joined.titles))
        else { return false }
        self = joined
        return true
    }

    /// Whether the row has nothing below the first title, and the parts of merged groups or only units in brackets.
    private func hasPartsOrBrackets(_ row: [String]) -> Bool {
        let (titles, filled, above): ([String], [Int], [String]) = (titles, row.filled, rows[rows.count - 1])
        guard rows[0].filled.count > 1, filled[0] > titles.filled[0] else { return false }
        return filled.allSatisfy { Self.isBracketed(row[$0]) }
            || filled.count > 1 && filled.contains { titles[cell: $0].isEmpty }
                && filled.contains { !above[cell: $0].isEmpty && above[cell: $0 + 1].isEmpty }
    }

    /// Whether all that the row adds are words above numbers, units, or the parts of groups that are repeated.
    private func hasLabels(_ row: [String], _ below: [[String]]) -> Bool {
        let above: [String] = rows[rows.count - 1]
        let first: Int = (below + rows + [row]).compactMap(\.filled.first).min() ?? 0
        var added: [Int] = row.filled.filter { row[$0] != above[cell: $0] }
        if let label = added.first, Self.unitLabels.contains(row[label].plainTitle), rows[0].filled.count > 1 {
            added.removeFirst()
        } else if added.first == first, titles[cell: first].isEmpty, rows[0].filled.count > 1,
            HeaderEvidence([row[first]], below: below.map { [$0[cell: first]] }).verdict == .header
        {
            added.removeFirst()
        }
        guard let start = added.first, start > first || Self.isBracketed(row[start]),
            rows[0].filled.count > 1 || rows[0].filled == [start],
            // One text alone may be the heading of a section.
            added.count > 1 || Self.isUnit(row[start]) || titles[cell: first].isEmpty
        else { return false }
        return added.allSatisfy { column in
            if Self.isBracketed(row[column]) || above.repeats(at: column) && !row.repeats(at: column) { return true }
            let shapes: [CellShape] = below.map { CellShape($0[cell: column]) }.filter { $0 != .blank }
            let shape: CellShape = CellShape(row[column])
            guard shape != .blank, shape != .figure || above.filled.count < added.count else { return false }
            if shapes.isEmpty { return titles[cell: first].isEmpty || Self.isUnit(row[column]) }
            return shapes.count(where: \.isFigure) * 2 >= shapes.count
                && (shape != .year || shapes.contains(.figure))
        }
    }

    /// Whether the row has a title for every column, and the rows above it have groups of these.
    private func hasGroupedTitles(_ row: [String], _ below: [[String]], joined: [String]) -> Bool {
        let (above, filled): ([String], [Int]) = (rows[rows.count - 1], row.filled)
        let groups: [Int] = above.filled
        let wide: Int = groups.count { above.repeats(at: $0) || above[cell: $0 + 1].isEmpty && filled.contains($0 + 1) }
        guard wide > 0, groups.allSatisfy(filled.contains) else { return false }
        let tellsApart: Bool = Set(filled.map { joined[$0] }).count > Set(filled.map { row[$0] }).count
        let isIndented: Bool = groups[0] > filled[0]
        guard
            tellsApart && (groups.count > 1 || isIndented)
                || wide > 1 && isIndented && !filled.allSatisfy({ ColumnTitle.isName(row[$0]) })
        else { return false }
        let evidence: HeaderEvidence = HeaderEvidence(row, below: below)
        return evidence.verdict == .header && (isIndented || evidence.isCertainHeader)
    }

    private static func isBracketed(_ text: String) -> Bool {
        text.hasPrefix("(") && text.hasSuffix(")") || text.hasPrefix("[") && text.hasSuffix("]") && isUnit(text)
    }

    private static func isUnit(_ text: String) -> Bool {
        text.lowercased().split(whereSeparator: " /()[]".contains).reduce(nil) { ($0 ?? true) && units.contains($1) }
            ?? false
    }
}

extension [String] {
    /// The text of a row's cell; empty beyond the row's ends.
    fileprivate subscript(cell column: Int) -> String { indices.contains(column) ? self[column] : "" }

    fileprivate var filled: [Int] { indices.filter { !self[$0].isEmpty } }

    /// Whether a neighbour has the same text.
    fileprivate func repeats(at column: Int) -> Bool {
        !self[cell: column].isEmpty && [self[cell: column - 1], self[cell: column + 1]].contains(self[column])
    }
}
