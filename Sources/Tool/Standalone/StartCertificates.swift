import Authority
import Console
import Core
import Cryptography
import Glibc
import Localization
import NodeFiles
import Records

/// The certificates of a folder of `kho start`: made by its first start, and renewed whenever they are due.
struct StartCertificates {
    /// The agency of the first administrator and of `kho-http`.
    static let operators = "operations"
    /// The certificate that browsers see. It has no name of Kho, so no node accepts it.
    static let https = "https"

    static let cluster = "local"
    private static let days = 365, authorityDays = 3_650
    static let dayMilliseconds: Int64 = 86_400_000
    /// Days before its expiry from which a certificate is renewed, as by `kho cert renew`.
    private static let dueDays: Int64 = 60
    /// The certificates without which the processes cannot start.
    private static let needed = ["n1", "q1", "admin", "http"]

    private let folder: CertificateFolder

    init(_ folder: CertificateFolder) { self.folder = folder }

    /// Makes an authority and all certificates. Only for a folder whose files no process has used.
    func make(host: String, servesHTTPS: Bool) throws(CommandError) {
        let identities: [(file: String, role: String, agency: String, system: String)] = [
            ("n1", "node", "-", "n1"), ("q1", "node", "-", "q1"),
            ("admin", "administrator", Self.operators, "admin"), ("http", "gateway", Self.operators, "http"),
            ("owner", "consumer", FirstAgency.code, FirstAgency.system),
            (ExampleSharing.certificate, "consumer", ExampleSharing.agency, ExampleSharing.system),
        ]
        for name in ["ca", Self.https] + identities.map(\.file) {
            unlink(folder.key(name))
            unlink(folder.certificate(name))
        }
        let root = try CertificateAuthority.make(cluster: Self.cluster, days: Self.authorityDays)
        try folder.write(root, name: "ca", force: false)
        let authority = try folder.authority()
        for (file, role, agency, system) in identities {
            let name = try CertificateName.checked(cluster: Self.cluster, role: role, agency: agency, system: system)
            let issued = try authority.issue(name, hosts: role == "node" ? [host] : [], days: Self.days)
            try folder.write(issued, name: file, force: false)
            guard servesHTTPS, file == "n1" else { continue }
            let hosts = try CertificateInfo(pem: issued.certificate, file: file)
            try folder.write(try serverCertificate(like: hosts, authority), name: Self.https, force: false)
        }
    }

    /// Makes the certificate of a further gateway, unless it exists.
    func addGateway(_ system: String) throws(CommandError) {
        guard [folder.certificate(system), folder.key(system)].contains(where: { FileAccess.isMissing($0) }) else {
            return
        }
        let authority: CertificateAuthority = try folder.newestAuthority()
        let name = try CertificateName.checked(
            cluster: authority.cluster, role: "gateway", agency: Self.operators, system: system)
        try folder.write(try authority.issue(name, days: Self.days), name: system, force: true)
    }

    /// Certificates that were replaced because they were not valid yet, without their keys. If the clock was behind,
    /// their successors begin too early, and a revocation may cover them. So those are renewed when it is right again.
    private var replaced: CertificateFolder { CertificateFolder(folder.path + "/replaced") }

    /// Renews what expires soon or is not valid yet. Where that is impossible it warns, or throws if the processes
    /// could not start.
    func renew(now: Int64 = WallClock.now()) throws(CommandError) {
        let lock = folder.lock()
        defer { lock?.release() }
        let soon = now + Self.dueDays * Self.dayMilliseconds
        let end = try folder.authorities().map(\.notAfter).max() ?? 0
        let next = Message.verbatim(folder.command("ca --next")), time = TimestampText.write(end)
        guard end > now else {
            throw .certificate(
                "the authority expired at \(time); if this machine's clock is right, it needs a successor",
                remedy: "\(next), then repeat the command")
        }
        if end < soon { StandardStreams.warn("the authority expires at \(time); begin its change with \(next)") }
        try backdateAuthority(to: now)
        let begun: [CertificateInfo] = replaced.readable().filter { $0.notBefore + 1_000 <= now }
        // A certificate ends with its authority, whatever its own end is.
        let hasEnded: Bool = try folder.authorities().contains { $0.notAfter <= now }
        let successor: CertificateAuthority? = hasEnded ? try? folder.newestAuthority() : nil
        let due = try folder.all().filter { name, info in
            guard info.name != nil || name == Self.https else { return false }
            if successor?.signed(info) == false { return true }
            return info.notAfter < min(soon, end) || info.notBefore > now
                || begun.contains { $0.name == info.name && $0.notBefore > info.notBefore }
        }
        guard !due.isEmpty else { return }
        do throws(CommandError) { try renew(due, now: now) } catch {
            guard !due.contains(where: { Self.needed.contains($0.name) && $0.info.notAfter <= now }) else {
                throw error
            }
            StandardStreams.warn("certificates that expire soon were not renewed: \(error.headline)")
        }
    }

