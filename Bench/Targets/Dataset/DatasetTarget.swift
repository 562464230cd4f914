import BenchLoad
import BenchMeasure
import Core
import KhoClient
import Records
import Wire

/// A dataset of a running cluster that `kho-bench` did not load. It is only read, and no answer is kept.
package final class DatasetTarget: RunningCluster {
    package let name: String = TargetDescription.runningCluster
    package let loading: Loading = Loading(connections: 0, depth: 0, batch: 0)
    package let processes: [ProcessMeter.Subject] = []
    /// The line up to which the file was left out as a header.
    package let headerLine: Int?
    private let nodes: QueryNodes
    private let reads: DatasetReads
    private let consumer: Consumer
    private let principal: String
    private let filtered: FieldMask
    private var listed: ListedReads
    /// Of the latest run: its logged answers, and how many of its measured answers had a record or none.
    private var logged: LoggedAnswers = LoggedAnswers()
    private var answers: (found: UInt64, empty: UInt64) = (0, 0)

    /// Checks the endpoints, the file and the rights. It reads no record.
    package init(_ reads: DatasetReads, file: ListFile, as consumer: Consumer, metrics: [String] = []) async throws {
        let nodes: QueryNodes = try await QueryNodes(consumer, metrics: metrics)
        let (dataset, principal) = try await Self.describe(reads.dataset, as: consumer)
        let entries: [[UInt8]]
        if reads.request == .get {
            let list = try KeyList(file, of: dataset)
            (entries, filtered, headerLine) = (list.keys, .none, list.headerLine)
        } else {
            let list = try FilterList(file, of: dataset)
            (entries, filtered, headerLine) = (list.filters, list.fields, list.headerLine)
        }
        listed = ListedReads(
            preamble: try reads.preamble(for: dataset, filtered: filtered), entries: entries)
        (self.nodes, self.reads, self.consumer, self.principal) = (nodes, reads, consumer, principal)
    }

    private static func describe(
        _ code: String, as consumer: Consumer
    ) async throws -> (DatasetDescription, principal: String) {
        let client: KhoClient = try await consumer.connect(to: consumer.endpoints[0])
        defer { client.close() }
        let principal: String = try await client.identity().principal
        guard let dataset = try await client.describe(code: code) else {
            let hint: String = NearestName.hint(code, among: try await client.describe().map(\.code))
            throw BenchError(
                "\(principal) sees no dataset \(code)\(hint)",
                remedy: "give --cert the certificate of a consumer that may read it, or ask its owner for an agreement")
        }
        return (dataset, principal)
    }

    /// The number of keys or filters.
    package var entries: Int { listed.entries.count }

    package func start(_ shape: DataShape) {}
    package func stop() {}
    package func prepare(_ workload: Workload) {}
    package func seen(_ answer: CapturedAnswer, _ workload: Workload) -> SeenRecord? { nil }
    package func refusal(of workload: Workload) -> String? { workload.writes ? "\(reads.dataset) is only read" : nil }
    package func nodeReadings() -> [NodeReading] { nodes.readings() }
    package var roundTrips: [(endpoint: Endpoint, milliseconds: Double)] { nodes.roundTrips }

    package func run(
        _ job: LoadJob, _ workload: Workload, began: @escaping @Sendable (MonotonicTime) -> Void
    ) async throws -> LoadOutcome {
        // The catalogue may have changed since the run before.
        let (dataset, _) = try await Self.describe(reads.dataset, as: consumer)
        listed.preamble = try reads.preamble(for: dataset, filtered: filtered)
        logged = LoggedAnswers(ending: reads.purpose == nil ? job.control.interruption : nil)
        let outcome: LoadOutcome = try await nodes.address(job, as: consumer)
            .read(dataset.id, listed: listed, logged: logged, began: began)
        answers = outcome.recorders.reduce((0, 0)) { ($0.0 + $1.answers - $1.errors - $1.absent, $0.1 + $1.absent) }
        return outcome
    }

    package func ownChecks(of outcome: LoadOutcome) -> [CheckResult]? {
        var checks: [CheckResult] = []
        if reads.purpose == nil {
            let detail: String =
                logged.isViolated
                ? "data of \(reads.dataset) became personal: no request was sent after the first logged answer"
                : "no answer had the id of a disclosure"
            checks.append(CheckResult(name: "no read was logged", passed: !logged.isViolated, detail: detail))
        }
        let total: UInt64 = answers.found + answers.empty
        guard total > 0 else { return checks }
        let nothing: String = reads.request == .get ? "no key was found" : "no filter matched a record"
        let detail: String =
            answers.found > 0
            ? "\(answers.found) of \(total) answers had a record"
            : "\(nothing) in \(total) requests; look for lost leading zeros, another dataset's file, "
                + "or a row condition that hides the records from \(principal)"
        return checks + [CheckResult(name: "records were found", passed: answers.found > 0, detail: detail)]
    }

    package func warnings(lacksUsage: Bool) -> [String] {
        var warnings: [String] = nodes.warnings(lacksUsage: lacksUsage)
        if answers.found > 0, answers.empty > answers.found {
            warnings.append("most answers had no record: \(answers.empty) of \(answers.found + answers.empty)")
        }
        if logged.count > 0 { warnings.append("\(logged.count) answers are in the disclosure log, warm-up included") }
        return warnings
    }

    package func description(of workload: Workload) -> TargetDescription {
        nodes.description(dataset: reads.dataset, filtering: "the rights of \(principal)", isLogged: logged.count > 0)
    }

    /// What a consumer has learnt of the cluster, and what it cannot learn.
    package var findings: [String] { nodes.findings(dataset: reads.dataset) }
}
