import AdminWire
import Admission
import Authority
import ClusterAdmin
import Configuration
import Console
import Core
import JSON
import Localization
import NodeFiles

/// One look at the machines and at the cluster. It changes nothing, and throws if they are not this file's.
struct Inspection {
    private let file: ClusterFile
    private let secrets: Secrets
    private(set) var machines: [Machine]
    /// The workstation's time before and after the machines have read their clocks.
    let span: ClosedRange<Int64>
    /// The id of the cluster that has replaced all others on the machines; nil if there is none.
    private(set) var clusterID: String?
    /// Nil if no member answers.
    private(set) var status: ClusterStatus?
    /// What has kept the members from answering.
    private(set) var silence: [Message] = []
    private(set) var cluster: Situation.Cluster?
    /// The principals of `kho-http` that the catalogue lacks, and the stewards' issuer if it differs.
    private(set) var registrations: [ApplyRequest] = []
    /// How they change an issuer that exists.
    private(set) var issuerChanges: [ChangeLine] = []

    /// The clusters that are known to be replaced.
    var formerClusters: [String] { machines.flatMap(\.formerClusters).unique }

    /// The machines that have the data of the cluster.
    var own: [Machine] { machines.filter { $0.cluster != nil && $0.cluster == clusterID } }

    /// The nodes of the file that have not reported.
    var absent: [ClusterFile.Node] { file.nodes.filter { node in !machines.contains { $0.node == node } } }

    /// Those of them that are members.
    var absentMembers: [ClusterFile.Node] { absent.filter { (try? status?.member($0.name)) != nil } }

    /// A predecessor that may still be in production: it is not fenced, and the file names none of its machines.
    var possibleOriginal: FenceLedger.Predecessor? {
        let addresses = Set(file.nodes.map(\.admin.description))
        return own.flatMap(\.fences.predecessors).first { old in
            old.cluster.description != clusterID && addresses.isDisjoint(with: old.addresses)
                && own.allSatisfy { $0.fences.inForce(on: old.cluster).isEmpty }
        }
    }

    /// Whether the cluster has been set up to write to the store.
    var isArchived: Bool { own.contains { $0.report.has("enabled", "kho-archive") } }

    /// Whether a node has found that the machines were put back to snapshots.
    var hasLostHistory: Bool { status?.hasLostHistory == true }

    /// Whether certificates may change to the newest CA: every member trusts it, and the clients have had their turn.
    var changesAuthority: Bool {
        guard !secrets.awaitsRenewal else { return false }
        guard absentMembers.isEmpty || machines.allSatisfy({ $0.supersededCertificates(secrets).isEmpty }) else {
            return false
        }
        let text = try? secrets.authorities()
        return machines.allSatisfy { [nil, text].contains($0.report.text(MachineReport.authorities)) }
    }

    /// - Parameter patience: the seconds for which running members may be without a leader.
    init(of file: ClusterFile, _ secrets: Secrets, by connections: Connections, patience: Int) async throws {
        self.file = file
        self.secrets = secrets
        let start = WallClock.now()
        machines = try connections.look()
        span = start...max(start, WallClock.now())
        try checkSecrets()
        try checkAuthority()
        try readDirectories()
        try checkBackupKeys()
        var already = machines.filter(Self.archives).map(\.name)
        // Nobody takes over from a node that may archive when it is back.
        if machines.contains(where: { Self.archives($0) && !$0.node.isQuery }) { already += absent.map(\.name) }
        let archivers = Situation.archivers(among: machines.map(\.node) + absent, already: already)
        let awaited = absent.flatMap(\.gateways).map(\.purpose)
        for index in machines.indices {
            machines[index].archives = archivers.contains(machines[index].name)
            machines[index].awaitedGateways = awaited
        }
        try checkReplacements()
        registrations = try file.registrations(of: machines, secrets)
        try await findCluster(beside: connections.silent.map(\.node))
        try await askCluster(patience: patience)
    }

    private static func archives(_ machine: Machine) -> Bool {
        let text = machine.report.text(MachineReport.configuration) ?? ""
        return (try? TOMLFile(parsing: text, name: ""))?["archive.folder"] != nil
    }

    private func refuse(_ message: Message, _ details: [Message], remedy: Message) throws(CommandError) {
        guard !details.isEmpty else { return }
        throw .configuration(message, details: details, remedy: remedy)
    }

    // MARK: Whose machines they are

