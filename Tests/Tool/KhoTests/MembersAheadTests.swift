import AdminWire
import KhoClient
import Testing

@testable import ClusterAdmin

/// Which members `kho` may ask in place of one that lags.
@Suite struct MembersAheadTests {
    /// The numbers of the members ahead of the first, after a change to the third, which has applied most.
    private func ahead(_ change: (inout NodeStatus) -> Void) throws -> [Int] {
        let nodes = ClusterStatusTests.look(
            [5, 6, 7, 5].map { .success(ClusterStatusTests.status("follower", applied: $0)) }
        ).nodes
        var statuses = try nodes.map { try $0.status.get() }
        change(&statuses[2])
        let addresses = nodes.compactMap(\.endpoint)
        let answers = zip(addresses, statuses).map { ($0, Result<NodeStatus, KhoError>.success($1)) }
        let survey = Survey(statuses: answers, sightings: ClusterSightings())
        return survey.members(aheadOf: addresses[0]).compactMap(addresses.firstIndex).map { $0 + 1 }
    }

    @Test func theFurthestComesFirst() throws {
        #expect(try ahead { _ in } == [3, 2])
    }

    @Test func aMemberThatCannotAnswerAlikeIsLeftOut() throws {
        var fences = FenceStatus()
        fences.fencedBy = [FenceStatus.Successor()]
        #expect(try ahead { $0.replica?.fences = fences } == [2])
        #expect(try ahead { $0.identity.knownLevel = 7 } == [2])
        #expect(try ahead { $0.identity.place?.clusterID = "another" } == [2])
        #expect(try ahead { $0.replica?.leader = 0 } == [2])
    }
}
