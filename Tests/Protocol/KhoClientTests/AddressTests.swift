import Core
import NIOCore
import NIOPosix
import TestSupport
import TestTLS
import Testing
import Transport

@testable import KhoClient

/// Gives a name these addresses, all on one port.
private struct Addresses: Resolver, Sendable {
    let four: [String]
    let six: [String]

    private func found(_ addresses: [String], _ port: Int) -> EventLoopFuture<[SocketAddress]> {
        let loop = MultiThreadedEventLoopGroup.singleton.any()
        return loop.makeCompletedFuture { try addresses.map { try SocketAddress(ipAddress: $0, port: port) } }
    }

    func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> { found(four, port) }
    func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> { found(six, port) }
    func cancelQueries() {}
}

extension ClientTests {
    @Suite struct AddressTests {
        private func dial(_ node: ScriptedNode, _ addresses: Addresses) async throws -> Connection {
            let files = try Certificates.shared.get().tls("consumer")
            let dialling = Dialling(
                endpoints: try Dialling.endpoints(["localhost:\(node.port)"]), port: .client,
                cluster: Certificates.cluster, settings: patient)
            let tls = try ClientIdentity(files).context
            return try await Connection.dial(dialling.endpoints[0], dialling, tls, resolver: addresses)
        }

        /// Each address gets a channel of its own, at once or one after the other. The first that connects counts, and
        /// what becomes of the others is nobody's business.
        @Test func aNameIsReachedAtTheAddressThatAnswers() async throws {
            let node = try await ScriptedNode.start(.init())
            for addresses in [
                Addresses(four: ["127.0.0.1"], six: ["::1"]), Addresses(four: ["127.0.0.9", "127.0.0.1"], six: []),
            ] {
                let connection = try await dial(node, addresses)
                #expect(connection.isUsable && node.openConnectionCount == 1)
                connection.close()
                try await until("no connection is left") { node.openConnectionCount == 0 }
            }
            await node.stop()
        }

        @Test func aNameThatAnswersNowhereSaysWhy() async throws {
            let node = try await ScriptedNode.start(.init())
            let addresses = Addresses(four: ["127.0.0.8", "127.0.0.9"], six: [])
            let error = await #expect(throws: DialError.self) { try await dial(node, addresses) }
            #expect(error?.text == "Connection refused")
            #expect(node.connectionCount == 0)
            await node.stop()
        }
    }
}
