import BenchMeasure
import Testing

@testable import BenchTargets
@testable import kho_bench

/// Which peer an aim is held against. No server is started.
@Suite struct PeerTests {
    private static let valkey = "Valkey server v=9.1.0 sha=30d80890:0 malloc=jemalloc-5.3.0 bits=64"

    private func aims(_ workload: String, _ rates: [String: [String: [Double]]]) throws -> [Aim] {
        var medians = ComparisonPlan.Medians()
        for (shape, targets) in rates {
            for (target, rounds) in targets {
                medians.rates[.init(target: target, workload: workload, shape: try LoadShape(shape))] = rounds
            }
        }
        var promises: [Comparison.Promise] = []
        for setting in RedisSetting.allCases {
            promises.add(setting.description(version: Self.valkey, processors: 2), under: workload)
        }
        return ComparisonPlan.table.aims(medians, promises: promises)
    }

    @Test func eachLoadIsHeldAgainstTheSettingWithTheHigherMedian() throws {
        let aims = try aims(
            "lgsp-lookup",
            [
                "1x1": ["kho": [8, 8, 8], "redis-tls": [4, 4, 4], "redis-tls-io": [2, 99, 2]],
                "64x1": ["kho": [8], "redis-tls": [4], "redis-tls-io": [16]],
                "64x64": ["kho": [8], "redis-tls": [2]],
            ])
        try #require(aims.map(\.rounds) == [[2, 2, 2], [0.5], [4]])
        #expect(aims[0].name.hasSuffix("1x1, against redis-tls (Valkey 9.1.0), which beat redis-tls-io"))
        #expect(aims[1].name.hasSuffix("64x1, against redis-tls-io (Valkey 9.1.0), which beat redis-tls"))
        #expect(aims[2].name.hasSuffix("64x64, against redis-tls (Valkey 9.1.0)"))
    }

    @Test func onlyAReplicatedPeerSetsAnAimForPuts() throws {
        let all = try aims("put", ["64x16": ["kho": [8], "redis-tls": [64], "redis-repl": [16], "redis-repl-io": [8]]])
        #expect(all.map(\.atLeast) == [0.5, 0])
        #expect(all.map(\.reached) == [0.5, 0.125])
        #expect(try aims("put", ["64x16": ["kho": [8], "redis-tls": [64]]]).map(\.atLeast) == [0])
    }

    @Test(arguments: [
        (valkey, []), ("Valkey server v=10.0.0", []), ("Redis server v=7.2.0", ["redis-tls-io", "redis-repl-io"]),
        ("Redis server v=7.0.15 sha=00000000:0", ["redis-tls-io", "redis-repl", "redis-repl-io"]),
    ])
    func whatAReleaseCannotDoIsLeftOutWithAWarning(version: String, leftOut: [String]) throws {
        var plan = ComparisonPlan.table
        let warnings = plan.removeTargets(refusedBy: try #require(RedisRelease(versionLine: version)))
        #expect(plan.targets == ComparisonPlan.table.targets.filter { !leftOut.contains($0) })
        #expect(warnings.map { String($0.prefix { $0 != " " }) } == leftOut)
    }

    @Test(arguments: ["", "unknown", "etcd Version: 3.4.23", "Redis server v=x"])
    func otherTextIsNoRelease(text: String) { #expect(RedisRelease(versionLine: text) == nil) }

    @Test func eachSettingStatesItsPromise() {
        for setting in RedisSetting.allCases {
            let promise = setting.description(version: Self.valkey, processors: 2)
            #expect(promise.configuration.contains("appendfsync always"))
            #expect(promise.configuration.contains(promise.name.hasSuffix("-io") ? "io-threads 2" : "io-threads 1"))
            #expect(promise.durability.contains("WAITAOF 1 1") == promise.name.hasPrefix("redis-repl"))
        }
    }

    @Test func anEarlierBuildGetsEveryRunOfTheTable() {
        var plan = ComparisonPlan.table
        plan.addEarlierBuild()
        for (place, line) in plan.lines.enumerated() where line.target == "kho" {
            #expect(plan.lines[place + 1] == .init(target: "kho-before", workload: line.workload, shape: line.shape))
        }
        #expect(plan.roundsInAll(of: 4) == 4)
    }

    @Test func anEarlierBuildIsReportedFromItsOwnRuns() {
        var runs = ComparedRuns(of: EnvironmentProbe.look(folder: ".", checkout: nil), rounds: 1, folder: "")
        runs.comparison.runs = [("kho", 8.0), ("kho-before", 4), ("redis-repl", 16)].map { target, rate in
            Comparison.Run(
                round: 1, target: target, workload: "put", shape: "64x16", folder: "", perSecond: rate, p50: nil,
                p99: nil, processorNanoseconds: nil)
        }
        #expect(ComparisonPlan.table.aims(runs.medians(), promises: []).map(\.reached) == [0.5])
        let earlier = ComparisonPlan.table.aimsOfEarlierBuild(runs.medians(of: "kho-before"), promises: [])
        #expect(earlier.map(\.reached) == [0.25])
        #expect(earlier.allSatisfy { $0.atLeast == 0 && $0.name.hasPrefix("kho-before: PUT") })
    }
}
