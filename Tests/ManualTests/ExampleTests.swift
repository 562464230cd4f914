import Core
import Foundation
import Harness
import Testing

/// The examples of the guides run as their pages have them, on the repository that the first page makes by `kho start`.
///
/// A block whose first line is a comment with a file's name is saved as that file. A `text` or `json` block directly
/// after an `sh` block is its output, apart from white space. In such a block, one `…` stands for any text.
@Suite struct ExampleTests {
    /// The pages, in the order in which they run.
    static let pages: [String] = [
        "concepts/catalogue", "concepts/rights", "data/import", "data/export", "sharing/disclosures", "data/changes",
        "data/indexes", "data/filters", "clients/bus", "clients/http-gateway", "clients/http", "clients/libraries",
        "sharing/stewardship", "sharing/reports", "sharing/persons", "sharing/open-data", "data/copy",
        "sharing/steward-pages",
    ].map { "docs/\($0).md" }

    /// Gives the reader the programs, the source and an empty home.
    private static let preparation: String = """
        checkout=$PWD
        export LC_ALL=C.UTF-8 PATH="$programs:$PATH" HOME=/tmp/kho-by-hand
        kho-copy() { PYTHONPATH="$checkout/Sources/Clients/Python" python3 -B -m kho_copy "$@"; }
        cd

        """

    private let manual: Manual

    init() throws { manual = try Manual.shared.get() }

    @Test(.enabled(if: Namespaces.arePossible, "no namespaces for this user"), .timeLimit(.minutes(5)))
    func everyExamplePrintsWhatItsPageShows() throws {
        let scratch = try TemporaryFolder(prefix: "kho-examples")
        defer { scratch.remove() }
        let pages = try Self.pages.map { try #require(manual.page($0)) }
        try run(pages, in: scratch.path)

        func printed(by name: String) throws -> [UInt8] { try Self.visible(Files.text(scratch.path + "/" + name)) }
        var compared: Int = 0
        for page in pages {
            for (commands, shown) in zip(page.blocks, page.blocks.dropFirst()) where Self.isOutput(shown, of: commands)
            {
                let output = try Files.text(scratch.path + "/" + Self.outputName(of: commands, on: page))
                #expect(Self.matches(output, shown), "\(page.path):\(shown.firstLine): the commands print\n\(output)")
                compared += 1
            }
        }
        #expect(compared >= 16, "text between an example and its output keeps them from being compared")
        let clients = try #require(manual.page("docs/clients/libraries.md"))
        let expected = try Self.visible(#require(clients.blocks.first { $0.language == "text" }).lines.joined())
        let java = try #require(clients.blocks.first { $0.lines.contains { $0.hasPrefix("java ") } })
        #expect(try printed(by: Self.outputName(of: java, on: clients)) == expected)
        #expect(try printed(by: "swift.out") == expected)
    }

    /// Building a package takes minutes, so `kho-steps` contains the example.
    @Test func theSwiftExampleIsTheOneThatRuns() throws {
        let block = try #require(manual.page("docs/clients/libraries.md")?.blocks.first { $0.language == "swift" })
        let source = try Files.text(manual.root.path + "/Tests/ConformanceTests/kho-steps/Example.swift")
        #expect(source == block.lines.dropFirst().joined(separator: "\n") + "\n")
    }

    /// Runs all commands in one shell. The output of each block goes to a file in `scratch`.
    private func run(_ pages: [MarkdownPage], in scratch: String) throws {
        var scripts = [scratch + "/preparation"]
        try Files.write(Self.preparation, to: scripts[0])
        var promises = ""
        for page in pages {
            let script = scratch + "/" + page.path.replacing("/", with: "-")
            scripts.append(script)
            try Files.write(Self.script(of: page, scratch: scratch), to: script)
            for command in page.commands {
                guard let number = command.promisedError else { continue }
                promises += "\(script) \(command.lines.lowerBound) \(command.lines.upperBound) \(number)\n"
            }
        }
        scripts.append(scratch + "/swift")
        try Files.write("kho-steps --example > \(scratch)/swift.out\n", to: scratch + "/swift")
        try Files.write(promises, to: scratch + "/promises")
        try Files.write("", to: scratch + "/kept")

        let session = manual.root.path + "/Tests/ManualTests/session"
        let words = [session, manual.root.path, try BuiltPrograms.folder, scratch] + scripts
        let result = try ChildProcess.run(Namespaces.script, words, timeoutMilliseconds: 240_000)
        try #require(result.status == 0, "\(result.output.suffix(4_000))\n\(result.errors.suffix(2_000))")
    }

    private static func isOutput(_ block: MarkdownPage.Block, of commands: MarkdownPage.Block) -> Bool {
        // Two fences and an empty line are between their contents.
        let isAdjacent: Bool = block.firstLine == commands.firstLine + commands.lines.count + 3
        return isAdjacent && commands.language == "sh" && ["text", "json"].contains(block.language)
    }

    private static func matches(_ output: String, _ shown: MarkdownPage.Block) -> Bool {
        let printed: [UInt8] = visible(output)
        let parts: [[UInt8]] = shown.lines.joined().components(separatedBy: "…").map(visible)
        guard parts.count == 2 else { return [printed] == parts }
        return printed.starts(with: parts[0]) && printed.suffix(parts[1].count).elementsEqual(parts[1])
    }

    /// The page's commands and files on their own lines; the lines of the fences redirect them.
    private static func script(of page: MarkdownPage, scratch: String) -> String {
        var lines: [String] = []
        for block in page.blocks {
            let fences: (open: String, close: String)
            if block.language == "sh" {
                fences = ("{", "} > \(scratch)/\(outputName(of: block, on: page))")
            } else if let file = block.lines.first?.wholeMatch(of: /(?:#|\/\/) ([\w-]+\.\w+)/) {
                fences = ("cat > \(file.1) <<'END'", "END")
            } else {
                continue
            }
            lines += Array(repeating: "", count: block.firstLine - 2 - lines.count)
            lines += [fences.open] + block.lines + [fences.close]
        }
        return lines.joined(separator: "\n") + "\n"
    }

    private static func outputName(of block: MarkdownPage.Block, on page: MarkdownPage) -> String {
        "\(page.path.replacing("/", with: "-"))-\(block.firstLine).out"
    }

    private static func visible(_ text: String) -> [UInt8] { text.utf8.filter { $0 > UInt8(ascii: " ") } }
}
