import Catalogue
import Core
import Records
import Store
import Synchronization
import Testing

@testable import Replica

/// What one transaction of the apply lane takes, by a clock that stands still.
@Suite struct TransactionBoundTests {
    private final class Runner: Sendable {
        let lane = Mutex<(any RunnableLane)?>(nil)

        var host: ReplicaHost {
            ReplicaHost(
                now: { MonotonicTime(nanoseconds: 1 << 40) }, wallMilliseconds: { 0 }, draw: { 0 },
                run: { [self] started in
                    lane.withLock { $0 = started }
                    return {}
                }, posted: { _ in }, watch: nil, giveMemoryBack: {})
        }

        func run() { _ = lane.withLock { $0 }?.runBatch(atMost: .max) }
    }

    private func entries(_ commands: [Command], after store: StateStore) -> [LogEntry] {
        zip((store.applied.position.index.rawValue + 1)..., commands).map { index, command in
            LogEntry(
                index: LogIndex(index), term: Term(1), kind: .command, time: LogTime(milliseconds: 1),
                payload: command.encoded())
        }
    }

    /// Makes a dataset with so many indexes, and returns five writes of 512 new records each.
    private func writes(to store: StateStore, indexes: Int) throws -> [Command] {
        let (admin, names): (PrincipalID, [Document]) = (PrincipalID(2), ["a", "b", "c"])
        let dataset: Document = [
            "code": "d", "owner": "ops", "class": "open",
            "fields": .array(names.map { ["name": $0, "kind": "int64", "sensitivity": "public"] }),
            "indexes": .array(names.prefix(indexes).map { ["fields": [$0]] }),
        ]
        let key = [UInt8](repeating: 1, count: 32)
        let commands: [Command] = [
            .genesis(.init(clusterName: "thu", tokenKey: key, agency: "ops", system: "admin")),
            .level(.newest, actor: admin),
            .catalogue(.init(actor: admin, change: .init(kind: .principal, document: ["code": "s", "agency": "ops"]))),
            .catalogue(.init(actor: admin, change: .init(kind: .dataset, document: dataset))),
        ]
        _ = try store.apply(entries(commands, after: store))
        // The lane would end its transaction for that.
        while store.hasIndexWork { try store.workOnIndexes(mayGrow: true) }
        let catalogue = try store.withReadView { view throws(StoreError) in view.catalogue }
        let writer = try #require(catalogue.principal(path: "ops/s")).id
        let id = try #require(catalogue.dataset(code: "d")).id
        return (0..<5).map { batch in
            let puts = (0..<512).map { WriteOperation(kind: .put, dataset: id, key: Array("\(batch)-\($0)".utf8)) }
            return .write(
                WriteCommand(principal: writer, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: puts)
            )
        }
    }

    /// As in a replay: no leader paces the entries, and the checkpoint lane does not get its turn.
    @Test func copiedPagesAreFreedBeforeTheyFillTheMap() throws {
        let cluster = try ReplicaCluster(voters: 1)
        let store = try StateStore(
            directory: cluster.folder + "/lane", cluster: ClusterID(high: 1, low: 2), options: .init(mapBytes: 2 << 20))
        let write: Command = try writes(to: store, indexes: 0)[0]
        var options = ReplicaOptions(node: NodeID(1))
        options.applyEntriesMax = 1
        let runner = Runner(), all: [LogEntry] = entries(Array(repeating: write, count: 100), after: store)
        let context = LaneDesk().context(store, host: runner.host, options: options)
        let lane = ApplyLane(context, checkpoints: CheckpointLane(context))
        lane.start()
        _ = runner.lane.withLock { $0 }?.begin()
        lane.post(.apply(all))
        runner.run()
        #expect(store.applied.position.index == all.last?.index)
        lane.stop()
        runner.run()
        withExtendedLifetime(cluster) {}
    }

    /// A write weighs 512, 1,024 or 2,048 of the 4,200 that fill a transaction. Readers see the full transactions.
    @Test(arguments: [(0, 5, 0), (1, 4, 0), (1, 5, 4), (3, 3, 2), (3, 5, 4)] as [(Int, Int, UInt64)])
    func theBoundOfATransactionCountsIndexEntries(indexes: Int, count: Int, shown: UInt64) throws {
        // For its folder.
        let cluster = try ReplicaCluster(voters: 1)
        let store = try StateStore(
            directory: cluster.folder + "/lane", cluster: ClusterID(high: 1, low: 2), options: .init(mapBytes: 64 << 20)
        )
        let commands = try writes(to: store, indexes: indexes).prefix(count)
        var options = ReplicaOptions(node: NodeID(1))
        (options.commitPauseMilliseconds, options.applyOperationsMax) = (1_000, 4_200)
        let runner = Runner(), before = store.applied.position.index.rawValue
        let context = LaneDesk().context(store, host: runner.host, options: options)
        let lane = ApplyLane(context, checkpoints: CheckpointLane(context))
        lane.start()
        _ = runner.lane.withLock { $0 }?.begin()
        lane.post(.apply(entries(Array(commands), after: store)))
        runner.run()
        #expect(store.applied.position.index.rawValue - before == shown)
        lane.stop()
        runner.run()
        withExtendedLifetime(cluster) {}
    }
}
