import Tabular

/// Finds totals and headings by their values, whatever they are called. Such a row has words as its key where the
/// records have codes, or no number where the records are numbered. Besides, it has no name, or sums up other rows.
struct OddRows {
    struct Finding {
        let line: Int
        let isSum: Bool
        /// Several indications agree. Otherwise the row may as well be a record.
        let isCertain: Bool
    }

    /// The sums of some rows.
    private struct Tally {
        var rows = 0
        /// For each column: the sum with a decimal point, the sum with a decimal comma, and the cells that are filled.
        var columns: [SIMD3<Double>]

        static func - (a: Tally, b: Tally) -> Tally {
            Tally(rows: a.rows - b.rows, columns: zip(a.columns, b.columns).map { $0 - $1 })
        }
    }

    /// A row whose key is no code.
    private struct Candidate {
        let line: Int
        let own: Tally
        let above: Tally
        let isNumbered: Bool
        /// The row has a label instead of its number, such as `II`.
        let hasLabel: Bool
        /// The row's key has several words, and is not like `CS 2`.
        let isProse: Bool

        var isEmpty: Bool { own.columns.allSatisfy { $0.z == 0 } }
    }

    /// Cells of candidates that are kept, 64 bytes each. A table with more of them has words as its keys.
    private static let cellsMax = 1 << 16

    private let keyColumn: Int
    private let numberColumn: Int?
    private let kinds: [FilledCell.Kind]
    private var all: Tally
    private var candidates: [Candidate] = []
    private var codes = 0
    private var numbered = 0

    /// Nil if no column is the key, as in JSON, which has no header and no such rows.
    init?(_ columns: [Reading.Column]) {
        guard let keyColumn = columns.firstIndex(where: { $0.target == .key }) else { return nil }
        let numberColumn = columns.firstIndex { $0.target != .key && $0.mayNumberRows }
        (self.keyColumn, self.numberColumn) = (keyColumn, numberColumn)
        kinds = columns.indices.map { $0 == numberColumn ? .unread : FilledCell.Kind(columns[$0].target) }
        all = Tally(columns: columns.map { _ in .zero })
    }

    /// Takes the rows that may be records, in their order.
    mutating func add(_ row: FileRow) {
        let (isEmpty, isCode) = row.withText(at: keyColumn) { key in
            (key.isEmpty, key.contains { $0 &- 0x30 < 10 } && !key.contains(0x20))
        }
        guard !isEmpty else { return }
        let first = numberColumn.flatMap { row.withText(at: $0) { $0.first } }
        let isNumbered = first?.decimalDigit != nil
        if isNumbered { numbered += 1 }
        if isCode { codes += 1 }
        // The second half of the capacity is for rows without a number.
        let capacity = Self.cellsMax / kinds.count / (isNumbered || numberColumn == nil ? 2 : 1)
        if !isCode, candidates.count < capacity {
            var own = Tally(columns: kinds.map { _ in .zero })
            Self.add(row, kinds, to: &own)
            let isProse = row.withText(at: keyColumn) { key in
                key.contains(0x20) && (key.contains { $0 &- 0x61 < 26 } || !key.contains { $0 &- 0x30 < 10 })
            }
            candidates.append(
                Candidate(
                    line: row.line, own: own, above: all, isNumbered: isNumbered, hasLabel: first != nil && !isNumbered,
                    isProse: isProse))
        }
        Self.add(row, kinds, to: &all)
    }

    private static func add(_ row: FileRow, _ kinds: [FilledCell.Kind], to tally: inout Tally) {
        tally.rows += 1
        row.bytes.withUnsafeBytes { bytes in
            for index in 0..<min(kinds.count, row.cells.count) where kinds[index] != .unread {
                let cell = row.cells[index]
                guard cell.start < cell.end else { continue }
                let text = UnsafeRawBufferPointer(rebasing: bytes[cell.start..<cell.end])
                tally.columns[index] += kinds[index] == .number ? amount(text, cell.kind) : SIMD3(0, 0, 1)
            }
        }
    }

    /// A number in both notations, since the column's is not known yet.
    private static func amount(_ text: UnsafeRawBufferPointer, _ kind: FileCell.Kind) -> SIMD3<Double> {
        var (digits, point, comma) = (0.0, 0.0, 0.0)
        for byte in text {
            if byte == FormattedNumber.separator { break }
            if byte == UInt8(ascii: ".") { point = 1 }
            if byte == UInt8(ascii: ",") { comma = 1 }
            guard let digit = byte.decimalDigit else { continue }
            digits = digits * 10 + Double(digit)
            point *= 10
            comma *= 10
        }
        if text.first == UInt8(ascii: "-") { digits = -digits }
        let isCertain = kind == .number || kind == .formattedNumber
        return SIMD3(digits / max(point, 1), digits / max(isCertain ? point : comma, 1), 1)
    }

    /// The rows that do not look like records, in their order.
    var findings: [Finding] {
        let words = all.rows - codes - candidates.count(where: \.isEmpty)
        let (hasCodes, hasNumbers) = (codes >= max(2, words), numbered >= max(2, all.rows - numbered))
        let odd = candidates.filter { hasCodes || hasNumbers && !$0.isNumbered }
        guard !odd.isEmpty else { return totalAtAnEnd }
        // The ordinary rows above each odd one, between none and all of them.
        let none = all - all
        var (marks, taken) = ([none], none)
        for row in odd {
            marks.append(row.above - (none - taken))
            taken = taken - row.own
        }
        let records = all - (none - taken)
        marks.append(records)
        return odd.enumerated().compactMap { index, row in
            let here = marks[index + 1]
            let parts = [here - marks[index], marks[index + 2] - here, here, records - here, records]
            let summed = parts.filter { isSum(row, of: $0) }.map(\.rows).max() ?? 0
            let nearlyAll = Double(records.rows) * 0.9
            let lacksValues = zip(row.own.columns, records.columns).contains { $0.z == 0 && $1.z > nearlyAll }
            let isBare = lacksValues && !zip(kinds, row.own.columns).contains { $0 != .number && $1.z > 0 }
            guard isBare || summed > 1 else { return nil }
            let isCertain =
                hasNumbers && !row.isNumbered
                ? isBare && summed > 0 || hasCodes && (row.isProse || summed > 1) || isBare && row.hasLabel
                : !row.isNumbered && isBare && (summed > 1 || row.isEmpty && row.isProse)
            return Finding(line: row.line, isSum: summed > 0, isCertain: isCertain)
        }
    }

    /// A total in the first or last row. Where all keys are words, only the sum reveals it.
    private var totalAtAnEnd: [Finding] {
        candidates.filter { row in
            all.rows > 3 && (row.above.rows == 0 || row.above.rows == all.rows - 1) && isSum(row, of: all - row.own)
        }.map { Finding(line: $0.line, isSum: true, isCertain: false) }
    }

    /// Whether most of the row's numbers are the sums of these rows. Others may be averages or rates.
    private func isSum(_ row: Candidate, of part: Tally) -> Bool {
        let numbers = zip(row.own.columns, part.columns).filter { $0.0.x != 0 }
        let sums = numbers.count { own, sum in
            abs(own.x - sum.x) <= abs(own.x) * 1e-9 || abs(own.y - sum.y) <= abs(own.y) * 1e-9
        }
        return sums > 0 && sums * 2 >= numbers.count
    }
}

extension Reading.Column {
    /// Whether the column has no name, or a usual one for the numbers of rows.
    var mayNumberRows: Bool { name.isEmpty || ["stt", "tt", "no", "so tt", "so thu tu"].contains(name.plainTitle) }
}
