import Console
import Core
import Glibc
import Harness
import TestSeed
import TestSupport
import TestTLS
import Testing

@testable import Authority
@testable import ClusterAdmin
@testable import Standalone
@testable import kho

/// `kho start` and `kho stop`, with real processes.
@Suite(.serialized) struct FirstHourTests {
    private func expect(
        _ result: CommandResult, _ status: Int32, _ texts: String..., at line: SourceLocation = #_sourceLocation
    ) {
        #expect(result.status == status, "\(result.errors)", sourceLocation: line)
        for text in texts { #expect(result.errors.contains(text), "\(result.errors)", sourceLocation: line) }
    }

    private func mode(_ path: String) -> mode_t {
        var status = stat()
        return stat(path, &status) == 0 ? status.st_mode & 0o777 : 0
    }

    @Test func insideItsFolderTheRepositoryIsTheDefault() throws {
        let user = try StartedFolder()
        try user.expect(user.start())
        try user.expect(user.runInside("stop"))
        try #require(user.arePortsFree)
        try user.expect(user.runInside("start", "--background"))
        #expect(!user.arePortsFree)
        #expect(!Files.exists(user.path + "/kho-data"))
        try user.expect(user.runInside("stop"))
    }

    @Test func aFolderKeepsItsRecordsAndIsNeverFormedAgain() throws {
        let user = try StartedFolder()
        expect(try user.run("stop", user.path), 0, "nothing runs")
        let first = try user.expect(user.start())
        expect(first, 0, "if this disk is lost")
        #expect(try user.paste(from: first).contains("Lê Văn An"))
        #expect(first.output.matches(of: /--context (\S+)/).map(\.1) == ["reader"])
        #expect(mode(user.path) == 0o700)
        let names: [String] = ["ca", "n1", "q1", "http", "admin", "owner", ExampleSharing.certificate]
        let keys = ["backup.key"] + names.map { "certificates/\($0).key" }
        #expect(keys.filter { mode("\(user.path)/\($0)") != 0o600 } == [])

        expect(try user.start(), 75, "KHO-8105", "kho stop '")
        let other = user.home.path + "/other"
        expect(try user.run("start", other, "--port", "\(user.port)"), 78, "KHO-8109", "\(user.port)", "--port")
        #expect(!Files.exists(other))
        expect(try user.run("start", user.home.path), 1, "is not empty", "/kho-data")
        expect(try user.run("start", other, "--host", "0.0.0.0"), 64, "one address")
        try user.expect(user.run("stop", user.path))
        #expect(user.children == [])
        expect(try user.run("start", user.path, "--port", "\(user.port + 1)"), 64, "only to the first start")
        expect(try user.run("start", user.path, "--host", "127.0.0.2"), 64, "only to the first start")

        // Moved, with expired certificates and without the query node's data.
        try #require(rename(user.path, other) == 0)
        user.path = other
        try expire(["n1", "admin", "owner"], in: user)
        FileAccess.removeTree(other + "/q1")
        let second = try user.start()
        expect(second, 0, "certificates renewed", "admin, n1, owner")
        #expect(!second.errors.contains("disk is lost"))
        #expect(try user.expect(user.run("get", "shops", "1")).output.contains("Lê Văn An"))
        #expect(try user.expect(user.run("get", "shops", "1", "--context", "reader")).output.contains("An Khang"))
        try user.expect(user.run("stop", other))

        // An interrupted recovery has all the data.
        rename(other + "/n1/data/identity", other + "/n1/data/identity.lost")
        expect(try user.start(), 65, "KHO-8115", "repeat kho node recover")
        FileAccess.removeTree(other + "/n1/data")
        expect(try user.start(), 65, "KHO-8114", "/archive --backup-key ")
        #expect(!Files.exists(other + "/n1/data"))
        // Nor does the directory of a new node take the place of the lost one.
        try user.expect(user.run("node", "new", other + "/n1.toml"))
        FileAccess.removeTree(other + "/archive")
        expect(try user.start(), 65, "KHO-8114", "kho node restore BACKUP")
        #expect(user.children == [])
    }

    @Test func theExampleIsATemplateAndCanBeRemovedForGood() throws {
        let user = try StartedFolder(), programs: String = try BuiltPrograms.folder
        try user.expect(user.start())
        let lines: [Substring] = try Files.text(user.path + "/shops.yaml").split(separator: "\n")
        let commands: [String] = lines.filter { $0.hasPrefix("#   ") }.map { String($0.dropFirst(4)) }
        func shell(_ script: some Collection<String>) throws -> CommandResult {
            let words: [String] = [
                "-C", user.path, "PATH=\(programs):/bin", "sh", "-ec", script.joined(separator: "\n"),
            ]
            defer { UntranslatedSentences(in: user.home.path).check() }
            return try user.expect(ChildProcess.run("/usr/bin/env", words, environment: user.environment))
        }
        let own: String = user.home.path + "/own.yaml"
        let fields: String = "[{name: name}, {name: commune}, {name: owner}]"
        try Files.write("{kind: dataset, code: shops, fields: \(fields)}", to: own)
        expect(try user.run("apply", "-f", own, "--dry-run"), 0, "shares shops with other-agency")
        expect(try user.run("apply", "-f", own), 0, "shares shops with other-agency", "revoke shops-for-reader")
        #expect(try !user.expect(user.run("apply", "-f", user.path + "/shops.yaml")).errors.contains("shares shops"))

        _ = try shell(commands.prefix(2))
        expect(try user.run("put", "books", "1", "name=N", "owner=Chi"), 0, "using context owner")
        #expect(try user.expect(user.run("scan", "books", "-o", "csv", "--context", "reader")).output.contains("N,"))
        #expect(try !user.run("get", "books", "1", "--context", "reader").output.contains("Chi"))
        expect(try user.run("get", "books", "1", "--context", "admin"), 1, "only a consumer's")
        expect(try user.run("dataset", "check", "books"), 0, "using context owner")

        // Outside the folder, and with the authority of the current context.
        let issue: [String] = ["cd", commands[2] + " --name p"]
        _ = try shell(issue)
        #expect(Files.exists(user.path + "/certificates/p.key"))
        let saved = try ContextFile.load(user.home.path + "/.config/kho/contexts.toml")
        #expect(saved["portal"]?.reach.endpoints == saved["owner"]?.reach.endpoints)
        #expect(saved["portal"]?.reach.certificate == user.path + "/certificates/p.crt")
        #expect(saved["portal"]?.reach.adminEndpoints == nil)
        let words: [String] = ["--role", "consumer", "--agency", "a", "--system", "s", "--save-context", "owner"]
        let taken = try ChildProcess.run(programs + "/kho", ["cert", "client"] + words, environment: user.environment)
        expect(taken, 64, "already exists")
        #expect(!Files.exists(user.path + "/certificates/a-s.crt"))
        let other: String = "kho cert client --role consumer --agency a --system s --save-context portal --force"
        expect(try shell([other]), 0, "context portal changed")
        let replaced = try ContextFile.load(user.home.path + "/.config/kho/contexts.toml")
        #expect(replaced["portal"]?.reach.certificate?.hasSuffix("/certificates/a-s.crt") == true)

        _ = try shell(["kho agreement revoke books-for-reader"] + commands.dropFirst(3))
        try user.expect(user.run("stop", user.path))
        #expect(try user.paste(from: user.expect(user.start())).contains("Hoa Sen"))
        let left: String = try shell(["kho context list", "kho dataset list", "kho agency list"]).output
        #expect(!left.contains(/reader|shops|other-agency +other/), "\(left)")
    }

    /// Replaces certificates by ones that expired a moment ago.
    private func expire(_ names: [String], in user: StartedFolder) throws {
        let folder = StartFolder(user.path).certificates, authority = try folder.authority()
        for (file, info) in try folder.all() where names.contains(file) {
            let issued = try authority.issue(
                try #require(info.name), hosts: info.hosts, days: 1, now: WallClock.now() - 86_460_000)
            try folder.write(issued, name: file, force: true)
        }
    }

    @Test func aStartFromInsideAnotherFolderLeavesItsDataAlone() throws {
        let (first, second) = (try StartedFolder(), try StartedFolder())
        try first.expect(first.start())
        try first.expect(first.run("stop", first.path))
        func identities(_ user: StartedFolder) throws -> [[UInt8]] {
            try ["n1", "q1"].map { try Files.bytes("\(user.path)/\($0)/data/identity") }
        }
        let before = try identities(first), started = try second.expect(second.start(in: first.path))
        #expect(!started.errors.contains("working directory"), "\(started.errors)")
        try second.expect(second.run("stop", second.path))
        #expect(try identities(first) == before && identities(second) != before)
        FileAccess.removeTree(second.path + "/n1")
        expect(try second.start(in: first.path), 65, "no new cluster is formed")
    }

    @Test func thePrintedCommandsWorkWhateverTheContextsAre() throws {
        let user = try StartedFolder(), contexts = user.home.path + "/.config/kho/contexts.toml"
        try user.expect(user.run("context", "add", "admin", "--admin-endpoints", "127.0.0.1:\(HeldPort().number)"))
        try user.expect(user.run("context", "add", "reader-2"))
        let foreign = try ContextFile.load(contexts)["admin"]
        let first = try user.start()
        expect(first, 0, "admin-2 and owner-2")
        #expect(try user.paste(from: first).contains("Lê Văn An"))
        let saved = try ContextFile.load(contexts)
        #expect(saved["admin"] == foreign && saved.current == "admin")
        #expect(saved.contexts.map(\.name).sorted() == ["admin", "admin-2", "owner-2", "reader", "reader-2"])
        try user.expect(user.run("stop", user.path))

        try Files.write("another program's file", to: contexts)
        user.environment["KHO_ENDPOINTS"] = "127.0.0.1:\(HeldPort().number)"
        let second = try user.start()
        expect(second, 0, "the contexts are saved in")
        #expect(try user.paste(from: second).contains("Lê Văn An"))
        #expect(try Files.text(contexts) == "another program's file")
    }

    @Test func theProcessesEndTogether() async throws {
        let user = try StartedFolder()
        var start = try user.launch()
        try await user.wait(for: "press Ctrl-C")
        #expect(user.children.count == 3)
        start.signal(SIGINT)
        #expect(start.wait(atMostMilliseconds: 30_000) == 0)
        for name in ["n1", "q1", "http"] { #expect(try Files.text("\(user.path)/\(name).log").contains("stopped")) }

        // Deleted contexts come back.
        FileAccess.removeTree(user.home.path + "/.config")
        start = try user.launch()
        try await user.wait(for: "press Ctrl-C")
        try user.expect(user.run("agency", "show", FirstAgency.code))
        let query = user.children.first { (try? Files.text("/proc/\($0)/cmdline"))?.contains("q1.toml") == true }
        kill(try #require(query), SIGKILL)
        #expect(start.wait(atMostMilliseconds: 30_000) == 1)
        #expect(user.said.contains("q1 has ended with status 137") && user.said.contains("khod"), "\(user.said)")
        #expect(user.children == [])
        UntranslatedSentences(in: user.home.path).check()
    }

    @Test func theArchiveOfAStartIsNotTakenForThatOfAClustersFile() throws {
        let user = try StartedFolder()
        try user.expect(user.start())
        #expect(try !user.runInside("archive", "list").errors.contains("cluster.toml"))
        try Files.write("", to: user.path + "/cluster.toml")
        #expect(try user.runInside("archive", "list").errors.contains("not that of cluster.toml"))
    }

    @Test(arguments: [("127.0.1.1", false), ("127.0.2.1", true)])
    func theArchiveOfAClustersFileIsNotTakenForThatOfAnotherContext(host: String, warns: Bool) throws {
        let user = try StartedFolder()
        user.path = user.home.path
        try Files.write(
            """
            name = "a"
            packages = "."
            archive = "/srv/archive"
            active = "main"
            [sites.main]
            storage.n1 = "127.0.1.1"
            query.q1 = "127.0.1.2"
            """, to: user.path + "/cluster.toml")
        try user.expect(user.run("context", "add", "b", "--admin-endpoints", "\(host):7402"))
        let errors = try user.runInside("archive", "logs", "--to", "logs", "--context", "b").errors
        #expect(errors.contains("context b names none of its nodes") == warns, "\(errors)")
    }

    @Test func aStartWaitsForOneThatIsStopping() async throws {
        let user = try StartedFolder()
        let first = try user.launch()
        try await user.wait(for: "press Ctrl-C")
        let query = try #require(
            user.children.first { (try? Files.text("/proc/\($0)/cmdline"))?.contains("q1.toml") == true })
        kill(query, SIGSTOP)
        first.signal(SIGINT)
        try await until("kho-http has stopped") {
            (try? Files.text(user.path + "/http.log"))?.contains("stopped") == true
        }
        let second = try user.launch("--background")
        try await user.wait(for: "waiting for Kho to stop")
        kill(query, SIGCONT)
        #expect(first.wait(atMostMilliseconds: 90_000) == 0)
        #expect(second.wait(atMostMilliseconds: 90_000) == 0, "\(user.said)")
    }

    @Test func anInterruptedStartInTheBackgroundFails() async throws {
        let user = try StartedFolder()
        let start = try user.launch("--background")
        try await until("the start has begun") { Files.exists(user.path + "/start.lock") }
        start.signal(SIGINT)
        #expect(start.wait(atMostMilliseconds: 30_000) == 75)
        #expect(user.said.contains("the start was interrupted"), "\(user.said)")
        UntranslatedSentences(in: user.home.path).check()
    }

    @Test func aCommandForAStoppedFolderNamesTheOneThatRuns() throws {
        let user = try StartedFolder(), first: String = user.path
        try user.expect(user.start())
        try user.expect(user.run("stop", first))
        user.path = user.home.path + "/second"
        expect(try user.start(), 0, "kho context use admin-2")
        expect(try user.run("scan", "shops", "--timeout", "1s"), 69, "try: kho context use admin-2 for ")
        try user.expect(user.run("context", "use", "admin-2"))
        try user.expect(user.run("scan", "shops"))
    }

    @Test func aStartWithoutItsMajoritySaysWhomItAwaits() async throws {
        let user = try StartedFolder(), port = StartedFolder.freePorts()
        try user.expect(user.start())
        try user.expect(
            user.run("cert", "node", "--name", "n2", "--host", "127.0.0.1", "--dir", user.path + "/certificates"))
        let text = try Files.text(user.path + "/n1.toml").replacing("n1", with: "n2")
        try Files.write(text.replacing(":\(user.port / 10)", with: ":\(port / 10)"), to: user.path + "/n2.toml")
        let words = ["--config", user.path + "/n2.toml"], khod = try BuiltPrograms.folder + "/khod"
        var second = try ChildProcess(khod, words)
        defer { second.destroy() }
        try await until("n2 is added") {
            try user.run("member", "add", "--learner", "127.0.0.1:\(port + 2)").status == 0
        }
        try await until("n2 votes") { try user.run("member", "promote", "n2").status == 0 }
        second.destroy()
        try user.expect(user.run("stop", user.path))

        _ = try user.launch()
        try await user.wait(for: "start khod for n2")
        second = try ChildProcess(khod, words)
        try await user.wait(for: "Kho is ready")
        UntranslatedSentences(in: user.home.path).check()
    }

    /// Each round kills first starts some milliseconds after one of the files of the first start has appeared, from
    /// the first file to the last. `KHO_SEED` repeats a run, and `KHO_ROUNDS` makes it longer.
    @Test func aFirstStartThatIsKilledFinishesAtTheNext() async throws {
        var seed = TestSeed.value
        func draw(_ bound: UInt64) -> UInt64 {
            seed = seed &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return (seed >> 33) % bound
        }
        let marks: [(file: String, milliseconds: UInt64)] = [
            ("start.lock", 3), ("certificates/ca.key", 20), ("backup.key", 5), ("n1.log", 60), ("n1/data/identity", 60),
            ("n1/data/log", 100), ("n1/data/log", 900), ("q1/data/log", 50), ("http.log", 100),
        ]
        for _ in 0..<(Environment.value("KHO_ROUNDS").flatMap { Int($0) } ?? 2) {
            let user = try StartedFolder()
            for mark in marks where draw(3) > 0 {
                let start = try user.launch()
                try await until(mark.file, saying: { user.said }) { Files.exists("\(user.path)/\(mark.file)") }
                usleep(UInt32(draw(mark.milliseconds * 1_000)))
                #expect(start.isRunning, "\(user.said)")
                start.destroy()
                if draw(2) == 0 { try await until("no child is left") { user.children.isEmpty && user.arePortsFree } }
            }
            #expect(try user.paste(from: user.expect(user.start())).contains("Lê Văn An"))
            let contexts = try ContextFile.load(user.home.path + "/.config/kho/contexts.toml")
            #expect(contexts.contexts.map(\.name) == ["admin", "owner", "reader"])
        }
    }

    @Test func anExpiredAuthorityIsRefusedUntilItHasASuccessor() throws {
        let home = try TemporaryFolder(prefix: "kho-start"), folder = CertificateFolder(home.path)
        defer { home.remove() }
        let certificates = StartCertificates(folder), later = WallClock.now() + 3_651 * 86_400_000
        try certificates.make(host: "kho.example", servesHTTPS: true)
        let https = try #require(try folder.all().first { $0.name == "https" }).info
        #expect(https.name == nil && https.hosts == ["kho.example"])
        let error = #expect(throws: CommandError.self) { try certificates.renew(now: later) }
        #expect(error?.description.contains("kho cert ca --next --dir") == true)
        try AuthorityChange(folder, cluster: nil).begin(days: 7_000)
        try certificates.renew(now: later)
        let authority = try folder.authority()
        #expect(try folder.all().filter { !authority.signed($0.info) }.map(\.name) == [])
    }
}
