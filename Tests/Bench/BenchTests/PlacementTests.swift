import ArgumentParser
import BenchLoad
import BenchMeasure
import Testing

@testable import kho_bench

/// `--cpus`, and the aims that depend on it. No thread of the tests is moved.
@Suite struct PlacementTests {
    private static let allowed = Array(0...9)
    private static let apart = Placement(generator: [1], targets: [0])

    @Test(arguments: [
        ("generator=1,targets=0", "generator=1,targets=0"),
        ("targets=7,4-6,generator=0-2,8,3", "generator=0-3,8,targets=4-7"),
        ("targets=0,9", "generator=1-8,targets=0,9"), ("generator=2", "generator=2,targets=0-1,3-9"),
    ])
    func listsAndRangesAreReadAndWritten(text: String, written: String) throws {
        let placement = try Placement(text, allowed: Self.allowed)
        #expect(placement.description == written)
        #expect(try Placement(written, allowed: Self.allowed) == placement)
    }

    @Test(arguments: [
        ("", "follows generator="), ("1,targets=0", "follows generator="), ("servers=0", "follows generator="),
        ("generator=", "\"\" is neither"), ("generator=1,", "\"\" is neither"), ("targets=3-1", "\"3-1\" is neither"),
        ("targets=-1", "\"-1\" is neither"), ("targets=1-2-3", "is neither"), ("targets=0,targets=1", "named twice"),
        ("generator=0-2,targets=2", "processor 2 is given to both"), ("targets=0-9", "left for the generator"),
        ("generator=99999,targets=0", "processor 99999 does not exist (usable: 0-9)"),
        ("targets=0-9223372036854775807", "processor 10 "),
    ])
    func aMistakeIsRefusedWithItsCause(text: String, cause: String) throws {
        let error = try #require(throws: ValidationError.self) { try Placement(text, allowed: Self.allowed) }
        #expect(error.message.contains(cause) && error.message.hasSuffix("try --cpus generator=5-9,targets=0-4"))
    }

    @Test func aProcessorThatIsClosedToTheProcessIsNamedSo() throws {
        let usable = try #require(Affinity.allowed.first)
        let error = #expect(throws: ValidationError.self) { try Placement("targets=\(usable)", allowed: [9_000]) }
        #expect(error?.message.hasSuffix("closed to this process (usable: 9000); leave --cpus out") == true)
    }

    @Test func onARunningClusterOnlyTheGeneratorIsPlaced() throws {
        for text in ["generator=0-9", "generator=1"] {
            #expect(try Placement(text, allowed: Self.allowed, placesTargets: false).description == text)
        }
        let error = #expect(throws: ValidationError.self) {
            try Placement("generator=1,targets=0", allowed: Self.allowed, placesTargets: false)
        }
        #expect(error?.message.hasSuffix("cannot be placed from here; try --cpus generator=5-9") == true)
    }

    @Test func aCeilingBelongsToItsPlacement() {
        var environment = TargetSession.Request.brief.environment
        let shared = Calibration.Maker(environment, threads: 1)
        environment.placement = Self.apart
        #expect(Calibration.Maker(environment, threads: 1) != shared)
    }

    @Test(
        arguments: [
            (nil, [1.25, 0]), (apart, [0, 1]), (Placement(generator: [2], targets: [0, 1]), [0, 0]),
        ] as [(Placement?, [Double])])
    func ratesAreJudgedSharedAndProcessorTimeOnOneProcessor(placement: Placement?, atLeast: [Double]) throws {
        var runs = ComparedRuns(of: TargetSession.Request.brief.environment, rounds: 1, folder: "")
        runs.comparison.runs = [("kho", 8.0, 5.0), ("redis-tls", 2, 4), ("redis-tls-io", 4, 10)].map {
            Comparison.Run(
                round: 1, target: $0, workload: "lgsp-lookup", shape: "16x16", folder: "", perSecond: $1, p50: nil,
                p99: nil, processorNanoseconds: $2)
        }
        var plan = ComparisonPlan.table
        plan.placement = placement
        let aims = plan.aims(runs.medians(), promises: [])
        try #require(aims.map(\.reached) == [2, 0.8])
        #expect(aims.map(\.atLeast) == atLeast)
        // The faster setting is not the cheaper one.
        #expect(aims[1].name.hasSuffix("processor time, 16x16, against redis-tls, which beat redis-tls-io"))
    }
}
