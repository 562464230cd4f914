import ClusterAdmin
import Console
import Core
import Dispatch
import Glibc
import Localization

/// The way to the machines, by the system's ssh. Owned by one command.
///
/// It keeps one session on each machine that answers. That session holds a lock, so that two runs do not interleave,
/// and ends when this process does or falls silent. All actions share its connection, since a firewall may limit new
/// ones.
final class Connections {
    private let user: String?
    /// The sockets of the connections. They are not in `TMPDIR`, since their paths must be short.
    private let sockets: TemporaryFolder
    private let names: [String]
    private var sessions: [(node: ClusterFile.Node, program: Program)] = []
    /// The machines that do not answer or whose volumes fail, with the reasons.
    private(set) var silent: [(node: ClusterFile.Node, reasons: [Message])] = []
    private var heartbeat: (any DispatchSourceTimer)?

    private static let connectSeconds: Int = 10
    /// The time for a login, and for a machine to report that an action has passed its deadline.
    private static let answerSeconds: Int = 40
    /// The exit status of ssh itself.
    private static let noConnection: Int32 = 255

    private static let asRoot: String = """
        sh -c '[ "$(id -u)" = 0 ] || set -- sudo -n; exec "$@" bash -c "$0"'
        """
    /// The only two commands that ssh is given. Neither has a single quotation mark.
    private static let locking: String = """
        umask 077; exec 9>/run/kho-deploy.lock; flock -w 5 9 || exit 75; echo locked; while read -rt 60 _; do :; done
        """
    private static let unpacking: String = """
        d=$(mktemp -d -p /dev/shm kho-deploy.XXXXXX) || exit; trap "rm -rf $d" EXIT; tar -xmf - -C $d && \
        timeout $(cat $d/seconds) bash $d/apply
        """

    /// The machines that answer, in the order of the file.
    var nodes: [ClusterFile.Node] { sessions.map(\.node) }

    /// Connects and locks. Throws if a machine answers and cannot be used.
    init(to nodes: [ClusterFile.Node], as user: String?) throws {
        self.user = user
        names = nodes.map(\.name)
        sockets = try TemporaryFolder(prefix: "kho-ssh", in: "/tmp")
        let begun = try nodes.map { try Program(ssh($0, Self.locking)) }
        var clock = Stopwatch()
        var isQuick = begun.map { _ in false }
        while begun.contains(where: Self.isPending), clock.seconds < Self.answerSeconds {
            clock.pause(milliseconds: 20)
            if clock.seconds < Self.connectSeconds / 2 { isQuick = begun.map { $0.status == Self.noConnection } }
        }
        clock.clear()
        for (index, node) in nodes.enumerated() {
            let program = isQuick[index] && Confirmation.isPossible ? try introduce(node) ?? begun[index] : begun[index]
            if Self.isPending(program) { program.abort() }
            switch program.status {
            case nil: sessions.append((node, program))
            case Self.noConnection, Program.timedOut: silent.append((node, program.lastErrors))
            case ExitStatus.tryAgain.rawValue: throw CommandError.busy(node.name)
            default:
                throw CommandError.configuration(
                    "the user of ssh cannot become root on \(node.name)", details: program.lastErrors,
                    remedy: "set ssh_user to root, or to a user who may use sudo without a password")
            }
        }
        let inputs = sessions.map { $0.program.copiedInput() }
        let heartbeat = DispatchSource.makeTimerSource()
        heartbeat.setEventHandler { for input in inputs { send(input, "\n", 1, Int32(MSG_NOSIGNAL | MSG_DONTWAIT)) } }
        heartbeat.setCancelHandler { for input in inputs { close(input) } }
        heartbeat.schedule(deadline: .now(), repeating: .seconds(10))
        heartbeat.resume()
        self.heartbeat = heartbeat
    }

    deinit { heartbeat?.cancel() }

    private static func isPending(_ session: Program) -> Bool {
        session.status == nil && !session.output.contains("locked\n")
    }

    /// Lets ssh ask about a host that it does not know. Returns the session that follows, or nil.
    private func introduce(_ node: ClusterFile.Node) throws -> Program? {
        guard try Program(ssh(node, "true", mayAsk: true), sharing: .errorsAndInput).wait() == 0 else { return nil }
        let session = try Program(ssh(node, Self.locking))
        let clock = Stopwatch()
        while Self.isPending(session), clock.seconds < Self.answerSeconds { usleep(20_000) }
        return session
    }

