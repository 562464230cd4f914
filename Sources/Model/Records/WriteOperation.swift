import Core

/// What must hold of the record before an operation.
public enum WriteCondition: Equatable, Sendable {
    case none
    case absent
    case present
    /// The record was last changed by the entry of this index.
    case modifiedAt(LogIndex)

    @inline(__always)
    package init(from reader: inout ByteReader) throws(DecodingError) {
        var operand: UInt64?
        try self.init(from: &reader, operand: &operand)
    }

    /// - Parameter operand: set to `WriteOperation.noErasureAfter` with `absent`, or to its `shownDigest` with `none`.
    @inline(__always)
    init(from reader: inout ByteReader, operand: inout UInt64?) throws(DecodingError) {
        switch try reader.readUInt8() {
        case 0: self = .none
        case 1: self = .absent
        case 2: self = .present
        case 3: self = .modifiedAt(LogIndex(try reader.readUInt64()))
        case 4: (self, operand) = (.absent, try reader.readUInt64())
        case 5: (self, operand) = (.none, try reader.readUInt64())
        default: throw .invalid(at: reader.position - 1, "unknown condition of a write")
        }
    }
}

/// One operation on one record.
public struct WriteOperation: Equatable, Sendable {
    public enum Kind: UInt8, Sendable {
        /// The whole record: a field that is not given is null.
        case put = 1
        /// The given fields of an existing record.
        case update = 2
        /// Removes the record; none there is no error.
        case delete = 3

        /// The number of an erasure. It has no case, which would break programs that switch over the kinds.
        static var erasure: UInt8 { 4 }

        /// The kind of an encoded operation. An erasure is a deletion.
        @inline(__always)
        package init?(encoded number: UInt8) { self.init(rawValue: number == Self.erasure ? 3 : number) }
    }

    public var kind: Kind
    public var dataset: DatasetID
    public var key: [UInt8]
    public var condition: WriteCondition
    public var fields: [Field]
    private var isMarked: Bool = false
    /// See `EncodedFields`. They are sent before `fields`.
    var encodedCount: UInt16 = 0, encodedFields: [UInt8] = []
    /// With the condition `absent`: the write is refused if any record of the dataset was erased after this index.
    package var noErasureAfter: LogIndex?
    /// With the condition `none`: the write is refused unless the writer sees the record, and the
    /// values that it replaces have this `ShownDigest`.
    package var shownDigest: UInt64?

    /// Whether it is a deletion that was made by `erasure(of:in:if:)`.
    public var isErasure: Bool { isMarked && kind == .delete }

    /// Whether it needs the owner, and a connection with the feature of erasures.
    package var concernsErasure: Bool { isErasure || noErasureAfter != nil }

    /// A deletion that no restoration from the archive and no undo takes back. Only the dataset's owner may erase.
    /// Without the condition `present` it also succeeds for a missing record, and so covers an earlier deletion.
    public static func erasure(
        of key: [UInt8], in dataset: DatasetID, if condition: WriteCondition = .none
    ) -> WriteOperation {
        var operation: WriteOperation = .init(kind: .delete, dataset: dataset, key: key, condition: condition)
        operation.isMarked = true
        return operation
    }

    public struct Field: Equatable, Sendable {
        public var id: FieldID
        public var value: Value

        public init(_ id: FieldID, _ value: Value) {
            self.id = id
            self.value = value
        }
    }

    public init(kind: Kind, dataset: DatasetID, key: [UInt8], condition: WriteCondition = .none, fields: [Field] = []) {
        self.kind = kind
        self.dataset = dataset
        self.key = key
        self.condition = condition
        self.fields = fields
    }

    /// The value that it gives the field; nil if it gives none.
    package func value(of field: FieldID) -> Value? {
        for given in fields where given.id == field { return given.value }
        return nil
    }

    // Layout, the same in the protocol: kind u8, dataset u32, key string16, condition u8 (0 none, 1 absent, 2 present,
    // 3 modified at, 4 absent and no erasure after, 5 shown digest) and u64 for the last three, count u16, then each
    // field: id u16, kind u8 (0 for null), length i32, content.

    package func encode(into out: inout ByteWriter) {
        out.write(isErasure ? Kind.erasure : kind.rawValue)
        out.write(dataset.rawValue)
        out.write16(key)
        switch condition {
        case .none:
            out.write(UInt8(shownDigest == nil ? 0 : 5))
            if let shownDigest { out.write(shownDigest) }
        case .absent:
            out.write(UInt8(noErasureAfter == nil ? 1 : 4))
            if let noErasureAfter { out.write(noErasureAfter.rawValue) }
        case .present: out.write(UInt8(2))
        case let .modifiedAt(index):
            out.write(UInt8(3))
            out.write(index.rawValue)
        }
        out.write(encodedCount + UInt16(fields.count))
        if encodedCount > 0 { out.write(raw: encodedFields) }
        for field in fields {
            out.write(inMemory: (field.id.rawValue.bigEndian, field.value.kind?.rawValue ?? 0))
            out.write(field.value.encodedLength)
            field.value.encodeContent(into: &out)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.position
        let number: UInt8 = try reader.readUInt8()
        guard let kind = Kind(encoded: number) else { throw .invalid(at: start, "unknown kind of write") }
        let dataset = DatasetID(try reader.readUInt32())
        let key = try reader.copiedBytes16(max: Limits.recordKeyBytes)
        var operand: UInt64?
        let condition = try WriteCondition(from: &reader, operand: &operand)
        let count = try reader.readCount16(minimumSize: 7)
        var fields: [Field] = []
        fields.reserveCapacity(count)
        for _ in 0..<count { fields.append(try Field(from: &reader)) }
        self.init(kind: kind, dataset: dataset, key: key, condition: condition, fields: fields)
        isMarked = number == Kind.erasure
        if condition == .none { shownDigest = operand } else { noErasureAfter = operand.map { LogIndex($0) } }
    }
}

extension WriteOperation.Field {
    init(from reader: inout ByteReader) throws(DecodingError) {
        let number = try reader.readUInt16()
        let start = reader.position
        let kind = try reader.readUInt8()
        let length = try reader.readInt32()
        guard number <= Limits.fieldID else { throw .invalid(at: start - 2, "impossible field number") }
        if length == RecordLayout.lengthNull {
            self.init(FieldID(number), .null)
            return
        }
        guard length >= 0, let kind = ValueKind(rawValue: kind) else { throw .invalid(at: start, "unknown kind of value") }
        let content = try reader.readSpan(Int(length))
        do { self.init(FieldID(number), try Value(kind: kind, content: content)) } catch { throw .invalid(at: start, "a value is malformed") }
    }
}
