import Core

/// A well-formed `WriteOperation` where it lies in a frame or an entry. Nodes check and apply operations in this form,
/// from bytes to bytes. Its ranges are of the bytes that it was read from.
package struct EncodedOperation {
    package let kind: WriteOperation.Kind
    package let isErasure: Bool
    package let dataset: DatasetID
    package let key: Range<Int>
    package let condition: WriteCondition
    private let operand: UInt64?
    /// For each field: id u16, kind u8, length i32, content.
    let fields: Range<Int>
    /// Whether all of its strings are known to be storable without Unicode's tables (`TextRules.isPlain`).
    let hasPlainStrings: Bool

    /// All of its bytes. Kind, dataset and the key's length come before the key.
    package var range: Range<Int> { key.lowerBound - 7..<fields.upperBound }

    /// See `WriteOperation.noErasureAfter`.
    package var noErasureAfter: LogIndex? { operand.flatMap { condition == .absent ? LogIndex($0) : nil } }
    /// See `WriteOperation.shownDigest`.
    package var shownDigest: UInt64? { operand.flatMap { condition == .none ? $0 : nil } }

    /// See `WriteOperation.concernsErasure`.
    package var concernsErasure: Bool { isErasure || noErasureAfter != nil }

    /// A field that an operation gives.
    package struct Field {
        static var headBytes: Int { 7 }
        package let id: FieldID
        let kind: UInt8
        /// The length of the content, or `RecordLayout.lengthNull`.
        let length: Int32
        /// The content's range; empty for null.
        package let content: Range<Int>
        package var isNull: Bool { length < 0 }

        /// The field that begins at this offset, which an `EncodedOperation` has found whole.
        @inline(__always)
        init(at offset: Int, in bytes: RawSpan) {
            // With the byte before it, in one load.
            let head = bytes.uncheckedUInt64(offset &- 1)
            id = FieldID(rawValue: UInt16(truncatingIfNeeded: head >> 40))
            kind = UInt8(truncatingIfNeeded: head >> 32)
            length = Int32(truncatingIfNeeded: head)
            let start = offset &+ Self.headBytes
            content = Range(uncheckedBounds: (start, start &+ Int(max(0, length))))
        }
    }

    /// Reads an operation, and throws if it or one of its values is malformed. Allocates only for lists, and for text
    /// that is not Latin.
    package init(from reader: inout ByteReader) throws(DecodingError) {
        let number: UInt8 = try reader.readUInt8()
        guard let kind = WriteOperation.Kind(encoded: number) else {
            throw .invalid(at: reader.position - 1, "unknown kind of write")
        }
        (self.kind, isErasure) = (kind, number == WriteOperation.Kind.erasure)
        dataset = DatasetID(rawValue: try reader.readUInt32())
        let keyBytes = try reader.readSpan16(max: Limits.recordKeyBytes).byteCount
        key = reader.position - keyBytes..<reader.position
        var operand: UInt64?
        condition = try WriteCondition(from: &reader, operand: &operand)
        self.operand = operand
        let count = try reader.readUInt16()
        let start = reader.position
        var isPlain = true
        for _ in 0..<count {
            let offset = reader.position
            let head = try reader.readUInt56()
            guard UInt16(truncatingIfNeeded: head >> 40) <= Limits.fieldID else {
                throw .invalid(at: offset, "impossible field number")
            }
            let length = Int32(truncatingIfNeeded: head)
            if length == RecordLayout.lengthNull { continue }
            let kind = UInt8(truncatingIfNeeded: head >> 32)
            let content = try reader.readSpan(Int(length))
            if kind == ValueKind.string.rawValue {
                if TextRules.isPlain(content) { continue }
                isPlain = false
            }
            guard Self.isValue(kind, content) else { throw .invalid(at: offset, "a value is malformed") }
        }
        fields = start..<reader.position
        hasPlainStrings = isPlain
    }

    /// Reads a count u16, and so many operations.
    package static func readAll(from reader: inout ByteReader) throws(DecodingError) -> [EncodedOperation] {
        let count = try reader.readCount16(minimumSize: 10)
        var operations: [EncodedOperation] = []
        operations.reserveCapacity(count)
        for _ in 0..<count { operations.append(try EncodedOperation(from: &reader)) }
        return operations
    }

    @inline(never)
    private static func isValue(_ kind: UInt8, _ content: RawSpan) -> Bool {
        guard let kind = ValueKind(rawValue: kind) else { return false }
        switch kind {
        case .bool: return content.byteCount == 1 && content.byte(0) <= 1
        case .int64, .double, .timestamp, .decimal, .date: return content.byteCount == kind.fixedBytes
        case .bytes: return true
        case .string, .list: return (try? Value(kind: kind, content: content)) != nil
        }
    }

    /// The field that is given after another, or the first; nil at the end.
    package func field(after other: Field?, in bytes: RawSpan) -> Field? {
        invariant(fields.upperBound <= bytes.byteCount, "an operation is looked for in other bytes")
        let offset = other?.content.upperBound ?? fields.lowerBound
        return offset < fields.upperBound ? Field(at: offset, in: bytes) : nil
    }

    /// The fields that it gives.
    package func mask(in bytes: RawSpan) -> FieldMask {
        var mask = FieldMask()
        var last: Field?
        while let field = field(after: last, in: bytes) {
            mask.insert(field.id)
            last = field
        }
        return mask
    }
}
