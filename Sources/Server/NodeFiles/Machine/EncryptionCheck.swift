import AdminWire
import Core
import Glibc
import Volumes

/// The protection of every place where a node keeps plain data or a secret.
package struct EncryptionCheck: Sendable {
    private typealias Place = (path: String, protection: Protection)

    /// Nil if the configuration has none.
    package let policy: EncryptionPolicy?
    private let places: [Place]

    /// Changes nothing, and blocks on the disks.
    ///
    /// - Parameter credentials: the folder of the service's systemd credentials.
    package init(
        _ configuration: NodeConfiguration,
        credentials: String? = getenv("CREDENTIALS_DIRECTORY").map { String(cString: $0) }
    ) {
        let data: String = configuration.data, volume: Volume = .init(of: data)
        // Each may be a mount point, or a link to another disk.
        let parts: [String] = [data + "/log", data + "/state", NodeScratch(configuration).path]
            .filter { Volume(of: $0) != volume && !Volume(of: $0).isInMemory }
        let stores: [String] = [data] + parts + [configuration.disclosures.folder, configuration.audit]
        let keys: [String] = [configuration.tls.key, configuration.backupKey].compactMap(\.self)
        let credentials: String? = credentials.flatMap(Volume.resolved)
        func protection(ofKey path: String) -> Protection {
            // A command that is run by hand finds a service's credentials without the variable.
            if path.hasPrefix("/run/credentials/") { return .external }
            if let credentials, Volume.resolved(path)?.hasPrefix(credentials + "/") == true { return .external }
            let volume = Volume(of: path)
            return volume.isInMemory ? .external : volume.protection
        }
        policy = configuration.encryption
        places =
            stores.map { (Self.absolute($0), Volume(of: $0).protection) }
            + keys.filter { !FileAccess.isMissing($0) }.map { (Self.absolute($0), protection(ofKey: $0)) }
    }

    /// Throws if the configuration requires encryption, and a place is exposed.
    package static func enforce(_ configuration: NodeConfiguration) throws(NodeError) {
        guard configuration.encryption == .required, let first = Self(configuration).findings.first else { return }
        throw .unencrypted(finding: first)
    }

    /// A sentence for each exposed place.
    package var findings: [String] { places.filter(\.protection.isExposed).map { $0.protection.finding($0.path) } }

    /// The member `encryption` of `node.status`.
    package var status: EncryptionStatus {
        EncryptionStatus(
            setting: policy?.rawValue, places: places.map { .init(path: $0.path, protection: $0.protection.rawValue) })
    }

    /// The reader of a finding does not know the node's working directory.
    static func absolute(_ path: String) -> String {
        guard !path.hasPrefix("/"), let folder = Volume.resolved(".") else { return path }
        return (folder == "/" ? "" : folder) + "/" + path
    }
}
