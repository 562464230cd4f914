import Core

/// Writes JSON (RFC 8259) as bytes, value by value, and inserts the commas. The caller balances `begin` and `end`.
package struct JSONText: Sendable {
    /// What was written so far.
    package private(set) var bytes: [UInt8] = []
    private let escaping: JSONEscaping
    /// A value precedes the next one in its object or array.
    private var needsComma = false

    /// - Parameter capacity: bytes to reserve.
    package init(_ escaping: JSONEscaping, capacity: Int = 256) {
        self.escaping = escaping
        bytes.reserveCapacity(capacity)
    }

    // MARK: Structure

    /// Opens an object.
    package mutating func begin() { open(UInt8(ascii: "{")) }
    /// Closes an object.
    package mutating func end() { close(UInt8(ascii: "}")) }
    /// Opens an array.
    package mutating func beginArray() { open(UInt8(ascii: "[")) }
    /// Closes an array.
    package mutating func endArray() { close(UInt8(ascii: "]")) }

    /// A member's name; its value comes next.
    package mutating func name(_ name: String) {
        string(name)
        bytes.append(UInt8(ascii: ":"))
        needsComma = false
    }

    /// A member's name that is JSON already, with quotation marks and colon.
    package mutating func name(written name: [UInt8]) {
        raw(written: name)
        needsComma = false
    }

    /// Puts the next member or element on a new line, after `indent` spaces.
    package mutating func lineBeforeValue(indent: Int = 0) {
        separate()
        lineBeforeEnd(indent: indent)
        needsComma = false
    }

    /// Puts the closing bracket on a new line, after `indent` spaces.
    package mutating func lineBeforeEnd(indent: Int = 0) {
        bytes.append(UInt8(ascii: "\n"))
        bytes.append(contentsOf: repeatElement(UInt8(ascii: " "), count: indent))
    }

    private mutating func open(_ bracket: UInt8) {
        separate()
        bytes.append(bracket)
        needsComma = false
    }

    private mutating func close(_ bracket: UInt8) {
        bytes.append(bracket)
        needsComma = true
    }

    @inline(__always)
    private mutating func separate() {
        if needsComma { bytes.append(UInt8(ascii: ",")) }
        needsComma = true
    }

    // MARK: Values

    /// `null`.
    package mutating func null() { word("null") }
    /// `true` or `false`.
    package mutating func bool(_ value: Bool) { word(value ? "true" : "false") }

    /// A value that is JSON already.
    package mutating func raw(written text: [UInt8]) {
        separate()
        bytes += text
    }

    /// A whole number.
    package mutating func int(_ value: Int64) {
        separate()
        if value < 0 { bytes.append(UInt8(ascii: "-")) }
        digits(value.magnitude)
    }

    /// A whole number that may be above `Int64.max`.
    package mutating func unsigned(_ value: UInt64) {
        separate()
        digits(value)
    }

    /// The shortest text that reads as the same number; `null` for infinity and NaN, which JSON lacks.
    package mutating func double(_ value: Double) {
        guard value.isFinite else { return null() }
        separate()
        bytes += value.description.utf8
    }

    /// A string.
    package mutating func string(_ text: String) {
        var text = text
        text.withUTF8 { string(utf8: UnsafeRawBufferPointer($0)) }
    }

    /// A string from its bytes, which are not checked to be UTF-8.
    package mutating func string(utf8 text: UnsafeRawBufferPointer) {
        separate()
        escaping.quote(text, into: &bytes)
    }

    /// The string `YYYY-MM-DD`. A negative number is written as 0.
    package mutating func date(year: Int, month: Int, day: Int) {
        separate()
        bytes.append(UInt8(ascii: "\""))
        digits(UInt64(clamping: year), atLeast: 4)
        bytes.append(UInt8(ascii: "-"))
        digits(UInt64(clamping: month), atLeast: 2)
        bytes.append(UInt8(ascii: "-"))
        digits(UInt64(clamping: day), atLeast: 2)
        bytes.append(UInt8(ascii: "\""))
    }

    private mutating func word(_ text: StaticString) {
        separate()
        text.withUTF8Buffer { bytes.append(contentsOf: $0) }
    }

    /// Writes the digits, with leading zeros up to `width`, which is at most 20.
    private mutating func digits(_ value: UInt64, atLeast width: Int = 1) {
        withUnsafeTemporaryAllocation(byteCount: 20, alignment: 1) { buffer in
            var (rest, index) = (value, buffer.count)
            repeat {
                index -= 1
                buffer[index] = UInt8(ascii: "0") + UInt8(rest % 10)
                rest /= 10
            } while rest > 0 || buffer.count - index < width
            bytes.append(contentsOf: UnsafeRawBufferPointer(rebasing: buffer[index...]))
        }
    }

    // MARK: Members and documents

    /// A member whose value is a string.
    package mutating func member(_ name: String, _ value: String) {
        self.name(name)
        string(value)
    }

    /// A member whose value is a whole number.
    package mutating func member(_ name: String, _ value: Int) {
        self.name(name)
        int(Int64(value))
    }

    /// A member whose value is `true` or `false`.
    package mutating func member(_ name: String, _ value: Bool) {
        self.name(name)
        bool(value)
    }

    /// A whole tree of values.
    ///
    /// - Parameter indent: the spaces before the current line; each member and element then gets a line of its own, two
    ///   spaces deeper. Nil writes no white space.
    package mutating func document(_ document: Document, indent: Int? = nil) {
        let deeper = indent.map { $0 + 2 }
        switch document {
        case .null: null()
        case let .bool(value): bool(value)
        case let .int(value): int(value)
        case let .double(value): double(value)
        case let .string(text): string(text)
        case let .array(values):
            beginArray()
            for value in values {
                if let deeper { lineBeforeValue(indent: deeper) }
                self.document(value, indent: deeper)
            }
            if let indent, !values.isEmpty { lineBeforeEnd(indent: indent) }
            endArray()
        case let .object(members):
            begin()
            for member in members {
                if let deeper { lineBeforeValue(indent: deeper) }
                name(member.name)
                if indent != nil { bytes.append(UInt8(ascii: " ")) }
                self.document(member.value, indent: deeper)
            }
            if let indent, !members.isEmpty { lineBeforeEnd(indent: indent) }
            end()
        }
    }
}
