import AdminWire
import ClusterAdmin
import Console
import Core
import Localization
import NodeFiles

/// What the machines, the network and the store lack. It is checked before anything changes, and again when
/// new machines have got rclone.
struct Preflight {
    /// A line for each fault, with its remedy.
    private(set) var faults: [Message] = []
    /// The machine that each of these lines is about, where the others can do without it.
    private(set) var unfit: [(name: String, fault: Message)] = []
    /// The same for broken parts of a cluster that exists. They block only the steps that need them.
    private(set) var defects: [Message] = []
    /// The nodes of which the store has backups.
    private(set) var backedUp: [String] = []
    /// The machines that can list the store, as far as is known.
    private(set) var readers: [String] = []
    /// Whether the store has a cluster's files.
    private(set) var hasArchive: Bool = false

    /// The first releases that the packages run on.
    private static let systems: [String: Int] = ["debian": 12, "ubuntu": 22]
    /// By how much a machine's clock may differ from the workstation's.
    private static let clockMillisecondsMax: Int64 = 5_000
    /// Kho's packages and rclone, unpacked beside those that they replace.
    private static let packageBytes: Int = 512 << 20

    /// The empty file that shows whether a key may write to the bucket.
    private static let probe: String = "probe"

    /// - Parameters:
    ///   - version: see `Inspection.situation`.
    ///   - mayWrite: whether a key that is new to a machine is tried with the probe.
    init(
        _ found: Inspection, of file: ClusterFile, _ secrets: Secrets, _ packages: Packages?, version: String?,
        by connections: Connections, mayWrite: Bool
    ) throws {
        let stateBytes = found.status?.nodes.compactMap(\.replica?.dataBytes).max() ?? 0
        for machine in found.machines {
            var own = Self.faults(ofSystem: machine, read: found.span)
            if own.isEmpty {
                let joins = machine.cluster == nil || machine.cluster != found.clusterID
                own = Self.faults(ofDisks: machine, file.settings.common, joiningWith: joins ? Int(stateBytes) : nil)
                if !joins, machine.hasPackages(of: version), try machine.configuration(by: file, secrets) == .current {
                    defects += own.map { "\(machine.name): \($0)" }
                    continue
                }
                if !machine.hasPackages(of: version) {
                    own += [Self.shortage(of: machine, "/usr", Self.packageBytes)].compactMap(\.self)
                    faults += Self.lacking(on: machine, packages, file).map { "\(machine.name): \($0)" }
                }
            }
            for fault in own { blame([machine.name], for: "\(machine.name): \(fault)") }
        }
        if let packages, let level = found.status?.level, !packages.knows(level: level) {
            faults.append("release \(packages.version) cannot run a cluster of level \(level)")
        }
        if let packages, Packages.isOutdated(packages.version) {
            faults.append(
                "release \(packages.version) is too old for this kho: put newer packages into \(file.packages)")
        }
        let callers = try checkNetwork(found, file, secrets, connections, mayWrite: mayWrite && faults.isEmpty)
        let others = faults.count
        checkStore(by: callers, file, secrets)
        // Otherwise the fault may be a mistake in the file, which must not reach the machines.
        if !found.own.isEmpty, found.own.allSatisfy({ $0.hasStore(by: file, secrets) }) {
            defects += faults[others...]
            faults.removeSubrange(others...)
        }
        // A node would take no new backup for a store that has changed.
        let sender = found.machines.first { machine in
            (try? found.status?.member(machine.name))?.replica?.archive?.hasBackup == true
                && machine.report.has("enabled", "kho-archive")
        }
        guard let sender, !readers.isEmpty, !hasArchive else { return }
        faults.append("the store is empty: copy the old store into it, or /var/backups/kho of \(sender.name)")
    }

    private mutating func blame(_ names: [String], for fault: Message) {
        faults.append(fault)
        unfit += names.map { ($0, fault) }
    }

    private static func faults(ofSystem machine: Machine, read span: ClosedRange<Int64>) -> [Message] {
        let report = machine.report
        let system = report.fact("system") ?? []
        let release = Int(system.last?.prefix { $0 != "." } ?? "") ?? 0
        guard release >= systems[system.first ?? ""] ?? .max, let time = Int64(report.fact("time")?.first ?? "") else {
            return ["it runs \(system.joined(separator: " ")), not Debian 12, Ubuntu 22.04 or later, with systemd"]
        }
        var found: [Message] = report.all("unwritable").map { "\($0) is full or read-only" }
        let offset = max(span.lowerBound - time, time - span.upperBound)
        if offset > clockMillisecondsMax {
            let difference = HumanText.duration(seconds: Int(offset / 1_000))
            found.append("its clock differs from this machine's by \(difference): install chrony on both")
        }
        if machine.node.hasAddress, report.has("foreign") {
            found.append("\(machine.node.host) is not an address of its own: use one that is, or a DNS name")
        }
        return found
    }

    /// - Parameter bytes: the size of the state that the node is to copy; nil if it has its own.
    private static func faults(
        ofDisks machine: Machine, _ settings: NodeConfiguration, joiningWith bytes: Int?
    ) -> [Message] {
        let least = bytes == nil ? settings.bounds.lowSpaceBytes : settings.archiveFreeBytesMin
        var found = [
            shortage(of: machine, "/var/lib/kho", least + (bytes ?? 0)),
            shortage(of: machine, "/var/backups/kho", least),
        ].compactMap(\.self)
        if settings.encryption == .required, machine.report.has("plain") {
            found.append("/var/lib/kho is not encrypted: mount an encrypted volume, or set storage.encryption")
        }
        return found
    }

