import Console
import Core
import Imports
import Inference
import KhoClient
import Tabular

/// Finds out whether the records of an interrupted import are still as it wrote them, since `--resume` skips their
/// lines. A record is so if its last change has one of the import's log indexes. No value is read.
package enum ResumptionCheck {
    private static let keysPerRead: Int = 1_000

    /// The number of written records that were changed or deleted since; nil if the caller may not know.
    ///
    /// - Parameter state: of an import that has written records.
    package static func changedRecords(
        of file: String, _ state: ImportState, _ dataset: DatasetDescription, _ client: KhoClient, timeout: Duration
    ) async throws(CommandError) -> Int? {
        // Only a caller from which nothing is hidden gets the figures, and the indexes of changes.
        guard dataset.summary?.figures != nil, dataset.actions.contains(.get) else { return nil }
        let progress = state.progress
        let rows = try await OpenedFile.at(file, state, dataset, client, needsKeys: false).records
        let options = ReadOptions(fields: [], deadline: timeout)
        var intact = 0
        while true {
            let keys = try nextKeys(of: rows, through: progress.line, file: file)
            if keys.isEmpty { return max(0, progress.written - intact) }
            let records: [Record?]
            do throws(KhoError) { records = try await client.multiGet(keys, from: dataset.id, options).value } catch {
                // Such as a daily limit, which does not keep the caller from writing.
                if case .node = error, error.retry == .never { return nil }
                throw CommandError(error)
            }
            for case let record? in records {
                guard let index = record.modifiedAt?.rawValue else { return nil }
                if index >= (progress.firstIndex ?? 0), index <= progress.index { intact += 1 }
            }
        }
    }

    /// The keys of the next records; none after the line.
    private static func nextKeys(
        of rows: FileRecords, through line: Int, file: String
    ) throws(CommandError) -> [[UInt8]] {
        var keys: [[UInt8]] = []
        do throws(FileRefusal) {
            while keys.count < keysPerRead, let row = try rows.next(), row.line <= line {
                if case .record(let record) = row.outcome { keys.append(record.key) }
            }
        } catch { throw CommandError(error, file: file) }
        return keys
    }
}
