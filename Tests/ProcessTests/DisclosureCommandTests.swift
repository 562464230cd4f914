import Core
import Glibc
import Harness
import JSON
import Records
import TestSupport
import Testing

/// `kho disclosure` on a cluster of its own, whose every read is known.
extension ProcessTests {
    /// A catalogue that every level takes: the system `so/app` owns a dataset with a personal field.
    static let citizens = """
        kind: agency
        code: so
        name: Sở
        ---
        kind: principal
        agency: so
        code: app
        ---
        kind: dataset
        code: dan
        name: Dân
        owner: so
        class: sharedOnRequest
        fields: [{name: number, kind: string, sensitivity: personal}]
        """

    /// The same, so that a person's answer covers it.
    static let listedCitizens: String = citizens + "\nperson: number\nlisted: true\nabout: {contact: so@example.org}"

    @Test func disclosuresAreFoundCountedAndVerifiedAfterAFailoverAndARestoration() async throws {
        try await awayFromMidnight()
        let shown = try OwnCluster(name: "shown")
        defer { shown.end() }
        let cluster = shown.cluster
        let backupKey = shown.folder + "/backup.key", backup = shown.folder + "/state.backup"
        cluster.extraConfiguration = """

            [consensus]
            tick_milliseconds = 20
            [storage]
            map_size = "1GiB"
            segment_size = "16MiB"
            [backup]
            key = "\(backupKey)"

            """
        try cluster.makeNodes(storage: 3, query: 1)
        try cluster.makeConsumer(agency: "so", system: "app", name: "app")
        try cluster.command(["node", "backup-key", backupKey])
        func succeed(_ words: String..., as identity: String = "admin") async throws -> String {
            try await shown.succeed(words, as: identity)
        }
        func json(_ text: String) throws -> Document { try JSONReader.document(Array(text.utf8), file: "output") }
        func shell(_ script: String) throws -> String { try ChildProcess.run("/bin/sh", ["-c", script]).output }
        let year = String(CalendarDate(day: LocalDay(at: WallClock.now()).rawValue).text.prefix(4))
        func counted() async throws -> String {
            var report: String = ""
            try await wait(for: "a report", seconds: 40, saying: { report }) {
                let result = try cluster.run(["disclosure", "report", year, "--by", "consumer", "-o", "csv"])
                report = result.output
                // The restoration leaves a gap for good.
                return result.status == 0 || result.status == 2 && !result.errors.contains("no mark yet")
            }
            return String(report.split(whereSeparator: \.isNewline).last ?? "")
        }
        let query = try #require(cluster.queryNodes.first), first = try #require(cluster.storageNodes.first)
        try cluster.startAll()
        let voters = cluster.storageNodes.map(\.adminAddress).joined(separator: ",")
        _ = try await succeed("init", "--nodes", voters, "--query", query.adminAddress)
        try Files.write(Self.listedCitizens, to: shown.folder + "/citizens.yaml")
        _ = try await succeed("apply", "-f", shown.folder + "/citizens.yaml")
        for place in 1...2 { _ = try await succeed("put", "dan", "KEY-\(place)", "number=NO-\(place)", as: "app") }
        _ = try await succeed("get", "dan", "KEY-1", as: "app")
        _ = try await succeed("scan", "dan", as: "app")
        _ = try await succeed("access", "explain", "--as", "so/app", "--dataset", "dan", "--key", "KEY-1")
        #expect(try await counted() == "so/app,2,3,0,0")

        // A search shows nobody else, and is found by the next one.
        for node in cluster.nodes { node.process?.signal(SIGHUP) }
        let byConsumer = try await succeed("disclosure", "search", "--consumer", "so", "-o", "json")
        #expect(try json(byConsumer)["lines"]?.array?.count == 2 && !byConsumer.contains(/KEY-|NO-/))
        for searches in [0, cluster.nodes.count] {
            let found = try await succeed("disclosure", "search", "--person", "NO-1", "-o", "json")
            let events = try json(found)["lines"]?.array?.compactMap { $0["event"]?.string }.sorted()
            #expect(events == ["explained", "read", "read"] + Array(repeating: "searched", count: searches))
            #expect(!found.contains(/KEY-|NO-2/))
        }
        // A typing mistake does not look as if nobody had read.
        let mistyped = try cluster.run(["disclosure", "search", "--dataset", "dann", "--consumer", "so/ap"])
        #expect(mistyped.errors.contains(#"dann now; did you mean "dan"?"#))
        #expect(mistyped.status == 2 && mistyped.errors.contains("code so/ap now"))
        #expect(try await succeed("disclosure", "search", "--person", " NO-2 ").contains("read"))
        let pasted = try cluster.run(["disclosure", "search", "--since", "2026-12-01T18:30:00.123Z"])
        #expect(pasted.errors.contains("--since is read as the moment 2026-12-02T00:00:00+07:00"), "\(pasted.errors)")
        for words in [
            ["search", "--person", "NO-1", "--person", "NO-9"], ["search", "--consumer=so", "--consumer", "x"],
            ["verify", "--files", "a", "--files", "b"], ["report", year, "--by", "owner", "--by", "dataset"],
        ] {
            let twice = try cluster.run(["disclosure"] + words)
            #expect(twice.status == 64 && twice.errors.contains("is given more than once"), "\(twice.errors)")
        }
        for node in cluster.nodes { #expect(try !Files.text(node.dataFolder + "/audit.jsonl").contains(/KEY-|NO-/)) }

        // The inspector's check, and a copy with a changed line.
        let marks = try json(try await succeed("disclosure", "marks", year, "-o", "json"))
        let mark = try #require(marks["marks"]?.array?.last { $0["node"]?.string == query.name })
        let name = try #require(mark["file"]?.string), copy = shown.folder + "/copy"
        _ = try shell("mkdir \(copy) && find \(shown.folder) -name '\(name.prefix(16))-*' | xargs cp -t \(copy)")
        let confirmed = try shell("zcat -f \(copy)/\(name)* | head -c \(mark["bytes"]?.int ?? 0) | sha256sum")
        #expect(String(confirmed.prefix(64)) == mark["sha256"]?.string)
        try Files.write(try await succeed("disclosure", "marks", year, "-o", "csv"), to: shown.folder + "/list")
        #expect(String(try shell("sha256sum \(shown.folder)/list").prefix(64)) == marks["sha256"]?.string)
        _ = try await succeed("disclosure", "verify")
        _ = try await succeed("disclosure", "verify", "--files", copy)
        _ = try await succeed("disclosure", "search", "--person", "NO-9")
        let behind = try cluster.run(["disclosure", "verify", "--files", copy])
        #expect(behind.status == 2 && behind.errors.contains("later marks not in it"), "\(behind.errors)")
        _ = try shell("rm -f \(copy)/*.journal")
        let open = try cluster.run(["disclosure", "search", "--files", copy, "-o", "json"])
        #expect(open.status == 2 && open.output.contains("KEY-2"))
        #expect(try json(open.output)["gaps"]?.array?.first?["reason"]?.string?.hasPrefix("\(name) was still") == true)
        _ = try await succeed("disclosure", "search", "--files", copy, "--until", "2020-01-01")
        let foreign = shown.folder + "/foreign"
        _ = try shell("mkdir \(foreign) && cp \(copy)/\(name) \(foreign)/0000000000000001-000001.jsonl")
        let unmarked = try cluster.run(["disclosure", "verify", "--files", foreign])
        #expect(unmarked.status == 2 && unmarked.errors.contains("not every log was checked"), "\(unmarked.errors)")
        #expect(unmarked.errors.contains("0000000000000001: no mark covers its lines"), "\(unmarked.errors)")
        _ = try shell("sed -i s/KEY-2/KEY-3/ \(copy)/\(name)")
        let tampered = try cluster.run(["disclosure", "verify", "--files", copy])
        #expect(tampered.status == 2 && tampered.errors.contains("\(name), from byte "), "\(tampered.errors)")

        // The leader fails.
        _ = try await succeed("member", "transfer-leader", "n2")
        cluster.kill("n2")
        _ = try await succeed("put", "dan", "KEY-2", "number=NO-2", as: "app")
        _ = try await succeed("get", "dan", "KEY-2", as: "app")
        #expect(try await counted() == "so/app,3,4,0,0")
        let partial = try cluster.run(["disclosure", "search", "--person", "NO-2"])
        #expect(partial.status == 2 && partial.output.contains("so/app"), "\(partial.errors)")
        #expect(partial.errors.contains("n2: no node answers for the log"), "\(partial.errors)")
        // A storage node shows no record, so a person's answer lacks nothing.
        let forPerson = try cluster.run(["disclosure", "search", "--person", "NO-2", "--for-person"])
        #expect(forPerson.status == 0 && !forPerson.output.contains("incomplete"), "\(forPerson.errors)")

        // The cluster is restored from a backup that lacks the last read. The query node's files have it.
        _ = try await succeed("node", "backup", query.name, backup)
        _ = try await succeed("get", "dan", "KEY-1", as: "app")
        #expect(try await counted() == "so/app,4,5,0,0")
        cluster.killAll()
        for node in [first, query] { FileAccess.removeTree(node.dataFolder) }
        try cluster.command(["node", "restore", backup, "--backup-key", backupKey, "--config", first.configuration])
        for node in [first, query] { try cluster.start(node.name) }
        _ = try await counted()
        let short = try cluster.run(["disclosure", "report", year, "-o", "json"])
        #expect([short.errors, short.output].allSatisfy { $0.contains("\(query.name) is not a member") }, "\(short)")
        #expect(try short.status == 2 && json(short.output)["complete"] == false)
        // The caller says which former members were storage nodes, and marks with reads overrule it.
        let answer = ["disclosure", "search", "--person", "NO-2", "--for-person"]
        try await wait(for: "a search", seconds: 40, saying: { "" }) {
            try cluster.run(answer).errors.contains("add --was-storage n2")
        }
        let excused = try cluster.run(answer + ["--was-storage", "n2", "--was-storage", query.name])
        #expect(excused.errors.contains("\(query.name): no node answers") && !excused.errors.contains("n2:"))
        _ = try await succeed("member", "add", "--learner", query.adminAddress)
        try await wait(for: "the missing mark", seconds: 40, saying: { "" }) { try await counted() == "so/app,4,5,0,0" }
        _ = try await succeed("cluster", "open", "--accept-loss")
        _ = try await succeed("export", "dan", as: "app")
        #expect(try await counted().hasSuffix(",0,1"), "an export is a download")

        // A node that joins with a copy of a member's folder begins a log of its own.
        let late = try #require(cluster.storageNodes.last), own = late.folder + "/disclosures"
        for path in [late.dataFolder, own] { FileAccess.removeTree(path) }
        _ = try shell("cp -a \(query.folder)/disclosures \(own)")
        try cluster.start(late.name)
        _ = try await succeed("member", "add", "--learner", late.adminAddress)
        try await wait(for: "a new log", seconds: 40, saying: { "" }) {
            try Files.text(late.logFile).contains("a copy of another member's log")
        }
        _ = try await succeed("get", "dan", "KEY-1", as: "app")
        let reads = try json(try cluster.run(["disclosure", "search", "--consumer", "so", "-o", "json"]).output)
        let checked = try json(try cluster.run(["disclosure", "verify", "-o", "json"]).output)["logs"]?.array ?? []
        #expect(reads["lines"]?.array?.count == 6, "\(reads)")
        #expect(checked.count == 3 && checked.allSatisfy { $0["ok"] == true }, "\(checked)")

        // A node marks before it is removed, and a search then finds that the copy of its log is not whole.
        _ = try await succeed("get", "dan", "KEY-1", as: "app")
        _ = try await succeed("member", "remove", query.name, "--yes")
        #expect(try await counted() == "so/app,7,9,0,1")
        let missed = try cluster.run(["disclosure", "search", "--person", "NO-1"])
        #expect(missed.status == 2 && missed.errors.contains("is cut off"), "\(missed.errors)")
        #expect(try cluster.run(["disclosure", "search", "--person", "NO-1", "--for-person"]).status == 2)

        // The log of a storage node that has left had no reads, so it fails no check.
        _ = try await succeed("member", "remove", late.name, "--yes")
        let warnings =
            try json(try cluster.run(["disclosure", "verify", "-o", "json"]).output)["warnings"]?.array ?? []
        #expect(warnings.contains { $0["reason"]?.string?.contains("has left with this storage node") == true })
        #expect(try !cluster.run(["disclosure", "report", year]).errors.contains("\(late.name) is not a member"))
    }
}
