import AdminWire
import Authority
import ClusterAdmin
import Console
import Core
import Localization
import Records

/// Carries out the steps of one plan: on a machine by its script, and in the cluster by the commands of `kho`, which
/// make their own checks again.
struct StepRunner {
    private let file: ClusterFile
    private let secrets: Secrets
    private let packages: Packages?
    private let connections: Connections
    private let found: Inspection
    /// Whether a new query node spares the old cluster without a question.
    private let isTrial: Bool
    /// The administration addresses of the members that have answered last. Other machines may have an old cluster.
    private var members: [Endpoint]

    /// For how long a node may stay silent or without a leader, and a backup or a drill may fail.
    private static let patienceSeconds: Int = 180

    init(
        _ file: ClusterFile, _ secrets: Secrets, _ packages: Packages?, _ connections: Connections,
        after found: Inspection, isTrial: Bool
    ) {
        self.file = file
        self.secrets = secrets
        self.packages = packages
        self.connections = connections
        self.found = found
        self.isTrial = isTrial
        members = found.own.map(\.node.admin)
    }

    mutating func run(_ step: Step) async throws {
        try connections.checkLocks()
        let machines = found.machines.filter { step.nodes.contains($0.name) }
        switch step {
        case .secrets: try secrets.complete()
        case .install, .certify, .configure, .stop, .setAside, .start: try change(machines, by: step)
        case .serve: try serve(machines)
        case .revoke(let name): try await revoke(name)
        case .form:
            members = machines.map(\.node.admin)
            try await waitForAnswers(of: members)
            try kho(["init"])
        case .add(let name):
            try await waitForAnswers(of: machines.map(\.node.admin))
            try await waitUntilWorking([])
            let learners = machines.flatMap { ["--learner", $0.node.admin.description] }
            try kho(["member", "add"] + learners + (isTrial ? ["--trial"] : []), mayBeIncomplete: true)
            try await waitUntilWorking([name])
        case .promote(let name):
            try await waitUntilWorking([name])
            try kho(["member", "promote", name])
        case .replace(let name, let successor):
            try await waitUntilWorking([successor])
            try kho(["member", "replace", name, "--by", successor, "--yes"])
            retire(name)
        case .remove(let name):
            try await waitUntilWorking([])
            try kho(["member", "remove", name, "--yes"])
            retire(name)
        case .fence(let id): try await fence(id)
        case .restart(let names):
            try await waitUntilWorking(names + file.voters.map(\.name))
            try kho(["cluster", "restart"] + names)
        case .upgrade(let name): try await upgrade(backingUp: found.machines.filter { $0.name == name })
        case .register: try await register()
        case .backup: try await repeating("backup", on: machines) { $0.hasBackup }
        case .drill: try await repeating("drill", on: machines) { $0.hasDrill }
        }
    }

    /// Runs a command of `kho` for the cluster. It speaks for itself, and may ask.
    /// - Parameter mayBeIncomplete: the command prints only when it has acted, and later steps must follow even if its
    ///   result is incomplete.
    func kho(_ words: [String], mayBeIncomplete: Bool = false) throws {
        let reach = secrets.reach(members)
        let options = [
            ("--admin-endpoints", reach.adminEndpoints?.joined(separator: ",")), ("--cert", reach.certificate),
            ("--cert-key", reach.key), ("--ca", reach.ca),
        ]
        let line = [InstalledPrograms.own] + words + options.flatMap { [$0.0, $0.1 ?? ""] }
        let program = try Program(line, sharing: .errorsAndInput)
        guard program.wait() != 0 else { return }
        guard mayBeIncomplete, program.status == ExitStatus.checkFailed.rawValue, !program.output.isEmpty else {
            throw CommandError.failedStep(on: nil, program)
        }
        StandardStreams.doubt(.verbatim((["kho"] + words.prefix(2)).joined(separator: " ")))
    }

    // MARK: Machines

    private func change(_ machines: [Machine], by step: Step) throws {
        let programs = try connections.expect(on: machines) { try bundle(of: step, for: $0) }
        for (machine, program) in zip(machines, programs) {
            let report = MachineReport(program.output)
            if report.has("returned") {
                StandardStreams.note("\(machine.name) has its disclosure log back from the archive")
            }
            guard report.has("incomplete") else { continue }
            StandardStreams.doubt("\(machine.name) may lack disclosure logs that the archive has")
            for line in program.lastErrors.suffix(4) { StandardStreams.tell("  \(line)") }
        }
    }