    private static func shortage(of machine: Machine, _ path: String, _ needed: Int) -> Message? {
        let free = Int(machine.report.fact("free", path)?.first ?? "") ?? 0
        guard free < needed else { return nil }
        return "\(path) has \(ByteSize.text((free >> 20) << 20)) free, and needs \(ByteSize.text((needed >> 20) << 20))"
    }

    private static func lacking(on machine: Machine, _ packages: Packages?, _ file: ClusterFile) -> [Message] {
        let architecture = machine.report.fact("architecture")?.first
        let lacking = Packages.names(for: machine.node, machine.report).filter {
            packages?.package($0, for: architecture) == nil
        }
        return lacking.map { "\(file.packages) lacks the package \("\($0):\(architecture ?? "")")" }
    }

    /// A port counts as reached if it answers or refuses, since a new machine has nobody to listen there.
    private mutating func checkNetwork(
        _ found: Inspection, _ file: ClusterFile, _ secrets: Secrets, _ connections: Connections, mayWrite: Bool
    ) throws -> [(name: String, program: Program)] {
        func addresses(_ port: Int, of machines: [Machine]) -> [String] {
            machines.map { Endpoint(host: $0.node.host, port: port).description }
        }
        let machines = found.machines
        let credentials = [Bundle.File("", file.store.configuration(secrets.credentials))]
        let admin = addresses(Reach.adminPort, of: machines)
        let programs = try connections.expect(on: machines) { machine in
            let clients =
                machine.node.gateways.isEmpty ? [] : addresses(Reach.clientPort, of: machines.filter(\.node.isQuery))
            let ports = addresses(NodeSettings.peerPort, of: machines) + admin + clients
            let probe = mayWrite && !machine.hasCredentials(by: file, secrets) ? Self.probe : ""
            return Bundle(["reach", file.store.target, probe] + ports, for: machine.name, files: credentials)
        }
        var callers = zip(machines, programs).map { (name: $0.name, program: $1) }
        // An empty machine has no rclone.
        let isListed = programs.contains { MachineReport($0.output).has("store") }
        let words = ["reach", isListed ? "" : file.store.target, mayWrite ? Self.probe : ""] + admin
        callers.append(("localhost", try Connections.runHere(Bundle(words, for: "", files: credentials))))
        let reports = callers.map { MachineReport($0.program.output) }
        for (caller, report) in zip(callers, reports) {
            let blocked = report.all("blocked").sorted()
            guard !blocked.isEmpty else { continue }
            let fault: Message = "\(caller.name) cannot reach \(blocked.joined(separator: ", ")): open the firewall"
            let hosts = blocked.compactMap { Endpoint($0)?.host }
            let ends = machines.filter { $0.name == caller.name || hosts.contains($0.node.host) }.map(\.name)
            // A node that is to join or to get a vote needs all its links.
            let new = ends.filter { name in
                !found.own.map(\.name).contains(name)
                    || file.voters.map(\.name).contains(name) && (try? found.status?.member(name))?.isVoter == false
            }
            if new.isEmpty { defects.append(fault) } else { blame(new, for: fault) }
        }
        for (machine, address) in zip(machines, admin) where !machine.report.has("file", MachineReport.configuration) {
            if reports.contains(where: { $0.has("open", address) }) {
                blame([machine.name], for: "another program listens at \(address)")
            }
        }
        backedUp = reports.flatMap { $0.all("backups") }.unique
        return callers
    }

    private mutating func checkStore(
        by callers: [(name: String, program: Program)], _ file: ClusterFile, _ secrets: Secrets
    ) {
        func finding(_ state: String) -> [(name: String, program: Program)] {
            callers.filter { MachineReport($0.program.output).has("store", state) }
        }
        let closed = finding("closed")
        if let first = closed.first {
            let names = closed.map(\.name).joined(separator: ", ")
            faults.append(
                file.store.isBucket
                    ? "the store's key cannot write: give it the rights that kho archive policy prints"
                    : "\(file.store.target) is read-only on \(names)")
            faults += first.program.lastErrors.suffix(2)
        }
        let failed = finding("failed")
        hasArchive = !finding("used").isEmpty
        let isListed = hasArchive || !finding("empty").isEmpty
        if isListed { readers = callers.map(\.name).filter { name in !failed.contains { $0.name == name } } }
        guard !isListed || !failed.isEmpty else { return }
        let names = failed.map(\.name).joined(separator: ", ")
        guard let first = failed.first else {
            return faults.append("to check the store, install rclone on this machine")
        }
        guard file.store.isBucket else { return faults.append("\(file.store.target) is not mounted on \(names)") }
        let path = secrets.credentialsPath
        if FileAccess.exists(path) {
            faults.append("the store cannot be read from \(names): check archive in the file, and the key in \(path)")
        } else {
            faults.append("the store cannot be read from \(names): check archive in the file, and type the key again")
        }
        faults += first.program.lastErrors.suffix(2)
    }
}
