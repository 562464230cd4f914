import Foundation
import Harness
import Testing

/// What a release has stored, and what it answered: `Tests/Released/COMMIT/NAME.tar.xz`.
struct ReleasedData: CustomTestStringConvertible, Sendable {
    /// The folder `Tests/Released`.
    static let folder = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
        .appending(path: "Released").path

    /// The releases' folders, named by their commits, oldest first: the rows `| VERSION | COMMIT |` of README.md.
    static let releases: [String] = {
        let page: String = (try? Files.text(folder + "/README.md")) ?? ""
        return page.split(separator: "\n").compactMap { line -> String? in
            let words: [Substring] = line.split(separator: " ")
            guard line.hasPrefix("|"), words.count > 3, words[1].first?.isNumber == true else { return nil }
            return String(words[3])
        }
    }()

    /// The release whose commands, interfaces and answers all stay. Of the others only the stored data does.
    static let last: String = releases.last ?? ""

    /// `COMMIT/NAME`
    let name: String
    var testDescription: String { name }
    /// The commit.
    var release: String { String(name.prefix { $0 != "/" }) }

    static let all: [ReleasedData] = releases.flatMap { release in
        Files.names(in: "\(folder)/\(release)").filter { $0.hasSuffix(".commands") }
            .map { ReleasedData(name: "\(release)/\($0.dropLast(".commands".count))") }
    }

    /// A command that the release was given, a line of `NAME.commands`.
    struct Command {
        /// The exit statuses that are right.
        let statuses: [String]
        let comparison: Comparison
        /// The file of the answer.
        let file: String
        let words: String

        init(line: Substring) throws {
            let columns = line.split(separator: " ", maxSplits: 3)
            comparison = try #require(columns.count == 4 ? Comparison(rawValue: String(columns[1])) : nil, "\(line)")
            statuses = columns[0].split(separator: ",").map(String.init)
            file = String(columns[2])
            words = columns[3].trimmingCharacters(in: .whitespaces)
        }
    }

    /// The commands that a restored cluster is given too, and those that only the opened nodes are given.
    func commands() throws -> (both: [Command], opened: [Command]) {
        let lines = try Files.text("\(Self.folder)/\(name).commands").split(separator: "\n")
        let parts = lines.filter { !$0.hasPrefix("#") }.split(
            separator: "---", maxSplits: 1, omittingEmptySubsequences: false)
        return (try parts[0].map(Command.init), try parts.dropFirst().joined().map(Command.init))
    }

    /// Whether this user may have the namespaces in which the nodes run: root may, and most users, but not in every
    /// container.
    static let isPossible =
        (try? ChildProcess.run(folder + "/../Support/namespaces", ["true"]))?.status == 0
}
