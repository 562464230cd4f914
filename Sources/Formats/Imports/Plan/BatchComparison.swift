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
        let edited = rows.compactMap(rules.edits)
        count(unchanged: rows.count - edited.count, in: &outcome)
        guard !edited.isEmpty else { return [] }
        var rules = rules
        rules.codes = await codes.table()
        let records = try await reader.records(edited.map(\.row.key), fields: rules.fields(for: edited))
        var writes: [MappedRecord] = []
        for (row, stored) in zip(edited, records) {
            if let time = stored?.modifiedTime?.milliseconds {
                outcome.changedAt = max(outcome.changedAt ?? time, time)
            }
            switch rules.verdict(on: row, stored) {
            case .rejected(let reject):
                // Without versions, a forbidden change stops the import, as it does if a node finds it.
                if !isPlan, !rules.hasVersions, reject.rule == .refused, let name = reject.column {
                    let detail = "line \(reject.line) changes the field \(name), which you may only read"
                    throw .node(WireError(.denied, detail: detail))
                }
                outcome.rejects.append(reject)
            case .changes(let changes) where isPlan: outcome.changes += changes
            case .changes(let changes): writes += carryOut(changes, &outcome)
            case .unchanged: count(unchanged: 1, in: &outcome)
            }
        }
        return writes
    }

    /// Returns the write of a row's changes, if it has one. Nobody is asked, so a conflict is a reject.
    private func carryOut(_ changes: [RecordChange], _ outcome: inout BatchOutcome) -> [MappedRecord] {
        changes.compactMap { change in
            let message: String
            switch change.kind {
            case .new, .changed, .removed:
                if change.kind == .new, rules.hasVersions { outcome.changes.append(change) }
                return change.record
            case .gone: message = "the record was deleted after the download"
            case .conflict where rules.hasForeignVersions: message = "the record has other values"
            case .conflict where changes.count == 1: message = "the record was written after the download"
            case .conflict:
                outcome.splitLines.insert(change.line)
                outcome.rejects += change.operation.fields.map { field in
                    Reject(
                        line: change.line, column: reader.dataset.schema.field(field.id)?.name, rule: .conflict,
                        message: "a value was changed after the download, and is not written")
                }
                return nil
            }
            outcome.rejects.append(Reject(line: change.line, rule: .conflict, message: message))
            return nil
        }
    }

    private func count(unchanged rows: Int, in outcome: inout BatchOutcome) {
        outcome.unchanged += rows
        if !isPlan { outcome.written += rows }
    }
}
