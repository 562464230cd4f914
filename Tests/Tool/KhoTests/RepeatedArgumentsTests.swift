import Testing

@testable import kho

/// A remedy of an import or an export repeats what was typed.
@Suite struct RepeatedArgumentsTests {
    @Test func aRemedyKeepsFilterFieldsAndContext() {
        let rest = ["--fields", "gc", "--where", "ten = 'A'", "--context", "owner"]
        let export = RepeatedArguments(words: ["export", "rt", "-f", "w.csv", "--format=csv", "--bom"] + rest)
        #expect(export.ofAnyFormat == #"rt --fields gc --where 'ten = '\''A'\''' --context owner"#)
        let resumed = RepeatedArguments(words: ["import", "d", "--resume", "-f", "a b.csv", "--context", "owner"])
        #expect(resumed.without(flags: ["--resume"]) == "d -f 'a b.csv' --context owner")
    }

    @Test func aDashIsTheStandardOutput() throws {
        #expect(try ExportCommand.parse(["d", "-f", "-"]).file == nil)
        #expect(throws: (any Error).self) { try ExportCommand.parse(["d", "-f", "-", "--resume"]) }
    }
}
