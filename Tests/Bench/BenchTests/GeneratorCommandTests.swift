import BenchLoad
import BenchMeasure
import BenchReport
import Core
import Foundation
import Harness
import TestSupport
import Testing

@testable import kho_bench

/// The program itself, against the null server.
@Suite(.timeLimit(.minutes(15))) struct GeneratorCommandTests {
    private static let small = ["--target", "null", "--records", "1000", "--warm-up", "0"]
    private let program = Places.programs + "/kho-bench"

    /// The lists of processors that the threads of a process have.
    private func affinities(of process: String) -> Set<String> {
        let statuses = Files.names(in: "/proc/\(process)/task").compactMap {
            try? FileAccess.text("/proc/\(process)/task/\($0)/status")
        }
        return Set(statuses.compactMap { $0.firstMatch(of: /Cpus_allowed_list:\s*(\S+)/).map { String($0.1) } })
    }

    @Test(.enabled(if: Affinity.allowed.count > 1)) func aRunOnItsOwnProcessorStopsWhenTheServerHangs() async throws {
        let folder = try TemporaryFolder(prefix: "kho-bench-test")
        let (targets, generator) = (Affinity.allowed[0], Affinity.allowed[1])
        let options = [
            "--shape", "4x1", "--seconds", "600", "--stop-at", "p50=1s", "--out", folder.path, "--cpus",
            "generator=\(generator),targets=\(targets)",
        ]
        let log = folder.path + "/log"
        let run = try ChildProcess(program, ["run"] + Self.small + options, output: log, errors: log)
        defer {
            // It ends its server then.
            run.signal(15)
            _ = run.wait(atMostMilliseconds: 10_000)
        }
        func children() -> [String] {
            Files.names(in: "/proc").filter {
                (try? FileAccess.text("/proc/\($0)/status"))?.contains("PPid:\t\(run.pid)\n") == true
            }
        }
        try await until("the records are loaded", seconds: 120) {
            (try? FileAccess.text(log))?.contains("loaded") == true
        }
        try await until("the load has begun", seconds: 120) {
            affinities(of: "\(run.pid)") == ["\(targets)", "\(generator)"]
        }
        let server = try #require(children().first)
        #expect(affinities(of: server) == ["\(targets)"])
        // Connections that are not made yet would fail the run, and not stop it.
        try await until("requests are answered", seconds: 120) {
            (try? FileAccess.text(log))?.contains(/[0-9] s  reads +[1-9]/) == true
        }
        _ = try ChildProcess.run("/bin/sh", ["-c", "kill -STOP \(server)"])
        try await until("the run has ended", seconds: 120) { !run.isRunning }
        #expect(run.wait() == 2)
        let result = try ResultFolder.run(at: folder.path)
        #expect(result.stopped?.contains("(4 of them still unanswered)") == true)
        #expect(result.environment.placement == Placement(generator: [generator], targets: [targets]))
        #expect(try FileAccess.text(folder.path + "/report.html").contains("STOPPED: --stop-at p50=1s"))
    }

    @Test func aFolderIsCheckedBeforeTheLoadAndAnEarlierRunIsReplacedWhole() throws {
        let folder = try TemporaryFolder(prefix: "kho-bench-test")
        for name in ["summary.json", "put.hgrm", "mine.hgrm"] {
            try Files.write("earlier", to: "\(folder.path)/\(name)")
        }
        let words = ["run"] + Self.small + ["--shape", "open-1000", "--seconds", "0.1", "--out"]
        let refused = try ChildProcess.run(program, words + [folder.path + "/mine.hgrm/r"])
        #expect(refused.status == 1 && !refused.output.contains("loaded"))
        #expect(refused.errors.contains("mine.hgrm/r cannot be written: Not a directory"), "\(refused.errors)")

        let unwritable = [(name: "summary.json", bytes: Data()), (name: "no/such", bytes: Data())]
        #expect(throws: WholeFiles.Failure.self) { try WholeFiles.write(unwritable, to: folder.path) }
        #expect(try Files.text(folder.path + "/summary.json") == "earlier")

        let run = try ChildProcess.run(program, words + [folder.path])
        #expect(run.status == 0 && run.output.contains("which this one replaces"), "\(run.errors)")
        let names = try FileManager.default.contentsOfDirectory(atPath: folder.path).sorted()
        #expect(names == ["get.hgrm", "mine.hgrm", "report.html", "series.csv", "summary.json"])
        let hashed: [String] = try ResultFolder.run(at: folder.path).environment.programs ?? []
        #expect(hashed.map { String($0.prefix { $0 != " " }) } == ["kho-bench"])
    }

    @Test func theCompilerNeedNotBeStarted() {
        let environment = EnvironmentProbe.look(folder: "/nonexistent", checkout: nil, asksCompiler: false)
        #expect(environment.compiler == "unknown")
    }

    @Test func ctrlCKeepsWhatWasMeasured() async throws {
        let folder: TemporaryFolder = try TemporaryFolder(prefix: "kho-bench-test")
        let log: String = folder.path + "/log"
        let options: [String] = ["--workload", "ycsb-a", "--shape", "1x1", "--seconds", "3600", "--out", folder.path]
        let run: ChildProcess = try ChildProcess(program, ["run"] + Self.small + options, output: log, errors: log)
        defer { run.signal(SIGTERM) }
        try await until("a second with writes is shown", seconds: 300) {
            (try? FileAccess.text(log))?.contains(/[0-9] s  reads .* writes +[1-9]/) == true
        }
        run.signal(SIGINT)
        try await until("the run has ended", seconds: 120) { !run.isRunning }
        #expect(run.wait() == 130)
        let result: RunResult = try ResultFolder.run(at: folder.path)
        #expect(result.stopped?.hasPrefix(Signals.reason) == true)
        #expect(result.writeSeries?.contains { $0.operations > 0 } == true)
        for file in ["report.html", "series-writes.csv"] { #expect(Files.exists("\(folder.path)/\(file)")) }
    }

    @Test(arguments: ["run --shape open-100", "search", "compare --shapes 1x1,open-100"])
    func lmdbTakesNoOpenLoad(command: String) throws {
        let folder: TemporaryFolder = try TemporaryFolder(prefix: "kho-bench-test")
        defer { folder.remove() }
        let line: String = "\(command) --target lmdb --records 1000 --warm-up 0 --seconds 0.1 --out"
        let run = try ChildProcess.run(program, line.split(separator: " ").map(String.init) + [folder.path])
        #expect(run.status == 1)
        #expect(run.errors.contains("takes no open load"))
    }

    @Test func aStoppedSearchSaysSo() throws {
        let folder = try TemporaryFolder(prefix: "kho-bench-test")
        let options = ["--seconds", "60", "--stop-at", "p99=1us", "--out", folder.path]
        let search = try ChildProcess.run(program, ["search"] + Self.small + options)
        #expect(search.status == 2 && search.output.contains("STOPPED: --stop-at p99=1us"), "\(search.errors)")
        let (comparison, runs) = try ResultFolder.comparison(at: folder.path)
        #expect(comparison.stopped != nil && runs.count == 1)

        let run = folder.path + "/runs/open-2000"
        let merge = try ChildProcess.run(program, ["merge", run, run, "--out", folder.path + "/merged"])
        #expect(merge.status == 1 && merge.errors.contains("hold the same run"))
    }
}
