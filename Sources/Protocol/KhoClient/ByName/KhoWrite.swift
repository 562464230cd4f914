/// One operation of a batch, by the dataset's code and the fields' names.
public struct KhoWrite: Sendable {
    let kind: WriteOperation.Kind
    let code: String
    let key: String
    let fields: KhoFields
    let condition: WriteCondition
    var isErasure: Bool = false

    /// Replaces the whole record, or makes it; a field that is not given is null.
    public static func put(
        _ key: String, in dataset: String, _ fields: KhoFields, if condition: WriteCondition = .none
    ) -> KhoWrite {
        KhoWrite(kind: .put, code: dataset, key: key, fields: fields, condition: condition)
    }

    /// Sets the given fields of an existing record.
    public static func update(
        _ key: String, in dataset: String, _ fields: KhoFields, if condition: WriteCondition = .none
    ) -> KhoWrite {
        KhoWrite(kind: .update, code: dataset, key: key, fields: fields, condition: condition)
    }

    /// Removes the record; a missing one is no error.
    public static func delete(_ key: String, in dataset: String, if condition: WriteCondition = .none) -> KhoWrite {
        KhoWrite(kind: .delete, code: dataset, key: key, fields: [:], condition: condition)
    }

    /// Removes the record for good. See `KhoClient.erase`.
    public static func erase(_ key: String, in dataset: String, if condition: WriteCondition = .none) -> KhoWrite {
        KhoWrite(kind: .delete, code: dataset, key: key, fields: [:], condition: condition, isErasure: true)
    }

    /// The operation with the numbers of this description.
    fileprivate func operation(by known: DatasetDescription) throws(KhoError) -> WriteOperation {
        if isErasure { return .erasure(of: key.composedBytes, in: known.id, if: condition) }
        var numbered: [WriteOperation.Field] = []
        // Sorted, so that of several faults the same one is reported each time.
        for (name, given) in fields.sorted(by: { $0.key < $1.key }) {
            let field = try known.definition(of: name)
            let value = given?.khoValue ?? .null
            guard value != .withheld, value != .masked else {
                throw .invalid(
                    "\(name): a withheld or masked value cannot be written; leave the field out of an update")
            }
            numbered.append(.init(field.id, value.fitted(to: field)))
        }
        return WriteOperation(
            kind: kind, dataset: known.id, key: key.composedBytes, condition: condition, fields: numbered)
    }
}

// Each returns the log index of the change, which is the record's `modifiedAt` from then on.
extension KhoDataset {
    /// Replaces the whole record, or makes it; a field that is not given is null.
    @discardableResult
    public func put(
        _ key: String, _ fields: KhoFields, if condition: WriteCondition = .none
    ) async throws(KhoError) -> LogIndex {
        try await client.batch([.put(key, in: code, fields, if: condition)], context: context, deadline: deadline)
    }

    /// Sets the given fields of an existing record.
    @discardableResult
    public func update(
        _ key: String, _ fields: KhoFields, if condition: WriteCondition = .none
    ) async throws(KhoError) -> LogIndex {
        try await client.batch([.update(key, in: code, fields, if: condition)], context: context, deadline: deadline)
    }

    /// Removes the record; a missing one is no error.
    @discardableResult
    public func delete(_ key: String, if condition: WriteCondition = .none) async throws(KhoError) -> LogIndex {
        try await client.batch([.delete(key, in: code, if: condition)], context: context, deadline: deadline)
    }

    /// Removes the record for good. See `KhoClient.erase`.
    @discardableResult
    public func erase(_ key: String, if condition: WriteCondition = .none) async throws(KhoError) -> LogIndex {
        try await client.batch([.erase(key, in: code, if: condition)], context: context, deadline: deadline)
    }
}

extension KhoClient {
    /// Up to 4,096 writes to any datasets that take effect together or not at all; no record twice. Returns the log
    /// index of the change.
    ///
    /// Each value goes to the field that has its name when the write is applied: the cluster refuses a write by a
    /// description that is out of date, and the client describes again and repeats it until the deadline. A node's
    /// error about a field has `dataset.field` in its `path`.
    @discardableResult
    @_disfavoredOverload  // Calls of the `batch` by numbers that name no type keep their meaning.
    public func batch(
        _ writes: [KhoWrite], context: RequestContext = RequestContext(), deadline: Duration? = nil
    ) async throws(KhoError) -> LogIndex {
        var attempt = Attempt(deadline: self.deadline(deadline), .always)
        let end = attempt.deadline
        // Each dataset once, and for each write the index of its own.
        var (codes, indexes): ([String], [Int]) = ([], [])
        for write in writes {
            let index = codes.firstIndex { $0.utf8.elementsEqual(write.code.utf8) }
            indexes.append(index ?? codes.count)
            if index == nil { codes.append(write.code) }
        }
        var known: [DatasetDescription] = []
        for code in codes { known.append(try await keptDescription(code, .linearizable, by: end, context: context)) }
        while true {
            let refusal: KhoError
            do throws(KhoError) {
                var operations: [WriteOperation] = []
                for (write, index) in zip(writes, indexes) { operations.append(try write.operation(by: known[index])) }
                var options = WriteOptions(context: context, deadline: end.timeLeft)
                options.describedAt = known.map(\.describedAt).min() ?? LogIndex(0)
                return try await send(operations, options).value
            } catch { refusal = error.naming(indexes.map { known[$0] }) }
            guard refusal.isCatalogueChanged || refusal.mayComeFromOldNames else { throw refusal }
            if refusal.isCatalogueChanged { try await attempt.waitOrThrow(.timedOut) }
            let old = known
            known = []
            for (index, code) in codes.enumerated() {
                let names = zip(writes, indexes).filter { $1 == index }.flatMap { $0.0.fields.keys.sorted() }
                let missing = old[index].missing(among: names)
                known.append(
                    try await renewedDescription(code, .linearizable, by: end, missing: missing, context: context))
            }
            if !refusal.isCatalogueChanged, known.elementsEqual(old, by: { $0.isLike($1) }) { throw refusal }
        }
    }
}

extension KhoError {
    /// A refusal of a write with its field's name in `path`. `datasets`: that of each operation.
    fileprivate func naming(_ datasets: [DatasetDescription]) -> KhoError {
        guard case .node(var error) = self, let dataset = datasets.dropFirst(error.operation ?? 0).first else {
            return self
        }
        if let field = error.field.flatMap({ dataset.schema.field($0) }) {
            error.path = "\(dataset.code).\(field.name)"
        }
        if datasets.count == 1 { error.operation = nil }
        return .node(error)
    }
}
