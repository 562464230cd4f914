import Catalogue
import Core

/// The members of a JSON object as a token has them: its header or its claims. Texts are compared as bytes.
package struct ClaimSet: Equatable, Sendable {
    /// A value, by the range of its text in `texts`. A number is the text that was written, and so are true and false.
    enum Value: Equatable, Sendable {
        case scalar(Range<Int>)
        /// The scalars of a list, by their indices in `elements`.
        case list(Range<Int>)
        /// An object, as the JSON that was written. It is read only if an issuer names a claim in it.
        case object(Range<Int>)
        /// null, or an object that is no claim itself.
        case other
    }

    struct Member: Equatable, Sendable {
        var name: Range<Int>
        var value: Value
    }

    /// Names and values without escapes, one after the other: a token is read with few allocations.
    var texts: [UInt8] = []
    var members: [Member] = []
    var elements: [Range<Int>] = []

    private subscript(name: String) -> Value? { members.first { equals($0.name, name) }?.value }

    private func equals(_ range: Range<Int>, _ text: String) -> Bool {
        range.count == text.utf8.count && texts[range].elementsEqual(text.utf8)
    }

    package func has(_ name: String) -> Bool { self[name] != nil }

    /// The text, the number as it was written, or nil: there is no such claim, or it is a list, an object or null.
    package func text(_ name: String) -> String? {
        guard case let .scalar(range)? = self[name] else { return nil }
        return String(decoding: texts[range], as: UTF8.self)
    }

    /// Whether the claim is this value, or a list that holds it.
    package func holds(_ name: String, _ value: String) -> Bool {
        switch self[name] {
        case let .scalar(range)?: equals(range, value)
        case let .list(ranges)?: elements[ranges].contains { equals($0, value) }
        case .object?, .other?, nil: false
        }
    }

    /// Whether the claim is a text of words between spaces, as `scope` is (RFC 8693, 4.2), and has this one.
    func has(_ name: String, word: String) -> Bool {
        guard case let .scalar(range)? = self[name] else { return false }
        return texts[range].split(separator: UInt8(ascii: " ")).contains { $0.elementsEqual(word.utf8) }
    }

    /// The claim that marks the token as one of a sandbox key; nil if there is none.
    var sandboxClaim: String? {
        for member in members {
            guard case let .scalar(range) = member.value, Issuer.marksSandbox(texts[member.name], texts[range]) else {
                continue
            }
            return String(decoding: texts[member.name], as: UTF8.self)
        }
        return nil
    }

    /// Makes the nested claim at a path such as `realm_access.roles` a claim of that name, unless there is one.
    mutating func lift(_ path: String) {
        guard !has(path), let (set, value) = nested(Array(path.utf8)[...]) else { return }
        let name = keep(path.utf8)
        switch value {
        case let .scalar(range):
            let text = keep(set.texts[range])
            members.append(Member(name: name, value: .scalar(text)))
        case let .list(ranges):
            let first = elements.count
            for range in set.elements[ranges] {
                let element = keep(set.texts[range])
                elements.append(element)
            }
            members.append(Member(name: name, value: .list(first..<elements.count)))
        case .object, .other: members.append(Member(name: name, value: .other))
        }
    }

    /// The value at a path, with the object that has it. Names may have dots themselves: the longest that fits is
    /// taken.
    private func nested(_ path: ArraySlice<UInt8>) -> (ClaimSet, Value)? {
        let fitting = members.filter { member in
            path.starts(with: texts[member.name])
                && [nil, UInt8(ascii: ".")].contains(path.dropFirst(member.name.count).first)
        }
        guard let member = fitting.max(by: { $0.name.count < $1.name.count }) else { return nil }
        guard member.name.count < path.count else { return (self, member.value) }
        guard case let .object(range) = member.value else { return nil }
        return (try? ClaimsReader.read(Array(texts[range])))?.nested(path.dropFirst(member.name.count + 1))
    }

    /// Appends to `texts`, and returns where.
    mutating func keep(_ bytes: some Sequence<UInt8>) -> Range<Int> {
        let start = texts.count
        texts += bytes
        return start..<texts.count
    }

    /// Whether the claim is this one value.
    package func equals(_ name: String, _ value: String) -> Bool {
        guard case let .scalar(range)? = self[name] else { return false }
        return equals(range, value)
    }

    /// A time in whole seconds since 1970 (NumericDate of RFC 7519, 2), whether written as a number or as a text; nil
    /// if the claim is no time, or one after the year 9999.
    package func seconds(_ name: String) -> Int64? {
        guard case let .scalar(range)? = self[name] else { return nil }
        let digits = texts[range]
        let isPlain = digits.allSatisfy { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        if isPlain, (1...12).contains(digits.count) {
            let seconds = digits.reduce(Int64(0)) { $0 * 10 + Int64($1 - UInt8(ascii: "0")) }
            return seconds <= Self.lastSecond ? seconds : nil
        }
        // Some libraries write 1.7987625E9, or parts of a second.
        let allowed = Array("0123456789.eE+".utf8)
        guard digits.count <= 32, digits.allSatisfy(allowed.contains),
            let number = Double(String(decoding: digits, as: UTF8.self)), number >= 0, number <= Double(Self.lastSecond)
        else { return nil }
        return Int64(number)
    }

    /// 9999-12-31T23:59:59Z.
    private static let lastSecond: Int64 = 253_402_300_799
}
