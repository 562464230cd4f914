import BenchLoad
import BenchMeasure
import BenchTargets
import Core

/// How a load is given, as it is written: `64x16` (closed: connections by depth) or `open-5000` (open: requests a second).
struct LoadShape: Hashable, Sendable, CustomStringConvertible {
    var connections: Int
    var depth: Int
    var ratePerSecond: Double?

    /// Connections and requests on each that an open load may use.
    static let openConnections = 64, openDepth = 64
    /// Writing connections of one of several generators: four of them fit into a principal's sessions.
    static let sharingConnections = 16
    /// Connections of a load, and requests in flight on each.
    static let connectionCounts: ClosedRange<Int> = 1...1_000, depths: ClosedRange<Int> = 1...1_024
    /// Requests a second of an open load.
    static let rates: ClosedRange<Double> = 1...10_000_000
    /// Bytes of the requests in flight, all of which the generator may have to buffer.
    private static let bytesInFlightMax: Double = Double(2 << 30)

    init(connections: Int, depth: Int, ratePerSecond: Double? = nil) {
        self.connections = connections
        self.depth = depth
        self.ratePerSecond = ratePerSecond
    }

    init(_ text: String) throws {
        if text.hasPrefix("open-"), let rate = Double(text.dropFirst(5)), Self.rates.contains(rate) {
            self.init(connections: Self.openConnections, depth: Self.openDepth, ratePerSecond: rate)
            return
        }
        let parts = text.split(separator: "x").compactMap { Int($0) }
        guard parts.count == 2, text.split(separator: "x").count == 2, Self.connectionCounts.contains(parts[0]), Self.depths.contains(parts[1]) else {
            throw BenchError(
                "\(text) is no shape of a load", remedy: "write connections by depth, as 64x16 (1 to 1,000 by 1 to 1,024), or requests a second, as open-5000")
        }
        self.init(connections: parts[0], depth: parts[1])
    }

    /// Throws if the target of this name cannot be given a load of this shape.
    func check(target: String) throws {
        guard target == "lmdb", ratePerSecond != nil else { return }
        throw BenchError(
            "lmdb runs in this process, and takes no open load such as \(self)",
            remedy: "measure it in a closed one: kho-bench run --target lmdb --shape 2x64")
    }

    /// Throws if the workload's writes do not fit into a frame, or in this shape not into memory.
    func check(_ workload: Workload, seconds: Double) throws {
        // With its key and the heads of its fields.
        let recordBytes: Int = workload.valueBytes + 96
        if workload.imports || workload.backgroundImports > 0, workload.importBatch * recordBytes > Limits.frameBytes {
            throw BenchError(
                "\(workload.name): a batch of \(workload.importBatch) records of \(workload.valueBytes) bytes is larger than a request may be",
                remedy: "set import.batch to at most \(Limits.frameBytes / recordBytes)")
        }
        let requests: Double = min(Double(connections * depth), (ratePerSecond ?? .infinity) * seconds)
        let bytes: Double = requests * Double(recordBytes * (workload.imports ? workload.importBatch : 1))
        guard workload.writes, bytes > Self.bytesInFlightMax else { return }
        throw BenchError(
            "\(workload.name) in the shape \(self) may have \(Output.grouped(bytes / 1_048_576)) MiB in flight, and the generator holds 2,048",
            remedy: "use a smaller shape, such as 4x4, or a smaller import.batch")
    }

    var description: String { ratePerSecond.map { "open-\(Int($0))" } ?? "\(connections)x\(depth)" }

    func load(threads: Int, arrivals: LoadDescription.Arrivals) -> LoadDescription {
        LoadDescription(
            model: ratePerSecond == nil ? .closed : .open, connections: connections, depth: depth, threads: min(threads, connections), ratePerSecond: ratePerSecond,
            arrivals: ratePerSecond == nil ? nil : arrivals)
    }
}
