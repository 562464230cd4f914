import NIOSSL
import Testing

@testable import KhoClient

@Suite struct DialErrorTests {
    @Test func aNodeThatDiesInTheHandshakeIsToldInWords() {
        let error = NIOSSLError.handshakeFailed(.sslError([.eofDuringHandshake]))
        #expect(DialError.text(of: error) == "the node closed the connection during the TLS handshake")
    }
}
