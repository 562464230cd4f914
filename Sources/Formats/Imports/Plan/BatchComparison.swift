import Core
import Inference
import KhoClient

/// Reads the records of a batch as its writer, and cuts the batch down to the writes that change something.
struct BatchComparison: Sendable {
    let rules: RecordComparison
    let codes: CodeTableReader
    let reader: RecordOperations
    /// Nothing is to be written, and the outcome has every change.
    let isPlan: Bool

    /// Returns the records to send, and notes all others in the outcome.
    func writes(among rows: [MappedRecord], _ outcome: inout BatchOutcome) async throws(KhoError) -> [MappedRecord] {
        var rules = rules
        rules.codes = await codes.table()
        var writes: [MappedRecord] = []
        for (row, stored) in zip(rows, try await reader.records(rows.map(\.key), fields: rules.fields(for: rows))) {
            if let time = stored?.modifiedTime?.milliseconds {
                outcome.changedAt = max(outcome.changedAt ?? time, time)
            }
            switch rules.verdict(on: row, stored) {
            case .rejected(let reject):
                // Without versions, a forbidden change stops the import, as it does if a node finds it.
                if !isPlan, !rules.hasVersions, reject.rule == .refused, let name = reject.column {
                    let detail = "line \(row.line) changes the field \(name), which you may only read"
                    throw .node(WireError(.denied, detail: detail))
                }
                outcome.rejects.append(reject)
            case .change(let change) where isPlan: outcome.changes.append(change)
            case .change(let change) where change.kind.needsChoice:
                let message =
                    change.kind == .gone
                    ? "the record was deleted after the download" : "the record was written after the download"
                outcome.rejects.append(Reject(line: row.line, rule: .conflict, message: message))
            case .change(let change) where change.kind != .outdated: writes.append(change.record)
            case .change(let change):
                outcome.changes.append(change)
                fallthrough
            case .unchanged:
                outcome.unchanged += 1
                if !isPlan { outcome.written += 1 }
            }
        }
        return writes
    }
}
