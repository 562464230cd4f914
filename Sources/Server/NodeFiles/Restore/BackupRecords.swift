import Access
import Catalogue
import Core
import Records
import Replay
import Store

/// The records of one dataset in a backup or a replay, as its owner sees them: whoever has the key may read all of
/// them. They stay readable after the files of the state are removed.
package struct BackupRecords {
    package let dataset: Dataset
    /// The digest of their keys and values.
    package let content: String
    private let store: StateStore

    /// Rescans a backup's state, from which the caller has removed what was erased later.
    package init(_ state: ScratchState, dataset code: String) throws(RestoreError) {
        store = state.store
        let (catalogue, all) = try Self.reading(store) { view throws(StoreError) in
            (view.catalogue, try view.rescan() ?? [])
        }
        guard let dataset = catalogue.dataset(code: code) else {
            throw .noDataset("\(code)\(NearestName.hint(code, among: catalogue.datasets.map(\.code)))")
        }
        guard all.allSatisfy(\.isSound) else { throw .node(.store(.corruptRecord(dataset: dataset.id))) }
        self.dataset = dataset
        content = (all.first { $0.dataset == dataset.id }?.content ?? RecordsDigest()).description
    }

    /// Rescans the replay's state, of whose catalogue the dataset is.
    package init(_ replay: ArchiveReplay, dataset: Dataset) throws(ReplayError) {
        (self.dataset, store) = (dataset, replay.store)
        content = (try replay.rescan().first { $0.dataset == dataset.id }?.content ?? RecordsDigest()).description
    }

    /// The code of the agency that owns the dataset.
    package var owner: String {
        (try? Self.reading(store) { view throws(StoreError) in view.catalogue.agency(dataset.owner)?.code }) ?? ""
    }

    /// The cluster's level.
    package var level: Level {
        (try? Self.reading(store) { view throws(StoreError) in view.catalogue.level }) ?? .first
    }

    /// Why the cluster was closed then; nil if it was open.
    package var closing: Closing? {
        try? Self.reading(store) { view throws(StoreError) in view.catalogue.closedBy.first }
    }

    /// The dataset as `kho apply` takes it.
    package func definition() throws(RestoreError) -> Document {
        try Self.reading(store) { view throws(StoreError) in view.catalogue.document(of: dataset) }
    }

    /// The cluster's name.
    package var cluster: String {
        (try? Self.reading(store) { view throws(StoreError) in view.catalogue.clusterName }) ?? ""
    }

    private static func reading<T>(
        _ store: StateStore, _ body: (borrowing ReadView) throws(StoreError) -> T
    ) throws(RestoreError) -> T {
        do throws(StoreError) { return try store.withReadView(body) } catch { throw .node(.store(error)) }
    }

    /// Calls with each record and its key, in the order of the keys, until `body` says false.
    package func forEach(_ body: (_ key: [UInt8], _ record: [UInt8]) -> Bool) throws(RestoreError) {
        let owner = Principal.anyone(of: dataset.owner)
        try Self.reading(store) { view throws(StoreError) in
            let plan = AccessPlan.compile(for: owner, dataset: dataset, in: view.catalogue, at: view.state.time)
            var record: [UInt8] = []
            _ = try view.scan(from: .at([]), through: plan, examinedMax: .max) { key, found in
                record.removeAll(keepingCapacity: true)
                found.write(into: &record, requested: nil)
                return body(key.withUnsafeBytes { [UInt8]($0) }, record)
            }
        }
    }
}
