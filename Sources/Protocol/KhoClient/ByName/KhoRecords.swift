/// The records of `KhoDataset.scan`. The scan goes on at another node when its own fails, and after its last record
/// with the new names and rights when the catalogue changes. Leaving the loop early ends it at the node.
///
/// Under an order no key says where the scan is. It goes on by its page token alone, and fails with `INVALID_TOKEN` if
/// the dataset's fields or the caller's rights change after its first record.
public struct KhoRecords: AsyncSequence, Sendable {
    let dataset: KhoDataset
    let selection: Selection
    let order: String
    let limit: Int?
    let fields: [String]?

    /// A pass over the scan, from its beginning.
    public func makeAsyncIterator() -> Iterator { Iterator(scan: self) }

    /// One pass; belongs to the task that makes it.
    public struct Iterator: AsyncIteratorProtocol {
        private let scan: KhoRecords
        /// The scan by numbers that is in progress, and the description that its numbers are from.
        private var batches: KhoScan.Batches.Iterator?
        private var known: DatasetDescription?
        /// What is left of the last batch, and the names that were right for it.
        private var rows: ArraySlice<ScanBatch.Row> = []
        private var columns: [FieldDefinition] = []
        private var disclosure: UInt64 = 0
        private var lastKey: [UInt8]?
        /// The token that continues after the last batch.
        private var token: [UInt8] = []
        /// How many records may still be returned; nil for no limit, 0 at the end.
        private var left: Int?

        fileprivate init(scan: KhoRecords) {
            self.scan = scan
            left = scan.limit
        }

        /// The next record; nil at the end.
        public mutating func next() async throws(KhoError) -> KhoRecord? { try await next(isolation: nil) }

        /// The next record, on the caller's actor.
        public mutating func next(isolation actor: isolated (any Actor)?) async throws(KhoError) -> KhoRecord? {
            guard left ?? 0 >= 0 else { throw .invalid("a limit cannot be negative") }
            while left != 0 {
                guard let row = rows.popFirst() else {
                    try await fetch(isolation: actor)
                    continue
                }
                // A scan that was begun anew begins with the last record, if that is still there.
                if scan.order.isEmpty, row.key == lastKey { continue }
                lastKey = row.key
                left = left.map { $0 - 1 }
                return KhoRecord(try .answered(row.record, key: row.key), columns, disclosure: disclosure)
            }
            batches = nil
            return nil
        }

        /// Whether the scan can go on in no other way than by `token`.
        private var needsToken: Bool { !scan.order.isEmpty && lastKey != nil }

        /// Takes the next batch, or finds the end, or finds that the scan must be begun anew.
        private mutating func fetch(isolation actor: isolated (any Actor)?) async throws(KhoError) {
            let dataset = scan.dataset
            var end: MonotonicTime { dataset.client.deadline(dataset.deadline) }
            let old: DatasetDescription
            if let known {
                old = known
            } else {
                old = try await dataset.client.keptDescription(
                    dataset.code, dataset.consistency, by: end, context: dataset.context)
                known = old
            }
            // Put back only if all goes well, so that no batch is skipped by a caller that goes on after an error.
            let begun = batches
            batches = nil
            let outcome: Result<(KhoScan.Batches.Iterator, [ScanBatch.Row]), KhoError>
            var isCurrent = false
            do throws(KhoError) {
                var pass: KhoScan.Batches.Iterator
                if let begun { pass = begun } else { pass = try begin(old) }
                guard let batch = try await pass.next(isolation: actor) else { return left = 0 }
                try old.refusePaused(scan.fields)
                isCurrent = old.isCurrent(for: pass.info)
                outcome = .success((pass, batch))
            } catch {
                if error.isOutdatedPageToken, needsToken { throw .orderedScanEnded }
                if error.isOutdatedPageToken, begun != nil { return }
                guard error.mayComeFromOldNames else { throw error }
                outcome = .failure(error)
            }
            if !isCurrent {
                let newer = try await dataset.client.renewedDescription(
                    dataset.code, dataset.consistency, by: end, missing: old.missing(among: scan.fields),
                    context: dataset.context)
                if needsToken, !newer.isLike(old) { throw .orderedScanEnded }
                known = newer
                guard newer.isLike(old) else { return }
            }
            let (pass, batch) = try outcome.get()
            (batches, rows, disclosure, token) = (pass, batch[...], pass.info?.disclosure ?? 0, pass.token)
        }

        /// A scan by numbers from the last key on, or under an order after the last batch.
        private mutating func begin(_ known: DatasetDescription) throws(KhoError) -> KhoScan.Batches.Iterator {
            columns = try known.definitions(of: scan.fields)
            var selection = scan.selection
            let repeated = needsToken ? nil : lastKey
            selection.from = repeated ?? selection.from
            let limit = left.flatMap { UInt32(exactly: UInt64($0) + (repeated == nil ? 0 : 1)) }
            let options = scan.dataset.readOptions(scan.fields == nil ? nil : columns, scan.dataset.deadline)
            return scan.dataset.client.scan(known.id, selection, order: scan.order, limit: limit, options)
                .batches(behind: needsToken ? token : []).makeAsyncIterator()
        }
    }
}
