import Archive
import Catalogue
import Core
import Glibc
import Harness
import JSON
import Store
import TestArchive
import Testing

/// `kho archive list`, `kho node restore` and `kho node extract` on an archive.
extension ProcessTests {
    /// An archive whose rights change after index 30, and two nodes that have never run.
    @Processes final class LostSite {
        let small: SmallCluster
        let archive: TestArchive
        /// Of the entries 11 to 20, 21 to 30, 31 to 40 and 41 to 50.
        let pieces: [String]

        init() throws {
            small = try SmallCluster()
            try small.cluster.makeConsumer(agency: "a", system: "sys", name: "owner")
            let archive: TestArchive = try TestArchive(name: small.cluster.name)
            try archive.change(.agency, ["code": "operations"])
            try archive.change(.principal, ["code": "admin", "agency": "operations", "role": "administrator"])
            try archive.change(
                .agreement,
                [
                    "code": "tt-1", "dataset": "houses", "consumer": "b/sys", "actions": ["get"], "fields": ["name"],
                    "purpose": "tests", "state": "approved",
                ])
            try archive.backUp()
            try archive.fill(through: 30)
            try archive.change(.agreement, ["code": "tt-1"], verb: .revoke)
            try archive.change(.revocation, ["code": "kho://small/consumer/b/sys", "before": "2026-09-01T00:00:00Z"])
            let pause: Document = ["code": "houses", "until": "2026-09-25T00:00:00Z", "reason": "leak", "urgent": true]
            try archive.apply(.act(.init(verb: .pauseDataset, document: pause), actor: TestArchive.administrator))
            try archive.fill(through: 50)
            pieces = try [11...20, 21...30, 31...40, 41...50].map { try archive.piece($0) }
            self.archive = archive
        }

        var data: String { small.cluster.nodes[0].dataFolder }
        var source: [String] { [archive.folder, "--backup-key", archive.keyFile] }
        var restore: [String] { ["node", "restore"] + source + ["--config", small.cluster.nodes[0].configuration] }
        var extract: [String] { ["node", "extract"] + source + ["--scratch", archive.scratch, "--dataset"] }

        /// Runs `kho`, and expects its status, these words among its messages, and that all has a translation.
        @discardableResult
        func expect(_ status: Int32, _ words: [String], says texts: String...) throws -> String {
            let untranslated: UntranslatedSentences = .init(in: small.folder)
            let environment = small.cluster.environment(as: "admin").merging(untranslated.environment) { $1 }
            let result: CommandResult = try ChildProcess.run(small.cluster.kho, words, environment: environment)
            untranslated.check()
            #expect(result.status == status, "\(words): \(result.errors)")
            for text in texts { #expect((result.output + result.errors).contains(text), "\(words)") }
            return result.output
        }

        func expectNoChange() {
            #expect(Files.names(in: small.cluster.nodes[0].folder) == ["khod.toml"])
            #expect(Files.names(in: archive.scratch) == [])
        }
    }

    @Test func aRestorationToAnEarlierMomentRepeatsLaterWithdrawals() async throws {
        let site: LostSite = try LostSite()
        defer { site.small.end() }
        let cluster: LocalCluster = site.small.cluster
        for words in [[], ["--at", "35"]] {
            let output: String = try site.expect(0, site.restore + words + ["-o", "json"], says: "log index 50")
            #expect(try JSONReader.document(Array(output.utf8), file: "output")["review"] == .null)
            #expect(!Files.exists(site.data + "/before"))
            FileAccess.removeTree(site.data)
        }
        try site.expect(
            0, site.restore + ["--at", "25"], says: "approved→suspended", "+ pause", "certificates issued before",
            "kho agreement approve tt-1")
        try site.expect(64, site.restore, says: "already exists")
        try cluster.startAll()
        try await site.small.succeed(["agreement", "list"])
        try await wait(for: "the query node", seconds: 40) {
            (try? Files.text(cluster.nodes[1].logFile))?.contains("ready") == true
        }
        let add: [String] = ["member", "add", "--learner", cluster.nodes[1].adminAddress]
        try await site.small.succeed(add)
        #expect(try await site.small.succeed(["count", "houses"], as: "owner").contains("15"))
        #expect(try await site.small.succeed(["agreement", "list", "-o", "csv"]).contains("suspended"))
        #expect(Files.exists(site.data + "/before/changes.txt"))
    }

