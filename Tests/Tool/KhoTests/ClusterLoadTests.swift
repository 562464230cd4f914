import Console
import Core
import KhoClient
import Localization
import Testing

@testable import ClusterAdmin
@testable import kho

/// How full nodes are and what they do, as `status` and `health` tell it.
@Suite struct ClusterLoadTests {
    private func node(
        state: Int64, free: Int64, reads: Int64 = 0, starts: Int64 = 1, level: Int64 = 8, known: Int64 = 8,
        changes: Int64 = 0, indexes: Int64 = 0
    ) -> Result<Document, KhoError> {
        let status = ClusterStatusTests.status("leader", applied: 184_211).members ?? []
        return .success(
            .object(
                status + [
                    .init(
                        "space",
                        [
                            "stateBytes": .int(state), "stateLimitBytes": 1_000, "diskFreeBytes": .int(free),
                            "diskBytes": 4_000, "changeBytes": .int(changes), "indexBytes": .int(indexes),
                        ]),
                    .init("requests", ["reads": .int(reads), "writes": 7, "errors": 0, "latencies": []]),
                    .init("starts", .int(starts)),
                    .init("level", .int(level)), .init("knownLevel", .int(known)),
                ]))
    }

    @Test func fromFourFifthsOnItIsAWarning() {
        let look = ClusterStatusTests.look([
            node(state: 799, free: 801), node(state: 800, free: 2_000), node(state: 1, free: 400),
        ])
        #expect(look.statusReport.body["nodes"]?.array?.map { $0["usedPercent"] } == [79, 80, 90])
        #expect(look.space.warns && look.space.holds)
        #expect(look.space.finding == "s2 has filled 80 % of [storage] map_size, s3 has filled 90 % of its disk")
        #expect(!ClusterStatusTests.look([node(state: 799, free: 801)]).space.warns)
    }

    @Test func aFullDatabaseSaysWhatFillsIt() {
        func finding(changes: Int64, indexes: Int64) -> String {
            ClusterStatusTests.look([node(state: 900, free: 4_000, changes: changes, indexes: indexes)]).space.finding
        }
        let named = finding(changes: 850, indexes: 10)
        #expect(named.contains("85 % with stored changes: set changes: false") && named.contains("kho node rewrite"))
        #expect(finding(changes: 10, indexes: 500).hasSuffix("50 % with indexes"))
        #expect(finding(changes: 200, indexes: 200).hasSuffix("90 % of [storage] map_size"))
    }

    /// Not while a member is missing, or runs an older release: then it would be refused.
    @Test func aLevelThatCouldBeRaisedIsAWarning() {
        let ready = node(state: 1, free: 4_000, level: 7)
        #expect(ClusterStatusTests.look([ready, ready]).upgrade.warns)
        #expect(ClusterStatusTests.look([ready, ready]).upgrade.finding == "level 7 of 8: kho cluster upgrade")
        #expect(!ClusterStatusTests.look([ready, node(state: 1, free: 4_000, level: 7, known: 7)]).upgrade.warns)
        #expect(!ClusterStatusTests.look([ready, ClusterStatusTests.refused]).upgrade.warns)
        #expect(!ClusterStatusTests.look([node(state: 1, free: 4_000)]).upgrade.warns)
    }

    @Test(arguments: [Language.english, .vietnamese])
    func theLiveViewHasRecentFiguresAndFitsEightyColumns(_ language: Language) {
        func look(second: UInt64, fast: Int64, slow: Int64, alarms: [Document]) -> ClusterStatus {
            let latencies = (0..<15).map { Document.int($0 < 9 ? fast : fast + slow) }
            let requests: Document = [
                "reads": .int(fast), "writes": 0, "errors": .int(slow), "latencies": .array(latencies),
            ]
            let status = ClusterStatusTests.status("leader", applied: 184_211, alarms: alarms).members ?? []
            var look = ClusterStatusTests.look([
                .success(.object(status + [.init("requests", requests)])), ClusterStatusTests.refused,
            ])
            look.taken = MonotonicTime(nanoseconds: second * 1_000_000_000)
            return look
        }
        var view = LiveView()
        let screens = [
            look(second: 1, fast: 0, slow: 0, alarms: []), look(second: 3, fast: 180, slow: 20, alarms: ["SLOW_DISK"]),
            look(second: 5, fast: 380, slow: 20, alarms: []),
        ].map { view.screen($0, at: 1_800_000_000_000, on: Terminal(), in: Localization(language)) }
        #expect(
            screens.flatMap { $0.split(separator: "\n") }.allSatisfy { HumanText.width(String($0)) <= 80 }, "\(screens)"
        )
        #expect(screens[1].contains(/100 +10 +≤ 100 ms/) && screens[2].contains(/100 +0 +≤ 1 ms/), "\(screens)")
        guard language == .english else { return }
        #expect(
            screens[2].hasSuffix("15:00:00  s1 raises the alarm SLOW_DISK\n15:00:00  s1 ends the alarm SLOW_DISK\n"))
    }

    @Test func requestsInASecondComeFromTwoLooks() {
        var before = ClusterStatusTests.look([node(state: 1, free: 4_000, reads: 1_000), node(state: 1, free: 4_000)])
        var now = ClusterStatusTests.look(
            [node(state: 1, free: 4_000, reads: 5_000), node(state: 1, free: 4_000, starts: 2)])
        before.taken = MonotonicTime(nanoseconds: 1_000_000_000)
        now.taken = MonotonicTime(nanoseconds: 3_000_000_000)
        let report = now.statusReport(since: before)
        #expect(report.body["nodes"]?.array?.map { $0["readsPerSecond"] } == [2_000, .null])
        #expect(report.body["nodes"]?.array?.map { $0["writesPerSecond"] } == [0, .null])
        #expect(report.rendered(.table).contains("FULL  READS/S  WRITES/S  ALARMS"))
        // Columns of files stay where they were.
        #expect(
            report.rendered(.csv).split(whereSeparator: \.isNewline).first?
                .hasSuffix("dataBytes,alarmText,usedPercent,readsPerSecond,writesPerSecond") == true)
    }
}
