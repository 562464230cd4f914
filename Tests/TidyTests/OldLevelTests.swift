import Foundation
import Testing

/// Kho serves only `Level.oldestServed` and later levels. So only code that applies, replays or upgrades stored data
/// may ask about an older level, or name an older release.
@Suite struct OldLevelTests {
    /// How the paths below `Sources` begin whose files may ask about an older level.
    private static let gates: [String] = [
        // They declare levels.
        "Base/Core/Cluster/Level.swift", "Base/Core/StewardVerb.swift",
        // They decide what an entry makes.
        "Model/Access/AccessPlan.swift", "Model/Catalogue/Catalogue.swift", "Model/Catalogue/Changes/",
        "Model/Catalogue/Datasets/", "Model/Catalogue/Identity/", "Model/Catalogue/Narrowing/",
        "Model/Catalogue/Sharing/", "Model/Records/ConditionParser.swift", "Model/Records/Folding.swift",
        "Model/Records/TextRules.swift", "Model/Records/ValueText.swift", "Storage/Store/Apply/",
        "Storage/Store/Changes/", "Storage/Store/Erasure/", "Storage/Store/Indexes/Applier+Steps.swift",
        "Storage/Store/Sweeps/Applier+", "Storage/Store/Sweeps/Sweep.swift", "Storage/Store/Usage/Applier+Marks.swift",
        // They open, raise and export a stored state.
        "Storage/Store/Checksums/", "Storage/Store/Engine/", "Storage/Store/Migration/", "Storage/Store/Snapshot.swift",
        "Model/Catalogue/Encoding/Catalogue+Documents.swift",
        // They replay an archive, or read a backup.
        "Server/NodeFiles/Logs/GapFile.swift", "Tool/Recovery/Archives/LaterErasures+Messages.swift",
        "Tool/Undo/UndoPlan.swift", "Tool/Undo/WriteReplay.swift", "Tool/kho/Cluster/NodeBackup.swift",
    ]

    /// Those that may name an older release, to say what its stored data holds.
    private static let releases: [String] = [
        "Base/Core/Cluster/Level.swift", "Protocol/AdminWire/AuditMessages.swift", "Storage/Replay/README.md",
        "Storage/Store/Descent.swift", "Tool/Inquiries/ShownData.swift", "Tool/Recovery/Backups/BackupFolder.swift",
        "Tool/Transfer/OutputFile.swift", "Tool/kho/Records/Export.swift",
    ]

    /// Their `level` is the depth in a tree.
    private static let trees: [String] = ["Formats/Tabular/Rows/JSONRows.swift", "Storage/LMDB/Pages/PageTree.swift"]

    private let files: [SourceFile]
    /// The names of the levels up to `Level.oldestServed`. A comparison with that one asks about those below it.
    private let levels: [String]
    /// The properties of `Level` that compare it with one of them.
    private let flags: [String]
    /// The minor number of the last release.
    private let lastRelease: Int

    init() throws {
        let package = Checkout.shared
        let source: String = try package.text("Sources/Base/Core/Cluster/Level.swift")
        let oldest = try #require(source.firstMatch(of: /let oldestServed: Level = (\w+)/)).1
        let all: [String] = source.matches(of: /let (\w+) = Level\(rawValue/).map { String($0.1) }
        let count: Int = try #require(all.firstIndex(of: String(oldest))) + 1
        let levels: [String] = Array(all.prefix(count))
        let swift: [SourceFile] = try package.swiftFiles(below: "Sources")
        flags = swift.flatMap { $0.lines(with: "{ self ") }.compactMap { line in
            guard let match = line.text.firstMatch(of: /var (\w+): Bool \{ self [<>=!]+ \.(\w+)/) else { return nil }
            return levels.contains(String(match.2)) ? String(match.1) : nil
        }
        self.levels = levels
        // Release 0.1.0 has level 0.
        lastRelease = count
        files = swift + (try Self.otherSources(in: package.root))
    }

    @Test func onlyApplyingReplayingAndUpgradingAskAboutOlderLevels() throws {
        try #require(flags.contains("knowsErasures") && flags.contains("correctsRights"))
        let (named, any) = (levels.dropFirst().joined(separator: "|"), levels.joined(separator: "|"))
        let comparison = try Regex(#"[<>=!]= \.(\#(any))\b|[<>] \.(\#(any))\b|(^|[ (]|Level)\.(\#(any)) [<>=!]"#)
        let constant = try Regex(#"Level\.(\#(named))\b|(min|max)\(.*[ (]\.(\#(named))\b"#)
        let number = try Regex(#"[lL]evel[\w.?)"\]]*( \?\? 0\)?)? ([<>=!]=|[<>]) [0-\#(levels.count - 1)]\b"#)
        let patterns = [comparison, constant, number].map { $0.wordBoundaryKind(.simple) }
        expectOnly(in: Self.gates + Self.trees, "asks about a level that is not served; use isServed") { file in
            // `.first` has many meanings, so it counts only beside the word.
            let words: [String] = ["vel"] + levels.dropFirst().map { ".\($0)" }
            let compared = words.flatMap(file.lines(with:)).filter { line in
                !line.isComment && patterns.contains { line.text.contains($0) }
            }
            let flagged = flags.flatMap { flag in
                // Capitals are rare, which makes the search quick.
                file.lines(
                    with: String(flag.drop(while: \.isLowercase)), after: "." + flag.prefix(while: \.isLowercase))
            }
            return compared + flagged.filter { !$0.isComment }
        }
    }

    @Test func onlyReadersOfStoredDataNameOlderReleases() throws {
        let release = try Regex(#"(^|[^\d.])0\.[1-\#(lastRelease - 1)]\.0($|[^\d.]|\.($|\D))"#)
        expectOnly(in: Self.releases, "names a release that is no longer supported") { file in
            file.lines(with: "0.").filter { $0.text.contains(release) }
        }
    }

    /// Fails for each line that is found elsewhere, and for each allowed place that has none.
    private func expectOnly(in allowed: [String], _ fault: String, find: (SourceFile) -> [SourceFile.Line]) {
        var unused: [String] = allowed
        for file in files {
            guard let place = allowed.first(where: { file.path.hasPrefix("Sources/" + $0) }) else {
                for line in find(file) { Issue.record("\(file.path):\(line.number) \(fault): \(line.text)") }
                continue
            }
            if unused.contains(place), !find(file).isEmpty { unused.removeAll { $0 == place } }
        }
        #expect(unused.isEmpty, "these need no exception any more")
    }

    /// The clients, scripts and notes, without what a client's build has generated.
    private static func otherSources(in root: URL) throws -> [SourceFile] {
        let paths: [String] = try FileManager.default.subpathsOfDirectory(atPath: root.appending(path: "Sources").path)
        return try paths.filter { path in
            [".cs", ".java", ".py", ".sh", ".md"].contains(where: path.hasSuffix)
                && !path.split(separator: "/").contains { $0 == "obj" || $0 == "bin" || $0.hasPrefix(".") }
        }
        .sorted().map { "Sources/\($0)" }
        .map { SourceFile(path: $0, bytes: [UInt8](try Data(contentsOf: root.appending(path: $0)))) }
    }
}

extension SourceFile {
    fileprivate typealias Line = (number: Int, text: String, isComment: Bool)

    fileprivate func lines(with word: String) -> [Line] { places(of: Array(word.utf8)).map(line(at:)) }

    fileprivate func lines(with word: String, after start: String) -> [Line] {
        places(of: Array(word.utf8)).filter { bytes[..<$0].suffix(start.utf8.count).elementsEqual(start.utf8) }
            .map(line(at:))
    }
}
