import Console
import Core
import Harness
import Testing

/// What releases have stored opens whole, and what was written against them works.
@Suite(.serialized) struct ReleasedDataTests {
    @Test func thereIsDataOfEachRelease() {
        #expect(!ReleasedData.releases.isEmpty)
        let kept = Files.names(in: ReleasedData.folder).filter {
            Files.exists("\(ReleasedData.folder)/\($0)/commands.json")
        }
        #expect(Set(kept) == Set(ReleasedData.releases), "README.md has a row for each folder")
        for release in ReleasedData.releases {
            #expect(ReleasedData.all.contains { $0.name.hasPrefix(release + "/") }, "\(release) has no data")
        }
    }

    @Test func aDeclaredChangeNamesAKeptCommandAndIsInTheChangelog() throws {
        for change in DeclaredChange.all {
            let changelog = try Files.text(ReleasedData.folder + "/../../CHANGELOG.md")
            #expect(changelog.replacing(/\s+/, with: " ").contains(change.changelog), "\(change)")
            let changes = change.step != nil || change.status != nil || !change.differences.isEmpty
            #expect(!change.changelog.isEmpty && changes, "\(change)")
            for release in change.releases {
                let commands = try ReleasedData.all.filter { $0.release == release }.map { try $0.commands() }
                #expect(commands.flatMap { $0.both + $0.opened }.count { $0.file == change.file } == 1, "\(change)")
            }
        }
    }

    @Test func aDeclaredChangeExplainsOnlyItsOwnDifferences() {
        let change = DeclaredChange(file: "a.json", releases: [], differences: [".ok is bool(false)"], changelog: "")
        let (declared, other) = (".ok is bool(false), not bool(true)", ".lines has 1 elements, not 2")
        #expect(change.explains([declared]))
        for found in [[], [other], [declared, other]] { #expect(!change.explains(found)) }
    }

    /// Nodes start on the directories that a release's killed nodes left, then a new cluster begins with its backup.
    /// Both are given the commands that the release was given.
    @Test(
        .enabled(if: ReleasedData.isPossible, "no namespaces for this user"), .timeLimit(.minutes(10)),
        arguments: ReleasedData.all)
    func nodesAndBackupOpenWholeAndAnswerAsTheReleaseDid(_ data: ReleasedData) throws {
        let scratch = try TemporaryFolder(prefix: "kho-released")
        defer { scratch.remove() }
        let path = "\(ReleasedData.folder)/\(data.name)"
        let upgraded = scratch.path + "/upgraded.commands"
        try Files.write(DeclaredChange.upgraded(try Files.text(path + ".commands"), of: data.release), to: upgraded)
        let result = try ChildProcess.run(
            ReleasedData.folder + "/replay",
            [try BuiltPrograms.folder, path + ".tar.xz", upgraded, scratch.path],
            timeoutMilliseconds: 540_000)
        try #require(result.status == 0, "\(result.output.suffix(4_000))\(result.errors.suffix(2_000))")

        let (both, opened) = try data.commands()
        #expect(!both.isEmpty)
        for (folder, commands) in [("opened", both + opened), ("restored", both)] {
            for command in commands where !Self.corrected.contains(command.words) {
                let change = DeclaredChange.all.first {
                    $0.file == command.file && $0.releases.contains(data.release) && $0.clusters.contains(folder)
                }
                do { try compare(command, folder, in: scratch.path, declared: change) } catch {
                    Issue.record("\(folder): \(command.words)\n\(error)")
                }
            }
        }
        try compareDigests(in: scratch.path)
    }

    @Test(.enabled(if: ReleasedData.isPossible, "no namespaces for this user"), .timeLimit(.minutes(5)))
    func level4ReplacesTheFoldedIndexesOfARelease() throws { try run("twins") }

    @Test(.enabled(if: ReleasedData.isPossible, "no namespaces for this user"), .timeLimit(.minutes(5)))
    func level8CorrectsTheKeysOfARelease() throws { try run("keys") }

    /// The review that the release has left pending is ended by its `data.commands`.
    @Test(.enabled(if: ReleasedData.isPossible, "no namespaces for this user"), .timeLimit(.minutes(5)))
    func theArchiveAndTheBackupsOfAReleasePassTheGate() throws { try run("gate") }

    @Test(.enabled(if: ReleasedData.isPossible, "no namespaces for this user"), .timeLimit(.minutes(5)))
    func aClerksWorkbookOfAReleaseIsTakenWithItsWarning() throws { try run("clerk") }

    private func run(_ script: String) throws {
        let scratch = try TemporaryFolder(prefix: "kho-released")
        defer { scratch.remove() }
        let result = try ChildProcess.run(
            "\(ReleasedData.folder)/\(script)", [try BuiltPrograms.folder, scratch.path], timeoutMilliseconds: 240_000)
        #expect(result.status == 0, "\(result.output.suffix(4_000))\(result.errors.suffix(2_000))")
    }

    /// Wrong results that later releases have corrected. The first said nothing of the field that the file deletes with
    /// its values; now a node is asked, and refuses the file. The others refused an order that is now sorted.
    private static let corrected: Set<String> = [
        "kho apply -f contents/catalogue.yaml --dry-run -o json", "kho scan giay-phep --order con_han --context owner",
        "contents/ask 400 owner '/v1/datasets/giay-phep/records?order=con_han'",
    ]

    private func compare(
        _ command: ReleasedData.Command, _ folder: String, in scratch: String, declared change: DeclaredChange?
    ) throws {
        let answer = "\(scratch)/\(folder)/\(command.file)"
        let status = try Files.text(answer + ".status").split(separator: "\n").joined()
        let errors = try Files.text(answer + ".errors").suffix(1_000)
        let statuses = change?.status.map { [$0] } ?? command.statuses
        #expect(statuses.contains(status), "\(folder): \(command.words)\n\(errors)")
        guard command.comparison != .status else { return }
        let differences = command.comparison.differences(
            from: try Answer.document(try Files.bytes("\(scratch)/data/\(command.file)"), file: command.file),
            to: try Answer.document(try Files.bytes(answer), file: command.file))
        let text = differences.prefix(10).joined(separator: "\n")
        #expect(change?.explains(differences) ?? differences.isEmpty, "\(folder): \(command.words)\n\(text)")
    }

    /// The restored datasets have the records and the digests that the release restored or, where it did not, that its
    /// nodes had.
    private func compareDigests(in scratch: String) throws {
        func datasets(_ file: String) throws -> [Document] {
            try #require(try Answer.document(try Files.bytes("\(scratch)/\(file)"), file: file)["datasets"]?.array)
        }
        let recorded = Files.exists(scratch + "/data/restore.json") ? "data/restore.json" : "data/verify.json"
        let restored = try datasets("restore.json")
        for dataset in try datasets(recorded) {
            let found = try #require(restored.first { $0["dataset"] == dataset["dataset"] }, "\(dataset)")
            #expect(
                found["records"] == dataset["records"] && found["digest"] == dataset["digest"], "\(found) \(dataset)")
        }
    }
}