    @Test func theCommandsOfTheGateTakeItsChangesBack() async throws {
        let site: LostSite = try LostSite()
        defer { site.small.end() }
        let field: Document = ["name": "name", "sensitivity": "personal"]
        try site.archive.change(.dataset, ["code": "houses", "fields": [field], "keySensitivity": "personal"])
        try site.archive.change(.principal, ["code": "sys", "agency": "b"], verb: .deactivate)
        try site.archive.piece(51...52)
        let output: String = try site.expect(0, site.restore + ["--at", "25", "-o", "json"])
        let report: Document = try JSONReader.document(Array(output.utf8), file: "output")
        let rows: [Document] = report["repeatedChanges"]?.array ?? []
        let commands: [Substring] = rows.flatMap { ($0["command"]?.string ?? "").split(separator: " && ") }
        #expect(commands.count == 4)
        try site.small.cluster.start("n1")
        for command in commands {
            let consent: [String] = command.hasPrefix("kho apply") ? ["--yes"] : []
            try await site.small.succeed(command.split(separator: " ").dropFirst().map { String($0) } + consent)
        }
        let shown: String = try await site.small.succeed(["dataset", "show", "houses", "-o", "yaml"])
        #expect(!shown.contains("personal"))
        #expect(try await site.small.succeed(["agreement", "list", "-o", "csv"]).contains("approved"))
    }

    @Test func anEndThatIsNotedAndMissingIsAGap() async throws {
        let site: LostSite = try LostSite()
        defer { site.small.end() }
        try site.archive.noteEnds()
        let whole: String = site.small.folder + "/whole"
        try #require(try ChildProcess.run("/bin/cp", ["-r", site.archive.folder, whole]).status == 0)
        unlink(site.pieces[3])
        for words in [site.restore, site.restore + ["--archive", whole], site.extract + ["houses"]] {
            try site.expect(2, words, says: site.pieces[3], "--force")
        }
        site.expectNoChange()
        try site.expect(0, site.restore + ["--force"], says: site.pieces[3])
    }

    /// The piece arrives only once the command says that it waits.
    @Test(arguments: [false, true]) func anErasureInANodesOpenPieceCounts(restores: Bool) async throws {
        let site: LostSite = try LostSite()
        defer { site.small.end() }
        try FileAccess.makeFolders(site.archive.folder + "/nodes/n1")
        try Files.write("", to: site.archive.folder + "/nodes/n1/note")
        try site.archive.erase("k22")
        let script: String = """
            mv "$0" "$0.open"
            "$@" 2>&1 | while read -r line; do
                case $line in *"waiting for the archive"*) mv "$0.open" "$0";; esac
                echo "$line"
            done
            """
        let words: [String] = (restores ? site.restore : site.extract + ["houses"]) + ["--at", "35"]
        let result: CommandResult = try ChildProcess.run(
            "/bin/sh", ["-c", script, site.archive.piece(51...51), site.small.cluster.kho] + words,
            environment: site.small.cluster.environment(as: "admin"))
        #expect(result.output.contains("are left out: 1"))
        #expect(!result.output.contains("k22"))
    }

