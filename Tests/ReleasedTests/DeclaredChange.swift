/// A kept command that ends or answers otherwise than in its release, as CHANGELOG.md declares.
///
/// An entry replaces an expectation and removes none: the command must have this status and these differences, and no
/// others. So a status or a difference that is not needed fails too.
struct DeclaredChange {
    private static let releases: [String] = [
        "161b7b3", "f771e61", "7d58b86", "885c3984", "74a621c8", "ef35323e", "edef6791",
    ]

    static let all: [DeclaredChange] =
        ["gia-tri.csv", "scan.csv"].map {
            DeclaredChange(
                file: $0, releases: releases, step: ("-o csv", "-o csv --exact"), changelog: "For exact text")
        } + [
            DeclaredChange(
                file: "extracted.jsonl", releases: Array(releases[1...]),
                step: ("--dataset cho", "--dataset cho --force"), changelog: "with personal data needs `--force`"),
            DeclaredChange(
                file: "erase.http", releases: Array(releases[3...5]),
                step: ("-X DELETE", "-X DELETE -H 'If-None-Match: *'"), changelog: "or to repeat an erasure, add"),
            DeclaredChange(
                file: "upload.http", releases: Array(releases[1...5]), step: ("ask 200", "ask 422"),
                differences: [#".status is string("422")"#], changelog: "An upload with a rejected row answers 422"),
            DeclaredChange(
                file: "backup.json", releases: Array(releases[...2]), status: "2",
                changelog: "a backup is below level 4"),
            DeclaredChange(
                file: "audit.json", releases: Array(releases[3...]), status: "2", changelog: "the period has a gap"),
            DeclaredChange(
                file: "usage.csv", releases: Array(releases[2...5]), clusters: ["restored"], status: "2",
                changelog: "the period has a gap"),
            DeclaredChange(
                file: "shown.json", releases: Array(releases[2...5]), status: "2",
                differences: [".complete is bool(false)", ".gaps has 1 elements"],
                changelog: "was read without `person`"),
            DeclaredChange(
                file: "shown.json", releases: ["edef6791"], differences: [".gaps has 1 elements"],
                changelog: "was read without `person`"),
            DeclaredChange(
                file: "log-files.json", releases: ["edef6791"], differences: [".warnings is missing"],
                changelog: "a copy's last file without its journal"),
            DeclaredChange(
                file: "person.json", releases: Array(releases[2...5]), status: "2",
                differences: [".complete is bool(false)"], changelog: "personal data is kept"),
        ]

    /// The file of the answer, as in `data.commands`.
    let file: String
    /// The commits of the releases whose command it is.
    let releases: [String]
    /// The clusters on which the command has changed.
    var clusters: [String] = ["opened", "restored"]
    /// The upgrade step: words of the command, and what replaces them.
    var step: (old: String, new: String)?
    /// The exit status of today; nil if it is still the kept one.
    var status: String?
    /// How each difference of the answer begins, in the order and the words of the failed test: `.ok is bool(false)`.
    var differences: [String] = []
    /// Words of the changelog that declare it.
    let changelog: String

    /// A release's `data.commands` after the upgrade steps.
    static func upgraded(_ commands: String, of release: String) -> String {
        commands.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            let file = line.split(separator: " ").dropFirst(2).first
            let step = all.first { $0.file[...] == file && $0.releases.contains(release) }?.step
            return step.map { line.replacing($0.old, with: $0.new) } ?? line
        }.joined(separator: "\n")
    }

    /// Whether these are the declared differences.
    func explains(_ found: [String]) -> Bool {
        found.count == differences.count && zip(found, differences).allSatisfy { !$1.isEmpty && $0.hasPrefix($1) }
    }
}
