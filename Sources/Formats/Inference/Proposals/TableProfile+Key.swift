/// Ranks the columns for `KeySearch`.
extension TableProfile {
    /// How well a column would serve as the key, best first.
    enum Rank: Comparable {
        case titledCode, code, text, telephone
        /// Unique only by chance, and so at most a part of a key.
        case date, amount
    }

    /// The column's rank; nil for a column that cannot be a part of the key.
    func rank(_ index: Int) -> Rank? {
        let (title, column) = (titles[index], columns[index])
        guard !numbersRows(index), !title.isRowNumber, column.values > 0, !column.hasNoKind, column.lists.arrays == 0
        else { return nil }
        if title.isTelephone { return .telephone }
        if title.isCode || title.meanings.contains(.registerCode) { return .titledCode }
        if column.dates + column.times > 0 { return .date }
        let isFirst: Bool = (0..<index).allSatisfy(numbersRows)
        if column.numbers.count == column.values, !column.hasLongCodes {
            return isFirst && column.numbers.digitCells == column.values ? .code : .amount
        }
        if !isFirst, column.hasAmountsAsTexts { return .amount }
        return column.codes == column.values ? .code : .text
    }

    /// The columns that can be a part of the key, best first.
    var ranked: [Int] {
        columns.indices.compactMap { index in rank(index).map { ($0, index) } }.sorted { $0 < $1 }.map(\.1)
    }

    /// Whether the column may only count the records, whatever its title and their order.
    func countsRows(_ index: Int) -> Bool {
        if columns[index].nearlyCountsRows { return true }
        return columns[index].values > 0 && (columns[index].countsRows || index == 0 && firstCells.isCounting)
    }

    /// Whether the column only counts the records, under no title or a usual one.
    func numbersRows(_ index: Int) -> Bool {
        if index == 0, titles[0].written.isEmpty, firstCells.isCounting { return true }
        return columns[index].countsRows && columns[index].values > 0
            && (titles[index].isRowNumber || titles[index].written.isEmpty)
    }
}

extension ColumnProfile {
    /// Whether the cells are amounts that stay texts, because of the mark of a footnote or spaces between thousands.
    fileprivate var hasAmountsAsTexts: Bool {
        guard let odd = oddSample else { return false }
        let isGrouped: Bool = odd.contains(where: \.isWhitespace) && odd.allSatisfy { $0.isNumber || $0.isWhitespace }
        return isGrouped && odd.first != "0" || odd.contains("*") && numbers.count * 2 >= values
    }

    /// Whether the cells have many digits, equally many in each cell and seldom round: numbers of taxpayers, people or
    /// telephones.
    var hasLongCodes: Bool {
        numbers.digitCells == values && numbers.digitsMin >= 8 && numbers.digitsMin == numbers.digitsMax
            && numbers.roundCells * 2 < values
    }
}
