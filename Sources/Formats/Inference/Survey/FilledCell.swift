import Tabular

/// A cell beside the key that is not empty, as far as it tells a record from a total or a signature.
struct FilledCell {
    enum Kind {
        case unread, number, text, other

        init(_ target: Reading.Target) {
            switch target.field?.kind {
            case nil: self = .unread
            case .int64?, .double?, .decimal?: self = .number
            case .string?, .list?, .bytes?: self = .text
            case .bool?, .date?, .timestamp?: self = .other
            }
        }
    }

    var number: Double?
    /// Whether the cell begins with a number and a space: `3 cơ sở`.
    var isCount = false
    /// Whether the cell is `x` or `-`, with which forms fill the cells of a total that have no sum.
    var isPlaceholder = false
    /// Whether the cell is a number, a date or a truth value in a field of such a kind, in any notation.
    var isValue = false

    init?(_ row: FileRow, _ index: Int, _ kind: Kind) {
        guard kind != .unread, index < row.cells.count else { return nil }
        let cell = row.cells[index]
        let isEmpty = row.bytes.withUnsafeBytes { bytes in
            var text = UnsafeRawBufferPointer(rebasing: bytes[cell.start..<cell.end]).trimmed
            if cell.kind == .formattedNumber { text = FormattedNumber(text).number }
            guard let first = text.first else { return true }
            isPlaceholder = text.count == 1 && "xX-".utf8.contains(first)
            if kind == .number {
                number = Double(String(decoding: text.map { $0 == UInt8(ascii: ",") ? 0x2E : $0 }, as: UTF8.self))
            } else if kind == .text {
                isCount = first &- 0x30 < 10 && text.first { $0 &- 0x30 >= 10 } == 0x20
            }
            if kind != .text {
                isValue =
                    text.allSatisfy { $0 &- 0x30 < 10 || " +,-./:TZ".utf8.contains($0) } || Words.truth(text) != nil
            }
            return kind != .text && (isPlaceholder || Words.isNull(text) || Words.isNullOutsideTexts(text))
        }
        if isEmpty { return nil }
    }
}
