import Testing

@testable import BenchMeasure
@testable import BenchReport

/// The processor time of a request by role and thread, and the projection of capacity.
@Suite struct RequestCostTests {
    /// A million requests, so that a second of processor time is a microsecond for each.
    private func run(connections: Int = 16, depth: Int = 16) -> RunResult {
        var samples = Samples()
        var run = samples.run(seconds: 10, perSecond: 100_000, middle: 1e6)
        run.load = LoadDescription(
            model: .closed, connections: connections, depth: depth, threads: 1, ratePerSecond: nil, arrivals: nil)
        let query: [String: Double] = ["kho-clients": 20, "kho-disclosures": 5, "kho-apply": 1, "kho-log": 0]
        run.usage?.processes = [
            ProcessTime(name: "storage n1", seconds: 3, threads: ["kho-peers": 2]),
            ProcessTime(name: "storage n2", seconds: 2, threads: ["kho-peers": 1]),
            ProcessTime(name: "query q1", seconds: 25, threads: query),
            ProcessTime(name: "query q2", seconds: 25, threads: query),
        ]
        run.usage?.droppedFrames = 250
        run.cost = RequestCost(run)
        return run
    }

    @Test func rolesAreSummedAndARepeatedThreadCountsOnce() throws {
        let cost = try #require(run().cost)
        #expect(cost.roles == [.init(name: "storage", nanoseconds: 5_000), .init(name: "query", nanoseconds: 50_000)])
        #expect(cost.loopNanoseconds == 40_000)
        #expect(cost.serialThreads.map(\.name) == ["query kho-disclosures", "storage kho-peers", "query kho-apply"])
        #expect(cost.serialThreads.map(\.nanoseconds) == [10_000, 2_000, 1_000])
        #expect(cost.droppedFramesPerThousand == 0.25)
    }

    @Test(arguments: [
        (8, 16, "the thread query kho-disclosures", 100_000.0), (2, 16, "the query node's processors", 40_000),
        (8, 1, "one loop for each connection", 25_000),
    ])
    func theLowestBoundIsTheCapacity(processors: Int, connections: Int, name: String, perSecond: Double) {
        let bounds = run().cost?.bounds(processors: processors, connections: connections)
        #expect(bounds?.first == RequestCost.Bound(name: name, perSecond: perSecond))
    }

    @Test func aRunThatMisleadsGivesAReasonAndNoProjection() {
        let changes: [(reason: String, change: (inout RunResult) -> Void)] = [
            ("3 seconds", { $0.seconds.measure = 0.1 }), ("failed", { $0.operations[0].errors = 20_000 }),
            ("other clients", { $0.usage?.servedRequests = 2_000_000 }),
        ]
        for (reason, change) in changes {
            var run = run()
            change(&run)
            #expect(RequestCost(run)?.projection == [] && RequestCost(run)?.lines.last?.contains(reason) == true)
        }
    }

    @Test func aReportCallsItAProjectionAndMakesNoneFromALightLoad() {
        let html = RunReport.html(of: run())
        #expect(html.contains("<b>Projection:</b> a query node of 8 processors should serve 100,000 requests a second"))
        #expect(html.contains("0.25 frames dropped for each 1,000 requests"))
        let light = RunReport.html(of: run(connections: 1, depth: 1))
        #expect(!light.contains("should serve") && light.contains("needs a closed load"))
    }
}
