import BenchLoad
import BenchMeasure
import Harness

/// The metrics pages of a cluster's nodes, read with `curl`.
struct NodeMetrics {
    private let urls: [String]
    private let cluster: String

    /// - Parameter addresses: URLs, or `host:port` for `http://host:port/metrics`.
    init(_ addresses: [String], cluster: String) {
        urls = addresses.map { $0.contains("://") ? $0 : "http://\($0)\($0.contains("/") ? "" : "/metrics")" }
        self.cluster = cluster
    }

    /// A reading of each node, in the order of the addresses. Blocks for up to five seconds a node.
    func read() throws -> [NodeReading] {
        var readings: [NodeReading] = []
        for url in urls {
            let options = ["-q", "-fsSg", "--noproxy", "*", "--proto", "=http,https", "--max-time", "5", "--url", url]
            let page = try ChildProcess.run(try Programs.find("curl", package: "curl"), options)
            guard page.status == 0 else {
                throw BenchError(
                    "\(url): \(page.errors.split(separator: "\n").first ?? "no answer")",
                    remedy: "check that the node runs, and has [listen] metrics; or leave it out of --metrics")
            }
            let reading = try reading(of: page.output, at: url)
            guard !readings.contains(where: { $0.name == reading.name }) else {
                throw BenchError("--metrics names \(reading.name) twice", remedy: "leave out \(url)")
            }
            readings.append(reading)
        }
        return readings
    }

    /// Parses a metrics page. Throws unless it is that of a node of the cluster.
    func reading(of page: String, at url: String) throws -> NodeReading {
        let lines = page.split(separator: "\n")
        let info = lines.first { $0.hasPrefix("kho_info{") } ?? ""
        // Names, roles and versions have no quotation marks or commas.
        func label(_ name: String) -> String? {
            info.split { "{,}".contains($0) }.first { $0.hasPrefix(name + "=\"") }
                .map { String($0.dropFirst(name.count + 2).dropLast()) }
        }
        func value(_ name: String) -> Double? {
            lines.first { $0.hasPrefix(name + " ") }.flatMap { Double($0.dropFirst(name.count + 1)) }
                .flatMap { (0..<1e18).contains($0) ? $0 : nil }
        }
        guard let name = label("name"), let role = label("role"), let version = label("version"),
            let seconds = value("process_cpu_seconds_total"), let bytes = value("process_resident_memory_bytes")
        else {
            throw BenchError(
                "\(url) is not the metrics page of a node", remedy: "write --metrics http://q1:7403/metrics")
        }
        guard label("cluster") == cluster else {
            throw BenchError("\(url) is not of the cluster \(cluster)", remedy: "leave it out of --metrics")
        }
        var reading = NodeReading(
            name: "\(role) \(name)", version: version, processorSeconds: seconds, residentBytes: UInt64(bytes))
        for thread in [ProcessTime.loops] + ProcessTime.serialThreads {
            reading.threadSeconds[thread] = value("kho_thread_cpu_seconds_total{thread=\"\(thread)\"}")
        }
        reading.readMode = Workload.Reads.allCases.map(\.rawValue).first { value("kho_read_mode{mode=\"\($0)\"}") == 1 }
        reading.droppedFrames = value("kho_dropped_frames_total").map { UInt64($0) }
        reading.requests = ["read", "scan", "write"].reduce(0) { sum, kind in
            sum + UInt64(value("kho_request_seconds_count{kind=\"\(kind)\"}") ?? 0)
        }
        reading.isLeader = value("kho_leader") == 1
        return reading
    }
}
