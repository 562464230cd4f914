import Imports
import Inference
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import Demo
@testable import kho

private final class NoRows: RecordSource {
    func next() -> (line: Int, outcome: RecordMapping.Outcome)? { nil }
}

extension ProcessTests {
    /// Between the look and the removal somebody writes one of the records.
    @Test func aMirrorSparesWhatChangedMeanwhile() async throws {
        let world = try await World.ready()
        let code = "guong-\(SystemRandom.uint64())"
        try await world.apply(
            "dataset",
            [
                "code": .string(code), "owner": .string(DemoCatalogue.home.agency), "class": "open",
                "fields": [["name": "name", "kind": "string", "sensitivity": "public"]],
            ])
        let client = try world.client(DemoCatalogue.home.identity)
        let dataset = try await client.dataset(named: code)
        for key: UInt8 in 1...3 { try await client.put([0x30 + key], in: dataset.id, []) }
        var keys = KeyHashes()
        keys.insert([0x31])
        keys.sort()
        let plan = try await MirrorPlan(of: dataset, keeping: keys, by: client, timeout: .seconds(10))
        #expect(plan.surplus.map(\.key) == [[0x32], [0x33]])
        try await client.put([0x32], in: dataset.id, [])
        let summary = try await Importer(NoRows(), into: dataset, by: client).run(mirror: plan)
        #expect(summary.removed == 1 && summary.spared.map(\.key) == [[0x32]])
        #expect(try await client.count(dataset.id).value == 2)
    }
}
