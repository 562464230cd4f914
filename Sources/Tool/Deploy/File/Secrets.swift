import Authority
import Backup
import ClusterAdmin
import Configuration
import Console
import Core
import Cryptography
import Glibc
import Localization
import Recovery

/// The secrets directory: the CA, the administrator's certificate, the backup key, and the store's credentials.
///
/// It keeps no key of a node. So a copy stays good while nodes come and go and certificates are renewed.
struct Secrets {
    let folder: CertificateFolder
    private let cluster: String
    private let store: Store
    /// Nil for a folder, and until `readCredentials`. They may have been typed and not saved yet.
    private(set) var credentials: Store.Credentials?

    private static let administrator: String = "admin"
    private static let days: Int = 365
    /// Days before its expiry from which a certificate is renewed, as by `kho cert renew`.
    private static let dueDays: Int64 = 60

    init(of file: ClusterFile) {
        folder = CertificateFolder(file.beside("secrets"))
        cluster = file.name
        store = file.store
    }

    var backupKeyPath: String { folder.path + "/backup.key" }
    var credentialsPath: String { folder.path + "/store.toml" }
    var hasAuthority: Bool { FileAccess.exists(folder.certificate("ca")) }
    var hasBackupKey: Bool { FileAccess.exists(backupKeyPath) }
    var hasAdministrator: Bool { FileAccess.exists(folder.certificate(Self.administrator)) }

    /// The administrator's files, for these administration addresses.
    func reach(_ endpoints: [Endpoint]) -> Reach {
        Reach(
            adminEndpoints: endpoints.map(\.description),
            certificate: Paths.absolute(folder.certificate(Self.administrator)),
            key: Paths.absolute(folder.key(Self.administrator)), ca: Paths.absolute(folder.certificate("ca")))
    }

    func authorities() throws -> String { try FileAccess.text(folder.certificate("ca")) }
    func backupKey() throws -> BackupKey { try BackupKeyFile(backupKeyPath).read() }

    private func administrator() throws -> CertificateInfo {
        let path = folder.certificate(Self.administrator)
        return try CertificateInfo(pem: FileAccess.text(path), file: path)
    }

    /// The name of a new certificate of `kho-http`. It belongs to the administrator's agency.
    func gatewayName(_ purpose: Gateway.Purpose) throws -> CertificateName {
        let agency = (try? administrator())?.name?.agency ?? "operations"
        return try .checked(cluster: cluster, role: "gateway", agency: agency, system: purpose.name)
    }

    // MARK: The store

    /// Reads the credentials of a bucket, or asks for them at a terminal.
    mutating func readCredentials() throws {
        guard store.isBucket, credentials == nil else { return }
        if FileAccess.exists(credentialsPath) {
            let file = try TOMLFile(parsing: FileAccess.text(credentialsPath), name: credentialsPath)
            let reader = ConfigurationReader(file: file)
            try reader.checkKeys(["access_key_id", "secret_access_key", "region"])
            credentials = Store.Credentials(
                key: try reader.string("access_key_id"), secret: try reader.string("secret_access_key"),
                region: try reader.optionalString("region"))
        } else if Confirmation.isPossible {
            StandardStreams.prompt("access key of the store:")
            let key = readLine()?.trimmed ?? ""
            // `getpass` asks only when it has turned the echo off.
            let prompt = "kho: " + Localization.current.text("its secret, which is not shown:") + " "
            credentials = Store.Credentials(key: key, secret: getpass(prompt).map { String(cString: $0).trimmed } ?? "")
        } else {
            throw CommandError.configuration(
                "\(credentialsPath) does not exist", remedy: "write access_key_id and secret_access_key into it")
        }
    }

    // MARK: Certificates

    /// Whether `kho cert renew` has yet to follow `kho cert ca --next`. Until then, clients may lack the new CA.
    var awaitsRenewal: Bool { (try? folder.newestAuthority().signed(administrator())) == false }

    /// Whether a certificate is to be issued again.
    ///
    /// - Parameter changesAuthority: whether all trust the newest CA, so that older CAs' certificates can go.
    func isDue(_ info: CertificateInfo, changesAuthority: Bool) throws -> Bool {
        let authority = try issuer(changesAuthority: changesAuthority)
        guard authority.signed(info) else { return changesAuthority || info.notAfter <= WallClock.now() }
        return info.notAfter < min(WallClock.now() + Self.dueDays * 86_400_000, authority.listed.end)
    }

    /// The CA that issues certificates: the old one until all trust the new one, unless it is expired or lost.
    func issuer(changesAuthority: Bool) throws -> CertificateAuthority {
        let newest = try folder.newestAuthority()
        return changesAuthority ? newest : folder.supersededAuthority() ?? newest
    }

    /// Whether a CA of `ca.crt` has issued the certificate, or is that certificate.
    func trusts(_ info: CertificateInfo) throws -> Bool {
        try folder.authorities().contains { info.certificate.isSigned(byKeyOf: $0.certificate) }
    }

    func issue(
        _ name: CertificateName, hosts: [String] = [], after old: [CertificateInfo] = [], changesAuthority: Bool
    ) throws -> IssuedCertificate {
        try issuer(changesAuthority: changesAuthority).issue(name, hosts: hosts, days: Self.days, after: old)
    }

    // MARK: Completing

    /// Whether `complete` has nothing to do.
    func isComplete() throws -> Bool {
        guard hasAuthority, hasAdministrator, hasBackupKey, !store.isBucket || FileAccess.exists(credentialsPath)
        else { return false }
        return try !isDue(administrator(), changesAuthority: !awaitsRenewal)
    }

    /// Makes what is missing, and renews the administrator's certificate if it is due.
    func complete() throws {
        let isNew = !hasAuthority || !hasBackupKey
        try FileAccess.makeFolders(folder.path, mode: 0o700)
        let lock = folder.lock()
        defer { lock?.release() }
        if let credentials, !FileAccess.exists(credentialsPath) {
            let values = [("access_key_id", credentials.key), ("secret_access_key", credentials.secret)]
            let text = values.map { "\($0.0) = \(TOMLFile.Value.string($0.1).text)\n" }.joined()
            try FileAccess.replace(credentialsPath, Array(text.utf8), mode: 0o600)
        }
        if !hasBackupKey { try FileAccess.replace(backupKeyPath, BackupKey().text, mode: 0o600) }
        if !hasAuthority {
            try folder.write(try CertificateAuthority.make(cluster: cluster, days: 3_650), name: "ca", force: true)
        }
        if !hasAdministrator {
            let name = try CertificateName.checked(
                cluster: cluster, role: "administrator", agency: "operations", system: Self.administrator)
            try folder.write(try issue(name, changesAuthority: true), name: Self.administrator, force: true)
        }
        if try isDue(administrator(), changesAuthority: !awaitsRenewal) { try renewAdministrator() }
        guard isNew else { return }
        StandardStreams.warn("copy \(folder.path) to two other places: without it nobody can read the archive")
    }

    /// Renews an administrator's certificate with which the cluster could not even be asked, as in an old copy.
    func renewIfExpired() throws {
        guard hasAuthority, hasAdministrator, try administrator().notAfter <= WallClock.now() else { return }
        try renewAdministrator()
    }

    private func renewAdministrator() throws {
        let old = try administrator()
        guard let name = old.name else { return }
        try folder.write(renewed: [
            (Self.administrator, try issue(name, after: [old], changesAuthority: !awaitsRenewal))
        ])
    }
}
