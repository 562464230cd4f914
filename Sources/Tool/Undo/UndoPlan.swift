import Catalogue
import Core
import KhoClient
import Records
import Replay
import Store

/// The writes that undo a period, and the records that must stay as they are. Owned by one task.
package struct UndoPlan {
    /// The write for one record.
    struct Step: Sendable {
        let key: [UInt8]
        let kind: WriteOperation.Kind
        let condition: WriteCondition
        /// The place in the spool of the record to restore.
        let before: Range<Int>?
        /// The fields to write.
        let fields: [FieldID]
    }

    let dataset: DatasetDescription
    let spool: RecordSpool
    let runs: WriteRuns
    /// The last entry that was replayed.
    let end: ArchivePoint
    /// Whether the replay has reached the cluster's state.
    let isCurrent: Bool
    /// The plan holds while the dataset has no erasure after this index.
    let erasuresKnownThrough: LogIndex
    /// Whether the period began below level 4, where a deletion at a person's request looks like any other.
    let hasUnmarkedDeletions: Bool
    /// Whether the period may have left out rows that an earlier run of the same file had written.
    let mayRepeatEarlierRun: Bool
    /// The later imports that may have confirmed a record which the plan changes or deletes.
    private(set) var confirmations: [WriteRuns.Run] = []
    /// Records whose earlier values are not restored, because they were erased.
    private(set) var erased: Int = 0
    /// In key order.
    private(set) var steps: [Step] = []
    package private(set) var rejects: [UndoReject] = []
    /// Records that are as before the period, or that the period did not change.
    private(set) var unchanged: Int = 0
    /// By list and code, how often a record to restore has a code that is not in its list.
    private(set) var missingCodes: [String: [String: Int]] = [:]
    /// By the name of a deleted field, how many values cannot be restored.
    private(set) var droppedValues: [String: Int] = [:]

    /// The number of records to write or delete.
    package var changes: Int { steps.count }

    /// Decides in the state that the history has reached.
    init(_ history: RecordHistory, of live: LiveDataset, isCurrent: Bool) throws {
        (dataset, spool, runs) = (live.description, history.spool, history.runs)
        (end, self.isCurrent) = (history.writes.replay.position, isCurrent)
        erasuresKnownThrough = history.writes.replay.position.index
        hasUnmarkedDeletions = !history.level.knowsErasures
        mayRepeatEarlierRun = !history.level.notesOmittedRows || history.runs.all.contains(where: \.omitsRows)
        let present: ReplayedRecords = .init(of: dataset.id, in: history.writes)
        let deleted: [FieldID: String] = .init(
            history.writes.versions.flatMap(\.schema.fields).filter { !live.fields.contains($0.id) }
                .map { ($0.id, $0.name) }, uniquingKeysWith: { $1 })
        var codes: CodeCheck = .init(history, of: dataset.id)
        let traces = history.traces.lazy.filter { $0.value.isWritten || $0.value.isErased }
            .sorted { $0.key.lexicographicallyPrecedes($1.key) }
        for (key, trace) in traces {
            let before: Record? = try spool.record(at: trace.before, key: key),
                now: Record? = try present.record(of: key)
            for (field, name) in deleted where before?[field] ?? .null != .null { droppedValues[name, default: 0] += 1 }
            if !trace.isWritten || !trace.isChanged || Record.areEqual(before, now, in: live.fields) {
                if trace.isErased { erased += 1 } else { unchanged += 1 }
            } else if let index = trace.keptWrite {
                rejects.append(UndoReject(key: key, cause: .written(index)))
            } else {
                let step: Step = .init(
                    key: key, kind: before == nil ? .delete : now == nil ? .put : .update,
                    condition: now?.modifiedAt.map(WriteCondition.modifiedAt) ?? .absent, before: trace.before,
                    fields: before?.differences(from: now, among: live.fields) ?? [])
                try add(step, values: step.values(of: before), &codes)
            }
        }
        // No import has found an absent record unchanged.
        if steps.contains(where: { $0.kind != .put }) { confirmations = history.confirmations.all }
    }

    /// Adds the step, unless today's schema or code lists refuse it.
    private mutating func add(_ step: Step, values: [(FieldID, Value)], _ codes: inout CodeCheck) throws(ReplayError) {
        var violation: SchemaViolation?
        for (field, list, code) in try codes.missing(among: values) {
            missingCodes[list, default: [:]][code, default: 0] += 1
            // The cluster may have the code again, and then takes the record.
            if isCurrent { violation = SchemaViolation(field: field, rule: .notInCodeList) }
        }
        do throws(SchemaViolation) { try dataset.schema.check(values, complete: step.kind == .put) } catch {
            violation = error
        }
        guard let violation else { return steps.append(step) }
        let field: String? = violation.field.flatMap { dataset.schema.field($0)?.name }
        rejects.append(
            UndoReject(key: step.key, cause: .refused(field: field, .schema(violation.rule), violation.rule.text)))
    }
}

extension UndoPlan.Step {
    /// The write. A record that is absent stays so by an erasure, so its condition alone would not notice one.
    func operation(in dataset: DatasetID, _ values: [(FieldID, Value)], noErasureAfter index: LogIndex)
        -> WriteOperation
    {
        var operation: WriteOperation = .init(
            kind: kind, dataset: dataset, key: key, condition: condition, fields: values.map { .init($0.0, $0.1) })
        if condition == .absent { operation.noErasureAfter = index }
        return operation
    }

    /// The values to write, from the record before the period.
    func values(of before: Record?) -> [(FieldID, Value)] { fields.map { ($0, before?[$0] ?? .null) } }
}