    private func ssh(_ node: ClusterFile.Node, _ command: String, mayAsk: Bool = false) -> [String] {
        var options = ["ConnectTimeout=\(Self.connectSeconds)", "ServerAliveInterval=15", "ControlPersist=no"]
        options.append("ControlPath=\(sockets.path)/\(names.firstIndex(of: node.name) ?? 0)")
        options.append(command == Self.locking ? "ControlMaster=yes" : "ControlMaster=no")
        if !mayAsk { options.append("BatchMode=yes") }
        let login: [String] = user.map { ["-l", $0] } ?? []
        return ["ssh", "-T"] + options.flatMap { ["-o", $0] } + login + [
            "--", node.host, Self.asRoot + " '\(command)'",
        ]
    }

    /// Has each machine report. One that cannot counts as silent from then on.
    func look() throws -> [Machine] {
        let unknown = nodes.map { Machine(node: $0, report: MachineReport("")) }
        return try zip(unknown, run(on: unknown) { MachineReport.look(at: $0.node) }).compactMap { machine, program in
            guard program.status != ExitStatus.tryAgain.rawValue else { throw CommandError.busy(machine.name) }
            let report = MachineReport(program.output)
            if program.status == 0, !report.has("broken") { return Machine(node: machine.node, report: report) }
            let cause = program.lastErrors.last ?? "no answer"
            silent.append((machine.node, [report.has("broken") ? "its volume /var/lib/kho fails: \(cause)" : cause]))
            sessions.removeAll { $0.node == machine.node }
            return nil
        }
    }

    /// Runs nothing more on these machines.
    func leaveOut(_ names: [String]) { sessions.removeAll { names.contains($0.node.name) } }

    /// Throws if a lock was lost.
    func checkLocks() throws(CommandError) {
        guard let lost = sessions.first(where: { $0.program.status != nil }) else { return }
        throw .unreachable(
            "the connection to \(lost.node.name) has ended", details: lost.program.lastErrors,
            remedy: "repeat the command")
    }

    /// Runs a bundle on each of these machines at the same time, and returns the programs when all have ended.
    func run(
        on machines: [Machine], sharing streams: Program.Streams = .none, _ bundle: (Machine) throws -> Bundle
    ) throws -> [Program] {
        try checkLocks()
        let programs = try machines.map { machine in
            let bundle = try bundle(machine)
            let program = try Program(
                ssh(machine.node, Self.unpacking), sharing: streams, seconds: bundle.seconds + Self.answerSeconds)
            program.finishInput(with: bundle.archive)
            return program
        }
        for program in programs { program.wait() }
        return programs
    }

    /// As `run`, and throws for the first that has failed.
    @discardableResult
    func expect(
        on machines: [Machine], sharing streams: Program.Streams = .none, _ bundle: (Machine) throws -> Bundle
    ) throws -> [Program] {
        let programs = try run(on: machines, sharing: streams, bundle)
        for (machine, program) in zip(machines, programs) where program.status != 0 {
            throw CommandError.failedStep(on: machine.name, program)
        }
        return programs
    }

    /// Runs a bundle on this machine, as this user.
    static func runHere(_ bundle: Bundle) throws -> Program {
        let program = try Program(["bash", "-c", unpacking], seconds: bundle.seconds + answerSeconds)
        program.finishInput(with: bundle.archive)
        program.wait()
        return program
    }
}

extension CommandError {
    fileprivate static func busy(_ node: String) -> CommandError {
        CommandError(
            8005, "another kho deploy or kho restore is at work on \(node)",
            remedy: "repeat the command when that has ended", status: .tryAgain)
    }

    /// The error of a program that has failed. It keeps the exit status of `kho`, but for a check's.
    static func failedStep(on node: String?, _ program: Program) -> CommandError {
        let status = program.status.flatMap(ExitStatus.init).flatMap { $0.rawValue > 2 ? $0 : nil }
        return CommandError(
            8005, node.map { "the step has failed on \($0)" } ?? "the step has failed",
            details: program.lastErrors + (program.status == Program.timedOut ? ["it has passed its deadline"] : []),
            remedy: "correct the cause and repeat the command, which continues where it stopped",
            status: status ?? .failure)
    }
}
