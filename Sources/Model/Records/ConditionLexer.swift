import Core

/// Cuts a condition's text into tokens, by bytes. It must not outlive those bytes.
struct ConditionLexer {
    enum Kind {
        case word(String)
        case number(String)
        case text(String)
        case attribute(String)
        case symbol(String)
        case end
    }

    struct Token {
        let kind: Kind
        /// The offsets of its first byte, and of the byte after its last.
        let position: Int, end: Int
    }

    private let bytes: UnsafeBufferPointer<UInt8>
    private var offset: Int = 0

    init(_ bytes: UnsafeBufferPointer<UInt8>) { self.bytes = bytes }

    /// Returns all tokens. The last one is `end`.
    static func tokens(of text: String) throws(ConditionError) -> [Token] {
        try Array(text.utf8).withUnsafeBufferPointer { bytes throws(ConditionError) in
            var lexer = ConditionLexer(bytes)
            var tokens: [Token] = []
            while true {
                let token: Token = try lexer.next()
                tokens.append(token)
                if case .end = token.kind { return tokens }
            }
        }
    }

    /// Whether a condition can name a column by this text.
    static func isName(_ text: String) -> Bool {
        text.utf8.first.map(isLetter) == true && text.utf8.allSatisfy { isLetter($0) || isDigit($0) }
            && text.uppercased() != "NOT"
    }

    var isAtEnd: Bool { offset == bytes.count }

    /// Passes these bytes if they come next.
    mutating func take(_ expected: some Collection<UInt8>) -> Bool {
        guard bytes[offset...].starts(with: expected) else { return false }
        offset += expected.count
        return true
    }

    mutating func next() throws(ConditionError) -> Token {
        skip { $0 == UInt8(ascii: " ") || $0 == 9 || $0 == 10 || $0 == 13 }
        let start: Int = offset
        let kind: Kind = try isAtEnd ? .end : kind(at: start)
        return Token(kind: kind, position: start, end: offset)
    }

    private mutating func kind(at start: Int) throws(ConditionError) -> Kind {
        offset += 1
        switch bytes[start] {
        case let byte where Self.isLetter(byte):
            skip { Self.isLetter($0) || Self.isDigit($0) }
            return .word(string(from: start))
        case let byte where Self.isDigit(byte) || byte == UInt8(ascii: "-"):
            skip { Self.isDigit($0) || $0 == UInt8(ascii: ".") }
            if take(ascii: "e") || take(ascii: "E") {
                _ = take(ascii: "+") || take(ascii: "-")
                skip(while: Self.isDigit)
            }
            return .number(string(from: start))
        case UInt8(ascii: "'"): return .text(try quoted(at: start))
        case UInt8(ascii: "$"): return .attribute(try attribute(at: start))
        case UInt8(ascii: "<"): _ = take(ascii: "=") || take(ascii: ">")
        case UInt8(ascii: ">"), UInt8(ascii: "!"): _ = take(ascii: "=")
        case UInt8(ascii: "="), UInt8(ascii: "("), UInt8(ascii: ")"), UInt8(ascii: ","): break
        default: throw ConditionError(position: start, message: "unexpected character")
        }
        return .symbol(string(from: start))
    }

    private mutating func quoted(at start: Int) throws(ConditionError) -> String {
        var text: String = ""
        while true {
            let first: Int = offset
            skip { $0 != UInt8(ascii: "'") }
            text += string(from: first)
            guard take(ascii: "'") else {
                throw ConditionError(position: start, message: "a text without its closing '")
            }
            guard take(ascii: "'") else { return text }
            text += "'"
        }
    }

    private mutating func attribute(at start: Int) throws(ConditionError) -> String {
        guard take("principal.".utf8) else {
            throw ConditionError(position: start, message: "expected $principal.name")
        }
        let first: Int = offset
        skip { Self.isLetter($0) || Self.isDigit($0) }
        // What is stored must be read again: a longer one would decode nowhere.
        guard offset - first <= Limits.nameBytes else {
            throw ConditionError(position: start, message: "an attribute's name has at most \(Limits.nameBytes) bytes")
        }
        return string(from: first)
    }

    private mutating func take(ascii: Unicode.Scalar) -> Bool { take(CollectionOfOne(UInt8(ascii: ascii))) }
    private mutating func skip(while fits: (UInt8) -> Bool) { while !isAtEnd, fits(bytes[offset]) { offset += 1 } }

    private func string(from start: Int) -> String {
        String(decoding: UnsafeBufferPointer(rebasing: bytes[start..<offset]), as: UTF8.self)
    }

    private static func isLetter(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte) || (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(byte)
            || byte == UInt8(ascii: "_")
    }

    private static func isDigit(_ byte: UInt8) -> Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) }
}

extension ConditionLexer.Token {
    /// Reads the token as a literal of the field's kind.
    func value(for field: FieldDefinition, level: Level, literal: Condition.LiteralReader?) throws(ConditionError)
        -> Value
    {
        let text: String = try text(for: field)
        let value: Value
        do throws(ValueTextError) {
            value = try Value(text: text, kind: field.kind, scale: field.scale, level: level)
        } catch {
            guard let other = literal?(text, field) else { throw fail(error.message) }
            value = other
        }
        // A list's bytes are more than its text's: each element has its length.
        guard value.encodedLength <= Limits.conditionTextBytes else {
            throw fail("a value has at most \(Limits.conditionTextBytes) bytes")
        }
        return value
    }

    private func text(for field: FieldDefinition) throws(ConditionError) -> String {
        switch (kind, field.kind) {
        case (.text, .int64), (.text, .double), (.text, .bool):
            throw fail("expected a \(field.kind.name) without quotation marks")
        case let (.text(text), _), let (.number(text), .int64), let (.number(text), .double),
            let (.number(text), .decimal):
            return text
        case (.number, _): throw fail("expected a \(field.kind.name) in quotation marks")
        case let (.word(word), .bool): return word.lowercased()
        default: throw fail("expected a value")
        }
    }

    private func fail(_ message: String) -> ConditionError { ConditionError(position: position, message: message) }
}
