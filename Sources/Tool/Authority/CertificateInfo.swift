import AdminWire
import Console
import Core
import Cryptography

/// What a certificate says.
package struct CertificateInfo {
    /// The parsed certificate.
    package let certificate: Certificate
    /// The name in the SAN URI; nil for an authority and for a certificate that is not of Kho.
    package let name: CertificateName?
    /// The cluster of an authority.
    package let authorityCluster: String?
    package let isAuthority: Bool
    /// DNS names and IP addresses.
    package let hosts: [String]
    /// Milliseconds since 1970.
    package let notBefore: Int64
    package let notAfter: Int64

    /// The PEM blocks of a text, each as a text of its own.
    static func blocks(_ pem: String) -> [String] {
        let end = "-----END CERTIFICATE-----"
        return pem.split(separator: end).map { $0 + end + "\n" }.filter { $0.contains("-----BEGIN CERTIFICATE-----") }
    }

    /// From PEM; of several certificates the first.
    package init(pem: String, file: String) throws(CommandError) {
        guard let certificate = Certificate(pem: pem) else { throw .certificate("\(file) is not a certificate (PEM)") }
        self.init(certificate)
    }

    /// Reads the names and the validity of a certificate.
    package init(_ certificate: Certificate) {
        self.certificate = certificate
        (notBefore, notAfter, isAuthority) = (certificate.notBefore, certificate.notAfter, certificate.isAuthority)
        var uris: [String] = []
        var hosts: [String] = []
        for name in certificate.names {
            switch name {
            case let .uri(uri): uris.append(uri)
            case let .dns(name): hosts.append(name)
            case let .address(address): hosts.append(Self.text(address))
            }
        }
        self.hosts = hosts
        name = uris.lazy.compactMap { CertificateName(uri: $0) }.first
        let authorities = uris.filter { $0.hasPrefix("kho://") }.map { String($0.dropFirst(6)) }
        authorityCluster = authorities.first { CertificateName.isPart($0) }
    }

    /// The certificate in the PEM text `authorities` that issued this one, directly or through those in `chain`.
    package func authority(among authorities: String, chain: String) -> CertificateInfo? {
        certificate.authority(among: Certificate.all(pem: authorities), chain: Certificate.all(pem: chain)).map { CertificateInfo($0) }
    }

    /// An authority as nodes list it.
    package var listed: NodeDescription.Authority { .init(fingerprint: certificate.fingerprint, start: notBefore, end: notAfter) }

    /// When `kho cert` issued it, in milliseconds since 1970, rounded down to a second.
    package var issuedAt: Int64 { notBefore + CertificateAuthority.toleratedClockDifference }

    /// Whole days between two times in milliseconds; rounded down, also below zero.
    package static func days(until end: Int64, from now: Int64) -> Int64 {
        let (days, rest) = (end - now).quotientAndRemainder(dividingBy: 86_400_000)
        return rest < 0 ? days - 1 : days
    }

    private static func text(_ address: [UInt8]) -> String {
        if address.count == 4 { return address.map { String($0) }.joined(separator: ".") }
        return stride(from: 0, to: address.count - 1, by: 2).map { String(UInt16(address[$0]) << 8 | UInt16(address[$0 + 1]), radix: 16) }
            .joined(separator: ":")
    }
}
