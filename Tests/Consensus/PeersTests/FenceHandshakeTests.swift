import Core
import TestSupport
import Testing

@testable import Admission
@testable import Peers

@Suite struct FenceHandshakeTests {
    private let old = ClusterID(high: 1, low: 2)

    @Test func aCallerOfAnotherClusterIsShownTheFenceBeforeItsAttemptEnds() async throws {
        let caller = try await Node(1, cluster: old)
        let called = try await Node(2)
        let fence = [UInt8](repeating: 7, count: Fence.bytesMax)
        called.recorder.heard.withLock { $0.fence = fence }
        try await with(caller, called) { _ in
            caller.network.setPeers([called.peer])
            try await until("an attempt has failed") { caller.recorder.heard.withLock { !$0.shownAtMiss.isEmpty } }
            let heard = caller.recorder.heard.withLock { $0 }
            #expect(heard.shownAtMiss[0] > 0)
            #expect(heard.shown.first == fence)
            #expect(heard.messages.isEmpty)
            #expect(called.network.openIncomingLanes == 0)
        }
    }

    @Test func aNodeThatCallsNobodyIsBroughtTheFenceAgainAndAgain() async throws {
        let called = try await Node(1, cluster: old)
        let caller = try await Node(2)
        let fence = [UInt8](repeating: 7, count: Fence.bytesMax)
        let call = FenceLedger.Call(fence: fence, peer: Endpoint(host: "127.0.0.1", port: called.port))
        try await with(caller, called) { _ in
            try await until("two calls have ended") {
                caller.network.show(call)
                return called.refused(.wrongCluster) >= 2
            }
            #expect(called.recorder.heard.withLock { $0.shown.prefix(2) } == [fence, fence])
            #expect(called.recorder.messages.isEmpty)
            #expect(called.refused(.byPeer) == 0)
            #expect(called.network.openIncomingLanes == 0)
        }
    }

    @Test func theFenceFollowsItsRefusal() async throws {
        let called = try await Node(1)
        called.recorder.heard.withLock { $0.fence = [7] }
        try await with(called) { _ in
            let raw = try await RawPeer(port: called.port, identity: "n2", group: called.group)
            raw.greet(2, to: NodeID(1), cluster: old)
            try await until("both frames have come") { raw.state.withLock { $0.frames.count == 2 } }
            #expect(raw.refusal == .wrongCluster)
            let bodies = raw.state.withLock { state in state.frames.map { $0.body } }
            #expect(bodies == [[8, 1], [7]])
        }
    }

    @Test func aHelloSaysThatItsSenderIsFenced() throws {
        var standing = PeerStanding.none
        standing.advertised = Membership.Addresses(peer: "n1:7401", admin: "n1:7402", client: "")
        standing.isFenced = true
        let sender = PeerIdentity(cluster: old, node: NodeID(1), incarnation: Incarnation(1))
        let bytes = PeerHello(lane: .consensus, sender: sender, expected: NodeID(2), standing: standing).encoded()
        #expect(try PeerHello(decoding: bytes).standing.isFenced)
        #expect(try !PeerHello(decoding: Array(bytes.dropLast())).standing.isFenced)
    }
}
