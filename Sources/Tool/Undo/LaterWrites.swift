import Core
import Records
import Replay

/// The keys that were written after a moment. A record that has such a key now may be somebody else's.
package struct LaterWrites {
    package private(set) var deleted: Set<[UInt8]> = []
    /// Those that were put or updated.
    package private(set) var changed: Set<[UInt8]> = []

    /// Reads the restorable entries after the index. A refused write counts too, since nothing is replayed.
    ///
    /// - Parameter passesFaults: a piece that cannot be read ends its period, instead of throwing.
    package init(
        to dataset: DatasetID, after index: LogIndex, in cluster: ArchivedCluster, passesFaults: Bool = false
    ) throws(ReplayError) {
        for period in cluster.periods where period.end.index > index {
            do throws(ReplayError) {
                try cluster.forEachEntry(after: max(index, period.start.index), through: period.end.index) { entry in
                    for operation in entry.write?.operations ?? [] where operation.dataset == dataset {
                        add(operation)
                    }
                }
            } catch {
                guard passesFaults else { throw error }
            }
        }
    }

    /// Counts one more write.
    package mutating func add(_ operation: WriteOperation) {
        if operation.kind == .delete { deleted.insert(operation.key) } else { changed.insert(operation.key) }
    }
}
