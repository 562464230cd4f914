import BenchLoad
import BenchMeasure
import Configuration
import Foundation
import Testing

@testable import kho_bench

@Suite struct WorkloadTests {
    private static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent().appendingPathComponent("../../../Bench/Workloads")

    @Test func everyFileParsesAndIsNamedAsItself() throws {
        let names = try FileManager.default.contentsOfDirectory(atPath: Self.folder.path).filter { $0.hasSuffix(".toml") }
        #expect(names.count >= 23)
        for name in names {
            let text = try String(contentsOf: Self.folder.appendingPathComponent(name), encoding: .utf8)
            let workload = try Workload(text, file: name)
            #expect(workload.name + ".toml" == name)
            #expect(workload.shares.reduce(0) { $0 + $1.percent } == 100)
        }
    }

    @Test func aFaultIsOverBeforeAMeasurementOfItsLength() throws {
        func end(_ kind: String) throws -> Int? {
            try Workload("name = \"w\"\nabout = \"a test\"\n[operations]\nget = 100\n[fault]\nkind = \"\(kind)\"\nafter_seconds = 4\nlasts_seconds = 3\n", file: "w.toml").fault?.endSeconds
        }
        #expect(try end("failover") == 7 && end("slow-follower") == 7)
        // Three nodes, one after the other.
        #expect(try end("rolling-restart") == 13)
    }

    @Test func theTableAsksForWorkloadsThatThereAre() {
        for line in ComparisonPlan.table.lines {
            #expect(FileManager.default.fileExists(atPath: Self.folder.appendingPathComponent(line.workload + ".toml").path), "\(line.workload)")
        }
        #expect(ComparisonPlan.table.targets == ["kho", "postgres", "postgres-standby", "redis-tls", "redis-tls-io", "redis-repl", "redis-repl-io", "redis", "null", "lmdb", "postgres-batch", "etcd"])
    }

    @Test func loggedReadsAreMeasuredAloneWithBothSidesOfTheirRatios() {
        var plan = ComparisonPlan.table
        plan.keepAims(of: "logged-lookup")
        #expect(plan.goals.map(\.atLeast) == [0.5, 0, 0, 0, 0] && plan.targets == ["kho", "postgres"])
        #expect(plan.lines.count == 8 && plan.lines.count { $0.workload == "lgsp-lookup" } == 3)
        #expect(plan.engines.isEmpty && plan.roundsInAll(of: 5) == 5)
        plan.addEarlierBuild()
        #expect(plan.lines.count { $0.target == "kho-before" } == plan.lines.count { $0.target == "kho" })
    }

    /// No run always follows the same one, each round has every run once, and what makes the data grow comes last.
    @Test func roundsGoThroughTheTableInOrdersOfTheirOwn() {
        let plan = ComparisonPlan.table, rounds = (1...5).map { plan.lines(inRound: $0, of: 5) }
        #expect(Set(rounds.map { $0[0] }).count == 5)
        for round in rounds {
            #expect(Set(round) == Set(plan.linesInTurns) && round.count == plan.linesInTurns.count)
            let growing = round.map { $0.workload.hasPrefix("bulk") }
            #expect(growing.drop { !$0 }.allSatisfy { $0 } && growing.contains(true))
        }
        let pairs = rounds.map { round in Set(zip(round, round.dropFirst()).map { [$0, $1] }) }
        #expect(pairs.dropFirst().reduce(pairs[0]) { $0.intersection($1) }.count <= 1)
        // A p99 takes longer than a rate.
        #expect(plan.lines.allSatisfy { plan.length(of: $0) == ($0.shape.description.hasPrefix("open") ? 3 : 1) })
        #expect(ComparisonPlan(targets: ["kho"], workloads: ["put", "scan"], shapes: [LoadShape(connections: 1, depth: 1)]).lines(inRound: 7, of: 3).count == 2)
        #expect(plan.linesAlone.map(\.workload) == ["first-import", "large-lookup"] && plan.linesOfProvince.count + plan.linesAlone.count + plan.linesInTurns.count == plan.lines.count)
    }

    /// Five rounds say little where a machine's speed changes by more than what is missing.
    @Test func whatIsNearItsAimIsMeasuredInMoreRounds() {
        let plan = ComparisonPlan.table
        #expect(plan.roundsInAll(of: 5) == 11 && plan.stretches(of: 5, areBuilds: false).map(\.rounds) == [1...11])
        let more = (6...11).map { Set(plan.lines(inRound: $0, of: 5)) }
        #expect(Set(more).count == 1 && more[0].count < plan.linesInTurns.count / 2)
        // Both sides of a ratio, or a round has none.
        for target in ["kho", "redis-tls", "redis-tls-io"] {
            for shape in [LoadShape(connections: 1, depth: 1), LoadShape(connections: 64, depth: 1)] {
                #expect(more[0].contains(ComparisonPlan.Line(target: target, workload: "lgsp-lookup", shape: shape)))
            }
        }
        #expect(ComparisonPlan(targets: ["kho"], workloads: ["put"], shapes: [LoadShape(connections: 1, depth: 1)]).roundsInAll(of: 5) == 5)
    }

