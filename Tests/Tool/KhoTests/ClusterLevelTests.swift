import AdminWire
import Console
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

/// The cluster's level in `kho cluster status`, and to which one `kho cluster upgrade` raises it.
@Suite struct ClusterLevelTests {
    /// Storage nodes of these levels; nil does not answer.
    func look(level: Int64, known: [Int64?]) -> ClusterStatus {
        ClusterStatusTests.look(
            known.map { known in
                guard let known else { return ClusterStatusTests.refused }
                let status = ClusterStatusTests.status("follower", applied: 9)
                return .success(
                    .object((status.members ?? []) + [.init("level", .int(level)), .init("knownLevel", .int(known))]))
            })
    }

    @Test func theHeadingNamesTheLevel() {
        #expect(look(level: 8, known: [8, 8, nil]).levelText == "level 8")
        #expect(look(level: 7, known: [8, 8, 8]).levelText == "level 7 of 8: kho cluster upgrade")
        #expect(look(level: 7, known: [8, 7, 8]).levelText == "level 7 of 8, which s2 does not know")
        #expect(look(level: 8, known: [8, 9, 8]).levelText == "level 8 of 9, which s1, s3 do not know")
        let report = look(level: 8, known: [8, 8, 8]).statusReport
        #expect(report.rendered(.table).split(separator: "\n")[0].hasSuffix("  level 8"))
        #expect(report.body["level"] == 8)
        #expect(report.body["nodes"]?.array?.map { $0["knownLevel"] } == [8, 8, 8])
    }

    @Test func aClusterThatWaitsForItsUpgradeSaysSo() throws {
        let (waiting, finding) = (look(level: 6, known: [8, 8, 8]), "no client is served until kho cluster upgrade")
        #expect(waiting.statusReport.heading?.hasSuffix("level 6 of 8: " + finding) == true)
        #expect(waiting.upgrade == .init(name: "upgrade", holds: false, finding: "level 6 of 8: " + finding))
        #expect(try waiting.nextLevel(without: []) == 8)
        try waiting.checkLevelStaysServed()
    }

    @Test func theLastReleaseIsNotRestartedBelowItsNewestLevel() throws {
        let serving = look(level: 6, known: [7, 7, 7])
        #expect(serving.upgrade.holds)
        #expect(throws: CommandError.self) { try serving.checkLevelStaysServed() }
        try look(level: 7, known: [7, 7, 7]).checkLevelStaysServed()
    }

    @Test func theNewestLevelIsNext() throws {
        #expect(try look(level: 7, known: [7, 7, 7]).nextLevel(without: []) == nil)
        #expect(try look(level: 9, known: [9, 9, 9]).nextLevel(without: []) == nil)
        #expect(try look(level: 7, known: [9, 9, 9]).nextLevel(without: []) == 9)
        // What the leader has heard of it decides.
        #expect(try look(level: 7, known: [8, nil, 8]).nextLevel(without: []) == 8)
        #expect(try look(level: 7, known: [8, nil, 8]).nextLevel(without: ["s2"]) == 8)
    }

    @Test func aMajorityOfTheVotersIsNotLeftOut() throws {
        let five = look(level: 7, known: [8, 8, nil, nil, 8])
        #expect(try five.nextLevel(without: ["s3", "s4", "s4"]) == 8)
        let error = #expect(throws: CommandError.self) { try five.nextLevel(without: ["s2", "s3", "s4"]) }
        #expect(error?.message == "--without leaves 2 of 5 voters, which is no majority")
    }

    @Test func whoDoesNotKnowTheLevelIsNamed() {
        func error(_ without: [String]) -> CommandError? {
            do throws(CommandError) {
                _ = try look(level: 7, known: [8, 7, 8]).nextLevel(without: without)
                return nil
            } catch { return error }
        }
        #expect(error([])?.message == "not every member knows level 8")
        #expect(error([])?.details == ["s2 runs khod 0.9.0"])
        #expect(error(["s2"]) == error([]), "it runs, and would drop out")
        #expect(error(["n9"])?.message == "there is no member \"n9\"; the members are s1, s2, s3")
    }
}
