import Core

/// What is wrong with a text that should be a JSON object, and at which byte.
package struct ClaimsFault: Error, Equatable, Sendable {
    package enum Kind: Sendable {
        case notUTF8, syntax, tooDeep, duplicateName, notAnObject
    }
    package var kind: Kind
    package var at: Int
}

/// Reads one JSON object (RFC 8259) and nothing around it: no name twice, at any level, and at most `Limits.tokenDepth`
/// levels. Each byte is read once, and what is nested is checked but not taken apart, so that a stranger's token costs
/// little.
struct ClaimsReader {
    private let bytes: [UInt8]
    private var position = 0
    private var set = ClaimSet()
    /// XXH3 of the names of the objects that are open, the innermost object's last.
    private var names: [UInt64] = []

    static func read(_ bytes: [UInt8]) throws(ClaimsFault) -> ClaimSet {
        var reader = ClaimsReader(bytes)
        return try reader.whole()
    }

    private init(_ bytes: [UInt8]) {
        self.bytes = bytes
        set.texts.reserveCapacity(bytes.count)
    }

    private mutating func whole() throws(ClaimsFault) -> ClaimSet {
        do { _ = try UTF8Span(validating: bytes.span) } catch { throw ClaimsFault(kind: .notUTF8, at: 0) }
        skipSpace()
        guard current == UInt8(ascii: "{") else { throw fault(.notAnObject) }
        try object(depth: Limits.tokenDepth, isWhole: true)
        skipSpace()
        guard position == bytes.count else { throw fault(.syntax) }
        return set
    }

    private func fault(_ kind: ClaimsFault.Kind) -> ClaimsFault { ClaimsFault(kind: kind, at: position) }

    private var current: UInt8? { position < bytes.count ? bytes[position] : nil }

    private mutating func skipSpace() {
        while let byte = current, byte == 0x20 || byte == 0x0A || byte == 0x0D || byte == 0x09 { position += 1 }
    }

    /// Takes a comma, or the end.
    private mutating func goesOn(_ end: UInt8) throws(ClaimsFault) -> Bool {
        skipSpace()
        guard let byte = current, byte == end || byte == UInt8(ascii: ",") else { throw fault(.syntax) }
        position += 1
        return byte != end
    }

    private mutating func takes(empty end: UInt8) -> Bool {
        position += 1
        skipSpace()
        guard current == end else { return false }
        position += 1
        return true
    }

    /// `isWhole`: it is the outermost one, whose members are kept.
    private mutating func object(depth: Int, isWhole: Bool) throws(ClaimsFault) {
        guard depth > 0 else { throw fault(.tooDeep) }
        guard !takes(empty: UInt8(ascii: "}")) else { return }
        let firstName = names.count
        repeat {
            skipSpace()
            guard current == UInt8(ascii: "\"") else { throw fault(.syntax) }
            let name = try string()
            names.append(hash(name))
            skipSpace()
            guard current == UInt8(ascii: ":") else { throw fault(.syntax) }
            position += 1
            let value = try value(depth: depth - 1, isClaim: isWhole)
            if isWhole { set.members.append(.init(name: name, value: value)) } else { forget(from: name.lowerBound) }
        } while try goesOn(UInt8(ascii: "}"))
        try checkNames(from: firstName)
    }

    /// Refuses a repeated name. It sorts the names' hashes, so a thousand names do not cost a million comparisons.
    private mutating func checkNames(from first: Int) throws(ClaimsFault) {
        let isTwice = names.withUnsafeMutableBufferPointer { names in
            names[first...].sort()
            return zip(names[first...], names[first...].dropFirst()).contains { $0 == $1 }
        }
        guard !isTwice else { throw fault(.duplicateName) }
        names.removeLast(names.count - first)
    }

    private func hash(_ range: Range<Int>) -> UInt64 {
        let none: [UInt8] = []
        return UInt64(truncatingIfNeeded: XXH3.hash(set.texts.span.bytes.extracting(range), none.span.bytes))
    }

    private mutating func forget(from mark: Int) { set.texts.removeLast(set.texts.count - mark) }

    private mutating func list(depth: Int, isClaim: Bool) throws(ClaimsFault) -> ClaimSet.Value {
        guard depth > 0 else { throw fault(.tooDeep) }
        let first = set.elements.count
        guard !takes(empty: UInt8(ascii: "]")) else { return .list(first..<first) }
        repeat {
            let mark = set.texts.count
            let element = try value(depth: depth - 1, isClaim: false)
            if isClaim, case let .scalar(range) = element { set.elements.append(range) } else { forget(from: mark) }
        } while try goesOn(UInt8(ascii: "]"))
        return .list(first..<set.elements.count)
    }

