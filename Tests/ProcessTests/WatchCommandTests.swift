import Core
import Glibc
import Harness
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import Demo
@testable import kho

/// A dataset of its own in the shared cluster, which the tax agency may follow in district `a`.
@Processes struct FollowedDataset {
    let world: World
    let code = "followed-\(SystemRandom.uint64())"
    static let reader = DemoCatalogue.tax.identity
    static let begins = #"{"begins":true}"#, whole = #"{"whole":true}"#

    var position: String { "\(world.folder)/\(code).position" }
    var watch: [String] { ["watch", code, "--position", position] }

    init(_ world: World, keepsChanges: Bool = true) async throws {
        self.world = world
        try await describe(name: ["name": "name", "kind": "string", "sensitivity": "personal"], changes: keepsChanges)
        try await agree(["scan", "watch"])
    }

    func describe(name: Document, changes: Bool = true) async throws {
        try await world.apply(
            "dataset",
            [
                "code": .string(code), "owner": .string(DemoCatalogue.home.agency), "class": "sharedOnRequest",
                "changes": .bool(changes),
                "fields": [name, ["name": "district", "kind": "string", "sensitivity": "public"]],
            ])
    }

    func agree(_ actions: Document, _ more: [Document.Member] = []) async throws {
        let agreement: Document = [
            "code": .string(code), "dataset": .string(code), "consumer": .string(DemoCatalogue.tax.path),
            "actions": actions, "fields": "*", "where": "district = 'a'", "purpose": "p",
        ]
        try await world.apply("agreement", .object((agreement.members ?? []) + more))
    }

    func put(_ key: String, _ name: String, district: String = "a") async throws {
        let client = try world.client(DemoCatalogue.home.identity)
        let dataset = try await client.dataset(named: code)
        let fields = zip(dataset.schema.fields, [name, district]).map { WriteOperation.Field($0.id, .string($1)) }
        try await client.put(Array(key.utf8), in: dataset.id, fields)
    }

    func run(_ more: [String] = []) async throws -> CommandResult { try await world.run(watch + more, as: Self.reader) }

    /// Runs a line of the shell in which `"$@"` is the command.
    func shell(_ line: String) throws -> CommandResult {
        let environment = world.cluster.environment(as: Self.reader).merging(["KHO_LANG": "en"]) { $1 }
        return try ChildProcess.run("/bin/sh", ["-c", line, "sh", world.cluster.kho] + watch, environment: environment)
    }

    static func row(_ key: String, _ name: String, field: String = "name") -> String {
        #"{"key":"\#(key)","fields":{"\#(field)":"\#(name)","district":"a"},"withheld":[]}"#
    }

    static func text(_ lines: String...) -> String { lines.map { $0 + "\n" }.joined() }
}

extension ProcessTests {
    private typealias Followed = FollowedDataset

    @Test func aMistakeWithKhoWatchLosesNoLine() async throws {
        let world = try await World.ready(), followed = try await Followed(world, keepsChanges: false)
        try await followed.put("1", "An")
        try await followed.put("2", "hidden", district: "b")

        // The remedy is pasted.
        let off = try await followed.run()
        #expect(off.status == 65 && off.errors.contains("KHO-3008") && !Files.exists(followed.position))
        let remedy = try #require(off.errors.firstMatch(of: /as an administrator: (.*)/)).1
        let environment = world.cluster.environment(as: "admin").merging(["PATH": try World.programs]) { $1 }
        for _ in 0..<2 {
            let pasted = try ChildProcess.run("/bin/sh", ["-c", String(remedy)], environment: environment)
            try #require(pasted.status == 0, "\(pasted.errors)")
        }
        #expect(!off.errors.contains("upgrade"))
        #expect(try await world.succeed(["dataset", "show", followed.code]).contains("changes are kept"))

        #expect(
            try await followed.run().output == Followed.text(Followed.begins, Followed.row("1", "An"), Followed.whole))
        #expect(try await followed.run().output == Followed.text(Followed.whole))

