import Core
import Wire

extension KhoClient {
    /// The node's clock when it greeted this client, in milliseconds since 1970; connects if need be.
    package func nodeTime() async throws(KhoError) -> Int64 {
        try await connector.connection(by: .after(settings.deadline)).welcome.time
    }
}
