import CLoadSockets

/// Who the generator is in TLS, and whom it believes: for all connections of a load.
package final class ClientTLS: Sendable {
    private let context: TLSContext
    let nodes: NodeCheck?

    /// The oldest version that is spoken; the newest that both sides know is taken.
    package enum OldestVersion: Sendable {
        case tls12, tls13
        /// As OpenSSL counts them.
        var number: Int { Int(self == .tls12 ? TLS1_2_VERSION : TLS1_3_VERSION) }
    }

    /// Reads the three PEM files: certificate with its chain, key, the authority of the other side. The other side's certificate must chain to it; which host
    /// it is for is looked at only with `nodes`.
    package init(certificate: String, key: String, authority: String, protocols: [String], oldest: OldestVersion = .tls13, nodes: NodeCheck? = nil) throws(ProtocolFailure) {
        self.nodes = nodes
        context = try TLSContext(.client, certificate: certificate, key: key, authority: authority, oldest: oldest)
        let names = protocols.flatMap { [UInt8($0.utf8.count)] + Array($0.utf8) }
        guard !names.isEmpty else { return }
        // 0 says that it went well, of this function alone.
        guard SSL_CTX_set_alpn_protos(context.pointer, names, UInt32(names.count)) == 0 else { throw ProtocolFailure("TLS: \(TLSContext.reason())") }
    }

    /// TLS over a connected socket, of which nothing is said yet.
    func session(over descriptor: Int32) throws(ProtocolFailure) -> TLSSession { try context.session(over: descriptor) }
}
