import Core
import NIOHTTP1

/// Answers the requests of a port.
package protocol Responder: Sendable {
    /// Whether a request of HTTP/1.1 without exactly one `Host` is refused, as RFC 9112 §3.2 demands.
    var needsHost: Bool { get }
    /// The target that a request is taken to have. A person's text in it may be repaired where it would be refused.
    func repaired(_ uri: String) -> String
    /// Whether the request is answered while its body comes: `WebRequest.incoming` gives it then.
    func readsBody(of head: HTTPRequestHead) -> Bool
    /// Whether the answer takes so little processor time that it can be made on the connection's event loop.
    func isShort(_ request: WebRequest) -> Bool
    /// Answers a request. The task is cancelled when its connection ends.
    func respond(to request: WebRequest) async -> WebResponse
    /// The answer to a malformed request, which `problem` explains.
    func refuse(_ problem: Problem) -> WebResponse
    /// An answer has gone out, whole or not.
    func ended(_ answer: EndedAnswer)
}

extension Responder {
    package var needsHost: Bool { true }
    package func repaired(_ uri: String) -> String { uri }
    package func readsBody(of head: HTTPRequestHead) -> Bool { false }
    package func isShort(_ request: WebRequest) -> Bool { false }
}

/// What the log and the metrics record of a finished answer.
package struct EndedAnswer: Sendable {
    package let status: UInt
    package let note: AnswerNote
    /// Bytes of the body that were handed to the connection.
    package let bytes: Int
    package let began: MonotonicTime
    package let isWhole: Bool
}

extension EndedAnswer {
    /// Of a request whose sender went before the answer began. The status is the one that nginx logs for this.
    static func abandoned(_ note: AnswerNote, began: MonotonicTime) -> EndedAnswer {
        var note = note
        note.error = 0
        return EndedAnswer(status: 499, note: note, bytes: 0, began: began, isWhole: false)
    }
}
