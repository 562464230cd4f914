import NIOSSL

/// What links a certificate to its issuer: names and key identifiers (RFC 5280 §4.1, §4.2.1.1, §4.2.1.2), as DER.
///
/// The TLS library chooses a certificate's issuer by these and does not tell its choice. No signature is checked here.
struct CertificateLinks: Sendable {
    private let issuer, subject, publicKey: [UInt8]
    private let keyID, issuerKeyID: [UInt8]?
    /// When the certificate expires, in seconds since 1970.
    let notAfter: Int64

    /// A certificate that cannot be taken apart has no issuer, and is the same as itself alone.
    init(_ certificate: NIOSSLCertificate) {
        notAfter = Int64(certificate.notValidAfter)
        let parsed = CertificateFields(certificate)
        let (all, fields) = (parsed.der, parsed.fields)
        guard fields.count >= 6 else {
            (issuer, subject, publicKey, keyID, issuerKeyID) = (all, [], all, nil, nil)
            return
        }
        (issuer, subject, publicKey) = (Array(fields[2].body), Array(fields[4].body), Array(fields[5].body))
        keyID = parsed.value(of: .subjectKeyID).map { Array($0) }
        issuerKeyID = CertificateFields.elements(parsed.value(of: .authorityKeyID)).first { $0.tag == 0x80 }.map {
            Array($0.body)
        }
    }

    /// Whether that authority may have issued this certificate.
    func names(asIssuer authority: CertificateLinks) -> Bool {
        issuer == authority.subject && (issuerKeyID == nil || authority.keyID == nil || issuerKeyID == authority.keyID)
    }

    /// Whether both have one name and key, as an authority has whose certificate was issued again.
    func isSameHolder(as other: CertificateLinks) -> Bool { publicKey == other.publicKey && subject == other.subject }
}
