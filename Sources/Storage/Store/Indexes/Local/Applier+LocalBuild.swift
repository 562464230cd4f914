import Catalogue
import Core
import LMDB

/// What the log does to a declared index. Its outcome is the same however far this node's `LocalBuild` has come.
extension Applier {
    /// Builds that erasures may discard before an index is ready. A series of erasures must not keep it from that.
    private static let discardedBuildsMax: Int = 3

    /// `Command.indexReady`. A node that is late, or replays its log, first does the rest of the work.
    func makeReady(
        _ index: IndexDefinition, of dataset: Dataset, at position: Int, _ transaction: inout WriteTransaction
    ) throws(StoreError) {
        var build = try takeBuild(index, of: dataset)
        while try build.advance(&transaction, databases) {}
        statuses[position].status = build.status
        try expectComplete(index, of: dataset, at: position, transaction)
        var all = try statistics(of: .indexes, transaction)
        all.add(build.status.statistics)
        summed[SummedDatabase.indexes.rawValue] = all
        hasLocalWork = true
        discardedBuilds = 0
    }

    /// Begins the build again if its sort may have an erased key. One that has appended all entries is about to clear
    /// its file anyway.
    func discardBuild(withAnyOf keys: [[UInt8]], in dataset: DatasetID) {
        guard localBuild?.dataset == dataset, localBuild?.isSorting == true, discardedBuilds < Self.discardedBuildsMax,
            keys.contains(where: { localBuild?.status.covers($0.span.bytes) == true })
        else { return }
        localBuild = nil
        hasLocalWork = true
        discardedBuilds += 1
    }

    /// The build of this index, which begins now unless it has begun.
    func takeBuild(_ index: IndexDefinition, of dataset: Dataset) throws(StoreError) -> LocalBuild {
        if localBuild?.layout.index.id == index.id, let build = localBuild.take() { return build }
        return LocalBuild(index, of: dataset, file: try makeSortFile())
    }
}
