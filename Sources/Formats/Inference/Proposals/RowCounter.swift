import Tabular

/// Tells whether cells count their rows: 1, 2, 3 and so on, or 0, 1, 2. A point may follow each number.
struct RowCounter {
    private(set) var isCounting: Bool = true
    private var last: Int?

    mutating func add(_ text: UnsafeRawBufferPointer) {
        guard isCounting else { return }
        var cursor: TextCursor = TextCursor(text)
        let number: Int = cursor.digits().value
        _ = cursor.take(UInt8(ascii: "."))
        isCounting = !text.isEmpty && cursor.isAtEnd && (number == (last ?? 0) + 1 || last == nil && number == 0)
        last = number
    }
}
