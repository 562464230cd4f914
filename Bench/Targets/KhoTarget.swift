import AdminClient
import AdminWire
import BenchLoad
import BenchMeasure
import Core
import Glibc
import Harness
import KhoClient
import Records

/// Three storage nodes and one query node or more, real processes over TLS; the load goes to the query nodes, whose connections take turns.
final class KhoTarget: Target {
    let name = "kho"
    let loading = Loading(connections: 4, depth: 4, batch: 256)
    private let folder: TemporaryFolder
    let cluster: LocalCluster
    private let storageNodes: Int, queryNodes: Int
    private var shape = DataShape()
    private var dataset = DatasetID(0), secrets = DatasetID(0)
    /// The owner's loads go to `secrets`, which has the fields of `things` and never an index.
    var loadsTwin = false
    /// The entries of all indexes when they were last seen to grow.
    var lastBuilt: (entries: Int64, at: MonotonicTime)?
    private var reads = Workload.Reads.readIndex
    private var isLogged = false
    private var disclosed = DisclosedKeys()
    private(set) var administrator: AdminClient?
    /// Of the query nodes, to ask how they answer.
    private(set) var nodes: [AdminClient] = []
    private var halted: [String] = []
    private var backups: BackupCourse?
    private var slowed: SlowedProcess?

    /// Each record takes some 1 KB of a node's map.
    private static let configuration = """

        [storage]
        map_size = "32GiB"

        [log]
        level = "notice"

        """

    init(programs: String, storageNodes: Int = 3, queryNodes: Int) throws {
        (self.storageNodes, self.queryNodes) = (storageNodes, queryNodes)
        for program in ["kho", "khod"] where !Files.exists(programs + "/" + program) {
            throw BenchError(
                "\(programs)/\(program) is not there, and the target kho is made of it",
                remedy: "Cluster/build \(program)")
        }
        folder = try TemporaryFolder(prefix: "kho-bench")
        cluster = LocalCluster(name: "bench", folder: folder.path, programs: programs)
        cluster.extraConfiguration = Self.configuration
        let queryNames = (0..<queryNodes).map { "n\(storageNodes + 1 + $0)" }
        let ports = Dictionary(uniqueKeysWithValues: zip(queryNames, HeldPort.forGood(queryNodes)))
        cluster.placement = { .init(metricsPort: ports[$0]) }
    }

    var processes: [ProcessMeter.Subject] {
        cluster.nodes.compactMap { node in cluster.pid(node.name).map { ProcessMeter.Subject(name: "\(node.role) \(node.name)", pid: $0) } }
    }

    // MARK: Life

    func start(_ shape: DataShape) async throws {
        self.shape = shape
        let key = folder.path + "/backup.key"
        try cluster.command(["node", "backup-key", key])
        cluster.extraConfiguration += "[backup]\nkey = \"\(key)\"\n"
        try cluster.makeAuthority()
        try cluster.makeNodes(storage: storageNodes, query: queryNodes)
        for rights in Workload.Rights.allCases { try cluster.makeConsumer(agency: Self.agency(rights), system: rights.rawValue, name: rights.rawValue) }
        try cluster.startAll()
        func addresses(_ nodes: [LocalCluster.Node]) -> String { nodes.map(\.adminAddress).joined(separator: ",") }
        try cluster.commandWhenReady(["init", "--nodes", addresses(cluster.storageNodes), "--query", addresses(cluster.queryNodes)], withinMilliseconds: 60_000)
        let administrator = try AdminClient(
            endpoints: cluster.storageNodes.map(\.adminAddress), tls: tls("admin"), settings: KhoSettings(deadline: .seconds(30)))
        self.administrator = administrator
        for change in Self.catalogue {
            _ = try await administrator.call(.catalogueApply, change)
        }
        nodes = try cluster.queryNodes.map { try AdminClient(endpoints: [$0.adminAddress], tls: tls("admin")) }
        (dataset, secrets) = try await datasets()
        if shape.content != .plain { try await makeRegister() }
    }

    /// Once every query node has followed so far.
    private func datasets() async throws -> (DatasetID, DatasetID) {
        var found = (DatasetID(0), DatasetID(0))
        for node in cluster.queryNodes { found = try await datasets(of: node) }
        return found
    }

