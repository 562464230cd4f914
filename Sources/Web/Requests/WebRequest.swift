import Core
import NIOCore
import NIOHTTP1
import Wire

/// A request that has come whole, or whose body is still coming.
package struct WebRequest: Sendable {
    package let method: HTTPMethod
    package var target: RequestTarget
    package let headers: HTTPHeaders
    package let body: ByteBuffer
    /// The body, if it is taken while it comes; `body` is empty then.
    package var incoming: BodyReader?
    /// When its first line and its header fields had come.
    package let began: MonotonicTime

    package init(
        method: HTTPMethod, target: RequestTarget, headers: HTTPHeaders, body: ByteBuffer = ByteBuffer(),
        began: MonotonicTime = .now()
    ) {
        self.method = method
        self.target = target
        self.headers = headers
        self.body = body
        self.began = began
    }

    /// The value of a header field that may stand once; nil if it is not there.
    package func header(_ name: String) throws(Problem) -> String? {
        var found: String?
        for (other, value) in headers where other.equalsIgnoringCase(name) {
            guard found == nil else { throw .invalid("the header field \(name) is there twice") }
            found = value
        }
        return found
    }

    /// Whether the caller says with `If-None-Match` that it has what this entity tag is of. Proxies add a `W/` when they compress.
    package func knows(_ tag: String) throws(Problem) -> Bool {
        guard let tags = try header("If-None-Match") else { return false }
        return tags.utf8.split(separator: UInt8(ascii: ",")).contains { part in
            let trimmed = part.drop { $0 == 0x20 }
            return (trimmed.starts(with: "W/".utf8) ? trimmed.dropFirst(2) : trimmed).elementsEqual(tag.utf8)
        }
    }

    /// The parameters of the query by their names. Throws for one that is not among `known`, or there twice: a wrong
    /// name must not turn a question into another one. `fields` is a list, which programs write as `fields=a,b` or as
    /// `fields=a&fields=b`.
    package func parameters(_ known: [String]) throws(Problem) -> [String: String] {
        var all: [String: String] = [:]
        for parameter in target.query {
            guard known.contains(where: { $0.utf8.elementsEqual(parameter.name.utf8) }) else {
                let list = known.isEmpty ? "none" : known.joined(separator: ", ")
                throw .invalid("the URL has an unknown parameter; known here: \(list)")
            }
            let before = all.updateValue(parameter.value, forKey: parameter.name)
            guard let before else { continue }
            guard parameter.name == "fields" else { throw .invalid("the parameter \(parameter.name) is there twice") }
            all["fields"] = before + "," + parameter.value
        }
        return all
    }

    /// For whom and why, from the header fields `Kho-Purpose`, `Kho-Case` and `Kho-End-User`, in which everything but
    /// ASCII is escaped as in URLs.
    package func context() throws(Problem) -> RequestContext {
        // Most requests have none of them, and a search costs a look at each field.
        guard headers.contains(where: { $0.name.utf8.count >= 8 && $0.name.lowercasedHasPrefix("kho-") }) else {
            return RequestContext()
        }
        return RequestContext(
            purpose: try escaped("Kho-Purpose"), caseNumber: try escaped("Kho-Case"),
            endUser: try escaped("Kho-End-User"))
    }

    private func escaped(_ name: String) throws(Problem) -> String {
        guard let value = try header(name) else { return "" }
        guard let text = PercentEncoding.decoded(value), text.utf8.count <= Limits.disclosureTextBytes,
            text.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F })
        else {
            throw .invalid(
                "\(name) must be text of at most \(Limits.disclosureTextBytes) bytes, escaped as in URLs (thanh%20tra)")
        }
        return text
    }
}
