import Core
import Harness
import JSON
import Records
import TestSupport
import Testing

/// Answers about the past after lost disks, lost files and restorations.
extension ProcessTests {
    /// A cluster whose storage node can make backups. It is not formed yet.
    private func unformed() async throws -> SmallCluster {
        try await awayFromMidnight()
        let small = try SmallCluster(configuration: "[storage]\nsegment_size = \"16MiB\"\nlow_space = \"1MiB\"\n")
        do {
            let (key, file) = (small.folder + "/backup.key", try small.storage.configuration)
            try small.cluster.command(["node", "backup-key", key])
            try Files.write(try Files.text(file) + "\n[backup]\nkey = \"\(key)\"\n", to: file)
        } catch {
            small.end()
            throw error
        }
        return small
    }

    /// A formed cluster with one record, which nobody has read.
    private func register() async throws -> SmallCluster {
        let small = try await unformed()
        do {
            try small.cluster.makeConsumer(agency: "so", system: "app", name: "app")
            try await small.form()
            try await small.apply(Self.listedCitizens)
            try await small.succeed(["put", "dan", "KEY-1", "number=NO-1"], as: "app")
        } catch {
            small.end()
            throw error
        }
        return small
    }

    private static let record = ["disclosure", "record-loss", "--reason", "TICKET-7", "--yes"]
    private static let verify = ["disclosure", "verify"]
    private static let answer = ["disclosure", "search", "--person", "NO-1", "--for-person"]

    @Test func aCopyThatEndsAtTheLastMarkIsALossWhichIsRecordedOnce() async throws {
        let small = try await register()
        defer { small.end() }
        let (cluster, query) = (small.cluster, try small.query)
        let month = String(CalendarDate(day: LocalDay(at: WallClock.now()).rawValue).text.prefix(7))
        func read() async throws { try await small.succeed(["get", "dan", "KEY-1"], as: "app") }
        func shell(_ script: String) throws {
            try #require(try ChildProcess.run("/bin/sh", ["-ec", "cd \(query.folder); " + script]).status == 0)
        }
        try await small.apply("{kind: principal, agency: so, code: app, steward: true}")

        // A crash loses counts, and no line.
        try await read()
        cluster.kill(query.name)
        try cluster.start(query.name)
        try await read()
        try await small.succeed(Self.answer)
        try await small.expect(["disclosure", "report", month], 2, "n2 ended before it had written its last counts")
        try await small.expect(["report", "sharing", month], 2, "(incomplete)")
        try await small.expect(["disclosure", "report", month], 2, "there may be a gap", as: "app")

        // The log's disk is lost, and a copy of the open file is put back.
        try shell("mkdir copy; cp $(ls disclosures/*.jsonl | tail -n 1) copy")
        // The node notes the log's new end after its answer, and only that note reveals the loss.
        let endFile = query.dataFolder + "/disclosure-end"
        let copiedEnd = try Files.bytes(endFile)
        try await read()
        try await wait(for: "the note of the log's end", seconds: 40) { try Files.bytes(endFile) != copiedEnd }
        cluster.kill(query.name)
        try shell("cp copy/* disclosures")
        try cluster.start(query.name)
        let shortened = "the log of n2 had lost its last lines"
        try await small.expect(Self.verify, 2, shortened)
        try await small.expect(["node", "status", query.adminAddress], 0, "DISCLOSURES")
        try await small.expect(Self.record.dropLast(), 64, shortened)
        try await small.succeed(Self.record)
        try await small.expect(Self.verify, 0, "TICKET-7")
        try await wait(for: "the alarm's end", seconds: 40, saying: { "" }) {
            try !cluster.command(["node", "status", query.adminAddress]).contains("DISCLOSURES")
        }
        for format in ["table", "json", "yaml"] {
            let told = try cluster.run(Self.answer + ["-o", format])
            #expect(told.status == 2)
            #expect(told.output.contains("there may be a gap"), "\(told)")
            #expect(!told.output.contains("TICKET-7"))
        }
        try await small.succeed(Self.answer + ["--until", "2020-01-01"])
        try await small.expect(["audit"], 0, "TICKET-7")

        // Both disks are lost.
        cluster.kill(query.name)
        try shell("rm -r disclosures \(query.dataFolder)")
        try cluster.start(query.name)
        try await small.succeed(["member", "add", "--learner", query.adminAddress])
        try await read()
        try await small.expect(Self.verify, 2, "n2 was removed or lost its data directory")
        try await small.succeed(Self.record)
        try await small.succeed(Self.verify)
        try await small.expect(Self.answer, 2, "no node answers for the log")
        try await small.expect(["audit"], 2, "acts of n2 may be missing")
        try await wait(for: "the end of the alarm for the missing files", seconds: 40, saying: { "" }) {
            try !cluster.command(["node", "status", query.adminAddress]).contains("DISCLOSURES")
        }
    }

