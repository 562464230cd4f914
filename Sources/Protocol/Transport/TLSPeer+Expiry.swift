import Core
import NIOCore
import NIOSSL

extension TLSPeer {
    /// Says of a handshake that has failed that a certificate had expired: the other end's, or the own one, as the other end says. Nil if
    /// it has failed for another reason.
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
        // Known by now, though not believed.
        guard text.contains("CERTIFICATE_VERIFY_FAILED"), let certificate = try? pipeline.nioSSL_peerCertificate(),
            Int64(certificate.notValidAfter) <= now / 1_000
        else { return nil }
        let name = CertificateName(certificate: certificate)?.description ?? "the other side"
        return "the certificate of \(name) expired at \(TLSIdentity.time(certificate.notValidAfter))"
    }
}
