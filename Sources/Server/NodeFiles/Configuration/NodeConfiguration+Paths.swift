import Configuration
import Core

/// Where a node's relative paths lead: they begin at the folder of its file.
extension NodeConfiguration {
    /// Throws for a path that is missing there and is in the working directory, where old configurations have meant it.
    /// The node would otherwise begin anew, beside its data.
    ///
    /// - Parameter isStandalone: the file is of `kho start`, which may run in the folder of another repository.
    mutating func findPaths(
        of file: String, namesAudit: Bool, namesDisclosures: Bool, isStandalone: Bool = false
    ) throws(ConfigurationError) {
        let folder = ConfigurationFolder(of: file)
        func find(_ path: String, _ key: String) throws(ConfigurationError) -> String {
            let beside = folder.beside(path)
            guard !isStandalone, FileAccess.isMissing(beside), FileAccess.exists(path) else { return beside }
            let line = "\(key) = \"\(EncryptionCheck.absolute(path))\""
            throw ConfigurationError(
                file: file, line: 0,
                message: "\(key) is in the working directory, and not beside this file; if it is this node's, write "
                    + "\(line); if not, change to another directory")
        }
        data = try find(data, "data")
        audit = namesAudit ? try find(audit, "audit") : data + "/audit.jsonl"
        disclosures.folder =
            namesDisclosures
            ? try find(disclosures.folder, "disclosures.folder") : DisclosureSettings.folder(beside: data)
        tls.certificate = try find(tls.certificate, "tls.certificate")
        tls.key = try find(tls.key, "tls.key")
        tls.ca = try find(tls.ca, "tls.ca")
        if let key = backupKey {
            backupKey = if let path = SystemdCredential.path(of: key) { path } else { try find(key, "backup.key") }
        }
        if let path = archive?.folder { archive?.folder = folder.beside(path) }
    }
}
