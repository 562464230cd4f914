import AdminClient
import AdminWire
import Core
import TestTLS
import Testing

@testable import KhoClient
@testable import Wire

extension ClientTests {
    @Suite struct AdminTests {
        func client(_ nodes: ScriptedNode...) throws -> AdminClient {
            try AdminClient(endpoints: nodes.map(\.endpoint), tls: try Certificates.shared.get().tls("administrator"), settings: patient)
        }

        @Test func aCallGoesOnToTheNodeThatCanAnswer() async throws {
            let follower = try await ScriptedNode.start(
                .init(port: .administration) { seen, connection in connection.send(WireError(.unavailable), seen.stream) })
            let leader = try await ScriptedNode.start(
                .init(port: .administration, name: "luu-tru-2") { seen, connection in
                    guard let request = try? seen.message(AdminRequest.self) else { return }
                    connection.send(AdminReply(body: ["method": .string(request.method), "body": request.body]), seen.stream)
                })
            let client = try client(follower, leader)
            let reply = try await client.call(.catalogueShow, ShowRequest(kind: "dataset", code: "don-vi"))
            #expect(reply["method"]?.string == "catalogue.show" && reply["body"]?["code"]?.string == "don-vi")
            #expect(try await client.node() == "luu-tru-2")
            _ = try await client.send(AdminRequest(method: "cluster.status"), isRepeatable: true)
            #expect(follower.seen.count == 1 && leader.seen.count == 2)
            client.close()
            await follower.stop()
            await leader.stop()
        }

        @Test func aRefusalHasItsPathAndDetail() async throws {
            let node = try await ScriptedNode.start(
                .init(port: .administration) { seen, connection in
                    connection.send(WireError(.refused, path: "fields[2].kind", detail: "no such kind"), seen.stream)
                })
            let client = try client(node)
            let error = await failure { () async throws(KhoError) in try await client.call(.catalogueApply, ApplyRequest(kind: "dataset", object: .null)) }
            #expect(error == .node(WireError(.refused, path: "fields[2].kind", detail: "no such kind")))
            client.close()
            await node.stop()
        }

        @Test(arguments: [("0.7.0", false), ("0.8.0", true), ("0.10.0", true)])
        func aNodeBeforeTheLastReleaseIsAskedOnlyForItsPosition(version: String, isAsked: Bool) async throws {
            let node = try await ScriptedNode.start(
                .init(port: .administration, name: "n1", nodeVersion: version) { seen, connection in
                    connection.send(AdminReply(body: NodePosition().document), seen.stream)
                })
            let client = try client(node)
            let error = await failure { () async throws(KhoError) in
                try await client.call(.catalogueShow, ShowRequest(kind: "agency", code: "a"))
            }
            let detail = "n1 runs khod 0.7.0, which is older than 0.8.0"
            #expect(error == (isAsked ? nil : .node(WireError(.unsupported, path: "release", detail: detail))))
            #expect(node.seen.count == (isAsked ? 1 : 0))
            #expect(try await client.call(.nodePosition) == NodePosition())
            client.close()
            await node.stop()
        }

        @Test func anAnswerWithoutAMemberIsAProtocolError() async throws {
            let node = try await ScriptedNode.start(
                .init(port: .administration) { seen, connection in connection.send(AdminReply(body: ["name": "n1", "backup": 7]), seen.stream) })
            let client = try client(node)
            let error = await failure { () async throws(KhoError) in try await client.call(.nodeBackup, BackupRequest()) }
            #expect(error == .brokenAnswer("node.backup: appliedIndex: expected a whole number"))
            client.close()
            await node.stop()
        }

        @Test func refusedConnectionsAreToldApartByNumber() {
            let busy = "[::1]:7400: \(DialError(WireError(.unavailable)).text)", stopping = "q2:7400: \(DialError(WireError(.shuttingDown)).text)"
            let silent = "KHO-5001:7400: the node's certificate is for KHO-5001: not for q3"
            #expect(KhoError.unreachable([busy, stopping, silent]).refusalNumbers == [5001, 5004, nil])
            #expect(KhoError.unreachable([busy, busy]).isRefusedEverywhere(with: .unavailable))
            for others in [[], [busy, stopping], [busy, silent]] { #expect(!KhoError.unreachable(others).isRefusedEverywhere(with: .unavailable)) }
            #expect(KhoError.unreachable([silent, stopping]).isRefusedByANode)
            #expect(!KhoError.unreachable([silent]).isRefusedByANode && !KhoError.timedOut.isRefusedByANode)
        }

        @Test func aLostChangeIsNotRepeatedAndALostQuestionIs() async throws {
            let dying = try await ScriptedNode.start(.init(port: .administration) { _, connection in connection.drop() })
            let healthy = try await ScriptedNode.start(
                .init(port: .administration) { seen, connection in connection.send(AdminReply(body: ["name": "n2", "starts": 3]), seen.stream) })
            let first = try client(dying, healthy)
            #expect(
                await failure { () async throws(KhoError) in try await first.call(.nodeRestart, RestartRequest()) } == .outcomeUnknown)
            #expect(healthy.seen.isEmpty)
            first.close()
            let second = try client(dying, healthy)
            #expect(try await second.call(.catalogueShow, ShowRequest(kind: "agency", code: "a"))["name"] == "n2")
            second.close()
            // A dry run is a question, whatever its method.
            let third = try client(dying, healthy)
            #expect(try await third.call(.nodeRestart, RestartRequest(isDryRun: true)) == RestartAnswer(name: "n2", starts: 3))
            third.close()
            await dying.stop()
            await healthy.stop()
        }
    }
}
