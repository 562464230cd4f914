import Foundation
import Testing

/// Seeded bugs (docs/internals/verification.md) are short patches that apply to the sources, and a weapon looks for each.
@Suite struct SeededBugTests {
    private let package = Checkout.shared
    private static let folder = "Tests/Simulator/Patches"

    /// Module, name, weapon and budget of each bug.
    private func listed() throws -> [[String]] {
        try package.text("Tests/Simulator/bugs.txt").split(separator: "\n").filter { !$0.hasPrefix("#") }.map { line in
            let fields = line.split(separator: "|").map { $0.trimmingCharacters(in: .whitespaces) }
            try #require(fields.count == 4 && ["sim", "search", "crash", "test"].contains(fields[2]), "\(line)")
            return fields
        }
    }

    private func patches() throws -> [(module: String, name: String, patch: Patch)] {
        try listed().map { ($0[0], $0[1], Patch(try package.text("\(Self.folder)/\($0[1]).patch"))) }
    }

    @Test func theSourcesHaveNone() throws {
        for file in try package.swiftFiles(below: "Sources") {
            #expect(file.places(of: Array("KHO_BUG".utf8)).isEmpty, "\(file.path): a bug belongs in \(Self.folder)")
        }
    }

    @Test func eachIsListedOnce() throws {
        let files = try FileManager.default.contentsOfDirectory(atPath: "\(package.root.path)/\(Self.folder)")
        let names = try listed().map { $0[1] + ".patch" }
        #expect(Set(files).symmetricDifference(names) == [])
        #expect(files.count == names.count && names.count >= 25)
    }

    /// Line numbers do not count: `patch` finds a hunk that has moved, so its text must be unique in its file.
    @Test func eachAppliesAtExactlyOnePlace() throws {
        for (module, name, patch) in try patches() {
            for hunk in patch.hunks {
                #expect(hunk.path.hasPrefix(try package.target(module).path + "/"), "\(name) changes \(hunk.path)")
                let counts = [hunk.lines(without: "+").count, hunk.lines(without: "-").count]
                #expect(counts == hunk.counts, "\(name): a hunk's header counts other lines than it has")
                let lines = ((try? package.text(hunk.path)) ?? "").components(separatedBy: "\n")
                let before = hunk.lines(without: "+")
                let places = lines.indices.count { lines[$0...].starts(with: before) }
                #expect(places == 1, "\(name) fits \(places) places of \(hunk.path)")
            }
        }
    }

    @Test func eachIsShortAndSaysWhatIsWrong() throws {
        for (_, name, patch) in try patches() {
            #expect(patch.summary.hasSuffix("."), "\(name): its first line is no sentence")
            let lines = patch.hunks.flatMap(\.body)
            let (added, removed) = (lines.count { $0.hasPrefix("+") }, lines.count { $0.hasPrefix("-") })
            #expect(added + removed > 0 && added <= 3 && removed <= 10, "\(name): +\(added), -\(removed) lines")
        }
    }
}

/// A sentence and a unified diff.
private struct Patch {
    struct Hunk {
        let path: String
        /// Lines before and after, by its header.
        let counts: [Int]
        var body: [String] = []

        func lines(without mark: Character) -> [String] {
            body.filter { $0.first != mark }.map { String($0.dropFirst()) }
        }
    }

    let summary: String
    private(set) var hunks: [Hunk] = []

    init(_ text: String) {
        let lines = text.split(separator: "\n").map(String.init)
        summary = lines.first ?? ""
        var path = ""
        for line in lines where !["--- a/", "diff ", "index "].contains(where: { line.hasPrefix($0) }) {
            if line.hasPrefix("+++ b/") {
                path = String(line.dropFirst(6))
            } else if line.hasPrefix("@@ ") {
                let ranges = line.split(separator: " ").dropFirst().prefix(2).map { $0.split(separator: ",") }
                hunks.append(Hunk(path: path, counts: ranges.map { $0.count == 2 ? Int($0[1]) ?? 0 : 1 }))
            } else if !hunks.isEmpty {
                hunks[hunks.count - 1].body.append(line)
            }
        }
    }
}
