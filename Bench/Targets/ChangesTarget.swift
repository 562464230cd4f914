import BenchLoad
import BenchMeasure
import Core
import Harness
import KhoClient
import Records

/// The target `kho` with one query node, and with consumers that may follow its datasets.
@Conductor package final class ChangesTarget {
    /// What can be followed.
    package enum Dataset: String, Sendable {
        /// The dataset that gets the loads.
        case things
        /// The dataset that gets no load.
        case secrets
    }

    /// The target, to be started, loaded and stopped like any other.
    package var target: any Target { kho }
    /// The query node's state.
    package var queryNodeFiles: [String] { kho.filesInMemory.filter { $0.hasPrefix(kho.cluster.queryNodes[0].folder) } }
    private let kho: KhoTarget
    private let curl: String
    private let metricsPort = HeldPort.forGood(1)[0]
    /// Principals that were made for followers.
    private var principals = 0

    /// - Parameter programs: the folder of `kho` and `khod`.
    package init(programs: String) throws {
        curl = try Programs.find("curl", package: "curl")
        kho = try KhoTarget(programs: programs, queryNodes: 1)
        kho.cluster.placement = { [metricsPort] in .init(metricsPort: $0 == "n4" ? metricsPort : nil) }
    }

    // MARK: The catalogue

    /// Switches the dataset's `changes`.
    package func keepChanges(_ isKept: Bool, of dataset: Dataset = .things) async throws {
        try await kho.apply("dataset", ["code": .string(dataset.rawValue), "changes": .bool(isKept)])
    }

    /// Makes a principal that may follow eight fields of both datasets.
    private func enrol(_ name: String, where condition: String?) async throws {
        try kho.cluster.makeConsumer(agency: "reader", system: name, name: name)
        try await kho.apply("principal", ["code": .string(name), "agency": "reader"])
        for dataset in [Dataset.things, .secrets] {
            let code = Document.string("\(dataset.rawValue)-\(name)")
            let agreement: Document = [
                "code": code, "dataset": .string(dataset.rawValue), "purpose": "measuring",
                "consumer": .string("reader/\(name)"), "actions": ["scan", "watch"],
                "fields": .array((0..<DataShape.shownFields).map { .string("f\($0)") }),
                "where": condition.map { .string($0) } ?? .null,
            ]
            try await kho.apply("agreement", agreement)
            try await kho.apply("agreement", ["code": code], verb: "approve")
        }
    }

    private func client(_ identity: String) throws -> KhoClient {
        try KhoClient(
            endpoints: kho.cluster.queryNodes.map(\.clientAddress), tls: kho.tls(identity),
            settings: KhoSettings(deadline: .seconds(30)))
    }

    /// The read is linearizable, so the query node then has the whole catalogue.
    private func id(of dataset: Dataset) async throws -> DatasetID {
        let owner = try client("none")
        defer { owner.close() }
        guard let found = try await owner.describe(code: dataset.rawValue) else {
            throw BenchError("there is no dataset \(dataset.rawValue)")
        }
        return found.id
    }

    // MARK: Metrics

    /// Bytes that the changes take on the query node.
    package func changeBytes() async throws -> Double {
        _ = try await id(of: .things)
        return try metric("kho_changes_bytes")
    }

    private func metric(_ name: String) throws -> Double {
        let page = try ChildProcess.run(curl, ["-sS", "--noproxy", "*", "http://127.0.0.1:\(metricsPort)/metrics"])
        let line = page.output.split(separator: "\n").first { $0.hasPrefix(name + " ") }
        guard let value = line.flatMap({ Double($0.dropFirst(name.count + 1)) }) else {
            throw BenchError("the query node has no metric \(name) \(page.errors)")
        }
        return value
    }

    /// Returns when exactly so many requests wait at the query node.
    package func waitForWaiting(_ count: Int) async throws {
        let end = MonotonicTime.now().adding(milliseconds: 30_000)
        while true {
            let waiting = Int(try metric("kho_watches_waiting"))
            if waiting == count { return }
            guard MonotonicTime.now() < end else { throw BenchError("\(waiting) requests wait, not \(count)") }
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    // MARK: Consumers

    /// Makes the principals that so many followers need, and lets both datasets keep changes.
    package func prepare(followers count: Int) async throws {
        for dataset in [Dataset.things, .secrets] { try await keepChanges(true, of: dataset) }
        while principals < Followers.principals(for: count) {
            try await enrol("follower\(principals)", where: Followers.condition(of: principals))
            principals += 1
        }
    }

    /// Returns when all of them wait. Needs `prepare(followers:)`.
    package func follow(_ dataset: Dataset, followers count: Int, areDistinct: Bool) async throws -> Followers {
        try await waitForWaiting(0)
        let clients = try (0..<Followers.principals(for: count)).map { try client("follower\($0)") }
        let followers = Followers(
            count, of: try await id(of: dataset), clients: clients, owner: try client("none"), areDistinct: areDistinct)
        do { try await waitForWaiting(count) } catch {
            followers.close()
            throw error
        }
        return followers
    }

    /// What a consumer read in one way, and how long that took.
    package struct Reading: Sendable {
        package var rows = 0
        package var milliseconds = 0.0
    }

    /// Lets `things` keep changes, and makes the principal of `catchUp`.
    package func prepareCatchingUp() async throws {
        try await keepChanges(true)
        try await enrol("copier", where: nil)
    }

    /// Takes a position, has `write` change records, and reads `things` by WATCH from there and then by SCAN. Both ways
    /// use one connection and the largest answers, and leave the records as bytes.
    package func catchUp(after write: () async throws -> Void) async throws -> (watch: Reading, scan: Reading) {
        let (dataset, copier) = (try await id(of: .things), try client("copier"))
        defer { copier.close() }
        var answer = try await copier.changeBytes(of: dataset, since: [], fromNow: true)
        try await write()
        var (watch, scan) = (Reading(), Reading())
        let watchBegan = MonotonicTime.now()
        repeat {
            answer = try await copier.changeBytes(of: dataset, since: answer.position, rows: Limits.scanBatchRecords)
            guard !answer.begins else { throw BenchError("the copy began anew") }
            watch.rows += answer.rows.count { $0.record != nil }
        } while !answer.isWhole
        let scanBegan = MonotonicTime.now()
        watch.milliseconds = scanBegan.milliseconds(since: watchBegan)
        for try await rows in copier.scan(dataset, batchRecords: UInt16(Limits.scanBatchRecords)).batches {
            scan.rows += rows.count
        }
        scan.milliseconds = MonotonicTime.now().milliseconds(since: scanBegan)
        return (watch, scan)
    }
}
