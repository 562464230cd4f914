import Core

/// Reads objects of JSON: one a line, or one after the other, in a list or without. Holds a block and an object.
package final class JSONRows: RowReader {
    /// How the objects are arranged.
    package enum Layout: Equatable, Sendable {
        /// One object a line. A line that is wrong does not keep the next from being read.
        case lines
        /// Objects with or without commas and line ends between them. `start` is the offset of the first.
        case sequence(start: Int)
        /// Objects between brackets, all of which must be closed.
        case list(List)
    }

    /// A container of records, or of groups of records.
    package enum Level: Equatable, Sendable {
        case array
        /// An object. The names of its members are codes, which the rows have in `column`; nil leaves them out.
        case object(column: String?)

        package var column: String? { if case let .object(column) = self { column } else { nil } }
    }

    /// The column of the values in `{"07201": "An Lạc"}`.
    package static let bareColumn: String = "value"

    package struct List: Equatable, Sendable {
        /// The offset after the opening bracket.
        package let start: Int
        /// The number of objects around the list.
        var depth: Int
        /// The containers from the list itself to the one that has the records; at least one.
        package var levels: [Level] = [.array]
        /// A record is a single value instead of an object.
        package var hasBareValues: Bool = false
        /// The member of each object that is the record; nil if the object is.
        package var member: String?

        /// A list whose objects are the records, until `member` is set.
        package init(start: Int, depth: Int) { (self.start, self.depth) = (start, depth) }
    }

    /// What a member's name means in the dataset that is imported.
    package enum MemberRole { case key, field, unknown }

    private let layout: Layout
    private let role: ((String) -> MemberRole)?
    private var source: TextBlocks
    private var buffer: [UInt8] = []
    private var position = 0
    private var line = 1
    private var isEnded = false
    private var cells: JSONObjectCells
    private let levels: [Level]
    /// The index of the innermost level that is open.
    private var level: Int = 0
    private var codes: JSONCodes?
    /// The number of the last object.
    private var number = 0

    private var objects = 0
    /// The text before the list.
    private var head: [UInt8] = []
    /// After the last object: the member around the list that speaks of further pages.
    package private(set) var pageMember: String?
    /// After the last object: a member around the list that has another list of objects.
    package private(set) var otherList: String?

    /// The first line whose code is in no cell, as far as the rows are read; 0 for none.
    package var droppedCodeLine: Int { codes?.droppedLine ?? 0 }

    package var names: [String] { cells.names }

    /// - Parameter role: tells further records after a list from other objects, such as links.
    package init(_ source: consuming TextBlocks, _ layout: Layout, role: ((String) -> MemberRole)? = nil) {
        self.role = role
        self.source = source
        self.layout = layout
        if case let .list(list) = layout { levels = list.levels } else { levels = [.array] }
        cells = JSONObjectCells(reserving: levels.compactMap(\.column))
        codes = levels == [.array] ? nil : JSONCodes(levels)
    }

    package func next(_ row: inout FileRow) throws(FileRefusal) -> Bool {
        switch layout {
        case .lines: return try nextLine(&row)
        case let .sequence(start): return try nextObject(&row, start, in: nil)
        case let .list(list): return try nextObject(&row, list.start, in: list)
        }
    }

    /// Reads on, and keeps what is not read.
    private func fill() throws(FileRefusal) {
        buffer.removeFirst(position)
        position = 0
        guard buffer.count <= InputLimits.lineBytes else {
            throw FileRefusal("the record has more than \(ByteSize.text(InputLimits.lineBytes))", line: line)
        }
        isEnded = !(try source.append(to: &buffer, atLeast: buffer.count))
    }

    // MARK: Lines

    private func nextLine(_ row: inout FileRow) throws(FileRefusal) -> Bool {
        while true {
            guard let end = buffer[position...].firstIndex(of: 0x0A) ?? (isEnded ? buffer.count : nil) else {
                try fill()
                continue
            }
            guard position < buffer.count else { return false }
            let text = position..<end
            row.reset(line: line)
            position = min(end + 1, buffer.count)
            line += 1
            let isEmpty = buffer[text].allSatisfy { $0 == 0x20 || $0 == 0x09 || $0 == 0x0D }
            if isEmpty { continue }
            row.fault = buffer.withUnsafeBytes { cells.read(UnsafeRawBufferPointer(rebasing: $0[text]), into: &row) }
            return true
        }
    }

    // MARK: Objects

    private func nextObject(_ row: inout FileRow, _ start: Int, in list: List?) throws(FileRefusal) -> Bool {
        if line == 1, position == 0, buffer.isEmpty { try skip(start) }
        while true {
            while position < buffer.count, [0x20, 0x0A, 0x0D, 0x09, UInt8(ascii: ",")].contains(buffer[position]) {
                if buffer[position] == 0x0A { line += 1 }
                position += 1
            }
            if position == buffer.count {
                guard isEnded else {
                    try fill()
                    continue
                }
                guard list == nil else { throw cutOff }
                return false
            }
            let isKeyed = levels[level] != .array
            if let list, buffer[position] == (isKeyed ? UInt8(ascii: "}") : UInt8(ascii: "]")) {
                guard level == 0 else {
                    (level, position) = (level - 1, position + 1)
                    continue
                }
                try checkEnd(depth: list.depth)
                otherList = JSONPage.otherList(in: head + buffer[position...])
                pageMember = JSONPage.member(in: head + buffer[position...], records: objects)
                return false
            }
            guard buffer[position] == (isKeyed ? 0x22 : UInt8(ascii: "{")) else {
                throw FileRefusal("expected an object with members", line: line)
            }
            guard let (object, opensGroup) = nextEntry(isKeyed: isKeyed) else {
                guard !isEnded else {
                    throw FileRefusal(
                        "the file ends inside an object: it is cut off, or a closing quotation mark or brace is missing",
                        line: line, remedy: "save or download the whole file again, or close the object of this line")
                }
                try fill()
                continue
            }
            defer {
                line += buffer[position..<object.upperBound].reduce(0) { $1 == 0x0A ? $0 + 1 : $0 }
                position = object.upperBound
            }
            guard !opensGroup else {
                level += 1
                continue
            }
            // A whole list may appear in one line. Each object has a number of its own, by which an import knows how
            // far it is.
            number = max(line, number + 1)
            objects += 1
            row.reset(line: number)
            let isBare: Bool = list?.hasBareValues == true
            if level == levels.count - 1, isBare || buffer[object.lowerBound] == UInt8(ascii: "{") {
                try read(object, member: list?.member, isBare: isBare, into: &row)
            } else {
                row.fault = "expected an object with members"
            }
            if row.fault == nil { codes?.fill(&row) }
            return true
        }
    }

    /// Where the buffer has the next value, or the bracket that opens the next group; nil if it does not end there.
    private func nextEntry(isKeyed: Bool) -> (range: Range<Int>, opensGroup: Bool)? {
        buffer.withUnsafeBytes { bytes in
            var cursor = TextCursor(bytes)
            cursor.position = position
            if isKeyed {
                guard let name = cursor.memberName(), !cursor.isAtEnd else { return nil }
                codes?.path[level] = name
            }
            let start = cursor.position
            if level + 1 < levels.count, cursor.take(UInt8(ascii: levels[level + 1] == .array ? "[" : "{")) {
                return (start..<cursor.position, true)
            }
            // A number may go on in the next block.
            guard cursor.skipValue(), !cursor.isAtEnd || bytes[start] == UInt8(ascii: "{") else { return nil }
            return (start..<cursor.position, false)
        }
    }

    private func read(_ object: Range<Int>, member: String?, isBare: Bool, into row: inout FileRow) throws(FileRefusal)
    {
        let fault = buffer.withUnsafeBytes { bytes -> String? in
            let text = UnsafeRawBufferPointer(rebasing: bytes[object])
            if isBare {
                let wrapped: [UInt8] = Array("{\"\(Self.bareColumn)\":".utf8) + Array(text) + [UInt8(ascii: "}")]
                return wrapped.withUnsafeBytes { cells.read($0, into: &row) }
            }
            guard let member else { return cells.read(text, into: &row) }
            guard var value = TextCursor(text).members().first(where: { $0.name == member })?.value,
                value.next == UInt8(ascii: "{"), case let start = value.position, value.skipNested()
            else {
                row.fault = "expected an object with members"
                return nil
            }
            return cells.read(UnsafeRawBufferPointer(rebasing: text[start..<value.position]), into: &row)
        }
        if let fault { throw FileRefusal(fault, line: line) }
    }

    private var cutOff: FileRefusal {
        FileRefusal(
            "the file is cut off: it ends before its brackets are closed", line: line,
            remedy: "save or download the whole file again")
    }

    /// Checks the text after the list. It may hold other members, but no more records, which would not be read.
    private func checkEnd(depth: Int) throws(FileRefusal) {
        while !isEnded { try fill() }
        // The brackets that are open.
        var open = [UInt8](repeating: UInt8(ascii: "{"), count: depth)
        let isEnd = buffer.withUnsafeBytes { bytes in
            var cursor = TextCursor(bytes)
            cursor.position = position + 1
            var lists = 0
            var hasRecord = false
            while !open.isEmpty, !cursor.isAtEnd {
                var member = cursor
                switch cursor.next {
                case 0x22:
                    if let name = member.memberName() {
                        if lists == 0, name == "fields", Self.skipColumns(&member) {
                            cursor = member
                            continue
                        }
                        // Objects whose codes are the keys have no member for the key.
                        let isCoded: Bool = levels.last?.column != nil && open.count > 2
                        if isOfARecord(name, isListed: lists > 0 || isCoded) { hasRecord = true }
                    }
                    if cursor.jsonString() != nil { continue }
                case UInt8(ascii: "["), UInt8(ascii: "{"):
                    open.append(cursor.next)
                    if cursor.next == UInt8(ascii: "[") { lists += 1 }
                case UInt8(ascii: "]"), UInt8(ascii: "}"): if open.removeLast() == UInt8(ascii: "[") { lists -= 1 }
                default: break
                }
                cursor.position += 1
            }
            cursor.skipSpace()
            return cursor.isAtEnd && !hasRecord
        }
        guard open.isEmpty else { throw cutOff }
        guard isEnd else {
            throw FileRefusal(
                "there is unexpected text after the list of records", line: line,
                remedy: "put all records into one list, or one object a line")
        }
    }

    /// Takes the list in which CKAN describes the columns. Its objects have an `id`, as records may have.
    private static func skipColumns(_ cursor: inout TextCursor) -> Bool {
        guard let names = cursor.firstObject?.members().map(\.name), names.contains("id"), names.contains("type"),
            names.allSatisfy(["id", "type", "info", "schema"].contains)
        else { return false }
        var end = cursor
        guard end.skipNested() else { return false }
        cursor = end
        return true
    }

    /// Whether a member after the list shows further records: in another list, or under their names as the first ones.
    private func isOfARecord(_ name: String, isListed: Bool) -> Bool {
        guard let role = role?(name) else { return isListed }
        if levels.last != .array, role == .key { return true }
        return isListed && role != .unknown
    }

    private func skip(_ start: Int) throws(FileRefusal) {
        while buffer.count < start, !isEnded { try fill() }
        position = min(start, buffer.count)
        head = Array(buffer[..<position])
        line += buffer[..<position].reduce(0) { $1 == 0x0A ? $0 + 1 : $0 }
    }
}
