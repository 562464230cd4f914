import Admission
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
    /// False in a trial, and while it cannot use the store. Then the units of the archive are left as they are.
    var usesStore: Bool = true
    /// The instances of `kho-http` that machines which are left out are to run. It stops none of these.
    var awaitedGateways: [Gateway.Purpose] = []

    var name: String { node.name }
    var runs: Bool { report.has("active", "khod") }
    /// Whether its running node is of a release before the last one.
    var isOutdated: Bool { runs && report.fact("running")?.last.map(Packages.isOutdated) == true }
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
        for gateway in node.gateways {
            let text = file.settings.configuration(of: gateway, on: node, among: file.nodes)
            texts.append((gateway.purpose.configurationPath, text))
        }
        return texts
    }

    /// Every storage node gets the key and the credentials, so that `kho restore` can use any.
    func configurationFiles(by file: ClusterFile, _ secrets: Secrets) throws -> [Bundle.File] {
        [
            Bundle.File(
                MachineReport.backupKey, String(decoding: try secrets.backupKey().text, as: UTF8.self), owner: "kho"),
            Bundle.File(MachineReport.credentials, file.store.configuration(secrets.credentials), owner: "kho"),
        ] + texts(by: file).map { Bundle.File($0.path, $0.text) } + (try proxyFiles(by: file))
    }

    /// The files of Apache, if it has the stewards' pages.
    func proxyFiles(by file: ClusterFile) throws -> [Bundle.File] {
        guard let gateway = node.stewards, let signOn = file.signOn else { return [] }
        return try signOn.files(of: gateway, pages: file.settings.addresses(of: .stewards, on: node).callers)
    }

    func has(secret: Bundle.File) -> Bool {
        report.has("secret", secret.path, SHA256.digest(of: secret.bytes).description)
    }

    /// Whether it has been given the store of the file, and its credentials.
    func hasStore(by file: ClusterFile, _ secrets: Secrets) -> Bool {
        hasCredentials(by: file, secrets) && report.text(MachineReport.transport) == texts(by: file)[0].text
    }

    func hasCredentials(by file: ClusterFile, _ secrets: Secrets) -> Bool {
        has(secret: Bundle.File(MachineReport.credentials, file.store.configuration(secrets.credentials)))
    }

    func configuration(by file: ClusterFile, _ secrets: Secrets) throws -> Situation.Configuration {
        let differing = texts(by: file).filter { report.text($0.path) != $0.text }.map(\.path)
        if differing.contains(MachineReport.configuration) { return .differsForNode }
        guard differing.isEmpty, secrets.hasBackupKey, hasCredentials(by: file, secrets) else { return .differs }
        guard try proxyFiles(by: file).allSatisfy(has) else { return .differs }
        return try secrets.backupKey().fingerprints.allSatisfy(report.keyFingerprints.contains) ? .current : .differs
    }

    // MARK: Units

    /// The units besides `khod`, as the script's `serve` takes them.
    var units: [String] {
        var units: [String] = usesStore && (archives || node.isQuery) ? ["kho-archive"] : []
        if usesStore, archives { units += ["kho-backup.timer", "kho-drill.timer"] }
        for purpose in Gateway.Purpose.allCases {
            // What was set up by hand goes on running, and follows upgrades.
            let isOwn = report.text(purpose.configurationPath)?.hasPrefix(NodeSettings.header) == true
            if node.gateways.contains(where: { $0.purpose == purpose }) || !isOwn && report.has("stale", purpose.name) {
                units.append(purpose.name)
            } else if isOwn, report.has("enabled", purpose.name), !awaitedGateways.contains(purpose) {
                units.append("-" + purpose.name)
            }
        }
        return units + (node.stewards == nil ? [] : ["apache2"])
    }

    var hasServices: Bool {
        units.allSatisfy { report.has("enabled", $0) && report.has("active", $0) && !report.has("stale", $0) }
    }

    /// What it needs of the system's packages.
    var systemPackages: [String] {
        ["rclone", "fuse3", "ca-certificates"] + (node.stewards == nil ? [] : SignOn.packages)
    }

    /// - Parameter version: nil if any will do.
    func hasPackages(of version: String?) -> Bool {
        let own = Packages.names(for: node, report).map(report.version)
        // A restoration may have neither packages nor a mirror, and a store that is read needs no more CAs.
        let others = systemPackages.filter { version != nil || $0 != "ca-certificates" }
        return own.allSatisfy { $0 != nil && $0 == version ?? $0 }
            && others.allSatisfy { report.version(of: $0) != nil }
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
