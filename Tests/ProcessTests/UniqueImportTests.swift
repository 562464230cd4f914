import Core
import Harness
import Inference
import KhoClient
import Tabular
import Testing

@testable import ClusterAdmin
@testable import Demo
@testable import Imports
@testable import kho

/// Imports into a dataset whose numbers are unique.
@Processes private struct Numbered {
    let world: World
    let code = "so-\(SystemRandom.uint64())"
    var rejects: String { "\(world.folder)/\(code).rejects" }

    /// With the records `a`, `b` and `c`, numbered from 1.
    init() async throws {
        world = try await World.ready()
        try await world.apply(
            "dataset",
            [
                "code": .string(code), "owner": .string(DemoCatalogue.home.agency), "class": "open",
                "fields": [["name": "n", "kind": "int64", "sensitivity": "public"]],
                "indexes": [["fields": ["n"], "unique": ["n"]]],
            ])
        try #require(try await load("a,1 b,2 c,3").status == 0)
    }

    /// Imports the rows, each in a batch of its own.
    func load(_ rows: String, _ options: [String] = []) async throws -> CommandResult {
        let file = "\(world.folder)/\(code).csv"
        try Files.write("key,n\n" + rows.split(separator: " ").map { $0 + "\n" }.joined(), to: file)
        let words = ["import", code, "-f", file, "--rejects", rejects, "--batch", "1", "--concurrency", "1"]
        return try await world.run(words + ["-o", "json"] + options, as: DemoCatalogue.home.identity)
    }

    func rows() async throws -> String {
        let text = try await world.succeed(["scan", code, "-o", "csv"], as: DemoCatalogue.home.identity)
        return text.split(whereSeparator: \.isNewline).dropFirst().joined(separator: " ")
    }
}

extension ProcessTests {
    @Test func aFieldOfAReplacedUniqueIndexIsNotDeletedBeforeItsSuccessorIsBuilt() async throws {
        let numbered = try await Numbered()
        let (world, file) = (numbered.world, "\(numbered.world.folder)/\(numbered.code).yaml")
        func apply(_ members: String) async throws -> CommandResult {
            try Files.write("{kind: dataset, code: \(numbered.code), \(members)}", to: file)
            return try await world.run(["apply", "-f", file])
        }
        let (n, m) = ("{name: n, kind: int64, sensitivity: public}", "{name: m, kind: int64, sensitivity: public}")
        let widened = try await apply("fields: [\(n), \(m)], indexes: [{fields: [n, m], unique: [n]}]")
        #expect(widened.errors.contains("stays in force"))
        #expect(!widened.errors.contains("accepts duplicates"))
        let rows: String = (10..<600).map { "k\($0),\($0)" }.joined(separator: " ")
        try #require(try await numbered.load(rows, ["--batch", "600"]).status == 0)
        let refused = try await apply("fields: [\(n)], removed: [m], indexes: [{fields: [n], unique: [n]}]")
        #expect(refused.status == 65)
        #expect(refused.errors.contains("replace the index first"))
        #expect(try await apply("indexes: [{fields: [m]}]").errors.contains("unique (n) ends"))
    }

    @Test func aLastTryThatMeetsAChangedDatasetIsNoRefusal() async throws {
        let numbered = try await Numbered()
        let client = try numbered.world.client(DemoCatalogue.home.identity)
        let dataset = try await client.dataset(named: numbered.code)
        let field: Document = ["name": "n", "kind": "int64", "sensitivity": "public"]
        let added: Document = ["name": "m", "kind": "int64", "sensitivity": "public"]
        try await numbered.world.apply("dataset", ["code": .string(numbered.code), "fields": [field, added]])
        let sender = BatchSender(client: client, dataset: dataset, ImportOptions())
        let record = MappedRecord(line: 2, key: Array("a".utf8), values: [])
        let error = await #expect(throws: KhoError.self) { try await sender.sendOnce([record], removing: []) }
        #expect(error?.isCatalogueChanged == true)
    }

    @Test func uniqueValuesMoveBetweenTheRecordsOfAnImport() async throws {
        let numbered = try await Numbered()
        // A renumbering, and a circle.
        for (rows, options) in [("a,2 b,3 c,4", []), ("a,3 b,4 c,2", ["--exact"])] {
            let result = try await numbered.load(rows, options)
            #expect(result.status == 0 && result.output.contains("\"written\": 3,"), "\(result.errors)")
            #expect(try await numbered.rows() == rows)
        }
        #expect(!Files.exists(numbered.rejects))

        let twice = try await numbered.load("a,3 d,3 e,x f,9")
        #expect(twice.status == 65 && twice.errors.contains("without unique"), "\(twice.errors)")
        #expect(
            try Files.text(numbered.rejects).split(separator: "\r\n").dropFirst().map { $0.prefix(1) } == ["3", "4"])
        #expect(try await numbered.rows() == "a,3 b,4 c,2 f,9")
    }

    @Test(arguments: [
        // Another reject before the new key, after it, and a real duplicate.
        ("a,1 c,x d,2", "a,1 c,3 d,2"), ("a,1 d,2 e,x", "a,1 d,2"), ("a,1 d,2 e,1", "a,1 d,2"),
        // Rows that may be any record's.
        ("a,1 d,2 ,3", "a,1 b,2 c,3"), ("a,1 d,2 b,2,2", "a,1 b,2 c,3"),
    ])
    func onlyARejectWithoutAKeyStopsAMirror(_ rows: String, _ expected: String) async throws {
        for options in [[], ["--exact"]] {
            let numbered = try await Numbered()
            let result = try await numbered.load(rows, ["--mirror", "--remove-at-most", "2"] + options)
            #expect(result.status == 65, "\(result.errors)")
            #expect(try await numbered.rows() == expected, "\(options)")
        }
    }

    @Test func aMirrorFreesUniqueValues() async throws {
        let numbered = try await Numbered()
        let mirror = ["--mirror", "--remove-at-most", "2"]
        let result = try await numbered.load("a,1 d,2", mirror)
        #expect(result.status == 0 && result.output.contains("\"removed\": 2"), "\(result.output)\(result.errors)")
        #expect(try await numbered.rows() == "a,1 d,2")
    }

    @Test func aDryRunRejectsALongKeyAsTheNodeDoesAndSaysWhatItCannotCheck() async throws {
        let numbered = try await Numbered()
        let rows = [160, 161].map { String(repeating: "k", count: $0) + ",\($0)" }.joined(separator: " ")
        let dry = try await numbered.load(rows, ["--dry-run"])
        #expect(dry.status == 65 && dry.errors.contains("cannot check unique values"), "\(dry.errors)")
        let foreseen = try Files.text(numbered.rejects)
        try Files.write("", to: numbered.rejects)
        #expect(try await numbered.load(rows).status == 65)
        #expect(try Files.text(numbered.rejects) == foreseen)
    }
}
