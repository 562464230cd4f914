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
        #expect(look(level: 0, known: [0, 0, 0]).levelText == nil)
        #expect(look(level: 1, known: [1, 1, nil]).levelText == "level 1")
        #expect(look(level: 0, known: [1, 1, 1]).levelText == "level 0 of 1: kho cluster upgrade")
        #expect(look(level: 0, known: [1, 0, 1]).levelText == "level 0 of 1, which s2 does not know")
        #expect(look(level: 1, known: [1, 2, 1]).levelText == "level 1 of 2, which s1, s3 do not know")
        let report = look(level: 1, known: [1, 1, 1]).statusReport
        #expect(report.rendered(.table).split(separator: "\n")[0].hasSuffix("  level 1"))
        #expect(report.body["level"] == 1)
        #expect(report.body["nodes"]?.array?.map { $0["knownLevel"] } == [1, 1, 1])
    }

    @Test func theNewestLevelIsNext() throws {
        #expect(try look(level: 0, known: [0, 0, 0]).nextLevel(without: []) == nil)
        #expect(try look(level: 2, known: [2, 2, 2]).nextLevel(without: []) == nil)
        #expect(try look(level: 0, known: [2, 2, 2]).nextLevel(without: []) == 2)
        // What the leader has heard of it decides.
        #expect(try look(level: 0, known: [1, nil, 1]).nextLevel(without: []) == 1)
        #expect(try look(level: 0, known: [1, nil, 1]).nextLevel(without: ["s2"]) == 1)
    }

    @Test func aMajorityOfTheVotersIsNotLeftOut() throws {
        let five = look(level: 0, known: [1, 1, nil, nil, 1])
        #expect(try five.nextLevel(without: ["s3", "s4", "s4"]) == 1)
        let error = #expect(throws: CommandError.self) { try five.nextLevel(without: ["s2", "s3", "s4"]) }
        #expect(error?.message == "--without leaves 2 of 5 voters, which is no majority")
    }

    @Test func whoDoesNotKnowTheLevelIsNamed() {
        func error(_ without: [String]) -> CommandError? {
            do throws(CommandError) {
                _ = try look(level: 0, known: [1, 0, 1]).nextLevel(without: without)
                return nil
            } catch { return error }
        }
        #expect(error([])?.message == "not every member knows level 1")
        #expect(error([])?.details == ["s2 runs khod 0.1.0"])
        #expect(error(["s2"]) == error([]), "it runs, and would drop out")
        #expect(error(["n9"])?.message == "there is no member \"n9\"; the members are s1, s2, s3")
    }

    @Test func nodesOfTheFirstReleaseKnowLevelNull() throws {
        let members: Document = [
            "name": "a", "role": "storage", "cluster": "c", "incarnation": "i", "peer": "a:1", "admin": "a:2",
            "version": "0.1.0", "client": "",
        ]
        #expect(try NodeDescription(document: members).newestLevel == 0)
        let newer = Document.object((members.members ?? []) + [.init("knownLevel", 3)])
        #expect(try NodeDescription(document: newer).newestLevel == 3)
    }
}
