import Core
import Records
import Store
import Testing

@testable import Replica

/// Each command of a group is judged alone, at the leader and at a node that forwards.
@Suite struct ProposalGroupTests {
    private func propose(_ writes: [WriteCommand], at replica: Replica?) throws -> [ProposalResult] {
        let answer = Mailbox<[ProposalResult]>()
        try #require(replica).propose(together: writes.map { Command.write($0).encoded() }) { answer.post($0) }
        return try #require(answer.take(atMostNanoseconds: 20_000_000_000)?.first)
    }

    /// Indexes count from that of the first command.
    private func words(_ results: [ProposalResult]) -> [String] {
        guard case .applied(_, let first)? = results.first else { return ["\(results)"] }
        return results.map { result in
            switch result {
            case .applied(.written(let index)?, _): "written \(index.rawValue - first.index.rawValue)"
            case .applied(.rejected(let rejection)?, _): "\(rejection.reason)"
            case .refused(let refusal): "\(refusal)"
            default: "\(result)"
            }
        }
    }

    @Test(arguments: [false, true])
    func eachCommandHasItsOwnOutcome(isForwarded: Bool) throws {
        let cluster = try ReplicaCluster()
        cluster.uncommittedBytesMax = 20_000
        try cluster.startAll()
        let leader = try cluster.leader()
        try cluster.makeWorld(at: leader)
        let node = try #require(cluster.replicas.keys.sorted().first { ($0 != leader) == isForwarded })
        guard case .write(let model) = try cluster.put("k", at: node),
            case .sessionOpened(let session)? = try cluster.apply(.openSession(model.principal), at: node)
        else { throw ReplicaCluster.TimedOut() }

        func put(_ key: String, _ sequence: UInt64, bytes: Int = 1, if condition: WriteCondition = .none)
            -> WriteCommand
        {
            let operation = WriteOperation(
                kind: .put, dataset: model.operations[0].dataset, key: Array(key.utf8), condition: condition,
                fields: [.init(FieldID(1), .string(String(repeating: "v", count: bytes)))])
            return WriteCommand(
                principal: model.principal, session: session, sequence: sequence, policyIndex: LogIndex(0),
                operations: [operation])
        }
        let replica = cluster.replicas[node]

        let split = try propose([put("a", 1), put("b", 2, bytes: 30_000), put("c", 3)], at: replica)
        #expect(words(split) == ["written 0", "busy", "written 1"])

        guard case .applied(_, let position)? = split.first else { return }
        let unchanged = WriteCondition.modifiedAt(position.index)
        let rivals = try propose([put("a", 4, if: unchanged), put("a", 5, if: unchanged)], at: replica)
        #expect(words(rivals) == ["written 0", "conflict"])

        let retried = try propose([put("d", 6, if: .absent), put("d", 6, if: .absent), put("e", 7)], at: replica)
        #expect(words(retried) == ["written 0", "written 0", "written 2"])

        try cluster.passBarrier(at: node)
        #expect(try cluster.records(node) == 4 && cluster.failures.texts.isEmpty)
    }
}
