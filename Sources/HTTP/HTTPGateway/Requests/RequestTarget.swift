import Core

/// A URL as a request's first line has it, taken apart: the path's parts and the query's, with their `%` escapes
/// resolved. Nothing is normalised, so that a key with a slash or two dots in it is that key.
package struct RequestTarget: Equatable, Sendable {
    /// The path's parts, without slashes. `/` is one empty part.
    package var path: [String]
    /// The query's parameters in their order.
    package let query: [Parameter]

    /// A part of the query, `name=value`.
    package struct Parameter: Equatable, Sendable {
        package let name: String
        package let value: String
        /// The name stands alone, without `=`.
        package let isBare: Bool
    }

    /// Parses a target. Throws if it does not begin with a slash (or a scheme and a host), if an escape is malformed,
    /// or if the decoded bytes are not UTF-8.
    package init(_ text: String) throws(RequestFault) {
        var rest = Array(text.utf8)[...]
        // A proxy may send the whole URL. Who it was sent to does not matter.
        if let authority = Self.afterScheme(rest) {
            rest = authority
            rest = rest[(rest.firstIndex { $0 == UInt8(ascii: "/") || $0 == UInt8(ascii: "?") } ?? rest.endIndex)...]
            if rest.first != UInt8(ascii: "/") { rest = Array("/".utf8 + Array(rest))[...] }
        }
        guard rest.first == UInt8(ascii: "/") else { throw .invalid("the URL must begin with a slash") }
        let end = rest.firstIndex(of: UInt8(ascii: "?")) ?? rest.endIndex
        let parts = rest[rest.index(after: rest.startIndex)..<end]
        var path: [String] = []
        path.reserveCapacity(6)
        for part in parts.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false) {
            path.append(try Self.decoded(part, plusIsSpace: false))
        }
        self.path = path
        var query: [Parameter] = []
        if end < rest.endIndex {
            for part in rest[rest.index(after: end)...].split(separator: UInt8(ascii: "&")) {
                let middle = part.firstIndex(of: UInt8(ascii: "=")) ?? part.endIndex
                let name = try Self.decoded(part[..<middle], plusIsSpace: true)
                let value = try Self.decoded(part[middle...].dropFirst(), plusIsSpace: true)
                query.append(Parameter(name: name, value: value, isBare: middle == part.endIndex))
            }
        }
        self.query = query
    }

    /// What follows `scheme://` (RFC 3986, 3.1); nil if the text does not begin with that.
    private static func afterScheme(_ text: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        func isLetter(_ byte: UInt8) -> Bool { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte.lowercased) }
        guard let first = text.first, isLetter(first) else { return nil }
        let rest = text.drop { isLetter($0) || "0123456789+-.".utf8.contains($0) }
        return rest.starts(with: "://".utf8) ? rest.dropFirst(3) : nil
    }

    private static func decoded(_ part: ArraySlice<UInt8>, plusIsSpace: Bool) throws(RequestFault) -> String {
        if part.allSatisfy({ $0 < 0x80 && $0 != UInt8(ascii: "%") && $0 != UInt8(ascii: "+") }) {
            return String(decoding: part, as: UTF8.self)
        }
        guard let text = PercentEncoding.decoded(part, plusIsSpace: plusIsSpace) else {
            throw .invalid(
                "the URL must be UTF-8, and each % in it followed by two hexadecimal digits; write %25 for %")
        }
        return text
    }
}
