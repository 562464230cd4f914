import Access
import Core
import Records

/// Makes the positions of an order from records: the column as an index has it, or its key by `Alphabet`; then the
/// record's key. In the order of the keys' bytes a position is the key alone.
struct SortColumn {
    let kind: ValueKind
    let isDescending: Bool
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

    /// Replaces `out` with the record's position. Returns false if the record withholds the field.
    func position(of record: borrowing MaskedRecord, key: RawSpan, into out: inout [UInt8]) -> Bool {
        out.removeAll(keepingCapacity: true)
        if let column {
            guard record.mask.contains(column.field) else { return false }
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
        return true
    }

    /// The bytes of the record's text, which `position` may have to fold or hash; 0 for other columns.
    func textBytes(of record: borrowing MaskedRecord) -> Int {
        guard let column, kind == .string else { return 0 }
        return record.withContent(of: column.field) { $0?.count ?? 0 }
    }

    /// Whether a scan that goes on from `start` reaches this position.
    func includes(_ position: [UInt8], from start: ReadView.Start) -> Bool {
        switch start {
        case let .at(bound): bound.isEmpty || compare(position, bound) >= 0
        case let .after(bound): compare(position, bound) > 0
        }
    }

    private func compare(_ a: [UInt8], _ b: [UInt8]) -> Int {
        a.span.bytes.order(b.span.bytes) * (isDescending ? -1 : 1)
    }
}

extension ValueKind {
    /// Whether a scan can be ordered by a field of this kind.
    var hasOrder: Bool { self != .bytes && self != .list }
}
