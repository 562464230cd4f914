import Core
import Glibc
import Harness
import JSON
import TestSupport
import Testing

/// A started repository with the dataset `d`, each of whose files gives all records one name.
@Processes private struct Register {
    /// More than the entry of a commit applies.
    static let records: Int = 20_000
    let user: StartedFolder
    private var log: String { user.home.path + "/import.log" }
    var said: String { (try? Files.text(log)) ?? "" }

    init() throws {
        user = try StartedFolder()
        try user.expect(user.start())
        let schema: String = user.home.path + "/d.yaml"
        try Files.write(user.expect(user.run("dataset", "infer", file("An"))).output, to: schema)
        try user.expect(user.run("apply", "-f", schema))
    }

    func file(_ name: String) throws -> String {
        let path: String = user.home.path + "/d.csv"
        try Files.write("key,name\n" + (1...Self.records).map { "k\($0),\(name)\n" }.joined(), to: path)
        return path
    }

    func run(_ words: String...) throws -> CommandResult { try user.run(words + ["--context", "owner"]) }

    func load(_ name: String, _ options: String...) throws -> (status: Int, summary: Document, errors: String) {
        let result = try user.run(["import", "d", "-f", file(name), "--context", "owner", "-o", "json"] + options)
        return (
            Int(result.status), try JSONReader.document(Array(result.output.utf8), file: result.errors), result.errors
        )
    }

    func begin(_ name: String, _ options: String...) throws -> ChildProcess {
        // Tests that a shell has started in the background ignore Ctrl-C, and `kho` would inherit that.
        let program: [String] = ["--default-signal=INT", try BuiltPrograms.folder + "/kho"]
        return try ChildProcess(
            "/usr/bin/env", program + ["import", "d", "-f", file(name), "--context", "owner"] + options,
            environment: user.environment, output: log, errors: log)
    }

    /// Begins an import of single rows, and returns when some of them are staged.
    func stage(_ name: String) async throws -> ChildProcess {
        let start: Int64 = try appliedIndex()
        let process: ChildProcess = try begin(name, "--batch", "1", "--concurrency", "1")
        try await wait(for: "staged rows", seconds: 30) { (try? appliedIndex()) ?? 0 > start + 20 }
        return process
    }

    private func appliedIndex() throws -> Int64 {
        let output: String = try user.expect(user.run("node", "status", "n1", "-o", "json")).output
        return try #require(output.firstMatch(of: /"appliedIndex": (\d+)/).flatMap { Int64($0.1) })
    }

    /// The number of exported records with each name.
    func names() throws -> [String: Int] {
        let rows: [Substring] = try user.expect(run("export", "d", "--format", "csv")).output.split(
            whereSeparator: \.isNewline)
        return rows.dropFirst().reduce(into: [:]) { $0[String($1.split(separator: ",")[1]), default: 0] += 1 }
    }
}

/// An import takes effect wholly or not at all.
extension ProcessTests {
    @Test func aLongFileWithScatteredKeysArrivesWhole() throws {
        let register = try Register()
        let (count, path): (Int, String) = (45_000, register.user.home.path + "/scattered.csv")
        let rows: [String] = (1...count).map { "k\($0 * 7_919 % count),\($0 == 40_000 ? "An,more" : "n\($0 % 3)")\n" }
        try Files.write("key,name\n" + rows.joined(), to: path)
        let result: CommandResult = try register.run("import", "d", "-f", path)
        #expect(result.status == 65 && result.errors.contains("scattered.csv:40001:"), "\(result.errors)")
        #expect(try register.names() == ["n0": 15_000, "n1": 14_999, "n2": 15_000])
    }

    /// Each line takes the number that the line before it gives up.
    @Test func aLongFileWithScatteredKeysMayShiftUniqueValues() throws {
        let register = try Register()
        let (count, path): (Int, String) = (45_000, register.user.home.path + "/scattered.csv")
        let fields: String = "fields: [{name: place, kind: int64, sensitivity: internal}]"
        let dataset: String = "code: u, kind: data, owner: my-agency, class: sharedOnRequest, key: key, \(fields)"
        try Files.write("{\(dataset), indexes: [{fields: [place], unique: [place]}]}\n", to: path + ".yaml")
        try register.user.expect(register.user.run("apply", "-f", path + ".yaml"))
        for shift in [0, 1] {
            let rows: [String] = (1...count).map { "k\($0 * 7_919 % count),\($0 - shift)\n" }
            try Files.write("key,place\n" + rows.joined(), to: path)
            try register.user.expect(register.run("import", "u", "-f", path))
        }
    }

