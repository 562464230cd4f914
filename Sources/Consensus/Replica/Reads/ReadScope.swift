import Core
import Store

/// What may be answered from a snapshot that a lease or a confirmed index has put a bound to. An answer that none of
/// the missing entries can change equals the one after them, so it is as linearizable.
package struct ReadScope: Sendable {
    /// The snapshot lacks no entry up to the bound: anything may be answered from it.
    package let isWhole: Bool
    /// The time of the newest entry received since the start, by which a right must hold too. Nil if there was none;
    /// then nothing is permitted, or the scope is whole.
    package let time: LogTime?
    private let snapshot: LogIndex
    // It lives as long as the replica, which whoever asks has; it is not counted for each request.
    private unowned(unsafe) let touched: TouchedRecords?

    init(isWhole: Bool, snapshot: LogIndex, touched: TouchedRecords?) {
        self.isWhole = isWhole
        self.snapshot = snapshot
        self.touched = touched
        time = touched?.time
    }

    /// Whether nothing that the snapshot lacks is about this record, or about who may see it. Allocates nothing.
    package func permits(_ dataset: DatasetID, _ key: RawSpan) -> Bool {
        isWhole || touched.map { $0.newest(dataset, key) <= snapshot } ?? false
    }

    /// The same of every record that the dataset has or might have.
    package func permits(_ dataset: DatasetID) -> Bool {
        isWhole || touched.map { $0.newest(dataset) <= snapshot } ?? false
    }
}

extension Replica {
    /// What a snapshot may answer of the reads for which the cluster has confirmed this index.
    package func scope(through confirmed: LogIndex, snapshot: LogIndex) -> ReadScope {
        let touched = barriers.notedIndex >= confirmed ? barriers.touched : nil
        return ReadScope(isWhole: snapshot >= confirmed, snapshot: snapshot, touched: touched)
    }

    /// What a snapshot could answer if all entries that this node has received were confirmed. It is only a forecast.
    package func scopeOfReceived(snapshot: LogIndex) -> ReadScope {
        ReadScope(isWhole: false, snapshot: snapshot, touched: barriers.touched)
    }
}
