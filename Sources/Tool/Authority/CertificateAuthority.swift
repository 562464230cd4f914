import AdminWire
import Console
import Core
import Cryptography
import Glibc

/// A certificate and its key as they are written to files.
package struct IssuedCertificate: Sendable {
    /// PEM.
    package let certificate: String
    /// PEM; a secret.
    package let key: String
    /// Milliseconds since 1970.
    package let notAfter: Int64

    /// Does not check that the two belong together.
    package init(certificate: String, key: String, notAfter: Int64) {
        self.certificate = certificate
        self.key = key
        self.notAfter = notAfter
    }
}

/// The authority of one cluster: issues the certificates of its nodes and clients. P-256 with SHA-256, which every TLS 1.3 stack
/// takes (RFC 8446 §9.1).
package struct CertificateAuthority {
    /// The cluster's name, which its own certificate carries as the URI `kho://<cluster>` and every other one as part of its name.
    package let cluster: String
    private let certificate: Certificate
    private let key: KeyPair
    /// Whether its file also holds a newer authority of the cluster, whose key is elsewhere.
    package let isSuperseded: Bool

    private static let millisecondsPerDay: Int64 = 86_400_000
    /// A certificate is valid from a little before now: clocks differ.
    package static let toleratedClockDifference: Int64 = 3_600_000

    /// Makes an authority for a new cluster. `now` in milliseconds since 1970.
    package static func make(cluster: String, days: Int, now: Int64 = WallClock.now()) throws(CommandError) -> IssuedCertificate {
        guard CertificateName.isPart(cluster) else {
            throw .usage("a cluster name may contain only lower-case letters a–z, digits, '-', '_' and '.', at most \(Limits.nameBytes) characters")
        }
        let notAfter = wholeSecond(now + Int64(days) * millisecondsPerDay)
        return try issued(template(cluster: cluster, now: now, notAfter: notAfter), by: nil)
    }

    private static func template(cluster: String, now: Int64, notAfter: Int64) -> CertificateTemplate {
        CertificateTemplate(
            .authority, organization: "Kho", commonName: commonName("\(cluster) authority", else: "authority"),
            names: [.uri("kho://\(cluster)")], notBefore: now - toleratedClockDifference, notAfter: notAfter)
    }

    /// An authority from its files. While a cluster goes over to another one, the file of the certificate holds both: this is the one that the key belongs to. Throws if
    /// they are not an authority's, or do not belong together.
    package init(certificate pem: String, key keyPEM: String) throws(CommandError) {
        let key: KeyPair
        do throws(PrivateKey.Failure) { key = try KeyPair(pem: Array(keyPEM.utf8)) } catch {
            guard error == .encrypted else { throw .certificate("ca.key is not a private key (PEM)") }
            throw .certificate("ca.key is encrypted", remedy: "openssl pkey -in ca.key writes it without the password")
        }
        let read = CertificateInfo.blocks(pem).map { Certificate(pem: $0) }, all = read.compactMap { $0 }
        guard all.count == read.count, let certificate = all.first(where: { $0.belongs(to: key) }) ?? all.first else {
            throw .certificate("ca.crt is not a certificate (PEM)")
        }
        let info = CertificateInfo(certificate)
        guard info.isAuthority, let cluster = info.authorityCluster else { throw .certificate("ca.crt is not the certificate of a cluster's authority") }
        guard certificate.belongs(to: key) else {
            throw .certificate("ca.key is not the key of ca.crt", remedy: "--dir with a directory that has both files of one authority")
        }
        self.cluster = cluster
        self.certificate = certificate
        self.key = key
        // Of two that begin in the same second the first is the newer one, as `kho cert ca --next` writes them.
        let newest = all.filter { CertificateInfo($0).authorityCluster == cluster }.max { $0.notBefore < $1.notBefore }
        isSuperseded = newest?.belongs(to: key) == false
    }

    /// Issues a certificate of this name. `hosts`: DNS names and IP addresses where a node is reached. It ends with the authority's
    /// at the latest.
    ///
    /// - Parameter earlier: certificates that were issued before. It begins later than those of its name, also within
    ///   one second, since a revocation tells them apart by that.
    package func issue(
        _ name: CertificateName, hosts: [String] = [], days: Int, after earlier: [CertificateInfo] = [],
        now: Int64 = WallClock.now()
    ) throws(CommandError) -> IssuedCertificate {
        guard name.cluster == cluster else { throw .usage("the authority belongs to cluster \(cluster), not to \(name.cluster)") }
        let end = certificate.notAfter
        guard end > now else { throw .certificate("the authority's certificate has expired", remedy: "kho cert ca --next with the same --dir, then kho cert renew") }
        let notAfter = min(Self.wholeSecond(now + Int64(days) * Self.millisecondsPerDay), end)
        var names: [Certificate.Name] = [.uri(name.description)]
        for host in hosts { names.append(try Self.generalName(host)) }
        let isNode = name.role == "node"
        // One from a clock that was far ahead must not keep its successor from being valid now.
        let later = earlier.filter { $0.name == name }.map { $0.notBefore + 1_000 }.filter { $0 <= now }
        let notBefore = later.reduce(max(now - Self.toleratedClockDifference, certificate.notBefore), max)
        // Nodes call each other, so a node is a client too.
        let template = CertificateTemplate(
            isNode ? .serverAndClient : .client, organization: "Kho",
            commonName: Self.commonName(isNode ? name.system : "\(name.agency)/\(name.system)", else: name.role), names: names,
            notBefore: notBefore, notAfter: notAfter)
        return try Self.issued(template, by: (certificate, key))
    }

    /// Whether this authority signed the certificate.
    package func signed(_ info: CertificateInfo) -> Bool { info.certificate.isSigned(by: key) }

    /// Its own certificate as PEM, without the others of its file.
    package var certificateText: String { certificate.pem }

    /// The certificate that `make` would have given it at this time, with the same key and end; nil if it cannot sign.
    package func certificateText(validAt now: Int64) -> String? {
        Self.template(cluster: cluster, now: now, notAfter: certificate.notAfter).certificate(for: key)?.pem
    }

    /// As nodes list it.
    package var listed: NodeDescription.Authority { CertificateInfo(certificate).listed }

    // MARK: Parts

    /// An IP address as such, a DNS name otherwise.
    package static func generalName(_ host: String) throws(CommandError) -> Certificate.Name {
        if let address = bytes(AF_INET, 4, host) ?? bytes(AF_INET6, 16, host) { return .address(address) }
        let labels = host.split(separator: ".", omittingEmptySubsequences: false)
        let valid = host.utf8.count <= 253 && labels.allSatisfy { label in
            (1...63).contains(label.utf8.count) && label.first != "-" && label.last != "-"
                && label.utf8.allSatisfy { CertificateName.isPart(String(UnicodeScalar($0))) && $0 != UInt8(ascii: "_") }
        }
        // A last label of digits is an address that is wrong, not a name.
        guard valid, labels.last.map({ !$0.utf8.allSatisfy { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) } }) == true else {
            throw .usage("--host must be a DNS name in lower case or an IP address, not \"\(host)\"")
        }
        return .dns(host)
    }

    private static func bytes(_ family: Int32, _ count: Int, _ host: String) -> [UInt8]? {
        var address = [UInt8](repeating: 0, count: count)
        return !host.utf8.contains(0) && inet_pton(family, host, &address) == 1 ? address : nil
    }

    /// X.520 gives a common name 64 characters; who is meant stands in the URI anyway.
    private static func commonName(_ name: String, else short: String) -> String { name.utf8.count <= 64 ? name : short }

    /// Certificates know no milliseconds.
    private static func wholeSecond(_ milliseconds: Int64) -> Int64 { milliseconds / 1_000 * 1_000 }

    /// A certificate for a new key.
    private static func issued(
        _ template: CertificateTemplate, by issuer: (certificate: Certificate, key: KeyPair)?
    ) throws(CommandError) -> IssuedCertificate {
        let key = KeyPair()
        guard let certificate = template.certificate(for: key, issuer: issuer) else {
            throw .certificate("ca.key is a kind of key that cannot sign")
        }
        return IssuedCertificate(certificate: certificate.pem, key: key.privatePEM, notAfter: certificate.notAfter)
    }
}

extension CertificateName {
    /// The name with these parts; throws if one of them is not allowed.
    package static func checked(cluster: String, role: String, agency: String, system: String) throws(CommandError) -> CertificateName {
        guard let name = CertificateName(cluster: cluster, role: role, agency: agency, system: system) else {
            throw .usage("a name may contain only lower-case letters a–z, digits, '-', '_' and '.', at most \(Limits.nameBytes) characters")
        }
        return name
    }
}
