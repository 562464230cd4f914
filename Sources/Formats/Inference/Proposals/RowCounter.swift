import Tabular

/// Tells whether cells count their rows: 1, 2, 3 and so on, or 0, 1, 2. A point may follow each number.
struct RowCounter {
    private(set) var isCounting: Bool = true
    /// Whether all cells are small whole numbers.
    private var isPlain: Bool = true
    private var count: Int = 0
    private var least: Int = Int.max
    private var most: Int = 0

    /// Whether the cells may be a count that was sorted, has lost rows or goes on from another sheet: at least four
    /// numbers that fill four fifths of their range. It begins at 1001 at most, and so below years and long codes.
    var nearlyCounts: Bool {
        guard isPlain, count >= 4, least <= 1_001 else { return false }
        let span: Int = most - least + 1
        return count <= span && count * 5 >= span * 4
    }

    mutating func add(_ text: UnsafeRawBufferPointer) {
        guard isCounting || isPlain else { return }
        var cursor: TextCursor = TextCursor(text)
        let (digits, number) = cursor.digits()
        _ = cursor.take(UInt8(ascii: "."))
        let isNext: Bool = number == most + 1 || count == 0 && number == 0
        isCounting = isCounting && !text.isEmpty && cursor.isAtEnd && isNext
        isPlain = isPlain && cursor.isAtEnd && digits > 0 && digits < 10
        count += 1
        least = min(least, number)
        most = max(most, number)
    }
}
