import Core
import TestSupport
import Testing

@testable import Peers

/// Lanes of event loops that ask for themselves.
@Suite struct ReadLaneTests {
    @Test func aLoopIsAnsweredOverItsOwnLane() async throws {
        try await with(Node(1, readers: 2), Node(2), Node(3)) { nodes in
            nodes[0].network.setPeers([nodes[1].peer, nodes[2].peer], asked: [NodeID(2)])
            for loop in 0..<2 {
                let lane = try #require(PeerLane.reads(loop)), question = [UInt8(loop)], answer = [UInt8(loop), 9]
                try await nodes[0].sendSurely(question, to: NodeID(2), lane: lane)
                try await until("it is asked") { nodes[1].recorder.messages.contains(.init(from: NodeID(1), lane: lane, bytes: question)) }
                #expect(nodes[1].network.send(answer, to: NodeID(1), lane: lane))
                try await until("it answers") { nodes[0].recorder.messages.contains(.init(from: NodeID(2), lane: lane, bytes: answer)) }
                #expect(!nodes[2].network.send(answer, to: NodeID(1), lane: lane), "who is not asked has no lane")
            }
            #expect(!nodes[1].network.send([1], to: NodeID(1), lane: try #require(PeerLane.reads(2))), "there is no third loop")
            // The lanes that everybody has go one way: nobody here was told where node 1 is.
            #expect(!nodes[1].network.send([1], to: NodeID(1), lane: .consensus))
            nodes[0].network.setPeers([nodes[1].peer, nodes[2].peer])
            try await until("it is asked no more") { nodes[1].network.openIncomingLanes == 2 }
            #expect(!nodes[0].network.send([1], to: NodeID(2), lane: try #require(PeerLane.reads(0))))
        }
    }

    @Test func lanesHaveNumbers() throws {
        #expect(PeerLane.reads(127)?.rawValue == 129 && PeerLane.reads(128) == nil)
        #expect(PeerLane(rawValue: 129) == PeerLane.reads(127) && PeerLane(rawValue: 130) == nil)
        #expect(Set(PeerLane.common + (0..<PeerLane.readsMax).compactMap { PeerLane.reads($0) }).count == 130)
        #expect(PeerLane.common.allSatisfy { !$0.isTwoWay } && PeerLane.reads(0)?.isTwoWay == true)
    }
}
