import AdminWire
import Console
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

/// Which node restarts next, and what keeps `kho cluster restart` from beginning.
@Suite struct RestartOrderTests {
    /// Three voters, of which `s2` leads, and a query node for each of `queries`, which answers or not.
    private func look(
        active: [Int64] = [1, 3], applied: Int64 = 184_211, queries: [Bool] = [true, true]
    ) -> ClusterStatus {
        let followers: [Document] = [1, 3].map { node in
            ClusterStatusTests.follower(node, isActive: active.contains(node))
        }
        let leader = ClusterStatusTests.status("leader", applied: 184_211, leader: 2)
        let leading = Document.object((leader.members ?? []) + [.init("followers", .array(followers))])
        let follower = ClusterStatusTests.status("follower", applied: applied, leader: 2)
        let learner = ClusterStatusTests.status("learner", applied: 184_211, leader: 2)
        return ClusterStatusTests.look(
            [.success(follower), .success(leading), .success(follower)]
                + queries.map { $0 ? .success(learner) : ClusterStatusTests.refused }, learners: queries.count)
    }

    @Test func queryNodesComeFirstAndTheLeaderLast() {
        let look = look()
        var left = look.nodes.map(\.name)
        var order: [String] = []
        while let next = look.next(of: left) {
            order.append(next.name)
            left.removeAll { $0 == next.name }
        }
        #expect(order == ["q4", "q5", "s1", "s3", "s2"])
        #expect(look.next(of: ["s2", "s3"])?.name == "s3")
    }

    @Test func everyVoterHasToFollow() {
        #expect(look().missingVoters.isEmpty)
        #expect(look(queries: [false]).missingVoters.isEmpty, "a query node has no vote")
        #expect(look(active: [3]).missingVoters == ["s1 does not answer the leader"])
        #expect(look(applied: 100_000).missingVoters == ["s1", "s3"].map { "\($0) is 84,211 entries behind" })
        let silent = ClusterStatusTests.look([
            ClusterStatusTests.refused, .success(ClusterStatusTests.status("follower", applied: 9)),
        ])
        #expect(silent.missingVoters == ["no node leads", "s1: 10.0.0.2:7402: Connection refused"])
    }

    @Test func aVoterThatSomebodyElseRestartedEndsTheRound() throws {
        let earlier = look()
        func after(restartOf place: Int) throws -> ClusterStatus {
            var look = earlier
            var status = try look.nodes[place].status.get()
            status.identity.starts = 99
            look.nodes[place].status = .success(status)
            return look
        }
        let voter = try after(restartOf: 0)
        #expect(throws: CommandError.self) { try voter.checkNoVoterStarted(since: earlier, but: "s3") }
        try voter.checkNoVoterStarted(since: earlier, but: "s1")
        try after(restartOf: 3).checkNoVoterStarted(since: earlier, but: nil)
    }

    @Test func aVoterThatSomebodyElseReservedEndsTheRound() throws {
        func look(reserving place: Int) throws -> ClusterStatus {
            var look = self.look()
            var status = try look.nodes[place].status.get()
            status.replica?.isAboutToRestart = true
            look.nodes[place].status = .success(decoded(status.document))
            return look
        }
        let voter = try look(reserving: 0)
        #expect(throws: CommandError.self) { try voter.checkNoVoterReserved(but: "s3") }
        try voter.checkNoVoterReserved(but: "s1")
        try look(reserving: 3).checkNoVoterReserved(but: nil)
    }

    @Test func aNodeThatWouldNotStartIsNotToBeRestartedByHand() {
        let node = look().nodes[3]
        func remedy(_ answer: Result<RestartAnswer, KhoError>) -> String? {
            do throws(CommandError) {
                try ClusterStatus.checkRestart(of: [node], answers: [answer])
                return nil
            } catch { return error.remedy?.description }
        }
        func refused(path: String) -> KhoError { .node(WireError(.refused, path: path, detail: "why")) }
        #expect(remedy(.success(RestartAnswer())) == nil)
        #expect(remedy(.failure(refused(path: "")))?.hasPrefix("systemctl restart") == true)
        #expect(remedy(.failure(refused(path: RestartRequest.startCheckPath)))?.hasPrefix("correct the files") == true)
        for silence in [KhoError.unreachable(["why"]), .timedOut, .node(WireError(.unavailable))] {
            #expect(remedy(.failure(silence))?.contains("whether another restart is running") == true)
        }
    }

    @Test func clientsWaitForAnOnlyQueryNode() {
        func isOnly(_ queries: [Bool]) -> Bool {
            let look = look(queries: queries)
            return look.isOnlyQueryNode(look.nodes[3])
        }
        #expect(isOnly([true]) && isOnly([true, false]) && !isOnly([true, true]))
        #expect(!look(queries: []).isOnlyQueryNode(look().nodes[0]))
    }
}
