import ClusterAdmin
import Configuration
import Console
import Core
import Localization

/// One run of `kho deploy` or `kho restore`: it holds the machines' locks and the newest `Inspection`.
final class Session {
    /// Which command it is for.
    enum Purpose: Equatable {
        case deploy
        /// Any machine outside the active site may be lost, and those that have Kho keep their release, unless one
        /// has a release before the last.
        case restore(force: Bool)
    }

    /// What an administrator has answered on the command line.
    struct Consent {
        var isDryRun: Bool = false
        var yes: Bool = false
        /// The members that may be removed.
        var removals: [String] = []
    }

    let file: ClusterFile
    let connections: Connections
    private let purpose: Purpose
    private(set) var preflight: Preflight
    private(set) var found: Inspection
    /// Whether the cluster that this one may be a trial of has been found lost.
    var isOriginalLost: Bool = false { didSet { allowStore() } }
    /// Whether the administrator has said that the cluster is a trial.
    var isRehearsal: Bool = false
    /// The faults of the machines that answer and are left out.
    private var leftOut: [Message] = []
    let secrets: Secrets
    private let packages: Packages?
    /// The release that the machines are to have; nil if they keep theirs.
    private let version: String?

    /// A plan may follow another: after a leader is back, after an upgrade, and after all nodes trust a new CA.
    private static let roundsMax: Int = 5
    /// The seconds in which nodes that have started, or have new certificates, find their leader.
    private static let electionSeconds: Int = 15

    /// Connects, looks and checks. It changes nothing on any machine.
    init(_ file: ClusterFile, for purpose: Purpose, isDryRun: Bool) async throws {
        self.file = file
        var secrets = Secrets(of: file)
        var packages = purpose == .deploy ? try Packages(in: file.packages) : try? Packages(in: file.packages)
        self.purpose = purpose
        connections = try Connections(to: file.nodes, as: file.sshUser)
        try secrets.renewIfExpired()
        let found = try await Inspection(of: file, secrets, by: connections, patience: Self.electionSeconds)
        try Self.checkCluster(found, for: purpose, by: connections, in: file)
        let hasOutdated = found.machines.compactMap { $0.report.version(of: "khod") }.contains(
            where: Packages.isOutdated)
        if hasOutdated, packages == nil { packages = try Packages(in: file.packages) }
        self.packages = packages
        version = purpose == .deploy || hasOutdated ? packages?.version : nil
        let absent = found.absent.map(\.name)
        if !absent.isEmpty {
            StandardStreams.warn(
                "these machines do not answer, and stay as they are: \(absent.joined(separator: ", "))")
            for line in Self.silence(of: connections, in: file).details { StandardStreams.tell("  \(line)") }
        }
        try secrets.readCredentials()
        preflight = try Preflight(
            found, of: file, secrets, packages, version: version, by: connections,
            mayWrite: !isDryRun && Self.mayProbe(found, purpose))
        self.secrets = secrets
        self.found = found
        try await leaveOutUnfit(mayWrite: !isDryRun)
        try pass("the checks have failed, and nothing was changed")
        for fault in leftOut + preflight.faults + preflight.defects { StandardStreams.warn(fault) }
    }

    /// Treats the machines that fail their checks as if they were off, if the cluster can do without them. Otherwise
    /// the faults stay, and `pass` throws.
    private func leaveOutUnfit(mayWrite: Bool) async throws {
        let names = preflight.unfit.map(\.name)
        guard purpose == .deploy, !names.isEmpty, found.cluster?.hasLeader == true else { return }
        connections.leaveOut(names)
        let rest = try await Inspection(of: file, secrets, by: connections, patience: Self.electionSeconds)
        guard rest.clusterID == found.clusterID, Self.canSpareAbsent(rest, for: purpose, in: file) else { return }
        leftOut = preflight.faults.filter(preflight.unfit.map(\.fault).contains)
        found = rest
        preflight = try Preflight(
            rest, of: file, secrets, packages, version: version, by: connections,
            mayWrite: mayWrite && Self.mayProbe(rest, purpose))
    }

    /// Whether the cluster may be a rehearsal beside production. Then nothing is written to the store.
    var isTrial: Bool { found.possibleOriginal != nil && !found.isArchived && !isOriginalLost }

    /// A restoration may turn out to be a trial.
    private static func mayProbe(_ found: Inspection, _ purpose: Purpose) -> Bool {
        found.isArchived || purpose == .deploy && found.possibleOriginal == nil
    }

    private func allowStore() { found.allowStore(to: isTrial ? [] : preflight.readers) }

    /// Throws unless the command goes on with what the checks have found. A restoration without the store may miss
    /// erasures, so there defects count too.
    private func pass(_ refusal: Message) throws(CommandError) {
        allowStore()
        let all = leftOut + preflight.faults + preflight.defects
        guard purpose != .restore(force: true), !(purpose == .deploy ? preflight.faults : all).isEmpty else { return }
        throw .configuration(
            refusal, details: all, remedy: purpose == .deploy ? nil : "correct this, or go on with --force")
    }