    /// Throws if a node's certificate is not for the host at which it is asked, as after an edit of its configuration.
    func expectHost(of node: NodeConfiguration) throws(CommandError) {
        let path: String = folder.certificate(node.name)
        guard node.tls.certificate == path, let host = Endpoint(node.advertise.admin)?.host.lowercased(),
            let info = try? CertificateInfo(pem: FileAccess.text(path), file: path)
        else { return }
        // TLS also accepts the address that the name leads to.
        let names = [host, Ports.address(of: host) ?? host].compactMap { try? CertificateAuthority.generalName($0) }
        guard !names.contains(where: info.certificate.names.contains) else { return }
        let reason: Message = "the node's certificate is for \(info.hosts.joined(separator: ", ")), not for \(host)"
        let command: String = folder.command("node --name \(node.name) --host \(host) --force")
        throw CommandError.configuration(reason, remedy: .verbatim(command)).at(path)
    }

    /// Lets an authority from a clock that was ahead begin now. It keeps its key, so nobody needs new files.
    private func backdateAuthority(to now: Int64) throws(CommandError) {
        let all: [CertificateInfo] = try folder.authorities()
        guard all.contains(where: { $0.notBefore > now }) else { return }
        let authority: CertificateAuthority? = try? folder.authority()
        var texts: [String] = []
        for info in all {
            guard info.notBefore > now else {
                texts.append(info.certificate.pem)
                continue
            }
            guard let authority, authority.signed(info), let text = authority.certificateText(validAt: now) else {
                let time: String = TimestampText.write(info.notBefore)
                throw .certificate(
                    "an authority in \(folder.certificate("ca")) begins only at \(time), and ca.key is not its key",
                    remedy: "set this machine's clock, put that key back, or remove that authority from the file")
            }
            texts.append(text)
        }
        try folder.write(onlyAuthority: texts.joined())
        let time: String = TimestampText.write(now)
        StandardStreams.warn("the authority was not valid yet, and begins earlier now; check that the time is \(time)")
    }

    /// No certificate gets an earlier end than it had, since this clock may be behind.
    private func renew(_ due: [(name: String, info: CertificateInfo)], now: Int64) throws(CommandError) {
        let authority = try folder.newestAuthority(), earlier = folder.readable() + replaced.readable()
        var renewed: [(name: String, issued: IssuedCertificate)] = []
        for (file, info) in due {
            let days: Int = max(Self.days, Int((info.notAfter - now) / Self.dayMilliseconds))
            guard let name = info.name else {
                renewed.append((file, try serverCertificate(like: info, authority, days: days, now: now)))
                continue
            }
            guard name.cluster == authority.cluster else { continue }
            if info.notBefore > now {
                mkdir(replaced.path, 0o700)
                let path: String = replaced.certificate("\(file)-\(info.notBefore / 1_000)")
                do throws(FileError) { try FileAccess.replace(path, Array(info.certificate.pem.utf8)) } catch {
                    throw .file(error)
                }
            }
            renewed.append((file, try authority.issue(name, hosts: info.hosts, days: days, after: earlier, now: now)))
        }
        guard !renewed.isEmpty else { return }
        try folder.write(renewed: renewed)
        StandardStreams.note("certificates renewed in \(folder.path): \(renewed.map(\.name).joined(separator: ", "))")
    }

    /// A certificate for the hosts of another, without its name.
    private func serverCertificate(
        like other: CertificateInfo, _ authority: CertificateAuthority, days: Int = days, now: Int64 = WallClock.now()
    ) throws(CommandError) -> IssuedCertificate {
        let now = now / 1_000 * 1_000, key = KeyPair()
        let template = CertificateTemplate(
            .serverAndClient, organization: "Kho", commonName: "kho-http",
            names: other.certificate.names.filter { if case .uri = $0 { false } else { true } },
            notBefore: now - CertificateAuthority.toleratedClockDifference,
            notAfter: min(now + Int64(days) * Self.dayMilliseconds, authority.listed.end))
        guard let issuer = Certificate(pem: authority.certificateText),
            let issuerKey = CertificateFolder.readKey(folder.key("ca")),
            let certificate = template.certificate(for: key, issuer: (issuer, issuerKey))
        else { throw .certificate("ca.key is a kind of key that cannot sign") }
        return IssuedCertificate(certificate: certificate.pem, key: key.privatePEM, notAfter: certificate.notAfter)
    }
}
