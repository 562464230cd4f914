import ArgumentParser
import BenchLoad
import BenchTargets
import Core

/// How a running cluster is reached.
struct ClusterOptions: ParsableArguments {
    @Option(help: "Query nodes of a running cluster, as q1:7400,q2:7400.") var endpoints: String?
    @Option(help: "The folder that prepare made and an administrator filled. (default: \(ClusterOptions.folder))")
    var certificates: String?

    /// The tester's folder unless another is named.
    static let folder = "bench"

    func access() throws -> ClusterAccess {
        guard let endpoints else {
            throw ValidationError("name the cluster's query nodes: --endpoints q1:7400,q2:7400")
        }
        return try ClusterAccess(endpoints: endpoints, folder: certificates ?? Self.folder)
    }
}

/// Whether `run` and `search` measure a running cluster, or start a target of their own.
struct TargetChoice: ParsableArguments {
    @OptionGroup var cluster: ClusterOptions
    @Option(
        parsing: .upToNextOption,
        help:
            "Metrics pages of that cluster's nodes, as http://q1:7403/metrics, for their processor time, a projection of capacity and the read mode."
    )
    var metrics: [String] = []
    @OptionGroup var chosen: DatasetOptions

    var isRunningCluster: Bool { cluster.endpoints != nil }

    /// Refuses options that are for the other kind of target.
    func validate(target: String, _ options: MeasureOptions) throws {
        guard isRunningCluster else {
            guard chosen.dataset == nil else {
                throw ValidationError("--dataset is for a running cluster: add --endpoints q1:7400")
            }
            guard cluster.certificates != nil || !metrics.isEmpty else { return }
            throw ValidationError("--certificates and --metrics are for a running cluster: add --endpoints q1:7400")
        }
        guard chosen.dataset == nil || options.records == nil else {
            throw ValidationError("--dataset loads nothing: leave out --records")
        }
        guard target == "kho", options.queryNodes == 1 else {
            throw ValidationError("--endpoints names what is measured: leave out --target and --query-nodes")
        }
    }

    /// The workload that the command measures.
    func workload(named name: String) throws -> Workload {
        guard let reads = try chosen.reads() else { return try Places.workload(name) }
        guard name == "lgsp-lookup" else {
            throw ValidationError("--dataset is only read, by --keys or --filters: leave out --workload")
        }
        return try reads.workload()
    }

    /// A target that holds the workload's records.
    @Conductor func session(
        _ name: String, _ workload: Workload, connections: Int, _ options: MeasureOptions
    ) async throws -> TargetSession {
        guard isRunningCluster else {
            return try await Stage.session(
                name, records: options.records ?? workload.records, [workload], queryNodes: options.queryNodes)
        }
        let addresses = metrics.flatMap { $0.split(separator: ",").map(String.init) }
        if let session = try await chosen.session(on: cluster, metrics: addresses) { return session }
        let dataset = try Self.dataset(for: workload, connections: connections)
        let target = try await ClusterTarget(try cluster.access(), dataset, metrics: addresses)
        let load = try await target.data.finishedLoad()
        var wanted = load
        (wanted.records, wanted.valueBytes) = (options.records ?? load.records, workload.valueBytes)
        guard wanted == load else {
            throw BenchError(
                "the cluster has \(load.records) records of \(load.valueBytes) bytes, "
                    + "and this run asks for \(wanted.records) of \(wanted.valueBytes)",
                remedy: target.data.loadCommand(wanted))
        }
        let session = TargetSession(
            target, records: load.records, valueBytes: load.valueBytes, content: dataset.content)
        target.start(session.shape)
        if workload.imports || workload.backgroundImports > 0 {
            session.importNext = try await target.data.takeImportRange()
        }
        for line in target.findings { Output.say(line) }
        Output.say("\(Output.grouped(Double(load.records))) records of \(load.valueBytes) bytes are loaded")
        if workload.isLogged { Output.note(Self.loggingWarning(for: dataset)) }
        return session
    }

    /// The sizes are those of the shapes 64x16 and 1x1: reads that arrive together share a line.
    /// A province's requests share none.
    private static func loggingWarning(for dataset: SyntheticDataset) -> String {
        let (bytes, gigabytes) = dataset == .province ? ("800", "5") : ("65 to 350", "0.4 to 2")
        return """
            warning: each read adds about \(bytes) bytes to a query node's disclosure log: \(gigabytes) GB a minute at \
            100,000 reads/s
              The lines stay for [disclosures] keep_days, also after clean. A node without room for more shows no \
            personal data to anybody.
              A fixed rate bounds them, as in run --shape open-1000.
            """
    }

    /// The dataset of a workload. Throws if a consumer cannot run it.
    static func dataset(for workload: Workload, connections: Int) throws -> SyntheticDataset {
        let refusal: String? = ClusterTarget.refusal(of: workload)
        guard refusal == nil, let dataset = SyntheticDataset(for: workload) else {
            throw BenchError(
                "\(workload.name) cannot be run on a running cluster: \(refusal ?? "")",
                remedy: "use --workload lgsp-lookup, or leave out --endpoints for a cluster on this machine")
        }
        let writers = (workload.writes ? connections : 0) + workload.backgroundImports
        guard writers <= Limits.sessionsPerPrincipal else {
            throw BenchError(
                "\(writers) connections would write, and a principal has \(Limits.sessionsPerPrincipal) sessions",
                remedy: "use fewer and deeper ones: --shape 32x32")
        }
        return dataset
    }
}