    /// Throws if a broken part has been left out. A whole site that is not active may be, as after a fire.
    func checkIsWhole() throws(CommandError) {
        let message: Message = "the steps that need these parts were left out"
        let defects = leftOut + preflight.defects
        if connections.silent.contains(where: { lost in found.machines.contains { $0.node.site == lost.node.site } }) {
            throw .unreachable(
                message, details: Self.silence(of: connections, in: file).details + defects,
                remedy: "kho cluster health; repair them, or replace them in the file")
        }
        guard defects.isEmpty else { throw .configuration(message, details: defects) }
    }

    private static func silence(of connections: Connections, in file: ClusterFile) -> CommandError {
        let site: String = connections.nodes.first(where: { $0.site != file.active })?.site ?? "SITE"
        return .unreachable(
            "these machines do not answer, and nothing was changed",
            details: connections.silent.map { "\($0.node.name)  \($0.node.host)  \($0.reasons.last ?? "no answer")" },
            remedy: """
                correct the address, or replace a lost machine in the file; for a lost site, \
                kho restore --site \(site)
                """)
    }

    /// Whether the command can do without the machines that do not answer.
    private static func canSpareAbsent(_ found: Inspection, for purpose: Purpose, in file: ClusterFile) -> Bool {
        let present = found.machines.map(\.node)
        let active = present.filter { $0.site == file.active }
        guard purpose == .deploy else {
            let canServe = active.contains(where: \.isQuery) && !active.allSatisfy(\.isQuery)
            return found.absent.allSatisfy { $0.site != file.active } || canServe && purpose == .restore(force: true)
        }
        guard let cluster = found.cluster, !active.isEmpty else { return found.absent.isEmpty }
        let elsewhere = found.absent.filter { $0.site != file.active }.map(\.name)
        // The other site may have replaced a cluster whose nodes were stopped.
        let isStopped = !cluster.hasLeader && found.own.contains { !$0.runs }
        return elsewhere.isEmpty
            || !isStopped && !cluster.members.contains { $0.isVoter && elsewhere.contains($0.name) }
    }

    private static func checkCluster(
        _ found: Inspection, for purpose: Purpose, by connections: Connections, in file: ClusterFile
    ) throws {
        guard canSpareAbsent(found, for: purpose, in: file) else { throw silence(of: connections, in: file) }
        guard purpose == .deploy, found.cluster == nil, found.machines.contains(where: { $0.cluster != nil }) else {
            return
        }
        throw CommandError(
            8005, "the machines have only the data of a cluster that was replaced",
            remedy: "name the machines of its successor in the file; if those are lost, kho restore")
    }

    func situation() throws -> Situation {
        try found.situation(secrets, version: version, hasArchive: preflight.hasArchive)
    }

    func inspect(patience: Int = electionSeconds) async throws {
        let known = connections.silent.count
        found = try await Inspection(of: file, secrets, by: connections, patience: patience)
        allowStore()
        // Whether the run can do without it is decided at the start.
        guard let lost = connections.silent.dropFirst(known).first else { return }
        throw CommandError.unreachable(
            "the connection to \(lost.node.name) has ended", details: lost.reasons, remedy: "repeat the command")
    }

    var runner: StepRunner { StepRunner(file, secrets, packages, connections, after: found, isTrial: isRehearsal) }

    /// Plans and acts until nothing is left to do. Returns whether there was anything.
    ///
    /// - Parameter done: is told of each step that has been taken.
    func converge(_ consent: Consent, done: (Step) -> Void = { _ in }) async throws -> Bool {
        var approved: [Step] = []
        for _ in 0..<Self.roundsMax {
            let plan = Plan(try situation())
            guard !plan.steps.isEmpty else {
                guard let obstacle = plan.obstacle else { return !approved.isEmpty }
                if case .down = obstacle, purpose == .deploy { try checkIsWhole() }
                throw obstacle.error(found.silence)
            }
            if !plan.steps.allSatisfy(approved.contains) { try approve(plan, consent) }
            approved += plan.steps
            try await run(plan.steps, done: done)
            try await inspect()
        }
        throw CommandError(
            8005, "these steps have no lasting effect",
            details: Plan(try situation()).steps.map { .verbatim(line($0)) },
            remedy: "kho cluster health")
    }

