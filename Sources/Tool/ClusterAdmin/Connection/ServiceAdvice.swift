import Console
import Core
import Glibc
import Localization
import Synchronization

/// Advice on starting nodes and reading their logs, which differs between systemd, containers and `kho start`.
package struct ServiceAdvice: Sendable {
    /// The file by which a folder of `kho start` is known.
    package static let stageFile: String = "start.stage"
    /// The file that the processes of a `kho start` keep locked.
    package static let processesLock: String = "processes.lock"

    /// The path of the authority's certificate that this process uses. A command talks to one cluster.
    private static let authority = Mutex<String?>(nil)

    /// The folder of `kho start` that has this certificate, if any.
    private let folder: String?
    /// The command that shows the logs of a cluster of containers.
    private let containerLogs: String?

    init(authority path: String?, containerLogs: String? = Environment.value("KHO_LOGS")) {
        self.containerLogs = containerLogs
        let (path, end): (String?, String) = (path.flatMap(SymbolicLinks.resolved), "/certificates/ca.crt")
        let above: String? = path.flatMap { $0.hasSuffix(end) ? String($0.dropLast(end.count)) : nil }
        folder = above.flatMap { FileAccess.exists("\($0)/\(Self.stageFile)") ? $0 : nil }
    }

    /// The advice for the cluster whose settings were read last.
    package static var current: ServiceAdvice { ServiceAdvice(authority: authority.withLock { $0 }) }

    static func follow(_ settings: Settings) { authority.withLock { $0 = settings.ca?.value } }

    /// What to do when no node answers.
    var check: Message {
        guard let folder else {
            return logs ?? "kho context show for the addresses in use, and systemctl status khod on the nodes"
        }
        if Self.isRunning(folder) {
            return "kho context show for the addresses in use, and tail \(shell: folder)/*.log"
        }
        let contexts: ContextFile? = try? ContextFile.load(Settings.requiredContextFile())
        if let (name, other) = Self.runningStart(among: contexts?.contexts ?? []) {
            return "kho context use \(name) for \(shell: other), which runs; or kho start \(shell: folder) --background"
        }
        return "kho start \(shell: folder) --background; tail \(shell: folder)/*.log shows why it stopped"
    }

    /// The administrator's context of a folder that runs, and that folder.
    private static func runningStart(among contexts: [ContextFile.Context]) -> (context: String, folder: String)? {
        for context in contexts where context.reach.certificate?.hasSuffix("/certificates/admin.crt") == true {
            guard let folder = ServiceAdvice(authority: context.reach.ca).folder, isRunning(folder) else { continue }
            return (context.name, folder)
        }
        return nil
    }

    private static func isRunning(_ folder: String) -> Bool {
        let descriptor = open("\(folder)/\(processesLock)", O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return false }
        defer { FileLock.release(descriptor) }
        return !FileLock.lockUnlessTaken(descriptor)
    }

    /// What to do with nodes that nothing would start again.
    var restart: Message {
        guard let folder else {
            return """
                systemctl restart khod on these nodes, one after the other, or name the others: \
                kho cluster restart NODE…
                """
        }
        return "for n1 and q1: kho stop \(shell: folder), then kho start \(shell: folder) --background"
    }

    /// The command that runs the drill of `kho start`; nil for other clusters.
    var drill: String? {
        folder.map { Message("kho archive verify --local --config \(shell: $0 + "/n1.toml")").description }
    }

    /// The command that shows the logs of `kho start` or of containers; nil for other clusters.
    package var logs: Message? {
        (folder.map { Message("tail \(shell: $0)/*.log").description } ?? containerLogs).map(Message.verbatim)
    }
}
