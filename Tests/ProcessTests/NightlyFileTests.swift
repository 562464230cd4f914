import Core
import Harness
import JSON
import TestSeed
import Testing

@testable import Demo

/// A dataset with an index and a consumer's copy, and what it would hold if every row of every file were written.
@Processes private final class NightlyRegister {
    /// Names by key. A record is in district `a`, which the consumer sees, if its name is even.
    typealias Names = [String: Int]

    let dataset: FollowedDataset
    private var copy: Names = [:]

    init(_ world: World) async throws {
        dataset = try await FollowedDataset(world)
        try await world.apply("dataset", ["code": .string(dataset.code), "indexes": [["fields": ["district"]]]])
    }

    static func district(_ name: Int) -> String { name % 2 == 0 ? "a" : "b" }

    func beginImport(_ names: Names) throws -> RunningCommand {
        let file = "\(dataset.world.folder)/\(dataset.code).csv"
        let rows = names.sorted { $0.key < $1.key }.map { "\($0.key),\($0.value),\(Self.district($0.value))\n" }
        try Files.write("key,name,district\n" + rows.joined(), to: file)
        let words = ["import", dataset.code, "-f", file, "--exact", "--batch", "5", "--concurrency", "2", "-o", "json"]
        return try dataset.world.begin(words, as: DemoCatalogue.home.identity, name: "nightly")
    }

    private func lines(_ text: String) throws -> [Document] {
        try text.split(separator: "\n").map { try JSONReader.document(Array($0.utf8), file: "output") }
    }

    func stored(_ options: String...) async throws -> Names {
        let words = ["export", dataset.code, "--format", "jsonl"] + options
        var names: Names = [:]
        for row in try lines(await dataset.world.succeed(words, as: DemoCatalogue.home.identity)) {
            names[row["key"]?.string ?? ""] = row["name"]?.string.flatMap { Int($0) }
        }
        return names
    }

    func followed() async throws -> Names {
        for row in try lines(await dataset.world.succeed(dataset.watch, as: FollowedDataset.reader)) {
            if let key = row["key"]?.string { copy[key] = row["fields"]?["name"]?.string.flatMap { Int($0) } }
        }
        return copy
    }
}

extension ProcessTests {
    @Test func nightlyFilesSkipOnlyWhatIsThereBesideWritersAndFailovers() async throws {
        let world = try await World.ready()
        let register = try await NightlyRegister(world)
        var dice = SeededRandom(seed: TestSeed.value)
        var file = Dictionary(uniqueKeysWithValues: (0..<600).map { ("k\($0)", $0) })
        var last = 1_000
        func change() -> (key: String, name: Int) {
            last += Int.random(in: 1...2, using: &dice)
            return ("k\(Int.random(in: 0..<600, using: &dice))", last)
        }
        for night in 0..<4 {
            for (key, name) in (0..<20).map({ _ in change() }) { file[key] = name }
            let victim = night == 1 ? try await world.leader() : night == 2 ? world.cluster.queryNodes[0].name : nil
            let start = await world.appliedIndex()
            let running = try register.beginImport(file)
            // Each of these may come before or after its row. The next night's file takes it back.
            var others: NightlyRegister.Names = [:]
            for number in 0..<(night < 3 ? 30 : 0) {
                let (key, name) = change()
                try await register.dataset.put(key, "\(name)", district: NightlyRegister.district(name))
                others[key] = name
                guard number == 20, let victim else { continue }
                try await wait(for: "the first batches", seconds: 30) {
                    await world.appliedIndex() > start + 24 || !running.isRunning
                }
                world.cluster.kill(victim)
                try await world.heal()
            }
            let result = try await running.end(seconds: 90)
            try #require(result.status == 0, "\(result.errors)")
            let summary = try JSONReader.document(Array(result.output.utf8), file: "summary")
            #expect((night == 0 ? 0...0 : 450...599).contains(summary["unchanged"]?.int ?? -1), "\(result.output)")

            let stored = try await register.stored()
            #expect(stored.count == file.count)
            #expect(stored.filter { $1 != file[$0] && $1 != others[$0] }.isEmpty)
            let visible = stored.filter { $0.value % 2 == 0 }
            #expect(try await register.stored("--where", "district = 'a'") == visible)
            #expect(try await register.followed() == visible)
        }
        #expect(try await world.equalRecords(of: register.dataset.code) == file.count)
    }
}
