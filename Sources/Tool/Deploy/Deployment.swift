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
    ///   - finishesUpgrade: raises the cluster's level at the end.
    package func run(isDryRun: Bool, yes: Bool, removals: [String], finishesUpgrade: Bool) async throws {
        try await Session.telling {
            let session = try await Session(ClusterFile.load(path), for: .deploy, isDryRun: isDryRun)
            defer { session.warnOfOldData() }
            let hasActed = try await session.converge(.init(isDryRun: isDryRun, yes: yes, removals: removals))
            if !isDryRun { try session.writeHandouts() }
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

    /// Writes a bundle for each machine into a new folder, and calls no machine.
    package func write(to folder: String) async throws {
        try await Session.telling {
            let file = try ClusterFile.load(path)
            guard FileAccess.isMissing(folder) else { throw CommandError.usage("\(folder) already exists") }
            let packages = try Packages(in: file.packages)
            var secrets = Secrets(of: file)
            try secrets.readCredentials()
            try secrets.complete(changesAuthority: false)
            let archivers = Situation.archivers(among: file.nodes, already: [])
            try FileAccess.makeFolders(folder, mode: 0o700)
            for node in file.nodes {
                let machine = Machine(node: node, report: MachineReport(""), archives: archivers.contains(node.name))
                let files =
                    try machine.certificateFiles(in: file.name, secrets, changesAuthority: false)
                    + machine.configurationFiles(by: file, secrets)
                let words = ["all", machine.logFolder(by: file)] + machine.units
                try Bundle(words, for: node.name, files: files, packages: machine.packageFiles(from: packages))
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
        if file.nodes.contains(where: { $0.url != nil }) {
            let name = try secrets.gatewayName()
            commands.append(
                "echo '{kind: principal, role: gateway, agency: \(name.agency), code: \(name.system)}' | kho apply -f -"
            )
        }
        return commands.map { $0 + context }
    }
}

extension Session {
    /// Names the data directories that were set aside, since no node knows of them.
    func warnOfOldData() {
        for machine in found.machines {
            let name = machine.name
            let unkept = machine.report.all("unkept")
            for path in machine.report.all("aside") + unkept {
                StandardStreams.warn("no erasure reaches \(path) on \(name): delete it when the cluster is healthy")
            }
            for path in unkept {
                StandardStreams.warn("first keep \(path)/audit.jsonl* of \(name), whose acts kho audit may lack")
            }
        }
    }

    /// To be called when nothing is left to do, so that the machines that answer are the members.
    func writeHandouts() throws {
        try Handouts(file: file).write(members: found.machines.map(\.node), clusterID: found.clusterID)
    }
}
