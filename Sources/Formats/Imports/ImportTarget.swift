import Core
import Inference
import KhoClient
import Synchronization

/// The dataset of an import while the catalogue changes. Shared by the batches in flight.
///
/// The file's columns became field numbers once, by the first description. A newer description is used as long as
/// these numbers mean what they meant.
final class ImportTarget: Sendable {
    private let first: DatasetDescription
    private let newest: Mutex<DatasetDescription>

    init(_ dataset: DatasetDescription) {
        first = dataset
        newest = Mutex(dataset)
    }

    /// Whether the writer may add records without the right to every field.
    var addsRecords: Bool { first.importTerms?.addsRecords == true }

    /// The newest description. Throws `CATALOGUE_CHANGED` if the records have a value for a field that has changed.
    func description(for records: ArraySlice<MappedRecord>) throws(KhoError) -> DatasetDescription {
        let dataset = newest.withLock { $0 }
        guard let field = changedField(of: records, in: dataset) else { return dataset }
        if let pause = dataset.pause(ofField: field.name) { throw .node(pause) }
        throw Self.stop("field \(field.name) was renamed, changed or removed during the import")
    }

    /// The same, and a node logs a refusal.
    func description(
        for records: ArraySlice<MappedRecord>, by client: KhoClient, _ context: RequestContext
    ) async throws(KhoError) -> DatasetDescription {
        do throws(KhoError) { return try description(for: records) } catch {
            let field = changedField(of: records, in: newest.withLock { $0 })
            await client.report(field.map { MissingRight(field: $0.name) }, in: first.code, context: context)
            throw error
        }
    }

    private func changedField(
        of records: ArraySlice<MappedRecord>, in dataset: DatasetDescription
    ) -> FieldDefinition? {
        guard dataset.describedAt != first.describedAt else { return nil }
        return first.schemaWithPausedFields.fields.first { field in
            !isUnchanged(field, in: dataset.schema) && records.contains { $0.fields.contains(field.id) }
        }
    }

    /// Describes the dataset again after a node has refused `outdated`, unless another batch has done so.
    func renew(_ outdated: DatasetDescription, by client: KhoClient, within timeout: Duration) async throws(KhoError) {
        guard newest.withLock({ $0.describedAt }) == outdated.describedAt else { return }
        guard let found = try await client.describe(code: first.code, deadline: timeout) else {
            throw .node(WireError(.denied))
        }
        try adopt(found)
    }

    /// Continues with this description, if it is the newest. Throws `CATALOGUE_CHANGED` if the import cannot.
    func adopt(_ found: DatasetDescription) throws(KhoError) {
        // Without the right to read, updates would become whole records and clear what the file does not name.
        // A whole import keeps the fields that are write-only, and would clear them once they can be read.
        let keepsFields = first.writeOnly.allSatisfy { found.schema.field($0) == nil || found.writeOnly.contains($0) }
        guard found.id == first.id, found.knowsItsRecords || !first.knowsItsRecords, keepsFields else {
            throw Self.stop("the dataset or your rights to it were changed during the import")
        }
        var found = found
        found.importTerms = first.importTerms
        newest.withLock { if $0.describedAt < found.describedAt { $0 = found } }
    }

    /// The field's name in the newest description.
    func name(of field: FieldID) -> String? { newest.withLock { $0.schema.field(field)?.name } }

    /// A column names its field by name or by title, and its values were made for the field's kind.
    private func isUnchanged(_ field: FieldDefinition, in schema: Schema) -> Bool {
        guard let now = schema.field(field.id), (now.name, now.kind, now.scale) == (field.name, field.kind, field.scale)
        else { return false }
        return now.title == field.title || field.title.isEmpty || !schema.fields.contains { $0.title == field.title }
    }

    private static func stop(_ detail: String) -> KhoError {
        var error = WireError.catalogueChanged
        error.detail = detail
        return .node(error)
    }
}
