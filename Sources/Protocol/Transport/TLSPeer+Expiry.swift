import Core
import NIOCore
import NIOSSL

extension TLSPeer {
    /// Describes a handshake that failed because either side's certificate has expired. Returns nil for any other
    /// failure.
    ///
    /// - Parameter own: what this side has now, for the date.
    package static func expiry(
        _ error: any Error, pipeline: ChannelPipeline.SynchronousOperations, own: TLSIdentity? = nil,
        now: Int64 = WallClock.now()
    ) -> String? {
        let text = "\(error)"
        if text.contains("ALERT_CERTIFICATE_EXPIRED") {
            return "the other side says that this side's certificate has expired" + (own.map { " (\($0.end))" } ?? "")
        }
        // The certificate is known by now, though not trusted.
        guard text.contains("CERTIFICATE_VERIFY_FAILED"), let certificate = try? pipeline.nioSSL_peerCertificate(),
            Int64(certificate.notValidAfter) <= now / 1_000
        else { return nil }
        let name = CertificateName(certificate: certificate)?.description ?? "the other side"
        return "the certificate of \(name) expired at \(TLSIdentity.time(certificate.notValidAfter))"
    }
}