        let long = String(repeating: "x", count: 600), out = followed.position + ".jsonl"
        try await followed.put("3", long)
        try await followed.put("1", "An", district: "b")
        let saved = try Files.bytes(followed.position)
        #expect(try followed.shell(#""$@" | true"#).errors == "")
        #expect(try followed.shell(#""$@" > /dev/full"#).status == 1)
        #expect(try followed.shell(#""$@" >&-"#).errors.contains("(errno 9)"))
        // The file takes half a line, and then no more.
        #expect(try followed.shell(#"echo old > \#(out); ulimit -f 1; "$@" >> \#(out)"#).status == 1)
        #expect(try Files.text(out) == "old\n")
        #expect(try followed.shell(#""$@" >> \#(followed.position)"#).status == 64)
        let others = try await [
            followed.run(["--prefix", "1"]), followed.run(["--fields", "name"]),
            world.run(followed.watch, as: DemoCatalogue.home.identity),
        ]
        for other in others { #expect(other.status == 65 && other.errors.contains("for a new copy: kho watch")) }
        #expect(try Files.bytes(followed.position) == saved && !Files.exists(followed.position + ".kho-lock"))

        // One character of the sealed position is another.
        var damaged = saved
        damaged[saved.count - 100] = saved[saved.count - 100] == 65 ? 66 : 65
        try Files.write(damaged, to: followed.position)
        #expect(try await followed.run().errors.contains("KHO-3004"))
        try Files.write(saved, to: followed.position)

        let removed = #"{"key":"1","removed":true}"#
        #expect(
            try followed.shell(#""$@" | cat"#).output == Followed.text(Followed.row("3", long), removed, Followed.whole)
        )

        // What comes before the limit is printed, and the rest when it is raised.
        try await followed.agree(["scan", "watch"], [.init("recordsADay", 1)])
        try await followed.put("4", "Lan")
        try await followed.put("5", "Mai")
        let limited = try await followed.run()
        #expect(limited.status == 75 && limited.errors.contains("KHO-4002"), "\(limited.errors)")
        try await followed.agree(["scan", "watch"], [.init("recordsADay", .null)])
        let rest = try await followed.run()
        #expect(
            limited.output + rest.output
                == Followed.text(Followed.row("4", "Lan"), Followed.row("5", "Mai"), Followed.whole))

