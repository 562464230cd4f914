import Core
import Foundation
import Harness
import Testing

/// What an administrator pastes from the manual is run as it stands there, on clusters of real nodes.
@Suite struct ProcedureTests {
    /// The page that forms the cluster.
    private static let tutorial = "Cluster/README.md"

    /// Each row continues the tutorial on a cluster of its own, page after page. The rows take about equally long.
    private static let sequels = [
        ["docs/operating/operation.md", "docs/operating/certificates.md"],
        ["docs/data/import.md", "docs/clients/bus.md", "docs/clients/http.md", "docs/operating/backup.md"],
    ]

    /// The page of `kho start`, which needs no tutorial.
    static let firstHour = "docs/start.md"

    /// The pages of each session.
    private static let sessions = sequels.map { [tutorial] + $0 } + [[firstHour]]

    /// The pages whose commands are run here.
    static let pages = [tutorial, firstHour] + sequels.joined()

    /// A user with the programs and an empty home. It shares its line with the page's heading.
    private static let entersHome = #"export PATH="$programs:$PATH" HOME=/tmp/kho-by-hand; cd"#

    /// The tutorial stops its nodes, and the other pages need them.
    private static let startsNodes = """
        for n in n1 n2 n3 q1; do systemctl -H $n start khod; done
        until kho cluster health >/dev/null 2>&1; do sleep 0.1; done

        """

    /// The sessions run side by side, because they spend much of their time waiting for nodes.
    @Test(.enabled(if: Namespaces.arePossible, "no namespaces for this user"), .timeLimit(.minutes(10)))
    func everyCommandOfTheAdministratorsPagesWorks() throws {
        let manual = try Manual.shared.get()
        let scratch = try TemporaryFolder(prefix: "kho-manual")
        defer { scratch.remove() }
        var sessions: [(process: ChildProcess, output: String)] = []
        defer { for session in sessions { session.process.destroy() } }
        for (number, sequel) in Self.sessions.enumerated() {
            let folder = "\(scratch.path)/\(number)"
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
            let scripts = try Self.writeScripts(of: sequel, in: manual, to: folder)
            let root = manual.root.path, output = folder + "/output"
            let words = [root + "/Tests/ManualTests/session", root, try BuiltPrograms.folder, folder] + scripts
            sessions.append((try ChildProcess(Namespaces.script, words, output: output, errors: output), output))
        }
        let began = MonotonicTime.now()
        for (sequel, session) in zip(Self.sessions, sessions) {
            let left = max(0, 400_000 - MonotonicTime.now().milliseconds(since: began))
            let status = session.process.wait(atMostMilliseconds: UInt64(left))
            let said = try Files.text(session.output).suffix(4_000)
            #expect(status == 0, "\(sequel)\(status == nil ? " timed out" : ""):\n\(said)")
        }
    }

    /// Writes what `session` reads: a script for each page, and the list of the commands that must fail.
    ///
    /// - Returns: The paths of the scripts, in the order in which they run.
    private static func writeScripts(of paths: [String], in manual: Manual, to folder: String) throws -> [String] {
        var scripts: [String] = []
        var promises = ""
        for path in paths {
            let page = try #require(manual.page(path))
            let script = folder + "/" + path.replacing("/", with: "-")
            scripts.append(script)
            let (before, after) = (path == firstHour ? entersHome : "", path == tutorial ? startsNodes : "")
            try Files.write(before + Self.script(of: page) + after, to: script)
            for command in page.commands {
                guard let number = command.promisedError else { continue }
                promises += "\(script) \(command.lines.lowerBound) \(command.lines.upperBound) \(number)\n"
            }
        }
        try Files.write(promises, to: folder + "/promises")
        try Files.write("", to: folder + "/kept")
        return scripts
    }

    /// The page's commands on their own lines, and nothing else. What builds Kho is left out: it is built.
    private static func script(of page: MarkdownPage) -> String {
        var lines: [String] = []
        for block in page.blocks where block.language == "sh" {
            lines += Array(repeating: "", count: block.firstLine - 1 - lines.count)
            lines += block.lines.map { $0.hasPrefix("Cluster/build") ? "" : $0 }
        }
        return lines.joined(separator: "\n") + "\n"
    }
}
