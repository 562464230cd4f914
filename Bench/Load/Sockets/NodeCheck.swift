import CLoadSockets
import Core

/// What Kho's clients ask of a server's certificate beside its authority: it is for the host that was named, and
/// belongs to a node of the cluster (docs/internals/protocol.md, section 3).
package struct NodeCheck: Sendable {
    private let cluster: String
    private let hosts: [Endpoint: String]

    /// - Parameter hosts: for each address that is connected to, the name or address that it was given as.
    package init(cluster: String, hosts: [Endpoint: String]) { (self.cluster, self.hosts) = (cluster, hosts) }

    /// The address as it was given.
    func named(_ address: Endpoint) -> Endpoint { Endpoint(host: hosts[address] ?? address.host, port: address.port) }

    /// Throws unless the peer of a finished handshake is such a node.
    func check(_ socket: LoadSocket) throws(ProtocolFailure) {
        guard let endpoint = socket.endpoint, let host = hosts[endpoint], let session = socket.tls?.session,
            let certificate = SSL_get0_peer_certificate(session)
        else { throw ProtocolFailure("a connection has no node's certificate") }
        // -2: the text is no IP address.
        var match = X509_check_ip_asc(certificate, host, 0)
        if match == -2 { match = X509_check_host(certificate, host, 0, 0, nil) }
        guard match == 1 else { throw ProtocolFailure("the node's certificate is not for \(host)") }
        let names = Self.uris(of: certificate).compactMap { CertificateName(uri: $0) }
        guard names.count == 1, names[0].role == "node", names[0].cluster == cluster else {
            throw ProtocolFailure("the certificate does not belong to a node of cluster \(cluster)")
        }
    }

    /// The URIs among the subject's alternative names.
    private static func uris(of certificate: OpaquePointer) -> [String] {
        guard let names = OpaquePointer(X509_get_ext_d2i(certificate, NID_subject_alt_name, nil, nil)) else {
            return []
        }
        defer { GENERAL_NAMES_free(names) }
        return (0..<OPENSSL_sk_num(names)).compactMap { index in
            guard let name = OPENSSL_sk_value(names, index)?.assumingMemoryBound(to: GENERAL_NAME.self).pointee,
                name.type == GEN_URI, let text = name.d.uniformResourceIdentifier?.pointee
            else { return nil }
            return String(decoding: UnsafeBufferPointer(start: text.data, count: Int(text.length)), as: UTF8.self)
        }
    }
}
