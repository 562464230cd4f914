import Core
import Inference
import KhoClient

/// The writes that bring records of a file into a dataset. A field that the file does not name keeps its value: a
/// record that is there is updated, and one that is not is added only as long as nobody else does.
struct RecordOperations: Sendable {
    let client: KhoClient
    let dataset: DatasetDescription
    /// A field that the file does not name becomes null, unless the caller may only write it.
    private let isWhole: Bool
    /// The fields that keep their values unless a record names them.
    private let keptFields: FieldMask
    private let onlyUpdates: Bool
    private let options: ReadOptions
    private let plannedWrite: (@Sendable (MappedRecord) -> WriteOperation)?

    init(client: KhoClient, dataset: DatasetDescription, _ options: ImportOptions) {
        self.client = client
        self.dataset = dataset
        isWhole = options.isWhole
        keptFields = FieldMask(dataset.fieldsKept(isWhole: options.isWhole))
        plannedWrite = options.plannedWrite
        onlyUpdates = dataset.actions.contains(.write) && !dataset.writesWhole && dataset.knowsItsRecords
        self.options = ReadOptions(fields: [], context: options.context, deadline: options.timeout)
    }

    func operations(_ records: ArraySlice<MappedRecord>) async throws(KhoError) -> [WriteOperation] {
        if let plannedWrite { return records.map(plannedWrite) }
        // A writer may name every field that it knows of, and still not all.
        func isPartial(_ record: MappedRecord) -> Bool {
            record.planned == nil && (onlyUpdates || !kept(record).isEmpty)
        }
        let partial = records.filter(isPartial).map(\.key)
        let existing = partial.isEmpty ? [] : try await existing(among: partial)
        return records.map { record in
            var operation = WriteOperation(kind: .put, dataset: dataset.id, key: record.key)
            if let encoded = record.encoded {
                encoded.fill(&operation)
            } else {
                operation.fields = record.values.map { WriteOperation.Field($0.0, $0.1) }
            }
            if let planned = record.planned {
                (operation.kind, operation.condition, operation.shownDigest) = planned
            } else if !partial.isEmpty, isPartial(record) {
                if existing.contains(record.key) { operation.kind = .update } else { operation.condition = .absent }
                guard operation.kind == .update, isWhole else { return operation }
                let cleared = dataset.schema.mask.subtracting(keptFields).subtracting(record.fields)
                operation.fields += cleared.fields.map { WriteOperation.Field($0, .null) }
            }
            return operation
        }
    }

    /// Fields that the record does not name and that keep their values.
    private func kept(_ record: MappedRecord) -> FieldMask { keptFields.subtracting(record.fields) }

    /// The keys whose records exist and are visible to the caller.
    func existing(among keys: [[UInt8]]) async throws(KhoError) -> Set<[UInt8]> {
        Set(try await records(keys, fields: []).compactMap { $0?.key })
    }

    /// The record of each key, if it is visible to the caller.
    ///
    /// - Parameter fields: nil for all.
    func records(_ keys: [[UInt8]], fields: [FieldID]?) async throws(KhoError) -> [Record?] {
        if dataset.actions.isDisjoint(with: [.get, .scan]), let pause = dataset.pause(of: [.get, .scan]) {
            await client.report(MissingRight([.get, .scan]), in: dataset.code, context: options.context)
            throw .node(pause)
        }
        let options = ReadOptions(fields: fields, context: options.context, deadline: options.deadline)
        if dataset.actions.contains(.get), fields == [] || dataset.importTerms?.comparesByScan != true {
            return try await client.multiGet(keys, from: dataset.id, options).value
        }
        // A caller that must scan asks for ranges of one key.
        var found: [[UInt8]: Record] = [:]
        for part in stride(from: 0, to: keys.count, by: 64).map({ keys[$0..<min($0 + 64, keys.count)] }) {
            let answers = await withTaskGroup(of: Result<Record?, KhoError>.self) { group in
                for key in part {
                    group.addTask {
                        do throws(KhoError) {
                            let range = Selection(from: key, to: key + [0])
                            for try await record in client.scan(dataset.id, range, limit: 1, options) {
                                return .success(record)
                            }
                            return .success(nil)
                        } catch { return .failure(error) }
                    }
                }
                return await group.reduce(into: []) { $0.append($1) }
            }
            for answer in answers { if let record = try answer.get() { found[record.key] = record } }
        }
        return keys.map { found[$0] }
    }
}

extension DatasetDescription {
    /// Whether the caller can ask which records there are. One that cannot writes whole ones, which a pause must not
    /// bring about: that would clear the fields that a file leaves out.
    package var knowsItsRecords: Bool { !actions.isDisjoint(with: [.get, .scan]) || pause(of: [.get, .scan]) != nil }

    /// One record with all that the caller sees of it, by whichever action it has.
    package func record(_ key: [UInt8], by client: KhoClient, context: RequestContext) async throws(KhoError) -> Record?
    {
        var options = ImportOptions()
        options.context = context
        return try await RecordOperations(client: client, dataset: self, options).records([key], fields: nil)[0]
    }

    /// What compares a record with its key. It is empty without `importTerms`.
    package var keyRule: KeyRule { KeyRule(fields: importTerms?.keyParts ?? []) }

    /// What a node would answer to the record, where the description tells. A dataset that has an order has a usable
    /// index, and so no record with a long key yet.
    func foreseenReject(of record: MappedRecord) -> Reject? {
        if let (field, _) = record.values.first(where: { keyRule.isContradicted(by: $1, in: $0, key: record.key) }) {
            let column = schemaWithPausedFields.field(field)?.name
            return Reject(line: record.line, column: column, rule: .refused, message: KeyRule.refusal)
        }
        let (size, most) = (record.key.count, Limits.indexedKeyBytes)
        guard size > most, summary?.orders.isEmpty == false else { return nil }
        let message = """
            the key has \(size) bytes, but a new key in a dataset with indexes has at most \(most): choose a shorter key
            """
        return Reject(line: record.line, rule: .refused, message: message)
    }

    /// The fields that keep their values in an existing record if a file does not name them. Paused ones count: the
    /// pause may end before the write, and a put would then clear them.
    func fieldsKept(isWhole: Bool) -> [FieldID] {
        guard knowsItsRecords else { return [] }
        return isWhole ? writeOnly : schemaWithPausedFields.fields.map(\.id)
    }
}
