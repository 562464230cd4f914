import Console
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

/// What health says, and what changes of the members are refused for, by what the nodes say of each other.
@Suite struct ClusterTruthTests {
    private typealias Status = Result<Document, KhoError>
    private let down = ClusterStatusTests.refused

    private func node(_ more: Document = [:], role: String = "follower") -> Status {
        .success(.object((more.members ?? []) + (ClusterStatusTests.status(role, applied: 184_211).members ?? [])))
    }

    /// The first member, which hears these of the others.
    private func leader(hearing heard: [Int64], _ more: Document = [:]) -> Status {
        let followers = (2...5).map { (number: Int64) -> Document in
            [
                "node": .int(number), "matchIndex": 184_211, "state": "replicate",
                "active": .bool(heard.contains(number)), "deaf": false,
            ]
        }
        return node(.object((more.members ?? []) + [.init("followers", .array(followers))]), role: "leader")
    }

    /// Three voters; a fourth status is of a storage node without a vote, or of a query node.
    private func look(_ statuses: Status..., isQuery: Bool = false) -> ClusterStatus {
        var look = ClusterStatusTests.look(statuses, learners: statuses.count - 3)
        if statuses.count > 3, !isQuery { look.nodes[3].member.client = "" }
        return look
    }

    private func failed(_ look: ClusterStatus) -> [String] { look.checks.filter { !$0.holds }.map(\.name) }

    private func refusal(_ check: () throws -> Void) -> String? {
        do { try check() } catch {
            let error = (error as? Obstacle)?.error ?? error as? CommandError
            #expect(error?.remedy != nil)
            return error?.message.description
        }
        return nil
    }

    @Test func aQueryNodeThatStaysColdIsAWarning() throws {
        func memory(_ minutes: Int64) -> ClusterStatus.Check? {
            let space: Document = [
                "stateBytes": .int(8 << 30), "stateLimitBytes": .int(64 << 30), "diskFreeBytes": .null,
                "diskBytes": .null,
            ]
            let query: Status = node(["coldMinutes": .int(minutes), "space": space])
            return look(leader(hearing: [2, 3]), node(), node(), query, isQuery: true).checks.first {
                $0.name == "memory"
            }
        }
        #expect(memory(9) == nil)
        let check: ClusterStatus.Check = try #require(memory(10))
        #expect(check.holds)
        #expect(check.warns)
        #expect(check.finding.contains("for 10 minutes: check that it has memory for 8"))
    }

    @Test func aCountOfTheCatalogueNearItsLimitIsAWarning() throws {
        func catalogue(_ kind: Document, _ count: Document) -> ClusterStatus.Check? {
            let counts: Document = [["kind": kind, "count": count, "limit": 100_000]]
            let query: Status = node(["nearLimits": counts, "appliedIndex": 1_000_000])
            return look(leader(hearing: [2, 3]), node(), node(), query, isQuery: true).checks.first {
                $0.name == "catalogue"
            }
        }
        let check = try #require(catalogue("agreement", 80_000))
        #expect(check.holds)
        #expect(check.warns)
        #expect(check.finding == "the catalogue has 80,000 of at most 100,000 objects of the kind agreement")
        #expect(catalogue("deletion", 90_000)?.finding.contains("remembers 90,000 of at most 100,000") == true)
    }

    @Test func votersThatOnlyAnswerAreNoQuorum() {
        let alone = node(["leader": 0])
        let look = look(alone, alone, alone, alone, isQuery: true)
        #expect(failed(look) == ["leader", "quorum", "clients"])
        #expect(look.statusReport.body["quorum"] == false)
        #expect(look.statusReport.heading?.hasSuffix("NO LEADER: 3 of 3 voters answer  level 8") == true)
    }

    @Test func aQuorumNeedNotAnswerTheCaller() {
        let throughLeader = look(leader(hearing: [2, 3]), down, down)
        #expect(failed(throughLeader) == ["members"] && throughLeader.isUnsettled)
        #expect(failed(look(down, node(["stalenessMilliseconds": 300]), down)) == ["members"])
        #expect(failed(look(down, node(["stalenessMilliseconds": 9_000]), down)) == ["leader", "quorum", "members"])
    }

