import Core
import Wire

/// Lends this module's connections and retries to `AdminClient`. It knows no method of the administration port.
package struct AdminRequester: Sendable {
    private let settings: KhoSettings
    private let requester: Requester

    /// Reads the TLS files. The first request connects to one of the `endpoints`, each given as `host:port`.
    package init(endpoints: [String], tls: KhoTLS, settings: KhoSettings) throws(KhoError) {
        self.settings = settings
        requester = Requester(
            connectors: [try Connector(endpoints: endpoints, port: .administration, tls: tls, settings: settings)])
    }

    /// Sends a request. If the answer is lost, sends a repeatable request again, and otherwise throws `outcomeUnknown`.
    ///
    /// - Parameter refusal: why the node of this greeting must not get the request; nil if it may.
    package func send(
        _ request: AdminRequest, isRepeatable: Bool, deadline: Duration?, refusal: (Welcome) -> KhoError?
    ) async throws(KhoError) -> AdminReply {
        guard request.method.utf8.count <= Limits.nameBytes else {
            throw .invalid("a method's name has at most \(Limits.nameBytes) bytes")
        }
        var attempt = Attempt(deadline: .after(deadline ?? settings.deadline), isRepeatable ? .always : .never)
        if let error = refusal(try await requester.connection(&attempt).welcome) { throw error }
        let body = request.encodedBody
        let answer = try await requester.call(.adminRequest, &attempt) { _ in body }
        return try answer.decoded(as: AdminReply.self, .adminReply)
    }

    /// Returns the greeting of the connected node; connects if need be.
    package func welcome() async throws(KhoError) -> Welcome {
        try await requester.connector.connection(by: .after(settings.deadline)).welcome
    }

    /// Closes the connection. Requests in flight fail.
    package func close() { requester.connector.close() }
}