    /// New secrets beside a cluster would lock everybody out of it, and out of its archive.
    private func checkSecrets() throws {
        let used = machines.filter { machine in
            machine.report.has("file", MachineReport.authorities)
                || machine.report.has("file", MachineReport.configuration)
        }
        guard !used.isEmpty else { return }
        var lacking = [secrets.folder.certificate("ca"), secrets.folder.key("ca")].filter(FileAccess.isMissing)
        if !secrets.hasAdministrator { lacking.append(secrets.folder.certificate("admin")) }
        let texts = used.compactMap { $0.report.text(MachineReport.configuration) }
        let namesKey = texts.contains { (try? TOMLFile(parsing: $0, name: ""))?["backup.key"] != nil }
        if namesKey, !secrets.hasBackupKey { lacking.append(secrets.backupKeyPath) }
        try refuse(
            "a cluster was set up on \(used.map(\.name).joined(separator: ", ")), and its secrets are not here",
            lacking.map { "\($0) does not exist" },
            remedy: "put a copy of the secrets directory beside the file, or correct the addresses")
    }

    private func checkAuthority() throws {
        let name = secrets.hasAuthority ? try secrets.folder.newestAuthority().cluster : file.name
        guard name == file.name else {
            throw CommandError.configuration("the authority belongs to cluster \(name), not to \(file.name)")
        }
    }

    private mutating func readDirectories() throws {
        var found: [Message] = []
        for (index, machine) in machines.enumerated() {
            let certificate = machine.report.certificate(machine.name) ?? machine.report.certificate("ca")
            if let certificate, try !secrets.trusts(certificate) {
                found.append(
                    "\(machine.name): \(Message("its certificates are not from the CA in \(secrets.folder.path)"))")
                continue
            }
            do {
                guard let directory = try machine.report.directory(of: machine.name, in: file.name) else { continue }
                machines[index].identity = directory.identity
                machines[index].fences = directory.fences
            } catch let fault as MachineReport.Fault { found.append("\(machine.name): \(fault)") }
        }
        try refuse(
            "these machines belong to another cluster or node", found,
            remedy: "correct the addresses; to use such a machine anew, move /etc/kho and /var/lib/kho aside there")
    }

    /// A node's key that the secrets lack may be the only one that opens a part of the archive.
    private func checkBackupKeys() throws {
        let known = secrets.hasBackupKey ? try secrets.backupKey().fingerprints : []
        let found: [Message] = machines.flatMap { machine in
            machine.report.keyFingerprints.filter { !known.contains($0) }.map {
                "\(machine.name) has the backup key \($0)"
            }
        }
        try refuse(
            "\(secrets.backupKeyPath) lacks keys of the nodes", found,
            remedy: "add a newer copy to it with kho node backup-key --merge")
    }

    private func checkReplacements() throws {
        var found: [Message] = []
        for machine in machines {
            for (path, text) in machine.texts(by: file) where path.hasSuffix(".toml") {
                guard let old = machine.report.text(path) else { continue }
                found += try NodeSettings.obstacles(toReplacing: old, by: text, at: "\(machine.name):\(path)")
            }
        }
        try refuse(
            "these configurations cannot be replaced", found,
            remedy: "correct the addresses or the settings in \(file.path), or change these keys on the machines")
    }

    // MARK: The cluster

    /// - Parameter silent: the machines that ssh does not reach, which need not be lost.
    private mutating func findCluster(beside silent: [ClusterFile.Node]) async throws {
        let former = formerClusters
        let ids = machines.compactMap(\.cluster).unique.filter { !former.contains($0) }
        clusterID = ids.first
        let rivals = try await secrets.leaders(at: silent.map(\.admin)).filter { $0.clusterID != ids.first }
        try refuse(
            "another cluster works on machines that ssh does not reach",
            rivals.map { "cluster \($0.clusterID ?? ""): \($0.name)" },
            remedy: "make ssh reach them, and check that the file is the newest; or stop khod there")
        // A cluster that still works was not lost, so its successor may be a trial.
        let old = machines.filter { $0.runs && $0.cluster != nil && $0.cluster != ids.first && !$0.isFenced }
        let leads = try await !secrets.leaders(at: old.map(\.node.admin)).isEmpty
        guard ids.count > 1 || leads else { return }
        let details: [Message] = machines.compactMap(\.cluster).unique.map { id in
            let names = machines.filter { $0.cluster == id }.map(\.name).joined(separator: ", ")
            return former.contains(id) ? "cluster \(id), which was replaced: \(names)" : "cluster \(id): \(names)"
        }
        try refuse(
            "the machines have the data of several clusters", details,
            remedy: "where the wrong one is, stop khod and move /var/lib/kho/data aside")
    }

