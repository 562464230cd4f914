import Core
import TestSupport
import Testing

@testable import Peers

/// Connections that are replaced, since their keys were used for enough bytes.
@Suite struct RenewalTests {
    @Test func nothingIsLostWhenAConnectionIsReplaced() async throws {
        var limits = Node.limits
        limits.tlsKeyBytes = 200_000
        try await with(Node(1, limits: limits), Node(2)) { nodes in
            try await connect(nodes[0], nodes[1])
            let sent = (0..<2_000).map { number in
                [UInt8(number >> 8), UInt8(number & 255)] + [UInt8](repeating: 7, count: number % 1_000)
            }
            for lane in PeerLane.common {
                for bytes in sent { #expect(nodes[0].network.send(bytes, to: nodes[1].id, lane: lane)) }
                // As many again, once the first replacements were made.
                try await until("a connection was replaced") { nodes[0].network.counters.renewed > 0 }
                for bytes in sent { try await nodes[0].sendSurely(bytes, to: nodes[1].id, lane: lane) }
            }
            try await until("all have arrived") { nodes[1].recorder.messages.count == 4 * sent.count }
            for lane in PeerLane.common {
                let isSame = nodes[1].recorder.messages.filter { $0.lane == lane }.map(\.bytes) == sent + sent
                #expect(isSame, "\(lane)")
            }
            // Nobody has heard of it.
            let heard = nodes[0].recorder.heard.withLock { ($0.connections, $0.disconnections) }
            #expect(heard.0 == [nodes[1].id: 1] && heard.1.isEmpty)
            let counters = nodes[0].network.counters
            #expect(counters.renewed >= 2 && counters.lostBytes == 0 && counters.dropped == 0)
        }
    }
}
