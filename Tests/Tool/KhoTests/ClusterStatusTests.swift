import AdminWire
import Console
import Core
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

/// How a cluster looks from what its nodes say.
@Suite struct ClusterStatusTests {
    static func member(_ number: Int64, voter: Bool = true) -> Document {
        [
            "node": .int(number), "name": .string(voter ? "s\(number)" : "q\(number)"), "voter": .bool(voter), "peer": .string("10.0.0.\(number):7401"),
            "admin": .string("10.0.0.\(number):7402"), "client": .string(voter ? "" : "10.0.0.\(number):7400"), "incarnation": "00000000000000ff",
        ]
    }

    static func status(_ role: String, applied: Int64, commit: Int64 = 184_211, leader: Int64 = 1, alarms: [Document] = []) -> Document {
        [
            "version": "0.9.0", "raftRole": .string(role), "term": 8, "leader": .int(leader), "lastIndex": 184_211, "commitIndex": .int(commit),
            "appliedIndex": .int(applied), "logBytes": 1_073_741_824, "dataBytes": 1_073_741_824, "syncMicroseconds99": 300, "alarms": .array(alarms),
        ]
    }

    /// What else a sound node says. Of two members with one name the first counts.
    private static let rest: Document = [
        "name": "s", "role": "storage", "cluster": "bac-giang", "incarnation": "00000000000000ff", "peer": "s:7401", "admin": "s:7402", "client": "",
        "clusterID": "7c1e00000000000000000000000000ff", "node": 1, "policyIndex": 1, "checkpointIndex": 1, "logTime": 1, "stalenessMilliseconds": .null,
        "draining": false, "readMode": "read-index", "readLease": false, "reads": .null, "largeWritesHeld": .null, "snapshotsInstalled": 0, "damage": .null,
        "connections": 0, "peers": NodeStatus.Peers().document, "members": [], "followers": [],
        "level": 8, "knownLevel": 8, "starts": 1, "time": .int(WallClock.now()), "certificateStart": 0,
        "certificateEnd": 9_000_000_000_000, "authorityStart": 0, "authorityEnd": 9_000_000_000_000, "authorities": 1,
        "trusted": [], "certificateFault": .null, "lastTerm": 8, "requests": .null, "refusedTokens": [],
        "endingKeys": [], "space": NodeStatus.Space().document, "disclosures": NodeStatus.Disclosures().document,
        "backups": BackupStatus(hasKey: true, ageSeconds: 5).document, "indexes": IndexSummary().document,
        "encryption": EncryptionStatus().document, "rewrite": ["days": 7, "rewritesEnded": 0, "removals": []],
    ]

    static func follower(_ node: Int64, isActive: Bool = true, isDeaf: Bool = false) -> Document {
        ["node": .int(node), "matchIndex": 1, "state": "replicate", "active": .bool(isActive), "deaf": .bool(isDeaf)]
    }

    static func look(_ statuses: [Result<Document, KhoError>], learners: Int = 0) -> ClusterStatus {
        ClusterStatus(
            nodes: statuses.enumerated().map { place, status in
                let whole: Result<NodeStatus, KhoError> = status.map { decoded(.object(($0.members ?? []) + (rest.members ?? []))) }
                return .init(member: decoded(member(Int64(place) + 1, voter: place < statuses.count - learners)), status: whole)
            }, clusterName: "bac-giang", clusterID: "7c1e00000000000000000000000000ff")
    }

    static let refused = Result<Document, KhoError>.failure(.unreachable(["10.0.0.2:7402: Connection refused"]))

