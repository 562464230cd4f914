import Core
import Foundation
import Harness
import Testing

/// The examples of the manual run as their pages have them, and print what the pages show. README.md has the rules.
@Suite struct ExampleTests {
    private static let libraries: String = "docs/clients/libraries.md"

    private let manual: Manual

    init() throws { manual = try Manual.shared.get() }

    @Test(.enabled(if: Namespaces.arePossible, "no namespaces for this user"), .timeLimit(.minutes(30)))
    func everyExamplePrintsWhatItsPageShows() async throws {
        let root = manual.root.path
        let sessions = manual.sessions.keys.sorted()
        try await withThrowingTaskGroup(of: Void.self) { group in
            for (index, session) in sessions.enumerated() {
                // Three at a time: a session spends much of its time waiting for nodes.
                if index >= 3 { try await group.next() }
                group.addTask { try await Self.run(session, root: root) }
            }
            try await group.waitForAll()
        }
    }

    @Test func theComparisonIgnoresOnlyWhatVaries() throws {
        let module = manual.root.path + "/Tests/ManualTests/Runner/shown_output.py"
        let result = try ChildProcess.run("/usr/bin/env", ["python3", "-B", "-m", "doctest", module])
        #expect(result.status == 0, "\(result.output)\(result.errors)")
    }

    @Test func everyShownOutputIsComparedOrSkipped() {
        #expect(manual.isInSession("README.md"))
        for page in manual.pagesOutsideSessions where page.path.hasPrefix("docs/") {
            for block in page.blocks where block.language == "console" && !block.isSkipped {
                Issue.record("\(page.path):\(block.firstLine): add the page to a session, or mark the block `skip`")
            }
        }
    }

    /// Building a package takes minutes, so `kho-steps` contains the example.
    @Test func theSwiftExampleIsTheOneThatRuns() throws {
        let block = try #require(manual.page(Self.libraries)?.blocks.first { $0.language == "swift" })
        let source = try Files.text(manual.root.path + "/Tests/ConformanceTests/kho-steps/Example.swift")
        #expect(source == block.lines.dropFirst().joined(separator: "\n") + "\n")
    }

    /// The page shows the output of the Java example, and a hidden command compares that of the Swift example with it.
    @Test func aSessionRunsTheJavaAndSwiftExamples() throws {
        #expect(manual.isInSession(Self.libraries))
        let page = try #require(manual.page(Self.libraries))
        let compared = page.blocks.filter { $0.language == "console" && !$0.isSkipped }.flatMap(\.commands)
        #expect(compared.contains { $0.text.hasPrefix("java ") })
        let lines = try Files.text(manual.root.path + "/" + page.path).split(separator: "\n")
        #expect(lines.contains { $0.hasPrefix("<!-- test: run ") && $0.contains("kho-steps --example") })
    }

    private static func run(_ session: String, root: String) async throws {
        let scratch = try TemporaryFolder(prefix: "kho-examples")
        defer { scratch.remove() }
        let output = scratch.path + "/output"
        let process = try ChildProcess(
            root + "/Tests/ManualTests/run-pages", ["--programs", try BuiltPrograms.folder, session],
            output: output, errors: output)
        defer { process.destroy() }
        // The script limits the time of each command.
        while process.isRunning { try await Task.sleep(for: .milliseconds(50)) }
        let status = process.wait()
        let report = try Files.text(output).prefix(8_000)
        #expect(status == 0, "Tests/ManualTests/run-pages \(session)\n\(report)")
    }
}
