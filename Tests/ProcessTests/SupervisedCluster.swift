import AdminClient
import Core
import DemoData
import Glibc
import Harness
import KhoClient
import Synchronization
import TestSupport

@testable import Demo
@testable import kho

/// Three storage nodes and some query nodes, run as systemd runs them: a process that ends is started again two seconds later.
@Processes final class SupervisedCluster: OwnCluster {
    /// What `RestartSec` of khod.service says.
    private static let pauseMilliseconds: UInt64 = 2_000

    /// Nodes that are not started again.
    var abandoned: Set<String> = []
    private var socket: NotifySocket?
    private var supervision: Task<Void, any Error>?

    init(queryNodes: Int) async throws {
        try super.init(name: "supervised")
        commandSeconds = 60
        let address = folder + "/notify"
        socket = try NotifySocket(address)
        cluster.placement = { _ in .init(environment: ["NOTIFY_SOCKET": address]) }
        let configuration = "\n[consensus]\ntick_milliseconds = 20\n[backup]\nrequired = false\n"
        try makeNodes(storage: 3, query: queryNodes, configuration: configuration)
        try makeParties()
        try cluster.startAll()
        supervision = Task { @Processes [weak self] in
            while !Task.isCancelled {
                try self?.lookAfterNodes()
                try await Task.sleep(for: .milliseconds(10))
            }
        }
        try await succeed(["init"])
        let client = try AdminClient(endpoints: cluster.nodes.map(\.adminAddress), tls: tls("admin"))
        defer { client.close() }
        for change in try DemoCatalogue().changes {
            _ = try await client.call(
                "catalogue.apply", ["kind": .string(change.kind), "document": change.document])
        }
        // The codes that the households name.
        let units = temporary.path + "/units.csv"
        try Files.write(AdministrativeUnits.csv, to: units)
        try await succeed(["import", DemoCatalogue.units, "-f", units], as: DemoCatalogue.home.identity)
    }

    private var endedAt: [String: MonotonicTime] = [:]

    private func lookAfterNodes() throws {
        // systemd reads what it is told.
        _ = socket?.hear()
        for node in cluster.nodes where !cluster.isRunning(node.name) && !abandoned.contains(node.name) {
            let ended = endedAt[node.name] ?? .now()
            endedAt[node.name] = ended
            guard ended.adding(milliseconds: Self.pauseMilliseconds) <= .now() else { continue }
            endedAt[node.name] = nil
            try cluster.start(node.name)
        }
    }

    override func end() {
        supervision?.cancel()
        super.end()
    }

    func client(_ identity: String) throws -> KhoClient {
        try KhoClient(endpoints: cluster.queryNodes.map(\.clientAddress), tls: tls(identity))
    }

    /// Runs `kho` while nodes are looked after.
    override func run(
        _ arguments: [String], as identity: String = "admin", seconds: UInt64 = 60
    ) async throws -> CommandResult {
        let (out, errors) = (temporary.path + "/command.out", temporary.path + "/command.err")
        for file in [out, errors] { FileAccess.removeTree(file) }
        let process = try ChildProcess(
            cluster.kho, arguments, environment: cluster.environment(as: identity), output: out, errors: errors)
        return try await RunningCommand(process: process, out: out, err: errors).end(seconds: seconds)
    }
}

/// A client that makes one call after the other, and keeps what it saw of them.
final class SteadyClient: Sendable {
    struct Seen: Sendable {
        var calls = 0
        var failures: [String] = []
        var slowestMilliseconds = 0.0
    }

    private final class CallCount: Sendable {
        let value: Atomic<Int> = .init(0)
    }

    private let task: Task<Seen, Never>
    private let ended: CallCount

    /// The number of calls that have ended so far.
    var calls: Int { ended.value.load(ordering: .relaxed) }

    /// - Parameter call: is given the number of calls before it.
    init(_ call: @escaping @Sendable (Int) async throws -> Void) {
        let ended = CallCount()
        self.ended = ended
        task = Task {
            var seen = Seen()
            while !Task.isCancelled {
                let begin = MonotonicTime.now()
                do { try await call(seen.calls) } catch {
                    if Task.isCancelled { break }
                    seen.failures.append("call \(seen.calls): \(error)")
                }
                seen.calls += 1
                ended.value.store(seen.calls, ordering: .relaxed)
                seen.slowestMilliseconds = max(seen.slowestMilliseconds, MonotonicTime.now().milliseconds(since: begin))
            }
            return seen
        }
    }

    func end() async -> Seen {
        task.cancel()
        return await task.value
    }
}
