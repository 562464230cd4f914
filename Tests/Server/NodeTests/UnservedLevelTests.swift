import AdminWire
import Admission
import Catalogue
import Core
import NodeFiles
import Records
import Replica
import Store
import TestSupport
import TestTLS
import Testing
import Wire

@testable import AdminService
@testable import Node

/// A node whose cluster waits for its upgrade.
@Suite struct UnservedLevelTests {
    @Test func administratorsGetWhatTheUpgradeNeedsAndTheRestAfterIt() async throws {
        let node = try LoggingNode(level: .first)
        let refusal = WireError(
            .refused, detail: "the cluster is at level 0, and this needs level 7; run `kho cluster upgrade`")
        try await node.run {
            for method in AdminMethod.allCases where !AdminService.methodsOfEveryLevel.contains(method) {
                #expect(try await node.answer(method.rawValue) == .failure(refusal), "\(method)")
            }
            for method in ["node.status", "member.list", "cluster.figures", "disclosure.mark"] {
                try await node.succeed(method)
            }
            try await node.succeed("cluster.upgrade", [:])
            try await node.succeed("catalogue.apply", ["kind": "agency", "document": ["code": "a"]])
        }
    }

    @Test func theNodeProposesNothingUntilTheUpgradeAndThenWithoutARestart() async throws {
        let node = try LoggingNode(level: .six)
        try await node.addFile(keys: ["k"], daysAgo: 1, markedDaysAgo: nil)
        try await node.run {
            let stack = try #require(node.service?.runtime.stack as? ReplicaStack)
            try await leaveAFieldToSweep(stack)
            let member = Membership.Member(
                id: NodeID(9), name: "n9", peerAddress: "", adminAddress: "", incarnation: Incarnation(9))
            try await stack.gaps.noteDeparture(of: member, isMarked: true)
            // Its entry would stop a node at this level.
            let fence = try signed(Fence(on: ClusterID(high: 1, low: 1), by: stack.place.cluster, time: 9))
            #expect(await stack.fences.take(fence) == nil)
            _ = stack.orderRewrite()
            func done() throws -> [Bool] {
                let stored = try stack.store.withReadView { view throws(StoreError) in
                    [
                        try !view.lastMarks().isEmpty, try !view.gaps().isEmpty,
                        try view.nextIndexWork(isLowOnSpace: false) == nil,
                    ]
                }
                return stored + [stack.rewrites.status.ended > 0]
            }
            // Longer than the pause of each proposer.
            try await Task.sleep(for: .milliseconds(1_200))
            try await node.succeed("catalogue.list", ["kind": "agency"])
            #expect(try done() == [false, false, false, false])

            try await node.succeed("cluster.upgrade", ["level": .int(Int64(Level.oldestServed.rawValue))])
            try await until("a mark, a gap, a sweep and a rewrite") { try done() == [true, true, true, true] }
        }
    }

    private func signed(_ fence: Fence) throws -> Fence {
        let files = try AdministrationTests.certificates.get()
        let certificate = try FileAccess.bytes(files.path("admin.pem"))
        let key = try FileAccess.bytes(files.path("admin.key"))
        return try #require(fence.signed(certificate: certificate, key: key))
    }

    /// Proposes what the nodes of an older release have proposed.
    private func leaveAFieldToSweep(_ stack: ReplicaStack) async throws {
        func apply(_ command: Command) async throws {
            let result = await withCheckedContinuation { continuation in
                stack.replica.propose(command.encoded()) { continuation.resume(returning: $0) }
            }
            if case .applied(.rejected(let rejection)?, _) = result { Issue.record("\(rejection)") }
            try #require(await stack.replica.passesBarrier(within: .seconds(30)))
        }
        func change(_ kind: ObjectKind, _ document: Document) async throws {
            try await apply(.catalogue(.init(actor: PrincipalID(2), change: .init(kind: kind, document: document))))
        }
        try await change(.principal, ["code": "sys", "agency": "ops"])
        let fields = ["a", "b"].map { ["name": .string($0), "kind": "int64", "sensitivity": "public"] as Document }
        try await change(.dataset, ["code": "d", "owner": "ops", "class": "open", "fields": .array(fields)])
        let catalogue = try stack.store.withReadView { view throws(StoreError) in view.catalogue }
        let put = WriteOperation(
            kind: .put, dataset: try #require(catalogue.dataset(code: "d")).id, key: [49],
            fields: [.init(FieldID(1), .int64(1))])
        let writer = try #require(catalogue.principal(path: "ops/sys")).id
        try await apply(
            .write(.init(principal: writer, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: [put])))
        try await change(.dataset, ["code": "d", "removed": ["a"]])
    }
}