    @Test func anImportThatEndsBeforeItsCommitHasWrittenNothing() async throws {
        let register = try Register()
        try await register.stage("An").destroy()
        #expect(try register.names().isEmpty)
        #expect(try register.load("An", "--resume").summary["written"]?.int == Int64(Register.records))

        let interrupted: ChildProcess = try await register.stage("Binh")
        kill(interrupted.pid, SIGINT)
        try await wait(for: "the end of the import", seconds: 30) { !interrupted.isRunning }
        #expect(register.said.contains("nothing was written"))
        #expect(try register.names() == ["An": Register.records])
    }

    @Test func killedImportsAndNodesLeaveOneFileOrTheOther() async throws {
        let register = try Register()
        try #require(try register.load("v0").status == 0)
        for round in 1...8 {
            let process: ChildProcess = try register.begin("v\(round)")
            try await Task.sleep(for: .milliseconds(45 * round))
            #expect(try Array(register.names().values) == [Register.records], "beside import \(round)")
            process.destroy()
            if round % 4 == 0 {
                try register.user.expect(register.user.run("stop", register.user.path))
                try register.user.expect(register.user.start())
            }
            #expect(try Array(register.names().values) == [Register.records], "after import \(round)")
        }
    }

    @Test func aLoadIsAskedForAndUndoneByItsNumber() async throws {
        let register = try Register()
        let loads: [String] = try ["An", "Binh"].map { "\(try #require(try register.load($0).summary["load"]?.int))" }
        let outcome: String = try register.user.expect(register.run("dataset", "outcome", "d", loads[1], "-o", "json"))
            .output
        #expect(
            outcome.contains(#""state": "done""#) && outcome.contains(#""applied": \#(Register.records)"#), "\(outcome)"
        )
        try register.user.expect(register.run("dataset", "undo", "d", "--load", loads[1], "--change-at-most", "20000"))
        #expect(try register.names() == ["An": Register.records])
    }

    @Test func aMirrorMakesRecordsEqualToRowsOfJSONAndDeletesBesideARejectedRow() async throws {
        let register = try Register()
        let file: String = register.user.home.path + "/d.jsonl"
        for options in [["--exact"], []] {
            try Files.write((1...4).map { #"{"key":"k\#($0)","name":"An"}"# + "\n" }.joined(), to: file)
            try register.user.expect(register.run("import", "d", "-f", file))
            let rows: [String] = [#"{"key":"k1"}"#, #"{"key":"k2","name":"Binh"}"#, #"{"key":"k3","name":{"a":1}}"#]
            try Files.write(rows.joined(separator: "\n") + "\n", to: file)
            let words: [String] = ["import", "d", "-f", file, "--mirror", "--context", "owner", "-o", "json"] + options
            #expect(try register.user.run(words + ["--diff"]).output.contains(#""removed": 1"#))
            #expect(try register.user.run(words + ["--remove-at-most", "1"]).status == 65)
            let lines = try register.run("export", "d", "--format", "csv").output.split(whereSeparator: \.isNewline)
            #expect(lines.dropFirst() == ["k1,", "k2,Binh", "k3,An"])
        }
    }

    @Test func aFirstLoadIsUndone() async throws {
        let register = try Register()
        let load: Int64 = try #require(try register.load("An").summary["load"]?.int)
        try register.user.expect(register.run("dataset", "undo", "d", "--load", "\(load)", "--change-at-most", "20000"))
        #expect(try register.names().isEmpty)
    }

    @Test func anErasedRecordReturnsOnlyIfItIsReadmitted() async throws {
        let register = try Register()
        try #require(try register.load("An").status == 0)
        let answer: CommandResult = try register.run("delete", "d", "k7", "--erase", "--case", "c", "--yes")
        #expect(answer.output.contains("keyed digest"), "\(answer.output)\(answer.errors)")
        let night = try register.load("Binh")
        #expect(night.status == 65 && night.summary["rejected"]?.int == 1 && night.errors.contains("--readmit"))
        #expect(try register.names() == ["Binh": Register.records - 1])
        #expect(try register.load("Binh", "--readmit", "k7").status == 0)
        #expect(try register.names() == ["Binh": Register.records])
    }
}