    func run(_ steps: [Step], done: (Step) -> Void = { _ in }) async throws {
        var runner = runner
        for (index, step) in steps.enumerated() {
            StandardStreams.writeError(asItIs: "[\(index + 1)/\(steps.count)] \(line(step))\n")
            try await runner.run(step)
            done(step)
            guard case .install = step, found.machines.contains(where: { $0.report.version(of: "rclone") == nil })
            else { continue }
            let readers = preflight.readers
            preflight = try Preflight(
                found, of: file, secrets, packages, version: version, by: connections,
                mayWrite: Self.mayProbe(found, purpose))
            try pass("the checks have failed on the new machines")
            // The remaining steps may count on the store.
            if found.machines.contains(where: { readers.contains($0.name) && !preflight.readers.contains($0.name) }) {
                throw CommandError.configuration(
                    "the checks have failed on the new machines", details: preflight.faults + preflight.defects,
                    remedy: "correct this, or repeat the command to go on without the store")
            }
        }
    }

    // MARK: Asking

    private func line(_ step: Step) -> String {
        let names = step.nodes.isEmpty ? "" : step.nodes.joined(separator: " ") + ": "
        return HumanText.escaped(names + Localization.current.text(step.phrase(installing: packages?.version ?? "")))
    }

    /// Prints the plan, and returns if it may be carried out.
    func approve(_ plan: Plan, _ consent: Consent) throws {
        for step in plan.steps {
            StandardStreams.write(line(step) + "\n")
            let machines = found.machines.filter { step.nodes.contains($0.name) }
            if case .install = step { showReleases(of: machines) }
            if case .configure = step { machines.forEach(showDifferences) }
            for line in found.issuerChanges where step == .register {
                let change = Localization.current.text(.word(line.change))
                StandardStreams.write(HumanText.escaped("  \(line.kind) \(line.code)  \(change)") + "\n")
            }
        }
        warnOfOtherSite()
        if !secrets.awaitsRenewal, found.machines.contains(where: { !$0.supersededCertificates(secrets).isEmpty }) {
            StandardStreams.warn("the nodes change to the new authority, which locks out clients that lack its ca.crt")
        }
        if let obstacle = plan.obstacle { StandardStreams.warn(obstacle.error([]).message) }
        if consent.isDryRun { throw CommandError.checkFailed("the machines differ from \(file.path)") }
        for name in plan.leaving where !consent.removals.contains(name) { try confirmRemoval(of: name) }
        guard !consent.yes else { return }
        try Confirmation.ask("take these steps", act: "this plan", remedy: "--yes", refusal: "nothing was changed")
    }

    /// Says which site serves, if that is not the active one: the file may be an old copy.
    func warnOfOtherSite() {
        let sites = found.status?.voters.compactMap { file[$0.name]?.site } ?? []
        if found.cluster?.hasLeader == true, let site = sites.first, !sites.contains(file.active) {
            StandardStreams.warn(
                "the cluster serves from site \(site), and this file makes \(file.active) the active one")
        }
    }

    private func showReleases(of machines: [Machine]) {
        guard let packages else { return }
        for old in machines.compactMap({ $0.report.version(of: "khod") }).unique where old != packages.version {
            StandardStreams.write(HumanText.escaped("  \(old) -> \(packages.version)") + "\n")
            if packages.precedes(old) {
                StandardStreams.warn("\(file.packages) is older than the release that is installed")
            }
        }
    }

    private func showDifferences(of machine: Machine) {
        for (path, text) in machine.texts(by: file) {
            guard let old = machine.report.text(path) else { continue }
            for line in NodeSettings.differences(from: old, to: text) {
                StandardStreams.write(HumanText.escaped("  \(machine.name):\(path)  \(line)") + "\n")
            }
        }
        var paths = ((try? machine.proxyFiles(by: file)) ?? []).filter { !machine.has(secret: $0) }.map(\.path)
        if !machine.hasCredentials(by: file, secrets) { paths.append(MachineReport.credentials) }
        let note = Localization.current.text("differs in lines that are not shown")
        for path in paths where machine.report.has("secret", path) {
            StandardStreams.write("  \(machine.name):\(path)  \(note)\n")
        }
    }

    private func confirmRemoval(of name: String) throws(CommandError) {
        let reason: Message =
            file[name] == nil
            ? "the member \(name) is not in the file"
            : "the machine of \(name) lacks that member's data; is its disk mounted?"
        guard Confirmation.isPossible else { throw .usage(reason, remedy: "--remove \(name)") }
        StandardStreams.warn(reason)
        StandardStreams.prompt("to remove this member, type its name:")
        guard readLine()?.trimmed == name else { throw CommandError(8009, "nothing was changed") }
    }

    /// Runs a command's body, and gives the errors of files the form of all others.
    static func telling(_ body: () async throws -> Void) async throws {
        do { try await body() } catch { throw told(error) }
    }

    /// The error of a file in the form of all others.
    static func told(_ error: any Error) -> any Error {
        if let error = error as? FileError { return CommandError.file(error) }
        guard let error = error as? ConfigurationError else { return error }
        return CommandError.configuration(.relayed(error.message)).at(error.place)
    }
}
