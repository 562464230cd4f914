import Transport

extension KhoTLS {
    /// What does not keep the files from being used, and should be changed in them. Reads them; empty if they cannot be used.
    package var warnings: [String] {
        let files = TLSFiles(certificate: certificate, key: key, authority: authority)
        return (try? TLSIdentity(files: files))?.warnings ?? []
    }
}