    /// Starts the archive's units everywhere, and then one instance of `kho-http` at a time, each until it is ready.
    private func serve(_ machines: [Machine]) throws {
        let web = Gateway.Purpose.allCases.map(\.name) + ["apache2"]
        let stops = web.map { "-" + $0 }
        func serve(on machines: [Machine], _ isChosen: (String) -> Bool) throws {
            try connections.expect(on: machines.filter { $0.units.contains(where: isChosen) }) {
                Bundle(["serve"] + $0.units.filter(isChosen), for: $0.name)
            }
        }
        try serve(on: machines) { !(web + stops).contains($0) }
        let all = machines.flatMap { machine in machine.units.filter(web.contains).map { (machine, $0) } }
        // Those that are down come first, so that a mistake takes no second one out of service.
        for wasActive in [false, true] {
            for (machine, unit) in all where machine.report.has("active", unit) == wasActive {
                var words = ["serve", unit]
                if let gateway = machine.node.gateways.first(where: { $0.purpose.name == unit }) {
                    let monitor = file.settings.addresses(of: gateway.purpose, on: machine.node).monitor
                    words = ["gateway", unit, monitor.host, String(monitor.port)]
                }
                // It may need the port of an instance that leaves.
                try serve(on: [machine], stops.contains)
                try connections.expect(on: [machine]) { Bundle(words, for: $0.name) }
            }
        }
        try serve(on: machines, stops.contains)
    }

    /// Stops the machine of a removed member, if the file no longer has it and it still has that member's data.
    private func retire(_ name: String) {
        guard let old = try? found.status?.member(name), let host = old.endpoint?.host,
            !file.nodes.contains(where: { $0.host == host })
        else { return }
        let node = ClusterFile.Node(name: name, site: "", host: host, isQuery: false)
        let visit = try? Connections(to: [node], as: file.sshUser)
        let machine = (try? visit?.look()) ?? []
        let identity = try? machine.first?.report.directory(of: name, in: file.name)?.identity
        guard identity?.incarnation.description == old.member.incarnation,
            (try? visit?.expect(on: machine) { Bundle(["retire"], for: $0.name) }) != nil
        else { return StandardStreams.warn("the former member at \(host) cannot be reached, and was not stopped") }
        StandardStreams.note("the former member at \(host) is stopped")
    }

    private func bundle(of step: Step, for machine: Machine) throws -> Bundle {
        switch step {
        case .install:
            return Bundle(
                ["packages"], for: machine.name, packages: try packages.map(machine.packageFiles) ?? [],
                others: machine.systemPackages)
        case .certify:
            let files = try machine.certificateFiles(in: file.name, secrets, changesAuthority: found.changesAuthority)
            // An instance keeps its connections, and with them the old CA in use.
            let stale = found.changesAuthority ? machine.supersededCertificates(secrets) : []
            return Bundle(["certify"] + stale.filter { $0 != machine.name }, for: machine.name, files: files)
        case .configure:
            return Bundle(["files"], for: machine.name, files: try machine.configurationFiles(by: file, secrets))
        case .stop: return Bundle(["stop"], for: machine.name)
        case .setAside: return Bundle(["set_aside"], for: machine.name)
        case .start: return Bundle(["start", machine.logFolder(by: file)], for: machine.name)
        default: throw CommandError.bug("\(step)")
        }
    }

    /// Repeats an action until the node's archive shows its effect. A drill fails until the store has the pieces that
    /// follow the backup, and a node that has just joined takes a moment to find that it needs a backup.
    private func repeating(_ action: String, on machines: [Machine], until holds: (ArchiveStatus) -> Bool) async throws
    {
        let administration = try secrets.administration(at: machines.map(\.node.admin))
        var clock = Stopwatch()
        defer { clock.clear() }
        while true {
            let isLast = clock.seconds > Self.patienceSeconds
            let programs = try connections.run(on: machines) { Bundle([action], for: $0.name) }
            for _ in 0..<20 {
                if let archive = (try? await administration.call(.nodeStatus))?.replica?.archive, holds(archive) {
                    return
                }
                clock.pause(milliseconds: 500)
            }
            if isLast { throw CommandError.failedStep(on: machines[0].name, programs[0]) }
        }
    }

    // MARK: The cluster

    /// As `kho member add` does, it spares a cluster that works, since this one may be a trial beside it.
    private mutating func fence(_ id: String) async throws {
        try await waitUntilWorking([])
        let status = try await ClusterStatus.take(secrets.administration(at: members))
        let predecessors = status.leader?.replica?.fences?.predecessors ?? []
        let addresses = predecessors.filter { $0.clusterID == id }.flatMap(\.admin)
        guard
            try await !secrets.leaders(at: addresses.compactMap { Endpoint($0) }).contains(where: { $0.clusterID == id }
            )
        else {
            throw CommandError(
                8005, "the old cluster \(id) still runs, so this one is a trial and stops nothing",
                remedy: "if it is no trial, stop the old nodes, and repeat the command")
        }
        try kho(["cluster", "fence", id])
    }

