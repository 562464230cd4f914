import BenchLoad
import Core
import KhoClient
import Records

/// The record of the dataset `state` that says what the dataset `records` holds.
package struct LoadMarker: Sendable, Equatable {
    /// How many records the load is to have, and their size.
    package var records: Int, valueBytes: Int
    /// All records below this number are written.
    package var loaded: Int
    /// Ranges of keys that importing runs have taken.
    var importRanges: Int

    package var isFinished: Bool { loaded == records }
}

/// The two datasets of a `BenchCatalogue` in a running cluster, as their owner uses them beside the load.
package final class ClusterRecords: Sendable {
    package let access: ClusterAccess
    let records: DatasetID, state: DatasetID
    private let client: KhoClient

    private static let markerKey = Array("load".utf8)
    /// Keys of one importing run. Range 0 holds what is loaded and inserted; keys have twelve digits.
    private static let rangeKeys: UInt64 = 1_000_000_000, importRangesMax = 999
    /// Records that one batch deletes: few enough not to hold up other writers.
    private static let deletedTogether: UInt32 = 1_000

    /// Connects. Throws unless both datasets are the agency's, have the expected fields, and are all that it owns.
    package init(_ access: ClusterAccess) async throws {
        let client = try await access.connect(as: .none)
        do {
            (records, state) = try Self.find(in: try await client.describe(), access)
        } catch {
            client.close()
            throw error
        }
        self.access = access
        self.client = client
    }

    deinit { client.close() }

    private static func find(in all: [DatasetDescription], _ access: ClusterAccess) throws -> (DatasetID, DatasetID) {
        let catalogue = access.catalogue
        let owned = all.filter { $0.owner == catalogue.agency }
        let startAnew = "measure with an agency that has nothing else: \(catalogue.prepareAnother)"
        if let foreign = owned.first(where: { $0.code != catalogue.records && $0.code != catalogue.state }) {
            throw BenchError("the agency \(catalogue.agency) also owns the dataset \(foreign.code)", remedy: startAnew)
        }
        func dataset(_ code: String, _ names: [String]) throws -> DatasetID {
            guard let found = owned.first(where: { $0.code == code }) else {
                throw BenchError(
                    "the agency \(catalogue.agency) has no dataset \(code)", remedy: access.askAdministrator)
            }
            // The generator writes fields by their numbers.
            let fields = found.schema.fields
            guard fields.map(\.name) == names, fields.map({ Int($0.id.rawValue) }) == Array(1...names.count) else {
                throw BenchError("the dataset \(code) has other fields than kho-bench gives it", remedy: startAnew)
            }
            return found.id
        }
        return (
            try dataset(catalogue.records, BenchCatalogue.recordFields),
            try dataset(catalogue.state, BenchCatalogue.stateFields)
        )
    }

    // MARK: The marker

    private func marker() async throws -> (value: LoadMarker, index: LogIndex)? {
        guard let record = try await client.get(Self.markerKey, from: state).value else { return nil }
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
                    Self.markerKey, in: state, fields, if: old.map { .modifiedAt($0.index) } ?? .absent)
                return new
            } catch {
                guard case .node(let refusal) = error, refusal.code == .conflict else { throw error }
            }
        }
    }

    // MARK: Loading

    /// Notes that a load begins. The result's `loaded` is where an interrupted one of the same size goes on, else 0.
    package func beginLoad(records count: Int, valueBytes: Int) async throws -> LoadMarker {
        try await changeMarker { old in
            if let old, old.records == count, old.valueBytes == valueBytes, !old.isFinished { return old }
            // Records would be left that the report does not count.
            if let old, old.records > count {
                throw BenchError(
                    "\(access.catalogue.records) has a larger load, of \(old.records) records",
                    remedy: "use --records \(old.records), or remove that load first: \(access.command("clean"))")
            }
            if old == nil, try await !keys(from: [], limit: 1).isEmpty {
                throw BenchError(
                    "\(access.catalogue.records) has records that an interrupted clean has left",
                    remedy: access.command("clean"))
            }
            return LoadMarker(records: count, valueBytes: valueBytes, loaded: 0, importRanges: old?.importRanges ?? 0)
        }
    }

    /// Notes that the records of `load` below `count` are written.
    package func note(loaded count: Int, of load: LoadMarker) async throws {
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
        "\(access.command("load")) --records \(load.records) --value-bytes \(load.valueBytes)"
    }

    // MARK: Running

    /// What is loaded. Throws unless a load has finished and its last record is still there.
    package func finishedLoad() async throws -> LoadMarker {
        let code = access.catalogue.records
        guard let load = try await marker()?.value else {
            throw BenchError("nothing is loaded into \(code)", remedy: access.command("load"))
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
        try await client.get(DataShape.key(record), from: records).value != nil
    }

    /// An index of the log that every later write is above.
    func logIndex() async throws -> LogIndex { try await client.get(Self.markerKey, from: state).info.appliedIndex }

    /// The first number of a range of keys that no other run or generator gets.
    package func takeImportRange() async throws -> UInt64 {
        let marker = try await changeMarker { old in
            guard var marker = old else { throw BenchError("a clean ran meanwhile", remedy: access.command("load")) }
            guard marker.importRanges < Self.importRangesMax else {
                throw BenchError("earlier imports have used up all ranges of keys", remedy: access.command("clean"))
            }
            marker.importRanges += 1
            return marker
        }
        return UInt64(marker.importRanges) * Self.rangeKeys
    }

    // MARK: Cleaning

    /// Deletes the marker, then all records, and returns their number. Deletions work when space is short.
    package func clean(progress: (_ deleted: Int) -> Void) async throws -> Int {
        try await client.delete(Self.markerKey, in: state)
        var (deleted, from) = (0, [UInt8]())
        while true {
            let keys = try await keys(from: from, limit: Self.deletedTogether)
            guard let last = keys.last else { return deleted }
            try await client.batch(keys.map { WriteOperation(kind: .delete, dataset: records, key: $0) })
            (deleted, from) = (deleted + keys.count, last)
            progress(deleted)
        }
    }

    private func keys(from first: [UInt8], limit: UInt32) async throws -> [[UInt8]] {
        var keys: [[UInt8]] = []
        let shortest = ReadOptions(fields: [FieldID(UInt16(DataShape.numberField + 1))])
        for try await record in client.scan(records, Selection(from: first), limit: limit, shortest) {
            keys.append(record.key)
        }
        return keys
    }
}

extension Workload {
    /// The numbers of records and their sizes in bytes that a load may have.
    package static let recordCounts = 1_000...100_000_000, valueSizes = 168...4_000
}
