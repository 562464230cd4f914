import Core
import Testing

@testable import KhoClient
@testable import Wire

extension ClientTests {
    @Suite struct StewardTests {
        @Test func anErasureIsArchivedWhenEveryArchiveHasIt() {
            func isArchived(_ member: Document, silent: Document = []) -> Bool? {
                KhoClient.isArchived(LogIndex(9), by: ["members": [["name": "q1"], member], "silent": silent])
            }
            #expect(isArchived(["archiveDays": 30, "archivedIndex": 9]) == true)
            #expect(isArchived(["name": "n1"]) == false)
            #expect(isArchived(["archiveDays": 30, "archivedIndex": 8]) == nil)
            #expect(isArchived(["archiveDays": 30]) == nil)
            #expect(isArchived(["archiveDays": 30, "archivedIndex": 9, "cannotArchive": true]) == nil)
            #expect(isArchived(["archiveDays": 30, "archivedIndex": 9], silent: ["n2"]) == nil)
        }

        @Test func theWaitForTheArchiveAsksUntilItHasTheErasure() async throws {
            let requests = Shared(0)
            let node = try await ScriptedNode.start(
                .init { seen, connection in
                    requests.change { $0 += 1 }
                    let member: Document = ["archiveDays": 30, "archivedIndex": .int(Int64(requests.value))]
                    connection.send(StewardReply(body: ["members": [member], "silent": []]), seen.stream)
                })
            let client = try client(node)
            #expect(try await client.awaitArchive(of: LogIndex(3), in: "d", timeout: .zero) == false)
            #expect(try await client.awaitArchive(of: LogIndex(3), in: "d", timeout: .seconds(3_600)))
            #expect(requests.value == 3)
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