    @Test func aHealthyClusterWithASlowNode() {
        let look = Self.look(
            [
                .success(Self.status("leader", applied: 184_211)), .success(Self.status("follower", applied: 123_020, alarms: ["SLOW_DISK"])),
                // What a storage node shows at once.
                .success(Self.status("follower", applied: 164_211)), .success(Self.status("learner", applied: 184_211)),
            ], learners: 1)
        #expect(
            look.statusReport.rendered(.table) == """
                Cluster bac-giang  7c1e…  3 voters, 1 query node  tolerates 1 failure  level 8
                NODE  NAME  ADDRESS        ROLE    STATE    VERSION  TERM     LAST  APPLIED     LAG  SYNC p99   DATA  FULL  ALARMS
                #1    s1    10.0.0.1:7401  leader  healthy  0.9.0       8  184,211  184,211       –    0.3 ms  2 GiB     –  –
                #2    s2    10.0.0.2:7401  voter   lagging  0.9.0       8  184,211  123,020  61,191    0.3 ms  2 GiB     –  SLOW_DISK
                #3    s3    10.0.0.3:7401  voter   healthy  0.9.0       8  184,211  164,211  20,000    0.3 ms  2 GiB     –  –
                #4    q4    10.0.0.4:7401  query   healthy  0.9.0       8  184,211  184,211       0    0.3 ms  2 GiB     –  –

                """)
        #expect(look.statusReport.body["nodes"]?.array?.map { $0["node"] } == ["n1", "n2", "n3", "n4"])
        #expect(look.checks.filter { !$0.holds }.map(\.name) == ["lag", "alarms"])
    }

    @Test func healthNamesRefusedTokensAndKeysThatEnd() {
        func with(_ status: Document, _ members: [Document.Member]) -> Document { .object((status.members ?? []) + members) }
        let refused: [Document] = [
            ["issuer": "lgsp", "rule": 3, "name": "issuer", "count": 9, "alarm": false], ["issuer": "lgsp", "rule": 5, "name": "signature", "count": 9, "alarm": true],
        ]
        let keys: [Document] = [["issuer": "lgsp", "days": 21], ["issuer": "sso", "days": 1], ["issuer": "old", "days": -1]]
        let look = Self.look(
            [
                .success(with(Self.status("leader", applied: 184_211), [.init("endingKeys", .array(keys))])),
                .success(with(Self.status("learner", applied: 184_210, alarms: ["TOKENS"]), [.init("refusedTokens", .array(refused))])),
            ], learners: 1)
        #expect(
            look.healthReport(of: look.checks).rendered(.table).split(separator: "\n").dropFirst(5).prefix(11) == [
                "alarms        no    q2 TOKENS (issuer lgsp, rule 5)", "versions      yes   0.9.0",
                "keys          warn  one of issuer lgsp expires in 21 days, one of issuer sso expires in 1 day, all of issuer old have expired: register the next one beside it (kho issuer apply)",
                "certificates  yes   none expires within 30 days",
                "space         yes   no state and no disk is 80 % full", "upgrade       yes   level 8",
                "clients       yes   query nodes: q2", "maintenance   yes   no node is drained",
                "backup        yes   the newest is 5s old, from s1",
                "cluster       yes   only cluster 7c1e00000000000000000000000000ff answers",
                "encryption    yes   all nodes keep data and keys on encrypted storage",
            ])
        #expect(look.checks.filter { !$0.holds }.map(\.name) == ["alarms"])
        let plain = Self.look([.success(Self.status("leader", applied: 184_211)), .success(Self.status("learner", applied: 184_211))], learners: 1)
        #expect(plain.checks.allSatisfy { $0.holds && !$0.warns })
    }

    @Test func aStorageNodeWithoutAVoteIsALearnerAndADrainedOneDrains() {
        func with(_ status: Document, _ name: String, _ value: Document) -> Document { .object((status.members ?? []) + [.init(name, value)]) }
        var look = Self.look(
            [
                .success(with(Self.status("leader", applied: 184_211), "draining", false)),
                .success(with(Self.status("learner", applied: 184_211), "draining", true)), .success(Self.status("learner", applied: 184_211)),
            ], learners: 2)
        look.nodes[1].member.client = ""
        let report = look.statusReport
        #expect(report.body["nodes"]?.array?.map { $0["role"] } == ["leader", "learner", "query"])
        #expect(report.body["nodes"]?.array?.map { $0["state"] } == ["healthy", "draining", "healthy"])
        #expect(report.body["queryNodes"] == 1 && report.heading?.contains("1 voter, 1 learner, 1 query node  ") == true)
    }

    /// It answers administrators and believes in its leader, which does not hear it.
    @Test func aDeafVoterIsNotHealthyWhateverItSays() {
        var leader = Self.status("leader", applied: 184_211, alarms: ["DEAF", "NO_SPARE"]).members ?? []
        leader.append(.init("followers", [Self.follower(2), Self.follower(3, isDeaf: true)]))
        let follower = Self.status("follower", applied: 184_211)
        var look = Self.look([.success(.object(leader)), .success(follower), .success(follower)])
        let rows = look.statusReport.body["nodes"]?.array ?? []
        #expect(rows.map { $0["state"] } == ["healthy", "healthy", "deaf"])
        #expect(rows.map { $0["alarms"] } == [["NO_SPARE"], [], ["DEAF"]])
        #expect(look.statusReport.heading?.hasSuffix("tolerates 0 failures  level 8") == true)
        let finding = "s1 NO_SPARE, s3 DEAF (answers here, but not the leader: is 10.0.0.3:7401 open?)"
        #expect(look.checks.filter { !$0.holds }.map(\.finding) == [finding])
        // One that answers nobody has both said of it.
        look.nodes[2].status = .failure(.timedOut)
        #expect(look.statusReport.body["nodes"]?.array?[2]["alarmText"] == "DEAF, no answer")
    }

    @Test func aNodeThatDoesNotKnowTheLevelNeedsTheNewRelease() throws {
        func at(_ level: Int64, _ role: String, _ more: [Document.Member] = []) -> Result<Document, KhoError> {
            let levels: [Document.Member] = [.init("level", .int(level)), .init("knownLevel", .int(level))]
            return .success(.object((Self.status(role, applied: 184_211).members ?? []) + levels + more))
        }
        let leader = at(8, "leader", [.init("followers", [Self.follower(2), Self.follower(3, isDeaf: true)])])
        let look = Self.look([leader, at(8, "follower"), at(7, "follower")])
        let remedy = "install the new release on s3, then systemctl restart khod there"
        #expect(look.checks.filter { !$0.holds && $0.finding.contains(remedy) }.map(\.name) == ["members", "alarms"])
        #expect(look.statusReport.heading?.contains(remedy) == true)
        let refusal = #expect(throws: CommandError.self) { try look.checkLevelIsKnown(by: look.voters) }
        #expect(refusal?.remedy?.description == remedy)
        let obstacle = #expect(throws: Obstacle.self) { try look.checkTransfer(to: "s3") }
        #expect(obstacle?.error.message.description.contains(remedy) == true)
        // Before the level is raised, an older release takes part.
        let mixed = Self.look([at(7, "leader"), at(7, "follower")])
        try mixed.checkLevelIsKnown(by: mixed.nodes)
    }

    @Test func aNodeThatDoesNotAnswerIsShownWithTheReason() {
        let look = Self.look([.success(Self.status("leader", applied: 184_211)), Self.refused, .success(Self.status("follower", applied: 184_211))])
        let row = look.statusReport.body["nodes"]?.array?[1]
        #expect(row?["state"] == "unreachable")
        #expect(row?["trouble"] == "Connection refused")
        #expect(look.statusReport.heading == "Cluster bac-giang  7c1e…  3 voters, 0 query nodes  tolerates 0 failures  level 8")
        #expect(look.checks.filter { !$0.holds }.map(\.name) == ["members"])
        #expect(look.hasQuorum)
    }

    @Test func withoutAQuorumEveryErrorSaysWhoIsMissing() {
        let look = Self.look([.success(Self.status("candidate", applied: 5, leader: 0)), Self.refused, .failure(.timedOut)])
        #expect(!look.hasQuorum)
        #expect(look.leader == nil)
        #expect(look.statusReport.heading == "Cluster bac-giang  7c1e…  3 voters, 0 query nodes  NO QUORUM: 1 of 3 voters answers; s1 has the newest log  level 8")
        let error = look.explanation(of: CommandError(.timedOut))
        #expect(error.status == .unreachable)
        #expect(
            error.description == """
                kho: error KHO-5001: no quorum: 1 of 3 voters answers
                  s2  10.0.0.2:7402  Connection refused
                  s3  10.0.0.3:7402  no answer
                  try: start khod on these nodes, then kho cluster status
                """)
    }

    @Test func anErrorOfAHealthyClusterStaysAsItIs() {
        let look = Self.look([.success(Self.status("leader", applied: 1))])
        let error = CommandError.badData("x")
        #expect(look.explanation(of: error) == error)
    }

    // MARK: Digests

    func figures(_ index: Int64, _ datasets: (String, String)...) -> NodeDigests {
        NodeDigests(now: Digests(appliedIndex: index, datasets: datasets.map { .init(code: $0.0, records: 3, digest: $0.1) }), marks: nil)
    }

    @Test func digestsAreComparedAtTheSameIndexOnly() {
        var comparison = DigestComparison(nodes: ["a", "b"])
        comparison.take(figures(10, ("d", "x")), from: "a")
        comparison.take(figures(11, ("d", "y")), from: "b")
        #expect(comparison.commonIndex == nil)
        comparison.take(figures(11, ("d", "y")), from: "a")
        #expect(comparison.commonIndex == 11)
        #expect(comparison.rows.map { $0.document["equal"] } == [.bool(true)])
    }

    /// While writes go on the nodes are never seen at one index, but all were at the same marks.
    @Test func marksAreIndexesThatAllHaveInCommon() {
        func answer(_ index: Int64, _ digest: String, marks: [NodeDigests]) -> NodeDigests {
            NodeDigests(now: figures(index, ("d", digest)).now, marks: marks.map(\.now))
        }
        var comparison = DigestComparison(nodes: ["a", "b", "c"])
        comparison.take(answer(31, "p", marks: [figures(10, ("d", "x")), figures(20, ("d", "y"))]), from: "a")
        comparison.take(answer(32, "q", marks: [figures(10, ("d", "x")), figures(20, ("d", "y")), figures(30, ("d", "z"))]), from: "b")
        #expect(comparison.commonIndex == nil)
        comparison.take(answer(33, "r", marks: [figures(20, ("d", "other"))]), from: "c")
        // Not at once: what they are now says more.
        #expect(comparison.commonIndex == nil && !comparison.isMark)
        comparison.takesMarks = true
        #expect(comparison.commonIndex == 20 && comparison.isMark)
        #expect(comparison.rows.map { $0.document["different"] } == [.array(["c"])])
        // What they are at now is newer, if all are there.
        for node in ["a", "b", "c"] { comparison.take(figures(40, ("d", "s")), from: node) }
        #expect(comparison.commonIndex == 40 && !comparison.isMark)
    }

    @Test func theNodeThatDiffersIsNamed() {
        var comparison = DigestComparison(nodes: ["a", "b", "c"])
        comparison.take(figures(7, ("d", "x"), ("e", "1")), from: "a")
        comparison.take(figures(7, ("d", "z"), ("e", "1")), from: "b")
        comparison.take(figures(7, ("d", "x")), from: "c")
        #expect(comparison.rows.map { $0.document["dataset"]?.string } == ["d", "e"])
        #expect(comparison.rows.map { $0.document["different"] } == [.array(["b"]), .array(["c"])])
        #expect(comparison.rows[0].document["digest"] == "x")
    }
}
