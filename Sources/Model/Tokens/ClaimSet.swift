import Catalogue
import Core
import JSON

/// The members of a JSON object as a token has them: its header or its claims. Texts are compared as bytes.
package struct ClaimSet: Equatable, Sendable {
    private(set) var members: [Document.Member]

    /// Reads one JSON object: no name twice, at any level, and at most `Limits.tokenDepth` levels.
    init(_ bytes: [UInt8]) throws(InputError) {
        var reader = JSONReader(bytes, file: "")
        reader.keepsFractionsAsText = true
        reader.levelsMax = Limits.tokenDepth
        guard let members = try reader.whole().members else { throw InputError(file: "", "it is no JSON object") }
        self.members = members
    }

    private subscript(name: String) -> Document? { members.first { $0.name.utf8.elementsEqual(name.utf8) }?.value }

    package func has(_ name: String) -> Bool { self[name] != nil }

    /// The text, the number as it was written, or nil: there is no such claim, or it is a list, an object or null.
    package func text(_ name: String) -> String? { self[name]?.scalarText }

    /// Whether the claim is this value, or a list that holds it.
    package func holds(_ name: String, _ value: String) -> Bool {
        equals(name, value) || self[name]?.array?.contains { $0.isText(value) } == true
    }

    /// Whether the claim is a text of words between spaces, as `scope` is (RFC 8693, 4.2), and has this one.
    func has(_ name: String, word: String) -> Bool {
        text(name)?.utf8.split(separator: UInt8(ascii: " ")).contains { $0.elementsEqual(word.utf8) } == true
    }

    /// The claim that marks the token as one of a sandbox key; nil if there is none.
    var sandboxClaim: String? {
        members.first { Issuer.marksSandbox($0.name.utf8, ($0.value.string ?? "").utf8) }?.name
    }

    /// Makes the nested claim at a path such as `realm_access.roles` a claim of that name, unless there is one.
    mutating func lift(_ path: String) {
        guard !has(path), let value = Self.value(at: Array(path.utf8)[...], in: members) else { return }
        members.append(Document.Member(path, value))
    }

    /// The value at a path. Names may have dots themselves: the longest that fits is taken.
    private static func value(at path: ArraySlice<UInt8>, in members: [Document.Member]) -> Document? {
        let fitting = members.filter { member in
            path.starts(with: member.name.utf8)
                && [nil, UInt8(ascii: ".")].contains(path.dropFirst(member.name.utf8.count).first)
        }
        guard let member = fitting.max(by: { $0.name.utf8.count < $1.name.utf8.count }) else { return nil }
        let rest = path.dropFirst(member.name.utf8.count)
        return rest.isEmpty ? member.value : value(at: rest.dropFirst(), in: member.value.members ?? [])
    }

    /// Whether the claim is this one value.
    package func equals(_ name: String, _ value: String) -> Bool { self[name]?.isText(value) == true }

    /// A time in whole seconds since 1970 (NumericDate of RFC 7519, 2), whether written as a number or as a text; nil
    /// if the claim is no time, or one after the year 9999.
    package func seconds(_ name: String) -> Int64? {
        guard let text = text(name) else { return nil }
        let digits = text.utf8
        let isPlain = digits.allSatisfy { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        if isPlain, (1...12).contains(digits.count) {
            let seconds = digits.reduce(Int64(0)) { $0 * 10 + Int64($1 - UInt8(ascii: "0")) }
            return seconds <= Self.lastSecond ? seconds : nil
        }
        // Some libraries write 1.7987625E9, or parts of a second.
        let allowed = Array("0123456789.eE+".utf8)
        guard digits.count <= 32, digits.allSatisfy(allowed.contains),
            let number = Double(text), number >= 0, number <= Double(Self.lastSecond)
        else { return nil }
        return Int64(number)
    }

    /// 9999-12-31T23:59:59Z.
    private static let lastSecond: Int64 = 253_402_300_799
}

extension Document {
    /// A text, a number or a truth value as it was written; nil for anything else.
    fileprivate var scalarText: String? {
        switch self {
        case .string(let text): text
        case .int(let number): String(number)
        case .bool(let value): String(value)
        case .null, .double, .array, .object: nil
        }
    }

    fileprivate func isText(_ value: String) -> Bool { scalarText?.utf8.elementsEqual(value.utf8) == true }
}
