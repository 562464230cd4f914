import Core
import Glibc
import Harness
import Testing

/// The archive's way from real nodes through the package's script and rclone to a far folder, and back.
extension ProcessTests {
    private static let transport: String = "\(#filePath)".replacing(
        /Tests\/ProcessTests\/.*/, with: "Cluster/Packages/kho-archive")
    /// The script runs `kho`.
    static let searchPath: String = ((try? BuiltPrograms.folder) ?? "") + ":/usr/bin:/bin"
    private static let residents: String = """
        kind: agency\ncode: so\nname: Sở Một\n---\nkind: principal\nagency: so\ncode: app\n---
        kind: dataset\ncode: dan\nname: Dân cư\nowner: so\nclass: sharedOnRequest
        listed: true\nabout: {contact: so@example.org}
        keySensitivity: personal\nperson: key\nfields: [{name: note, kind: string, sensitivity: personal}]
        """

    @Test(.enabled(if: Files.exists("/usr/bin/rclone"), "rclone is not installed"))
    func theFarCopyPassesTheDrillAndAnswersACitizen() async throws {
        let small: SmallCluster = try SmallCluster(
            configuration: "[backup]\nkey = \"../backup.key\"\n[archive]\nfolder = \"../near\"\noutbox = true\n")
        defer { small.end() }
        let (cluster, folder): (LocalCluster, String) = (small.cluster, small.folder)
        let (near, far, key): (String, String, String) = (folder + "/near", folder + "/far", folder + "/backup.key")
        let config: [String] = ["--config", try small.storage.configuration]
        let untranslated: UntranslatedSentences = UntranslatedSentences(in: folder)
        defer { untranslated.check() }
        let environment: [String: String] = cluster.environment(as: "admin").merging(untranslated.environment) { $1 }
            .merging(["KHO_ARCHIVE_FOLDER": near, "KHO_ARCHIVE_TO": far, "PATH": cluster.programs + ":/usr/bin:/bin"]) {
                $1
            }
        let script: String = Self.transport
        func kho(_ words: [String]) throws -> CommandResult {
            try ChildProcess.run(cluster.kho, words, environment: environment)
        }
        func drill() throws -> CommandResult {
            try ChildProcess.run(script, ["drill"] + config, environment: environment)
        }
        func files(in path: String) throws -> [String] {
            try ChildProcess.run("/usr/bin/find", [path, "-type", "f"]).output.split(separator: "\n").map(String.init)
        }

        for path in [near, far] { try Files.makeFolder(path) }
        try cluster.command(["node", "backup-key", key])
        try cluster.makeConsumer(agency: "so", system: "app", name: "so")
        try await small.form()
        let journal: String = folder + "/send.log"
        let sender: ChildProcess = try .init(
            script, ["send"], environment: environment, output: journal, errors: journal)
        defer { sender.destroy() }
        try Files.write(Self.residents, to: folder + "/dan.yaml")
        try await small.succeed(["apply", "-f", folder + "/dan.yaml"])
        try await small.succeed(["put", "dan", "N1", "note=x"], as: "so")
        try await small.succeed(["get", "dan", "N1"], as: "so")
        try await small.succeed(["node", "backup", "--local", near] + config)
        try await small.succeed(["disclosure", "verify"])
        // A node that stops closes its piece.
        _ = cluster.stop("n1")
        try await wait(for: "an empty outbox", seconds: 60, saying: { (try? Files.text(journal)) ?? "" }) {
            try await Task.sleep(for: .milliseconds(100))
            return try files(in: near + "/outbox").isEmpty
        }
        sender.signal(SIGTERM)
        cluster.kill("n2")
        #expect(try ChildProcess.run(script, ["send", "--once"], environment: environment).status == 0)

        let passed: CommandResult = try drill()
        try #require(passed.status == 0, "\(passed.errors)")
        #expect(passed.output.contains(/marks +[1-9]/))
        #expect(try kho(["archive", "verify", near, "--local"] + config).status == 64)
        // In a container, the drill copies what it reads.
        try Files.makeFolder(folder + "/copy")
        let unmounted = environment.merging(["KHO_ARCHIVE_TO": ":local:" + far, "KHO_ARCHIVE_COPY": folder + "/copy"]) {
            $1
        }
        let copied = try ChildProcess.run(script, ["drill"] + config, environment: unmounted)
        #expect(copied.status == 0 && copied.output.contains(/marks +[1-9]/), "\(copied.errors)")
        #expect(Files.names(in: folder + "/copy").isEmpty)
        // To the node, a file that the transport has discarded is stored.
        for path in try files(in: far) where !path.contains(/\/n2\/.*\/audit-|\/ends\//) {
            rename(path, folder + "/aside")
            #expect(try drill().status == 2, "\(path)")
            if path.hasSuffix(".piece") {
                #expect(try kho(["archive", "verify", far, "--backup-key", key]).status == 2, "\(path)")
            }
            rename(folder + "/aside", path)
        }
        try cluster.start("n1")
        try await wait(for: "the failure in health", seconds: 40) {
            try kho(["cluster", "health"]).output.contains("the drill of n1 failed")
        }
        #expect(try drill().status == 0)
        try await wait(for: "the drill in health", seconds: 40) {
            try kho(["cluster", "health"]).output.contains("the last drill passed")
        }
        #expect(Files.names(in: near + "/nodes/n1").count { $0.hasSuffix("-verified.kho.found") } == 1)
        // The first run takes a backup if the day has changed.
        let timer: [String] = ["node", "backup", "--local", near, "--keep", "30d", "--rely-on-store"] + config
        try await wait(for: "a run that takes no backup", seconds: 40) {
            let run: CommandResult = try kho(timer)
            return run.status == 0 && run.output.isEmpty
        }

        // The query node is lost with its files.
        FileAccess.removeTree(try small.query.folder)
        let logs: CommandResult = try kho(["archive", "logs", far, "--backup-key", key, "--to", folder + "/logs"])
        #expect(logs.status == 0, "\(logs.errors)")
        #expect(Files.names(in: folder + "/logs").contains { $0.hasPrefix("n1-audit-") })
        let search: [String] = ["disclosure", "search", "--files", folder + "/logs", "--person", "N1", "--for-person"]
        let answer: CommandResult = try kho(search)
        #expect(answer.status == 2, "\(answer.errors)")
        #expect(answer.output.contains("Sở Một"))
        #expect(answer.output.contains("the archived log of n2 ends at"))
        #expect(!answer.output.contains("could not be searched"))
        #expect(try kho(search + ["--until", "2020-01-01"]).status == 0)
        for path in try files(in: folder + "/logs") where path.hasSuffix(".jsonl") { try Files.write("", to: path) }
        #expect(try kho(search).output.contains("n2 could not be searched"))
    }

