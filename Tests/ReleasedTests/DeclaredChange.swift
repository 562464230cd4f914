/// A command of the last release that ends or answers otherwise than it did, as CHANGELOG.md declares.
///
/// An entry replaces an expectation and removes none: the command must have this status and these differences, and no
/// others. So a status or a difference that is not needed fails too.
struct DeclaredChange {
    static let all: [DeclaredChange] =
        steps("-o csv", "-o csv --exact", "For exact text", in: ["gia-tri.csv", "scan.csv"])
        + steps("--key ", "--cert-key ", renamedKey, in: ["lost.txt", "successor.csv"])
        + steps(
            "--key ", "--backup-key ", renamedKey,
            in: [
                "backup.json", "extracted.jsonl", "archive.json", "drill.json", "writes.csv", "moment.jsonl",
                "archive-restored.json", "archived-logs.txt",
            ])
        + steps(
            "--key ", "--signing-key ", renamedKey,
            in: ["owner", "consumer", "inactive", "expired", "health", "closed"].map { $0 + "-token.txt" })
        + [
            copied("storage.json", "kho config show", "storage"), copied("check.txt", "khod --config", "storage"),
            copied("query.json", "kho config show", "query"), copied("config-check.txt", "kho config check", "query"),
            lacksEnding("n1.json"), lacksEnding("n1.csv", row: "[0]"), lacksEnding("q1.json"),
            // Without the new directory, `n1/data` would exist only in the working directory.
            edit(
                "first-hour",
                "s/^kho start/& --accept-copy/; s/--key /--backup-key /; s|^kho node res|mkdir kho-data/n1/data; &|",
                "Add `--accept-copy`"),
            edit("stewards", "s/^kho start/& --accept-copy/", "Add `--accept-copy`"),
            DeclaredChange(
                file: "extracted.jsonl", step: ("--dataset cho", "--dataset cho --force"),
                changelog: "with personal data needs `--force`"),
            DeclaredChange(file: "audit.json", status: "2", changelog: "the period has a gap"),
            DeclaredChange(
                file: "shown.json", differences: [".gaps has 1 elements"], changelog: "was read without `person`"),
            DeclaredChange(
                file: "log-files.json", differences: [".warnings is missing"],
                changelog: "a copy's last file without its journal"),
        ]

    private static let renamedKey: String = "`--key` no longer names a file"

    /// The file of the answer, as in `data.commands`.
    let file: String
    /// The upgrade step: words of the command, and what replaces them.
    var step: (old: String, new: String)?
    /// The exit status of today; nil if it is still the kept one.
    var status: String?
    /// How each difference of the answer begins, in the order and the words of the failed test: `.ok is bool(false)`.
    var differences: [String] = []
    /// Words of the changelog that declare it.
    let changelog: String

    private static func steps(_ old: String, _ new: String, _ changelog: String, in files: [String]) -> [Self] {
        files.map { DeclaredChange(file: $0, step: (old, new), changelog: changelog) }
    }

    /// A configuration whose paths begin at the working directory is copied there.
    private static func copied(_ file: String, _ command: String, _ role: String) -> DeclaredChange {
        let (old, new): (String, String) = ("contents/\(role).toml", file + ".conf")
        return DeclaredChange(
            file: file, step: ("\(command) \(old)", "cp \(old) \(new) && \(command) \(new)"),
            differences: file.hasSuffix(".json") ? [#".dataDirectory is string("kho/"#] : [],
            changelog: "no longer falls back on the working directory")
    }

    private static func lacksEnding(_ file: String, row: String = "") -> DeclaredChange {
        DeclaredChange(
            file: file, differences: [row + ".endingCertificates is missing"],
            changelog: "no member `endingCertificates`")
    }

    /// A step inside one of the release's scripts, by a command of sed.
    private static func edit(_ script: String, _ command: String, _ changelog: String) -> DeclaredChange {
        let old: String = " contents/\(script)"
        return DeclaredChange(
            file: script + ".jsonl", step: (old, " sed -i '\(command)'\(old) &&\(old)"), changelog: changelog)
    }

    /// The last release's commands after the upgrade steps.
    static func upgraded(_ commands: String) -> String {
        commands.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            let file = line.split(separator: " ").dropFirst(2).first
            return all.filter { $0.file[...] == file }.compactMap(\.step).reduce(String(line)) {
                $0.replacing($1.old, with: $1.new)
            }
        }.joined(separator: "\n")
    }

    /// Whether these are the declared differences.
    func explains(_ found: [String]) -> Bool {
        found.count == differences.count && zip(found, differences).allSatisfy { !$1.isEmpty && $0.hasPrefix($1) }
    }
}
