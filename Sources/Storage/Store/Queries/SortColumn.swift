import Access
import Core
import Records

/// Makes the positions of an order from records: the column as an index has it, or its key by `Alphabet`; then the
/// record's key. In the order of the keys' bytes a position is the key alone.
struct SortColumn {
    /// Stands for the column in the position of a record that withholds it. No column begins with this byte.
    static let withheld: UInt8 = 2

    let kind: ValueKind
    private let isDescending: Bool
    /// The longest key whose position fits a page token.
    let keyBytesMax: Int
    /// Nil for the key.
    private let column: Column?
    private let isAlphabetical: Bool

    init(_ order: Query.Order, _ schema: Schema) {
        kind = schema.field(order.column.field)?.kind ?? .string
        isDescending = order.isDescending
        keyBytesMax = order.isByKey && !order.isAlphabetical ? Limits.recordKeyBytes : Limits.sortedKeyBytes
        column = order.isByKey ? nil : order.column
        isAlphabetical = order.isAlphabetical
    }

    /// Replaces `out` with the record's position.
    func position(of record: borrowing MaskedRecord, key: RawSpan, into out: inout [UInt8]) {
        out.removeAll(keepingCapacity: true)
        if let column, !record.mask.contains(column.field) {
            out.append(Self.withheld)
        } else if let column {
            record.withContent(of: column.field) { (content: UnsafeRawBufferPointer?) in
                guard let content else { return IndexKey.append(Value.null, to: &out) }
                guard isAlphabetical else {
                    return IndexKey.append(kind, RawSpan(_unsafeBytes: content), folding: column.folding, to: &out)
                }
                out.append(1)
                Alphabet.appendKey(of: content, to: &out)
            }
        } else if isAlphabetical {
            out.append(1)
            key.withUnsafeBytes { Alphabet.appendKey(of: $0, to: &out) }
        }
        key.withUnsafeBytes { out.append(contentsOf: $0) }
    }

    /// The bytes of the record's text, which `position` may have to fold or hash; 0 for other columns.
    func textBytes(of record: borrowing MaskedRecord) -> Int {
        guard let column, kind == .string else { return 0 }
        return record.withContent(of: column.field) { $0?.count ?? 0 }
    }

    /// Whether a scan that goes on from `start` reaches this position.
    func includes(_ position: [UInt8], from start: ReadView.Start) -> Bool {
        switch start {
        case let .at(bound): bound.isEmpty || compare(position.span.bytes, bound.span.bytes) >= 0
        case let .after(bound): compare(position.span.bytes, bound.span.bytes) > 0
        }
    }

    /// Negative if the first position precedes the second. Withheld columns come last in both directions.
    func compare(_ a: RawSpan, _ b: RawSpan) -> Int {
        isDescending && !isWithheld(a) && !isWithheld(b) ? b.order(a) : a.order(b)
    }

    /// Whether the position is that of a record which withholds the column.
    func isWithheld(_ position: RawSpan) -> Bool {
        column != nil && position.withUnsafeBytes { $0.first == Self.withheld }
    }
}

extension ValueKind {
    /// Whether a scan can be ordered by a field of this kind.
    var hasOrder: Bool { self != .bytes && self != .list }
}
