import Core
import Foundation
import Harness
import Testing

/// What an administrator pastes from the manual is run as it stands there, on a cluster of real nodes.
@Suite struct ProcedureTests {
    /// The pages, in the order in which they are read. Each goes on with the cluster of the one before.
    static let pages = ["Cluster/README.md", "docs/operation.md", "docs/files.md", "docs/http.md"]

    /// The first page ends its nodes, and the second begins with them.
    private static let startsNodes = """
        for n in n1 n2 n3 q1; do systemctl -H $n start khod; done
        until kho cluster health >/dev/null 2>&1; do sleep 0.1; done

        """

    @Test(.enabled(if: Namespaces.arePossible, "no namespaces for this user"), .timeLimit(.minutes(10)))
    func everyCommandOfTheAdministratorsPagesWorks() throws {
        let manual = try Manual.shared.get()
        let scratch = try TemporaryFolder(prefix: "kho-manual")
        defer { scratch.remove() }
        var scripts: [String] = []
        var promises = ""
        for path in Self.pages {
            let page = try #require(manual.page(path))
            let script = scratch.path + "/" + path.replacing("/", with: "-")
            if scripts.count == 1 {
                scripts.append(scratch.path + "/nodes")
                try Files.write(Self.startsNodes, to: scripts.last ?? "")
            }
            scripts.append(script)
            try Files.write(Self.script(of: page), to: script)
            for command in page.commands {
                guard let number = command.promisedError else { continue }
                promises += "\(script) \(command.lines.lowerBound) \(command.lines.upperBound) \(number)\n"
            }
        }
        try Files.write(promises, to: scratch.path + "/promises")
        try Files.write("", to: scratch.path + "/kept")

        let session = manual.root.path + "/Tests/ManualTests/session"
        let words = [session, manual.root.path, try BuiltPrograms.folder, scratch.path] + scripts
        let result = try ChildProcess.run(Namespaces.script, words, timeoutMilliseconds: 400_000)
        #expect(result.status == 0, "\(result.output.suffix(4_000))\n\(result.errors.suffix(2_000))")
    }

    /// The page's commands on their own lines, and nothing else. What builds Kho is left out: it is built.
    private static func script(of page: MarkdownPage) -> String {
        var lines: [String] = []
        for block in page.blocks where block.language == "sh" {
            lines += Array(repeating: "", count: block.firstLine - 1 - lines.count)
            lines += block.lines.map { $0.hasPrefix("swift build") ? "" : $0 }
        }
        return lines.joined(separator: "\n") + "\n"
    }
}