    private mutating func askCluster(patience: Int) async throws {
        guard let clusterID else { return }
        cluster = Situation.Cluster(id: clusterID)
        let running = own.filter { $0.runs && !$0.isOutdated }
        guard !running.isEmpty else { return }
        let administration = try secrets.administration(at: running.map(\.node.admin))
        var clock = Stopwatch()
        defer { clock.clear() }
        while true {
            do throws(CommandError) { status = try await ClusterStatus.take(administration) } catch {
                guard error.status == .unreachable else { throw error }
                silence = error.details
            }
            let waiting = status?.nodes.filter { node in !node.works && running.contains { $0.name == node.name } }
            if status?.leader != nil && waiting?.isEmpty == true || clock.seconds >= patience { break }
            clock.pause(milliseconds: 500)
        }
        guard let status else { return }
        cluster?.level = Level(rawValue: UInt16(clamping: status.level))
        let isSuccessor = own.contains { !$0.fences.predecessors.isEmpty }
        cluster?.isJustRestored = isSuccessor && status.nodes.count == 1
        silence = status.nodes.compactMap { node in node.trouble.map { "\(node.name): \(Message.relayed($0))" } }
        cluster?.members = status.nodes.map {
            Situation.Member(name: $0.name, incarnation: $0.member.incarnation, isVoter: $0.isVoter, works: $0.works)
        }
        guard let leader = status.leader, let address = leader.endpoint else { return }
        cluster?.hasLeader = true
        // The file of a trial names none of the old machines.
        let addresses = Set(file.nodes.map(\.admin.description))
        let predecessors = leader.replica?.fences?.predecessors ?? []
        cluster?.unfenced = predecessors.filter { !addresses.isDisjoint(with: $0.admin) }.map(\.clusterID)
        let forgotten = own.flatMap(\.forgotten).unique
        cluster?.unfenced += forgotten
        try await askCatalogue(administration.only(address), status)
    }

    private mutating func askCatalogue(_ leader: Administration, _ status: ClusterStatus) async throws {
        let principals = try await leader.list(ListRequest(kind: "principal"))
        // A closed cluster takes none. A deployment makes them once it is open.
        if status.closed != nil { registrations = [] }
        registrations.removeAll { new in
            principals.contains { $0["agency"] == new.object["agency"] && $0["code"] == new.object["code"] }
        }
        if registrations.last?.kind == "issuer", cluster?.level?.isServed == true {
            let answer = try await leader.call(.catalogueChange, ChangeRequest(changes: registrations, isDryRun: true))
            let effect = answer.objects.last?.effect
            if effect == "unchanged" { registrations.removeLast() }
            if effect == "updated" { issuerChanges = answer.lines.filter { $0.kind == "issuer" && !$0.isRemark } }
            // A new key cannot be told from one that an administrator has taken out.
            if issuerChanges.contains(where: { !$0.effect.isEmpty }) {
                let line: String = registrations.removeLast().command
                let reason: Message = "the issuer would accept more tokens, so it stays as it is; to change it: \(line)"
                if !CommandDoubts.completeness.reasons.contains(reason) { StandardStreams.doubt(reason) }
                issuerChanges = []
            }
        }
        // `kho init` begins the catalogue and raises the level before any other node joins.
        guard status.nodes.allSatisfy(\.isVoter), [1, 3, 5].contains(status.nodes.count) else { return }
        let isUnused = try await leader.list(ListRequest(kind: "dataset")).isEmpty
        cluster?.isFormed = !principals.isEmpty && !(isUnused && status.canRise)
    }

    // MARK: What follows from it

    /// Notes which machines may start the units of the archive.
    mutating func allowStore(to names: [String]) {
        for index in machines.indices { machines[index].usesStore = names.contains(machines[index].name) }
    }

