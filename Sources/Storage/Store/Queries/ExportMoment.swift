import Access
import Catalogue
import Core
import LMDB

/// The snapshot from which exports of one dataset read, page after page. Used by one thread at a time.
///
/// Only the records are of this moment. Rights and erasures are always those of the newest snapshot.
package final class ExportMoment {
    /// The log index of the snapshot.
    package let index: LogIndex
    package let dataset: DatasetID
    private let store: StateStore
    private let open: StateStore.Open
    private let reader: Reader
    private let figures: DatasetStatistics
    private let knowsErasedKeys: Bool
    private let roomAtFirst: Int
    private let fullnessAtFirst: Fullness

    /// Takes the newest snapshot. Nil if that has a part of an owner's load.
    package init?(of dataset: DatasetID, in store: StateStore) throws(StoreError) {
        let open = store.open
        let (databases, reader) = (open.generation.databases, try open.readers.take())
        var isKept = false
        defer { if !isKept { open.readers.give(reader) } }
        guard try OwnersLoad.read(dataset, reader.transaction, databases).state == .idle else { return nil }
        let index = try AppliedState.read(reader.transaction, databases).position.index
        figures = try DatasetStatistics.read(reader.transaction, databases, dataset)
        knowsErasedKeys = try AppliedState.readLevel(reader.transaction, databases).knowsLoads
        self.index = index
        self.dataset = dataset
        self.store = store
        self.open = open
        self.reader = reader
        roomAtFirst = store.roomForImages
        fullnessAtFirst = store.fullness
        isKept = true
        store.images.moments.add(1, ordering: .relaxed)
    }

    deinit {
        withExtendedLifetime(open.generation) { open.readers.give(reader) }
        store.images.moments.subtract(1, ordering: .relaxed)
    }

    /// The number of all moments of its store.
    package var all: Int { store.images.moments.load(ordering: .relaxed) }

    /// Whether it must end: the state's file grows by all that is written while it lives, and a rewrite waits for it.
    package var isInTheWay: Bool {
        store.open.generation !== open.generation || store.roomForImages < roomAtFirst / 2
            || store.fullness > fullnessAtFirst
    }

    /// Whether the dataset has the same records in this newer snapshot, so that a new export can share the moment.
    package func isCurrent(in view: borrowing ReadView) throws(StoreError) -> Bool {
        try view.figures(of: dataset) == figures ? view.lastErasure(in: dataset) <= index : false
    }

    /// Whether it can leave out the records that were erased since. Below level 8 their keys are not known.
    package func canServe(beside view: borrowing ReadView) throws(StoreError) -> Bool {
        try knowsErasedKeys ? true : view.lastErasure(in: dataset) <= index
    }

    /// Calls with its records, under the catalogue of the newest snapshot.
    package func withRecords<T>(
        beside view: borrowing ReadView, _ body: (borrowing ReadView) throws(StoreError) -> T
    ) throws(StoreError) -> T {
        let old = ReadView(
            reader: reader, databases: open.generation.databases, state: view.state, kept: view.kept,
            months: view.months)
        old.pace(by: view.reader.pacer)
        return try body(old)
    }

    /// `ReadView.find` among its records, without those that were erased since.
    package func find(
        _ search: inout QueryPlan, from start: ReadView.Start, keys: (from: [UInt8], to: [UInt8]?, prefix: [UInt8]),
        examinedMax: Int, beside view: borrowing ReadView, _ body: ReadView.Found
    ) throws(StoreError) -> ReadView.ScanEnd {
        var erased: ErasedKeys?
        if try view.lastErasure(in: dataset) > index, let dataset = view.catalogue.dataset(dataset) {
            erased = ErasedKeys(of: dataset, in: view.catalogue)
        }
        let (newest, own, databases) = (view.reader, reader, view.databases)
        var failure: StoreError?
        let end = try withRecords(beside: view) { old throws(StoreError) in
            try old.find(&search, from: start, keys: keys, examinedMax: examinedMax) { key, record in
                guard let erased else { return body(key, record) }
                do throws(StoreError) {
                    let row = erased.row(of: key)
                    if let now = try databases.loads.value(of: row, newest.transaction),
                        case let then = try databases.loads.value(of: row, own.transaction), then != now,
                        ErasedKeys.bars(now) || then?.prefix(8) != now.prefix(8)
                    {
                        return true
                    }
                } catch { failure = error }
                return failure == nil && body(key, record)
            }
        }
        if let failure { throw failure }
        return end
    }
}