    @Test(.enabled(if: Files.exists("/usr/bin/rclone"), "rclone is not installed"))
    func aBucketGetsACopyOfTheNewestBackup() throws {
        let folder: TemporaryFolder = try TemporaryFolder(prefix: "kho-bucket")
        defer { folder.remove() }
        let (near, far): (String, String) = (folder.path + "/near", folder.path + "/far")
        for path in [near + "/outbox", far] { try FileAccess.makeFolders(path) }
        let environment: [String: String] = [
            "KHO_ARCHIVE_FOLDER": near, "KHO_ARCHIVE_TO": ":local:" + far, "PATH": Self.searchPath,
        ]
        for name in ["n1-1.kho", "n1-22.kho"] {
            try Files.write(name, to: near + "/outbox/" + name)
            #expect(try ChildProcess.run(Self.transport, ["send", "--once"], environment: environment).status == 0)
            #expect(try Files.text(far + "/last/backup.kho") == name)
        }
    }

    @Test(.enabled(if: Files.exists("/usr/bin/rclone"), "rclone is not installed"), arguments: ["pieces", "logs"])
    func aPieceWhoseNameIsTakenIsStoredBesideTheFirst(tree: String) throws {
        let folder = try TemporaryFolder(prefix: "kho-duplicate")
        defer { folder.remove() }
        let day = "/\(tree)/c/n1/2026-12-28"
        let (outbox, far) = (folder.path + "/near/outbox" + day, folder.path + "/far" + day)
        for path in [outbox, far] { try FileAccess.makeFolders(path) }
        try Files.write("first", to: far + "/1-2.piece")
        try Files.write("second", to: outbox + "/1-2.piece")
        let sent = try ChildProcess.run(
            Self.transport, ["send", "--once"],
            environment: [
                "KHO_ARCHIVE_FOLDER": folder.path + "/near", "KHO_ARCHIVE_TO": folder.path + "/far",
                "PATH": Self.searchPath,
            ])
        #expect(sent.status == 0, "\(sent.errors)")
        #expect(Files.names(in: outbox).isEmpty)
        #expect(try Files.names(in: far).sorted().map { try Files.text(far + "/" + $0) } == ["first", "second"])
    }

