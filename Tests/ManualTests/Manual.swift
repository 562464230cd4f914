import Foundation
import Harness

/// Every page of the checkout, and the built programs that they speak of.
struct Manual {
    let root: URL
    let pages: [MarkdownPage]
    /// The paths of the pages that each session of `run-pages` runs, by its name.
    let sessions: [String: [String]]

    static let shared = Result { try Manual() }

    private init() throws {
        let root = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent()
        self.root = root
        guard let files = FileManager.default.enumerator(at: root, includingPropertiesForKeys: nil) else {
            throw CocoaError(.fileReadNoSuchFile)
        }
        var paths: [String] = []
        for case let file as URL in files {
            // Build folders, and what git keeps for itself.
            if file.lastPathComponent.hasPrefix(".build") || file.lastPathComponent == ".git" {
                files.skipDescendants()
            }
            if file.pathExtension == "md" { paths.append(String(file.path.dropFirst(root.path.count + 1))) }
        }
        pages = try paths.sorted().map { path in
            MarkdownPage(path: path, text: try String(contentsOf: root.appending(path: path), encoding: .utf8))
        }
        let folder = root.path + "/Tests/ManualTests/Sessions"
        var sessions: [String: [String]] = [:]
        for name in Files.names(in: folder) where name.hasSuffix(".txt") {
            let lines = try Files.text(folder + "/" + name).split(separator: "\n")
            sessions[String(name.dropLast(".txt".count))] = lines.map { String($0) }
        }
        self.sessions = sessions
    }

    func page(_ path: String) -> MarkdownPage? { pages.first { $0.path == path } }

    func isInSession(_ path: String) -> Bool { sessions.values.contains { $0.contains(path) } }

    /// The English pages that no session runs. A translation has the code blocks of its English page.
    var pagesOutsideSessions: [MarkdownPage] { pages.filter { !$0.isTranslation && !isInSession($0.path) } }
}