    @Test func theErasuresOfAnotherClusterAreNamedAndCanBeIgnored() async throws {
        let site: LostSite = try LostSite()
        defer { site.small.end() }
        let trial: TestArchive = try TestArchive(name: site.archive.name, beside: site.archive)
        trial.now = site.archive.now
        for key in ["k21", "k22"] { try trial.erase(key) }
        try trial.piece(1...trial.last.rawValue)
        let (own, id): (String, String) = (
            try site.archive.archived().id.description, try trial.archived().id.description
        )
        let moment: [String] = ["--at", "35", "--cluster-id", own],
            extract: [String] = site.extract + ["houses"] + moment
        try site.expect(2, extract, says: "\(id) erased: 2", "how it is related", "--ignore-erasures-of \(id)")
        try site.expect(0, extract + ["--force"], says: "\(id) erased: 2", "are left out: 2")

        site.archive.now = trial.now
        try site.archive.erase("k22")
        try site.archive.piece(51...51)
        for words in [extract, site.restore + moment] {
            try site.expect(2, words, says: "\(id) erased: 1", "--ignore-erasures-of \(id)")
            try site.expect(64, words + ["--ignore-erasures-of", own], says: "another cluster")
            site.expectNoChange()
            try site.expect(0, words + ["--ignore-erasures-of", id], says: "are left out: 1")
        }
        try site.expect(0, extract + ["--force"], says: "\(id) erased: 1", "are left out: 2")
    }

    @Test func aRestorationHasNoByteOfAnErasedRecord() async throws {
        let site: LostSite = try LostSite()
        defer { site.small.end() }
        try site.archive.erase("k21")
        let piece: String = try site.archive.piece(51...51), backup: String = try site.archive.backUp()
        try site.expect(0, site.restore + ["--at", "35"], says: "are left out: 1")
        #expect(
            try ["name 21", "name 22"].map { try ChildProcess.run("/bin/grep", ["-rq", $0, site.data]).status } == [
                1, 0,
            ])
        FileAccess.removeTree(site.data)
        truncate(piece, off_t(try FileAccess.bytes(piece).count - 1))
        for (words, warning) in [(site.restore, "repeat any erasure"), (site.extract + ["houses"], "known through")] {
            try site.expect(2, words + ["--at", "35"], says: piece, "--force")
            try site.expect(0, words.map { $0 == site.archive.folder ? backup : $0 }, says: warning)
        }
        try site.expect(0, site.extract + ["houses", "--at", "35", "--force"], says: "may hide erasures")
    }

    @Test func anExtractionOfABackupRepeatsTheErasuresBesideIt() async throws {
        let site: LostSite = try LostSite()
        defer { site.small.end() }
        let backup: String = try site.archive.backUp(), moved: String = site.small.folder + "/moved.kho"
        try site.archive.erase("k21")
        try site.archive.piece(51...51)
        try FileAccess.create(moved, try FileAccess.bytes(backup), mode: 0o600)
        func extract(_ file: String) -> [String] {
            site.extract.map { $0 == site.archive.folder ? file : $0 } + ["houses"]
        }
        for words in [extract(backup), extract(moved) + ["--archive", site.archive.folder]] {
            let records = try site.expect(0, words, says: "are left out: 1", "name 22")
            #expect(!records.contains("name 21"))
        }
        try site.expect(0, extract(moved) + ["--force"], says: "name 21")
    }

    @Test func aLostHistoryIsRestoredOnlyByForce() async throws {
        let site: LostSite = try LostSite()
        defer { site.small.end() }
        let writes: [String] =
            ["archive", "writes"] + site.source + ["--dataset", "houses", "--until", "50", "--since"]
        try site.expect(0, writes + ["11"])
        try site.expect(2, writes + ["1"], says: "earlier writes are not listed")
        try site.archive.loseEnd()
        for words in [site.restore, site.extract + ["houses"], ["archive", "verify"] + site.source] {
            try site.expect(2, words, says: "the cluster has lost")
        }
        site.expectNoChange()
        try site.expect(0, site.restore + ["--force"], says: "the cluster has lost")
    }

