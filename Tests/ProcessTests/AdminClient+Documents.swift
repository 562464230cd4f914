import AdminClient
import AdminWire
import KhoClient

extension AdminClient {
    /// Calls a method by its name and with a plain document, as any program may: for tests of the form on the wire.
    func call(_ method: String, _ body: Document = .null) async throws(KhoError) -> Document {
        let isRepeatable = AdminMethod(rawValue: method)?.isRepeatable == true || body["dryRun"] == true
        return try await send(AdminRequest(method: method, body: body), isRepeatable: isRepeatable).body
    }
}
