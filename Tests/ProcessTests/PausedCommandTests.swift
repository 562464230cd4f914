import Core
import Harness
import Testing

@testable import Demo

extension ProcessTests {
    @Test func commandsNameThePauseOfOneAgreementAmongSeveral() async throws {
        let world = try await World.ready()
        let code: String = "paused-\(SystemRandom.uint64())"
        let fields: [Document] = ["a", "b"].map { ["name": .string($0), "kind": "int64", "sensitivity": "internal"] }
        try await world.apply(
            "dataset",
            [
                "code": .string(code), "owner": .string(DemoCatalogue.home.agency), "class": "sharedOnRequest",
                "fields": .array(fields),
            ])
        func agree(_ suffix: String, _ actions: Document, _ fields: Document) async throws {
            try await world.apply(
                "agreement",
                [
                    "code": .string(code + suffix), "dataset": .string(code),
                    "consumer": .string(DemoCatalogue.tax.path),
                    "actions": actions, "fields": fields, "purpose": "p",
                ])
        }
        func expectPause(_ words: String...) async throws {
            let result = try await world.run([words[0], code] + words.dropFirst(), as: DemoCatalogue.tax.identity)
            #expect(result.errors.contains("KHO-2005"), "\(words): \(result.errors)")
        }
        let file: String = "\(world.folder)/\(code).csv"
        try Files.write("key,b\nk,5\n", to: file)
        _ = try await world.succeed(["put", code, "k", "a=1", "b=2"], as: DemoCatalogue.home.identity)
        try await agree("", ["get", "scan", "write"], "*")
        _ = try await world.succeed(["agreement", "pause", code, "--urgent", "--until", "2099-01-01", "--reason", "r"])

        try await agree("-rest", ["get", "scan"], ["a"])
        try await expectPause("get", "k", "--fields", "b")
        try await expectPause("scan", "--where", "b = 2")
        try await expectPause("update", "k", "b=3")
        try await expectPause("delete", "--all", "--yes")
        try await expectPause("import", "-f", file)
        // Without a right to read, an import would write whole records, and clear `a`.
        try await agree("-rest", ["write"], ["a", "b"])
        try await expectPause("import", "-f", file)
        try await wait(for: "a line of each refusal", seconds: 30) {
            let lines = try await world.run(["requests", "-o", "csv"]).output.split(whereSeparator: \.isNewline)
            return lines.count { $0.contains(code) && $0.contains("KHO-2005") } >= 6
        }
    }

    @Test func aNodeListsEachCommandThatNamesAHiddenField() async throws {
        let world = try await World.ready()
        let (code, hidden) = ("hidden-\(SystemRandom.uint64())", "h\(SystemRandom.uint64())")
        let fields: [Document] = ["a", hidden].map { ["name": .string($0), "kind": "bool", "sensitivity": "internal"] }
        let owner: Document = .string(DemoCatalogue.home.agency)
        try await world.apply(
            "dataset", ["code": .string(code), "owner": owner, "class": "sharedOnRequest", "fields": .array(fields)])
        func terms(_ actions: Document) -> Document {
            [
                "code": .string(code), "dataset": .string(code), "consumer": .string(DemoCatalogue.tax.path),
                "actions": actions, "fields": ["a"], "purpose": "p",
            ]
        }
        try await world.apply("agreement", terms(["get", "scan", "count", "write"]))
        let file: String = "\(world.folder)/\(code).csv"
        try Files.write("key,\(hidden)\nk,true\n", to: file)
        let commands: [[String]] = [
            ["get", "k", "--fields", hidden], ["update", "k", "\(hidden)=true"], ["scan", "--order", hidden],
            ["scan", "--where", "\(hidden) = true"], ["count", "--by", hidden], ["export", "--fields", hidden],
            ["import", "-f", file],
        ]
        for words in commands {
            let result = try await world.run([words[0], code] + words.dropFirst(), as: DemoCatalogue.tax.identity)
            #expect(result.status != 0, "\(words)")
        }
        let lines = try await world.run(["requests", "-o", "csv"]).output
        #expect(lines.ranges(of: "may not see the field \(hidden)").count == commands.count, "\(lines.suffix(2_000))")

        try await world.apply("agreement", terms(["get"]))
        try Files.write("key,a\nnew,true\n", to: file)
        let refused = try await world.run(["import", code, "-f", file], as: DemoCatalogue.tax.identity)
        #expect(refused.errors.contains("KHO-2003") && !refused.errors.contains("--resume"), "\(refused.errors)")
    }
}
