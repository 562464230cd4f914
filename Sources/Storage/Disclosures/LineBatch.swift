import Core
import Records

/// Lines on their way to the log, which lack only time and node. They share a few buffers, so that a line allocates
/// nothing. A line is named by its number in the batch.
package struct LineBatch: Sendable {
    struct Line: Sendable {
        var head: LineHead
        let id: UInt64
        let index: UInt64
        /// Where its part of `details` begins and ends.
        var details: (start: Int, end: Int)
        var hasSelection: Bool = false
        var keys: LinkedTexts.List = LinkedTexts.List()
        var persons: LinkedTexts.List = LinkedTexts.List()

        var charge: UInt64 { head.event.charge(keys: keys.count) + (head.isLookup ? 1 : 0) }
    }

    private(set) var lines: [Line] = []
    /// Each line's members between its head and its keys, as JSON.
    private(set) var details: [UInt8] = []
    /// Keys and persons, not yet escaped.
    private(set) var texts: LinkedTexts = LinkedTexts()
    private var headBytes: Int = 0

    /// About the bytes of a line's members from `time` to `index`.
    private static let openingBytes: Int = 128

    /// Creates a batch of these lines.
    package init(_ lines: [DisclosureLine] = []) { for line in lines { add(line) } }

    /// Whether it has no line.
    package var isEmpty: Bool { lines.isEmpty }
    /// The id of its first line.
    package var firstID: UInt64? { lines.first?.id }
    /// About the bytes that the lines will have in the file, without the escapes of keys and persons.
    package var bytes: Int { headBytes + details.count + texts.bytes }

    /// Returns what a line counts against the `recordsADay` of each of its agreements.
    package func charge(of line: Int) -> UInt64 { lines[line].charge }

    /// Returns the lines, and leaves an empty batch with the capacity for as many.
    package mutating func take() -> LineBatch {
        let taken: LineBatch = exchange(&self, with: LineBatch())
        guard taken.bytes <= Limits.disclosureBufferBytes else { return taken }
        lines.reserveCapacity(taken.lines.count)
        details.reserveCapacity(taken.details.count)
        texts.reserveCapacity(like: taken.texts)
        return taken
    }

    /// Adds a line without selection and keys, and returns its number. An empty `purpose` stands for the head's.
    package mutating func add(
        _ head: LineHead, id: UInt64, index: UInt64, purpose: String, caseNumber: String, endUser: String,
        signed: [String]
    ) -> Int {
        let start: Int = details.count
        if purpose.isEmpty { details += head.purpose } else { details.appendMember("purpose", purpose) }
        details.appendMember("case", caseNumber)
        details.appendMember("endUser", endUser)
        details.appendMember("signed", signed)
        lines.append(Line(head: head, id: id, index: index, details: (start, details.count)))
        headBytes += Self.openingBytes + head.members.count
        return lines.count - 1
    }

    /// Adds a part to the `selection` of the last line.
    package mutating func addCriterion(_ name: String, _ value: String) {
        let last: Int = lines.count - 1
        let isFirst: Bool = !lines[last].hasSelection
        // The comma replaces the closing brace.
        if !isFirst { details[details.count - 1] = UInt8(ascii: ",") }
        details.append(bytesMax: 16 + name.quotedBytesMax + value.quotedBytesMax) { end in
            if isFirst { end.put(json: #","selection":{"#) }
            end.put(quoting: name)
            end.put(json: ":")
            end.put(quoting: value)
            end.put(json: "}")
        }
        (lines[last].hasSelection, lines[last].details.end) = (true, details.count)
    }

    /// Gives a line another head with the same purpose.
    package mutating func replaceHead(of line: Int, by head: LineHead) {
        headBytes += head.members.count - lines[line].head.members.count
        lines[line].head = head
    }

    /// Adds a key to a line. It is UTF-8, which is not checked.
    package mutating func addKey(_ key: UnsafeRawBufferPointer?, to line: Int) {
        texts.append(key, to: &lines[line].keys)
    }

    /// Adds a person's number to a line, or a null.
    package mutating func addPerson(_ person: UnsafeRawBufferPointer?, to line: Int) {
        texts.append(person, to: &lines[line].persons)
    }

    /// Adds keys and persons to a line.
    package mutating func add(keys: TextList, persons: TextList, to line: Int) {
        for index in 0..<keys.count { keys.withText(at: index) { addKey($0, to: line) } }
        for index in 0..<persons.count { persons.withText(at: index) { addPerson($0, to: line) } }
    }

    /// Adds a complete line with a head of its own, and returns its number.
    @discardableResult
    package mutating func add(_ line: DisclosureLine) -> Int {
        let number: Int = add(
            LineHead(of: line), id: line.id, index: line.index, purpose: "", caseNumber: line.caseNumber,
            endUser: line.endUser, signed: line.signed)
        for part in line.selection { addCriterion(part.name, part.value) }
        if let day = line.day {
            details.appendMember("day", CalendarDate(day: day.rawValue).text)
            details.appendMember("requests", line.counts.requests)
            details.appendMember("records", line.counts.records)
            details.appendMember("keysNotFound", line.counts.notFound)
            details.appendMember("downloads", line.counts.downloads)
            lines[number].details.end = details.count
        }
        add(keys: line.keys, persons: line.persons, to: number)
        return number
    }
}
