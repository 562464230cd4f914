/// The value of a header field with its parameters (RFC 9110, 5.6.6), as
/// `form-data; name="file"; filename="list.xlsx"`. Parameters are bytes, since names of files come in any encoding.
struct HeaderParameters {
    /// The text before the parameters, in lower case.
    let value: String
    private var parameters: [(name: String, value: [UInt8])] = []

    /// Throws if a parameter has no value or no end, or is there twice: others could take the other one.
    init(_ text: some Sequence<UInt8>) throws(RequestFault) {
        var rest = Array(text)[...]
        value = Self.word(rest.prefix { $0 != UInt8(ascii: ";") })
        while let start = rest.firstIndex(of: UInt8(ascii: ";")) {
            rest = rest[(start + 1)...]
            let name = Self.word(rest.prefix { $0 != UInt8(ascii: "=") && $0 != UInt8(ascii: ";") })
            rest = rest.drop { $0 != UInt8(ascii: "=") && $0 != UInt8(ascii: ";") }
            guard rest.popFirst() == UInt8(ascii: "=") else {
                // A semicolon may stand at the end.
                guard name.isEmpty, rest.isEmpty else { throw Self.malformed }
                break
            }
            let value = try Self.parameter(&rest)
            guard self[name] == nil else { throw Self.malformed }
            parameters.append((name, value))
        }
    }

    subscript(name: String) -> [UInt8]? { parameters.first { $0.name == name }?.value }

    private static func parameter(_ rest: inout ArraySlice<UInt8>) throws(RequestFault) -> [UInt8] {
        guard rest.first == UInt8(ascii: "\"") else {
            var value = rest.prefix { $0 != UInt8(ascii: ";") }
            rest = rest[value.endIndex...]
            while let last = value.last, isSpace(last) { value.removeLast() }
            return Array(value)
        }
        rest.removeFirst()
        var value: [UInt8] = []
        while let byte = rest.popFirst() {
            if byte == UInt8(ascii: "\"") {
                guard rest.prefix(while: { $0 != UInt8(ascii: ";") }).allSatisfy(isSpace) else { throw malformed }
                return value
            }
            // Only what has to be escaped: some send paths of Windows, whose backslashes mean themselves.
            if byte == UInt8(ascii: "\\"), let next = rest.first, "\"\\".utf8.contains(next) {
                value.append(rest.removeFirst())
            } else {
                value.append(byte)
            }
        }
        throw malformed
    }

    /// The text without the blanks around it, and with ASCII letters in lower case.
    private static func word(_ text: ArraySlice<UInt8>) -> String {
        var word = text.drop(while: isSpace)
        while let last = word.last, isSpace(last) { word.removeLast() }
        return String(decoding: word.map(\.lowercased), as: UTF8.self)
    }

    private static func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x09 }

    private static let malformed = RequestFault.invalid(
        "a header field has a parameter that is none, as name=\"file\", or the same one twice")
}
