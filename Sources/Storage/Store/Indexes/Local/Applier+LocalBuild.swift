import Catalogue
import Core
import LMDB

/// What the log does to a declared index. Its outcome is the same however far this node's `LocalBuild` has come.
extension Applier {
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
    }

    /// The build of this index, which begins now unless it has begun.
    func takeBuild(_ index: IndexDefinition, of dataset: Dataset) throws(StoreError) -> LocalBuild {
        if localBuild?.layout.index.id == index.id, let build = localBuild.take() { return build }
        return LocalBuild(index, of: dataset, file: try makeSortFile())
    }
}
