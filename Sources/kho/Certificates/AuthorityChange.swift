import Console
import Core
import Messages
import Records

/// A running cluster goes over to another authority: for a while both are believed.
struct AuthorityChange {
    let folder: CertificateFolder

    enum Step {
        case begin(days: Int)
        case finish
    }

    /// - Parameter cluster: what the caller takes the cluster's name for; nil for whatever it is.
    func run(_ step: Step, cluster: String?) throws(CommandError) {
        let certificates = try folder.authorityCertificates()
        let path = folder.certificate("ca")
        // The next authority does not need the key of this one, which may be lost.
        guard let known = try CertificateInfo(pem: certificates.first ?? "", file: path).authorityCluster else {
            throw .certificate("\(path) is not the certificate of a cluster's authority")
        }
        if let cluster, !cluster.utf8.elementsEqual(known.utf8) {
            throw .usage("the authority belongs to cluster \(known), not to \(cluster)")
        }
        switch step {
        case let .begin(days):
            guard certificates.count == 1 else {
                throw .usage(
                    "ca.crt holds \(certificates.count) authorities already: an earlier change is not finished",
                    remedy: "kho cert renew, copy the new certificates, then kho cert ca --only-new")
            }
            let issued = try CertificateAuthority.make(cluster: known, days: days)
            try folder.write(authority: issued, keeping: certificates)
            tell("new authority beside the old one, expires \(TimestampText.write(issued.notAfter))")
            tell("copy this file to all nodes and clients, then run kho cert renew")
        case .finish:
            guard certificates.count > 1 else {
                throw .usage("ca.crt holds one authority alone", remedy: "kho cert ca --next to create the next one")
            }
            let now = WallClock.now(), authority = try folder.newestAuthority()
            let old = try folder.all().filter { $0.info.name?.cluster == known && $0.info.notAfter > now }
                .filter { !authority.signed($0.info) }.map(\.name)
            guard old.isEmpty else {
                throw .usage(
                    "these certificates are still the old authority's, and would be worth nothing: \(old.joined(separator: ", "))",
                    remedy: "kho cert renew, and copy the new certificates; delete those that nobody uses")
            }
            try folder.write(onlyAuthority: authority.certificateText)
            tell("the new authority alone; copy this file to all nodes and clients")
        }
    }

    private func tell(_ text: Message) { StandardStreams.tell("\(folder.certificate("ca")): \(text)") }
}