    @Test(arguments: [false, true]) func theRightsOfALaterClusterCount(isConcurrent: Bool) async throws {
        let site: LostSite = try LostSite(), later: TestArchive = try .init(name: "small", beside: site.archive)
        defer { site.small.end() }
        if isConcurrent { try later.backUp() }
        later.now = site.archive.now
        try later.fill(through: 20)
        try later.change(.principal, ["code": "sys", "agency": "a"], verb: .deactivate)
        try later.piece(15...21)
        let restore: [String] = site.restore + ["--cluster-id", "\(site.archive.cluster)"]
        try site.expect(2, restore, says: "cannot be replayed", "--force")
        try later.piece(8...14)
        try later.backUp()
        let refusal: String = isConcurrent ? "--ignore-erasures-of \(later.cluster)" : "no piece from its beginning"
        try site.expect(2, restore, says: refusal)
        site.expectNoChange()
        try site.expect(0, restore + ["--force"], says: "kho principal activate a/sys")
        FileAccess.removeTree(site.data)
        try site.expect(0, restore + ["--ignore-erasures-of", "\(later.cluster)"])
        #expect(!Files.exists(site.data + "/before"))
    }

    @Test func aRecordThatMayHaveBeenMadeAgainIsNotErasedUnasked() async throws {
        let site = try LostSite()
        defer { site.small.end() }
        let lost = site.archive
        try lost.erase("k25")
        try lost.put("k25", "again")
        try lost.piece(51...52)
        let present = try TestArchive(rewinding: lost, to: lost.last)
        try lost.erase("k26")
        try lost.piece(53...53)
        try lost.noteFork()
        present.now += 3_600_000
        try present.fill(through: 56)
        let first = try present.piece(54...54)
        try site.expect(2, site.restore, says: "after a gap that no backup follows")
        unlink(first)
        try present.piece(53...54)
        try present.backUp()
        try site.expect(2, site.restore, says: "nothing shows which entries", "houses k25", "--force to keep them")
        site.expectNoChange()
        let records = try site.expect(0, site.extract + ["houses", "--force"], says: "houses k25", "they are kept")
        #expect(records.contains("again") && !records.contains("k26"))

        // With the parting known, the erasure counts, and the write that it takes along is named.
        try present.put("k26", "anew")
        try present.piece(55...57)
        try site.expect(0, site.extract + ["houses"], says: "although they were written after", "houses k26")
        // The lost history lacks a piece, which is earlier than the end of the data.
        try lost.fill(through: 55)
        try lost.piece(55...55)
        try site.expect(0, site.restore + ["--force"], says: "the cluster is closed")
    }

    @Test func aFaultOfAnArchiveIsNamedAndChangesNothing() async throws {
        let site: LostSite = try LostSite()
        defer { site.small.end() }
        let records: String = try site.expect(0, site.extract + ["houses", "--at", "25"], says: "log index 50")
        #expect(records.split(separator: "\n").count == 15)
        try site.expect(64, site.extract + ["house"], says: "did you mean")
        try site.expect(64, site.extract + ["houses", "--format", "csv", "--to", site.pieces[0]])
        let stranger: TestArchive = try TestArchive()
        try site.expect(
            65, site.restore.map { $0 == site.archive.keyFile ? stranger.keyFile : $0 }, says: "another key")
        try site.expect(2, site.restore + ["--at", "51"], says: "after the end", "--at 50")
        try site.expect(2, site.restore + ["--at", "2020-01-01 10:00"], says: "before the beginning", "--at 10")

        func disagreeing() throws -> String {
            try site.archive.piece(44...45, of: "n2") { item in
                guard case .entry(var entry) = item else { return item }
                entry.kind = .time
                return .entry(entry)
            }
        }
        let other = try disagreeing()
        try site.expect(0, site.extract + ["houses"], says: "has another history that ends with log index 45")
        site.archive.writesStamps = false
        _ = try disagreeing()
        try site.expect(2, site.restore, says: "nothing shows which entries through log index 45", "--force")
        try site.expect(2, ["archive", "verify"] + site.source, says: "the cluster has lost", other)
        unlink(other)

        let foreign: String = try TestArchive(name: "small", beside: site.archive).piece(1...5)
        try site.expect(64, site.restore, says: "--cluster-id", "\(site.archive.cluster)")
        rename(foreign, site.pieces[2])
        try site.expect(2, site.restore, says: site.pieces[2], "another cluster", "--at 30")
        try site.expect(2, site.restore + ["--at", "30"], says: site.pieces[2], "--force")
        unlink(site.pieces[2])
        try site.expect(0, ["archive", "list"] + site.source, says: "restorable", "gap", "kho archive verify")
        try site.expect(2, site.restore, says: "gap", "--at 30")
        try site.expect(2, site.restore + ["--at", "30"], says: "gap", "--force")
        site.expectNoChange()
        try site.expect(0, site.restore + ["--at", "30", "--force"], says: "may hide erasures and revoked rights")
    }

