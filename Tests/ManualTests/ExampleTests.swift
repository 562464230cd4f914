import Core
import Foundation
import Harness
import Testing

/// The examples of the manual run as their pages have them, on the cluster of Cluster/README.md.
///
/// A block whose first line is a comment with a file's name is saved as that file. A `text` or `json` block is the
/// output of the `sh` block before it, apart from white space.
@Suite struct ExampleTests {
    /// The pages, in the order in which they run.
    static let pages = [
        "docs/concepts/catalogue.md", "docs/sharing/disclosures.md", "docs/clients/libraries.md", "docs/data/changes.md", "docs/data/indexes.md",
        "docs/sharing/stewardship.md",
    ]

    /// The blocks of other pages that start `kho-http` and make a token for it, each by a text that it contains.
    private static let serviceBlocks = ["-keyout bus.key", "cat > bus.yaml", "> cong-bo.jwt", "cat > http.toml"]

    private let manual: Manual

    init() throws { manual = try Manual.shared.get() }

    @Test(.enabled(if: Namespaces.arePossible, "no namespaces for this user"), .timeLimit(.minutes(5)))
    func everyExamplePrintsWhatItsPageShows() throws {
        let scratch = try TemporaryFolder(prefix: "kho-examples")
        defer { scratch.remove() }
        let pages = try Self.pages.map { try #require(manual.page($0)) }
        try run(pages, in: scratch.path)

        func printed(by name: String) throws -> [UInt8] { try Self.visible(Files.text(scratch.path + "/" + name)) }
        for page in pages {
            for (commands, shown) in zip(page.blocks, page.blocks.dropFirst())
            where ["text", "json"].contains(shown.language) {
                let output = try Files.text(scratch.path + "/" + Self.outputName(of: commands, on: page))
                #expect(
                    Self.visible(output) == Self.visible(shown.lines.joined()),
                    "\(page.path):\(shown.firstLine): the commands print\n\(output)")
            }
        }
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
        var scripts = [scratch + "/cluster"]
        try Files.write(try preparation(), to: scripts[0])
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

    /// What the pages presuppose: the cluster up to its first records, and `kho-http`.
    private func preparation() throws -> String {
        let cluster = try #require(manual.page("docs/operating/form-a-cluster.md")).blocks.filter { $0.language == "sh" }
        let last = try #require(cluster.firstIndex { $0.lines.contains { $0.hasPrefix("kho import") } })
        let blocks = manual.pages.flatMap(\.blocks).filter { $0.language == "sh" }
        var service: [MarkdownPage.Block] = []
        for text in Self.serviceBlocks {
            let block = try #require(blocks.first { $0.lines.contains { $0.contains(text) } }, "no block has \(text)")
            if block.lines != service.last?.lines { service.append(block) }
        }
        let lines = (cluster[...last] + service).flatMap(\.lines).filter { !$0.hasPrefix("Cluster/build") }
        return (["checkout=$PWD", "export LC_ALL=C.UTF-8"] + lines).joined(separator: "\n") + "\n"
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
