import Authority
import Console
import Core
import Cryptography
import Glibc
import Localization
import Records

/// Moves a running cluster to another authority. For a while both are trusted.
package struct AuthorityChange {
    private let folder: CertificateFolder
    /// The authorities in `ca.crt`, and the first of them.
    private let authorities: [CertificateInfo], first: CertificateInfo
    private let cluster: String

    /// - Parameter expected: what the caller takes the cluster's name for; nil for whatever it is.
    package init(_ folder: CertificateFolder, cluster expected: String?) throws(CommandError) {
        let authorities = try folder.authorities()
        guard let first = authorities.first, let cluster = first.authorityCluster else {
            throw .certificate("\(folder.certificate("ca")) is not the certificate of a cluster's authority")
        }
        if let expected, !expected.utf8.elementsEqual(cluster.utf8) {
            throw .usage("the authority belongs to cluster \(cluster), not to \(expected)")
        }
        (self.folder, self.authorities, self.first, self.cluster) = (folder, authorities, first, cluster)
    }

    /// Adds a new authority (`kho cert ca --next`). It does not need the key of the present authority, which may be
    /// lost.
    package func begin(days: Int) throws(CommandError) {
        defer { clearEarlierFiles() }
        var end = first.notAfter
        if folder.hasUnfinishedAuthority {
            try folder.finishAuthority()
        } else {
            try expectOneAuthority()
            // Nodes tell the newer authority by its start, which has whole seconds.
            let now = WallClock.now(), isSameSecond = now / 1_000 == first.issuedAt / 1_000
            let issued = try CertificateAuthority.make(
                cluster: cluster, days: days, now: now + (isSameSecond ? 1_000 : 0))
            try folder.write(authority: issued, keeping: [first.certificate.pem])
            end = issued.notAfter
        }
        tell("new authority beside the old one, expires \(TimestampText.write(end))")
        tell("copy this file to all nodes and clients, then run kho cert renew")
        adviseDeployment()
    }

    private func expectOneAuthority() throws(CommandError) {
        guard authorities.count == 1 else {
            throw .usage(
                "ca.crt holds \(authorities.count) authorities already: an earlier change is not finished",
                remedy: "\(folder.command("renew")), copy the new certificates, then \(folder.command("ca --only-new"))"
            )
        }
        // Another key may be that of a change that was begun elsewhere.
        guard let key = CertificateFolder.readKey(folder.key("ca")), !first.certificate.belongs(to: key) else { return }
        throw .certificate(
            "ca.key is not the key of ca.crt",
            remedy: "copy the ca.crt that belongs to this key here, or \(CertificateFolder.moveAside(folder.key("ca")))"
        )
    }

    /// Removes all authorities but the newest (`kho cert ca --only-new`).
    package func finish(asking check: LockoutCheck) async throws(CommandError) {
        guard authorities.count > 1 else {
            throw .usage(
                "ca.crt holds one authority alone", remedy: "kho cert status shows whether every node has this file")
        }
        let now = WallClock.now(), authority = try folder.newestAuthority()
        let issued = try folder.all().filter { $0.info.name?.cluster == cluster && $0.info.notAfter > now }
        let old = issued.filter { !authority.signed($0.info) }.map(\.name).joined(separator: ", ")
        guard old.isEmpty else {
            throw .usage(
                "these certificates are still the old authority's, and would become invalid: \(old)",
                remedy: "\(folder.command("renew")), and copy the new certificates; move away those that nobody uses")
        }
        let successors = issued.compactMap { entry in entry.info.name.map { ($0, entry.info.issuedAt) } }
        try await check.run(.keepOnly(authority.listed, successors: successors), in: folder)
        try folder.write(onlyAuthority: authority.certificateText)
        clearEarlierFiles()
        tell("the new authority alone; copy this file to all nodes and clients")
        adviseDeployment()
    }

    /// Removes what a killed `begin` has left of the earlier authority. Its key goes only if it is kept elsewhere.
    private func clearEarlierFiles() {
        let key = folder.key("ca"), left = key + ".kho-earlier"
        guard let bytes = try? FileAccess.bytes(left) else { return }
        let copies = (1...).lazy.map { key + ($0 == 1 ? ".old" : ".old-\($0)") }.prefix { FileAccess.exists($0) }
        guard let copy = copies.first(where: { (try? FileAccess.bytes($0)) == bytes }), unlink(left) == 0 else {
            return StandardStreams.warn("\(left) is a key that a killed command has left: delete it after the change")
        }
        unlink(folder.certificate("ca") + ".kho-earlier")
        StandardStreams.tell("\(key): the earlier key is kept as \(copy)")
    }

    private func tell(_ text: Message) { StandardStreams.tell("\(folder.certificate("ca")): \(text)") }

    private func adviseDeployment() {
        if folder.isDeployed { StandardStreams.note("kho deploy gives the nodes and kho-http their files") }
    }
}
