import AdminWire
import Configuration
import Core
import Disclosures
import Harness
import Logging
import NIOPosix
import SegmentLog
import Store
import Testing
import Wire

@testable import AdminService
@testable import Node
@testable import NodeFiles

/// The only voter of a cluster, in this process. Its disclosure log and its replicated log may have a past.
final class LoggingNode {
    private let temporary: TemporaryFolder
    private var history: [(command: Command, daysAgo: Int64)]
    private var lastMark: DisclosureMark?
    private let level: Level
    private(set) var service: AdminService?

    private static let cluster = ClusterID(high: 5, low: 6)
    /// The first administrator of any catalogue.
    private static let admin = PrincipalID(2)

    init(level: Level = .newest) throws {
        self.level = level
        temporary = try TemporaryFolder(prefix: "kho-logging")
        let genesis = Command.Genesis(
            clusterName: "thu", tokenKey: SystemRandom.bytes(32), agency: "ops", system: "admin")
        history = [(.genesis(genesis), 1_000), (.level(level, actor: Self.admin), 1_000)]
    }

    /// Of the disclosure log.
    var folder: String { temporary.path + "/disclosures" }
    var auditFile: String { temporary.path + "/data/audit.jsonl" }

    private static func time(daysAgo: Int64) -> Int64 { WallClock.now() - daysAgo * 86_400_000 }

    /// Before `run`: writes the next file, with a `read` line of the dataset `dan` for each key.
    ///
    /// - Parameter markedDaysAgo: when the cluster took its mark; nil if it has none.
    func addFile(keys: [String], daysAgo: Int64, markedDaysAgo: Int64?) async throws {
        var options = DisclosureLog.Options(folder: folder, node: "n1")
        let time = Self.time(daysAgo: daysAgo)
        options.wallClock = { time }
        let log = DisclosureLog(options)
        let lines = keys.map { key in
            var line = DisclosureLine(.read, principal: "consumer/so/app")
            (line.dataset, line.keys, line.purpose) = ("dan", TextList([key]), key)
            return line
        }
        defer { log.stop() }
        log.append(lines) { _ in }
        let isCut = await withCheckedContinuation { done in log.cut { done.resume(returning: $0) } }
        try #require(isCut)
        guard let markedDaysAgo else { return }
        for mark in try log.missingMarks(ofLog: log.numbers[0], after: lastMark) {
            history.append((.mark(mark), markedDaysAgo))
            lastMark = mark
        }
    }

    /// Starts the node, and stops it after `body`. At a level that is served it has a dataset `dan` with a personal
    /// field.
    func run(_ body: () async throws -> Void) async throws {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let runtime = try NodeRuntime(
            try configuration(), loops: NodeLoops(clients: group, peers: group),
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }, failed: { Issue.record("\($0)") })
        try writeHistory(of: runtime)
        let member = Membership.Member(
            id: NodeID(1), name: "n1", peerAddress: runtime.configuration.listen.peer,
            adminAddress: runtime.configuration.listen.admin, incarnation: runtime.identity.incarnation)
        let membership = Membership(members: [member], voters: [member.id])
        try await runtime.join(NodeIdentity.Place(cluster: Self.cluster, node: member.id, firstMembership: membership))
        service = AdminService(runtime: runtime)
        var problem: (any Error)?
        do {
            let field: Document = ["name": "number", "kind": "string", "sensitivity": "personal"]
            let dataset: Document = ["code": "dan", "owner": "ops", "class": "sharedOnRequest", "fields": [field]]
            try await succeed("catalogue.list", ["kind": "agency"])
            if level.isServed { try await succeed("catalogue.apply", ["kind": "dataset", "document": dataset]) }
            try await body()
        } catch { problem = error }
        service = nil
        await runtime.stop()
        try await group.shutdownGracefully()
        if let problem { throw problem }
    }

    private func configuration() throws -> NodeConfiguration {
        let (certificates, ports) = (try AdministrationTests.certificates.get(), HeldPort.forGood(2))
        let text = """
            role = "storage"
            name = "n1"
            data = "\(temporary.path)/data"
            [listen]
            peer = "127.0.0.1:\(ports[0])"
            admin = "127.0.0.1:\(ports[1])"
            [storage]
            map_size = "64 MiB"
            segment_size = "16 MiB"
            low_space = "1 MiB"
            [tls]
            certificate = "\(certificates.path("n1.pem"))"
            key = "\(certificates.path("n1.key"))"
            ca = "\(certificates.path("authority.pem"))"
            """
        return try NodeConfiguration(TOMLFile(parsing: text, name: "khod.toml"))
    }

    /// The node commits these entries, with their times, when it has elected itself.
    private func writeHistory(of runtime: NodeRuntime) throws {
        let bounds = runtime.configuration.bounds
        let (log, _) = try SegmentLog.open(
            directory: runtime.configuration.data + "/log",
            identity: LogIdentity(cluster: Self.cluster, node: NodeID(1), incarnation: runtime.identity.incarnation),
            options: LogOptions(segmentBytes: bounds.segmentBytes, lowSpaceBytes: bounds.lowSpaceBytes))
        var entries = history.enumerated().map { place, past in
            LogEntry(
                index: LogIndex(UInt64(place + 1)), term: Term(1), kind: .command,
                time: LogTime(milliseconds: Self.time(daysAgo: past.daysAgo)), payload: past.command.encoded())
        }
        // A jump of the log time would keep files from expiring.
        let last = LogTime(milliseconds: WallClock.now())
        entries.append(LogEntry(index: LogIndex(UInt64(entries.count + 1)), term: Term(1), kind: .time, time: last))
        try log.append(entries, hardState: HardState(term: Term(1)))
        try log.sync()
    }

    // MARK: Calls of the administrator

    func answer(_ method: String, _ body: Document = .null) async throws -> Result<Document, WireError> {
        let name = try #require(CertificateName(cluster: "thu", role: "administrator", agency: "ops", system: "admin"))
        let service = try #require(service)
        return await service.answer(method, body, caller: AdminCaller(name: name, issuedAt: 0), remote: "test")
            .map(\.body)
    }

    /// Repeats the call while the node is unavailable, for at most 30 s.
    @discardableResult
    func succeed(_ method: String, _ body: Document = .null) async throws -> Document {
        let end = MonotonicTime.now().adding(milliseconds: 30_000)
        while true {
            let answer = try await answer(method, body)
            guard case .failure(let error) = answer, error.code == .unavailable, MonotonicTime.now() < end else {
                return try answer.get()
            }
            try await Task.sleep(for: .milliseconds(20))
        }
    }

    /// All pieces of a search or a verification.
    func pieces(_ method: String, _ body: Document = .null) async throws -> [LogPiece] {
        var pieces = [try LogPiece(document: try await answer(method, body).get())]
        while let next = pieces.last?.next {
            pieces.append(try LogPiece(document: try await answer(method, ["from": next.document]).get()))
        }
        return pieces
    }
}
