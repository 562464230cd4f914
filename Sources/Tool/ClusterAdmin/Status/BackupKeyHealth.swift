import AdminWire

/// Compares the nodes' key files. A restoration takes one file, which must open what all have sealed.
struct BackupKeyHealth {
    private let nodes: [(name: String, backups: BackupStatus)]

    init(_ nodes: [(name: String, backups: BackupStatus)]) { self.nodes = nodes.filter(\.backups.hasKey) }

    /// At most one for each node.
    var warnings: [String] { nodes.compactMap(warning) }

    private func warning(of name: String, _ backups: BackupStatus) -> String? {
        if let path = backups.unreadableKey { return "\(name) cannot read a backup key in \(path): check that file" }
        let files: [(name: String, keys: [String])] = nodes.compactMap { node in
            node.backups.fingerprints.map { (node.name, $0) }
        }
        guard let own = backups.fingerprints else { return nil }
        for other in files {
            guard let key = other.keys.first(where: { !own.contains($0) }) else { continue }
            // A plain copy could overwrite a key that only this node has.
            return "\(name) lacks the backup key \(key) of \(other.name): kho node backup-key FILE --merge COPY"
        }
        guard let other = files.first, Set(other.keys) == Set(own), other.keys.first != own.first else { return nil }
        return "\(name) and \(other.name) encrypt with different backup keys: put the same line first in both files"
    }
}
