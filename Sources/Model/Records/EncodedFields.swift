import Core

/// The fields of a write in the bytes that are sent, so that an import makes no `Value` of a text.
package struct EncodedFields: Sendable {
    package private(set) var mask: FieldMask = FieldMask()
    /// Whether a value is `withheld`. It can be read back, but not sent.
    package private(set) var hasWithheld: Bool = false
    private var count: UInt16 = 0
    private var out: ByteWriter

    package init(capacity: Int) { out = ByteWriter(capacity: capacity) }

    package var byteCount: Int { out.count }

    /// The value must fit its field, or be `withheld`.
    package mutating func add(_ field: FieldID, _ value: Value) {
        if case .withheld = value { hasWithheld = true }
        addHead(field, kind: value.kind?.rawValue ?? 0, length: value.encodedLength)
        value.encodeContent(into: &out)
    }

    /// The text must be storable, and fit its field.
    package mutating func add(_ field: FieldID, text: UnsafeRawBufferPointer) {
        addHead(field, kind: ValueKind.string.rawValue, length: Int32(text.count))
        out.bytes.append(contentsOf: text)
    }

    private mutating func addHead(_ field: FieldID, kind: UInt8, length: Int32) {
        let head = UInt64(field.rawValue) << 48 | UInt64(kind) << 40 | UInt64(UInt32(bitPattern: length)) << 8
        withUnsafeBytes(of: head.bigEndian) {
            out.bytes.append(contentsOf: UnsafeRawBufferPointer(start: $0.baseAddress, count: 7))
        }
        mask.insert(field)
        count += 1
    }

    /// The values, in the order in which they were added.
    package var values: [(FieldID, Value)] {
        guard let values = try? out.bytes.reading(decode) else { unreachable("encoded fields cannot be read back") }
        return values
    }

    private func decode(_ reader: inout ByteReader) throws(DecodingError) -> [(FieldID, Value)] {
        var values: [(FieldID, Value)] = []
        values.reserveCapacity(Int(count))
        while !reader.isAtEnd {
            let field = FieldID(try reader.readUInt16())
            let kind = ValueKind(rawValue: try reader.readUInt8())
            let length = try reader.readInt32()
            guard let kind else {
                values.append((field, length == RecordLayout.lengthNull ? .null : .withheld))
                continue
            }
            let content = try reader.readSpan(Int(length))
            guard let value = try? Value(kind: kind, content: content) else {
                throw .invalid(at: 0, "a malformed value")
            }
            values.append((field, value))
        }
        return values
    }

    /// Gives them to an operation in place of its `fields`.
    package func fill(_ operation: inout WriteOperation) {
        invariant(!hasWithheld, "a withheld value is sent")
        operation.encodedCount = count
        operation.encodedFields = out.bytes
    }
}
