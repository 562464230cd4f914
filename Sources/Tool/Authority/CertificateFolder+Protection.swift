import Backup
import Console
import Core
import Localization

/// What `--force` and a renewal must not destroy.
extension CertificateFolder {
    /// Throws if `NAME.key` or `NAME.crt` holds something else, or shares its file with something else.
    func expectReplaceable(_ name: String) throws(CommandError) {
        let isPair = FileAccess.exists(key(name)) && FileAccess.exists(certificate(name))
        for (file, label) in [(key(name), "PRIVATE KEY-----"), (certificate(name), "CERTIFICATE-----")] {
            guard Paths.hasContents(file), let bytes = try? FileAccess.bytes(file),
                !bytes.contains(label.utf8)
            else { continue }
            let elsewhere: Message = "issue the certificate with another --name or --dir"
            // A node's configuration may name it, so it is not to be moved either.
            guard BackupKey(text: bytes) == nil else {
                throw .file("\(file) is a backup key and is not overwritten", remedy: elsewhere)
            }
            throw .file(
                "\(file) is not a TLS key or certificate and is not overwritten",
                remedy: isPair ? Self.moveAside(file) : elsewhere)
        }
        guard let (own, other) = sharedFile(of: name) else { return }
        throw .file(
            "\(own) and \(other) are the same file",
            remedy: "replace the symbolic link by a copy of the file, then repeat the command")
    }

    /// Whether `NAME.key` may be something other than the key of `NAME.crt`, such as a key that signs tokens.
    func hasStrayKey(_ name: String) -> Bool {
        guard !FileAccess.isMissing(certificate(name)) else { return Paths.hasContents(key(name)) }
        // The key may have been given to the user of a service.
        guard let pem = try? FileAccess.bytes(key(name)), !pem.isEmpty else { return false }
        guard let key = Self.readKey(key(name)),
            let info = try? CertificateInfo(pem: FileAccess.text(certificate(name)), file: certificate(name))
        else { return true }
        return !info.certificate.belongs(to: key)
    }

    /// A file of `name`, and another that would change with it. A second name for both files is harmless, unless they
    /// are the authority's.
    private func sharedFile(of name: String) -> (String, String)? {
        func isShared(_ files: (String, String)) -> Bool {
            SymbolicLinks.resolved(files.0).map { $0 == SymbolicLinks.resolved(files.1) } ?? false
        }
        if isShared((key(name), certificate(name))) { return (key(name), certificate(name)) }
        guard name != "ca" else { return nil }
        for other in (try? names()) ?? [] where other != name {
            let shared = [(key(name), key(other)), (certificate(name), certificate(other))].filter(isShared)
            if let first = shared.first, shared.count == 1 || other == "ca" { return first }
        }
        return nil
    }
}
