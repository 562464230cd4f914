import Console
import Core
import Harness
import Testing

/// What releases have stored opens whole, and what was written against them works.
@Suite(.serialized) struct ReleasedDataTests {
    @Test func thereIsDataOfEachRelease() {
        #expect(!ReleasedData.releases.isEmpty)
        let kept = Files.names(in: ReleasedData.folder).filter {
            Files.exists("\(ReleasedData.folder)/\($0)/data.tar.xz")
        }
        #expect(Set(kept) == Set(ReleasedData.releases), "README.md has a row for each folder")
        for release in ReleasedData.releases {
            #expect(ReleasedData.all.contains { $0.name.hasPrefix(release + "/") }, "\(release) has no data")
        }
    }

    @Test func aDeclaredChangeNamesAKeptCommandAndIsInTheChangelog() throws {
        let (both, opened) = try ReleasedData(name: ReleasedData.last + "/data").commands()
        let changelog = try Files.text(ReleasedData.folder + "/../../CHANGELOG.md").replacing(/\s+/, with: " ")
        for change in DeclaredChange.all {
            #expect(changelog.contains(change.changelog), "\(change)")
            let changes = change.step != nil || change.status != nil || !change.differences.isEmpty
            #expect(!change.changelog.isEmpty && changes, "\(change)")
            #expect((both + opened).count { $0.file == change.file } == 1, "\(change)")
        }
    }

    @Test func aDeclaredChangeExplainsOnlyItsOwnDifferences() {
        let change = DeclaredChange(file: "a.json", differences: [".ok is bool(false)"], changelog: "")
        let (declared, other) = (".ok is bool(false), not bool(true)", ".lines has 1 elements, not 2")
        #expect(change.explains([declared]))
        for found in [[], [other], [declared, other]] { #expect(!change.explains(found)) }
    }

    /// Nodes start on the directories that a release's killed nodes left, then new clusters begin with its archive and
    /// with its backup. Each is upgraded if it must be, and given the commands that the release was given.
    @Test(
        .enabled(if: ReleasedData.isPossible, "no namespaces for this user"), .timeLimit(.minutes(10)),
        arguments: ReleasedData.all)
    func nodesBackupAndArchiveOpenWholeAndAnswerAsTheReleaseDid(_ data: ReleasedData) throws {
        let scratch = try TemporaryFolder(prefix: "kho-released")
        defer { scratch.remove() }
        let path = "\(ReleasedData.folder)/\(data.name)"
        let upgraded = scratch.path + "/upgraded.commands"
        let (kept, isLast) = (try Files.text(path + ".commands"), data.release == ReleasedData.last)
        try Files.write(isLast ? DeclaredChange.upgraded(kept) : kept, to: upgraded)
        let result = try ChildProcess.run(
            ReleasedData.folder + "/replay",
            [try BuiltPrograms.folder, path + ".tar.xz", upgraded, scratch.path],
            timeoutMilliseconds: 540_000)
        try #require(result.status == 0, "\(result.output.suffix(4_000))\(result.errors.suffix(2_000))")

        let (both, opened) = try data.commands()
        #expect(!both.isEmpty)
        let archived = both.filter { Files.exists("\(scratch.path)/archived/\($0.file)") }
        #expect(archived.isEmpty != Files.exists(scratch.path + "/data/archive"))
        for (folder, commands) in [("opened", both + opened), ("restored", both), ("archived", archived)] {
            for command in commands {
                let change = DeclaredChange.all.first { isLast && $0.file == command.file }
                do { try compare(command, folder, in: scratch.path, declared: change) } catch {
                    Issue.record("\(folder): \(command.words)\n\(error)")
                }
            }
        }
        try compareDigests(in: scratch.path)
    }

    @Test(.enabled(if: ReleasedData.isPossible, "no namespaces for this user"), .timeLimit(.minutes(5)))
    func anUpgradeThatIsKilledAtAnyStepEndsWholeAlsoOnAMemberThatReturns() throws { try run("killed") }

    @Test(.enabled(if: ReleasedData.isPossible, "no namespaces for this user"), .timeLimit(.minutes(5)))
    func level8CorrectsTheKeysOfARelease() throws { try run("keys") }

    /// The review that the release has left pending is ended by its `data.commands`.
    @Test(.enabled(if: ReleasedData.isPossible, "no namespaces for this user"), .timeLimit(.minutes(5)))
    func theArchiveAndTheBackupsOfAReleasePassTheGate() throws { try run("gate") }

    private func run(_ script: String) throws {
        let scratch = try TemporaryFolder(prefix: "kho-released")
        defer { scratch.remove() }
        let result = try ChildProcess.run(
            "\(ReleasedData.folder)/\(script)", [try BuiltPrograms.folder, scratch.path], timeoutMilliseconds: 240_000)
        #expect(result.status == 0, "\(result.output.suffix(4_000))\(result.errors.suffix(2_000))")
    }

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
