import Core
import Foundation
import Harness
import Testing

/// Every example in the help of `kho` runs as it is printed. The scripts in HelpSessions give the order, the files and
/// nodes that the examples expect, and their exit statuses.
@Suite struct HelpExampleTests {
    private static let sessions: [String] = ["start", "cluster"]

    @Test(.enabled(if: Namespaces.arePossible, "no namespaces for this user"), .timeLimit(.minutes(10)))
    func everyExampleEndsWithItsStatus() throws {
        let scratch = try TemporaryFolder(prefix: "kho-help")
        defer { scratch.remove() }
        let examples = try ExamplesOfHelp().lines
        #expect(examples.count > 80)
        for (command, lines) in examples {
            let commands: [String] = ShellCommand.all(in: lines, from: 1).map(\.text)
            try Files.write(commands.joined(separator: "\n") + "\n", to: Self.file(of: command, in: scratch.path))
        }

        var running: [ChildProcess] = []
        defer { for process in running { process.destroy() } }
        for name in Self.sessions { running.append(try Self.begin(name, in: scratch.path)) }
        let began = MonotonicTime.now()
        for (name, process) in zip(Self.sessions, running) {
            let left = max(0, 400_000 - MonotonicTime.now().milliseconds(since: began))
            let status = process.wait(atMostMilliseconds: UInt64(left))
            let said = try Files.text("\(scratch.path)/\(name)/output").suffix(3_000)
            try #require(status == 0, "\(name)\(status == nil ? " timed out" : ""):\n\(said)")
        }

        let unused = examples.keys.sorted().filter { command in
            !FileManager.default.fileExists(atPath: Self.file(of: command, in: scratch.path) + ".ran")
        }
        #expect(unused.isEmpty, "no script in Tests/ManualTests/HelpSessions runs these examples")
    }

    /// The file from which the function `examples` of the sessions reads a command's examples.
    private static func file(of command: String, in scratch: String) -> String {
        "\(scratch)/\(command == "kho" ? command : String(command.dropFirst(4))).examples"
    }

    /// Starts a session in a folder of its own below `scratch`.
    private static func begin(_ name: String, in scratch: String) throws -> ChildProcess {
        let root = try Manual.shared.get().root.path
        let tests = "\(root)/Tests/ManualTests"
        let folder = "\(scratch)/\(name)"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
        let words: [String] = [
            "\(tests)/session", root, try BuiltPrograms.folder, folder, "\(tests)/HelpSessions/examples.sh",
            "\(tests)/HelpSessions/\(name).sh",
        ]
        return try ChildProcess(Namespaces.script, words, output: "\(folder)/output", errors: "\(folder)/output")
    }
}
