import Admission
import Authority
import Backup
import Core
import Cryptography
import NodeFiles

/// One machine of the file: what it has, and the files and units that it is to have.
struct Machine {
    let node: ClusterFile.Node
    let report: MachineReport
    /// Nil if it has no data directory.
    var identity: NodeIdentity?
    var fences: FenceLedger = FenceLedger()
    /// Whether it is one of the storage nodes that archive the log.
    var archives: Bool = false

    var name: String { node.name }
    var runs: Bool { report.has("active", "khod") }
    /// The id of the cluster whose data it has.
    var cluster: String? { identity?.place?.cluster.description }

    /// The clusters of which it knows that they were replaced.
    var formerClusters: [String] {
        // A recovery that was interrupted has noted the node's own cluster.
        let predecessors = fences.predecessors.map(\.cluster.description).filter { $0 != cluster }
        return predecessors + fences.fences.filter { !$0.isLifted }.map(\.cluster.description) + forgotten
    }

    /// The clusters that `kho restore` has replaced here, and that the ledger lacks. A new cluster knows only the
    /// cluster of its data, and a site that burnt before may still come back.
    var forgotten: [String] {
        let noted = (report.text(MachineReport.replaced) ?? "").split(separator: "\n").map(String.init)
        guard let cluster, !noted.contains(cluster) else { return [] }
        let known = (fences.predecessors.map(\.cluster) + fences.fences.map(\.cluster)).map(\.description)
        return noted.filter { !known.contains($0) }
    }

    var isFenced: Bool { identity?.place.map { !fences.inForce(on: $0.cluster).isEmpty } ?? false }

    // MARK: Configuration

    /// The configuration files that are no secrets.
    func texts(by file: ClusterFile) -> [(path: String, text: String)] {
        var texts = [
            (MachineReport.transport, "KHO_ARCHIVE_TO=\(file.store.target)\n"),
            (MachineReport.configuration, file.settings.configuration(of: node, archives: archives || node.isQuery)),
        ]
        if let text = file.settings.gatewayConfiguration(of: node, among: file.nodes) {
            texts.append((MachineReport.gatewayConfiguration, text))
        }
        return texts
    }

    /// Every storage node gets the key and the credentials, so that `kho restore` can use any.
    func configurationFiles(by file: ClusterFile, _ secrets: Secrets) throws -> [Bundle.File] {
        [
            Bundle.File(
                MachineReport.backupKey, String(decoding: try secrets.backupKey().text, as: UTF8.self), owner: "kho"),
            Bundle.File(MachineReport.credentials, file.store.configuration(secrets.credentials), owner: "kho"),
        ] + texts(by: file).map { Bundle.File($0.path, $0.text) }
    }

    func hasCredentials(by file: ClusterFile, _ secrets: Secrets) -> Bool {
        let digest = SHA256.digest(of: Array(file.store.configuration(secrets.credentials).utf8))
        return report.has("secret", MachineReport.credentials, digest.description)
    }

    func configuration(by file: ClusterFile, _ secrets: Secrets) throws -> Situation.Configuration {
        let differing = texts(by: file).filter { report.text($0.path) != $0.text }.map(\.path)
        if differing.contains(MachineReport.configuration) { return .differsForNode }
        guard differing.isEmpty, secrets.hasBackupKey, hasCredentials(by: file, secrets) else { return .differs }
        return try secrets.backupKey().fingerprints.allSatisfy(report.keyFingerprints.contains) ? .current : .differs
    }

    // MARK: Certificates

    /// The names of its certificates' files that are to be issued.
    func dueCertificates(_ secrets: Secrets, changesAuthority: Bool) throws -> [String] {
        try ([name] + (node.url == nil ? [] : [NodeSettings.gateway])).filter { file in
            guard let info = report.certificate(file), report.has("secret", MachineReport.keyPath(file)) else {
                return true
            }
            if file == name, !info.certificate.names.contains(try CertificateAuthority.generalName(node.host)) {
                return true
            }
            return try secrets.isDue(info, changesAuthority: changesAuthority)
        }
    }

    /// The principal of its `kho-http`, which keeps the name that it has; nil without one.
    func gateway(_ secrets: Secrets) throws -> CertificateName? {
        guard node.url != nil else { return nil }
        return try report.certificate(NodeSettings.gateway)?.name ?? secrets.gatewayName()
    }

    /// `ca.crt`, and new certificates for those that are due. A key comes before its certificate, so that a renewal
    /// that stops between them is still due.
    func certificateFiles(in cluster: String, _ secrets: Secrets, changesAuthority: Bool) throws -> [Bundle.File] {
        var files = [Bundle.File(MachineReport.authorities, try secrets.authorities())]
        for file in try dueCertificates(secrets, changesAuthority: changesAuthority) {
            let old = report.certificate(file)
            let own = try CertificateName.checked(cluster: cluster, role: "node", agency: "-", system: name)
            let isOwn = file == name
            let issued = try secrets.issue(
                isOwn ? own : gateway(secrets) ?? own, hosts: isOwn ? ((old?.hosts ?? []) + [node.host]).unique : [],
                after: old)
            files.append(Bundle.File(MachineReport.keyPath(file), issued.key, owner: isOwn ? "kho" : file))
            files.append(Bundle.File(MachineReport.certificatePath(file), issued.certificate))
        }
        return files
    }

    // MARK: Units

    /// The units besides `khod`, as the script's `serve` takes them.
    var units: [String] {
        var units: [String] = archives || node.isQuery ? ["kho-archive"] : []
        if archives { units += ["kho-backup.timer", "kho-drill.timer"] }
        // What was set up by hand goes on running, and follows upgrades.
        let isOwn = report.text(MachineReport.gatewayConfiguration)?.hasPrefix(NodeSettings.header) == true
        if node.url != nil || !isOwn && report.has("stale", NodeSettings.gateway) {
            units.append(NodeSettings.gateway)
        } else if isOwn, report.has("enabled", NodeSettings.gateway) {
            units.append("-" + NodeSettings.gateway)
        }
        return units + (report.has("active", "kho-stewards") ? ["kho-stewards"] : [])
    }

    var hasServices: Bool {
        units.allSatisfy { report.has("enabled", $0) && report.has("active", $0) && !report.has("stale", $0) }
    }

    /// - Parameter version: nil if any will do.
    func hasPackages(of version: String?) -> Bool {
        let own = Packages.names(for: node, report).map(report.version)
        return own.allSatisfy { $0 != nil && $0 == version ?? $0 }
            && ["rclone", "fuse3"].allSatisfy { report.version(of: $0) != nil }
    }

    /// The contents of the packages that it is to get.
    func packageFiles(from packages: Packages) throws -> [[UInt8]] {
        let architecture = report.fact("architecture")?.first
        let paths = Packages.names(for: node, report).compactMap { packages.package($0, for: architecture)?.path }
        return try paths.map { try FileAccess.bytes($0) }
    }

    /// The argument of the script's `start`: the folder to which a query node's disclosure log is put back.
    func logFolder(by file: ClusterFile) -> String { node.isQuery ? file.settings.common.disclosures.folder : "" }
}