    @Test func aRefusedRestorationNamesAllThatForceWouldPass() async throws {
        let site: LostSite = try LostSite(), old: SmallCluster = try SmallCluster()
        defer { for cluster in [site.small, old] { cluster.end() } }
        try await old.form()
        // The first member is the one to restore, and the second still runs.
        let addresses: [String] = [site.small, old].map { $0.cluster.nodes[0].adminAddress }
        let members: [Membership.Member] = zip([NodeID(1), NodeID(2)], addresses).map {
            .init(id: $0, name: "n\($0.rawValue)", peerAddress: $1, adminAddress: $1)
        }
        try site.archive.backUp()
        try site.archive.apply(.membership, payload: Membership(members: members, voters: members.map(\.id)).encoded())
        try site.archive.fill(through: 60)
        try site.archive.piece(51...55)
        let last: String = try site.archive.piece(56...60), restore: [String] = site.restore + ["--at", "25"]
        let running: String = "the old cluster still runs on n2"
        for words in [site.restore, restore] { try site.expect(1, words, says: running) }
        unlink(site.pieces[2])
        truncate(last, off_t(try FileAccess.bytes(last).count - 1))
        try site.expect(1, restore, says: running, "no piece from log index 31", "written from 2026-09-21T21:", last)
        site.expectNoChange()
        try site.expect(0, restore + ["--force"], says: running, "no piece from log index 31", last)
    }

    @Test func anInterruptedOrCrampedReplayLeavesNothing() async throws {
        let site: LostSite = try LostSite()
        defer { site.small.end() }
        if mount("tmpfs", site.archive.scratch, "tmpfs", 0, "size=100k") == 0 {
            defer { umount(site.archive.scratch) }
            try site.expect(
                1, site.restore + ["--scratch", site.archive.scratch], says: "no space is left", "--scratch")
            site.expectNoChange()
        }
        // The replay waits at this piece, as at a mount that hangs.
        unlink(site.pieces[1])
        mkfifo(site.pieces[1], 0o600)
        let errors: String = site.small.folder + "/errors"
        for signal in [SIGKILL, SIGINT] {
            let process: ChildProcess = try ChildProcess(site.small.cluster.kho, site.restore, errors: errors)
            var pipe: Int32 = -1
            try await wait(for: "the replay", seconds: 40) {
                pipe = open(site.pieces[1], O_WRONLY | O_NONBLOCK | O_CLOEXEC)
                return pipe >= 0
            }
            process.signal(signal)
            #expect(process.wait() == 128 + signal)
            close(pipe)
            // As if the killed run had come as far as making the directory.
            if signal == SIGKILL { try FileAccess.makeFolders(site.data) }
        }
        rmdir(site.data)
        #expect(try Files.text(errors).contains("interrupted; nothing was changed"))
        site.expectNoChange()
    }
}
