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

    package private(set) var surplus: [Surplus] = []
    /// Records that the file lacks and that stay, since they were written after its download.
    package private(set) var newer: [Surplus] = []
    /// Records that the dataset had.
    package private(set) var records = 0

    /// A plan that removes nothing.
    package init() {}

    /// Scans the key of each record that the caller sees, and keeps those that the file lacks.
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
        for try await record in client.scan(
            dataset.id, Selection(), batchRecords: UInt16(Limits.scanBatchRecords), options)
        {
            records += 1
            guard !keys.contains(record.key) else { continue }
            // A caller that sees only part of a record may also see only some of the records.
            guard let modifiedAt = record.modifiedAt else { throw KhoError.invalid(Self.needsAll) }
            let lacking = Surplus(key: record.key, modifiedAt: modifiedAt)
            let isNewer =
                download.index.map { modifiedAt > $0 }
                ?? (record.modifiedTime?.milliseconds ?? 0 >= download.time ?? .max)
            if isNewer { newer.append(lacking) } else { surplus.append(lacking) }
        }
    }

    /// The keys of the surplus, as an array of texts.
    package var keys: Document { .array(surplus.map { .string($0.text) }) }

    private static let needsAll = "only a caller that sees every field of every record can mirror a file"

    /// Removes the surplus, except for records that have changed meanwhile. Returns how many were removed.
    ///
    /// - Parameter done: `ImportSummary.removed`. These are skipped, and counted in the result.
    /// - Parameter wrote: is told the log index of each batch.
    /// - Parameter spared: is told each record that has changed.
    package func remove(
        from dataset: DatasetDescription, by client: KhoClient, timeout: Duration, after done: Int = 0,
        wrote: (LogIndex) -> Void = { _ in }, spared: (Surplus) -> Void = { _ in }
    ) async throws(KhoError) -> Int {
        var removed = done
        var rest = surplus.dropFirst(done)
        while !rest.isEmpty {
            var part = Array(rest.prefix(Self.batch))
            rest = rest.dropFirst(part.count)
            while !part.isEmpty {
                let operations = part.map { $0.removal(from: dataset.id) }
                do throws(KhoError) {
                    wrote(try await client.batch(operations, WriteOptions(deadline: timeout)).value)
                    removed += part.count
                    break
                } catch {
                    guard case let .node(refusal) = error, refusal.code == .conflict, let index = refusal.operation,
                        index < part.count
                    else { throw error }
                    spared(part.remove(at: index))
                }
            }
        }
        return removed
    }

    private static let batch = 256
}
