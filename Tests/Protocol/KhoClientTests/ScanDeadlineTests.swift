import Core
import Testing

@testable import KhoClient
@testable import Wire

extension ClientTests {
    @Suite struct ScanDeadlineTests {
        /// The node asks for waits of 200 ms, so a deadline of two seconds has room for ten attempts.
        @Test func refusalsDoNotRenewTheDeadline() async throws {
            let refusals = Shared(0)
            let node = try await ScriptedNode.start(
                .init { seen, connection in
                    guard seen.opcode == .scan else { return }
                    let count = refusals.change {
                        $0 += 1
                        return $0
                    }
                    let error = WireError(count <= 10 ? .unavailable : .internal, retryAfterMilliseconds: 200)
                    connection.send(error, seen.stream)
                })
            let client = try client(node, settings: KhoSettings(deadline: .seconds(2)))
            var records = client.scan(dataset).makeAsyncIterator()
            let error = await failure { () async throws(KhoError) in try await records.next() }
            #expect(error?.retry == .later && refusals.value <= 10)
            client.close()
            await node.stop()
        }
    }
}
