import ClusterAdmin
import Console
import KhoClient

/// Deletes the records of a dataset that its caller may see, batch by batch: an entry of the log for all of them would
/// hold up every read while it is applied.
package struct DatasetClearing: Sendable {
    let client: KhoClient
    let dataset: DatasetDescription
    let context: RequestContext

    /// Deletes nothing until `run`.
    package init(client: KhoClient, dataset: DatasetDescription, context: RequestContext) {
        self.client = client
        self.dataset = dataset
        self.context = context
    }

    /// Deletions of one batch. Each node applies a batch in a few milliseconds.
    private static let batchRecords = 1_000

    /// Counts the records that would be deleted.
    package func count() async throws(CommandError) -> Int {
        do throws(KhoError) {
            return Int(clamping: try await client.count(dataset.id, Selection(), ReadOptions(context: context)).value)
        } catch { throw CommandError(error) }
    }

    /// Deletes the records in key order. Returns how many are deleted, and why the rest is not.
    package func run(progress: (Int) -> Void) async -> (deleted: Int, failure: CommandError?) {
        var deleted = 0
        var batch: [WriteOperation] = []
        do throws(KhoError) {
            // The keys alone are read: no value is disclosed.
            for try await record in client.scan(dataset.id, Selection(), ReadOptions(fields: [], context: context)) {
                batch.append(WriteOperation(kind: .delete, dataset: dataset.id, key: record.key))
                guard batch.count == Self.batchRecords else { continue }
                try await client.batch(batch, WriteOptions(context: context))
                deleted += batch.count
                batch.removeAll(keepingCapacity: true)
                progress(deleted)
            }
            if !batch.isEmpty { try await client.batch(batch, WriteOptions(context: context)) }
            return (deleted + batch.count, nil)
        } catch { return (deleted, CommandError(error)) }
    }
}
