import Core
import TestSupport
import TestTLS
import Testing
import Transport

@testable import Peers

/// Connections between nodes end with the authority of the other side's certificate.
@Suite struct PeerAuthorityTests {
    @Test func bothDirectionsEndWithTheAuthorityAndOtherNodesStay() async throws {
        let files = try TestCertificates.changingAuthority([
            "n1": "kho://test/node/-/n1", "n2": "kho://test/node/-/n2", "n3": "kho://test/node/-/n3",
        ])
        func tls(_ name: String) throws -> RenewableIdentity {
            RenewableIdentity(try files.identity(name, authority: "both"))
        }
        let own = try tls("new-n1")
        try await with(Node(1, tls: own), Node(2, tls: tls("old-n2")), Node(3, tls: tls("new-n3"))) { nodes in
            let (first, old, new) = (nodes[0], nodes[1], nodes[2])
            try await connect(old, first)
            try await connect(new, first)
            try await connect(first, old)
            try own.renew(try files.identity("new-n1", authority: "new"))
            try await until("both directions end") {
                !old.recorder.isConnected(first.id) && !first.recorder.isConnected(old.id)
                    && first.network.openIncomingLanes == PeerLane.common.count
            }
            try await new.sendSurely([1], to: first.id, lane: .consensus)
            try await until("the other node is heard") { first.recorder.messages.count == 1 }
            #expect(new.recorder.heard.withLock { $0.disconnections.isEmpty })
        }
    }

    @Test func aNodeThatIsNotAdmittedIsToldWhy() async throws {
        try await with(Node(1), Node(2)) { nodes in
            nodes[1].recorder.heard.withLock { $0.refuses[NodeID(1)] = "the certificate of n1 was revoked" }
            nodes[0].network.setPeers([nodes[1].peer])
            try await until("it logs the reason") {
                nodes[0].recorder.heard.withLock { $0.lines.contains { $0.hasSuffix("n1 was revoked") } }
            }
        }
    }
}
