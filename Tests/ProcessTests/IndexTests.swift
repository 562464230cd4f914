import AdminWire
import Core
import Harness
import JSON
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import Demo
@testable import kho

/// A dataset of its own in the shared cluster, with a canary in keys and values. The tax agency sees district `a`.
@Processes private struct IndexedDataset {
    let world: World
    let code = "indexed-\(SystemRandom.uint64())"
    let canary = "canary" + Hex.encode(SystemRandom.bytes(6))
    static let owner = DemoCatalogue.home.identity
    /// 16 steps for each index.
    static let records = 8_000

    init(_ world: World) async throws {
        self.world = world
        _ = try await describe(indexes: "[]")
        let agreement: Document = [
            "code": .string(code), "dataset": .string(code), "consumer": .string(DemoCatalogue.tax.path),
            "actions": ["scan", "probe"], "fields": "*", "where": "district = 'a'", "purpose": "p",
        ]
        try await world.apply("agreement", agreement)
    }

    func describe(indexes: String) async throws -> CommandResult {
        let text = """
            {kind: data, code: \(code), owner: \(DemoCatalogue.home.agency), class: sharedOnRequest,
             indexes: \(indexes),
             fields: [{name: number, kind: string, sensitivity: internal},
                      {name: district, kind: string, sensitivity: public},
                      {name: name, kind: string, sensitivity: internal}]}
            """
        try Files.write(text, to: world.folder + "/indexed.yaml")
        let result = try await world.run(["apply", "--yes", "-f", world.folder + "/indexed.yaml"])
        try #require(result.status == 0, "\(result.errors)")
        return result
    }

    func key(_ number: Int) -> String { "\(canary)-\(100_000 + number)" }

    func put(_ key: String, number: Int, in dataset: DatasetID) -> WriteOperation {
        let values = ["\(canary)-n\(number)", number % 50 == 0 ? "a" : "b", "\(canary) Đỗ \(number)"]
        let fields = values.enumerated().map { WriteOperation.Field(FieldID(UInt16($0 + 1)), .string($1)) }
        return WriteOperation(kind: .put, dataset: dataset, key: Array(key.utf8), fields: fields)
    }

    /// What a node that runs says, as it is in its own state.
    func indexes(on node: String) async -> [IndexStatistics] {
        guard let node = world.cluster.node(node), let client = try? world.admin(node) else { return [] }
        defer { client.close() }
        let answer = try? await client.call("index.list")
        return ((try? [IndexStatistics](document: answer ?? [])) ?? []).filter { $0.dataset == code }
    }

    /// An administrator's command, whose output must not have the canary.
    func run(_ arguments: String..., status: Int32 = 0) async throws -> CommandResult {
        let result = try await world.run(arguments)
        #expect(result.status == status, "\(arguments): \(result.errors)")
        #expect(!(result.output + result.errors).contains(canary), "\(arguments)")
        return result
    }

    func rows(_ member: String, of result: CommandResult) throws -> [Document] {
        try JSONReader.document(Array(result.output.utf8), file: member)[member]?.array ?? []
    }
}

