import Core
import Harness
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import Demo
@testable import kho

extension ProcessTests {
    private static let partner = DemoCatalogue.tax

    /// A dataset with the fields `name` and `secret`, of which the partner may read only the first one, and write both.
    ///
    /// - Parameter actions: how the partner may read.
    private func datasetWithSecret(_ world: World, _ actions: [String], isRequired: Bool) async throws -> String {
        let code = "rieng-\(SystemRandom.uint64())", partner = Self.partner
        let fields: [Document] = ["name", "secret"].map { name in
            ["name": .string(name), "kind": "string", "sensitivity": "personal", "required": .bool(isRequired)]
        }
        try await world.apply(
            "dataset",
            [
                "code": .string(code), "owner": .string(DemoCatalogue.home.agency), "class": "sharedOnRequest",
                "fields": .array(fields),
            ])
        for (actions, shown) in [(actions, ["name"]), (["write"], ["name", "secret"])] as [([String], [String])] {
            try await world.apply(
                "agreement",
                [
                    "code": .string("\(code)-\(actions[0])"), "dataset": .string(code),
                    "consumer": .string(partner.path),
                    "actions": .array(actions.map { .string($0) }), "fields": .array(shown.map { .string($0) }),
                    "purpose": "test",
                ])
        }
        return code
    }

    /// Who may write a field and not read it takes an export of his own in again, and the field stays.
    @Test(arguments: [["get", "scan"], ["scan"]])
    func anOwnExportErasesNothingThatItsReaderMayOnlyWrite(_ actions: [String]) async throws {
        let world = try await World.ready(), partner = Self.partner
        let code = try await datasetWithSecret(world, actions, isRequired: true)
        _ = try await world.succeed(["put", code, "1", "name=a", "secret=kept"], as: DemoCatalogue.home.identity)
        let file = "\(world.folder)/\(code).csv"
        _ = try await world.succeed(["export", code, "-f", file], as: partner.identity)
        let text = try Files.text(file)
        #expect(text.hasPrefix("key,name\r\n1,a"), "\(text)")

        // A record that is new has no such value yet, and the rule that there must be one holds.
        try Files.write("key,name\r\n1,b\r\n2,c\r\n", to: file)
        let result = try await world.run(["import", code, "-f", file, "-o", "json"], as: partner.identity)
        #expect(result.status == 65 && result.output.contains("\"written\": 1,"), "\(result.output)\(result.errors)")
        let record = try await world.succeed(["get", code, "1", "-o", "json"], as: DemoCatalogue.home.identity)
        #expect(record.contains("\"kept\"") && record.contains("\"b\""), "\(record)")
    }

    /// The command line tells the format and the cleared fields as an upload does.
    @Test func aWholeImportSaysOnlyWhatItClears() async throws {
        let world = try await World.ready(), partner = Self.partner
        let code = try await datasetWithSecret(world, ["get", "scan"], isRequired: false)
        _ = try await world.succeed(["put", code, "1", "name=a", "secret=kept"], as: DemoCatalogue.home.identity)
        let file = "\(world.folder)/\(code).txt"
        try Files.write("{\"key\":\"1\",\"name\":\"b\"}\n", to: file)
        for option in ["--exact", "--whole"] {
            let result = try await world.run(["import", code, "-f", file, option], as: partner.identity)
            #expect(result.status == 0 && !result.errors.contains("not in the file"), "\(result.errors)")
        }
        let record = try await world.succeed(["get", code, "1", "-o", "json"], as: DemoCatalogue.home.identity)
        #expect(record.contains("\"kept\"") && record.contains("\"b\""), "\(record)")
        let owners = try await world.run(["import", code, "-f", file, "--whole"], as: DemoCatalogue.home.identity)
        #expect(owners.errors.contains("1 field is not in the file and will be cleared"), "\(owners.errors)")
        let piped = try await world.run(["import", code, "-f", "-", "--exact"], as: partner.identity)
        #expect(piped.status == 65 && piped.errors.contains("--format csv or --format jsonl"), "\(piped.errors)")
    }

    /// An exact import has no first pass, so its rows are judged one by one.
    @Test func aWriterThatCannotReadClearsNoFieldUnasked() async throws {
        let world = try await World.ready(), partner = Self.partner
        let code = try await datasetWithSecret(world, ["count"], isRequired: false)
        _ = try await world.succeed(["put", code, "1", "name=a", "secret=kept"], as: DemoCatalogue.home.identity)
        let file = "\(world.folder)/\(code).jsonl"
        try Files.write("{\"key\":\"1\",\"name\":\"b\"}\n", to: file)
        let result = try await world.run(["import", code, "-f", file, "--exact"], as: partner.identity)
        #expect(result.status == 65 && result.errors.contains("must name every field"), "\(result.errors)")
        let get = ["get", code, "1", "-o", "json"]
        #expect(try await world.succeed(get, as: DemoCatalogue.home.identity).contains("\"kept\""))
        _ = try await world.succeed(["import", code, "-f", file, "--whole"], as: partner.identity)
        #expect(try await !world.succeed(get, as: DemoCatalogue.home.identity).contains("\"kept\""))
    }

    /// Whichever comes first: what the owner writes at the same time stays.
    @Test func anImportErasesNothingThatIsWrittenMeanwhile() async throws {
        let world = try await World.ready(), partner = Self.partner
        let code = try await datasetWithSecret(world, ["scan"], isRequired: false)
        let keys = 0..<400
        let file = "\(world.folder)/\(code).csv"
        try Files.write("key,name\r\n" + keys.map { "\($0),partner\r\n" }.joined(), to: file)
        let owner = try world.client(DemoCatalogue.home.identity)
        let dataset = try await owner.dataset(named: code)
        let secret = try dataset.field(named: "secret").id
        let written = Task {
            for key in keys {
                try await owner.put(Array("\(key)".utf8), in: dataset.id, [.init(secret, .string("kept"))])
            }
        }
        _ = try await world.succeed(["import", code, "-f", file, "--batch", "10"], as: partner.identity)
        try await written.value
        let kept = try await owner.count(dataset.id, Selection(filter: "secret = 'kept'")).value
        #expect(kept == UInt64(keys.count))
    }
}
