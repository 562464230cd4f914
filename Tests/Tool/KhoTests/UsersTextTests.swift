import ArgumentParser
import Catalogue
import Core
import Foundation
import TestTraits
import Testing

@testable import Localization
@testable import kho

/// In Vietnamese, a name or value comes out as it was given, however much it looks like a sentence of Kho's.
@Suite struct UsersTextTests {
    /// Commands that fail without a cluster. `TEXT` is the user's text, `FOLDER` a folder with the files below.
    private static let commands = [
        ["config", "check", "TEXT"], ["config", "check", "TEXT.toml"], ["config", "check", "FOLDER/TEXT.toml"],
        ["config", "show", "FOLDER/TEXT.yaml"], ["config", "check", "FOLDER/TEXT.node"], ["node", "new", "TEXT"],
        ["apply", "-f", "TEXT"], ["apply", "-f", "FOLDER/TEXT.yaml"], ["diff", "-f", "FOLDER/TEXT.json"],
        ["import", "units", "-f", "TEXT"], ["export", "units", "-f", "TEXT.txt"],
        ["cert", "list", "--dir", "TEXT"], ["cert", "node", "--name", "n1", "--host", "h", "--dir", "TEXT"],
        ["cert", "node", "--name", "n1", "--host", "TEXT ?", "--dir", "FOLDER"],
        ["cert", "revoke", "--older-than", "FOLDER/TEXT.toml"], ["cert", "ca", "--days", "TEXT"],
        ["node", "verify", "TEXT", "--backup-key", "TEXT"],
        ["node", "verify", "TEXT", "--backup-key", "FOLDER/backup.key"],
        ["node", "verify", "FOLDER/TEXT.toml", "--backup-key", "FOLDER/backup.key"],
        ["node", "verify", "x", "--backup-key", "FOLDER/TEXT.toml"], ["node", "backup-key", "FOLDER/TEXT.toml"],
        ["init", "--nodes", "TEXT ?"], ["member", "add", "--learner", "TEXT ?"], ["version", "TEXT"],
        ["get", "units", "1", "--timeout", "TEXT"],
    ]

    /// What the command writes to the standard error, with `TEXT` for the text.
    private func errors(_ command: [String], _ text: String, _ folder: String, _ language: Language) async -> String {
        let words = command.map { $0.replacing("FOLDER", with: folder).replacing("TEXT", with: text) }
        do {
            // The parser takes much longer to look through all commands.
            let named = try #require(Kho.all.first { $0.name == words[0] })
            var command = try named.command.parseAsRoot(Array(words.dropFirst()))
            if var asynchronous = command as? any AsyncParsableCommand {
                try await asynchronous.run()
            } else {
                try command.run()
            }
            return ""
        } catch { return Ending.ending(of: error, words: words, in: Localization(language)).errors }
    }

    private func makeFiles(for text: String, in folder: String) throws {
        let node = """
            role = "storage"\nname = "n1"\ndata = "d"\n[listen]\npeer = "127.0.0.1:1"\nadmin = "127.0.0.1:2"
            [tls]\ncertificate = "\(text)"\nkey = "k"\nca = "c"
            """
        let files = ["toml": "role = \"\(text)\"", "yaml": "kind: \"\(text)\"", "json": "{", "node": node]
        for (end, contents) in files {
            try FileAccess.replace("\(folder)/\(text).\(end)", Array(contents.utf8))
        }
    }

    @Test(.slow, arguments: [1] as [UInt64]) func itComesOutAsItWasGiven(seed: UInt64) async throws {
        let folder = try TemporaryFolder(prefix: "kho-texts")
        defer { folder.remove() }
        for words in [
            ["cert", "ca", "--cluster", "c", "--dir", folder.path], ["node", "backup-key", "FOLDER/backup.key"],
        ] {
            try #require(await errors(words, "", folder.path, .english) == "")
        }
        var random = SeededRandom(seed: seed)
        let neutral = "qqqq qqqq", texts = ["dataset 2026"] + (0..<6).map { _ in Self.phrase(&random) }
        for text in [neutral] + texts { try makeFiles(for: text, in: folder.path) }
        for command in Self.commands {
            let expected = await errors(command, neutral, folder.path, .vietnamese)
            #expect(expected.hasPrefix("kho: lỗi ") && expected.contains(neutral), "\(command): \(expected)")
            for text in texts {
                let found = await errors(command, text, folder.path, .vietnamese)
                #expect(found == expected.replacing(neutral, with: text), "seed \(seed): \(command)")
            }
        }
    }

    /// Short sentences of `vi.po` that can be a file's name and a TOML string. `standard input` is Kho's own name for a
    /// file, and is translated wherever a file is named (`PhraseTable.named`).
    private static let sentences = Vietnamese.entries.map(\.id).filter { (12..<40).contains($0.utf8.count) }
        .map { $0.replacing("@1", with: "7") }.filter { $0.allSatisfy { $0.isLowercase || $0 == " " || $0 == "7" } }
        .filter { $0 != "standard input" && NearestName.of($0, among: ObjectKind.allCases.map(\.name)) == nil }

    /// Such a text gets a longer error than the others, so `sentences` has none.
    @Test func aKindThatIsNearlyRightGetsItsHintInVietnamese() async throws {
        let folder = try TemporaryFolder(prefix: "kho-texts")
        defer { folder.remove() }
        try makeFiles(for: "revocation 7", in: folder.path)
        let found = await errors(["apply", "-f", "FOLDER/TEXT.yaml"], "revocation 7", folder.path, .vietnamese)
        #expect(found.hasSuffix("; có phải ý bạn là \"revocation\"?"), "\(found)")
    }

    /// One or two of them, joined as Kho joins sentences.
    private static func phrase(_ random: inout SeededRandom) -> String {
        let parts = (0..<Int.random(in: 1...2, using: &random)).compactMap { _ in
            sentences.randomElement(using: &random)
        }
        return parts.joined(separator: [": ", "; ", " or "].randomElement(using: &random) ?? "")
    }
}
