import Catalogue
import Core
import Cryptography
import Records

/// The keys of one index's entries. Their bytes are in the order in which a filter compares the values, null lowest.
///
///     key      index u32 | column… | the record's key
///     column   0 for null, or 1 and:
///              bool: a byte · int64, decimal (unscaled), date, timestamp: big-endian, sign bit inverted
///              double: the same, but all bits inverted if negative; −0 as 0
///              text: each byte plus 1, then 0. Beyond 96 bytes: 96 of them so, 1, 16 bytes of SHA-256 of the whole
///
/// No column begins with another of its kind. Texts that agree in 96 bytes are ordered by their hash.
package struct IndexKey: Sendable {
    /// Where the parts of an entry's key lie.
    package struct Parts {
        fileprivate var ends = InlineArray<3, Int>(repeating: IndexKey.prefixBytes)
        /// The record's key.
        package fileprivate(set) var key = 0..<0

        /// The bytes of the column at this position, as `IndexKey.append` makes them.
        package func column(_ position: Int) -> Range<Int> {
            (position == 0 ? IndexKey.prefixBytes : ends[position - 1])..<ends[position]
        }
    }

    package static let prefixBytes = 4
    /// The error for an entry that fails its checksum, has no record, or is missing.
    package static let damage = StoreError.corrupt(path: "indexes", what: "an entry is not the one that was written")
    private static let hashBytes = 16

    package let index: IndexDefinition
    /// For each column, the bytes of a value; nil for a text.
    private let widths: [Int?]

    /// - Parameter schema: the dataset's whole one, not what a plan shows of it.
    package init(_ index: IndexDefinition, _ schema: Schema) {
        self.index = index
        widths = index.columns.map { column in
            guard let kind = schema.field(column.field)?.kind else { unreachable("an index has an unknown field") }
            return kind == .decimal ? 8 : kind.fixedBytes
        }
    }

    // MARK: Encoding

    /// What all keys of the index begin with.
    package static func prefix(of index: UInt32) -> [UInt8] { withUnsafeBytes(of: index.bigEndian) { [UInt8]($0) } }

    /// The least key above all that begin with these bytes, which begin with an index's prefix.
    package static func end(ofPrefix prefix: consuming [UInt8]) -> [UInt8] {
        var end = prefix
        while end.last == .max { end.removeLast() }
        // No index has the last number, but a damaged key may.
        guard !end.isEmpty else { return [UInt8](repeating: .max, count: 512) }
        end[end.count - 1] += 1
        return end
    }

    /// Appends the column of a value: null, or one of a kind that an index can have. A text is taken as it is, so the
    /// caller folds it. A decimal must have the field's scale.
    package static func append(_ value: Value, to out: inout [UInt8]) {
        guard let kind = value.kind else { return out.append(0) }
        if case var .string(text) = value {
            return text.withUTF8 { append(kind, $0.span.bytes, folding: nil, to: &out) }
        }
        var writer = ByteWriter()
        value.encodeContent(into: &writer)
        let content = writer.bytes
        append(kind, content.span.bytes, folding: nil, to: &out)
    }

    /// Appends a record's column.
    ///
    /// - Returns: false for null.
    @discardableResult
    package static func append(_ column: Column, of record: borrowing RecordView, to out: inout [UInt8]) -> Bool {
        guard let slot = record.slot(of: column.field), slot.length >= 0, let kind = slot.kind else {
            out.append(0)
            return false
        }
        append(kind, record.content(slot), folding: column.folding, to: &out)
        return true
    }

    /// Appends what the column of every text with this beginning begins with. Only 96 bytes of it count.
    package static func append(beginning text: String, to out: inout [UInt8]) {
        out.append(1)
        for byte in text.utf8.prefix(Limits.indexTextBytes) { out.append(byte &+ 1) }
    }

    /// Appends the column of a value's content.
    static func append(_ kind: ValueKind, _ content: RawSpan, folding: Folding?, to out: inout [UInt8]) {
        out.append(1)
        let start = out.count
        switch kind {
        case .bool: content.withUnsafeBytes { out.append(contentsOf: $0) }
        case .int64, .timestamp, .date, .decimal:
            content.withUnsafeBytes { out.append(contentsOf: $0.dropFirst(kind == .decimal ? 1 : 0)) }
            out[start] ^= 0x80
        case .double:
            let bits: UInt64 = content.number(at: 0), sign: UInt64 = 1 << 63
            let ordered = bits > sign ? ~bits : bits | sign
            withUnsafeBytes(of: ordered.bigEndian) { out.append(contentsOf: $0) }
        case .string:
            content.withUnsafeBytes {
                if let folding { Fold.append($0, by: folding, to: &out) } else { out.append(contentsOf: $0) }
            }
            let cut = start + Limits.indexTextBytes
            let hash = out.count > cut ? SHA256.digest(of: Array(out[start...])).bytes : nil
            if hash != nil { out.removeLast(out.count - cut) }
            for position in start..<out.count { out[position] &+= 1 }
            out.append(hash == nil ? 0 : 1)
            if let hash { out += hash.prefix(hashBytes) }
        case .bytes, .list: unreachable("no index has a column of kind \(kind.name)")
        }
    }

    /// Appends the key of a record's entry.
    ///
    /// - Returns: how many of its bytes no other entry may begin with; 0 if there is no such rule, or a value is null.
    func appendEntry(of record: borrowing RecordView, key: RawSpan, to out: inout [UInt8]) -> Int {
        let start = out.count
        withUnsafeBytes(of: index.id.bigEndian) { out.append(contentsOf: $0) }
        var (unique, hasValues) = (0, true)
        for position in index.columns.indices {
            if !Self.append(index.columns[position], of: record, to: &out) { hasValues = false }
            if position + 1 == index.uniqueColumns, hasValues { unique = out.count - start }
        }
        key.withUnsafeBytes { out.append(contentsOf: $0) }
        return unique
    }

    // MARK: Decoding

    /// Splits the key of one of the index's entries. Throws damage if it is none.
    package func parts(of key: RawSpan) throws(StoreError) -> Parts {
        var (parts, position) = (Parts(), Self.prefixBytes)
        func byte(_ position: Int) throws(StoreError) -> UInt8 {
            guard position < key.byteCount else { throw Self.damage }
            return key.number(at: position)
        }
        for column in widths.indices {
            let hasValue = try byte(position) != 0
            position += 1
            if hasValue, let width = widths[column] {
                position += width
            } else if hasValue {
                let cut = position + Limits.indexTextBytes
                while position < cut, try byte(position) != 0 { position += 1 }
                position += try byte(position) == 0 ? 1 : 1 + Self.hashBytes
            }
            parts.ends[column] = position
        }
        guard position < key.byteCount else { throw Self.damage }
        parts.key = position..<key.byteCount
        return parts
    }

    /// What `appendEntry` returned for this key.
    func uniqueBytes(of key: RawSpan) throws(StoreError) -> Int {
        guard index.uniqueColumns > 0 else { return 0 }
        let parts = try parts(of: key)
        for position in 0..<index.uniqueColumns where parts.column(position).count == 1 { return 0 }
        return parts.column(index.uniqueColumns - 1).upperBound
    }

    /// The value in a column that `parts` has found; nil for a text beyond 96 bytes, which only its record has whole.
    package static func value(ofColumn column: RawSpan, _ field: FieldDefinition) -> Value? {
        guard column.byteCount > 1 else { return .null }
        let sign: UInt64 = 1 << 63
        switch field.kind {
        case .bool: return .bool(column.number(at: 1) != UInt8(0))
        case .int64: return .int64(Int64(bitPattern: column.number(at: 1) ^ sign))
        case .timestamp: return .timestamp(Int64(bitPattern: column.number(at: 1) ^ sign))
        case .decimal:
            return .decimal(DecimalValue(unscaled: Int64(bitPattern: column.number(at: 1) ^ sign), scale: field.scale))
        case .date: return .date(CalendarDate(day: column.number(at: 1) ^ Int32.min))
        case .double:
            let bits: UInt64 = column.number(at: 1)
            return .double(Double(bitPattern: bits >= sign ? bits ^ sign : ~bits))
        case .string:
            guard column.byteCount <= Limits.indexTextBytes + 2 else { return nil }
            let text = column.withUnsafeBytes { $0.dropFirst().dropLast().map { $0 &- 1 } }
            return .string(String(decoding: text, as: UTF8.self))
        case .bytes, .list: return nil
        }
    }
}
