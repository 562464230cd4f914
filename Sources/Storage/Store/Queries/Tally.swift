import Access
import Core
import Records

/// What one answer to COUNT has counted: all records, and those of each value of the group's field.
package struct Tally {
    private struct Group {
        /// The value's content; nil for null.
        let content: [UInt8]?
        var records: UInt64
    }

    package private(set) var records: UInt64 = 0
    let field: FieldDefinition?
    /// The groups, ascending by value, null first.
    private var found: [Group] = []
    private var bytesLeft: Int
    /// What is left of `Limits.valueGroups` and `Limits.valueGroupBytes`, if they apply.
    private var valuesLeft: (count: Int, bytes: Int)
    /// Inverts the sign bit of a number's first byte, so that contents compare as their values do.
    private let signBit: UInt8
    /// Whether a record was not counted because of `valuesLeft`.
    package private(set) var hasTooManyValues: Bool = false

    /// What a group takes in a frame beside its content.
    private static let groupBytes = 13

    /// - Parameters:
    ///   - field: a bool, string, int64 or date; nil for no groups.
    ///   - bytesMax: of all groups in a frame.
    ///   - isByValues: `Query.groupsByValues`.
    package init(groupedBy field: FieldDefinition?, bytesMax: Int, isByValues: Bool = false) {
        (self.field, bytesLeft) = (field, bytesMax)
        valuesLeft = isByValues ? (Limits.valueGroups, Limits.valueGroupBytes) : (Int.max, Int.max)
        signBit = field?.kind == .int64 || field?.kind == .date ? 0x80 : 0
    }

    /// The groups, ascending by value, null first.
    package var groups: [(value: Value, records: UInt64)] { found.map { (value(of: $0.content), $0.records) } }

    /// The same, where a retired code counts as its successor.
    package func groups(counting successors: FieldSuccessors) -> [(value: Value, records: UInt64)] {
        guard let codes = successors.first(where: { $0.field == field?.id })?.codes else { return groups }
        var merged = Tally(groupedBy: field, bytesMax: .max)
        for (value, records) in groups {
            guard case .string(let code) = value else {
                merged.add(records, to: merged.position(of: value))
                continue
            }
            merged.add(records, to: merged.position(of: .string(codes.current(of: code))))
        }
        return merged.groups
    }

    private func value(of content: [UInt8]?) -> Value {
        guard let content, let kind = field?.kind else { return .null }
        if kind == .string { return .string(String(decoding: content, as: UTF8.self)) }
        let number: Int64 = content.reduce(0) { $0 << 8 | Int64($1) }
        if kind == .date { return .date(CalendarDate(day: Int32(truncatingIfNeeded: number))) }
        return kind == .bool ? .bool(number != 0) : .int64(number)
    }

    /// Counts a record, in no group if it withholds the field. False, and nothing is counted, if there is no space for
    /// its group.
    @inline(__always)
    package mutating func add(_ record: borrowing MaskedRecord) -> Bool {
        guard let id = field?.id, record.mask.contains(id) else {
            records += 1
            return true
        }
        guard let group = position(of: record) else { return false }
        add(1, to: group)
        return true
    }

    mutating func add(_ count: UInt64, to group: Int?) {
        records += count
        if let group { found[group].records += count }
    }

    /// The position of the record's group, which is made if it is new. Nil if there is no space; the first always fits.
    mutating func position(of record: borrowing MaskedRecord) -> Int? {
        guard let id = field?.id else { return nil }
        return record.withContent(of: id) { position(ofContent: $0) }
    }

    /// The position of a value's group, likewise.
    mutating func position(of value: Value) -> Int? {
        switch value {
        case let .bool(flag): withUnsafeBytes(of: UInt8(flag ? 1 : 0)) { position(ofContent: $0) }
        case let .int64(number): withUnsafeBytes(of: number.bigEndian) { position(ofContent: $0) }
        case let .date(date): withUnsafeBytes(of: date.day.bigEndian) { position(ofContent: $0) }
        case var .string(text): text.withUTF8 { position(ofContent: UnsafeRawBufferPointer($0)) }
        default: position(ofContent: nil)
        }
    }

    private mutating func position(ofContent content: UnsafeRawBufferPointer?) -> Int? {
        var (low, high) = (0, found.count)
        while low < high {
            let middle = (low + high) / 2
            let order = Self.order(found[middle].content, content, signBit: signBit)
            if order == 0 { return middle }
            if order < 0 { low = middle + 1 } else { high = middle }
        }
        if let content {
            hasTooManyValues = valuesLeft.count == 0 || content.count > valuesLeft.bytes
            if hasTooManyValues { return nil }
            valuesLeft = (valuesLeft.count - 1, valuesLeft.bytes - content.count)
        }
        let bytes = Self.groupBytes + (content?.count ?? 0)
        guard found.isEmpty || found.count < Limits.countGroups && bytes <= bytesLeft else { return nil }
        bytesLeft -= bytes
        found.insert(Group(content: content.map { [UInt8]($0) }, records: 0), at: low)
        return low
    }

    private static func order(_ a: [UInt8]?, _ b: UnsafeRawBufferPointer?, signBit: UInt8) -> Int {
        guard let a, let b else { return (a == nil ? 0 : 1) - (b == nil ? 0 : 1) }
        for position in 0..<min(a.count, b.count) where a[position] != b[position] {
            let flip: UInt8 = position == 0 ? signBit : 0
            return Int(a[position] ^ flip) - Int(b[position] ^ flip)
        }
        return a.count - b.count
    }
}
