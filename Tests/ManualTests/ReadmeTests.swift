import Core
import Foundation
import Harness
import Testing

/// The README's first commands print what it shows, apart from white space and times. There, `…` stands for any text.
@Suite struct ReadmeTests {
    @Test(.enabled(if: Namespaces.arePossible, "no namespaces for this user"), .timeLimit(.minutes(2)))
    func theFirstFilteredReadIsAsShown() throws {
        let manual: Manual = try Manual.shared.get(), scratch = try TemporaryFolder(prefix: "kho-readme")
        defer { scratch.remove() }
        let block = try #require(manual.page("README.md")?.blocks.first { $0.lines.contains("$ kho get shops 1") })
        var script: String = #"export LC_ALL=C.UTF-8 PATH="$programs:$PATH" HOME=/tmp/kho-by-hand; cd"# + "\n"
        var shown: [String] = []
        for line in block.lines {
            if line.hasPrefix("$ ") {
                script += "{ \(line.dropFirst(2))\n} > \(scratch.path)/\(shown.count) 2>&1\n"
                shown.append("")
            } else {
                shown[shown.count - 1] += line + "\n"
            }
        }
        for (name, text) in [("script", script), ("promises", ""), ("kept", "")] {
            try Files.write(text, to: "\(scratch.path)/\(name)")
        }
        let (root, programs): (String, String) = (manual.root.path, try BuiltPrograms.folder)
        let words: [String] = [
            root + "/Tests/ManualTests/session", root, programs, scratch.path, scratch.path + "/script",
        ]
        let result = try ChildProcess.run(Namespaces.script, words, timeoutMilliseconds: 100_000)
        try #require(result.status == 0, "\(result.output)\(result.errors)")
        for (number, text) in shown.enumerated() {
            let printed: String = try Files.text("\(scratch.path)/\(number)")
            let parts: [String] = Self.compared(text).components(separatedBy: "…")
            let pattern = try Regex(parts.map(NSRegularExpression.escapedPattern(for:)).joined(separator: ".*"))
            #expect(Self.compared(printed).wholeMatch(of: pattern) != nil, "\(printed)")
        }
    }

    private static func compared(_ text: String) -> String { text.replacing(/\d{4}-\d\d-\d\dT\S+|\s/, with: "") }
}