    private func datasets(of node: LocalCluster.Node) async throws -> (DatasetID, DatasetID) {
        let client = try KhoClient(endpoints: [node.clientAddress], tls: tls("none"))
        defer { client.close() }
        let end = MonotonicTime.now().adding(milliseconds: 20_000)
        while true {
            do throws(KhoError) {
                if let things = try await client.describe(code: "things"), let secrets = try await client.describe(code: "secrets") {
                    return (things.id, secrets.id)
                }
            } catch {
                guard MonotonicTime.now() < end else { throw error }
            }
            guard MonotonicTime.now() < end else { throw BenchError("the catalogue did not come to the query node \(node.name) within 20 s") }
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    func stop() {
        administrator?.close()
        administrator = nil
        for node in nodes { node.close() }
        nodes = []
        backups?.stop()
        slowed?.cancel()
        for name in halted { cluster.pid(name).map { _ = kill($0, SIGCONT) } }
        cluster.killAll()
        folder.remove()
    }

    /// LMDB's.
    var filesInMemory: [String] { FileMemory.files(below: folder.path) { $0.hasSuffix("/data.mdb") } }

    func tls(_ identity: String) -> KhoTLS {
        KhoTLS(
            certificate: "\(cluster.certificates)/\(identity).crt", key: "\(cluster.certificates)/\(identity).key", authority: "\(cluster.certificates)/ca.crt")
    }

    func prepare(_ workload: Workload) async throws {
        if workload.content != .plain { try await buildIndexes() }
        if workload.isLogged != isLogged {
            // The same records in the same pages serve both sides of a ratio.
            let dataset: Document = Self.dataset("things", namesPerson: workload.isLogged)
            let change = ApplyRequest(kind: "dataset", object: dataset, isForced: true)
            _ = try await administrator?.call(.catalogueApply, change)
            isLogged = workload.isLogged
        }
        try await confirmReads(by: workload.reads)
    }

    /// Sets the cluster's read mode, and waits for the leases.
    func confirmReads(by mode: Workload.Reads) async throws {
        guard mode != reads else { return }
        try cluster.commandWhenReady(["cluster", "configure", "--read-mode", mode.rawValue])
        reads = mode
        guard reads == .lease else { return }
        for (place, node) in nodes.enumerated() {
            let end = MonotonicTime.now().adding(milliseconds: 20_000)
            while try await node.call(.nodeStatus).replica?.hasReadLease != true {
                guard MonotonicTime.now() < end else { throw BenchError("the query node \(cluster.queryNodes[place].name) got no read lease within 20 s") }
                try await Task.sleep(for: .milliseconds(20))
            }
        }
    }

    var logsReads: Bool { true }

    /// The metrics of the query nodes; none without `curl`.
    var queryReadings: [NodeReading] {
        let addresses = cluster.queryNodes.compactMap(\.placement.metricsPort).map { "127.0.0.1:\($0)" }
        return (try? NodeMetrics(addresses, cluster: cluster.name).read()) ?? []
    }

    /// Only logged reads drop frames, and `/proc` has the rest.
    func nodeReadings() -> [NodeReading] { isLogged ? queryReadings : [] }

    func loggedKeys() throws -> UInt64 { try disclosed.count(in: cluster.queryNodes.map { $0.folder + "/disclosures" }) }

    func readGrounds() async throws -> ReadGrounds? {
        var sum = ReadGrounds(leased: 0, behindBarrier: 0)
        for node in nodes {
            guard let reads = try await node.call(.nodeStatus).replica?.reads else { continue }
            sum.leased += Int(reads.leased)
            sum.behindBarrier += Int(reads.behindBarrier)
        }
        return sum
    }

    // MARK: The catalogue

    private static func agency(_ rights: Workload.Rights) -> String { rights == .none ? "owner" : "reader" }

    /// - Parameter namesPerson: whether one field is personal, and names the person.
    /// - Parameter codeList: of a register's commune.
    static func dataset(_ code: String, namesPerson: Bool = false, codeList: String? = nil) -> Document {
        let fields = (0..<DataShape.fields).map { place -> Document in
            let kind = place == DataShape.numberField ? "int64" : "string"
            let sensitivity = namesPerson && place == DataShape.personField ? "personal" : "internal"
            var members: [Document.Member] = [
                .init("name", .string("f\(place)")), .init("kind", .string(kind)), .init("sensitivity", .string(sensitivity)),
            ]
            if let codeList, place == Register.communeField { members.append(.init("codeList", .string(codeList))) }
            return .object(members)
        }
        var members: [Document.Member] = [
            .init("code", .string(code)), .init("owner", "owner"), .init("class", "sharedOnRequest"), .init("fields", .array(fields)),
        ]
        members.append(.init("person", namesPerson ? .string("f\(DataShape.personField)") : .null))
        return .object(members)
    }

    private static var catalogue: [ApplyRequest] {
        func apply(_ kind: String, _ document: Document) -> ApplyRequest { ApplyRequest(kind: kind, object: document) }
        let names = (0..<DataShape.fields).map { "f\($0)" }
        var changes = ["owner", "reader"].map { apply("agency", ["code": .string($0)]) }
        changes += Workload.Rights.allCases.map { apply("principal", ["code": .string($0.rawValue), "agency": .string(agency($0))]) }
        changes += ["things", "secrets"].map { apply("dataset", dataset($0)) }
        for rights in Workload.Rights.allCases where rights != .none {
            let shown = rights == .row ? names : Array(names.prefix(DataShape.shownFields))
            var members: [Document.Member] = [
                .init("code", .string("things-\(rights.rawValue)")), .init("dataset", "things"), .init("purpose", "measuring"),
                .init("consumer", .string("reader/\(rights.rawValue)")), .init("actions", ["get", "scan", "count"]),
                .init("fields", .array(shown.map { .string($0) })),
            ]
            if rights != .field { members.append(.init("where", .string(DataShape.rowCondition))) }
            changes.append(apply("agreement", .object(members)))
            changes.append(ApplyRequest(kind: "agreement", verb: "approve", object: ["code": .string("things-\(rights.rawValue)")]))
        }
        return changes
    }

    // MARK: Loads

    func refusal(of workload: Workload) -> String? { nil }

    func run(_ job: LoadJob, _ workload: Workload, began: @escaping @Sendable (MonotonicTime) -> Void) async throws -> LoadOutcome {
        let loaded = loadsTwin && workload.rights == .none ? secrets : dataset
        var asked = KhoSpeech(shape: shape, dataset: loaded, deniedDataset: secrets, writes: workload.writes)
        asked.question = workload.question
        if workload.content != .plain { asked.shape.content = workload.content }
        return try await run(job, asked, as: workload.question?.isOfCommune == true ? Self.commune : workload.rights.rawValue, began: began)
    }

    /// Gives a load to the query nodes, with the certificate of this name.
    func run(_ job: LoadJob, _ asked: KhoSpeech, as name: String, began: @escaping @Sendable (MonotonicTime) -> Void) async throws -> LoadOutcome {
        var job = job
        job.endpoints = cluster.queryNodes.compactMap { Endpoint($0.clientAddress) }
        let speech = LoadJob.Speech.kho(asked), identity = tls(name)
        job.tls = try ClientTLS(
            certificate: identity.certificate, key: identity.key, authority: identity.authority, protocols: speech.applicationProtocols)
        return try await job.run(speech, began: began)
    }

    static func filtering(_ rights: Workload.Rights) -> String {
        switch rights {
        case .none: "the owner of the dataset: no filter"
        case .field: "field mask by agreement, 8 of 10 fields"
        case .row: "row condition by agreement, \(DataShape.rowCondition)"
        case .both: "field mask and row condition by agreement, 8 of 10 fields, \(DataShape.rowCondition)"
        }
    }

    func description(of workload: Workload) -> TargetDescription {
        let filtering = Self.filtering(workload.rights)
        let commune = workload.question?.isOfCommune == true ? "; row condition \(Self.communeCondition)" : ""
        let logging = workload.isLogged ? "; key and person in the disclosure log, fdatasync before the answer" : ""
        return TargetDescription(
            name: name, version: Version.current, durability: "fdatasync\(storageNodes == 3 ? " on a majority of three" : "") before the answer",
            replication: "\(storageNodes) storage node\(storageNodes > 1 ? "s" : ""), Raft; \(queryNodes) query node\(queryNodes > 1 ? "s" : "")",
            encryption: "TLS 1.3 with certificates on both sides, between nodes too", filtering: filtering + commune + logging,
            consistency: "linearizable, \(workload.reads.words)",
            configuration: ["storage.map_size = 32GiB", "log.level = notice", "backup.key = a file"])
    }

    func seen(_ answer: CapturedAnswer, _ workload: Workload) -> SeenRecord? { Self.seen(answer) }

    static func seen(_ answer: CapturedAnswer) -> SeenRecord? { seen(answer.value, DataShape.key(answer.operation.record)) }

    var tellsScans: Bool { true }

    func scanned(_ answer: CapturedAnswer) -> [(number: UInt64, seen: SeenRecord)]? { Self.scanned(answer) }

    static func scanned(_ answer: CapturedAnswer) -> [(number: UInt64, seen: SeenRecord)]? {
        guard let rows = try? ScanBatch(decoding: answer.value).rows else { return nil }
        var records: [(UInt64, SeenRecord)] = []
        for row in rows {
            guard let number = UInt64(String(decoding: row.key, as: UTF8.self)), let seen = Self.seen(row.record, row.key) else { return nil }
            records.append((number, seen))
        }
        return records
    }

    private static func seen(_ bytes: [UInt8], _ key: [UInt8]) -> SeenRecord? {
        guard let record = try? Record(decoding: bytes, key: key) else { return nil }
        var fields = [[UInt8]?](repeating: nil, count: DataShape.fields)
        for place in fields.indices {
            switch record[FieldID(UInt16(place + 1))] {
            case let .string(text)?: fields[place] = Array(text.utf8)
            case let .int64(number)?: fields[place] = Array("\(number)".utf8)
            default: break
            }
        }
        var seen = SeenRecord(fields: fields)
        seen.modifiedAt = record.modifiedAt
        return seen
    }

    // MARK: Faults

    func begin(_ fault: Workload.Fault.Kind) async throws -> String {
        let leader = try await leader()
        let followers = cluster.storageNodes.map(\.name).filter { $0 != leader }
        switch fault {
        case .failover:
            cluster.kill(leader)
            halted = [leader]
            return "\(leader), the leader, killed"
        case .slowFollower:
            guard let follower = followers.first, let pid = cluster.pid(follower) else { throw BenchError("there is no follower") }
            slowed = SlowedProcess(pid)
            halted = [follower]
            return "\(follower), a follower, runs a tenth of the time"
        case .rollingRestart:
            halted = followers + [leader]
            _ = cluster.stop(halted[0])
            return "\(halted[0]) stopped"
        case .backup:
            guard let follower = followers.first else { throw BenchError("there is no follower") }
            let backups = try BackupCourse(of: follower, cluster)
            self.backups = backups
            return "backups of \(follower), a follower, begun"
        }
    }

    func end(_ fault: Workload.Fault.Kind) async throws -> String {
        if let backups {
            self.backups = nil
            return try backups.end()
        }
        guard let first = halted.first else { return "" }
        switch fault {
        case .failover:
            try cluster.start(first)
            halted = []
            return "\(first) started again"
        case .slowFollower:
            await slowed?.end()
            (slowed, halted) = (nil, [])
            return "\(first) runs all the time again"
        case .rollingRestart:
            // Called until none is left.
            try cluster.start(first)
            halted.removeFirst()
            guard let next = halted.first else { return "\(first) started again" }
            try await waitUntilAllFollow()
            _ = cluster.stop(next)
            return "\(first) started again, \(next) stopped"
        case .backup: return ""
        }
    }

    private func statuses() async -> [(name: String, status: NodeStatus)] {
        var all: [(String, NodeStatus)] = []
        for node in cluster.storageNodes where cluster.isRunning(node.name) {
            guard let client = try? AdminClient(endpoints: [node.adminAddress], tls: tls("admin"), settings: KhoSettings(deadline: .seconds(1))) else { continue }
            if let status = try? await client.call(.nodeStatus) { all.append((node.name, status)) }
            client.close()
        }
        return all
    }

    private func leader() async throws -> String {
        let end = MonotonicTime.now().adding(milliseconds: 20_000)
        while MonotonicTime.now() < end {
            let leaders = await statuses().filter { $0.status.isLeader }
            if let newest = leaders.max(by: { ($0.status.replica?.term ?? 0) < ($1.status.replica?.term ?? 0) }) { return newest.name }
            try await Task.sleep(for: .milliseconds(20))
        }
        throw BenchError("there was no leader for 20 s")
    }

    /// Before the next node of a rolling restart stops.
    private func waitUntilAllFollow() async throws {
        let end = MonotonicTime.now().adding(milliseconds: 20_000)
        while MonotonicTime.now() < end {
            let indexes = await statuses().compactMap { $0.status.replica?.appliedIndex }
            if indexes.count == 3, let low = indexes.min(), let high = indexes.max(), high - low < Int64(Limits.promotionEntries) * 4 { return }
            try await Task.sleep(for: .milliseconds(50))
        }
    }
}
