import Admission
import Catalogue
import Core
import Cryptography
import NIOSSL
import Transport

/// Decides whether an administrator of this cluster has signed a fence. The rules are those of the administration port.
struct FenceCheck {
    /// Why a fence does not count.
    enum Fault: Equatable, Sendable {
        case untrusted, signature, expired, noAdministrator, revoked
        /// An administrator's certificate has signed it, but the node has no catalogue to look the signer up in.
        case noCatalogue

        var text: String {
            switch self {
            case .untrusted: "no trusted authority has issued the certificate of the fence"
            case .signature: "the signature of the fence is wrong"
            case .expired: "the certificate of the fence has expired"
            case .noAdministrator: "the signer of the fence is no active administrator of this cluster"
            case .revoked: "the certificate of the fence was revoked"
            case .noCatalogue: "this node has no catalogue to check the fence with"
            }
        }
    }

    let clusterName: String
    /// The authorities that the node trusts, as PEM.
    let authorities: [UInt8]
    let catalogue: Catalogue
    /// Milliseconds since 1970. The fence's own time is the signer's word, so it does not count for the expiry.
    let now: Int64

    /// Returns nil for a genuine fence.
    func fault(of fence: Fence) -> Fault? {
        let chain = Certificate.all(pem: String(decoding: fence.certificates, as: UTF8.self))
        let roots = Certificate.all(pem: String(decoding: authorities, as: UTF8.self)).filter { $0.notAfter > now }
        // Name and key are read from the very certificate whose issuer is checked.
        guard let signer = chain.first, signer.authority(among: roots, chain: chain) != nil,
            let parsed = try? NIOSSLCertificate(bytes: Array(signer.pem.utf8), format: .pem),
            let name = CertificateName(certificate: parsed)
        else { return .untrusted }
        guard let info = try? parsed.extractPublicKey().toSPKIBytes(), let key = PublicKey(subjectPublicKeyInfo: info),
            key.verifies(fence.signature, of: SHA256.digest(of: fence.signedBytes))
        else { return .signature }
        guard chain.allSatisfy({ $0.notAfter > now }) else { return .expired }
        guard name.role == "administrator", name.cluster.utf8.elementsEqual(clusterName.utf8) else {
            return .noAdministrator
        }
        guard !catalogue.agencies.isEmpty else { return .noCatalogue }
        guard catalogue.principal(role: .administrator, agency: name.agency, system: name.system) != nil else {
            return .noAdministrator
        }
        return catalogue.isRevoked(name, issuedAt: signer.notBefore / 1_000) ? .revoked : nil
    }
}
