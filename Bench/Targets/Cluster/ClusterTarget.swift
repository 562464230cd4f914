import BenchLoad
import BenchMeasure
import Core
import KhoClient

/// A cluster that somebody else runs, seen with the rights of a `BenchCatalogue`'s consumers.
///
/// It has no administrator's certificate, so it cannot change settings or the catalogue, or cause faults.
package final class ClusterTarget: RunningCluster, ProvinceReader {
    package let name = TargetDescription.runningCluster
    package var loading: Loading {
        data.dataset == .province ? KhoProvince.loading : Loading(connections: 4, depth: 4, batch: 256)
    }
    package let processes: [ProcessMeter.Subject] = []
    package let data: ClusterRecords
    package private(set) var indexBeforeSharedWrites: LogIndex?
    private let nodes: QueryNodes
    private let logged: LoggedAnswers = LoggedAnswers()
    private var shape: DataShape?
    /// Readers whose certificate and agreement were found to be in order.
    private var readers: Set<BenchCatalogue.System> = []
    /// A token for each commune, once a workload of a province is prepared.
    private var tokens: [[UInt8]] = []
    /// Whether the keys that inserts begin with were taken before the first run; nil until one inserts.
    private var insertsReplace: Bool?
    /// The index of the endpoint that checks read from.
    private var checked = 0

    /// Connects to every endpoint and reads every metrics page once, so that what is wrong shows before any load.
    package init(_ access: ClusterAccess, _ dataset: SyntheticDataset = .records, metrics: [String] = []) async throws {
        nodes = try await QueryNodes(access.consumer(.owner), metrics: metrics)
        data = try await ClusterRecords(access, dataset)
    }

    package func start(_ shape: DataShape) { self.shape = shape }
    package func stop() {}
    package func ownChecks(of outcome: LoadOutcome) -> [CheckResult]? { nil }

    package func refusal(of workload: Workload) -> String? { Self.refusal(of: workload) }

    /// Why a consumer cannot run the workload; nil if it can.
    package nonisolated static func refusal(of workload: Workload) -> String? {
        if let fault = workload.fault { return "it disturbs nodes (\(fault.kind.rawValue))" }
        if SyntheticDataset(for: workload) == nil { return "it needs a dataset that kho-bench prepare does not add" }
        if workload.reads == .readIndex { return "it sets the cluster's read mode" }
        return nil
    }

    package func prepare(_ workload: Workload) async throws {
        let system = BenchCatalogue.System(for: workload)
        if system == .gateway {
            if tokens.isEmpty { tokens = try await checkedTokens() }
        } else if system != .owner, !readers.contains(system) {
            let access = data.access
            let reader = try await access.consumer(system).connect()
            defer { reader.close() }
            guard try await reader.describe(data.records) != nil else {
                throw BenchError(
                    "the agreement \(access.catalogue.agreement(of: system, on: data.dataset)) is not in force",
                    remedy: access.regainRights)
            }
            readers.insert(system)
        }
        if workload.content == .changingRegister, workload.writes { try await data.breakSeal() }
        if workload.isLogged || workload.question != nil { try await data.checkSeal() }
        if workload.writes || workload.backgroundUpdates > 0 { indexBeforeSharedWrites = try await data.logIndex() }
        if insertsReplace == nil, workload.shares.contains(where: { $0.kind == .insert }) {
            insertsReplace = try await data.has(UInt64(try await data.finishedLoad().records))
        }
    }

    /// Signs the communes' tokens. Throws unless the cluster accepts the first, and shows it the dataset.
    private func checkedTokens() async throws -> [[UInt8]] {
        let access = data.access
        let (tokens, gateway) = (try access.tokens(), try await access.consumer(.gateway).connect())
        defer { gateway.close() }
        let described: DatasetDescription?
        do {
            described = try await gateway.as(.token(String(decoding: tokens[0], as: UTF8.self))).describe(data.records)
        } catch {
            throw BenchError(
                "the cluster does not accept a token of \(access.folder)/\(BenchCatalogue.signingKeyFile): \(error)",
                remedy: access.regainRights)
        }
        guard described != nil else {
            throw BenchError(
                "the agreement \(access.catalogue.province.agreement) is not in force", remedy: access.regainRights)
        }
        return tokens
    }

    package func run(
        _ job: LoadJob, _ workload: Workload, began: @escaping @Sendable (MonotonicTime) -> Void
    ) async throws -> LoadOutcome {
        guard let shape else { throw BenchError("\(name) was not started") }
        let job: LoadJob = try nodes.address(job, as: data.access.consumer(BenchCatalogue.System(for: workload)))
        if workload.isLogged, workload.content == .plain, !job.captures {
            return try await job.read(data.records, logged: logged, began: began)
        }
        var asked = KhoSpeech(shape: shape, dataset: data.records, deniedDataset: data.state, writes: workload.writes)
        asked.question = workload.question
        if workload.content != .plain { asked.shape.content = workload.content }
        if workload.content == .province {
            asked.tokens = tokens
            asked.logged = logged
        }
        let speech = LoadJob.Speech.kho(asked)
        return job.captures ? try await readBack(job, speech) : try await job.run(speech, began: began)
    }

    /// Gives the reads of a check to one node after the other, until one answers all of them.
    private func readBack(_ job: LoadJob, _ speech: LoadJob.Speech) async throws -> LoadOutcome {
        var job = job
        var failures: [String] = []
        let addresses: [Endpoint] = job.endpoints
        for _ in addresses {
            job.endpoints = [addresses[checked]]
            do {
                let outcome = try await job.run(speech)
                guard let loss = outcome.firstLoss else { return outcome }
                failures.append(loss)
            } catch let failure as ProtocolFailure {
                failures.append(failure.description)
            }
            checked = (checked + 1) % addresses.count
        }
        throw BenchError(failures.joined(separator: ". "))
    }

    package var roundTrips: [(endpoint: Endpoint, milliseconds: Double)] { nodes.roundTrips }
    package var logsReads: Bool { !data.dataset.personalFields.isEmpty }
    package func loggedKeys() -> UInt64 { logged.count }

    package func seen(_ answer: CapturedAnswer, _ workload: Workload) -> SeenRecord? { KhoTarget.seen(answer) }
    package var tellsScans: Bool { true }
    package func scanned(_ answer: CapturedAnswer) -> [(number: UInt64, seen: SeenRecord)]? {
        KhoTarget.scanned(answer)
    }

    package func citizens(in answer: CapturedAnswer) -> [(number: UInt64, seen: SeenRecord)]? {
        KhoProvince.citizens(in: answer)
    }

    // MARK: What is known

    package func nodeReadings() -> [NodeReading] { nodes.readings() }

    package func warnings(lacksUsage: Bool) -> [String] {
        var warnings: [String] = nodes.warnings(lacksUsage: lacksUsage)
        if insertsReplace == true {
            warnings.append("inserts replaced records of an earlier run; clean and load again for new keys")
        }
        return warnings
    }

    package func description(of workload: Workload) -> TargetDescription {
        let commune: String =
            workload.question?.isOfCommune == true ? "; row condition \(BenchCatalogue.ownCommune)" : ""
        let filtering = workload.content == .province ? KhoProvince.filtering : KhoTarget.filtering(workload.rights)
        var description: TargetDescription = nodes.description(
            dataset: data.code, filtering: filtering + commune, isLogged: workload.isLogged)
        description.configuration = findings
        return description
    }

    /// What a consumer has learnt of the cluster, and what it cannot learn.
    package var findings: [String] {
        let log: String = "a consumer cannot read the disclosure log: its check counts the answers with a line's id"
        return nodes.findings(dataset: data.code) + (logsReads ? [log] : [])
    }
}
