import Core
import JSON
import Testing

@testable import Console

@Suite struct YAMLReaderTests {
    func read(_ text: String) throws -> [YAMLReader.Part] { try YAMLReader.documents(Array(text.utf8), file: "f.yaml") }

    @Test func scalarsMeanWhatPeopleMean() throws {
        let text = """
            a: [1, -2, 1.5, 1e3, true, ~, null, 007, 219, "219", yes, no, on, 2024-01-31, 12:30, 0x1F, v1.2, -, 1.2.3, "true"]
            """
        #expect(
            try read(text).first?.document["a"] == [
                1, -2, .double(1.5), .double(1_000), true, .null, .null, "007", 219, "219", "yes", "no", "on",
                "2024-01-31", "12:30", "0x1F", "v1.2", "-",
                "1.2.3", "true",
            ])
    }

    /// A tag says what a scalar is, however it is written (YAML 1.2, 10.3).
    @Test func tagsSayWhatAScalarIs() throws {
        let text =
            "a: [!!str 123, !!str true, !!str null, !!str , !!int \"5\", !!float '1.5', !!bool \"true\", !!null '', !!str \"x\"]"
        #expect(try read(text).first?.document["a"] == ["123", "true", "null", "", 5, .double(1.5), true, .null, "x"])
    }

    @Test(arguments: ["where:", "where: # none", "where: ~", "x: {where}", "x: {where: , y: 1}", "x: [where: ]"])
    func aKeyWithoutAValueIsRefused(line: String) {
        let error = #expect(throws: InputError.self) { try read("a: 1\n\(line)\nb: 2\n") }
        #expect(error?.line == 2)
        #expect("\(String(describing: error))".contains("where has no value"))
    }

    @Test func onlyTheWordClearsAKey() throws {
        #expect(try read("a: null\nb: ''\n---\n").map(\.document) == [["a": .null, "b": ""], .null])
    }

    @Test func severalDocumentsAndListsHaveTheirLines() throws {
        let parts = try read("a: 1\n---\n- b: 2\n- c: 3\n")
        #expect(parts.map(\.document) == [["a": 1], ["b": 2], ["c": 3]])
        #expect(parts.map(\.line) == [1, 3, 4])
    }

    @Test func mistakesHaveTheirLine() {
        for (text, line) in [
            ("a: 1\nb: [1\n", 3), ("a: 1\na: 2\n", 1), ("a: 1\n  b: 2\n", 2), ("a: *x\n", 1),
            ("a:\n- 99999999999999999999\n", 2), ("? [a]\n: b\n", 1),
        ] {
            do {
                let parts = try read(text)
                Issue.record("\(text) was taken: \(parts)")
            } catch let error as InputError {
                #expect(error.line == line, "\(text): \(error)")
            } catch {
                Issue.record("\(error)")
            }
        }
    }

    @Test func aliasesCannotExplode() {
        var text = "a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n"
        for i in 1...12 {
            text += "a\(i): &a\(i) [\(Array(repeating: "*a\(i - 1)", count: 10).joined(separator: ", "))]\n"
        }
        #expect(throws: InputError.self) { try read(text) }
    }
}
