import BenchLoad
import BenchMeasure
import Core
import Glibc
import Harness

/// Valkey or Redis: one server, or a primary with two replicas. Each syncs every write, as a Kho node does.
final class RedisTarget: Target {
    let name: String
    let loading = Loading(connections: 4, depth: 4, batch: 256)
    private let setting: RedisSetting
    private let folder: TemporaryFolder
    private let paths: (server: String, client: String)
    private let version: String
    private let processors = sysconf(Int32(_SC_NPROCESSORS_ONLN))
    private let certificates: Certificates?
    /// The primary's comes first, as in `servers`.
    private let ports: [HeldPort]
    private var servers: [ChildProcess] = []
    private var shape = DataShape()
    /// Whether the last load had a shape in which confirmations can stall.
    private var mayWaitForTimers: Bool = false

    init(_ setting: RedisSetting, programs: String) throws {
        self.setting = setting
        name = setting.rawValue
        paths = try RedisRelease.programs()
        version = Programs.version(paths.server, ["--version"])
        if let refusal = RedisRelease(versionLine: version)?.refusal(ofTarget: name) {
            throw BenchError("\(setting.rawValue) cannot be run: \(refusal)", remedy: "put Valkey 9 on the PATH")
        }
        ports = (0...setting.replicas).map { _ in HeldPort() }
        folder = try TemporaryFolder(prefix: "kho-bench-redis")
        certificates = setting.isTLS ? try Certificates(in: folder.path, programs: programs) : nil
    }

    var processes: [ProcessMeter.Subject] {
        servers.enumerated().map { ProcessMeter.Subject(name: $0 == 0 ? "redis-server" : "replica-\($0)", pid: $1.pid) }
    }

    func start(_ shape: DataShape) async throws {
        self.shape = shape
        for place in ports.indices {
            let home = "\(folder.path)/server-\(place)", log = home + "/redis.log"
            guard mkdir(home, 0o700) == 0 else { throw BenchError("\(home) cannot be created: errno \(errno)") }
            try Files.write(configuration(of: place, in: home).joined(separator: "\n") + "\n", to: home + "/redis.conf")
            servers.append(try ChildProcess(paths.server, [home + "/redis.conf"], output: log, errors: log))
            try await Servers.waitForPort(ports[place].number, servers[place], log: log, name: name)
        }
    }

    private func configuration(of place: Int, in home: String) -> [String] {
        var lines = setting.configuration(processors: processors, isReplica: place > 0)
        lines += ["bind 127.0.0.1", "dir \(home)", "daemonize no", "loglevel warning"]
        if place > 0 { lines.append("replicaof 127.0.0.1 \(ports[0].number)") }
        guard let certificates else { return lines + ["port \(ports[place].number)"] }
        return lines + [
            "port 0", "tls-port \(ports[place].number)", "tls-cert-file \(certificates.serverCertificate)",
            "tls-key-file \(certificates.serverKey)", "tls-ca-cert-file \(certificates.authority)",
            "tls-auth-clients yes", "tls-protocols TLSv1.3",
        ]
    }

    func stop() {
        for server in servers.reversed() { server.destroy() }
        servers = []
        folder.remove()
    }

    /// Who may have every key costs redis nothing; patterns are matched with the keys of each command. So they stand only where something is to be denied.
    private static let everyKey = "~*", loadedKeys = "resetkeys ~0* ~1*"

    func prepare(_ workload: Workload) async throws {
        servers.first?.signal(SIGCONT)
        let keys = workload.shares.contains { $0.kind == .deniedGet } ? Self.loadedKeys : "resetkeys " + Self.everyKey
        let answer = try ask("ACL SETUSER default " + keys)
        guard answer.hasPrefix("OK") else { throw BenchError("\(name) did not take its keys: \(answer)") }
        if setting.replicas > 0 { try await waitForReplicas() }
    }