    /// `isClaim`: it is a member of the outermost object, so a list's elements and an object's text are kept.
    private mutating func value(depth: Int, isClaim: Bool) throws(ClaimsFault) -> ClaimSet.Value {
        skipSpace()
        switch current {
        case UInt8(ascii: "\"")?: return .scalar(try string())
        case UInt8(ascii: "{")?:
            let start = position
            try object(depth: depth, isWhole: false)
            return isClaim ? .object(set.keep(bytes[start..<position])) : .other
        case UInt8(ascii: "[")?: return try list(depth: depth, isClaim: isClaim)
        case UInt8(ascii: "t")?: return .scalar(try word("true"))
        case UInt8(ascii: "f")?: return .scalar(try word("false"))
        case UInt8(ascii: "n")?:
            forget(from: try word("null").lowerBound)
            return .other
        default: return .scalar(try number())
        }
    }

    private mutating func word(_ word: StaticString) throws(ClaimsFault) -> Range<Int> {
        let count = word.utf8CodeUnitCount
        let isThere = word.withUTF8Buffer { bytes[position...].starts(with: $0) }
        guard isThere else { throw fault(.syntax) }
        return keep(count)
    }

    /// Takes bytes over as they are.
    private mutating func keep(_ count: Int) -> Range<Int> {
        let start = set.texts.count
        set.texts += bytes[position..<position + count]
        position += count
        return start..<set.texts.count
    }

    private mutating func number() throws(ClaimsFault) -> Range<Int> {
        var end = position
        func digits() -> Int {
            let first = end
            while end < bytes.count, (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(bytes[end]) { end += 1 }
            return end - first
        }
        func takes(_ a: UInt8, _ b: UInt8) -> Bool {
            guard end < bytes.count, bytes[end] == a || bytes[end] == b else { return false }
            end += 1
            return true
        }
        _ = takes(UInt8(ascii: "-"), UInt8(ascii: "-"))
        let first = end
        let whole = digits()
        guard whole > 0, whole == 1 || bytes[first] != UInt8(ascii: "0") else { throw fault(.syntax) }
        if takes(UInt8(ascii: "."), UInt8(ascii: ".")), digits() == 0 { throw fault(.syntax) }
        if takes(UInt8(ascii: "e"), UInt8(ascii: "E")) {
            _ = takes(UInt8(ascii: "+"), UInt8(ascii: "-"))
            guard digits() > 0 else { throw fault(.syntax) }
        }
        return keep(end - position)
    }

    private mutating func string() throws(ClaimsFault) -> Range<Int> {
        position += 1
        let start = set.texts.count
        while true {
            // Up to the next byte that means something.
            var end = position
            while end < bytes.count, bytes[end] >= 0x20, bytes[end] != UInt8(ascii: "\""),
                bytes[end] != UInt8(ascii: "\\")
            { end += 1 }
            _ = keep(end - position)
            switch current {
            case UInt8(ascii: "\"")?:
                position += 1
                return start..<set.texts.count
            case UInt8(ascii: "\\")?: try escape()
            default: throw fault(.syntax)
            }
        }
    }

    private mutating func escape() throws(ClaimsFault) {
        guard position + 1 < bytes.count else { throw fault(.syntax) }
        let byte = bytes[position + 1]
        guard byte != UInt8(ascii: "u") else { return try unicodeEscape() }
        switch byte {
        case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "/"): set.texts.append(byte)
        case UInt8(ascii: "b"): set.texts.append(0x08)
        case UInt8(ascii: "f"): set.texts.append(0x0C)
        case UInt8(ascii: "n"): set.texts.append(0x0A)
        case UInt8(ascii: "r"): set.texts.append(0x0D)
        case UInt8(ascii: "t"): set.texts.append(0x09)
        default: throw fault(.syntax)
        }
        position += 2
    }

    private mutating func unicodeEscape() throws(ClaimsFault) {
        var code = try hexadecimal()
        if (0xD800..<0xDC00).contains(code) {
            let low = try hexadecimal()
            guard (0xDC00..<0xE000).contains(low) else { throw fault(.syntax) }
            code = 0x10000 + (code - 0xD800) << 10 + (low - 0xDC00)
        }
        guard let scalar = Unicode.Scalar(code) else { throw fault(.syntax) }
        set.texts += UTF8.encode(scalar) ?? UTF8.encodedReplacementCharacter
    }

    /// Takes `\u` and four digits.
    private mutating func hexadecimal() throws(ClaimsFault) -> UInt32 {
        guard position + 6 <= bytes.count, bytes[position] == UInt8(ascii: "\\"),
            bytes[position + 1] == UInt8(ascii: "u")
        else { throw fault(.syntax) }
        var code: UInt32 = 0
        for byte in bytes[position + 2..<position + 6] {
            guard let digit = Character(Unicode.Scalar(byte)).hexDigitValue else { throw fault(.syntax) }
            code = code << 4 | UInt32(digit)
        }
        position += 6
        return code
    }
}