    /// Members on no machine of this run are left out, and follow when they return with the new release.
    private mutating func upgrade(backingUp machines: [Machine]) async throws {
        let names = found.own.map(\.name)
        try await waitUntilWorking(names)
        let status = try await ClusterStatus.take(secrets.administration(at: members))
        // The plan cannot know the level while outdated nodes run.
        guard status.level < Level.oldestServed.rawValue else { return }
        try connections.expect(on: machines) { Bundle(["backup_now"], for: $0.name) }
        let others = status.nodes.map(\.name).filter { !names.contains($0) }
        try kho(["cluster", "upgrade", "--yes", "--timeout", "10m"] + others.flatMap { ["--without", $0] })
    }

    private mutating func register() async throws {
        try await waitUntilWorking([])
        for request in found.registrations {
            _ = try await secrets.administration(at: members).call(.catalogueApply, request)
        }
    }

    /// Issues successors on all machines with this certificate. The first of each name is what stays valid.
    private func revoke(_ name: String) async throws {
        var successors: [CertificateInfo] = []
        for machine in found.machines where machine.certificates.contains(name) {
            let files = try machine.certificateFiles(
                [name], in: file.name, secrets, changesAuthority: found.changesAuthority)
            let new = try CertificateInfo(pem: String(decoding: files[2].bytes, as: UTF8.self), file: name)
            if !successors.contains(where: { $0.name == new.name }) { successors.append(new) }
            try connections.expect(on: [machine]) { Bundle(["certify"], for: $0.name, files: files) }
        }
        let folder = try TemporaryFolder(prefix: "kho-deploy")
        defer { folder.remove() }
        for successor in successors {
            let path = "\(folder.path)/\(name).crt"
            try FileAccess.replace(path, Array(successor.certificate.pem.utf8), mode: 0o600)
            try await waitUntilInUse(successor)
            try kho(["cert", "revoke", "--older-than", path], mayBeIncomplete: true)
        }
    }

    /// The leader refuses a revocation until the node has connected again. The command that follows would say so.
    private func waitUntilInUse(_ successor: CertificateInfo) async throws {
        let object: Document = [
            "code": .string(successor.name?.description ?? ""),
            "before": .string(TimestampText.write(successor.notBefore)),
        ]
        let request = ChangeRequest(changes: [ApplyRequest(kind: "revocation", object: object)], isDryRun: true)
        let administration = try secrets.administration(at: members)
        var clock = Stopwatch()
        defer { clock.clear() }
        while clock.seconds < 60, (try? await administration.call(.catalogueChange, request)) == nil {
            clock.pause(milliseconds: 1_000)
        }
    }

    /// Waits until nodes that have just started answer. The command that follows says why one does not.
    private func waitForAnswers(of addresses: [Endpoint]) async throws {
        let administration = try secrets.administration(at: addresses)
        var clock = Stopwatch()
        defer { clock.clear() }
        while clock.seconds < 30,
            await administration.askAll(addresses, .nodeIdentify).contains(where: { (try? $0.get()) == nil })
        {
            clock.pause(milliseconds: 200)
        }
    }

    /// Waits for a leader, and until those of these nodes that are members have what it had committed. A node that
    /// follows the leader has all the time that it needs to copy the state.
    mutating func waitUntilWorking(_ names: [String]) async throws {
        var clock = Stopwatch()
        defer { clock.clear() }
        var target: Int64?
        var heard = 0
        while true {
            let status = try? await ClusterStatus.take(secrets.administration(at: members))
            let waiting = status?.nodes.filter { names.contains($0.name) } ?? []
            if let status, let committed = status.leader?.replica?.commitIndex {
                members = status.nodes.filter { $0.answer != nil }.compactMap(\.endpoint)
                let index = target ?? committed
                target = index
                if waiting.allSatisfy({ $0.works && $0.replica?.appliedIndex ?? 0 >= index }) { return }
                let isHung = waiting.contains { $0.replica?.hungSyncMilliseconds != nil }
                if !isHung, waiting.allSatisfy({ $0.answer?.knowsLeader == true }) { heard = clock.seconds }
            }
            guard clock.seconds < heard + Self.patienceSeconds else {
                let down = waiting.filter { !$0.works }.map(\.name)
                throw (down.isEmpty ? Plan.Obstacle.noLeader : .down(down)).error([])
            }
            clock.pause(milliseconds: 300)
        }
    }
}

extension Plan.Obstacle {
    /// - Parameter details: why members do not answer.
    func error(_ details: [Message]) -> CommandError {
        switch self {
        case .archiveInUse:
            CommandError(
                8005, "the machines have no cluster, but the archive has one",
                remedy: "kho restore brings it back; a new cluster needs an empty archive")
        case .noLeader:
            .unreachable(
                "the cluster has no leader", details: details,
                remedy: "start the voters that are down; if most are lost, kho restore")
        case .quorum(let name):
            CommandError(
                8005, "without \(name) the voters that work would be no majority", details: details,
                remedy: "repair the others first, or give the new machine a name of its own")
        case .down(let names):
            CommandError(
                8005, "these members do not work: \(names.joined(separator: ", "))", details: details,
                remedy: "kho cluster health; repair them, or replace them in the file")
        }
    }
}
