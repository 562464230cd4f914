import Core

/// What a condition asks, where that is whether a field has a certain short value: so most agreements choose their records. Bytes are held against bytes, and nothing in it has its
/// references counted, for a scan asks it of each record.
package struct EqualityTest: Sendable {
    package let field: FieldID
    private let kind: UInt8
    private let isNegated: Bool
    /// The value's content, filled up with zeros, and how many bytes of it there are.
    private let content: (UInt64, UInt64)
    private let count: Int32

    /// Nil if the condition asks anything else: more than one thing, for another order than equality, for a value of more than 16 bytes, or for one of a kind that has several contents for
    /// the same value, as a decimal has and a double.
    package init?(_ condition: Condition) {
        guard case let .compare(field, comparison, .literal(value)) = condition.root, comparison == .equal || comparison == .notEqual else { return nil }
        switch value.kind {
        case .bool, .int64, .date, .timestamp, .string, .bytes: break
        case .double, .decimal, .list, nil: return nil
        }
        var out = ByteWriter()
        value.encodeContent(into: &out)
        guard let kind = value.kind, out.count <= 16 else { return nil }
        var content: (UInt64, UInt64) = (0, 0)
        withUnsafeMutableBytes(of: &content) { $0.copyBytes(from: out.bytes) }
        (self.field, self.kind, self.content) = (field, kind.rawValue, content)
        isNegated = comparison == .notEqual
        count = Int32(out.count)
    }

    /// Whether the condition is TRUE of the record: `Condition.evaluate` would say so where the field is shown. A field that has no value is neither equal nor unequal to any.
    package func holds(of record: borrowing RecordView) -> Bool {
        guard let slot = record.slot(of: field), slot.length >= 0, slot.kindByte == kind else { return false }
        return (slot.length == count && isContent(record.content(slot))) != isNegated
    }

    /// Of as many bytes.
    @inline(__always)
    private func isContent(_ other: RawSpan) -> Bool {
        if count == 8 { return unsafe other.unsafeLoadUnaligned(as: UInt64.self) == content.0 }
        return withUnsafeBytes(of: content) { own in other.withUnsafeBytes { own.prefix(Int(count)).elementsEqual($0) } }
    }
}
