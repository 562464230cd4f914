import Core
import Wire

extension KhoClient {
    /// The bits of `Feature` that the connected node has, to offer only what it can answer. Connects if need be.
    package func features(deadline: Duration? = nil) async throws(KhoError) -> UInt64 {
        try await connector.connection(by: self.deadline(deadline)).welcome.features
    }
}
