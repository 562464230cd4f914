import Core
import Records
import Replay

/// The keys whose records were deleted after a moment. A record that has such a key now may be somebody else's.
package enum LaterDeletions {
    /// Reads the restorable entries after the index. A refused deletion counts too, since nothing is replayed.
    ///
    /// - Parameter passesFaults: a piece that cannot be read ends its period, instead of throwing.
    package static func keys(
        of dataset: DatasetID, after index: LogIndex, in cluster: ArchivedCluster, passesFaults: Bool = false
    ) throws(ReplayError) -> Set<[UInt8]> {
        var keys: Set<[UInt8]> = []
        for period in cluster.periods where period.end.index > index {
            do throws(ReplayError) {
                try cluster.forEachEntry(after: max(index, period.start.index), through: period.end.index) { entry in
                    for operation in entry.write?.operations ?? [] where operation.dataset == dataset {
                        if operation.kind == .delete { keys.insert(operation.key) }
                    }
                }
            } catch {
                guard passesFaults else { throw error }
            }
        }
        return keys
    }
}
