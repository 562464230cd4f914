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
    /// Whole seconds between its header fields and the end of a body that is not taken while it comes.
    package var bodySeconds: UInt64 = 0

    /// The longest that a body may take: 8 MiB at the lowest rate.
    static let bodySecondsMax: UInt64 = 960

    /// How long ago the token must have been valid. A body that the method does not use gains no time.
    var tokenAgeSeconds: UInt64 { [.POST, .PUT, .PATCH].contains(method) ? min(bodySeconds, Self.bodySecondsMax) : 0 }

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

    /// The value of a header field that may occur once; nil if it is not there.
    package func header(_ name: String) throws(Problem) -> String? {
        var found: String?
        for (other, value) in headers where other.equalsIgnoringCase(name) {
            guard found == nil else { throw .invalid("the header field \(name) is given twice") }
            found = value
        }
        return found
    }

    /// Whether `If-None-Match` has this entity tag, which is given in quotation marks.
    package func knows(_ tag: String) -> Bool {
        headers["If-None-Match"].flatMap(EntityTag.values).contains { $0.map { "\"\($0)\"" } == tag }
    }

    /// What social networks, newsletters and advertisers add to a link, beside `utm_…`.
    private static let tracking: Set<String> = [
        "fbclid", "mibextid", "igshid", "igsh", "zarsrc", "gidzl", "gclid", "gclsrc", "dclid", "gbraid", "wbraid",
        "gad_source", "gad_campaignid", "srsltid", "_ga", "_gl", "msclkid", "ttclid", "twclid", "yclid", "li_fat_id",
        "mc_cid", "mc_eid", "_hsenc", "_hsmi", "mkt_tok",
    ]

    /// The query without tracking parameters.
    var query: [RequestTarget.Parameter] {
        target.query.filter { !$0.name.lowercasedHasPrefix("utm_") && !Self.tracking.contains($0.name) }
    }

    /// The parameters of the query by their names. Throws for one that is not among `known`, or there twice: a wrong
    /// name must not turn a query into another one. `fields` is a list, which programs write as `fields=a,b` or as
    /// `fields=a&fields=b`.
    package func parameters(_ known: [String]) throws(Problem) -> [String: String] {
        var all: [String: String] = [:]
        for parameter in query {
            guard known.contains(where: { $0.utf8.elementsEqual(parameter.name.utf8) }) else {
                let list = known.isEmpty ? "none" : known.joined(separator: ", ")
                throw .invalid("the URL has the unknown parameter \(parameter.name.cited); known here: \(list)")
            }
            let before = all.updateValue(parameter.value, forKey: parameter.name)
            guard let before else { continue }
            guard parameter.name == "fields" else { throw .invalid("the parameter \(parameter.name) is given twice") }
            all["fields"] = before + "," + parameter.value
        }
        return all
    }

    /// The request's end user and purpose, from the header fields `Kho-Purpose`, `Kho-Case` and `Kho-End-User`, in
    /// which everything but ASCII is escaped as in URLs. The client cuts a long purpose.
    package func context() throws(Problem) -> RequestContext {
        // Most requests have none of them, and a search reads each field.
        guard headers.contains(where: { $0.name.utf8.count >= 8 && $0.name.lowercasedHasPrefix("kho-") }) else {
            return RequestContext()
        }
        return RequestContext(
            purpose: try escaped("Kho-Purpose"), caseNumber: try identifier("Kho-Case"),
            endUser: try identifier("Kho-End-User"))
    }

    private func identifier(_ name: String) throws(Problem) -> String {
        let text = try escaped(name)
        guard text.utf8.count <= Limits.disclosureTextBytes else {
            throw .invalid("\(name) has at most \(Limits.disclosureTextBytes) bytes, not \(text.utf8.count)")
        }
        return text
    }

    private func escaped(_ name: String) throws(Problem) -> String {
        guard let value = try header(name) else { return "" }
        guard let text = PercentEncoding.decoded(value), text.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F }) else {
            throw .invalid("\(name) must be one line of text, escaped as in URLs (thanh%20tra)")
        }
        return text
    }
}
