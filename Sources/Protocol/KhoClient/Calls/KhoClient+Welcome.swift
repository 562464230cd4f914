import Core
import Wire

extension KhoClient {
    /// What the connected node said of itself and its cluster. Connects if need be.
    package func welcome() async throws(KhoError) -> Welcome {
        try await connector.connection(by: deadline(nil)).welcome
    }

    /// The bits of `Feature` that the connected node has, to offer only what it can answer. Connects if need be.
    package func features(deadline: Duration? = nil) async throws(KhoError) -> UInt64 {
        try await connector.connection(by: self.deadline(deadline)).welcome.features
    }

    /// The node's clock when it greeted this client, in milliseconds since 1970; connects if need be.
    package func nodeTime() async throws(KhoError) -> Int64 {
        try await connector.connection(by: .after(settings.deadline)).welcome.time
    }
}
