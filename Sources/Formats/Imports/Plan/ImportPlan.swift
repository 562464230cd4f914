import Core
import KhoClient

/// What an import would change: counts of all of it, and the first examples. Its size does not grow with the file.
package struct ImportPlan: Equatable, Sendable {
    /// The rows that are equal to their records.
    package var unchanged: Int = 0
    /// The latest change among the records of the file, in milliseconds since 1970; nil if the writer may not know.
    package var changedAt: Int64?
    /// The first `keysMax` keys that the dataset does not have.
    package private(set) var newKeys: [String] = []
    /// The conflicts that one choice can settle (`RecordChange.isEditedConflict`).
    package private(set) var editedConflicts: Int = 0
    /// By `RecordChange.Kind`.
    private var counts: [Int] = RecordChange.Kind.allCases.map { _ in 0 }
    /// By field, the number of records of the kind `changed` in which it changes.
    private var columns: [Int] = Array(repeating: 0, count: Int(Limits.fieldID) + 1)
    private var kept: [RecordChange] = []

    /// The examples of one kind, of a kind that needs a choice, and the new keys that are kept.
    package static let examplesMax: Int = 20, choicesMax: Int = 200, keysMax: Int = 1_000

    /// The plan of an empty file.
    package init() {}

    /// The number of records of these kinds.
    package func count(_ kinds: RecordChange.Kind...) -> Int { kinds.reduce(0) { $0 + counts[Int($1.rawValue)] } }

    /// The first records of these kinds, in the order of the file. Each column that changes has one.
    package func examples(_ kinds: RecordChange.Kind...) -> [RecordChange] { kept.filter { kinds.contains($0.kind) } }

    /// The fields that change in existing records, each with the number of those.
    package func columns(of schema: Schema) -> [(field: FieldDefinition, records: Int)] {
        schema.fields.map { ($0, columns[Int($0.id.rawValue)]) }.filter { $0.1 > 0 }
    }

    /// Takes the next change of the file.
    package mutating func add(_ change: RecordChange) {
        let kind = Int(change.kind.rawValue)
        var isExample = counts[kind] < (change.kind.needsChoice ? Self.choicesMax : Self.examplesMax)
        counts[kind] += 1
        if change.isEditedConflict { editedConflicts += 1 }
        if change.kind == .new, newKeys.count < Self.keysMax { newKeys.append(change.key) }
        for field in change.operation.fields where change.kind == .changed {
            if columns[Int(field.id.rawValue)] == 0 { isExample = true }
            columns[Int(field.id.rawValue)] += 1
        }
        if isExample { kept.append(change) }
    }
}
