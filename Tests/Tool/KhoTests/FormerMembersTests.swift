import AdminWire
import Console
import Core
import KhoClient
import NodeFiles
import Testing

@testable import ClusterAdmin
@testable import kho

/// When `kho node recover` and `kho node restore` refuse to begin a new cluster on `n1`.
@Suite struct FormerMembersTests {
    private static let id = ClusterID(high: 1, low: 2)
    private let gone = FormerMembers.Finding.silent("Connection refused")

    private func runs(
        term: Int64 = 5, index: Int64 = 100, in cluster: String? = Self.id.description, leader: Bool = false,
        damaged: Bool = false
    ) -> FormerMembers.Finding {
        var position = NodePosition()
        (position.clusterID, position.hasLeader, position.isDamaged) = (cluster, leader, damaged)
        (position.lastTerm, position.lastIndex) = (term, index)
        return .answered(position)
    }

    /// Members `n1`, `n2`…, of a log that ends at index 100 of term 5.
    private func members(_ findings: [FormerMembers.Finding], voters: [UInt32] = [1, 2, 3]) -> FormerMembers {
        let all = (1...UInt32(findings.count)).map {
            Membership.Member(id: NodeID($0), name: "n\($0)", peerAddress: "h\($0):1", adminAddress: "h\($0):2")
        }
        let cluster = FormerCluster(
            name: "c", id: Self.id, membership: Membership(members: all, voters: voters.map { NodeID($0) }),
            last: LogPosition(index: LogIndex(100), term: Term(5)), time: 0)
        return FormerMembers(cluster: cluster, members: zip(all, findings).map { .init(member: $0, finding: $1) })
    }

    private func recovery(_ others: [FormerMembers.Finding], voters: [UInt32] = [1, 2, 3]) -> String {
        members([gone] + others, voters: voters).obstacle(toRecovering: "n1")?.message.description ?? "allowed"
    }

    @Test func aClusterThatCanGoOnIsNotRecovered() {
        #expect(recovery([gone, gone, runs(leader: true)]).contains("still has a leader"))
        // With n1, which only has to be started.
        #expect(recovery([runs(), gone]).contains("a majority of the voters is left"))
        #expect(recovery([.running, gone]).contains("a majority of the voters is left"))
        #expect(recovery([.untrusted("expired"), gone]).contains("a majority of the voters is left"))
        #expect(recovery([runs(), runs(), gone], voters: [2, 3, 4]).contains("a majority of the voters is left"))
    }

    @Test func aMinorityIsRecovered() {
        #expect(recovery([gone, gone, runs()]) == "allowed")
        #expect(recovery([runs(in: nil), runs(in: nil)]) == "allowed")
        #expect(recovery([runs(), gone, gone, gone], voters: [1, 2, 3, 4, 5]) == "allowed")
        #expect(recovery([runs(), gone, gone], voters: [2, 3, 4]) == "allowed")
        #expect(recovery([runs()], voters: [1]) == "allowed")
    }

    @Test func theNewestIntactLogIsRecovered() {
        #expect(recovery([gone, gone, runs(index: 101), runs(term: 6, index: 90)]).hasPrefix("n5 has a newer log"))
        #expect(recovery([gone, gone, runs(term: 4, index: 900), runs(index: 101, damaged: true)]) == "allowed")
    }

    @Test func onlyOneNodeBeginsTheNewCluster() {
        let members = members([gone, runs(in: "other"), gone])
        for obstacle in [members.obstacle(toRecovering: "n1"), members.obstacle(toRestoring: "n1", at: "h1:2")] {
            #expect(obstacle?.message.description == "n2 has begun or joined a new cluster already")
        }
    }

    @Test func aRestorationDoesNotTakeAPlaceAmongNodesThatRun() {
        for other in [runs(), runs(leader: true), .running] {
            let members = members([gone, other, gone])
            #expect(members.obstacle(toRestoring: "n1", at: "spare:2") != nil)
            #expect(members.obstacle(toRestoring: "new", at: "h3:2") != nil)
            #expect(members.obstacle(toRestoring: "trial", at: "spare:2") == nil && members.warning != nil)
            #expect(members.obstacle(toRestoring: "n2", at: "spare:2") == nil)
        }
        let lost = members([gone, runs(in: nil), gone])
        #expect(lost.obstacle(toRestoring: "n1", at: "h1:2") == nil && lost.warning == nil)
    }

    @Test(arguments: [300_000, 86_400_000] as [Int64]) func theTimeGoesBackOnlyOnRequest(ahead: Int64) throws {
        var cluster = members([gone], voters: [1]).cluster
        cluster.time = WallClock.now() + ahead
        func start(_ option: String) throws -> Int64 {
            try NewClusterOptions.parse([option]).clock(after: cluster) ?? cluster.time
        }
        #expect(try start("--trust-clock") == cluster.time)
        #expect(try start("--rewind-time") < cluster.time)
    }

    @Test func aClockEntersTheLogOnlyWhenItIsTrusted() throws {
        var cluster = members([gone], voters: [1]).cluster
        cluster.time = WallClock.now() - 200 * 86_400_000
        #expect(try NewClusterOptions.parse([]).clock(after: cluster) == nil)
        let trusted = try NewClusterOptions.parse(["--trust-clock"]).clock(after: cluster)
        #expect(try #require(trusted) >= cluster.time + 200 * 86_400_000)
        // A restore must not put agreements into force that have expired since the backup.
        #expect(try NewClusterOptions.parse([]).clock(after: cluster, expectsGap: true) != nil)
        let kept = try NewClusterOptions.parse(["--keep-time"])
        #expect(kept.clock(after: cluster, expectsGap: true) == nil)
    }
}
