import Core
import JSON
import Records

/// Records as JSON lines, each an object with the key and every field, as `JSONWriter` has it; made from their bytes
/// without a `String` for each value. A decimal is a text, so that no digit is lost; a withheld value is
/// `{"withheld":true}`.
package struct JSONRecords: Sendable {
    private let fields: [FieldDefinition]
    /// What appears before each value: `{"key":`, then `,"field":`.
    private let names: [[UInt8]]
    private let namesBytes: Int

    package init(_ columns: RecordColumns) {
        fields = columns.fields
        names = ([columns.keyName] + fields.map(\.name)).enumerated().map { position, name in
            Array(((position == 0 ? "{" : ",") + JSONWriter.compact(.string(name)) + ":").utf8)
        }
        namesBytes = names.reduce(0) { $0 + $1.count }
    }

    /// Appends a record's line. Throws if the bytes are no record of this key, and appends nothing then.
    package func write(record: RawSpan, key: RawSpan, into out: inout [UInt8]) throws(RecordError) {
        let view = try RecordView(record)
        try view.verify(key: key)
        let texts = JSONEscaping.growthMax * (record.byteCount + key.byteCount)
        let most = texts + namesBytes + (fields.count + 2) * CellContent.fixedTextBytes
        try out.append(addingCapacity: most) { (output: inout OutputSpan<UInt8>) throws(RecordError) in
            try output.withUnsafeMutableBufferPointer { (buffer, count) throws(RecordError) in
                guard let start = buffer.baseAddress else { return }
                var text = TextOutput(start)
                names[0].withUnsafeBytes { text.write($0) }
                key.withUnsafeBytes { text.writeJSON(key: $0) }
                try record.withUnsafeBytes { (bytes) throws(RecordError) in
                    var position = view.start
                    for (number, field) in fields.enumerated() {
                        names[number + 1].withUnsafeBytes { text.write($0) }
                        text.writeJSON(try CellContent(view.slot(of: field.id, from: &position), in: bytes))
                    }
                }
                text.write("}\n")
                count = text.end - start
            }
        }
    }
}

extension TextOutput {
    /// Writes a key as text; hexadecimal digits after `0x` where it is not UTF-8.
    fileprivate mutating func writeJSON(key: UnsafeRawBufferPointer) {
        guard CellContent.isText(key) else {
            write("\"0x")
            write(hexadecimal: key)
            return write(UInt8(ascii: "\""))
        }
        writeJSON(text: key)
    }

    fileprivate mutating func writeJSON(_ content: CellContent) {
        switch content {
        case .null: write("null")
        case .withheld: write(#"{"withheld":true}"#)
        case .masked: write(#"{"masked":true}"#)
        case let .bool(value): value ? write("true") : write("false")
        case let .int64(value): write(value)
        // JSON has no infinity and no NaN.
        case let .double(value): value.isFinite ? write(value.description) : write("null")
        case let .decimal(value): quoted { $0.write(value) }
        case let .date(value): quoted { $0.write(value) }
        case let .timestamp(value): quoted { $0.write(timestamp: value) }
        case let .string(text): writeJSON(text: text)
        case let .bytes(bytes): quoted { $0.write(hexadecimal: bytes) }
        case let .list(elements):
            write(UInt8(ascii: "["))
            var position = 0
            while let element = CellContent.element(of: elements, at: &position) {
                let isFirst = position == element.count + 2
                if !isFirst { write(UInt8(ascii: ",")) }
                writeJSON(text: element)
            }
            write(UInt8(ascii: "]"))
        }
    }

    @inline(__always)
    private mutating func quoted(_ body: (inout TextOutput) -> Void) {
        write(UInt8(ascii: "\""))
        body(&self)
        write(UInt8(ascii: "\""))
    }
}