    @Test func aNodeThatIsLostBeforeItsFirstMarkIsAGap() async throws {
        let small = try await register()
        defer { small.end() }
        small.cluster.kill("n2")
        try await small.expect(Self.record + ["--timeout", "3s"], 2, "not every log was checked")
        try await small.succeed(["member", "remove", "n2", "--yes"])
        try await small.expect(Self.answer, 2, "n2 was removed or lost")
        try await small.expect(Self.record, 0, "n2 was removed or lost")
        try await small.succeed(Self.verify)
        try await small.expect(Self.answer, 2, "n2 was removed or lost")
    }

    @Test func aRestorationToALevelWithoutTheLogIsToldThenAndLater() async throws {
        let small = try await unformed()
        defer { small.end() }
        let (storage, backup) = (try small.storage, small.folder + "/old.kho")
        try small.cluster.start("n1", arguments: ["--known-level", "2"])
        try await small.succeed(["init", "--nodes", storage.adminAddress])
        try await small.succeed(["node", "backup", "n1", backup])
        small.cluster.killAll()
        FileAccess.removeTree(storage.dataFolder)
        let key = ["--backup-key", small.folder + "/backup.key"]
        try await small.succeed(["node", "restore", backup, "--config", storage.configuration] + key)
        try small.cluster.start("n1")
        try await small.succeed(["cluster", "upgrade", "--yes"])
        try await small.apply(Self.listedCitizens)
        try await small.expect(Self.answer, 2, "a level without the disclosure log")
        try await small.expect(Self.verify, 0, "a level without the disclosure log")
        try await small.expect(["audit"], 2, "a level without the disclosure log")
    }

    @Test func theAuditHasTheTermsOfBothPortsAndMissesATruncatedFile() async throws {
        let small = try await register()
        defer { small.end() }
        try await small.apply("{kind: principal, agency: so, code: app, steward: true}")
        for (identity, year) in [("app", "2098"), ("admin", "2099")] {
            let days = ["--from", year + "-03-02", "--until", year + "-03-09", "--reason", "R"]
            let letter: [String] = identity == "admin" ? ["--reference", "7/CV", "--lift"] : []
            try await small.succeed(["dataset", "pause", "dan"] + days + letter, as: identity)
            try await small.expect(["audit", "-o", "csv"], 0, year + "-03-09T17:00:00")
        }
        try await small.expect(["audit", "-o", "json"], 0, #""complete": true"#)
        let file: String = try small.query.dataFolder + "/audit.jsonl"
        _ = try ChildProcess.run("/usr/bin/truncate", ["-s", "0", file])
        try await small.expect(["audit", "--since", "1h"], 2, "n2 may be missing: its audit files lack the acts 1 to ")
    }
}

extension SmallCluster {
    fileprivate func apply(_ text: String) async throws {
        try Files.write(text, to: folder + "/objects.yaml")
        try await succeed(["apply", "--yes", "-f", folder + "/objects.yaml"])
    }

    /// Runs `kho` until it prints the text and ends with the status.
    fileprivate func expect(_ words: [String], _ status: Int32, _ text: String, as name: String = "admin") async throws
    {
        var last = ""
        try await wait(for: "\(text) from \(words)", seconds: 40, saying: { last }) {
            let result: CommandResult = try self.cluster.run(words, as: name)
            last = "\(result.status): " + result.output + result.errors
            return result.status == status && last.contains(text)
        }
    }
}