    /// The node could not compare a last piece that is damaged.
    @Test(.enabled(if: Files.exists("/usr/bin/rclone"), "rclone is not installed"))
    func severalPiecesThatOnlyTheStoreHasAreFetched() throws {
        let folder = try TemporaryFolder(prefix: "kho-fetched")
        defer { folder.remove() }
        let (near, far, day) = (folder.path + "/near", folder.path + "/far", "/pieces/c/n1/2026-12-28")
        for path in [near + day, far + day] { try FileAccess.makeFolders(path) }
        let names = (1...5).map { "\($0)-\($0).piece" }
        for name in names { try Files.write(name, to: "\(far)\(day)/\(name)") }
        let settings = ["KHO_ARCHIVE_FOLDER": near, "KHO_ARCHIVE_TO": far, "PATH": Self.searchPath]
        #expect(try ChildProcess.run(Self.transport, ["send", "--once"], environment: settings).status == 0)
        #expect(Files.names(in: near + "/fetched" + day).sorted() == Array(names.suffix(3)))
    }

    @Test(.enabled(if: Files.exists("/usr/bin/rclone"), "rclone is not installed"))
    func aCopyOfTheStoreIsReplacedOnlyByACompleteOne() throws {
        let folder = try TemporaryFolder(prefix: "kho-copy")
        defer { folder.remove() }
        let copy = folder.path + "/copy"
        var far = folder.path + "/far"
        func fetch(to path: String) throws -> Int32 {
            let settings = ["KHO_ARCHIVE_TO": ":local:" + far, "PATH": Self.searchPath]
            return try ChildProcess.run(Self.transport, ["fetch", path], environment: settings).status
        }
        for path in [far + "/ends", far + "/pieces"] { try FileAccess.makeFolders(path) }
        for text in ["first", "later"] {
            for name in ["/ends/n1", "/pieces/1-2.piece"] { try Files.write(text, to: far + name) }
            #expect(try fetch(to: copy) == 0)
            for name in ["/ends/n1", "/pieces/1-2.piece"] { #expect(try Files.text(copy + name) == text) }
        }
        #expect(try fetch(to: far + "/pieces") == 64)
        unlink(far + "/pieces/1-2.piece")
        #expect(try fetch(to: copy) == 78)
        FileAccess.removeTree(far)
        #expect(try fetch(to: copy) == 69)
        for name in ["/ends/n1", "/pieces/1-2.piece"] { #expect(try Files.text(copy + name) == "later") }
        try FileAccess.makeFolders(copy + "2.part/mine")
        #expect(try fetch(to: copy + "2") == 64)
        far += "-other"
        #expect(try fetch(to: copy) == 64)
    }

    /// rclone reads a file whose HEAD request fails as empty, and ends with 0. A stand-in does that for each file.
    @Test(.enabled(if: Files.exists("/usr/bin/rclone"), "rclone is not installed"))
    func aListedFileThatReadsAsEmptyStopsTheTransport() throws {
        let folder = try TemporaryFolder(prefix: "kho-head")
        defer { folder.remove() }
        let (near, far, day) = (folder.path + "/near", folder.path + "/far", "/pieces/c/n1/2026-12-28")
        for path in [near + day, near + "/outbox" + day, far + day] { try FileAccess.makeFolders(path) }
        try Files.write("lost", to: far + day + "/1-2.piece")
        try Files.write("new", to: near + "/outbox" + day + "/1-3.piece")
        let mute = "#!/bin/sh\n[ $1 = cat ] || exec /usr/bin/rclone \"$@\"\n"
        try FileAccess.create(folder.path + "/rclone", Array(mute.utf8), mode: 0o755)
        let settings = ["KHO_ARCHIVE_FOLDER": near, "KHO_ARCHIVE_TO": far, "PATH": folder.path + ":" + Self.searchPath]
        let sent = try ChildProcess.run(Self.transport, ["send", "--once"], environment: settings)
        #expect(sent.status == 69 && sent.errors.contains("1-2.piece"), "\(sent.errors)")
        #expect(Files.names(in: far + day) == ["1-2.piece"])
    }

    @Test(.enabled(if: Files.exists("/usr/bin/rclone"), "rclone is not installed"))
    func aMissingBucketIsNoEmptyOne() throws {
        let folder = try TemporaryFolder(prefix: "kho-list")
        defer { folder.remove() }
        // A parent that ignores SIGCHLD must not take rclone's status away.
        let words = ["--ignore-signal=CHLD", try BuiltPrograms.folder + "/kho", "archive", "stored"]
        let settings = ["KHO_ARCHIVE_TO": ":local:\(folder.path)/far", "PATH": Self.searchPath]
        let missing = try ChildProcess.run("/usr/bin/env", words, environment: settings)
        #expect(missing.status == 69 && missing.errors.contains("directory not found"), "\(missing.errors)")
        try FileAccess.makeFolders(folder.path + "/far/pieces")
        #expect(try ChildProcess.run(Self.transport, ["list"], environment: settings).output == "pieces/\n")
    }

    @Test(.enabled(if: Files.exists("/usr/bin/rclone"), "rclone is not installed"))
    func theMountPointOfAStoreTakesNoFiles() throws {
        let folder = try TemporaryFolder(prefix: "kho-unmounted")
        defer { folder.remove() }
        let (near, far) = (folder.path + "/near", folder.path + "/far")
        for path in [near + "/outbox", far] { try FileAccess.makeFolders(path) }
        func send(_ name: String) throws -> Int32 {
            try Files.write(name, to: near + "/outbox/" + name)
            let settings = ["KHO_ARCHIVE_FOLDER": near, "KHO_ARCHIVE_TO": far, "PATH": Self.searchPath]
            return try ChildProcess.run(Self.transport, ["send", "--once"], environment: settings).status
        }
        #expect(try send("n1-1.kho") == 0)
        rename(far, far + ".disk")
        try Files.makeFolder(far)
        #expect(try send("n1-2.kho") == 78)
        #expect(Files.names(in: far).isEmpty && Files.names(in: near + "/outbox") == ["n1-2.kho"])
        rename(far + ".disk", far)
        #expect(try send("n1-2.kho") == 0)
        #expect(Files.names(in: far) == ["n1-1.kho", "n1-2.kho"])
    }

    /// A stand-in for rclone notes its arguments.
    @Test func aChangedNoteWaitsAndNoUploadIsCheckedByItsVersion() async throws {
        let folder: TemporaryFolder = try TemporaryFolder(prefix: "kho-ends")
        defer { folder.remove() }
        let (ends, log): (String, String) = (folder.path + "/ends/pieces/c", folder.path + "/calls")
        try FileAccess.makeFolders(ends)
        let noting = "#!/bin/sh\necho \"no head: $RCLONE_S3_NO_HEAD $*\" >>\(log)\n"
        try FileAccess.create(folder.path + "/rclone", Array(noting.utf8), mode: 0o755)
        func calls(for node: String) -> [Substring] {
            ((try? Files.text(log)) ?? "").split(separator: "\n").filter {
                $0.contains(" rcat ") && $0.contains("/\(node) ")
            }
        }
        try Files.write("1", to: ends + "/n1")
        let sender: ChildProcess = try .init(
            Self.transport, ["send"],
            environment: ["KHO_ARCHIVE_FOLDER": folder.path, "KHO_ARCHIVE_TO": "far:kho"]
                .merging(["PATH": folder.path + ":" + Self.searchPath]) { $1 }, output: log + ".out",
            errors: log + ".out")
        defer {
            sender.signal(SIGTERM)
            _ = sender.wait(atMostMilliseconds: 10_000)
            sender.destroy()
        }
        try await wait(for: "the first note", seconds: 20) { !calls(for: "n1").isEmpty }
        // A round takes the notes in the order of their names.
        for node in ["n1", "n2"] { try Files.write("2", to: ends + "/" + node) }
        try await wait(for: "the next round", seconds: 20) { !calls(for: "n2").isEmpty }
        #expect(calls(for: "n1").count == 1)
        #expect(calls(for: "n1").first?.hasPrefix("no head: true") == true)
        #expect(calls(for: "n1").first?.contains("--s3-no-head") == false, "rclone 1.53 refuses the option")
    }

    @Test(.enabled(if: Files.exists("/usr/bin/rclone"), "rclone is not installed"))
    func aFileThatAFolderCannotSyncStaysInTheOutbox() throws {
        let folder = try TemporaryFolder(prefix: "kho-sync")
        defer { folder.remove() }
        let day = "/pieces/c/n1/2026-12-28"
        let (outbox, far) = (folder.path + "/near/outbox" + day, folder.path + "/far")
        for path in [outbox, far] { try FileAccess.makeFolders(path) }
        try Files.write("whole", to: outbox + "/1-2.piece")
        try FileAccess.create(folder.path + "/sync", Array("#!/bin/sh\necho \"$*\" >&2; exit 1\n".utf8), mode: 0o755)
        var environment = ["KHO_ARCHIVE_FOLDER": folder.path + "/near", "KHO_ARCHIVE_TO": far]
        environment["PATH"] = folder.path + ":" + Self.searchPath
        let failed = try ChildProcess.run(Self.transport, ["send", "--once"], environment: environment)
        #expect(failed.errors.contains("\(far)\(day)/1-2.piece \(far)\(day) \(far)/pieces/c/n1 "), "\(failed.errors)")
        #expect(failed.errors.contains(" \(far)/pieces \(far)\n"))
        #expect(Files.names(in: outbox) == ["1-2.piece"])
        environment["PATH"] = Self.searchPath
        #expect(try ChildProcess.run(Self.transport, ["send", "--once"], environment: environment).status == 0)
        #expect(Files.names(in: outbox).isEmpty)
    }

    @Test(
        .enabled(if: Files.exists("/usr/bin/rclone"), "rclone is not installed"),
        arguments: [("", "whole"), ("who", "whole"), ("why", "why"), ("wholesome", "wholesome")])
    func onlyAnInterruptedUploadIsReplaced(_ before: String, _ after: String) throws {
        let folder: TemporaryFolder = try TemporaryFolder(prefix: "kho-partial")
        defer { folder.remove() }
        let (near, far): (String, String) = (folder.path + "/near", folder.path + "/far")
        for path in [near + "/outbox", far] { try FileAccess.makeFolders(path) }
        try Files.write("whole", to: near + "/outbox/n1-1.kho")
        try Files.write(before, to: far + "/n1-1.kho")
        let sent: CommandResult = try ChildProcess.run(
            Self.transport, ["send", "--once"],
            environment: ["KHO_ARCHIVE_FOLDER": near, "KHO_ARCHIVE_TO": far, "PATH": Self.searchPath])
        #expect(try Files.text(far + "/n1-1.kho") == after)
        #expect((sent.status == 0) == (after == "whole"))
        #expect(Files.names(in: near + "/outbox").isEmpty == (after == "whole"))
    }

    @Test(
        .enabled(if: Files.exists("/usr/bin/rclone"), "rclone is not installed"),
        arguments: [["send"], ["send", "--once"]])
    func aTerminatedTransportLeavesNoProcess(_ words: [String]) async throws {
        let folder: TemporaryFolder = try TemporaryFolder(prefix: "kho-send")
        defer { folder.remove() }
        let (near, far): (String, String) = (folder.path + "/near", folder.path + "/far")
        for path in [near + "/outbox", far] { try FileAccess.makeFolders(path) }
        try Files.write(String(repeating: "x", count: 1 << 20), to: near + "/outbox/n1-1.kho")
        // Every descendant inherits the pipe, which is closed when the last one has ended.
        var ends: [Int32] = [0, 0]
        try #require(pipe(&ends) == 0)
        defer { close(ends[0]) }
        let sender: ChildProcess = try .init(
            Self.transport, words,
            environment: ["KHO_ARCHIVE_FOLDER": near, "KHO_ARCHIVE_TO": far, "RCLONE_BWLIMIT": "1k"]
                .merging(["RCLONE_DISABLE": "move,copy", "PATH": Self.searchPath]) { $1 },
            descriptors: [(own: ends[1], child: Int32(3))])
        close(ends[1])
        defer {
            kill(-sender.pid, SIGKILL)
            sender.wait()
        }
        try await wait(for: "the upload", seconds: 30) { !Files.names(in: far).isEmpty }
        sender.signal(SIGTERM)
        try await wait(for: "the end of rclone", seconds: 20) {
            var end: pollfd = .init(fd: ends[0], events: 0, revents: 0)
            return poll(&end, 1, 0) == 1
        }
        #expect(Files.names(in: near + "/outbox") == ["n1-1.kho"])
    }
}
