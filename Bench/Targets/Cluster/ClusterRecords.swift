import BenchLoad
import Core
import KhoClient
import Records

/// The record of the dataset `state` that says what a `SyntheticDataset` holds.
package struct LoadMarker: Sendable, Equatable {
    /// How many records the load is to have, and their size.
    package var records: Int, valueBytes: Int
    /// All records below this number are written.
    package var loaded: Int
    /// Ranges of keys that importing runs have taken.
    var importRanges: Int

    package var isFinished: Bool { loaded == records }
}

/// A `SyntheticDataset` of a running cluster and its marker, as their owner uses them beside the load.
package final class ClusterRecords: Sendable {
    package let access: ClusterAccess
    let dataset: SyntheticDataset
    /// The dataset's code.
    package let code: String
    /// The codes of all datasets of the agency.
    private let owned: [String]
    let records: DatasetID, state: DatasetID
    private let client: KhoClient

    /// Keys of one importing run. Range 0 holds what is loaded and inserted; keys have twelve digits.
    private static let rangeKeys: UInt64 = 1_000_000_000, importRangesMax = 999
    /// Records that one batch deletes: few enough not to hold up other writers.
    private static let deletedTogether: UInt32 = 1_000

    /// Connects. Throws unless the dataset is the agency's and has the expected fields, and it owns no foreign one.
    package init(_ access: ClusterAccess, _ dataset: SyntheticDataset = .records) async throws {
        let client = try await access.consumer(.owner).connect()
        do {
            let all = try await client.describe().filter { $0.owner == access.catalogue.agency }
            (records, state) = try Self.find(dataset, in: all, access)
            owned = all.map(\.code)
        } catch {
            client.close()
            throw error
        }
        (self.access, self.client, self.dataset, code) = (access, client, dataset, access.catalogue.code(of: dataset))
    }

    deinit { client.close() }

    private static func find(
        _ synthetic: SyntheticDataset, in owned: [DatasetDescription], _ access: ClusterAccess
    ) throws -> (DatasetID, DatasetID) {
        let catalogue = access.catalogue
        let startAnew = "measure with an agency that has nothing else: \(catalogue.prepareAnother)"
        if let foreign = owned.first(where: { !catalogue.datasets.contains($0.code) }) {
            throw BenchError("the agency \(catalogue.agency) also owns the dataset \(foreign.code)", remedy: startAnew)
        }
        func dataset(_ code: String, _ names: [String], personal: [String] = []) throws -> DatasetID {
            guard let found = owned.first(where: { $0.code == code }) else {
                throw BenchError(
                    "the agency \(catalogue.agency) has no dataset \(code)",
                    remedy: access.remedy(forMissing: synthetic))
            }
            // The generator writes fields by their numbers.
            let fields = found.schema.fields
            guard fields.map(\.name) == names, fields.map({ Int($0.id.rawValue) }) == Array(1...names.count) else {
                throw BenchError("the dataset \(code) has other fields than kho-bench gives it", remedy: startAnew)
            }
            guard !found.hasPersonalKey, fields.filter({ $0.sensitivity >= .personal }).map(\.name) == personal else {
                throw BenchError("other data of \(code) is personal than kho-bench has declared", remedy: startAnew)
            }
            return found.id
        }
        if synthetic == .register { _ = try dataset(catalogue.communes, ["name"]) }
        return (
            try dataset(catalogue.code(of: synthetic), synthetic.fields, personal: synthetic.personalFields),
            try dataset(catalogue.state, BenchCatalogue.stateFields)
        )
    }

    /// Throws if the dataset has a record that no generator wrote. It reads all records, and nothing personal of them.
    package func checkAllAreSynthetic() async throws {
        for try await record in client.scan(records, Selection(), Self.proof) { try checkSynthetic(record) }
    }

    private static let proof: ReadOptions = ReadOptions(fields: SyntheticDataset.provingFields)

    private func checkSynthetic(_ record: Record) throws {
        guard !SyntheticDataset.isSynthetic(record) else { return }
        throw BenchError(
            "\(code) has records that kho-bench did not write, so it is left as it is",
            remedy: "have them removed, or begin anew with other codes: \(access.catalogue.prepareAnother)")
    }

    // MARK: The marker

    private func marker() async throws -> (value: LoadMarker, index: LogIndex)? {
        guard let record = try await client.get(dataset.markerKey, from: state).value else { return nil }
        let numbers = record.fields.compactMap { field -> Int? in
            if case .int64(let number) = field.value, number >= 0 { Int(number) } else { nil }
        }
        guard numbers.count == BenchCatalogue.stateFields.count, let index = record.modifiedAt,
            Workload.recordCounts.contains(numbers[0]), Workload.valueSizes.contains(numbers[1]),
            numbers[2] <= numbers[0]
        else {
            throw BenchError("\(access.catalogue.state) was changed by hand", remedy: access.command("clean"))
        }
        return (
            LoadMarker(records: numbers[0], valueBytes: numbers[1], loaded: numbers[2], importRanges: numbers[3]), index
        )
    }

    /// Replaces the marker by what `change` makes of it; again if another generator was faster.
    @discardableResult
    private func changeMarker(_ change: (LoadMarker?) async throws -> LoadMarker) async throws -> LoadMarker {
        while true {
            let old = try await marker()
            let new = try await change(old?.value)
            let fields = [new.records, new.valueBytes, new.loaded, new.importRanges].enumerated().map {
                WriteOperation.Field(FieldID(UInt16($0 + 1)), .int64(Int64($1)))
            }
            do throws(KhoError) {
                try await client.put(
                    dataset.markerKey, in: state, fields, if: old.map { .modifiedAt($0.index) } ?? .absent)
                return new
            } catch {
                guard case .node(let refusal) = error, refusal.code == .conflict else { throw error }
            }
        }
    }

    // MARK: Loading

    /// Notes that a load begins. The result's `loaded` is where an interrupted one of the same size goes on, else 0.
    package func beginLoad(records count: Int, valueBytes: Int) async throws -> LoadMarker {
        try await checkAllAreSynthetic()
        if dataset == .register {
            let list: String = access.catalogue.communes
            _ = try await client.batch(Register.communes.map { KhoWrite.put($0, in: list, ["name": $0]) })
        }
        return try await changeMarker { old in
            if let old, old.records == count, old.valueBytes == valueBytes, !old.isFinished { return old }
            // Records would be left that the report does not count.
            if let old, old.records > count {
                throw BenchError(
                    "\(code) has a larger load, of \(old.records) records",
                    remedy: "use --records \(old.records), or remove that load first: \(access.command("clean"))")
            }
            if old == nil, try await !keys(from: [], limit: 1).isEmpty {
                throw BenchError(
                    "\(code) has records that an interrupted clean has left",
                    remedy: access.command("clean"))
            }
            return LoadMarker(records: count, valueBytes: valueBytes, loaded: 0, importRanges: old?.importRanges ?? 0)
        }
    }

    /// Notes that the records of `load` below `count` are written.
    package func note(loaded count: Int, of load: LoadMarker) async throws {
        if count == load.records, dataset != .records {
            try await client.put(sealKey, in: state, [WriteOperation.Field(FieldID(1), try await seal())])
        }
        try await changeMarker { old in
            guard var marker = old, marker.records == load.records, marker.valueBytes == load.valueBytes else {
                throw BenchError("another load or clean ran meanwhile", remedy: "after it: \(loadCommand(load))")
            }
            marker.loaded = count
            return marker
        }
    }

    /// The command that makes or continues this load.
    package func loadCommand(_ load: LoadMarker) -> String {
        "\(access.command("load"))\(dataset.loadOption) --records \(load.records) --value-bytes \(load.valueBytes)"
    }

    // MARK: The seal

    /// The key in `state` of the record which says that the values are still those of the load.
    private var sealKey: [UInt8] { Array("seal-\(dataset)".utf8) }

    /// For `logged`, half of the dataset's digest: a changed record might name a real person. The other datasets are
    /// written by runs that keep their indexed values, so their seal is constant.
    private func seal() async throws -> Value {
        let summary: DatasetSummary? = try await client.describe(records)?.summary
        if dataset == .register, summary?.orders.contains("fold(f\(Register.holderField))") != true {
            throw BenchError(
                "the indexes of \(code) are missing or not built yet",
                remedy: "an administrator sees them with: kho index list \(code)")
        }
        return .int64(dataset == .logged ? Int64(truncatingIfNeeded: summary?.figures?.digest ?? 0) : 0)
    }

    /// Notes that a run changes the values by which others find records.
    func breakSeal() async throws { try await client.delete(sealKey, in: state) }

    /// Throws unless the values are those of the load.
    func checkSeal() async throws {
        let stored: Value? = try await client.get(sealKey, from: state).value?[FieldID(1)]
        guard try await stored != seal() else { return }
        throw BenchError(
            "records of \(code) were changed after the load", remedy: loadCommand(try await finishedLoad()))
    }

    // MARK: Running

    /// What is loaded. Throws unless a load has finished and its last record is still there.
    package func finishedLoad() async throws -> LoadMarker {
        guard let load = try await marker()?.value else {
            throw BenchError("nothing is loaded into \(code)", remedy: access.command("load") + dataset.loadOption)
        }
        guard load.isFinished else {
            throw BenchError(
                "the load of \(code) has not finished: \(load.loaded) of \(load.records) records",
                remedy: loadCommand(load))
        }
        guard try await has(UInt64(load.records - 1)) else {
            throw BenchError("records of \(code) were deleted after the load", remedy: loadCommand(load))
        }
        return load
    }

    func has(_ record: UInt64) async throws -> Bool {
        guard let found = try await client.get(DataShape.key(record), from: records, Self.proof).value else {
            return false
        }
        try checkSynthetic(found)
        return true
    }

    /// An index of the log that every later write is above, and no earlier one. That of a GET may skip entries.
    func logIndex() async throws -> LogIndex {
        try await client.describe("", state, after: DatasetID(0), nil).info.appliedIndex
    }

    /// The first number of a range of keys that no other run or generator gets.
    package func takeImportRange() async throws -> UInt64 {
        let marker = try await changeMarker { old in
            guard var marker = old else {
                throw BenchError("a clean ran meanwhile", remedy: access.command("load") + dataset.loadOption)
            }
            guard marker.importRanges < Self.importRangesMax else {
                throw BenchError("earlier imports have used up all ranges of keys", remedy: access.command("clean"))
            }
            marker.importRanges += 1
            return marker
        }
        return UInt64(marker.importRanges) * Self.rangeKeys
    }

    // MARK: Cleaning

    /// The synthetic datasets that the cluster has.
    package var present: [SyntheticDataset] {
        SyntheticDataset.allCases.filter { owned.contains(access.catalogue.code(of: $0)) }
    }

    /// The administrator's commands that remove the catalogue, once the datasets are empty.
    package var removal: [String] { access.catalogue.removal(of: owned) }

    /// Deletes the marker, then all records, and returns their number. Deletions work when space is short.
    package func clean(progress: (_ deleted: Int) -> Void) async throws -> Int {
        try await client.delete(dataset.markerKey, in: state)
        try await breakSeal()
        var (deleted, from) = (0, [UInt8]())
        while true {
            let keys = try await keys(from: from, limit: Self.deletedTogether)
            guard let last = keys.last else { break }
            try await client.batch(keys.map { WriteOperation(kind: .delete, dataset: records, key: $0) })
            (deleted, from) = (deleted + keys.count, last)
            progress(deleted)
        }
        if dataset == .register, let list = try await client.describe(code: access.catalogue.communes)?.id {
            try await client.batch(
                Register.communes.map { WriteOperation(kind: .delete, dataset: list, key: Array($0.utf8)) })
        }
        return deleted
    }

    private func keys(from first: [UInt8], limit: UInt32) async throws -> [[UInt8]] {
        var keys: [[UInt8]] = []
        for try await record in client.scan(records, Selection(from: first), limit: limit, Self.proof) {
            try checkSynthetic(record)
            keys.append(record.key)
        }
        return keys
    }
}

extension Workload {
    /// The numbers of records and their sizes in bytes that a load may have.
    package static let recordCounts = 1_000...100_000_000, valueSizes = 168...4_000
}