extension ProcessTests {
    @Test func anIndexIsBuiltThroughAFailoverAndAdministratorsSeeNoKeyOrValueOfIt() async throws {
        let world = try await World.ready(), indexed = try await IndexedDataset(world)
        let (client, count) = (try world.client(IndexedDataset.owner), IndexedDataset.records)
        let id = try await client.dataset(named: indexed.code).id
        for start in stride(from: 0, to: count, by: 500) {
            try await client.batch((start..<start + 500).map { indexed.put(indexed.key($0), number: $0, in: id) })
        }
        let long = indexed.canary + String(repeating: "k", count: 160)
        try await client.batch([indexed.put("copy", number: 7, in: id), indexed.put(long, number: -1, in: id)])

        // The tax agency's question has no index yet.
        let filter = "fold(name) = '\(indexed.canary) do 50'"
        let scan = ["scan", indexed.code, "--where", filter, "-o", "csv"]
        let found = try await world.succeed(scan, as: DemoCatalogue.tax.identity)
        #expect(found.contains(indexed.key(50)))
        let advice = try indexed.rows("questions", of: try await indexed.run("index", "advise", "-o", "json"))
        let line = try #require(advice.first { $0["dataset"] == .string(indexed.code) }?["line"]?.string)
        #expect(line.contains("district") && line.contains("fold(name)"))
        let list = "[\(line.dropFirst(2)), {fields: [number], unique: [number]}, {fields: [fold(name)]}]"

        let leader = try await world.leader()
        let writes = Task { @Processes in
            for number in stride(from: 1_001, to: count, by: 97) where !Task.isCancelled {
                try await client.batch([indexed.put(indexed.key(number), number: count + number, in: id)])
            }
        }
        defer { writes.cancel() }
        let applied = try await indexed.describe(indexes: list)
        world.cluster.kill(leader)
        #expect(applied.errors.contains("kho index list \(indexed.code)"))
        let query = try #require(world.cluster.queryNodes.first?.name)
        #expect(await indexed.indexes(on: query).last?.state != .unused, "the leader was killed too late")
        _ = try await indexed.run("index", "list", indexed.code)
        try await wait(for: "the build", seconds: 90) {
            await indexed.indexes(on: query).map(\.state) == [.unused, .unused, .unused]
        }
        try await writes.value
        try await world.heal()
        try await expectWarningsUntilCorrected(indexed, id, long: long)

        #expect(try await world.succeed(scan, as: DemoCatalogue.tax.identity) == found)
        try await expectAnswers(indexed, filter: filter)
        #expect(try await world.equalRecords(of: indexed.code) == count)
        // Each node adds up its entries from its records, which are equal.
        _ = try await world.succeed(["cluster", "verify"], within: 60)
        for node in world.cluster.nodes {
            #expect(try !world.probe(node.name, "/metrics").text.contains(indexed.canary))
            #expect(await indexed.indexes(on: node.name).map(\.entries) == [Int64](repeating: Int64(count), count: 3))
            #expect(try world.metrics(of: node.name)["kho_indexes{state=\"ready\"}"] ?? 0 >= 3)
        }
        _ = try await indexed.describe(indexes: "[]")
        _ = try await world.succeed(["delete", indexed.code, "--all", "--yes"], as: IndexedDataset.owner, within: 60)
    }

    private func expectWarningsUntilCorrected(_ indexed: IndexedDataset, _ id: DatasetID, long: String) async throws {
        let world = indexed.world
        func health() async throws -> Document? {
            let result = try await world.run(["cluster", "health", "-o", "json"])
            #expect(!result.output.contains(indexed.canary))
            return try indexed.rows("checks", of: result).first { $0["check"] == "indexes" }
        }
        let warning = try await health(), finding = warning?["finding"]?.string ?? ""
        #expect(warning?["ok"] == true && warning?["warning"] == true && finding.contains("160 bytes"))
        let remedy = try #require(finding.firstMatch(of: /kho (index duplicates [^;]*)/)).1
        let command = remedy.split(separator: " ").map(String.init) + ["-o", "json"]
        let duplicates = try await world.run(command, as: IndexedDataset.owner)
        #expect(duplicates.status == 2, "\(duplicates.errors)")
        #expect(try indexed.rows("records", of: duplicates).map { $0["key"]?.string } == [indexed.key(7), "copy"])
        let administrator = try await world.run(command)
        #expect(administrator.status != 0 && !administrator.output.contains(indexed.canary))

        let keys = ["copy", long].map { WriteOperation(kind: .delete, dataset: id, key: Array($0.utf8), fields: []) }
        try await world.client(IndexedDataset.owner).batch(keys)
        try await wait(for: "no warning", seconds: 20) { try await health()?["warning"] == false }
    }

    private func expectAnswers(_ indexed: IndexedDataset, filter: String) async throws {
        let (code, tax) = (indexed.code, DemoCatalogue.tax.path)
        let list = try indexed.rows("indexes", of: try await indexed.run("index", "list", code, "-o", "json"))
        #expect(list.map { $0["uses"]?.int ?? 0 > 0 } == [true, false, false], "\(list)")
        let explained = try await indexed.run("index", "explain", code, "--as", tax, "--where", filter, "-o", "json")
        #expect(try indexed.rows("indexes", of: explained).map { $0["permitted"] } == [true, false, false])
        let ordered = try await indexed.run("index", "explain", code, "--as", tax, "--order", "number")
        #expect(ordered.errors.contains("{fields: [district, number]}") && ordered.errors.contains("is sorted"))
        #expect(try await indexed.run("index", "list", code + "x", status: 1).errors.contains("did you mean"))
        #expect(try await !indexed.run("index", "advise").output.contains("fold(name)"))
        #expect(try await indexed.run("dataset", "show", code).output.contains("{fields: [number], unique: [number]}"))
        let probe = try await indexed.run("access", "explain", "--as", tax, "--dataset", code, "--action", "probe")
        #expect(probe.output.contains("allowed") && !probe.output.contains("in some records"))
    }
}
