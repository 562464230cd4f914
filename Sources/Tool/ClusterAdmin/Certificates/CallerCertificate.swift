import AdminWire
import Authority
import Console
import Core
import Cryptography
import KhoClient
import Records
import Synchronization

/// The certificate that this command connects with, and the authorities in its `ca.crt`.
package struct CallerCertificate: Sendable {
    var path: String
    var name: CertificateName
    /// The expiry, in milliseconds since 1970.
    package var end: Int64
    /// The fingerprint of the one of `trusted` that issued it.
    package var issuedBy: String?
    var authorityPath: String
    /// The authorities in the caller's `ca.crt`.
    package var trusted: [NodeDescription.Authority]

    /// The holder, as `agency/system`.
    package var principal: String { "\(name.agency)/\(name.system)" }

    /// Whether its cluster's nodes get their files from `kho deploy`.
    var isDeployed: Bool { CertificateFolder(SymbolicLinks.split(authorityPath).folder).isDeployed }

    func trusts(_ authority: NodeDescription.Authority) -> Bool {
        trusted.contains { $0.fingerprint == authority.fingerprint }
    }
}

extension CallerCertificate {
    /// Days before its expiry from which every command warns the holder.
    private static let warningDays: Int64 = 28
    private static let wasChecked = Atomic(false)

    /// Reads the files; nil if they cannot be used. A connection then says why.
    init?(_ tls: KhoTLS) {
        func read(_ path: String) -> [Certificate] { Certificate.all(pem: (try? FileAccess.text(path)) ?? "") }
        let chain = read(tls.certificate), authorities = read(tls.authority)
        guard let own = chain.first, let name = CertificateInfo(own).name else { return nil }
        self.init(
            path: tls.certificate, name: name, end: own.notAfter,
            issuedBy: own.authority(among: authorities, chain: chain)?.fingerprint, authorityPath: tls.authority,
            trusted: authorities.map { CertificateInfo($0).listed })
    }

    /// Warns the holder of a certificate that expires soon, once in a process.
    ///
    /// - Parameter now: the clock of a node, which decides whether the certificate is accepted.
    static func warnOfExpiry(_ tls: KhoTLS, at now: Int64) {
        guard !wasChecked.exchange(true, ordering: .relaxed),
            let own = (try? FileAccess.text(tls.certificate)).flatMap({ Certificate(pem: $0) }),
            CertificateInfo.days(until: own.notAfter, from: now) < warningDays
        else { return }
        let end = TimestampText.write(own.notAfter)
        StandardStreams.warn(
            "your certificate \(tls.certificate) expires at \(end); the holder of ca.key renews it with kho cert renew")
    }
}
