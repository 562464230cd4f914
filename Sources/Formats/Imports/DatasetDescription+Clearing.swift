import Inference
import KhoClient

// A writer that cannot ask which records exist can only put whole ones, and does not see what that clears.
extension DatasetDescription {
    /// Whether each row must name every field, since the writer has not asked for the others to be cleared.
    func needsEveryField(isWhole: Bool) -> Bool { !isWhole && !knowsItsRecords && writesWhole }

    /// The reject of a row that lacks a field, for a writer that `needsEveryField`.
    func rejectOfIncomplete(_ record: MappedRecord) -> Reject? {
        let missing = schema.fields.first { [named = record.fields] in !named.contains($0.id) }
        let message = "without the right to get or scan, a row must name every field: give this one a value, or null"
        return missing.map { Reject(line: record.line, column: $0.name, rule: .refused, message: message) }
    }
}
