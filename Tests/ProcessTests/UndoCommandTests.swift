import Core
import Glibc
import Harness
import JSON
import TestSupport
import Testing

/// `kho dataset undo`, `kho archive writes` and `kho delete --erase` in a folder of `kho start`, without any set-up.
@Suite struct UndoCommandTests {
    private let user: StartedFolder

    init() throws { user = try StartedFolder() }

    /// Runs `kho` in the user's home, and requires the status.
    @discardableResult
    private func kho(_ line: String, status: Int32 = 0, at place: SourceLocation = #_sourceLocation) throws
        -> CommandResult
    {
        defer { UntranslatedSentences(in: user.home.path).check() }
        let words: [String] =
            ["-C", user.home.path, try BuiltPrograms.folder + "/kho"] + line.split(separator: " ").map(String.init)
        let result: CommandResult = try ChildProcess.run("/usr/bin/env", words, environment: user.environment)
        try #require(result.status == status, "\(line): \(result.output)\(result.errors)", sourceLocation: place)
        return result
    }

    private func json(_ line: String, status: Int32 = 0) throws -> Document {
        try JSONReader.document(Array(kho(line + " -o json", status: status).output.utf8), file: line)
    }

    private func file(_ name: String) -> String { user.home.path + "/" + name }

    /// Mirrors records whose unique number is their id plus the shift.
    private func mirror(_ ids: ClosedRange<Int>, name: String, shift: Int) throws -> Document {
        try Files.write("id,so,name\n" + ids.map { "k\($0),s\($0 + shift),\(name)\n" }.joined(), to: file("rows.csv"))
        return try json("import people -f rows.csv --exact --mirror --remove-at-most 99 --batch 16 --context owner")
    }

    /// Also verifies the indexes.
    private func content() throws -> Document {
        let datasets: [Document] = try json("cluster verify --timeout 1m")["datasets"]?.array ?? []
        return try #require(datasets.first { $0["dataset"] == "people" }?["content"])
    }

    /// Applies the changes since a position to a consumer's copy. Returns whether it had to begin anew.
    private func follow(_ copy: inout [String: Document], position: String) throws -> Bool {
        let output: String = try kho("watch people --position \(position) --context reader").output
        for line in output.split(separator: "\n") {
            let row: Document = try JSONReader.document(Array(line.utf8), file: "watch")
            if let key = row["key"]?.string { copy[key] = row["fields"] }
        }
        return output.contains("\"begins\"")
    }

    private func register() throws {
        try user.expect(user.start())
        try #require(symlink(user.path, file("data")) == 0)
        try Files.write(
            """
            - {kind: agency, code: other}
            - {kind: principal, agency: other, code: reader}
            - {kind: data, code: people, owner: my-agency, class: sharedOnRequest, key: id, changes: true,
               fields: [{name: so, kind: string, sensitivity: internal}, {name: name, kind: string, sensitivity: public}],
               indexes: [{fields: [so], unique: [so]}, {fields: [name]}]}
            - {kind: agreement, code: t, dataset: people, consumer: other/reader, actions: [get, scan, watch, write],
               fields: [name], purpose: Test}
            """, to: file("all.yaml"))
        try kho("apply -f all.yaml")
        try kho("cert client --role consumer --agency other --system reader --name reader --dir data/certificates")
        let files: String = "--cert data/certificates/reader.crt --cert-key data/certificates/reader.key"
        try kho("context add reader --endpoints 127.0.0.1:\(user.port) \(files) --ca data/certificates/ca.crt")
    }

    /// Lists the scratch folder while the undo asks at a terminal, and after a command's output has failed.
    private func expectNoCopyOutlastsItsUse(_ undo: String, last: Int64) throws {
        let script: String = """
            cd "$0"; mkdir scratch; exec 3>&1
            {
                timeout 100 sh -c 'until grep -qs "type the number" terminal; do sleep 0.05; done'
                echo asking $? $(ls scratch) >&3
                echo no
            } | script -qfc "'$1' \(undo) --scratch scratch" terminal >/dev/null
            "$1" archive writes --dataset people --until \(last) --scratch scratch >/dev/full
            echo failed $? $(ls scratch)
            """
        let result: CommandResult = try ChildProcess.run(
            "/bin/sh", ["-c", script, user.home.path, BuiltPrograms.folder + "/kho"], environment: user.environment)
        #expect(result.output == "asking 0\nfailed 1\n", "\(result.errors)")
    }

    @Test func aWrongMirrorIsUndoneAndLaterWritesStay() throws {
        try register()
        #expect(Files.names(in: user.path + "/archive").count { $0.hasSuffix("-verified.kho") } == 1)
        #expect(Files.names(in: user.path + "/archive/nodes/n1/automatic").count == 1)
        _ = try mirror(1...100, name: "old", shift: 0)
        let before: Document = try content()
        let wrong: Document = try mirror(21...110, name: "wrong", shift: 1)
        let first: Int64 = try #require(wrong["first_index"]?.int), last: Int64 = try #require(wrong["last_index"]?.int)
        var copy: [String: Document] = [:], fresh: [String: Document] = [:]
        #expect(try follow(&copy, position: "kept"))
        try kho("put people k50 so=own name=corrected --context owner")

        let undo: String = "dataset undo people --since \(first) --until \(last)"
        #expect(try kho(undo + " --context reader", status: 77).errors.contains("only a system of agency my-agency"))
        try kho("node backup-key other.key")
        #expect(try kho(undo + " --context owner --backup-key other.key", status: 65).errors.contains("another key"))
        #expect(try kho(undo + " --context owner", status: 64).errors.contains("--change-at-most 109"))
        try kho(undo + " --context owner --change-at-most 108", status: 65)
        try expectNoCopyOutlastsItsUse(undo + " --context owner", last: last)
        let runs: [Document] = try json("archive writes --dataset people --until \(last)")["runs"]?.array ?? []
        let run: [Document?] = ["firstIndex", "lastIndex", "principal", "puts", "deletions"].map { runs.last?[$0] }
        #expect(run == [.int(first), .int(last), "my-agency/owner", 90, 20])

        // A copy of the archive lacks the next write, which only its condition protects.
        try user.expect(
            ChildProcess.run(
                "/bin/sh", ["-ec", #"mkdir "$0/copy"; cp -r "$0/data/archive/pieces" "$0/copy""#, user.home.path]))
        try kho("put people k7 so=new name=newer --context owner")
        let options: String = " --context owner --change-at-most 109 --rejects left.csv"
        let done: Document = try json(undo + options + " --archive copy --trust-archive --timeout 5s", status: 2)
        #expect(["restored", "deleted", "kept", "rejected"].map { done[$0]?.int } == [98, 10, 1, 1])
        #expect(try Files.text(file("left.csv")).contains("k7,,refused,the record was written meanwhile"))
        #expect(try !follow(&copy, position: "kept"))
        #expect(try follow(&fresh, position: "fresh"))
        #expect(copy == fresh)
        #expect(copy.count == 100)
        #expect(copy.filter { $1["name"] != "old" }.mapValues { $0["name"] } == ["k50": "corrected", "k7": "newer"])

        #expect(try kho(undo + " --context owner", status: 2).errors.contains("0 to restore, 0 to delete"))
        #expect(try content() != before)
        try kho("dataset undo people --since \(first) --context owner --change-at-most 2")
        #expect(try content() == before)

        let acts: [Document] = try json("audit --by my-agency/owner")["acts"]?.array ?? []
        let undone: [Int64?] = acts.filter { $0["command"] == "dataset undo" }.map {
            $0["terms"]?.array?.first?["records"]?.int
        }
        #expect(undone == [109, 2])
    }

    @Test func anImportThatSkipsRowsIsUndoneExactly() throws {
        try register()
        _ = try mirror(1...100, name: "old", shift: 0)
        try kho("update people k50 name=corrected --context owner")
        let before = try content()
        let night = try mirror(6...103, name: "old", shift: 0)
        #expect(["written", "unchanged", "removed"].map { night[$0]?.int } == [98, 94, 5])
        let first = try #require(night["first_index"]?.int)
        let done = try json("dataset undo people --since \(first) --context owner --change-at-most 9")
        #expect(["restored", "deleted", "kept"].map { done[$0]?.int } == [6, 3, 0])
        #expect(try content() == before)
    }

    @Test func aDeletedFieldComesBackAndLaterWritesStay() throws {
        try register()
        _ = try mirror(1...4, name: "old", shift: 0)
        try kho("node backup n1 old.kho")
        // As after the field was deleted and applied again.
        try Files.write((1...4).map { #"{"id":"k\#($0)","name":null}"# + "\n" }.joined(), to: file("null.jsonl"))
        try kho("import people -f null.jsonl --exact --context owner")
        try kho("update people k1 so=corrected --context owner")
        try kho("delete people k2 --yes --context owner")
        try kho("update people k3 name=newer --context owner")

        let extract = "node extract old.kho --backup-key data/backup.key --dataset people --to old.jsonl"
        #expect(try kho(extract).errors.contains("takes back later corrections"))
        try kho(extract + " --definition people.yaml")
        try kho("diff -f people.yaml")
        try kho(extract + " --definition people.yaml", status: 64)
        try kho(extract + " --fields nmae", status: 65)
        let advice = try kho(extract + " --fields name").errors
        #expect(advice.contains("--fill name"))
        let fill = "import people -f old.jsonl --exact --fill name --context owner"
        #expect(try json(fill)["written"] == 2)
        let expected = """
            {"id":"k1","so":"corrected","name":"old"}
            {"id":"k3","so":"s3","name":"newer"}
            {"id":"k4","so":"s4","name":"old"}

            """
        #expect(try kho("export people --format jsonl --context owner").output == expected)
    }

    /// One slow sync fails health for 30 s, and a start waits only briefly for the node to see its backup.
    private func waitForHealthyArchive() async throws {
        var output: String = ""
        try await until("the archive is healthy", seconds: 120, saying: { output }) {
            let health: CommandResult = try user.run("cluster", "health")
            output = health.output
            return health.status == 0 && output.contains(/archive +yes/)
        }
    }

    @Test func aFolderThatWasPutBackMisleadsNoUndoAndGetsANewArchive() async throws {
        func restart(after script: String) throws {
            try user.expect(user.run("stop", user.path))
            try user.expect(ChildProcess.run("/bin/sh", ["-ec", script, user.path]))
            try user.expect(user.startCopy())
        }
        try register()
        try await waitForHealthyArchive()
        _ = try mirror(1_000...1_599, name: "old", shift: 0)
        try restart(after: #"cp -a "$0" "$0.copy""#)
        try kho("put people k1000 so=s1000 name=lost --context owner")
        try restart(after: #"cp -a "$0.copy/." "$0""#)
        var health = ""
        try await until("the cluster is closed", saying: { health }) {
            health = try user.run("cluster", "health").output
            return health.contains("the cluster is closed")
        }
        #expect(health.contains("erasures and revocations are undone"))
        #expect(health.contains("kho node recover"))
        for line in ["archive writes --dataset people", "archive list", "archive verify"] {
            #expect(try kho(line, status: 2).errors.contains("a history that the cluster has lost"))
        }
        try kho("cluster open --accept-loss")
        // The start takes the first backup of the new history.
        try restart(after: "true")
        try await waitForHealthyArchive()
        // Two records in different batches exchange their numbers, and a later record takes the number of a third.
        let moved: [Int: Int] = [1_000: 1_599, 1_599: 1_000, 1_300: 1]
        let rows: [String] = (1_000...1_599).map { "k\($0),s\(moved[$0] ?? $0),wrong\n" }
        try Files.write("id,so,name\n" + rows.joined(), to: file("rows.csv"))
        let wrong: Document = try json("import people -f rows.csv --exact --context owner")
        let first: Int64 = try #require(wrong["first_index"]?.int), last: Int64 = try #require(wrong["last_index"]?.int)
        try kho("put people new so=s1300 --context owner")
        let undo: String = "dataset undo people --since \(first) --until \(last) --change-at-most 600 --context owner"
        let done: Document = try json(undo, status: 2)
        #expect(["restored", "rejected"].map { done[$0]?.int } == [599, 1])
        try kho("archive verify")
        try user.expect(user.run("stop", user.path))
        let recovery = "node recover --config data/n1.toml --cluster local"
        #expect(try kho(recovery).errors.contains("has another history"))
    }

    /// The nodes' files that contain the text.
    private func files(with text: String) throws -> String {
        try ChildProcess.run("/bin/grep", ["-rlF", text, user.path]).output
    }

    @Test func anErasedRecordLeavesTheFilesAndStaysErased() throws {
        try register()
        let moment: Int64 = try #require(try json("put people k1 so=s1 name=Erased-Name --context owner")["index"]?.int)
        let erase: String = "delete people k1 --erase --yes --context "
        #expect(try kho(erase + "reader", status: 77).errors.contains("nothing was deleted"))
        let mistyped: String = "delete people k2 --erase --yes --context owner"
        for options in ["", " --dry-run", " --if present"] {
            let refusal: String = try kho(mistyped + options, status: 1).errors
            #expect(refusal.contains("nothing was erased") && refusal.contains("kho person"))
        }
        #expect(try kho(mistyped + " --if absent").output.contains("had no record with this key"))
        #expect(try kho(erase + "owner --dry-run").output.contains("Nothing was erased"))
        let remains: [Document] = try json(erase + "owner -f answer.html")["remains"]?.array ?? []
        let bases: [Document?] = ["configured", "configured", "configured", "assumed", "assumed", "unknown", "unknown"]
        #expect(remains.map { $0["basis"] } == bases)
        #expect(try kho(mistyped + " -f answer.html", status: 64).errors.contains("nothing was deleted"))
        #expect(try Files.text(file("answer.html")).contains(#require(remains.first?["lastDay"]?.string)))
        let again: Document = try json(erase + "owner --if absent")
        #expect(["erased", "existed"].map { again[$0] } == [true, false])
        #expect(try kho(erase + "owner --if absent --language vi").output.contains("Xóa hẳn"))

        let undone: Document = try json("dataset undo people --since \(moment + 1) --context owner")
        #expect(["restored", "erased"].map { undone[$0] } == [0, 2])
        #expect(
            try kho("node extract data/archive --backup-key data/backup.key --dataset people --at \(moment)").output
                == "")
        #expect(try files(with: "Erased-Name") != "")
        try kho("node rewrite --all")
        #expect(try files(with: "Erased-Name") == "")
    }

    @Test func theAnswerPromisesNothingOfAnArchiveThatLacksTheErasure() throws {
        try register()
        try kho("put people k1 so=s1 --context owner")
        let (erase, promise): (String, String) = ("delete people k1 --erase --yes --context owner", "not bring it back")
        let stored: Document = try json(erase)
        #expect(stored["gone"]?.array?.last?.string?.contains(promise) == true)
        let end: Int64 = try #require(try json("archive list")["periods"]?.array?.last?["lastIndex"]?.int)
        #expect(try end >= #require(stored["index"]?.int))
        #expect(try kho(erase.replacing("people", with: "gone"), status: 1).errors.contains("apply the dataset again"))

        // A file in the place of their folder stops the pieces. The node may make the folder again in between.
        let pieces: String = user.path + "/archive/pieces"
        for attempt in 0..<100 {
            rename(pieces, file("pieces-\(attempt)"))
            if symlink(user.path + "/n1.toml", pieces) == 0 { break }
        }
        let stalled: CommandResult = try kho(erase + " --if absent", status: 2)
        #expect(stalled.errors.contains("the archive of n1 is behind"))
        #expect(stalled.output.contains("may bring the record back"))
        #expect(!stalled.output.contains(promise))
    }

    @Test func noDayIsPromisedWhileRewritesFailOrLackRoom() throws {
        try register()
        let erase: String = "delete people k1 --erase --if absent --dry-run --context owner"
        // A folder in its place keeps the rewrite from writing this file.
        let obstacle: String = user.path + "/n1/data/state/rewritten"
        try Files.makeFolder(obstacle)
        for _ in 0..<2 { try kho("node rewrite n1", status: 2) }
        #expect(try kho(erase, status: 2).errors.contains("the rewrite of n1"))
        FileAccess.removeTree(obstacle)
        try kho("node rewrite n1")
        try kho(erase)

        try user.expect(user.run("stop", user.path))
        var disk: statvfs = .init()
        try #require(statvfs(user.path, &disk) == 0)
        let (path, free): (String, UInt) = (user.path + "/n1.toml", disk.f_bavail * disk.f_frsize)
        let low: String = "low_space = \"\(free >> 21) MiB\""
        try Files.write(Files.text(path).replacing("low_space = \"32 MiB\"", with: low), to: path)
        try user.expect(user.start())
        #expect(try kho(erase, status: 2).errors.contains("the rewrite of n1"))
    }

    @Test func aFolderThatRequiresEncryptionIsNotDecryptedInAPlainTemporaryFolder() throws {
        try user.expect(user.start())
        let path: String = user.path + "/n1.toml"
        try Files.write(Files.text(path).replacing("encryption = \"none", with: "encryption = \"required"), to: path)
        let result: CommandResult = try ChildProcess.run(
            BuiltPrograms.folder + "/kho", ["archive", "writes", "--dataset", "people"],
            environment: user.environment.merging(["TMPDIR": "/proc"]) { $1 })
        #expect(result.status == 78)
        #expect(result.errors.contains("encryption is \"required\""))
    }

    @Test func aDiffSaysThatStoredChangesGoAtOnce() throws {
        try register()
        let text: String = try Files.text(file("all.yaml")).replacing("changes: true", with: "changes: false")
        try Files.write(text, to: file("all.yaml"))
        #expect(try kho("diff -f all.yaml", status: 2).output.contains("stored changes go now"))
    }

    @Test func anExistingFolderGetsAnArchiveOnlyByTheOption() throws {
        try user.expect(user.start())
        try user.expect(user.run("stop", user.path))
        FileAccess.removeTree(user.path + "/archive")
        let paths: [String] = [user.path + "/n1.toml", user.path + "/q1.toml"],
            new: [String] = try paths.map(Files.text)
        let old: [String] = zip(new, ["\n[archive]", "\n[backup]"]).map { String($0.split(separator: $1)[0]) }
            .map { $0.replacing("encryption = \"none\"\n", with: "") }
        try Files.write(old[0], to: paths[0])
        try Files.write(old[1] + "# edited\n", to: paths[1])
        #expect(try kho("archive list", status: 78).errors.contains("--archive"))
        let refusal: CommandResult = try user.run("start", user.path, "--archive", "--background")
        #expect(refusal.status == 78)
        #expect(refusal.errors.contains("folder = \"archive\""))
        #expect(try paths.map(Files.text) == [old[0], old[1] + "# edited\n"])
        try Files.write(old[1], to: paths[1])
        try user.expect(user.run("start", user.path, "--archive", "--background"))
        #expect(try Files.text(paths[1]) == new[1])
        #expect(try kho("archive list").output.contains("restorable"))
    }
}
