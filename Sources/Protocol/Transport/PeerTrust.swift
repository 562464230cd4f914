import Core
import NIOCore
import NIOSSL

/// Knows which authorities a service trusts.
protocol TrustSource: Sendable {
    /// Whether each of these is trusted at this time, in milliseconds since 1970.
    func trusts(_ wanted: [CertificateLinks], now: Int64) -> Bool
}

/// The authorities that one connection depends on. TLS checks a certificate once, at the handshake; this tells later
/// whether its authority is still trusted. Owned by the connection's event loop.
package struct PeerTrust: Sendable {
    /// What the other side is told when its connection ends for this reason.
    package static let endedText =
        "the authority of this certificate is no longer trusted; use a certificate of the new authority"

    private let source: any TrustSource
    /// One of these authorities has issued the other side's certificate.
    private var authorities: [CertificateLinks]

    init(source: any TrustSource, authorities: [CertificateLinks]) {
        self.source = source
        self.authorities = authorities
    }

    /// False once the authority of the other side's certificate was removed or has expired. The certificate is read
    /// only after one of the authorities has gone. If it comes from an intermediate authority, its root is not known,
    /// and it depends on all that were trusted at the handshake.
    ///
    /// - Parameters:
    ///   - certificate: the other side's, as DER.
    ///   - now: milliseconds since 1970.
    package mutating func holds(certificate: @autoclosure () -> [UInt8]?, now: Int64) -> Bool {
        if source.trusts(authorities, now: now) { return true }
        guard let der = certificate(), let certificate = try? NIOSSLCertificate(bytes: der, format: .der) else {
            return false
        }
        let links = CertificateLinks(certificate)
        let issuers = authorities.filter(links.names(asIssuer:))
        guard !issuers.isEmpty else { return false }
        authorities = issuers
        return source.trusts(authorities, now: now)
    }

    /// The same for a connection whose pipeline has a handler of NIOSSL.
    package mutating func holds(_ pipeline: ChannelPipeline.SynchronousOperations, now: Int64) -> Bool {
        holds(certificate: pipeline.peerCertificate, now: now)
    }

    /// Checks once a second, and cuts the connection without TLS's farewell when the trust has ended. For connections
    /// that have nothing to say then. Call it on the channel's event loop.
    ///
    /// - Parameter endsWithCertificate: whether the expiry of the other side's own certificate cuts it too.
    package func watch(_ channel: any Channel, endsWithCertificate: Bool = false) {
        guard !authorities.isEmpty else { return }
        let trust = NIOLoopBoundBox(self, eventLoop: channel.eventLoop)
        let task = channel.eventLoop.scheduleRepeatedTask(initialDelay: .seconds(1), delay: .seconds(1)) { _ in
            let pipeline = channel.pipeline.syncOperations
            let now: Int64 = WallClock.now()
            let end: Int? = endsWithCertificate ? (try? pipeline.nioSSL_peerCertificate())?.notValidAfter : nil
            guard now / 1_000 >= end ?? .max || !trust.value.holds(pipeline, now: now) else { return }
            (try? pipeline.context(handlerType: NIOSSLHandler.self))?.close(promise: nil)
        }
        channel.closeFuture.whenComplete { _ in task.cancel() }
    }
}
