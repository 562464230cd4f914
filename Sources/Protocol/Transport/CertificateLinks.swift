import NIOSSL

/// What links a certificate to its issuer: names and key identifiers (RFC 5280 §4.1, §4.2.1.1, §4.2.1.2), as DER.
///
/// The TLS library chooses a certificate's issuer by these and does not tell its choice. No signature is checked here.
struct CertificateLinks: Sendable {
    private typealias Element = (tag: UInt8, body: ArraySlice<UInt8>)

    private let issuer, subject, publicKey: [UInt8]
    private let keyID, issuerKeyID: [UInt8]?
    /// Seconds since 1970.
    let notAfter: Int64

    /// A certificate that cannot be taken apart has no issuer, and is the same as itself alone.
    init(_ certificate: NIOSSLCertificate) {
        notAfter = Int64(certificate.notValidAfter)
        let all = (try? certificate.toDERBytes()) ?? []
        let signed = Self.elements(Self.elements(all[...]).first?.body).first?.body
        // After the version: serial number, algorithm, issuer, validity, subject, public key.
        let fields = Array(Self.elements(signed).drop { $0.tag == 0xA0 })
        guard fields.count >= 6 else {
            (issuer, subject, publicKey, keyID, issuerKeyID) = (all, [], all, nil, nil)
            return
        }
        (issuer, subject, publicKey) = (Array(fields[2].body), Array(fields[4].body), Array(fields[5].body))
        let extensions = Self.elements(Self.elements(fields.first { $0.tag == 0xA3 }?.body).first?.body)
            .map { Self.elements($0.body) }
        /// The value of the extension 2.5.29.`number`.
        func value(_ number: UInt8) -> ArraySlice<UInt8>? {
            Self.elements(extensions.first { $0.first?.body == [0x55, 0x1D, number] }?.last?.body).first?.body
        }
        keyID = value(14).map { Array($0) }
        issuerKeyID = Self.elements(value(35)).first { $0.tag == 0x80 }.map { Array($0.body) }
    }

    /// Whether that authority may have issued this certificate.
    func names(asIssuer authority: CertificateLinks) -> Bool {
        issuer == authority.subject && (issuerKeyID == nil || authority.keyID == nil || issuerKeyID == authority.keyID)
    }

    /// Whether both have one name and key, as an authority has whose certificate was issued again.
    func isSameHolder(as other: CertificateLinks) -> Bool { publicKey == other.publicKey && subject == other.subject }

    /// The DER elements that follow each other in these bytes, up to the first that is malformed.
    private static func elements(_ bytes: ArraySlice<UInt8>?) -> [Element] {
        var rest = bytes ?? []
        var all: [Element] = []
        while let tag = rest.popFirst(), let first = rest.popFirst() {
            var count = Int(first)
            if first >= 0x80 {
                let digits = count - 0x80
                guard (1...3).contains(digits), digits <= rest.count else { break }
                count = rest.prefix(digits).reduce(0) { $0 << 8 | Int($1) }
                rest = rest.dropFirst(digits)
            }
            guard count <= rest.count else { break }
            all.append((tag, rest.prefix(count)))
            rest = rest.dropFirst(count)
        }
        return all
    }
}
