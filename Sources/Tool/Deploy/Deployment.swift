import ClusterAdmin
import Console
import Core
import Localization

/// `kho deploy`: makes the machines what the cluster's file says.
package struct Deployment {
    /// The default of the file's path.
    package static let usualPath: String = "cluster.toml"

    private let path: String

    /// Reads nothing yet.
    package init(path: String) { self.path = path }

    /// Checks, prints the plan, asks, and carries it out. A dry run throws if there is a plan.
    ///
    /// - Parameters:
    ///   - removals: members whose names need not be typed.
    ///   - revocations: nodes and purposes of `kho-http` whose certificates are lost.
    ///   - finishesUpgrade: raises the cluster's level at the end.
    package func run(isDryRun: Bool, yes: Bool, removals: [String], revocations: [String], finishesUpgrade: Bool)
        async throws
    {
        try await Session.telling {
            let file = try load()
            let lost = try revocations.map { try Self.certificate(named: $0, in: file) }.unique
            let session = try await Session(file, for: .deploy, isDryRun: isDryRun)
            defer { session.warnOfRest() }
            let consent = Session.Consent(isDryRun: isDryRun, yes: yes, removals: removals)
            try await session.revoke(lost, consent)
            let hasActed = try await session.converge(consent) || !lost.isEmpty
            if !isDryRun { try session.writeHandouts() }
            try session.checkIsWhole()
            let canRise = session.found.status?.canRise == true
            if finishesUpgrade, isDryRun, canRise { throw CommandError.checkFailed("the upgrade is not finished") }
            guard finishesUpgrade, !isDryRun else {
                StandardStreams.say(hasActed ? "the machines are as the file says" : "nothing to do")
                if canRise {
                    StandardStreams.note("to finish the upgrade and give up rolling back: kho deploy --finish-upgrade")
                }
                return
            }
            try session.runner.kho(["cluster", "upgrade"] + (yes ? ["--yes"] : []))
            StandardStreams.say("the upgrade is finished")
        }
    }

    /// Reads the file, and checks the stewards' files before anything changes.
    private func load() throws -> ClusterFile {
        let file = try ClusterFile.load(path)
        try file.checkProxyFiles()
        for warning in file.warnings { StandardStreams.warn(warning) }
        return file
    }

    /// The name of the certificate's files, for a node or a purpose.
    private static func certificate(named name: String, in file: ClusterFile) throws(CommandError) -> String {
        let known = file.nodes.map(\.name) + file.nodes.flatMap(\.gateways).map(\.purpose.name).unique
        if let found = [name, "kho-" + name].first(where: known.contains) { return found }
        throw .usage(
            "--revoke takes one of \(known.joined(separator: ", "))", remedy: .verbatim("kho cert revoke --help"))
    }

    /// Writes a bundle for each machine into a new folder, and calls no machine.
    package func write(to folder: String) async throws {
        try await Session.telling {
            let file = try load()
            guard FileAccess.isMissing(folder) else { throw CommandError.usage("\(folder) already exists") }
            let packages = try Packages(in: file.packages)
            var secrets = Secrets(of: file)
            try secrets.readCredentials()
            try secrets.complete()
            let archivers = Situation.archivers(among: file.nodes, already: [])
            try FileAccess.makeFolders(folder, mode: 0o700)
            for node in file.nodes {
                let machine = Machine(node: node, report: MachineReport(""), archives: archivers.contains(node.name))
                let files =
                    try machine.certificateFiles(in: file.name, secrets, changesAuthority: !secrets.awaitsRenewal)
                    + machine.configurationFiles(by: file, secrets)
                let words = ["all", machine.logFolder(by: file)] + machine.units
                try Bundle(
                    words, for: node.name, files: files, packages: machine.packageFiles(from: packages),
                    others: machine.systemPackages
                )
                .write(to: folder + "/" + node.name)
            }
            try Handouts(file: file).write(members: file.nodes, clusterID: nil)
            StandardStreams.warn("the bundles have private keys: delete each when it has been applied")
            StandardStreams.note("run each bundle's program apply as root on its machine; for a new cluster, then:")
            for command in try Self.formation(of: file, secrets) { StandardStreams.write(command + "\n") }
        }
    }

    /// The commands that form the cluster of machines that have got their bundles.
    private static func formation(of file: ClusterFile, _ secrets: Secrets) throws -> [String] {
        let context = " --context " + Handouts(file: file).context
        let voters = file.voters
        var commands = ["kho init --nodes " + voters.map(\.admin.description).joined(separator: ",")]
        commands += file.nodes.filter { !voters.contains($0) }.map { "kho member add --learner \($0.admin)" }
        let machines = file.nodes.map { Machine(node: $0, report: MachineReport("")) }
        commands += try file.registrations(of: machines, secrets).map(\.command)
        return commands.map { $0 + context }
    }
}

extension Session {
    /// Replaces and revokes the certificates of these names. A holder that is absent would be locked out for good.
    fileprivate func revoke(_ names: [String], _ consent: Consent) async throws {
        guard !names.isEmpty else { return }
        let absent = found.absent.map { Machine(node: $0, report: MachineReport("")) }
        let lacking = (absent + found.machines).filter { machine in
            machine.certificates.contains { names.contains($0) && machine.report.certificate($0) == nil }
        }
        guard lacking.isEmpty else { throw Plan.Obstacle.down(lacking.map(\.name)).error([]) }
        let plan = Plan(revoking: names)
        try approve(plan, consent)
        try await run(plan.steps)
        try await inspect()
    }

    /// Names what is left to the administrator. No node knows of the data directories that were set aside.
    func warnOfRest() {
        if isTrial, let id = found.possibleOriginal?.cluster.description {
            StandardStreams.warn("this cluster counts as a trial, and writes nothing to the archive")
            let context = Handouts(file: file, isTrial: true).context
            StandardStreams.note(
                "if the old one is lost: kho cluster fence \(id) --context \(context), then kho deploy")
        }
        if secrets.awaitsRenewal {
            let command = secrets.folder.command("renew")
            StandardStreams.note("when all clients have the new ca.crt: \(command), then kho deploy")
        }
        for machine in found.machines {
            let name = machine.name
            for path in machine.report.all("aside") {
                StandardStreams.warn("no erasure reaches \(path) on \(name): delete it when the cluster is healthy")
            }
        }
    }

    /// To be called when nothing is left to do, so that the machines that answer are members.
    func writeHandouts() throws {
        let members = found.machines.map(\.node) + found.absentMembers
        try Handouts(file: file, backedUp: preflight.backedUp, isTrial: isTrial)
            .write(members: file.nodes.filter(members.contains), clusterID: found.clusterID)
    }
}

extension ClusterFile {
    /// Throws unless `secrets/sign-on` has what Apache needs.
    func checkProxyFiles() throws {
        for node in nodes { _ = try Machine(node: node, report: MachineReport("")).proxyFiles(by: self) }
    }
}
