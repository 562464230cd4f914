import Catalogue
import Core
import TLSServer
import Transport
import Wire

/// A connection ends with its certificate: when that is revoked or expires, or its authority is no longer trusted.
extension ClientConnection {
    func isRevoked(in catalogue: Catalogue) -> Bool {
        certificate.map { catalogue.isRevoked($0, issuedAt: certificateBegan) } ?? false
    }

    /// What a revoked certificate is told, in the words of the administration port.
    var revocation: WireError {
        let holder = certificate.map { "\($0.agency)/\($0.system)" } ?? "?"
        return WireError(
            .unauthenticated, detail: "this certificate of \(holder) was revoked; use the one that was issued later")
    }

    /// Its certificate is worth nothing since the snapshot that the loop answers from now on.
    func endIfRevoked(in catalogue: Catalogue) {
        if isOpen, isRevoked(in: catalogue) { refuseCertificate(revocation) }
    }

    /// TLS checks no certificate when it resumes a session.
    func checkCertificateAtStart(_ wallMilliseconds: Int64) {
        endIfExpiredOrUntrusted(wallMilliseconds)
        guard isOpen, socket.hasOutlivedItsChain(atSeconds: wallMilliseconds / 1_000) else { return }
        refuseCertificate(WireError(.unauthenticated, detail: PeerTrust.endedText))
    }

    func endIfExpiredOrUntrusted(_ wallMilliseconds: Int64) {
        guard isOpen, certificate != nil else { return }
        if certificateEndsAt <= wallMilliseconds / 1_000 {
            refuseCertificate(WireError(.unauthenticated, detail: "the certificate has expired"))
        } else if !trust.holds(certificate: socket.peerCertificate, now: wallMilliseconds) {
            refuseCertificate(WireError(.unauthenticated, detail: PeerTrust.endedText))
        }
    }

    private func refuseCertificate(_ error: WireError) {
        worker.audit(.unauthenticated(certificate: certificate?.description ?? "?", remote: remote))
        fatal(error)
    }
}
