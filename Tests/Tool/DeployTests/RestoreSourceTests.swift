import Console
import Core
import Testing

@testable import Deploy

/// Which data `kho restore` takes.
@Suite struct RestoreSourceTests {
    private func source(_ node: String?, term: Int64? = nil, index: Int64, time: Int64) -> RestoreSource {
        RestoreSource(node: node, cluster: "a", term: term, index: index, time: time)
    }

    /// - Parameter rows: a cluster's id, a state, and the minutes at which the period begins and ends.
    private func newest(_ rows: [(String, String, Int64, Int64)], former: [String] = []) throws -> RestoreSource? {
        let periods: [Document] = rows.map { id, state, first, last in
            [
                "cluster": "c", "clusterID": .string(id), "state": .string(state), "lastIndex": .int(last),
                "firstTime": .string("2026-12-28T10:\(first):00Z"), "lastTime": .string("2026-12-28T10:\(last):00Z"),
            ]
        }
        return try RestoreSource.archive(in: ["periods": .array(periods)], named: "c", former: former)
    }

    @Test func theArchiveIsTakenOnlyIfItEndsLater() {
        let standby = source("n4", term: 2, index: 90, time: 5)
        let later = source(nil, index: 91, time: 5)
        #expect(RestoreSource.newest(of: [standby, source(nil, index: 90, time: 6)]) == standby)
        #expect(RestoreSource.newest(of: [standby, later]) == later)
        #expect(RestoreSource.newest(of: [later]) == later)
        #expect(RestoreSource.newest(of: []) == nil)
    }

    @Test func aSuccessorWinsDespiteItsTimeUnlessTheNodeWentOn() {
        let rewound = RestoreSource(cluster: "b", index: 1 << 32 + 95, time: 1, replaced: ["a": 90])
        #expect(RestoreSource.newest(of: [source("n1", index: 90, time: 5), rewound]) == rewound)
        #expect(RestoreSource.newest(of: [source("n1", index: 91, time: 5), rewound])?.node == "n1")
    }

    @Test func aLongerLogOfAnEarlierLeaderIsNotTheNewest() {
        let newest = source("n1", term: 3, index: 90, time: 7)
        #expect(RestoreSource.newest(of: [source("n2", term: 2, index: 99, time: 7), newest]) == newest)
        #expect(RestoreSource.newest(of: [source("n2", index: 99, time: 6), newest]) == newest)
    }

    @Test func anArchiveEndsWithItsLastClusterThatCanBeRestored() throws {
        let found = try newest([("a", "restorable", 10, 20), ("b", "restorable", 25, 30), ("b", "gap", 30, 40)])
        #expect(found?.cluster == "b")
        #expect(found?.index == 30)
    }

    @Test func ofTwoClustersAtATimeOneMustBeKnownToBeReplaced() throws {
        let rows: [(String, String, Int64, Int64)] = [("a", "restorable", 10, 40), ("b", "restorable", 25, 30)]
        #expect(throws: CommandError.self) { try newest(rows) }
        #expect(try newest(rows, former: ["a"])?.cluster == "b")
    }
}