    /// Builds are measured in as many rounds after the one was started first as after the other was.
    @Test func buildsTakeTurnsInBeingStartedFirst() {
        let plan = ComparisonPlan(targets: ["kho", "kho-before"], workloads: ["put"], shapes: [LoadShape(connections: 1, depth: 1)])
        #expect(plan.stretches(of: 5, areBuilds: false) == [.init(rounds: 1...5, targets: ["kho", "kho-before"])])
        #expect(plan.stretches(of: 5, areBuilds: true) == [.init(rounds: 1...2, targets: ["kho", "kho-before"]), .init(rounds: 3...5, targets: ["kho-before", "kho"])])
        #expect(plan.stretches(of: 1, areBuilds: true).count == 1)
    }

    /// The median of each round's ratio, and not the ratio of the medians; a round without one of the figures is left out.
    @Test func ratiosAreOfTheSameRound() throws {
        let shape = LoadShape(connections: 1, depth: 1)
        let a = ComparisonPlan.Line(target: "a", workload: "w", shape: shape), b = ComparisonPlan.Line(target: "b", workload: "w", shape: shape)
        var medians = ComparisonPlan.Medians()
        medians.rates = [a: [10, 40, 90], b: [10, 20, 100]]
        medians.p99s = [a: [8, .nan, 6], b: [2, 1, 1]]
        #expect(medians.ratios(a, b) == [1, 2, 0.9] && medians.perSecond[a] == 40 && medians.perSecond[b] == 20)
        #expect(medians.ratios(a, b, of: \.p99s) == [4, 6])
        let aim = try #require(Aim(name: "a of b", atLeast: 1.1, rounds: medians.ratios(a, b), unit: "×"))
        #expect(aim.reached == 1 && aim.range == 0.9...2 && !aim.isMet)
        medians.rates[b] = [0, 0, 0]
        #expect(medians.ratios(a, b).isEmpty && Aim(name: "a of b", atLeast: 1, rounds: [], unit: "×") == nil)
    }

    @Test func scansHaveOneLengthOrAnyUpToIt() throws {
        let operations = "[operations]\nscan = 100\n"
        #expect(try Workload(Self.head + operations, file: "w").scan == .fixed(100))
        #expect(try Workload(Self.head + operations + "[scan]\nrecords = 9\nlengths = \"uniform\"\n", file: "w").scan == .uniform(upTo: 9))
    }

    private static let head = "name = \"w\"\nabout = \"a\"\n"

    @Test(arguments: [
        ("[operations]\nget = 90\n", "w.toml:4: the shares in [operations] must have the sum 100, not 90"),
        ("", "w.toml: [operations] is missing: give at least one, as get = 100"),
        ("[operations]\ngte = 100\n", "w.toml:4: unknown key operations.gte"),
        ("[operations]\nget = 100\n[keys]\ndistribution = \"zipf\"\n", "w.toml:6: keys.distribution must be one of uniform, zipfian, latest, not \"zipf\""),
        ("[operations]\nput = 100\n[access]\nrights = \"field\"\n", "w.toml:6: access.rights must be \"none\" where records are written"),
        ("[operations]\nget = 90\ndenied_get = 10\n", "w.toml:5: operations.denied_get needs access.rights"),
        ("[operations]\nget = 50\nimport = 50\n", "w.toml:5: operations.import must be 100"),
        ("[operations]\nget = 100\n[keys]\nonly_visible = 1\n", "w.toml:6: keys.only_visible must be true or false, not a whole number"),
        ("[operations]\nscan = 100\n[scan]\nlengths = \"zipf\"\n", "w.toml:6: scan.lengths must be one of fixed, uniform, not \"zipf\""),
        ("[operations]\nget = 100\n[data]\nvalue_bytes = 10\n", "w.toml:6: data.value_bytes must be from 168 to 4000, not 10"),
        ("[operations]\nget = 100\n[fault]\nkind = \"fire\"\n", "w.toml:6: fault.kind must be one of failover, slow-follower, rolling-restart, backup, not \"fire\""),
    ])
    func aMistakeIsNamedWithItsLine(_ text: String, _ message: String) {
        let error = #expect(throws: ConfigurationError.self) { try Workload(Self.head + text, file: "w.toml") }
        #expect(error?.description.hasPrefix(message) == true, "\(error?.description ?? "")")
    }

    @Test func secondsWithoutAnAnswerAreWarnedOf() {
        var series = SecondSeries(seconds: 3)
        series.record(at: 0, latency: 1)
        #expect(Warnings.silence(in: series.points()) == "no answer came in 2 of 3 seconds: 1, 2")
        series.record(at: 1_000_000_000, latency: 1)
        series.record(at: 2_000_000_000, latency: 1)
        #expect(Warnings.silence(in: series.points()) == nil)
    }

    @Test func shapesAndObjectivesAreReadAndWritten() throws {
        #expect(try LoadShape("64x16") == LoadShape(connections: 64, depth: 16))
        #expect(try LoadShape("64x16").description == "64x16")
        #expect(try LoadShape("open-5000").ratePerSecond == 5_000)
        #expect(try LoadShape("open-5000").description == "open-5000")
        for text in ["", "64", "64x", "0x1", "1x1025", "axb", "64x16x2", "open-", "open-0"] { #expect(throws: (any Error).self) { try LoadShape(text) } }
        #expect(try Objective("p99=5ms").nanoseconds == 5_000_000)
        #expect(try Objective("max=250us").nanoseconds == 250_000)
        for text in ["p99", "p98=5ms", "p99=5", "p99=-1ms"] { #expect(throws: (any Error).self) { try Objective(text) } }
    }
}
