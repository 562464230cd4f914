import Core
import Inference
import KhoClient

/// The records of a dataset that a file does not have: to be removed so that the dataset holds the file's records and
/// no others.
package struct MirrorPlan: Sendable {
    package struct Surplus: Equatable, Sendable {
        package var key: [UInt8]
        /// The record's last change when it was scanned. A record that has changed since is kept.
        var modifiedAt: LogIndex

        /// The key as text; `0x` and hexadecimal digits if it is not UTF-8.
        package var text: String { String(validating: key, as: UTF8.self) ?? "0x" + Hex.encode(key) }

        /// Its removal as a part of a plan.
        package func change(in dataset: DatasetID) -> RecordChange {
            RecordChange(kind: .removed, line: 0, operation: removal(from: dataset))
        }

        func removal(from dataset: DatasetID) -> WriteOperation {
            WriteOperation(kind: .delete, dataset: dataset, key: key, condition: .modifiedAt(modifiedAt))
        }
    }

    /// The line of the first deletion in a load. No file has so many.
    package static let firstLine: Int = 1 << 31

    package private(set) var surplus: [Surplus] = []
    /// Records that the file lacks and that stay, since they were written after its download.
    package private(set) var newer: [Surplus] = []
    /// Records that the dataset had.
    package private(set) var records = 0

    /// A plan that removes nothing.
    package init() {}

    /// Finds the records that the file lacks. The owner sends hashes of the file's keys, and is told only the others, so
    /// its nightly mirror is no reading of the whole register. Any other writer scans every key. Throws if a code in use
    /// would leave its list.
    ///
    /// - Parameter keys: of the file.
    /// - Parameter download: its log index or else its time, as far as they are known.
    package init(
        of dataset: DatasetDescription, keeping keys: KeyHashes, by client: KhoClient, timeout: Duration,
        context: RequestContext = RequestContext(), after download: (index: LogIndex?, time: Int64?) = (nil, nil)
    )
        async throws(KhoError)
    {
        let options = ReadOptions(fields: [], context: context, deadline: timeout)
        let scan = client.scan(dataset.id, Selection(), batchRecords: UInt16(Limits.scanBatchRecords), options)
        let parts: [KeyExceptions?] = await client.isOwner(of: dataset) ? keys.exceptions() : [nil]
        for exceptions in parts {
            for try await record in scan.except(exceptions) {
                records += 1
                guard exceptions?.admits(record.key.span.bytes) ?? !keys.contains(record.key) else { continue }
                // A caller that sees only part of a record may also see only some of the records.
                guard let modifiedAt = record.modifiedAt else { throw KhoError.invalid(Self.needsAll) }
                let lacking = Surplus(key: record.key, modifiedAt: modifiedAt)
                let isNewer =
                    download.index.map { modifiedAt > $0 }
                    ?? (record.modifiedTime?.milliseconds ?? 0 >= download.time ?? .max)
                if isNewer { newer.append(lacking) } else { surplus.append(lacking) }
            }
        }
        surplus.sort { $0.key.lexicographicallyPrecedes($1.key) }
        newer.sort { $0.key.lexicographicallyPrecedes($1.key) }
        if let figures = dataset.summary?.figures { records = max(Int(clamping: figures.records), surplus.count) }
        try await client.expectUnused(surplus.map(\.text), of: dataset, timeout: timeout)
    }

    /// The keys of the surplus, as an array of texts.
    package var keys: Document { .array(surplus.map { .string($0.text) }) }

    private static let needsAll = "only a caller that sees every field of every record can mirror a file"

    /// The deletions as rows of an import.
    ///
    /// - Parameter done: so many are removed already, and left out.
    func removals(after done: Int) -> [MappedRecord] {
        surplus.indices.dropFirst(done).map { index in
            var record = MappedRecord(line: Self.firstLine + index, key: surplus[index].key, values: [])
            record.planned = (.delete, .modifiedAt(surplus[index].modifiedAt), nil)
            return record
        }
    }
}

extension KhoClient {
    /// Whether the caller is a system of the dataset's owner. Nodes skip nothing for others, who would only be refused
    /// twice, and charged twice for a duplicate.
    func isOwner(of dataset: DatasetDescription) async -> Bool {
        guard dataset.summary?.figures != nil, let principal = try? await identity().principal else { return false }
        let agency = principal.utf8.split(separator: UInt8(ascii: "/")).dropFirst().first
        return agency?.elementsEqual(dataset.owner.utf8) == true
    }
}
