import Console
import Core
import Imports
import Inference
import KhoClient
import Tabular

/// Finds out whether the records of an interrupted import are still as it wrote them, since `--resume` skips their
/// lines. A record is so if its last change has one of the import's log indexes, or an earlier one if the import has skipped
/// records. No value is read.
package struct ResumptionCheck {
    private static let keysPerRead: Int = 1_000

    /// The records that the import wrote.
    let written: Int
    /// Those that had the file's values before, so that an undo leaves them alone.
    var unchanged: Int = 0
    /// Those that exist.
    var present: Int = 0
    /// Those that nobody has written since.
    var intact: Int = 0
    /// Those of `intact` that were last written before the import.
    var older: Int = 0

    /// The records that were changed or deleted since.
    package var changed: Int { max(0, written - intact) }

    /// Whether most records are gone, or most of several have changed. Less than that is ordinary work on the dataset.
    package var looksUndone: Bool {
        // An undo takes back only what the import has changed.
        let differing = written - unchanged
        return present * 2 < written || (intact * 2 < written && written > 1)
            || (differing > 1 && changed * 2 > differing && (intact - older) * 2 < differing)
    }

    /// Nil if the caller may not know.
    ///
    /// - Parameter state: of an import that has written records.
    package static func run(
        of file: String, _ state: ImportState, _ dataset: DatasetDescription, _ client: KhoClient, timeout: Duration
    ) async throws(CommandError) -> ResumptionCheck? {
        // Only a caller from which nothing is hidden gets the figures, and the indexes of changes.
        guard dataset.summary?.figures != nil, dataset.actions.contains(.get) else { return nil }
        let progress = state.progress
        let rows = try await OpenedFile.at(file, state, dataset, client, needsKeys: false).records
        let options = ReadOptions(fields: [], deadline: timeout)
        var check = ResumptionCheck(written: progress.written, unchanged: progress.unchanged)
        let first = progress.unchanged > 0 ? 0 : progress.firstIndex ?? 0
        while true {
            let keys = try nextKeys(of: rows, through: progress.line, file: file)
            if keys.isEmpty { return check }
            let records: [Record?]
            do throws(KhoError) { records = try await client.multiGet(keys, from: dataset.id, options).value } catch {
                // Such as a daily limit, which does not keep the caller from writing.
                if case .node = error, error.retry == .never { return nil }
                throw CommandError(error)
            }
            for case let record? in records {
                guard let index = record.modifiedAt?.rawValue else { return nil }
                check.present += 1
                guard index >= first, index <= progress.index else { continue }
                check.intact += 1
                if index < progress.firstIndex ?? 0 { check.older += 1 }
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