        let search = ["disclosure", "search", "--dataset", followed.code, "--key", "5", "-o", "csv"]
        // An earlier test may have wiped a query node. The search then names that gap, and ends with 2.
        try await wait(for: "the read is found", seconds: 40) {
            try await world.run(search).output.contains("WATCH")
        }
        FileAccess.removeTree(followed.position)
        #expect(try await followed.run(["--from-now"]).output == Followed.text(Followed.begins, Followed.whole))
        let copy = try await followed.run()
        #expect(copy.status == 65 && copy.output == "" && copy.errors.contains("\(followed.code) --from-now\n"))
        #expect(try await followed.run(["--from-now"]).output == Followed.text(Followed.whole))
    }

    @Test func khoWatchFollowsThroughARestartAndARenameUntilItsRightIsGone() async throws {
        let world = try await World.ready(), followed = try await Followed(world)
        let query = try #require(world.cluster.queryNodes.first?.name)
        func follow() throws -> RunningCommand {
            try world.begin(followed.watch + ["--follow", "--timeout", "1s"], as: Followed.reader, name: "follow")
        }
        func said() -> String { (try? Files.text(world.folder + "/follow.err")) ?? "" }
        var expected = ""
        func hear(_ lines: String) async throws {
            expected += lines
            var printed = ""
            try await wait(for: expected, seconds: 30, saying: { printed + said() }) {
                printed = try Files.text(world.folder + "/follow.out")
                return printed == expected
            }
        }

        let first = try follow()
        defer { first.process.destroy() }
        try await hear(Followed.text(Followed.begins, Followed.whole))
        try await wait(for: "a waiting request", seconds: 30) {
            try world.metrics(of: query)["kho_watches_waiting"] == 1
        }
        #expect(try await followed.run().status == 75)
        try await followed.put("1", "An")
        try await hear(Followed.text(Followed.row("1", "An"), Followed.whole))
        #expect(try world.metrics(of: query)["kho_changes_bytes"] ?? 0 > 0)

        world.cluster.kill(query)
        try await wait(for: "a warning", seconds: 30) { said().contains("keeps trying") }
        try await world.heal()
        try await followed.put("2", "Lan")
        try await hear(Followed.text(Followed.row("2", "Lan"), Followed.whole))
        #expect(said().contains(": kho watch goes on"))

        try await followed.describe(
            name: ["name": "owner", "renamedFrom": "name", "kind": "string", "sensitivity": "personal"])
        try await hear(
            Followed.text(
                Followed.begins, Followed.row("1", "An", field: "owner"), Followed.row("2", "Lan", field: "owner"),
                Followed.whole))
        first.process.signal(SIGTERM)
        #expect(try await first.end(seconds: 30).status != 0)

        let second = try follow()
        defer { second.process.destroy() }
        expected = ""
        try await hear(Followed.text(Followed.whole))
        let pause = ["agreement", "pause", followed.code]
        _ = try await world.succeed(pause + ["--urgent", "--until", "2099-12-31", "--reason", "r"])
        try await wait(for: "a warning", seconds: 30) { said().contains("until 2099-12-31; kho watch keeps trying") }
        _ = try await world.succeed(pause + ["--cancel"])
        try await hear(
            Followed.text(
                Followed.begins, Followed.row("1", "An", field: "owner"), Followed.row("2", "Lan", field: "owner"),
                Followed.whole))
        _ = try await world.succeed(["agreement", "revoke", followed.code])
        let revoked = try await second.end(seconds: 30)
        #expect(revoked.status == 77 && revoked.errors.contains("watch and scan"), "\(revoked.errors)")
        let later = try await followed.run()
        #expect(later.errors.contains("KHO-2004: you no longer see dataset \(followed.code)"), "\(later.errors)")
    }

    @Test func khoWatchOutlastsThePauseOfOneFieldAndSaysThatItHasSkippedChanges() async throws {
        let world = try await World.ready(), followed = try await Followed(world)
        try await world.apply(
            "agreement",
            [
                "code": .string(followed.code + "-2"), "dataset": .string(followed.code), "purpose": "p",
                "consumer": .string(DemoCatalogue.tax.path), "actions": ["scan", "watch"], "fields": ["district"],
            ])
        let options = ["--follow", "--from-now", "--fields", "name,district"]
        let follower = try world.begin(followed.watch + options, as: Followed.reader, name: "one-field")
        defer { follower.process.destroy() }
        func hear(_ text: String, on stream: String) async throws {
            let path = "\(world.folder)/one-field."
            try await wait(for: text, seconds: 90, saying: { (try? Files.text(path + "err")) ?? "" }) {
                try Files.text(path + stream).contains(text)
            }
        }
        try await hear(Followed.text(Followed.begins, Followed.whole), on: "out")
        let pause = ["agreement", "pause", followed.code]
        _ = try await world.succeed(pause + ["--urgent", "--until", "2099-12-31", "--reason", "r"])
        try await hear("kho watch keeps trying", on: "err")
        _ = try await world.succeed(pause + ["--cancel"])
        try await hear(#"{"begins":true,"skipped":true}"#, on: "out")
        try await hear("\(followed.position) were skipped", on: "err")
        try await followed.put("1", "An")
        try await hear(Followed.row("1", "An"), on: "out")
    }

    @Test func khoWatchChecksTheClusterBeforeEachNewCopy() async throws {
        let world = try await World.ready(), followed = try await Followed(world)
        let (out, err) = (followed.position + ".out", followed.position + ".err")
        var environment = world.cluster.environment(as: Followed.reader)
        let endpoints = environment["KHO_ENDPOINTS"] ?? ""
        environment = environment.filter { !$0.key.hasSuffix("ENDPOINTS") }
        environment["KHO_CONTEXT_FILE"] = followed.position + ".toml"
        func context(_ words: String...) throws {
            let result = try ChildProcess.run(world.cluster.kho, ["context"] + words, environment: environment)
            try #require(result.status == 0, "\(result.errors)")
        }
        func copies(_ count: Int) async throws {
            try await wait(for: "copy \(count)", seconds: 30, saying: { (try? Files.text(err)) ?? "" }) {
                try Files.text(out) == String(repeating: Followed.text(Followed.begins, Followed.whole), count: count)
            }
        }
        try context("add", "main", "--endpoints", endpoints)
        let follower = try ChildProcess(
            world.cluster.kho, followed.watch + ["--follow"], environment: environment, output: out, errors: err)
        defer { follower.destroy() }
        try await copies(1)
        #expect(try !Files.text(err).contains("cluster"))

        // The cluster that answers becomes a former one, and its user turns to another context.
        try context("add", "main", "--cluster-id", String(repeating: "1", count: 32))
        try context("add", "other", "--endpoints", endpoints)
        try context("use", "other")
        try await followed.agree(["scan", "watch", "count"])
        try await wait(for: "the refusal", seconds: 30) {
            try Files.text(err).contains("only a former cluster of context main answers")
        }
        try await copies(1)
    }
}
