import Catalogue
import Core
import LMDB

/// A dataset whose records may still hold values of deleted fields.
package struct UnfinishedRemoval: Equatable, Sendable {
    /// The dataset's code.
    package let dataset: String
    /// How far its sweep is, from 0 to 99.
    package let percent: Int
}

extension ReadView {
    /// The datasets whose records may still hold values of deleted fields, by number.
    package func unfinishedRemovals() throws(StoreError) -> [UnfinishedRemoval] {
        var all: [UnfinishedRemoval] = []
        for dataset in catalogue.datasets where dataset.hasDeletedFields {
            let records: UInt64 = try figures(of: dataset.id).records
            guard records > 0, let sweep = try Sweep.read(dataset.id.rawValue, reader.transaction, databases) else {
                continue
            }
            all.append(.init(dataset: dataset.code, percent: Int(min(99, sweep.passedRows * 100 / records))))
        }
        return all
    }

    /// Whether steps have yet to remove something: deleted fields, stored changes, or entries of a dropped index.
    package var isSweeping: Bool {
        get throws(StoreError) { try nextIndexWork(isLowOnSpace: true) != nil }
    }

    /// The number of the sweep that needs a step. Expired changes need steps too if the log's time alone is too slow.
    func nextSweep() throws(StoreError) -> UInt32? {
        if let sweep = try Sweep.readAll(reader.transaction, databases).first { return sweep.number }
        let aMinuteAgo: LogTime = LogTime(milliseconds: state.time.milliseconds - 60_000)
        var isOverdue: Bool = false
        _ = try ChangeRow.forEach(from: .init(index: 0, part: 0), reader.transaction, databases[.changes]) {
            oldest, _ throws(StoreError) in
            isOverdue = !oldest.time.isKept(at: aMinuteAgo)
            return false
        }
        return isOverdue ? Sweep.changes : nil
    }
}
