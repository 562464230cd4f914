import Catalogue
import Core
import LMDB

/// The work on indexes that is only this node's. By the apply thread only.
extension StateStore {
    /// Whether `workOnIndexes` has something to do, or to find out. Costs a lock.
    package var hasIndexWork: Bool { open.writer.hasLocalWork }

    /// The declared index that this node has prepared, so that `Command.indexReady` costs it almost nothing.
    package var preparedIndex: UInt32? { open.writer.preparedIndex }

    /// `LocalBuild.progress` of this index; nil unless this node builds it. For any thread.
    package func progress(ofIndex index: UInt32) -> UInt64? {
        open.writer.progress.withLock { $0?.index == index ? $0?.records : nil }
    }

    /// Does one portion in a transaction of its own, with nothing staged. It removes what abandoned builds have left,
    /// and then builds the declared index with the lowest number, whose entries can usually be appended.
    ///
    /// - Parameter mayGrow: if false, it only removes.
    package func workOnIndexes(mayGrow: Bool) throws(StoreError) {
        let writer = open.writer
        defer { writer.publishProgress() }
        do throws(StoreError) {
            guard try writer.isBuilding ? mayGrow : beginWork(of: writer, mayGrow: mayGrow) else { return }
            try writer.stage { applier, transaction throws(StoreError) in
                applier.hasLocalWork = try applier.localBuild?.advance(&transaction, applier.databases) ?? true
            }
        } catch { throw open.generation.named(error) }
        try commit()
    }

    /// Stages the removal of some leftovers, or begins a build. Returns false if there is nothing to do now.
    private func beginWork(of writer: StateWriter, mayGrow: Bool) throws(StoreError) -> Bool {
        let (leftover, declared) = try withReader { open, reader throws(StoreError) in
            let databases = open.generation.databases
            // The records of these are still being written.
            let waiting = try Load.active(reader.transaction, databases).filter {
                $0.isExclusive && $0.phase == .applying
            }
            .flatMap { writer.catalogue.value.dataset($0.dataset)?.indexes.map(\.id) ?? [] }
            return (
                try LocalEntries(reader.transaction, databases).firstIndex(reader.transaction, databases),
                try IndexStatus.readAll(reader.transaction, databases)
                    .first { $0.status.isDeclared && !waiting.contains($0.index) }?.index
            )
        }
        guard leftover != nil || declared != nil && mayGrow else {
            if declared == nil { writer.endLocalWork() }
            return false
        }
        try writer.stage { applier, transaction throws(StoreError) in
            if let leftover {
                _ = try LocalEntries.clear(leftover, &transaction, applier.databases)
            } else {
                guard let (dataset, index) = declared.flatMap(applier.catalogue.index) else { throw IndexKey.damage }
                applier.localBuild = try applier.takeBuild(index, of: dataset)
            }
        }
        return true
    }
}
