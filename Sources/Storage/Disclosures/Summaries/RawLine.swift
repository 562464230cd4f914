import Glibc

/// The members of a line that summaries need, as they are in the file: with their escapes, and without the outer
/// quotation marks or brackets. It allocates nothing, and is valid only as long as the line's bytes.
struct RawLine {
    typealias Bytes = UnsafeRawBufferPointer

    private static var none: Bytes { Bytes(start: nil, count: 0) }
    private static var quote: UInt8 { UInt8(ascii: "\"") }

    private(set) var time: Bytes = none, node: Bytes = none, event: Bytes = none, id: Bytes = none
    private(set) var principal: Bytes = none, dataset: Bytes = none, right: Bytes = none
    private(set) var purpose: Bytes = none, endUser: Bytes = none, selection: Bytes = none
    /// `keys` or `notFound`.
    private(set) var keys: Bytes = none, persons: Bytes = none
    private(set) var keyCount: Int = 0
    private(set) var isNotFound: Bool = false, isLookup: Bool = false, isUnstated: Bool = false

    /// Whether the bytes begin and end as a line does, and have none of the zeros that a power cut leaves.
    static func isFramed(_ line: Bytes) -> Bool {
        let opening: StaticString = #"{"time":""#
        guard let base = line.baseAddress, line.count > opening.utf8CodeUnitCount else { return false }
        return memcmp(base, opening.utf8Start, opening.utf8CodeUnitCount) == 0
            && line[line.count - 2] == UInt8(ascii: "}") && memchr(base, 0, line.count) == nil
    }

    /// Returns nil unless the line is as a node writes it: flat, and without white space.
    init?(_ line: Bytes) {
        guard Self.isFramed(line) else { return nil }
        var start = 1
        while start < line.count - 1 {
            guard line[start] == Self.quote, let colon = Self.end(ofStringAt: start, in: line), colon + 2 < line.count,
                line[colon] == UInt8(ascii: ":"), let (end, strings) = Self.end(ofValueAt: colon + 1, in: line),
                end == line.count - 2 || line[end] == UInt8(ascii: ",")
            else { return nil }
            let value = Bytes(rebasing: line[colon + 2..<max(colon + 2, end - 1)])
            take(Bytes(rebasing: line[start + 1..<colon - 1]), value, strings: strings)
            start = end + 1
        }
        guard !event.isEmpty, !principal.isEmpty else { return nil }
    }

    /// Whether it shows records.
    var isRead: Bool { event.equals("read") && !isNotFound }

    @inline(__always)
    private mutating func take(_ name: Bytes, _ value: Bytes, strings: Int) {
        if name.equals("time") { time = value }
        if name.equals("node") { node = value }
        if name.equals("event") { event = value }
        if name.equals("id") { id = value }
        if name.equals("principal") { principal = value }
        if name.equals("dataset") { dataset = value }
        if name.equals("right") { right = value }
        if name.equals("askedFields") { isLookup = true }
        if name.equals("purpose") { purpose = value }
        if name.equals("unstated") { isUnstated = true }
        if name.equals("endUser") { endUser = value }
        if name.equals("selection") { selection = value }
        if name.equals("persons") { persons = value }
        guard name.equals("keys") || name.equals("notFound") else { return }
        keys = value
        keyCount = strings
        isNotFound = name.count > 4
    }

    /// The offset after a value, and the number of strings in it.
    private static func end(ofValueAt start: Int, in line: Bytes) -> (end: Int, strings: Int)? {
        if line[start] == quote { return end(ofStringAt: start, in: line).map { ($0, 1) } }
        // An opening bracket is two below its closing one.
        let isList = line[start] | 0x20 == UInt8(ascii: "{")
        var offset = isList ? start + 1 : start
        var strings = 0
        while offset < line.count - 1 {
            let byte = line[offset]
            if isList, byte == line[start] + 2 { return (offset + 1, strings) }
            if !isList, byte == UInt8(ascii: ",") || byte == UInt8(ascii: "}") { return (offset, 0) }
            guard byte > 0x20, let next = byte == quote ? end(ofStringAt: offset, in: line) : offset + 1 else { break }
            if byte == quote { strings += 1 }
            offset = next
        }
        return nil
    }

    /// The offset after a string's closing quotation mark.
    @inline(__always)
    private static func end(ofStringAt start: Int, in line: Bytes) -> Int? {
        var offset = start + 1
        while offset < line.count - 1 {
            if line[offset] == quote { return offset + 1 }
            offset &+= line[offset] == UInt8(ascii: "\\") ? 2 : 1
        }
        return nil
    }
}

extension UnsafeRawBufferPointer {
    /// Whether these are the bytes of the text.
    @inline(__always)
    func equals(_ text: StaticString) -> Bool {
        count == text.utf8CodeUnitCount && baseAddress.map { memcmp($0, text.utf8Start, count) == 0 } == true
    }

    /// Whether it has the same bytes as the other.
    func hasSameBytes(as other: UnsafeRawBufferPointer) -> Bool {
        guard count == other.count, let base = baseAddress, let otherBase = other.baseAddress else {
            return count == other.count
        }
        return memcmp(base, otherBase, count) == 0
    }
}
