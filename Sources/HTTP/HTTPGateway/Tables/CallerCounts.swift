import Core
import Synchronization

/// The counts that callers with a token get again on their next pages. A site has one, bounded as `KeptCounts` is.
///
/// It holds only counts of large datasets that no node has logged. Each belongs to one principal and to one description
/// of the dataset, so none is used after a visible change of rights or figures, or after a write through this site.
package final class CallerCounts: Sendable {
    /// Whose count it is, and for which state of the dataset.
    struct Scope: Hashable, Sendable {
        let principal: String
        let actions: UInt8
        let fields: [FieldID]
        /// The start and the end of the pause, and whether it has begun.
        let pause: [Int64], isPaused: Bool
        let digest: UInt128?
        let writes: Int
    }

    let kept: KeptCounts = KeptCounts()
    /// By dataset, the writes of this site. Keys include it, so a count that overlaps a write is not found afterwards.
    private let writes: Mutex<[DatasetID: Int]> = Mutex([:])

    /// Creates an empty store.
    package init() {}

    /// Ends the use of the dataset's counts. Call it when a write has ended, whatever its outcome.
    package func noteWrite(to dataset: DatasetID) { writes.withLock { $0[dataset, default: 0] += 1 } }

    /// The scope of a request that begins now.
    func scope(of principal: String, in dataset: PublishedDataset) -> Scope {
        Scope(
            principal: principal, actions: dataset.actions.rawValue, fields: dataset.schema.fields.map(\.id),
            pause: dataset.pause.map { [$0.from, $0.until] } ?? [], isPaused: dataset.pause?.hasBegun == true,
            digest: dataset.figures?.digest, writes: writes.withLock { $0[dataset.id] ?? 0 })
    }
}