    /// - Parameters:
    ///   - secrets: with the store's credentials.
    ///   - version: of the packages; nil keeps those that are installed.
    func situation(_ secrets: Secrets, version: String?, hasArchive: Bool) throws -> Situation {
        let changesAuthority = changesAuthority
        let described = try machines.map { machine in
            var state = Situation.Machine(
                name: machine.name,
                part: machine.node.isQuery ? .query : machine.node.site == file.active ? .voter : .standby)
            state.directory = machine.identity.map {
                .init(incarnation: $0.incarnation.description, cluster: machine.cluster)
            }
            state.runs = machine.runs
            let installed = machine.report.version(of: "khod")
            state.isOutdated = machine.isOutdated
            state.isStale =
                state.isOutdated
                || machine.runs && (machine.report.has("stale", "khod") || installed != version ?? installed)
            state.hasPackages = machine.hasPackages(of: version)
            if secrets.hasAuthority, machine.report.text(MachineReport.authorities) == (try secrets.authorities()) {
                state.hasCertificates = try machine.dueCertificates(secrets, changesAuthority: changesAuthority).isEmpty
            }
            state.configuration = try machine.configuration(by: file, secrets)
            state.hasServices = machine.hasServices
            state.archives = machine.archives && machine.usesStore
            let archive = (try? status?.member(machine.name))?.replica?.archive
            state.hasBackup = archive?.hasBackup ?? false
            state.hasDrill = archive?.hasDrill ?? false
            return state
        }
        var situation = Situation(machines: described, cluster: cluster, hasArchive: hasArchive)
        situation.absent = absent.map(\.name)
        situation.awaited = absent.filter { node in
            let member = try? status?.member(node.name)
            guard node.site != file.active else { return member?.isVoter != !node.isQuery }
            // It may be the successor of a working member that has left the file.
            return member == nil && status?.nodes.contains { $0.works && file[$0.name] == nil } == true
        }.map(\.name)
        situation.hasSecrets = try secrets.isComplete()
        situation.hasGateways = registrations.isEmpty
        return situation
    }
}

extension ClusterFile {
    /// What the catalogue needs for the instances of `kho-http` on these machines. An issuer is last.
    func registrations(of machines: [Machine], _ secrets: Secrets) throws -> [ApplyRequest] {
        let names = try machines.flatMap { machine in
            try machine.node.gateways.map { try machine.principal(of: $0, secrets) }
        }
        let principals = names.unique.map { name in
            let object: Document = ["code": .string(name.system), "agency": .string(name.agency), "role": "gateway"]
            return ApplyRequest(kind: "principal", object: object)
        }
        guard let signOn, signOn.registersIssuer, let machine = machines.first(where: { $0.node.stewards != nil }),
            let gateway = machine.node.stewards
        else { return principals }
        let issuer = try signOn.issuer(for: machine.principal(of: gateway, secrets))
        return principals + [ApplyRequest(kind: "issuer", object: issuer)]
    }
}

extension ApplyRequest {
    /// The shell's command that applies the object.
    var command: String {
        let whole = Document.object([.init("kind", .string(kind))] + (object.members ?? []))
        let text = JSONWriter.indented(whole).split(separator: "\n").map { String($0).trimmed }.joined()
        return "printf %s '\(text.replacing("'", with: "\\u0027"))' | kho apply -f -"
    }
}

extension ClusterStatus {
    /// Whether all members know a later level than the cluster has.
    var canRise: Bool { nodes.allSatisfy { $0.identity?.knownLevel ?? 0 > level } }
}

extension ClusterStatus.Node {
    var works: Bool { answer?.isSound == true && answer?.knowsLeader == true && replica?.hungSyncMilliseconds == nil }
}

extension ArchiveStatus {
    var hasBackup: Bool { backupAgeSeconds != nil && secondsWithoutBackup == nil }
    var hasDrill: Bool { drillAgeSeconds != nil && drillFailedSeconds == nil }
}

extension Secrets {
    /// The nodes at these addresses that follow a leader, or are one.
    func leaders(at addresses: [Endpoint]) async throws(CommandError) -> [NodePosition] {
        guard !addresses.isEmpty, hasAdministrator else { return [] }
        let administration = try administration(at: [])
        let answers = await administration.limited(to: administration.surveyLimit).askAll(addresses, .nodePosition)
        return answers.compactMap { try? $0.get() }.filter(\.hasLeader)
    }

    /// The administration ports at these addresses, whatever the user's contexts and variables say.
    func administration(at endpoints: [Endpoint]) throws(CommandError) -> Administration {
        var flags = reach(endpoints)
        flags.adminEndpoints = nil
        let none = ContextFile(path: "")
        let settings = try Settings.resolve(flags: flags, contexts: none, system: none) { _ in nil }
        return try ClusterAccess(reach: flags, timeout: TimeSpan(milliseconds: 10_000)).administration(
            at: endpoints, settings)
    }
}