    /// Waits at most 20 s until every replica is online: WAITAOF 1 1 would not notice that one is missing.
    private func waitForReplicas() async throws {
        let end = MonotonicTime.now().adding(milliseconds: 20_000)
        while true {
            let state = try ask("INFO replication")
            if state.split(separator: ",").count(where: { $0 == "state=online" }) == setting.replicas { return }
            guard MonotonicTime.now() < end else { throw BenchError("\(name): a replica is not online:\n\(state)") }
            try await Task.sleep(for: .milliseconds(100))
        }
    }

    /// What the command-line client prints for a command to the primary.
    private func ask(_ command: String) throws -> String {
        var arguments = ["-h", "127.0.0.1", "-p", "\(ports[0].number)"]
        if let certificates {
            arguments += ["--tls", "--cert", certificates.loadCertificate, "--key", certificates.loadKey]
            arguments += ["--cacert", certificates.authority]
        }
        let result = try ChildProcess.run(paths.client, arguments + command.split(separator: " ").map(String.init))
        return result.output + result.errors
    }

    func refusal(of workload: Workload) -> String? {
        if workload.shares.contains(where: { $0.kind == .scan }) { return "\(name) does not keep its keys in order, so it cannot scan" }
        if workload.rights == .row || workload.rights == .both { return "\(name) knows no row conditions" }
        return workload.fault.map { _ in "faults are for kho" }
    }

    func run(_ job: LoadJob, _ workload: Workload, began: @escaping @Sendable (MonotonicTime) -> Void) async throws -> LoadOutcome {
        // I/O threads can go on spinning after a load, and would take a processor from the next target.
        servers.first?.signal(SIGCONT)
        defer { if setting.hasIOThreads { servers.first?.signal(SIGSTOP) } }
        var job = job
        job.endpoints = [Endpoint(host: "127.0.0.1", port: ports[0].number)]
        job.tls = try certificates?.clientTLS([])
        var speech = RESPSpeech(shape: shape, waitsForReplica: setting.replicas > 0)
        // With many connections, some write always follows, and its WAITAOF asks for the earlier ones too.
        // With a few, neither way avoids all timers: two questions at a time meet TCP's delayed acknowledgement.
        let isFew = job.load.model == .open || (2..<16).contains(job.load.connections)
        if !job.captures { mayWaitForTimers = speech.waitsForReplica && workload.writes && isFew }
        speech.asksTwice = speech.waitsForReplica && (job.load.model == .open || job.load.connections == 1)
        return try await job.run(.resp(speech), began: began)
    }

    func warnings(lacksUsage: Bool) -> [String] {
        mayWaitForTimers ? ["in this shape some writes wait for a timer of the replicas: use 1 connection, or 16 or more, in a closed load"] : []
    }

    func description(of workload: Workload) -> TargetDescription {
        setting.description(version: version, processors: processors)
    }

    func seen(_ answer: CapturedAnswer, _ workload: Workload) -> SeenRecord? { SeenRecord(value: answer.value, shape: shape) }
}

/// What targets with servers share.
@Conductor enum Servers {
    /// Until somebody accepts connections there; throws with the end of the log if the process ends or nobody does within 20 s.
    static func waitForPort(_ port: Int, _ process: ChildProcess?, log: String, name: String) async throws {
        let end = MonotonicTime.now().adding(milliseconds: 20_000)
        while !accepts(port) {
            guard process?.isRunning == true, MonotonicTime.now() < end else {
                let text = (try? Files.text(log)) ?? ""
                throw BenchError("\(name) did not start; the end of its log:\n" + text.split(separator: "\n").suffix(8).joined(separator: "\n"))
            }
            try await Task.sleep(for: .milliseconds(10))
        }
    }

    private static func accepts(_ port: Int) -> Bool {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        defer { close(descriptor) }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        address.sin_port = UInt16(port).bigEndian
        return withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0 }
        }
    }
}
