import Core
import NIOSSL
import Synchronization

/// A context of NIOSSL that can be renewed.
package typealias RenewableContext = Renewable<NIOSSLContext>

/// The TLS context of a service for its next connection, and the authorities that it trusts.
package final class Renewable<Context: Sendable>: TrustSource {
    private let state: Mutex<(context: Context, authorities: [CertificateLinks])>

    /// `authorities`: the context's trust roots; none if it asks for no certificate.
    package init(_ context: Context, trusting authorities: [NIOSSLCertificate]) {
        state = Mutex((context, authorities.map(CertificateLinks.init)))
    }

    /// The context that a connection would begin with now.
    package var current: Context { state.withLock { $0.context } }

    /// What a new connection needs, both of the same moment: its context, and the trust that it must keep checking.
    package func begin() -> (context: Context, trust: PeerTrust) {
        var (context, authorities) = state.withLock { $0 }
        let now = WallClock.now() / 1_000
        // Otherwise all connections share one array.
        if authorities.contains(where: { $0.notAfter <= now }) { authorities.removeAll { $0.notAfter <= now } }
        return (context, PeerTrust(source: self, authorities: authorities))
    }

    /// New connections use this context, and the `PeerTrust` of open ones goes by these authorities.
    package func replace(_ context: Context, trusting authorities: [NIOSSLCertificate]) {
        let links = authorities.map(CertificateLinks.init)
        state.withLock { $0 = (context, links) }
    }

    func trusts(_ wanted: [CertificateLinks], now: Int64) -> Bool {
        let trusted = state.withLock { $0.authorities }
        return wanted.allSatisfy { one in trusted.contains { $0.notAfter > now / 1_000 && $0.isSameHolder(as: one) } }
    }
}
