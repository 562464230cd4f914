import BenchLoad
import BenchMeasure
import Core
import KhoClient
import NIOCore
import NIOPosix

/// The query nodes of a running cluster that get the load, and what a consumer can learn of them.
struct QueryNodes {
    /// A query node as a consumer finds it.
    private struct Node: Sendable {
        /// The endpoint as the tester named it.
        let endpoint: Endpoint
        /// The one of the name's addresses that answers.
        let address: Endpoint
        let welcome: Welcome
        /// The round trip of the network alone: the fastest of a few TCP handshakes.
        let roundTripMilliseconds: Double
    }

    private let nodes: [Node]
    private let metrics: NodeMetrics
    /// The nodes of `metrics`, as they were at the start.
    private let metered: [NodeReading]

    /// Connects to every endpoint and reads every metrics page once, so that what is wrong shows before any load.
    init(_ consumer: Consumer, metrics addresses: [String]) async throws {
        nodes = try await Self.find(consumer)
        metrics = NodeMetrics(addresses, cluster: nodes[0].welcome.clusterName)
        metered = try metrics.read()
    }

    /// The job with these nodes' addresses and the consumer's certificate.
    func address(_ job: LoadJob, as consumer: Consumer) throws -> LoadJob {
        var job: LoadJob = job
        job.endpoints = nodes.map(\.address)
        let hosts = Dictionary(nodes.map { ($0.address, $0.endpoint.host) }) { first, _ in first }
        job.tls = try ClientTLS(
            certificate: consumer.tls.certificate, key: consumer.tls.key, authority: consumer.tls.authority,
            protocols: ["kho/1"], nodes: NodeCheck(cluster: nodes[0].welcome.clusterName, hosts: hosts))
        return job
    }

    var roundTrips: [(endpoint: Endpoint, milliseconds: Double)] {
        nodes.map { ($0.endpoint, $0.roundTripMilliseconds) }
    }

    /// The nodes' metrics; none if a page fails during a run: that must not cost the run its other figures.
    func readings() -> [NodeReading] { (try? metrics.read()) ?? [] }

    func warnings(lacksUsage: Bool) -> [String] {
        guard !metered.isEmpty else { return [] }
        if lacksUsage { return ["no processor time: a node's metrics did not answer, or it restarted"] }
        let missing = Set(nodes.map { "query \($0.welcome.node)" }).subtracting(metered.map(\.name))
        return (missing.sorted() + (metered.contains(where: \.isLeader) ? [] : ["the leader"])).map {
            "--metrics lacks \($0): the processor time is too low, and a projection may be too high"
        }
    }

    func description(dataset: String, filtering: String, isLogged: Bool) -> TargetDescription {
        let logging: String = isLogged ? "; a line in the disclosure log, fdatasync before the answer" : ""
        let versions = Set(nodes.map(\.welcome.nodeVersion) + metered.map(\.version)).sorted()
        let used = Set(nodes.map(\.welcome.node)).count
        return TargetDescription(
            name: TargetDescription.runningCluster, version: versions.joined(separator: ", "),
            durability: "fdatasync on a majority of the storage nodes before the answer",
            replication: "Raft, storage nodes not known; load on \(used) query node\(used > 1 ? "s" : "")",
            encryption: "TLS 1.3 with certificates on both sides, between nodes too",
            filtering: filtering + logging, consistency: consistency,
            configuration: findings(dataset: dataset))
    }

    /// With the read mode that the metrics named at the start, and the present one if it is another.
    private var consistency: String {
        let named = (metered + readings()).map(\.readMode)
        let modes = Workload.Reads.allCases.filter { named.contains($0.rawValue) }.map(\.words)
        return modes.isEmpty ? TargetDescription.unknownReadMode : "linearizable, " + modes.joined(separator: " and ")
    }

    /// What a consumer has learnt of the cluster, and what it cannot learn.
    func findings(dataset: String) -> [String] {
        let welcome = nodes[0].welcome
        var lines = ["cluster \(welcome.clusterName), dataset \(dataset)"]
        lines += nodes.map {
            "\($0.endpoint): node \($0.welcome.node), version \($0.welcome.nodeVersion), "
                + "\(TargetDescription.roundTrip) \(($0.roundTripMilliseconds * 100).rounded() / 100) ms"
        }
        if !welcome.queryNodes.isEmpty {
            lines.append("query nodes that the cluster names: \(welcome.queryNodes.joined(separator: ", "))")
        }
        lines.append(
            metered.isEmpty
                ? TargetDescription.unmetered
                : "processor time, other clients' work included, of: \(metered.map(\.name).joined(separator: ", "))")
        return lines + [
            "not known to a consumer: storage nodes, and without --metrics the read mode (kho cluster status has both)",
            "not known: the nodes' configuration and machines, and the load of other clients",
            "the machine in the report is the generator's",
        ]
    }

    /// Connects to each endpoint. Throws unless all answer and are of one cluster.
    private static func find(_ consumer: Consumer) async throws -> [Node] {
        var nodes: [Node] = []
        for endpoint in consumer.endpoints {
            let client = try await consumer.connect(to: endpoint)
            defer { client.close() }
            let welcome = try await client.welcome()
            if let first = nodes.first, first.welcome.clusterID != welcome.clusterID {
                throw BenchError(
                    "\(first.endpoint) and \(endpoint) are nodes of different clusters",
                    remedy: "leave one of them out of --endpoints")
            }
            let (address, milliseconds) = try await Self.reach(endpoint)
            nodes.append(
                Node(endpoint: endpoint, address: address, welcome: welcome, roundTripMilliseconds: milliseconds))
        }
        return nodes
    }

    /// The first address of the endpoint that connects (RFC 8305), and how long connecting to it takes.
    private static func reach(_ endpoint: Endpoint) async throws -> (Endpoint, milliseconds: Double) {
        func bootstrap() -> ClientBootstrap { ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton) }
        let first = try await bootstrap().connect(host: endpoint.host, port: endpoint.port).get()
        let remote = first.remoteAddress
        first.close(promise: nil)
        guard let remote, let host = remote.ipAddress else {
            throw BenchError("\(endpoint) closed a connection at once", remedy: "run the command again")
        }
        var fastest = Double.infinity
        for _ in 0..<3 {
            let begin = MonotonicTime.now()
            let channel = try await bootstrap().connect(to: remote).get()
            fastest = min(fastest, MonotonicTime.now().milliseconds(since: begin))
            channel.close(promise: nil)
        }
        // An IPv6 address keeps its zone.
        return (endpoint.host.contains(":") ? endpoint : Endpoint(host: host, port: endpoint.port), fastest)
    }
}
