import Core
import Harness
import Testing

@testable import Demo
@testable import Localization
@testable import kho

/// In Vietnamese, what a cluster says about a file, key, column or value leaves that as it was given.
extension ProcessTests {
    @Test func usersTextComesOutAsItWasGivenInVietnamese() async throws {
        let world = try await World.ready(), owner = DemoCatalogue.home
        let code = "chu-\(SystemRandom.uint64())"
        let dataset: Document = [
            "code": .string(code), "owner": .string(owner.agency), "class": "sharedOnRequest",
            "fields": [["name": "area", "kind": "int64", "sensitivity": "public"]],
        ]
        try await world.apply("dataset", dataset)
        _ = try await world.succeed(["count", code], as: owner.identity)

        /// Both streams of each command, in which the text is a file's name, a key, a column, a value and a code.
        func said(of text: String) async throws -> [String] {
            let file = "\(world.folder)/\(text)"
            try Files.write("key,area\n1,\(text)\n2,\(text)\n", to: file + ".csv")
            try Files.write("key,area,\(text)\n1,2,3\n", to: file + ".column.csv")
            try Files.write("kind: agency\ncode: a\nname: A\n\"\(text)\": 1\n", to: file + ".yaml")
            try Files.write("kind: agency\ncode: \"\(text) ?\"\nname: A\n", to: file + ".code.yaml")
            let records = [
                ["import", code, "-f", file + ".csv", "--rejects", file + ".rejects"],
                ["import", code, "-f", file + ".column.csv"], ["get", code, text], ["get", text, "1"],
                ["update", code, text, "area=1", "--if", "present"], ["put", code, "1", text + "=1"],
            ]
            let catalogue = [
                ["apply", "-f", file + ".yaml"], ["apply", "-f", file + ".code.yaml"], ["agency", "show", text],
                ["node", "drain", text + " ?"],
                ["access", "explain", "--as", owner.path, "--dataset", code, "--key", text],
            ]
            var all: [String] = []
            for (words, identity) in records.map({ ($0, owner.identity) }) + catalogue.map({ ($0, "admin") }) {
                let result = try await world.begin(words, as: identity, name: "text", language: "vi").end(seconds: 30)
                #expect(result.errors.contains(text) || result.output.contains(text), "\(words): \(result.errors)")
                // Without an import's rate, and the remedy that has half of a key.
                let lines = (result.errors + (words[0] == "import" ? "" : result.output)).split(separator: "\n")
                all.append(lines.filter { !$0.contains("%") && !$0.contains("--prefix") }.joined(separator: "\n"))
            }
            return all
        }

        let seed: UInt64 = 1
        var random = SeededRandom(seed: seed)
        // `standard input` is Kho's own name for a file, and is translated wherever a file is named.
        let sentences = Vietnamese.entries.map(\.id).filter { id in
            (12..<40).contains(id.utf8.count) && id.allSatisfy { $0.isLowercase || $0 == " " } && id != "standard input"
        }
        let first = try #require(sentences.randomElement(using: &random))
        let second = try #require(sentences.randomElement(using: &random))
        let neutral = "qqqq qqqq", expected = try await said(of: neutral)
        for text in [first, first + "; " + second] {
            for (found, expected) in zip(try await said(of: text), expected) {
                #expect(found == expected.replacing(neutral, with: text), "seed \(seed)")
            }
        }
    }
}
