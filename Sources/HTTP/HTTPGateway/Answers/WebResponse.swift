import Core
import JSON
import NIOCore
import NIOHTTP1
import Reports

/// An answer, whole or to be streamed.
package struct WebResponse: Sendable {
    package enum Body: Sendable {
        case bytes(ByteBuffer)
        /// A body that is written piece by piece. If it throws, the connection ends without the last chunk, so that
        /// nobody takes what has come for the whole.
        case stream(@Sendable (BodyWriter) async throws -> Void)
    }

    package var status: HTTPResponseStatus
    package var headers: HTTPHeaders
    package var body: Body
    /// Whether the connection closes after this answer.
    package var closes = false
    /// If it comes before the end of the request's body, the rest of that is dropped before the connection closes. A
    /// browser or a proxy reads no answer while it is still sending.
    package var lingers: Bool = false
    /// The permit, which counts for its principal until the last byte was taken.
    package var permit: ConcurrencyPermit?
    /// What the request log says about the answer.
    package var note = AnswerNote()

    package init(status: HTTPResponseStatus = .ok, type: String, bytes: [UInt8]) {
        self.status = status
        var headers = HTTPHeaders()
        headers.reserveCapacity(6)
        headers.add(name: "Content-Type", value: type)
        self.headers = headers
        body = .bytes(ByteBuffer(bytes: bytes))
    }

    /// JSON for people too, who see it in a console: a line for each member.
    package init(type: String, lines document: Document) {
        self.init(type: type, bytes: Array((JSONWriter.indented(document) + "\n").utf8))
    }

    /// An answer without a body.
    package init(status: HTTPResponseStatus) {
        self.status = status
        headers = HTTPHeaders()
        body = .bytes(ByteBuffer())
    }

    package init(type: String, stream: @escaping @Sendable (BodyWriter) async throws -> Void) {
        status = .ok
        headers = [("Content-Type", type)].reduce(into: HTTPHeaders()) { $0.add(name: $1.0, value: $1.1) }
        body = .stream(stream)
    }

    /// The answer to a read, which has the status 203 if it is incomplete. Browsers still show and save its body.
    package func stating(_ completeness: Completeness) -> WebResponse {
        var response = self
        if !completeness.isComplete { response.status = .nonAuthoritativeInformation }
        return response
    }

    /// The answer with this id of the disclosure log in its head and its note; 0 changes nothing.
    package func disclosing(_ id: UInt64) -> WebResponse {
        var response = self
        response.note.disclosure = id
        if let text = response.note.disclosureText { response.headers.add(name: "Kho-Disclosure", value: text) }
        return response
    }

    /// JSON that was written by `body`.
    package static func json(
        _ status: HTTPResponseStatus = .ok, _ body: (inout JSONText) throws(Problem) -> Void
    ) throws(Problem) -> WebResponse {
        var json = JSONText(.http)
        try body(&json)
        return WebResponse(status: status, type: "application/json", bytes: json.bytes)
    }
}

/// What the log says of an answer beside status, bytes and time. No key, no query, no token.
package struct AnswerNote: Sendable {
    /// The dataset's code.
    package var dataset = ""
    /// The caller as `role/agency/system`.
    package var principal = ""
    /// The first id of the disclosure log behind the answer; 0 without one.
    package var disclosure: UInt64 = 0
    /// The number of the error; 0 without one.
    package var error: UInt16 = 0
    /// The trace id of the request's `traceparent`; empty without one.
    private(set) var trace: String = ""
    /// How long the request has waited for a change, which says nothing of the service's speed.
    package var waitedNanoseconds: UInt64 = 0

    /// With the id of a `traceparent` as W3C Trace Context defines it. Nothing else gets into the log that way.
    func traced(by head: HTTPRequestHead?) -> AnswerNote {
        guard let parts = head?.headers.first(name: "traceparent")?.utf8.split(separator: UInt8(ascii: "-")),
            parts.prefix(4).map(\.count) == [2, 32, 16, 2],
            parts.prefix(4).joined().allSatisfy("0123456789abcdef".utf8.contains),
            !parts[0].elementsEqual("ff".utf8),
            !parts[1...2].contains(where: { $0.allSatisfy { $0 == UInt8(ascii: "0") } })
        else { return self }
        var note = self
        note.trace = String(decoding: parts[1], as: UTF8.self)
        return note
    }

    /// Takes the time until now for waiting, up to so many milliseconds: a node does not say how long it has waited.
    mutating func leaveOut(wait milliseconds: Int, since began: MonotonicTime) {
        guard milliseconds > 0 else { return }
        waitedNanoseconds = min(MonotonicTime.now().nanoseconds(since: began), UInt64(milliseconds) * 1_000_000)
    }

    /// The id as the disclosure log writes it; nil without one.
    var disclosureText: String? {
        guard disclosure != 0 else { return nil }
        let digits = String(disclosure, radix: 16)
        return String(repeating: "0", count: 16 - digits.utf8.count) + digits
    }
}
