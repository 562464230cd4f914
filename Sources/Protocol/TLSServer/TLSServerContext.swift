import CTLSServer
import Transport

/// A server's TLS identity and trust: TLS 1.3 only, and a certificate of the authority from every client.
///
/// `@unchecked Sendable` because it is not changed after `init`, and BoringSSL shares a context between threads.
package final class TLSServerContext: @unchecked Sendable {
    let pointer: OpaquePointer

    /// Creates the context. This is expensive, so do it once.
    ///
    /// - Parameter name: the ALPN name. A handshake completes without it too (`TLSSocket.hasProtocol`).
    package init(_ identity: TLSIdentity, protocol name: String) throws(TransportError) {
        let der = try identity.encoded()
        guard let pointer = kho_tls_context_new(name) else { throw identity.refusal("no memory") }
        self.pointer = pointer
        guard der.chain.allSatisfy({ kho_tls_add_certificate(pointer, $0, $0.count) }),
            kho_tls_set_key(pointer, der.key, der.key.count),
            der.authorities.allSatisfy({ kho_tls_add_authority(pointer, $0, $0.count) })
        else { throw identity.refusal("a server cannot use this certificate, its key or its authority") }
    }

    deinit { kho_tls_context_free(pointer) }
}
