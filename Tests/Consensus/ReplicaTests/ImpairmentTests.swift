import Core
import Testing

@testable import Replica

/// The voters 1 to 3 and the query nodes 4 and 5, as one of them sees the others.
@Suite struct ImpairmentTests {
    private struct Scene {
        let node: Int
        var judge: ImpairmentJudge
        var now: Int64 = 1_000
        /// Of each node's syncs, in milliseconds.
        var syncs: [Int: Int64] = [:]
        /// Nodes that have synced nothing for long, that take no work, and that are not heard.
        var idle: [Int] = [], unavailable: [Int] = [], silent: [Int] = []
        /// Since when the apply lane stands still, and the nodes where it does.
        var stuck: (since: Int64, nodes: [Int]) = (0, [])
        private var meter: SyncMeter = SyncMeter()

        init(of node: Int) {
            self.node = node
            judge = ImpairmentJudge(of: Self.id(node), at: 1_000)
            run(4_000)
        }

        static func id(_ node: Int) -> NodeID { NodeID(numericCast(node)) }

        private func standstill(_ node: Int) -> Int64 { stuck.nodes.contains(node) ? now - stuck.since : 0 }

        /// Returns whether the node was impaired at any moment.
        @discardableResult
        mutating func run(_ milliseconds: Int64) -> Bool {
            let members = (1...5).map {
                Membership.Member(
                    id: Self.id($0), name: "n\($0)", peerAddress: "", adminAddress: "", incarnation: Incarnation(1))
            }
            let membership = Membership(members: members, voters: (1...3).map(Self.id))
            var wasImpaired = false
            for _ in 0..<milliseconds / 20 {
                now += 20
                if !idle.contains(node) { meter.begin(at: now) }
                if meter.reading(at: now).pending >= syncs[node] ?? 0 { meter.end(at: now) }
                for peer in 1...5 where now % 200 == 0 && peer != node && !silent.contains(peer) {
                    let report = VitalsReport(
                        sentAt: now, echo: now, delay: max(syncs[peer] ?? 0, standstill(peer)), sync: syncs[peer] ?? 0,
                        syncAge: idle.contains(peer) ? now : 0, isQueryNode: peer > 3,
                        isAvailable: !unavailable.contains(peer), reachesQueryNode: true)
                    judge.hear(report, from: Self.id(peer), at: now)
                }
                let own = ImpairmentJudge.Own(
                    log: meter.reading(at: now), pendingApply: standstill(node), leader: Self.id(1),
                    isQueryNode: node > 3)
                judge.judge(own, in: membership, at: now)
                wasImpaired = wasImpaired || judge.impairment != nil
            }
            return wasImpaired
        }
    }

    @Test(arguments: [1, 4], [60, 300, 1_000_000] as [Int64])
    func aSlowDiskImpairsWithinTwoSecondsAndForFiveMore(_ node: Int, _ sync: Int64) {
        var scene = Scene(of: node)
        scene.syncs = [node: sync, 2: 5]
        scene.run(2_000)
        #expect(scene.judge.replacement == Scene.id(node == 1 ? 3 : 5))
        #expect(scene.judge.impairment?.isStalled == (node == 4 && sync > 2_000))
        scene.syncs = [:]
        scene.run(4_000)
        #expect(scene.judge.impairment?.isReplaceable == false)
        scene.run(2_000)
        #expect(scene.judge.impairment == nil)
    }

    @Test(arguments: [1, 4]) func aSharedDiskMovesNothingWhenItSlowsOrRecovers(_ node: Int) {
        var scene = Scene(of: node)
        for each in 1...5 { scene.syncs[each] = each == node ? 600 : 300 }
        #expect(scene.run(10_000) == false)
        scene.syncs = [:]
        scene.idle = [node]
        #expect(scene.run(10_000) == false)
    }

    @Test func singleSlowSyncsMoveNothing() {
        var scene = Scene(of: 1)
        for round in 0..<20 {
            scene.syncs[1] = round.isMultiple(of: 2) ? 700 : 0
            #expect(scene.run(700) == false)
        }
    }

    @Test(arguments: [0, 1, 2]) func aLeaderStaysUnlessAMajorityIsKnownToSync(_ way: Int) {
        var scene = Scene(of: 1)
        scene.syncs = [1: 1_000_000, 3: way == 0 ? 5_000 : 0]
        scene.idle = way == 1 ? [3] : []
        scene.silent = way == 2 ? [3] : []
        #expect(scene.run(20_000) == false)
    }

    @Test(arguments: [0, 1, 2]) func aQueryNodeKeepsItsClientsUnlessAnotherIsKnownToBeWell(_ way: Int) {
        var scene = Scene(of: 4)
        scene.syncs = [4: 1_000_000]
        scene.unavailable = way == 0 ? [5] : []
        scene.idle = way == 1 ? [5] : []
        scene.silent = way == 2 ? [5] : []
        #expect(scene.run(20_000) == false)
    }

    @Test func aQueryNodeWithoutItsLeaderStallsAlsoInAnIdleCluster() {
        var scene = Scene(of: 4)
        scene.idle = Array(1...5)
        scene.silent = [1]
        scene.run(2_200)
        #expect(scene.judge.impairment?.isStalled == true)
    }

    @Test(arguments: [[4], [4, 5], [1]]) func onlyAQueryNodeThatAloneAppliesNothingStalls(_ nodes: [Int]) {
        var scene = Scene(of: nodes[0])
        scene.stuck = (scene.now, nodes)
        let wasEarly = scene.run(3_000)
        scene.run(1_200)
        #expect(!wasEarly && scene.judge.impairment?.isStalled == (nodes == [4] ? true : nil))
    }

    @Test func aQueryNodeThatAppliesAnImportReportsNoDelay() {
        let scene = Scene(of: 4)
        let delays = ([900, 1_000] as [Int64]).map {
            let own = ImpairmentJudge.Own(pendingApply: $0, isQueryNode: true)
            return scene.judge.report(own, in: Membership(members: [], voters: []), at: scene.now).delay
        }
        #expect(delays == [0, 1_000])
    }

    @Test func aVoterIsImpairedOnlyIfItReachesNoQueryNode() {
        var scene = Scene(of: 1)
        scene.silent = [4]
        #expect(scene.run(5_000) == false)
        scene.silent = [4, 5]
        scene.run(2_000)
        #expect(scene.judge.impairment?.slowness.cause == .noQueryNode)
    }

    @Test func aRemedyThatIsNeededAgainWaitsTwiceAsLong() {
        var pause = GrowingPause(millisecondsMax: 8_000)
        let seconds = (Array(0..<25) + Array(50..<54)).filter { pause.take(at: Int64($0) * 1_000) }
        #expect(seconds == [0, 2, 6, 14, 22, 50, 52])
    }

    @Test func aReportSurvivesItsEncoding() throws {
        let message = ReplicaMessage.vitals(VitalsReport(sentAt: 9, echo: 0, delay: 3, syncAge: 2, isAvailable: true))
        #expect(try ReplicaMessage(decoding: message.encoded()) == message)
    }
}
