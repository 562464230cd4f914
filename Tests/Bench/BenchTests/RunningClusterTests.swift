import BenchLoad
import BenchMeasure
import BenchTargets
import Core
import Foundation
import Harness
import Testing

@testable import kho_bench

/// `kho-bench` as a tester uses it on a cluster that an administrator runs and that holds other data.
@Suite(.timeLimit(.minutes(20))) struct RunningClusterTests {
    /// A cluster with the example's dataset, and the tester's folder.
    private final class Site {
        let scratch: TemporaryFolder
        let cluster: LocalCluster
        let metricsPort = HeldPort.forGood(1)[0]
        var folder: String { scratch.path + "/tester" }
        /// By the name that its certificate has.
        var endpoint: String { "localhost:\(cluster.queryNodes[0].clientPort)" }

        init() throws {
            scratch = try TemporaryFolder(prefix: "kho-bench-site")
            cluster = LocalCluster(name: "site", folder: scratch.path, programs: Places.programs)
            cluster.placement = { [metricsPort] in .init(metricsPort: $0 == "n2" ? metricsPort : nil) }
            try cluster.makeAuthority()
            try cluster.makeNodes(storage: 1, query: 2)
            let hosts = ["--host", "localhost", "--host", "127.0.0.1"]
            for name in ["n2", "n3"] {
                try cluster.command(["cert", "node", "--name", name, "--force", "--dir", cluster.certificates] + hosts)
            }
            try cluster.makeConsumer(agency: "so-tai-chinh", system: "cong-bo", name: "finance")
            try cluster.startAll()
            let storage = cluster.storageNodes[0].adminAddress
            let query = cluster.queryNodes.map(\.adminAddress).joined(separator: ",")
            try cluster.commandWhenReady(["init", "--nodes", storage, "--query", query])
            let example = try #require(Places.checkout) + "/Cluster/Example"
            try cluster.commandWhenReady(["apply", "-f", example + "/agencies.yaml", example + "/dataset.yaml"])
            try cluster.commandWhenReady(
                ["import", "ho-kinh-doanh", "--file", example + "/records.csv"], as: "finance")
        }

        /// What `kho-bench` says; its status must be as expected.
        @discardableResult func program(_ words: [String], succeeds: Bool = true) throws -> String {
            let result = try ChildProcess.run(Places.programs + "/kho-bench", words)
            #expect((result.status == 0) == succeeds, "\(words): \(result.output)\(result.errors)")
            return result.output + result.errors
        }

        /// The same with the options that name this cluster.
        @discardableResult func bench(_ words: String..., succeeds: Bool = true) throws -> String {
            try program(words + ["--endpoints", endpoint, "--certificates", folder], succeeds: succeeds)
        }

        /// Runs the script of `prepare` as the administrator.
        func administer(_ folder: String) throws -> CommandResult {
            try shell([folder + "/administrator.sh", cluster.certificates])
        }

        /// Runs a shell as the administrator.
        func shell(_ arguments: [String]) throws -> CommandResult {
            var environment = cluster.environment(as: "admin")
            environment["PATH"] = Places.programs + ":/usr/bin:/bin"
            return try ChildProcess.run("/bin/sh", arguments, environment: environment)
        }

        /// Writes the file of a dataset of the example's owner, and returns its path.
        func dataset(_ code: String, sensitivity: String) throws -> String {
            let path: String = "\(scratch.path)/\(code)-\(sensitivity).yaml"
            try Files.write(
                "kind: data\ncode: \(code)\nowner: so-tai-chinh\nclass: sharedOnRequest\n"
                    + "fields: [{name: note, kind: string, sensitivity: \(sensitivity)}]\n", to: path)
            return path
        }

        /// The options with which the example's owner reads a dataset by a file with this text.
        func reading(_ dataset: String, _ option: String, _ text: String) throws -> [String] {
            try Files.write(text, to: scratch.path + "/private-list")
            return [
                "--endpoints", endpoint, "--cert", cluster.certificates + "/finance.crt", "--dataset", dataset, option,
                scratch.path + "/private-list",
            ]
        }

        /// The settings, the catalogue, and the example's dataset with its digests.
        func state() throws -> String {
            struct Verified: Decodable {
                struct Dataset: Decodable { let dataset: String, records: Int, digest: String, content: String }
                let datasets: [Dataset]
            }
            let status = try cluster.command(["cluster", "status", "-o", "json"])
            let settings = status.split(separator: "\n").filter {
                $0.contains("\"readMode\"") || $0.contains("\"level\"")
            }
            let figures = try cluster.commandWhenReady(["cluster", "verify", "-o", "json"])
            let filled = try JSONDecoder().decode(Verified.self, from: Data(figures.utf8)).datasets.filter {
                $0.records > 0
            }
            #expect(settings.count >= 2 && filled.map(\.dataset) == ["ho-kinh-doanh"])
            let lists = try ["agency", "principal", "dataset", "agreement"].map {
                try cluster.command([$0, "list", "-o", "csv"])
            }
            // A principal is listed with its certificate's expiry once it has connected.
            return "\(settings)\n\(filled)\n" + lists.joined().replacing(/\d{4}-[\d-]+T[\d:]+Z/, with: "")
        }

        /// A session as `run` makes it.
        @Conductor static func session(
            _ workload: String, _ endpoint: String, _ folder: String
        ) async throws -> TargetSession {
            let command = try RunCommand.parse(["--endpoints", endpoint, "--certificates", folder])
            return try await command.choice.session("kho", Places.workload(workload), connections: 1, command.options)
        }
    }

    @Test @Conductor func aMeasurementLeavesOtherDatasetsAndTheSettingsAsTheyWere() async throws {
        let site = try Site()
        defer {
            site.cluster.killAll()
            site.scratch.remove()
        }
        let untouched = try site.state()
        try prepare(site)
        #expect(try site.administer(site.folder).status == 0, "the script can be run again")
        let prepared = try site.state()
        try await load(site)
        try await measure(site)
        try await measureIndexedAndLogged(site)
        try await readChosenDataset(site)
        try await loseNode(site)

        let cleaned = try site.bench("clean")
        let afterwards = try site.state()
        #expect(afterwards == prepared)
        let removal = cleaned.split(separator: "\n").filter { $0.hasPrefix("  kho ") }
        for line in removal {
            let words = line.split(separator: " ").dropFirst().map(String.init)
            try site.cluster.command(words + (words[1] == "delete" ? ["--yes"] : []))
        }
        let removed = try site.state()
        #expect(removed == untouched)
        #expect(try site.bench("load", succeeds: false).contains("does not accept bench/owner"))
        let again = try site.administer(site.folder)
        #expect(again.status == 1 && again.errors.contains("bench-field is not in force"), "\(again)")
    }

    @Test func aTesterRunsAProvinceWithItsTokens() throws {
        let site = try Site()
        defer {
            site.cluster.killAll()
            site.scratch.remove()
        }
        let untouched = try site.state()
        try site.program(["prepare", "--out", site.folder])
        try #require(try site.administer(site.folder).status == 0)
        #expect(try site.bench("load", "--workload", "province", succeeds: false).contains("--province --out"))
        for _ in 0..<2 { try site.program(["prepare", "--province", "--out", site.folder]) }

        // The real bus happens to have the code of the tester's issuer.
        let real = site.scratch.path + "/real.yaml"
        let objects = try Files.text(site.folder + "/province.yaml").split(separator: "\n")[1...2]
        try Files.write(
            objects.joined(separator: "\n").replacing("\"code\":\"gateway", with: "\"code\":\"bus")
                .replacing("/gateway", with: "/bus"), to: real)
        try site.cluster.command(["apply", "-f", real])
        #expect(try site.administer(site.folder).errors.contains("bench-tokens is not one of kho-bench"))
        try site.cluster.command(["apply", "-f", site.folder + "/province.yaml"])
        try site.cluster.command(["principal", "delete", "bench-readers/bus", "--yes"])
        for _ in 0..<2 { try #require(try site.administer(site.folder).status == 0) }

        try site.bench("load", "--workload", "province", "--records", "1000")
        let out = site.scratch.path + "/result"
        let said = try site.bench(
            "run", "--workload", "province", "--shape", "2x32", "--seconds", "4", "--warm-up", "0", "--out", out,
            "--metrics", "127.0.0.1:\(site.metricsPort)")
        for check in ["the log has a key for every answer", "each commune gets exactly its rows and fields"] {
            #expect(said.contains("held: \(check)"), "\(said)")
        }
        let result = try JSONDecoder().decode(RunResult.self, from: Data(Files.bytes(out + "/summary.json")))
        #expect(result.target.consistency == "linearizable, ReadIndex")
        #expect(result.usage?.processes?.first?.threads.count == 5)
        #expect(result.usage?.servedRequests ?? 0 > 0 && said.contains("--metrics lacks the leader"), "\(said)")
        #expect(try Files.text(out + "/report.html").contains("a query node of 8 processors should serve"))

        let removal = try site.bench("clean").split(separator: "\n").filter { $0.hasPrefix("  ") }
        let script = removal.map { $0.contains(" delete ") && !$0.contains("--yes") ? $0 + " --yes" : $0 }
        let removed = try site.shell(["-ec", script.joined(separator: "\n")])
        #expect(removed.status == 0, "\(removed.errors)")
        #expect(try site.state() == untouched)
    }

    private func prepare(_ site: Site) throws {
        let taken = site.scratch.path + "/taken"
        try site.program(["prepare", "--out", taken, "--agency", "so-tai-chinh"])
        let refused = try site.administer(taken)
        #expect(refused.status == 1 && refused.errors.contains("already has the agency"), "\(refused.errors)")
        // The administrator's certificate happens to have a name of the tester's.
        try site.program(["prepare", "--out", taken + "-file", "--agency", "thu"])
        for end in [".crt", ".key"] {
            let folder = site.cluster.certificates
            try Files.write(Files.bytes("\(folder)/admin\(end)"), to: "\(folder)/thu-owner\(end)")
        }
        let kept = try site.administer(taken + "-file")
        #expect(kept.status == 1 && kept.errors.contains("is not the certificate of thu/owner"), "\(kept.errors)")
        #expect(!Files.exists(taken + "-file/thu-owner.key"))
        // A real dataset happens to have a code of the tester's.
        try site.cluster.command(["apply", "-f", try site.dataset("dat-register", sensitivity: "internal")])
        try site.program(["prepare", "--out", taken + "-code", "--agency", "dat"])
        #expect(try site.administer(taken + "-code").errors.contains("dat-register is not one of kho-bench"))
        try site.cluster.command(["dataset", "delete", "dat-register", "--yes"])

        #expect(try site.bench("load", succeeds: false).contains("kho-bench prepare --out"))
        try site.program(["prepare", "--out", site.folder])
        #expect(try site.bench("load", succeeds: false).contains("administrator.sh"))
        let done = try site.administer(site.folder)
        try #require(done.status == 0, "\(done.errors)")
        #expect(!Files.exists(site.folder + "/ca.key"))
        let storagePort = site.cluster.storageNodes[0].adminAddress
        for endpoint in ["127.0.0.1:\(HeldPort.forGood(1)[0])", storagePort] {
            let words = ["load", "--endpoints", "\(site.endpoint),\(endpoint)", "--certificates", site.folder]
            let refusal = try site.program(words, succeeds: false)
            #expect(refusal.contains("kho member list") && !refusal.contains("no node answers"), "\(refusal)")
        }
    }

    /// A load that was interrupted is refused by runs, and continued by the same command.
    @Conductor private func load(_ site: Site) async throws {
        func refusal() async -> String {
            do { _ = try await Site.session("put", site.endpoint, site.folder) } catch { return "\(error)" }
            return ""
        }
        #expect(await refusal().contains("nothing is loaded"))
        let target = try await ClusterTarget(ClusterAccess(endpoints: site.endpoint, folder: site.folder))
        let session = TargetSession(target, records: 1_001, valueBytes: 400)
        target.start(session.shape)
        let begun = try await target.data.beginLoad(records: 1_001, valueBytes: 400)
        try await session.write(0..<300)
        try await target.data.note(loaded: 300, of: begun)
        #expect(await refusal().contains("has not finished: 300 of 1001 records"))
        #expect(try site.bench("load", "--records", "1001").contains("continuing after 300 records"))
        #expect(try site.bench("load", "--records", "1000", succeeds: false).contains("a larger load"))
    }

    @Conductor private func measure(_ site: Site) async throws {
        let out = site.scratch.path + "/result"
        try site.bench(
            "run", "--workload", "ycsb-a", "--shape", "open-100", "--seconds", "1.5", "--warm-up", "0", "--out", out,
            "--metrics", "http://127.0.0.1:\(site.metricsPort)/metrics")
        let result = try JSONDecoder().decode(RunResult.self, from: Data(Files.bytes(out + "/summary.json")))
        #expect(result.target.version == Version.current && result.workload.records == 1_001)
        #expect(result.usage?.byProcess.map { $0.prefix(8) } == ["query n2"])
        #expect(result.checks.contains { $0.name == "no acknowledged write is lost" && $0.passed })
        #expect(try Files.text(out + "/report.html").contains("\(site.endpoint): node n2"))
        #expect(try Files.text(out + "/report.html").contains("What is known of the cluster"))
        #expect(try site.bench("run", "--out", out, succeeds: false).contains("holds a measurement"))
        let stopped = try site.bench(
            "run", "--shape", "2x2", "--seconds", "60", "--warm-up", "0", "--stop-at", "p50=1us", "--out", out + "-2",
            "--metrics", "http://127.0.0.1:\(site.metricsPort)/metrics", succeeds: false)
        #expect(stopped.contains("STOPPED") && !stopped.contains("metrics did not answer"), "\(stopped)")

        let reader = try await Site.session("lookup-under-import", site.endpoint, site.folder)
        let importer = try await Site.session("bulk-import", site.endpoint, site.folder)
        #expect([reader.importNext, importer.importNext] == [1_000_000_000, 2_000_000_000])
        for workload in ["lookup-under-import", "denied-10pct", "filtered-read-both"] {
            let checks = try await reader.measure(Places.workload(workload), .brief).result.checks
            #expect(checks.count >= 2 && checks.allSatisfy(\.passed), "\(checks)")
        }
    }

    @Conductor private func measureIndexedAndLogged(_ site: Site) async throws {
        for name in ["by-citizen", "logged-lookup"] { try site.bench("load", "--workload", name, "--records", "1000") }
        let register = try await Site.session("by-citizen", site.endpoint, site.folder)
        for workload in try ["by-citizen", "by-day", "by-name", "count-by-commune"].map({ try Places.workload($0) }) {
            try await register.target.prepare(workload)
            let answers = try await register.answers(to: [.init(.question, record: 500)], workload)
            #expect(answers.map(\.outcome) == [.found], "\(workload.name)")
        }
        try await register.target.prepare(Places.workload("put-changing-indexes"))
        await #expect(throws: BenchError.self) { try await register.target.prepare(Places.workload("by-day")) }

        let logged = try await Site.session("logged-lookup", site.endpoint, site.folder)
        let lookup: Workload = try Places.workload("logged-lookup")
        var (request, checks): (TargetSession.Request, [CheckResult]) = (.brief, [])
        // On a slow machine a brief run may end before its first answer.
        while checks.isEmpty, request.seconds < 60 {
            let result: RunResult = try await logged.measure(lookup, request).result
            if result.operations[0].count > 0 { checks = result.checks }
            request.seconds *= 2
        }
        #expect(checks.first { $0.name == "the log has a key for every answer" }?.passed == true, "\(checks)")

        // Somebody keeps a real record in the dataset.
        try site.cluster.command(["put", "bench-logged", "0", "f7=024099000001"], as: "bench-owner")
        await #expect(throws: BenchError.self) { try await logged.target.prepare(lookup) }
        // The warning comes before the first read, which this run does not reach.
        let refused: String = try site.bench(
            "run", "--workload", lookup.name, "--out", site.scratch.path + "/logged", succeeds: false)
        #expect(refused.contains("warning: each read adds"), "\(refused)")
        let foreign: String = "records that kho-bench did not write"
        #expect(try site.bench("clean", succeeds: false).contains(foreign))
        #expect(
            try site.bench("load", "--workload", lookup.name, "--records", "1000", succeeds: false).contains(foreign))
        try site.cluster.command(["delete", "bench-logged", "0", "--yes"], as: "bench-owner")
    }

    /// Asks once for each line of the file, and returns the details of the checks, and the warnings.
    @Conductor private func readOnce(_ words: [String], before: @escaping @Sendable () -> Void = {}) async throws
        -> String
    {
        let command = try RunCommand.parse(words)
        let workload: Workload = try command.choice.workload(named: command.workload)
        let session = try await command.choice.session("kho", workload, connections: 1, command.options)
        let lines: Range<UInt64> = 0..<UInt64(session.records)
        let job = LoadJob(
            endpoints: [], tls: nil, load: try LoadShape("1x1").load(threads: 1, arrivals: .poisson),
            source: .list(lines.map { .init(workload.shares[0].kind, record: $0) }), shared: .init(records: 0),
            warmUpSeconds: 0, seconds: nil)
        let outcome: LoadOutcome = try await session.target.run(job, workload) { _ in before() }
        let checks: [String] = await session.check(workload, outcome, imported: []).map { "\($0.passed): \($0.detail)" }
        return (checks + session.target.warnings(lacksUsage: false)).joined(separator: "\n")
    }

    @Conductor private func readChosenDataset(_ site: Site) async throws {
        let (code, unlogged) = ("ho-kinh-doanh", ["--fields", "name"])
        func log() throws -> String {
            try site.cluster.command(["disclosure", "search", "--dataset", code, "-o", "json"])
        }
        let keys: [String] = try site.reading(code, "--keys", "2400000001\n2400000002\n9\n")
        await #expect(throws: BenchError.self) { try await readOnce(keys) }
        #expect(try await readOnce(keys + unlogged).contains("true: 2 of 3 answers had a record"))
        #expect(try await readOnce(site.reading(code, "--keys", "9") + unlogged).contains("false: no key was found"))
        let filters: [String] = try site.reading(code, "--filters", "owner = 'Nguyễn Văn An'") + unlogged
        await #expect(throws: BenchError.self) { try await readOnce(filters) }
        #expect(try !log().contains("cong-bo"))

        let allowed: [String] = filters + ["--allow-logged-reads", "--purpose", "Thử tải"]
        #expect(try await readOnce(allowed).contains("true: 1 of 1 answers had a record"))
        #expect(try log().contains("Thử tải"))
        let out: String = site.scratch.path + "/chosen"
        let brief: [String] = ["--shape", "1x1", "--seconds", "0.1", "--warm-up", "0", "--out", out]
        let run = try ChildProcess.run(Places.programs + "/kho-bench", ["run"] + allowed + brief)
        #expect(Files.exists(out + "/report.html"), "\(run)")
        for text in try [run.output, run.errors] + Files.names(in: out).map({ try Files.text("\(out)/\($0)") }) {
            for secret in ["Nguy", "2400000001", "private-list", "Thử tải"] { #expect(!text.contains(secret)) }
        }

        // A field becomes personal after the last check, and before the first request.
        try site.cluster.command(["apply", "-f", try site.dataset("notes", sensitivity: "internal")])
        let change: [String] = ["apply", "-f", try site.dataset("notes", sensitivity: "personal")]
        let environment: [String: String] = site.cluster.environment(as: "admin")
        let stopped: String = try await readOnce(site.reading("notes", "--filters", "note = 'a'\nnote = 'b'")) {
            _ = try? ChildProcess.run(Places.programs + "/kho", change, environment: environment)
        }
        #expect(stopped.contains("false: data of notes became personal"))
        #expect(stopped.contains("\n1 answers are in the disclosure log"))
        try site.cluster.command(["dataset", "delete", "notes", "--yes"])
    }

    /// The first endpoint dies when the load begins. The checks read from the other one, if there is one.
    @Conductor private func loseNode(_ site: Site) async throws {
        let dying = "localhost:\(site.cluster.queryNodes[1].clientPort)"
        let both = try await Site.session("put", "\(dying),\(site.endpoint)", site.folder)
        let alone = try await Site.session("put", dying, site.folder)
        let process = try #require(site.cluster.pid("n3"))
        var request = TargetSession.Request.brief
        (request.shape.connections, request.seconds, request.began) = (2, 2, { _ in kill(process, SIGKILL) })
        let result = try await both.measure(Places.workload("lgsp-lookup"), request).result
        #expect(result.checks.count == 2 && result.checks.allSatisfy(\.passed), "\(result.checks)")
        #expect(result.warnings.contains { $0.contains("lost: \(dying): the connection") }, "\(result.warnings)")

        let nothing = LoadOutcome(seconds: 1, generatorSeconds: 0, wallSeconds: 1)
        let unmade = try #require(await alone.check(TargetSession.plain("get"), nothing, imported: []).last)
        #expect(!unmade.passed && unmade.detail.contains("could not be made: \(dying): "), "\(unmade)")
        site.cluster.kill("n3")
        try site.cluster.start("n3")
    }
}
