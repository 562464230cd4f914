import Core
import Inference
import KhoClient
import Tabular

/// The records of a file, cut down to the values that fill empty fields of existing records. So a field that was
/// deleted gets its values back, and later writes and deletions stay. A line that names another person than its record
/// does is rejected. Owned by one task.
package final class FieldFilling: RecordSource {
    /// A record in which a field to fill was null when it was scanned.
    struct Target: Sendable {
        let modifiedAt: LogIndex
        let emptyFields: [FieldID]
        /// Its value of the field that names its person.
        var person: Value = .null
    }

    /// Records of the file that were passed over so far, since they are absent or there is nothing to fill.
    package private(set) var skipped: Int = 0
    /// Those of them that have an empty field, for which the file has no value either.
    package private(set) var leftEmpty: Int = 0
    private let rows: any RecordSource
    private let dataset: DatasetID
    private let person: FieldID?
    private let targets: [[UInt8]: Target]

    package var file: FileRecords? { rows.file }

    init(_ rows: any RecordSource, dataset: DatasetID, person: FieldID? = nil, targets: [[UInt8]: Target]) {
        self.person = person
        self.rows = rows
        self.dataset = dataset
        self.targets = targets
    }

    /// Scans the fields, and keeps the key of each record that lacks a value in memory.
    package static func scan(
        _ fields: [FieldID], of dataset: DatasetDescription, by client: KhoClient, timeout: Duration,
        for rows: any RecordSource
    ) async throws(KhoError) -> FieldFilling {
        var person: FieldID?
        if let name = dataset.summary?.person { person = dataset.schema.field(named: name)?.id }
        var read = fields
        if let person, !fields.contains(person) { read.append(person) }
        var targets: [[UInt8]: Target] = [:]
        for try await record in client.scan(dataset.id, Selection(), ReadOptions(fields: read, deadline: timeout)) {
            guard let modifiedAt = record.modifiedAt else { throw KhoError.invalid(needsAll) }
            let empty = fields.filter { (record[$0] ?? Value.null) == Value.null }
            guard !empty.isEmpty else { continue }
            var target = Target(modifiedAt: modifiedAt, emptyFields: empty)
            if let person { target.person = record[person] ?? Value.null }
            targets[record.key] = target
        }
        return FieldFilling(rows, dataset: dataset.id, person: person, targets: targets)
    }

    private static let needsAll: String = "only a caller that sees every field of every record can fill a field"
    private static let otherPerson: String =
        "the record has another person's number now; if that was a correction, correct this line too"
    private static let noPerson: String = "the record has no person's number to compare; fill that field too"

    /// For `ImportOptions.plannedWrite`: an update whose condition protects what was written after the scan.
    package var plannedWrite: @Sendable (MappedRecord) -> WriteOperation {
        let dataset = self.dataset
        let targets = self.targets
        return { record in
            WriteOperation(
                kind: .update, dataset: dataset, key: record.key,
                condition: .modifiedAt(targets[record.key]?.modifiedAt ?? LogIndex(0)),
                fields: record.values.map { WriteOperation.Field($0.0, $0.1) })
        }
    }

    /// The next line that is rejected or has a value to fill in.
    package func next() throws(FileRefusal) -> (line: Int, outcome: RecordMapping.Outcome)? {
        while let row = try rows.next() {
            guard case .record(var record) = row.outcome else { return row }
            let target = targets[record.key]
            let empty = target?.emptyFields ?? []
            // A number that is to be filled in itself has nothing to be compared with.
            record.decode()
            let stated = record.values.first { $0.0 == person && !empty.contains($0.0) }
            record.values.removeAll { !empty.contains($0.0) || $0.1 == Value.null }
            if let target, !record.values.isEmpty {
                guard let stated, stated.1 != target.person else { return (row.line, .record(record)) }
                let message = target.person == Value.null ? Self.noPerson : Self.otherPerson
                return (row.line, .rejected([Reject(line: row.line, rule: .refused, message: message)]))
            }
            skipped += 1
            if !empty.isEmpty { leftEmpty += 1 }
        }
        return nil
    }
}
