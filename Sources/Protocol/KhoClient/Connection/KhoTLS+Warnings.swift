import Transport

extension KhoTLS {
    /// Warnings about files that are usable but should be changed. Reads the files; empty if they are unusable.
    package var warnings: [String] {
        let files = TLSFiles(certificate: certificate, key: key, authority: authority)
        return (try? TLSIdentity(files: files))?.warnings ?? []
    }
}