    @Test func aQueryNodeThatIsCutOffOrStuckServesNobody() {
        let cut = look(leader(hearing: [2, 3]), node(), node(), node(["leader": 0]), isQuery: true)
        #expect(failed(cut) == ["members", "clients"] && cut.membership.finding == "q4 follows no leader")
        let stuck = node(["stalenessMilliseconds": 9_000])
        #expect(failed(look(leader(hearing: [2, 3, 4]), node(), node(), stuck, isQuery: true)) == ["lag", "clients"])
    }

    @Test func refusedWritesAndCopiesAreNamed() {
        #expect(
            failed(look(leader(hearing: [2, 3], ["alarms": ["LOW_SPACE"]]), node(), node())) == ["alarms", "space"])
        let low = look(leader(hearing: [2, 3]), node(), node(["alarms": ["LOW_SPACE"]]))
        #expect(low.space.finding == "writes are refused: s3 is low on space (kho help KHO-5006)")
        #expect(low.statusReport.heading?.contains("LOW SPACE: s3") == true)
        let copied = look(leader(hearing: [2], ["copiedMembers": [3]]), node(), node(["leader": 0]))
        #expect(copied.membership.finding.hasPrefix("s3 is refused because its data directory was copied"))
        #expect(copied.statusReport.body["nodes"]?.array?[2]["state"] == "refused" && !copied.isUnsettled)
    }

    @Test func aRemovalKeepsTheQuorumAndTheLastIntactState() {
        let oneDown = look(leader(hearing: [2]), node(), down)
        #expect(refusal { try oneDown.checkRemoval(of: "s2") }?.hasPrefix("without s2 only 1 of 2 voters") == true)
        #expect(refusal { try oneDown.checkRemoval(of: "s3") } == nil)
        let damaged = node(["damage": "why"])
        let lastCopy = look(leader(hearing: [2, 3]), damaged, damaged)
        #expect(refusal { try lastCopy.checkRemoval(of: "s1") } == "s1 may have the last intact state")
        #expect(refusal { try lastCopy.checkRemoval(of: "s2") } == nil)
        #expect(
            refusal { try look(node(["leader": 0]), down, down).checkRemoval(of: "s3") }?.hasPrefix("no quorum") == true
        )
    }

    @Test func onlyANodeThatFollowsGetsAVoteOrLeads() {
        let dead = look(leader(hearing: [2]), node(), down, down)
        #expect(refusal { try dead.checkPromotion(of: "q4") } == "q4 cannot vote: 10.0.0.2:7402: Connection refused")
        #expect(refusal { try dead.checkReplacement(of: "s3", by: "q4") }?.hasPrefix("q4 cannot vote") == true)
        #expect(refusal { try dead.checkTransfer(to: "s3") }?.hasPrefix("s3 cannot lead") == true)
        #expect(refusal { try dead.checkAllAreHeard(without: ["s3"]) }?.hasPrefix("q4 does not answer") == true)
        #expect(refusal { try dead.checkAllAreHeard(without: ["s3", "q4"]) } == nil)
        let ready = look(leader(hearing: [2, 4]), node(), down, node())
        #expect(refusal { try ready.checkReplacement(of: "s3", by: "q4") } == nil)
        #expect(refusal { try ready.checkTransfer(to: "q4") } == "q4 is not a voter")
    }

    @Test func aRebuildNeedsSpaceForASecondState() {
        func refusal(freeMiB: Int64) -> String? {
            let space: Document = [
                "stateBytes": .int(80 << 20), "stateLimitBytes": .int(1 << 30), "diskFreeBytes": .int(freeMiB << 20),
                "diskBytes": .int(1 << 30),
            ]
            return self.refusal {
                try look(leader(hearing: [2, 3]), node(), node(["space": space])).checkRebuild(of: "s3")
            }
        }
        let expected = "s3 needs 90 MiB of free disk space for a new state beside the old one, and has 89 MiB"
        #expect(refusal(freeMiB: 89) == expected)
        #expect(refusal(freeMiB: 90) == nil)
    }

    @Test func healthSaysWhyANodeWaitsForSpace() {
        let full = look(leader(hearing: [2, 3]), node(), node(["alarms": ["OUT_OF_SPACE"], "spaceShortage": "why"]))
        #expect(full.checks.first { $0.name == "alarms" }?.finding == "s3 OUT_OF_SPACE (why)")
    }

    @Test func aCopyIsNeitherRebuiltNorPromoted() {
        let copied = look(leader(hearing: [2], ["copiedMembers": [3]]), node(), node(["leader": 0, "damage": "why"]))
        let expected = "s3 is refused because its data directory was copied or put back"
        #expect(refusal { try copied.checkRebuild(of: "s3") } == expected)
        #expect(refusal { try copied.checkPromotion(of: "s3") } == expected)
        let oneDown = look(leader(hearing: [2]), node(), down)
        #expect(oneDown.nodes.map { oneDown.warning(ofPromoting: $0) != nil } == [false, false, true])
    }

    @Test func swappedNamesOfAReplacementArePutRight() {
        let look = look(leader(hearing: [2, 3, 4]), node(), node(), node())
        let obstacle = #expect(throws: Obstacle.self) { try look.checkReplacement(of: "q4", by: "s2") }
        #expect(obstacle?.error.remedy?.description == "kho member replace s2 --by q4")
    }

    @Test func aDrainNeedsASuccessor() throws {
        let last = look(leader(hearing: [2]), node(["draining": true]), down)
        #expect(refusal { _ = try last.checkDrain(of: last.nodes[0]) }?.hasSuffix("can take over") == true)
        #expect(try last.checkDrain(of: last.nodes[1]) == "do not stop s2 now: without it the cluster has no quorum")
        let whole = look(leader(hearing: [2, 3]), node(), node())
        #expect(try whole.checkDrain(of: whole.nodes[0]) == nil)
    }

    @Test func aContextKeepsAMember() {
        let look = look(leader(hearing: [2, 3]), node(), node())
        let addresses = look.nodes.compactMap(\.endpoint)
        #expect(refusal { try look.checkContext("main", [addresses[0]], without: "s1") } != nil)
        #expect(refusal { try look.checkContext("main", [addresses[0]], without: "s2") } == nil)
        #expect(refusal { try look.checkContext("main", addresses, without: "s1") } == nil)
    }

    @Test func aContextFollowsOnlyAClusterThatIsAloneAndNew() {
        var known = KnownCluster(id: "a", addresses: [])
        known.follow("b")
        func seen(_ clusters: String...) -> ClusterSightings {
            let all = clusters.map {
                ClusterSightings.Sighting(address: .init(host: $0, port: 1), node: "n", cluster: $0)
            }
            return ClusterSightings(all: all, context: "main", known: known)
        }
        #expect(
            [seen("b", "b"), seen("c"), seen("a"), seen("c", "b"), seen()].map(\.agreed) == ["b", "c", nil, nil, nil])
        #expect(seen("a", "a", "c", "b").clusters == ["b", "c", "a"])
        #expect(seen("a").objection?.remedy?.description.contains("kho context add main --cluster-id a;") == true)
        #expect(seen("c", "b").objection?.details == ["cluster b, used so far: n b:1", "cluster c: n c:1"])

        // Records are read only from a cluster that no other may have replaced.
        #expect(seen("c").objection(toReading: "c") == nil)
        #expect(seen("a", "b").objection(toReading: "b") == nil)
        #expect(seen("a", "b").objection(toReading: "a") != nil)
        #expect(seen("a").objection(toReading: "a") != nil)
        #expect(seen("b", "c").objection(toReading: "b") != nil)
        #expect(ClusterSightings(all: seen("a", "b").all).objection(toReading: "a") != nil)
    }
}
