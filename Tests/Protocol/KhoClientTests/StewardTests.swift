import Core
import Testing

@testable import KhoClient
@testable import Wire

extension ClientTests {
    @Suite struct StewardTests {
        @Test func anOlderNodeIsToldApartFromABrokenProtocol() async throws {
            let node = try await ScriptedNode.start(
                .init { seen, connection in connection.send(WireError(.unknownOpcode), seen.stream) })
            let client = try client(node)
            let error = await failure { () async throws(KhoError) in try await client.steward(.catalogue) }
            let detail = "this node does not serve stewards yet: upgrade the cluster"
            #expect(error == .node(WireError(.unsupported, detail: detail)))
            client.close()
            await node.stop()
        }

        @Test(arguments: [StewardMethod.agreements, .change(.approve)])
        func onlyAReadingIsSentAgainWhenItsAnswerIsLost(_ method: StewardMethod) async throws {
            let requests = Shared(0)
            let node = try await ScriptedNode.start(
                .init { seen, connection in
                    requests.change { $0 += 1 }
                    guard requests.value > 1 else { return connection.drop() }
                    connection.send(StewardReply(body: true), seen.stream)
                })
            let client = try client(node)
            let error = await failure { () async throws(KhoError) in try await client.steward(method) }
            #expect(error == (method.changes ? .outcomeUnknown : nil))
            #expect(requests.value == (method.changes ? 1 : 2))
            client.close()
            await node.stop()
        }
    }
}
