import Core
@testable import Records

/// Records as they stand in the store and in answers, and the operations that write them.
let recordTargets = [
    FuzzTarget(
        name: "record",
        run: { bytes in
            guard let view = try? RecordView(bytes.span.bytes) else { return }
            _ = try? view.verify(key: [UInt8]("key".utf8).span.bytes)
            _ = try? view.value(of: FieldID(1))
            guard let values = try? view.values() else { return }
            guard values.count <= bytes.count else { throw FuzzFinding(what: "more values than bytes") }
        },
        seeds: {
            [
                RecordCodec.encode(
                    key: Array("key".utf8), schemaVersion: 3, modifiedAt: LogIndex(9), time: LogTime(milliseconds: 5),
                    fields: [
                        (FieldID(1), .string("Bắc Giang"), .string), (FieldID(2), .int64(-5), .int64), (FieldID(3), .null, .date),
                        (FieldID(9), .list(["a", "b"]), .list),
                    ])
            ]
        }),
    FuzzTarget(
        name: "write-operation",
        run: {
            try expectStable(
                "WriteOperation", $0, decode: { try $0.reading { reader throws(DecodingError) in try WriteOperation(from: &reader) } },
                encode: { operation in written { operation.encode(into: &$0) } })
        },
        seeds: {
            let fields = [WriteOperation.Field(FieldID(1), .string("x")), .init(FieldID(2), .bool(true)), .init(FieldID(3), .double(.nan))]
            return [
                written { WriteOperation(kind: .put, dataset: DatasetID(7), key: [65], condition: .modifiedAt(LogIndex(5)), fields: fields).encode(into: &$0) },
                written { WriteOperation.erasure(of: [65], in: DatasetID(7)).encode(into: &$0) },
                written { WriteOperation(kind: .delete, dataset: DatasetID(7), key: [65], condition: .present).encode(into: &$0) },
            ]
        }),
    FuzzTarget(
        name: "plain-put", run: { try compareInPlace($0) },
        seeds: {
            let values: [Value] = [
                .string("Nguyễn Thị Ở"), .bool(true), .int64(-5), .double(0.5), .decimal(DecimalValue(unscaled: 1_234, scale: 2)),
                .date(CalendarDate(day: 20_000)), .timestamp(1_000), .bytes([1, 2, 3]), .null,
            ]
            let fields = values.enumerated().map { WriteOperation.Field(FieldID(UInt16($0.offset + 1)), $0.element) }
            return [fields, Array(fields.prefix(2)), fields.reversed(), []].map { fields in
                written { WriteOperation(kind: .put, dataset: DatasetID(7), key: Array("khóa".utf8), fields: fields).encode(into: &$0) }
            }
        }),
]

/// A field of each kind, with what can be asked of it.
private let schemaOfAllKinds = Schema(
    version: 3,
    fields: [
        FieldDefinition(id: FieldID(1), name: "text", kind: .string, required: true, maxBytes: 24), FieldDefinition(id: FieldID(2), name: "yes", kind: .bool),
        FieldDefinition(id: FieldID(3), name: "number", kind: .int64), FieldDefinition(id: FieldID(4), name: "real", kind: .double),
        FieldDefinition(id: FieldID(5), name: "money", kind: .decimal, scale: 2), FieldDefinition(id: FieldID(6), name: "day", kind: .date),
        FieldDefinition(id: FieldID(7), name: "moment", kind: .timestamp), FieldDefinition(id: FieldID(8), name: "raw", kind: .bytes, maxBytes: 8),
        FieldDefinition(id: FieldID(9), name: "many", kind: .list),
    ])

/// An operation says the same where it lies as its values do, breaks the same rule, and makes the same record.
private func compareInPlace(_ bytes: [UInt8]) throws {
    var reader = ByteReader(bytes.span.bytes)
    var other = ByteReader(bytes.span.bytes)
    let encoded = try? EncodedOperation(from: &reader), operation = try? WriteOperation(from: &other)
    if encoded == nil, operation == nil { return }
    guard let encoded, let operation, reader.position == other.position, operation.kind == encoded.kind, operation.condition == encoded.condition,
        operation.dataset == encoded.dataset, operation.key == Array(bytes[encoded.key])
    else { throw FuzzFinding(what: "an operation is another one where it lies") }
    let (index, time) = (LogIndex(7), LogTime(milliseconds: 9))
    var found: (record: [UInt8], violation: SchemaViolation?) = ([], nil)
    var expected = found
    do throws(SchemaViolation) {
        try schemaOfAllKinds.append(recordOf: encoded, in: bytes.span.bytes, over: nil, modifiedAt: index, time: time, level: .newest, to: &found.record)
    } catch { found.violation = error }
    do throws(SchemaViolation) {
        try schemaOfAllKinds.check(operation.fields.map { ($0.id, $0.value) }, complete: operation.kind == .put)
        let fields = schemaOfAllKinds.fields.map { ($0.id, operation.value(of: $0.id) ?? .null, $0.kind) }
        expected.record = RecordCodec.encode(key: operation.key, schemaVersion: 3, modifiedAt: index, time: time, fields: fields)
    } catch { expected.violation = error }
    guard found == expected else { throw FuzzFinding(what: "an operation's bytes make \(found), its values \(expected)") }
}
