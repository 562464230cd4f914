import Access
import Core
import Reads
import Records
import Store

/// A copy of a node's state that runs by itself for a few entries, with the terms, indexes and time that the cluster
/// uses too. To the cluster, a position from it is one from before all folders were put back.
struct LostHistory {
    private let store: StateStore

    /// Makes the copy in a folder, which the caller removes.
    init(_ source: SnapshotSource, in folder: String) throws(StoreError) {
        store = try StateStore(
            directory: folder, cluster: source.header.cluster, options: .init(mapBytes: 64 << 20, readers: 4))
        let sink: SnapshotSink = try store.beginInstall(source.header)
        while let chunk = try source.nextChunk() { try sink.write(chunk) }
        try store.install(sink)
    }

    /// Writes a value that the cluster never has. Returns false if that is refused.
    func diverge(_ dice: inout Dice) throws(StoreError) -> Bool {
        let applied: AppliedState = store.applied
        let put = WriteOperation(
            kind: .put, dataset: ModelState.dataset, key: dice.pick(Workload.keys),
            fields: [.init(Policy.name, .string("lost"))])
        let write = WriteCommand(
            principal: ModelState.owner, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: [put])
        let entry = LogEntry(
            index: applied.position.index.next, term: applied.position.term, kind: .command, time: applied.time,
            payload: Command.write(write).encoded())
        guard case .written? = try store.apply([entry])[0] else { return false }
        return true
    }

    /// The consumer's position after one step here, which may end in a first copy or at a change of the shared past.
    /// Nil if the consumer has no right.
    func position(of consumer: Consumer, _ dice: inout Dice) throws(StoreError) -> FeedPosition? {
        var (feed, plans) = (consumer.feed(at: consumer.position), PlanCache())
        let examinedMax: Int = dice.pick([1, 1_000])
        return try store.withReadView { view throws(StoreError) in
            guard view.catalogue.dataset(ModelState.dataset)?.keepsChanges == true,
                let plan = plans.plan(
                    principal: consumer.principal, dataset: ModelState.dataset, in: view.catalogue,
                    at: view.state.time),
                plan.actions.contains([.watch, .scan])
            else { return nil }
            _ = try feed.beginAnewIfBroken(through: plan, view)
            _ = try feed.step(
                through: plan, view, examinedMax: examinedMax, record: { _, _ in .more }, removed: { _ in .more })
            return feed.position
        }
    }
}
