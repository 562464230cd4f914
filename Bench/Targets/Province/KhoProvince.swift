import BenchLoad
import BenchMeasure
import Core
import Cryptography
import Foundation
import Harness
import KhoClient
import Records

/// The target `kho` with a `Province`. Its indexes are declared first, so the load fills them.
final class KhoProvince: ProvinceTarget {
    /// A batch changes an index page of each commune, so large batches load faster.
    static let loading: Loading = Loading(connections: 1, depth: 8, batch: 2_048)
    static let filtering: String =
        "callers by token; 8 of 10 fields where \(ProvinceCatalogue.condition); a daily limit"

    var loading: Loading { Self.loading }
    private let kho: KhoTarget
    private var shape: DataShape = DataShape()
    private var dataset: DatasetID = DatasetID(0)
    private var tokens: [[UInt8]] = []

    init(_ kho: KhoTarget) { self.kho = kho }

    var name: String { kho.name }
    var processes: [ProcessMeter.Subject] { kho.processes }
    /// Only the query nodes' files: those of two whole clusters may not fit.
    var filesInMemory: [String] { files(endingWith: "/data.mdb") }

    private func files(endingWith suffix: String) -> [String] {
        kho.cluster.queryNodes.flatMap { node in FileMemory.files(below: node.folder) { $0.hasSuffix(suffix) } }
    }

    func start(_ shape: DataShape) async throws {
        self.shape = shape
        var plain = shape
        plain.content = .plain
        try await kho.start(plain)
        let (catalogue, key) = (ProvinceCatalogue.local, KeyPair())
        let gateway = catalogue.gateway
        for agency in [gateway.agency, catalogue.communes] { try await kho.apply("agency", ["code": .string(agency)]) }
        try kho.cluster.issue(.client(role: "gateway", agency: gateway.agency, system: gateway.system, name: "gateway"))
        for (kind, object) in catalogue.objects(trusting: key) { try await kho.apply(kind, object) }
        try await kho.apply("agreement", ["code": .string(catalogue.agreement)], verb: "approve")
        tokens = try catalogue.tokens(signedBy: key)

        let owner = try KhoClient(endpoints: kho.cluster.queryNodes.map(\.clientAddress), tls: kho.tls("none"))
        defer { owner.close() }
        guard let described = try await owner.describe(code: catalogue.dataset) else {
            throw BenchError("the query node does not have the dataset \(catalogue.dataset)")
        }
        dataset = described.id
        while try await kho.readyIndexes() < 2 { try await Task.sleep(for: .milliseconds(20)) }
    }

    func stop() { kho.stop() }

    func prepare(_ workload: Workload) async throws {
        if workload.content == .province { try await kho.confirmReads(by: workload.reads) }
    }

    func run(
        _ job: LoadJob, _ workload: Workload, began: @escaping @Sendable (MonotonicTime) -> Void
    ) async throws -> LoadOutcome {
        var speech = KhoSpeech(shape: shape, dataset: dataset, deniedDataset: dataset, writes: workload.writes)
        if workload.content == .province { speech.tokens = tokens }
        return try await kho.run(job, speech, as: workload.content == .province ? "gateway" : "none", began: began)
    }

    func description(of workload: Workload) -> TargetDescription {
        var description = kho.description(of: workload)
        description.filtering = Self.filtering + "; each request in the disclosure log, fdatasync before the answer"
        return description
    }

    func nodeReadings() -> [NodeReading] { kho.queryReadings }

    func readGrounds() async throws -> ReadGrounds? { try await kho.readGrounds() }

    func seen(_ answer: CapturedAnswer, _ workload: Workload) -> SeenRecord? { KhoTarget.seen(answer) }

    func citizens(in answer: CapturedAnswer) -> [(number: UInt64, seen: SeenRecord)]? { Self.citizens(in: answer) }

    static func citizens(in answer: CapturedAnswer) -> [(number: UInt64, seen: SeenRecord)]? {
        guard answer.operation.kind == .get else { return KhoTarget.scanned(answer) }
        return KhoTarget.seen(answer).map { [(answer.operation.record, $0)] }
    }

    func loggedKeys() throws -> UInt64 { try kho.loggedKeys() }

    /// The members of a line of the disclosure log that are compared.
    private struct Line: Decodable {
        let event: String?, id: String?
        let principal: String?, `case`: String?, endUser: String?
        let keys: [String]?, persons: [String]?
    }

    func disclosures() throws -> [String] {
        // A file is compressed at midnight, and exists in both forms for a moment.
        let paths = Set(files(endingWith: ".jsonl") + files(endingWith: ".jsonl.gz").map { String($0.dropLast(3)) })
        let script = #"for file; do cat "$file" || gzip -cd "$file.gz"; done | grep -e '"case":' -e '"dropped"'"#
        let lines = try ChildProcess.run("/bin/sh", ["-c", script, "lines"] + paths).output.split(separator: "\n")
            .map { try JSONDecoder().decode(Line.self, from: Data($0.utf8)) }
        let dropped = Set(lines.filter { $0.event == "dropped" }.map(\.id))
        return lines.filter { !dropped.contains($0.id) }.flatMap { line -> [String] in
            let caller = line.principal?.split(separator: "/").last ?? ""
            let request = "\(caller) \(line.case ?? "") \(line.endUser ?? "")"
            return zip(line.keys ?? [], line.persons ?? []).map { "\(request) \($0) \($1)" }
        }
    }
}
