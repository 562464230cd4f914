import Core
import Records

/// A bounded step of counting: `preamble | selection | token bytes16`. With `Feature.orderAndGroups`, `group string16`
/// may follow.
package struct Count: WireMessage {
    package var preamble: RequestPreamble
    package var selection: Selection
    /// The token of the previous answer; empty starts at the beginning.
    package var token: [UInt8]
    /// The name of the field by whose values records are counted; empty for none.
    package var group: String

    package init(preamble: RequestPreamble, selection: Selection, token: [UInt8] = [], group: String = "") {
        (self.preamble, self.selection, self.token, self.group) = (preamble, selection, token, group)
    }

    package var opcode: Opcode { .count }

    package func encode(into out: inout ByteWriter) {
        preamble.encode(into: &out)
        selection.encode(into: &out)
        out.write16(token)
        if !group.isEmpty { out.write16(group) }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        try self.init(from: &reader, features: Feature.all)
    }

    /// - Parameter features: of the connection. Without them, bytes after the token are ignored.
    package init(from reader: inout ByteReader, features: UInt64) throws(DecodingError) {
        preamble = try RequestPreamble(from: &reader)
        selection = try Selection(from: &reader)
        token = try reader.copiedBytes16(max: Limits.pageTokenBytes)
        let hasGroup = features & Feature.orderAndGroups != 0 && !reader.isAtEnd
        group = hasGroup ? try reader.readString16(max: Limits.nameBytes) : ""
    }
}

/// The answer to COUNT: `info | records u64 | token bytes16`. The number is that of this step; an empty token says that
/// the count is complete. If the step has found groups, they follow: `count u32, (kind u8, length i32, content, records
/// u64) …`.
package struct Counted: WireMessage {
    /// The records of this step that have one value.
    package struct Group: Equatable, Sendable {
        /// A bool, string, int64, date or null. Null has the kind 0 and the length -1.
        package var value: Value
        package var records: UInt64

        package init(value: Value, records: UInt64) { (self.value, self.records) = (value, records) }
    }

    package var info: ReplyInfo
    package var records: UInt64
    package var token: [UInt8]
    /// The groups, ascending by value, null first.
    package var groups: [Group]

    package init(info: ReplyInfo, records: UInt64, token: [UInt8] = [], groups: [Group] = []) {
        (self.info, self.records, self.token, self.groups) = (info, records, token, groups)
    }

    package var opcode: Opcode { .counted }

    package func encode(into out: inout ByteWriter) {
        info.encode(into: &out)
        out.write(records)
        out.write16(token)
        guard !groups.isEmpty else { return }
        out.write(UInt32(groups.count))
        for group in groups {
            out.write(group.value.kind?.rawValue ?? 0)
            switch group.value {
            case let .bool(value): out.write32([value ? UInt8(1) : 0])
            case let .string(text): out.write32(text)
            case .int64, .date:
                out.write(UInt32(group.value.kind == .date ? 4 : 8))
                group.value.encodeContent(into: &out)
            default: out.write(UInt32.max)
            }
            out.write(group.records)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        info = try ReplyInfo(from: &reader)
        records = try reader.readUInt64()
        token = try reader.copiedBytes16(max: Limits.pageTokenBytes)
        groups = []
        guard !reader.isAtEnd else { return }
        for _ in 0..<(try reader.readCount32(minimumSize: 13)) {
            let (kind, length) = (ValueKind(rawValue: try reader.readUInt8()), try reader.readUInt32())
            let value: Value
            if length == .max {
                value = .null
            } else if kind == .bool, length == 1 {
                value = .bool(try reader.readBool())
            } else if kind == .int64, length == 8 {
                value = .int64(try reader.readInt64())
            } else if kind == .date, length == 4 {
                value = .date(CalendarDate(day: try reader.readInt32()))
            } else if kind == .string, let text = String(validating: try reader.copiedBytes(Int(length)), as: UTF8.self)
            {
                value = .string(text)
            } else {
                throw .invalid(at: reader.position, "not a value of a group")
            }
            groups.append(Group(value: value, records: try reader.readUInt64()))
        }
    }
}

extension WireError {
    /// A count by a field without a code list has met `Limits.valueGroups` or `Limits.valueGroupBytes`.
    package static let tooManyValues: WireError = WireError(
        .invalidRequest,
        detail: "the field has over \(Limits.valueGroups) values, or over 1 MiB of them: narrow the filter")
}
