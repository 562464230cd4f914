import Core
import Records

/// The columns of a file of records: the key, then fields in any order.
package struct RecordColumns: Equatable, Sendable {
    package var keyName: String
    package var fields: [FieldDefinition]

    package init(keyName: String, fields: [FieldDefinition]) {
        self.keyName = keyName
        self.fields = fields
    }
}

/// The content of a record's field, borrowed from the record's bytes.
enum CellContent {
    case null, withheld, masked
    case bool(Bool)
    case int64(Int64)
    case double(Double)
    case decimal(DecimalValue)
    case date(CalendarDate)
    /// Milliseconds since 1970.
    case timestamp(Int64)
    /// Well-formed UTF-8.
    case string(UnsafeRawBufferPointer)
    case bytes(UnsafeRawBufferPointer)
    /// Each element has a length of 2 bytes, and then that many bytes of well-formed UTF-8.
    case list(UnsafeRawBufferPointer)

    /// The most bytes that a value without a length of its own takes as text, with what is around it.
    static let fixedTextBytes = 64

    /// - Parameter record: the bytes that the view is of.
    @inline(__always)
    init(_ slot: RecordView.Slot?, in record: UnsafeRawBufferPointer) throws(RecordError) {
        guard let slot, slot.length != RecordLayout.lengthNull else {
            self = .null
            return
        }
        guard slot.length >= 0, let kind = slot.kind else {
            self = slot.length == RecordLayout.lengthMasked ? .masked : .withheld
            return
        }
        let content = UnsafeRawBufferPointer(rebasing: record[slot.offset..<slot.offset + Int(slot.length)])
        switch kind {
        // A view has made sure that these have their bytes.
        case .bool:
            guard content[0] <= 1 else { throw .malformed("bool: a truth value is 0 or 1") }
            self = .bool(content[0] == 1)
        case .int64: self = .int64(Self.int64(content, 0))
        case .double: self = .double(Double(bitPattern: UInt64(bitPattern: Self.int64(content, 0))))
        case .decimal: self = .decimal(DecimalValue(unscaled: Self.int64(content, 1), scale: content[0]))
        case .date: self = .date(CalendarDate(day: Int32(bigEndian: content.loadUnaligned(as: Int32.self))))
        case .timestamp: self = .timestamp(Self.int64(content, 0))
        case .string:
            guard Self.isText(content) else { throw .malformed("string: not UTF-8") }
            self = .string(content)
        case .bytes: self = .bytes(content)
        case .list: self = .list(try Self.elements(content))
        }
    }

    private static func int64(_ bytes: UnsafeRawBufferPointer, _ offset: Int) -> Int64 {
        Int64(bigEndian: bytes.loadUnaligned(fromByteOffset: offset, as: Int64.self))
    }

    /// Whether it is well-formed UTF-8.
    static func isText(_ bytes: UnsafeRawBufferPointer) -> Bool {
        TextRules.isPlain(RawSpan(_unsafeBytes: bytes)) || String(validating: bytes, as: UTF8.self) != nil
    }

    /// Checks a list, and returns it without its count.
    private static func elements(_ content: UnsafeRawBufferPointer) throws(RecordError) -> UnsafeRawBufferPointer {
        guard content.count >= 2 else { throw .malformed("list: cut off") }
        let count = Int(content[0]) << 8 | Int(content[1])
        let elements = UnsafeRawBufferPointer(rebasing: content[2...])
        var position = 0
        for _ in 0..<count {
            guard let element = element(of: elements, at: &position) else { throw .malformed("list: cut off") }
            guard isText(element) else { throw .malformed("list: not UTF-8") }
        }
        guard position == elements.count else { throw .malformed("list: bytes left over") }
        return elements
    }

    /// The element that begins there; nil at the end.
    static func element(of list: UnsafeRawBufferPointer, at position: inout Int) -> UnsafeRawBufferPointer? {
        guard position + 2 <= list.count else { return nil }
        let start = position + 2
        let end = start + Int(list[position]) << 8 + Int(list[position + 1])
        guard end <= list.count else { return nil }
        position = end
        return UnsafeRawBufferPointer(rebasing: list[start..<end])
    }
}
