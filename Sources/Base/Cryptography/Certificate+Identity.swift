import COpenSSL
import Core

/// Which certificate this is, and which authority issued it.
extension Certificate {
    /// Nil if the bytes are not a certificate in DER.
    package convenience init?(der: [UInt8]) {
        guard let x509 = PEM.read(der, by: { bytes, _ in d2i_X509_bio(bytes, nil) }) else { return nil }
        self.init(owning: x509)
    }

    /// The certificates of a PEM text, in its order. Malformed ones are left out.
    package static func all(pem: String) -> [Certificate] {
        let end = "-----END CERTIFICATE-----"
        return pem.split(separator: end).compactMap { Certificate(pem: $0 + end + "\n") }
    }

    /// The SHA-256 of its DER in 64 lower-case hexadecimal digits, as of `openssl x509 -fingerprint -sha256`.
    package var fingerprint: String {
        var digest = [UInt8](repeating: 0, count: 32)
        invariant(X509_digest(x509, EVP_sha256(), &digest, nil) == 1, "a certificate has no digest")
        return Hex.encode(digest)
    }

    /// The one of `roots` that issued this certificate, directly or through authorities in `chain`. Only signatures are
    /// checked.
    package func authority(among roots: [Certificate], chain: [Certificate] = []) -> Certificate? {
        var between = chain.filter(\.isAuthority), last = self
        while true {
            if let root = roots.first(where: last.isSigned(byKeyOf:)) { return root }
            guard let next = between.firstIndex(where: last.isSigned(byKeyOf:)) else { return nil }
            last = between.remove(at: next)
        }
    }
}
