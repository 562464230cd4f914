import Core
import Wire

extension KhoClient {
    /// What the connected node said of itself and its cluster. Connects if need be.
    package func welcome() async throws(KhoError) -> Welcome {
        try await connector.connection(by: deadline(nil)).welcome
    }

    /// The node's clock when it greeted this client, in milliseconds since 1970; connects if need be.
    package func nodeTime() async throws(KhoError) -> Int64 {
        try await connector.connection(by: .after(settings.deadline)).welcome.time
    }
}

extension Welcome {
    /// `UNSUPPORTED` for a node that lacks a feature, and would misread some requests; nil for any other.
    var lackOfFeatures: WireError? {
        guard features & Feature.required != Feature.required else { return nil }
        let detail = "node \(node) has version \(nodeVersion), which lacks features that this client needs"
        return WireError(.unsupported, detail: detail + ": upgrade the cluster")
    }
}
