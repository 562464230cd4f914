import Core
import Foundation
import Harness
import Testing

/// A document's command is run by a test, or `LongCommand` says what is run in its place and why.
@Suite struct DocumentedCommandTests {
    private let manual: Manual

    init() throws { manual = try Manual.shared.get() }

    /// The commands of `sh` blocks that are neither in a session nor skipped, each once with its first place.
    private var commands: [(place: String, text: String)] {
        var seen: Set<[UInt8]> = []
        var all: [(place: String, text: String)] = []
        for page in manual.pagesOutsideSessions {
            for block in page.blocks where block.language == "sh" && !block.isSkipped {
                for command in block.commands where seen.insert(Array(command.bare.utf8)).inserted {
                    all.append(("\(page.path):\(command.lines.lowerBound)", command.bare))
                }
            }
        }
        return all
    }

    @Test func everyLongCommandStandsInAPageAndKeepsItsFlags() {
        let known = Set(commands.map(\.text))
        #expect(Set(LongCommand.all.map(\.command)).count == LongCommand.all.count, "a command has two rows")
        for row in LongCommand.all {
            #expect(known.contains(row.command), "no page outside the sessions has this command unskipped")
            guard let short = row.short else { continue }
            let words = Set(short.split { $0 == " " || $0 == "\n" })
            for word in row.command.split(whereSeparator: { $0 == " " || $0 == "\n" }) where word.hasPrefix("--") {
                #expect(words.contains(word), "\(short)")
            }
        }
    }

    @Test(.enabled(if: Namespaces.arePossible, "no namespaces for this user"), .timeLimit(.minutes(20)))
    func everyCommandWorks() async throws {
        let rows = Dictionary(LongCommand.all.map { ($0.command, $0) }) { first, _ in first }
        let runs = commands.compactMap { command -> (place: String, text: String)? in
            guard let row = rows[command.text] else { return command }
            return row.short.map { (command.place, $0) }
        }
        let root = manual.root.path, programs = try BuiltPrograms.folder
        try await withThrowingTaskGroup(of: Void.self) { group in
            for (place, run) in runs.enumerated() {
                // Two at a time: each has its own checkout and ports, and waits for half of its time.
                if place >= 2 { try await group.next() }
                group.addTask { try await Self.run(run.text, at: run.place, root: root, programs: programs) }
            }
            try await group.waitForAll()
        }
    }

    private static func run(_ text: String, at place: String, root: String, programs: String) async throws {
        let scratch = try TemporaryFolder(prefix: "kho-command")
        defer { scratch.remove() }
        let began = MonotonicTime.now()
        let output = scratch.path + "/output"
        let apart = [root + "/Tests/ManualTests/apart", root, programs, scratch.path, text]
        let process = try ChildProcess(Namespaces.script, apart, output: output, errors: output)
        defer { process.destroy() }
        // Other tests use this thread meanwhile.
        while process.isRunning, MonotonicTime.now() < began.adding(milliseconds: 240_000) {
            try await Task.sleep(for: .milliseconds(20))
        }
        let seconds = MonotonicTime.now().milliseconds(since: began) / 1_000
        guard !process.isRunning else {
            Issue.record("\(place): \(text)\nstill runs after \(Int(seconds)) s")
            return
        }
        let status = process.wait()
        print("\(Int(seconds)) s \(place): \(text)")
        let said = try Files.text(output).suffix(2_000)
        #expect(status == 0, "\(place): \(text)\n\(said)")
    }
}
