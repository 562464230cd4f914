import AdminWire
import Console
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

/// `kho node rebuild s1` needs another member from which a state can come.
@Suite struct RebuildSourceTests {
    private typealias Status = Result<Document, KhoError>
    private let down = ClusterStatusTests.refused

    private func node(_ role: String = "follower", applied: Int64 = 9, _ more: Document = [:]) -> Status {
        .success(.object((more.members ?? []) + (ClusterStatusTests.status(role, applied: applied).members ?? [])))
    }

    /// What the refusal says of the other members; nil if there is no refusal.
    private func refusal(_ statuses: Status...) -> [String]? {
        do throws(CommandError) {
            try ClusterStatusTests.look(statuses).checkRebuild(of: "s1")
            return nil
        } catch {
            #expect(error.number == ErrorCode.refused.rawValue && error.remedy != nil)
            return error.details.map(\.description)
        }
    }

    @Test func theLastCopyIsKept() {
        #expect(refusal(node()) == [])
        #expect(
            refusal(node(), down, node("follower", ["damage": "why"])) == [
                "s2: Connection refused", "s3: its state is damaged",
            ])
        #expect(refusal(node(), down, node()) == nil)
        #expect(refusal(node("follower", ["damage": "why"]), down, down) == nil, "it is marked already")
    }

    @Test func withoutAnIntactStateTheWayOnIsABackup() {
        let damaged = node("follower", ["damage": "why", "alarms": ["DAMAGED"]])
        #expect(refusal(damaged, damaged) == [])
        let alarms = ClusterStatusTests.look([damaged, damaged]).checks.first { $0.name == "alarms" }
        #expect(alarms?.finding.contains("kho node restore") == true)
    }

    @Test func anEmptyDirectoryIsNotRebuilt() throws {
        let nodes = ClusterStatusTests.look([node(), node()]).nodes
        var (first, second) = (try nodes[0].status.get(), try nodes[1].status.get())
        (first.identity.name, first.identity.place, first.replica) = ("s1", nil, nil)
        second.identity.name = "s2"
        second.replica?.members = nodes.map(\.member)
        func look() throws -> ClusterStatus {
            let addresses = nodes.compactMap(\.endpoint)
            let statuses = zip(addresses, [first, second]).map { ($0, Result<NodeStatus, KhoError>.success($1)) }
            var survey = Survey(statuses: statuses, sightings: ClusterSightings())
            let cluster = second.identity.place?.clusterID ?? ""
            survey.sightings.all = [.init(address: addresses[1], node: "s2", cluster: cluster)]
            return try ClusterStatus(survey, of: addresses)
        }
        let empty = try look()
        #expect(empty.refusal(ofDirectoryOf: empty.nodes[0])?.headline == "s1 has an empty data directory")
        #expect(empty.refusal(ofDirectoryOf: empty.nodes[1]) == nil)
        let again = "kho member add --learner 10.0.0.1:7402"
        #expect(!empty.membership.finding.contains(again), "a voter cannot be added again")
        second.replica?.members[0].isVoter = false
        #expect(try look().membership.finding.contains(again))
        first.identity.name = "s9"
        #expect(try !look().nodes[0].hasEmptyDirectory, "another node answers at its address")
    }

    @Test func anOlderStateCountsOnlyIfItCatchesUp() {
        let older = node(applied: 8)
        func leader(_ follower: Document) -> Status { node("leader", ["followers": [follower]]) }
        #expect(refusal(node(), older, down)?.first == "s2: its state is older, and it does not follow a leader")
        #expect(refusal(leader(ClusterStatusTests.follower(2)), older, down) == nil)
        #expect(refusal(leader(ClusterStatusTests.follower(2, isActive: false)), older, down) != nil)
        #expect(refusal(node(), node("leader", applied: 8), down) == nil)
    }
}
