import Console
import Core
import DemoData
import JSON
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import Demo
@testable import kho

extension ProcessTests {
    /// `kho access explain --action`: of a dataset, and of a record that one of two agreements covers.
    @Test func theRightToOneActionIsExplained() async throws {
        let world = try await World.ready()
        try await Units.imported(world)
        let client = try world.client(DemoCatalogue.publisher.identity)
        let dataset = try await client.dataset(named: DemoCatalogue.households)
        let district = world.catalogue.district.code
        let households = Array(BusinessHouseholds(count: 500))
        func key(_ isInside: Bool) async throws -> String {
            let household = try #require(households.first { ($0.district == district) == isInside })
            let operation = DemoFailover.operation(household, dataset)
            try await client.put(operation.key, in: dataset.id, operation.fields)
            return String(decoding: operation.key, as: UTF8.self)
        }
        func access(_ action: String, _ key: String? = nil) async throws -> [String: String] {
            let arguments = ["--as", DemoCatalogue.tax.path, "--dataset", DemoCatalogue.households, "--action", action]
            let output = try await world.succeed(
                ["access", "explain", "-o", "json"] + arguments + (key.map { ["--key", $0] } ?? []))
            let document = try JSONReader.document(Array(output.utf8), file: "explain")
            var found: [String: String] = [:]
            for field in document["fields"]?.array ?? [] {
                found[field["field"]?.string ?? ""] = field["access"]?.string
            }
            return found
        }
        func expect(_ found: [String: String], _ owner: String, at line: SourceLocation = #_sourceLocation) {
            #expect(
                found["name"] == "allowed" && found["owner"] == owner && found["telephone"] == "denied", "\(found)",
                sourceLocation: line)
        }
        expect(try await access("get"), "allowed in some records")
        expect(try await access("get", key(true)), "allowed")
        expect(try await access("scan", key(false)), "denied")
        #expect(try await access("export") == access("scan"))
        #expect(try await Set(access("write").values) == ["denied"])
        let command = ["access", "explain", "--as", DemoCatalogue.tax.path, "--dataset", DemoCatalogue.households]
        #expect(try await world.run(command + ["--action", "write"]).output.contains(": no right to write\n"))
        #expect(try await world.run(command + ["--action", "read"]).status == 64)
    }
}
