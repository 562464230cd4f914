import Access
import Backup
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

    /// Reads the whole backup into an empty scratch folder.
    package init(
        _ file: BackupFile, key: BackupKey, dataset code: String, in folder: String, progress: (UInt64) -> Void
    ) throws(RestoreError) {
        let opened = try BackupContent.open(file, key: key, in: folder, progress: progress)
        store = opened.store
        content = opened.content.datasets.first { $0.code == code }?.content ?? RecordsDigest().description
        let found = try Self.reading(store) { view throws(StoreError) in
            (view.catalogue.dataset(code: code), view.catalogue.datasets.map(\.code))
        }
        guard let dataset = found.0 else {
            throw .noDataset("\(code)\(NearestName.hint(code, among: found.1))")
        }
        self.dataset = dataset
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
