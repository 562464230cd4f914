import Core
import Harness
import TestSupport
import Testing

/// An interrupted import whose first part is undone, deleted or lost before it goes on.
extension ProcessTests {
    /// A started repository with a backup of its empty dataset `d`, and then a killed import into it.
    private struct HalfImported {
        static let records: Int = 2_000
        let user: StartedFolder
        var file: String { user.home.path + "/d.csv" }
        var schema: String { user.home.path + "/d.yaml" }
        var backup: String { user.home.path + "/empty.kho" }

        init() async throws {
            user = try StartedFolder()
            try user.expect(user.start())
            try Files.write("key,name\n" + (1...Self.records).map { "k\($0),An\n" }.joined(), to: file)
            try Files.write(user.expect(user.run("dataset", "infer", file)).output, to: schema)
            try user.expect(user.run("apply", "-f", schema))
            try user.expect(user.run("node", "backup", "n1", backup))
            let words: [String] = [
                "import", "d", "-f", file, "--context", "owner", "--batch", "1", "--concurrency", "1",
            ]
            let log: String = user.home.path + "/import.log", state: String = file + ".kho-import"
            let first: ChildProcess = try ChildProcess(
                BuiltPrograms.folder + "/kho", words, environment: user.environment, output: log, errors: log)
            defer { first.destroy() }
            try await until("the import has saved its progress") { Files.exists(state) }
        }

        func resume() throws -> CommandResult {
            try user.run("import", "d", "-f", file, "--context", "owner", "--resume")
        }

        /// Follows the advice of a resumption, and expects every record.
        func repeatWithoutResuming(after resumed: CommandResult) throws {
            #expect(resumed.errors.contains("without --resume"))
            try user.expect(user.run("import", "d", "-f", file, "--context", "owner"))
            let count: CommandResult = try user.expect(user.run("count", "d", "--context", "owner"))
            #expect(count.output.filter(\.isNumber) == String(Self.records))
        }
    }

    @Test func anImportIsNotResumedInARestoredCluster() async throws {
        let half: HalfImported = try await HalfImported(), user: StartedFolder = half.user
        try user.expect(user.run("stop", user.path))
        for node in ["n1", "q1"] { FileAccess.removeTree("\(user.path)/\(node)/data") }
        let dry: CommandResult = try user.expect(
            user.runInside(
                "node", "restore", half.backup, "--backup-key", "backup.key", "--config", "n1.toml", "--dry-run"))
        #expect(dry.errors.contains("repeat any erasure or revocation"))
        #expect(dry.errors.contains("has an archive of this cluster"))
        try user.expect(
            user.runInside("node", "restore", half.backup, "--backup-key", "backup.key", "--config", "n1.toml"))
        try user.expect(user.start())
        let resumed: CommandResult = try half.resume()
        #expect(resumed.status == 65)
        #expect(resumed.errors.contains("another cluster"))
        try half.repeatWithoutResuming(after: resumed)
    }

    @Test func anImportIsNotResumedInANewDatasetOfTheSameCode() async throws {
        let half: HalfImported = try await HalfImported(), user: StartedFolder = half.user
        try user.expect(user.run("delete", "d", "--all", "--yes", "--context", "owner"))
        try user.expect(user.run("dataset", "delete", "d", "--yes"))
        try user.expect(user.run("apply", "-f", half.schema))
        let resumed: CommandResult = try half.resume()
        #expect(resumed.status == 65)
        #expect(resumed.errors.contains("was deleted"))
        try half.repeatWithoutResuming(after: resumed)
    }

    @Test func anImportIsNotResumedAfterItsRecordsWereDeleted() async throws {
        let half: HalfImported = try await HalfImported(), user: StartedFolder = half.user
        try user.expect(user.run("delete", "d", "--all", "--yes", "--context", "owner"))
        let resumed: CommandResult = try half.resume()
        #expect(resumed.status == 65)
        try user.expect(user.run("import", "d", "-f", half.file, "--context", "owner", "--resume", "--keep-changes"))
        #expect(try user.run("get", "d", "k1", "--context", "owner").status != 0)
        try user.expect(user.run("get", "d", "k\(HalfImported.records)", "--context", "owner"))
        try half.repeatWithoutResuming(after: resumed)
    }

    @Test func aResumedImportCountsACorrectionAndKeepsIt() async throws {
        let half: HalfImported = try await HalfImported(), user: StartedFolder = half.user
        try user.expect(user.run("update", "d", "k1", "name=Corrected", "--context", "owner"))
        let resumed: CommandResult = try half.resume()
        #expect(resumed.status == 2 && resumed.errors.contains("deleted since: 1\n"))
        #expect(try user.expect(user.run("get", "d", "k1", "--context", "owner")).output.contains("Corrected"))
    }

    @Test func theUndoOfARepeatedImportPointsToItsFirstRun() async throws {
        let half: HalfImported = try await HalfImported(), user: StartedFolder = half.user
        let again: CommandResult = try user.expect(
            user.run("import", "d", "-f", half.file, "--context", "owner", "-o", "json"))
        let first: Substring = try #require(again.output.firstMatch(of: /"first_index": (\d+)/)).1
        let undo: CommandResult = try user.expect(
            user.run("dataset", "undo", "d", "--since", String(first), "--dry-run", "--context", "owner"))
        #expect(undo.errors.contains("both runs"))
    }
}
