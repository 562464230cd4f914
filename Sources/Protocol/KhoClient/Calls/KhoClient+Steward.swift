import Core
import Wire

extension KhoClient {
    /// Calls a steward method for this client's caller, and returns the answer's document.
    ///
    /// `THROTTLED` is waited out until the deadline. A change whose answer is lost throws `outcomeUnknown`.
    ///
    /// - Parameter endUser: the person who acts, for the stamp and the audit line. One that a token names stands.
    package func steward(
        _ method: StewardMethod, _ body: Document = .null, endUser: String = "", deadline: Duration? = nil
    ) async throws(KhoError) -> Document {
        try Arguments.check(RequestContext(endUser: endUser))
        var attempt = Attempt(deadline: self.deadline(deadline), method.changes ? .never : .always)
        let answer = try await requester.call(.steward, &attempt) { handle in
            StewardRequest(handle: handle, endUser: endUser, method: method.rawValue, body: body).encodedBody
        }
        return try answer.decoded(as: StewardReply.self, .stewardReply).body
    }
}
