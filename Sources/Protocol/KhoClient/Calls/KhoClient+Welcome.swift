import Wire

extension KhoClient {
    /// What the connected node said of itself and its cluster. Connects if need be.
    package func welcome() async throws(KhoError) -> Welcome {
        try await connector.connection(by: deadline(nil)).welcome
    }
}
