import Core
import Disclosures
import Foundation
import NIOPosix
import Replica
import Store
import TestSupport
import TestTLS
import Testing
import Transport
import Wire

@testable import QueryService

/// What clients get from a node whose state is below `Level.oldestServed`.
@Suite(.serialized) struct AwaitedUpgradeTests {
    @Test func noClientIsServedUntilTheLevelIsRaised() async throws {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent("kho-query-tests-\(UUID())")
        defer { try? FileManager.default.removeItem(at: folder) }
        let (cluster, certificates) = (ClusterID(high: 3, low: 4), try Certificates.shared.get())
        let partners = Partners(0, readMode: .readIndex)
        let (replica, store) = try partners.make(NodeID(1), in: folder.path + "/1", cluster: cluster)
        replica.start()
        defer { replica.stop() }
        let disclosures = DisclosureLog(DisclosureLog.Options(folder: folder.path + "/disclosures", node: "n1"))
        defer { disclosures.stop() }
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let server = QueryServer(
            settings: QuerySettings(node: "n1", version: "0", clusterName: World.cluster, clusterID: cluster),
            group: group, replica: replica, store: store, disclosures: disclosures, audit: { _ in })
        let identity = RenewableIdentity(try certificates.identity("node"))
        let port = try await server.start(host: "127.0.0.1", port: 0, identity: identity)
        var problem: (any Error)?
        do {
            try await check(try await RawClient(port: port, identity: certificates.identity("own")), of: replica)
        } catch { problem = error }
        await server.stop(withinMilliseconds: 200)
        try await group.shutdownGracefully()
        if let problem { throw problem }
    }

    private func check(_ client: RawClient, of replica: Replica) async throws {
        let (key, actor) = ([UInt8](repeating: 9, count: 32), PrincipalID(2))
        try await apply(
            .genesis(.init(clusterName: World.cluster, tokenKey: key, agency: "ops", system: "admin")), replica)
        try await apply(
            .catalogue(.init(actor: actor, change: .init(verb: .apply, kind: .agency, document: ["code": "own"]))),
            replica)
        let principal: Document = ["code": "sys", "agency": "own"]
        try await apply(
            .catalogue(.init(actor: actor, change: .init(verb: .apply, kind: .principal, document: principal))), replica
        )
        try client.send(Hello(client: "test", clientVersion: "0"), 0)
        var stream: UInt32 = 0
        func ask(_ message: any WireMessage) async throws -> RawClient.Frame {
            stream += 1
            try client.send(message, stream)
            return try await client.answer(stream)
        }
        let stale = RequestPreamble(handle: 1, dataset: DatasetID(0), consistency: .stale(maxAgeMilliseconds: 600_000))
        for level in 1...Level.oldestServed.rawValue {
            for token in ["", Bind.anonymous, "a.b.c"] {
                #expect(try await ask(Bind(token: Array(token.utf8))).error == WireError.awaitsUpgrade)
            }
            // Every other request needs the handle that was refused.
            for message: any WireMessage in [Get(preamble: stale, key: [1]), OpenSession(handle: 1)] {
                #expect(try await ask(message).error?.code == .unknownHandle)
            }
            try await apply(.level(Level(rawValue: level), actor: actor), replica)
        }
        let bound = try Bound(decoding: try await ask(Bind()).body)
        #expect(try await ask(OpenSession(handle: bound.handle)).error == nil)
        #expect(WireError.awaitsUpgrade.code == .unavailable)
        #expect(WireError.awaitsUpgrade.detail.contains("kho cluster upgrade"))
    }

    private func apply(_ command: Command, _ replica: Replica) async throws {
        for _ in 0..<3_000 {
            let result: ProposalResult = await withCheckedContinuation { continuation in
                replica.propose(command.encoded()) { continuation.resume(returning: $0) }
            }
            if case .applied = result { return }
            try await Task.sleep(for: .milliseconds(10))
        }
        throw InVain("the command was not applied")
    }
}
