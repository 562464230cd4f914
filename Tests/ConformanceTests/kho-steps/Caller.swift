import Core
import Files
import KhoClient
import Synchronization

/// Does steps for one caller.
struct Caller: Sendable {
    let client: KhoClient
    /// What the step in progress says with `maxAge` and `deadline`.
    var limits = ReadOptions()
    let kept = KeptDescriptions()

    /// The step's answer, or the error that it ends with.
    func attempt(_ step: Document) async -> Document {
        var caller = self
        if let age = step["maxAge"]?.int { caller.limits.consistency = .stale(maxAgeMilliseconds: UInt32(age * 1_000)) }
        if let seconds = step["deadline"]?.int { caller.limits.deadline = .seconds(seconds) }
        do throws(StepFailure) { return try await caller.answer(step) } catch {
            return .object(error.members)
        }
    }

    private func answer(_ step: Document) async throws(StepFailure) -> Document {
        switch step["do"]?.string {
        case "describe": return try await describe(step)
        case "get":
            let (dataset, options) = try await reading(step)
            let found = try await client.caught { client throws(KhoError) in
                try await client.get(step.bytes("key"), from: dataset.id, options).value
            }
            let index = Int64(found?.modifiedAt?.rawValue ?? 0)
            return ["record": dataset.document(found, step), "index": .int(index)]
        case "multiGet":
            let (dataset, options) = try await reading(step)
            let keys = (step["keys"]?.array ?? []).map { Array(($0.string ?? "").utf8) }
            let found = try await client.caught { client throws(KhoError) in
                try await client.multiGet(keys, from: dataset.id, options).value
            }
            return ["records": .array(found.map { dataset.document($0, step) })]
        case "scan": return try await scan(step)
        case "count":
            let (dataset, options) = try await reading(step)
            let found = try await client.caught { client throws(KhoError) in
                try await client.count(dataset.id, step.selection, options).value
            }
            return ["count": .int(Int64(found))]
        case "put", "update", "delete": return try await write(step)
        case "batch": return try await batch(step)
        case "together": return await together(step["steps"]?.array ?? [])
        default: throw StepFailure(1010)
        }
    }

    private func together(_ steps: [Document]) async -> Document {
        await withTaskGroup(of: (Int, Document).self) { group in
            for (place, step) in steps.enumerated() { group.addTask { (place, await attempt(step)) } }
            var answers = [Document](repeating: .null, count: steps.count)
            for await (place, answer) in group { answers[place] = answer }
            return ["answers": .array(answers)]
        }
    }

    // MARK: Reading

    private func describe(_ step: Document) async throws(StepFailure) -> Document {
        guard let code = step["dataset"]?.string else {
            let all = try await client.caught { client throws(KhoError) in try await client.describe() }
            return ["datasets": .array(all.map { .string($0.code) })]
        }
        let found = try await client.caught { client throws(KhoError) in try await client.describe(code: code) }
        return ["dataset": found?.document ?? .null]
    }

    private func dataset(_ code: String?) async throws(StepFailure) -> DatasetDescription {
        let found = try await client.caught { client throws(KhoError) in
            try await client.describe(code: code ?? "", consistency: limits.consistency, deadline: limits.deadline)
        }
        guard let found else { throw StepFailure(2003) }
        return found
    }

    private func reading(_ step: Document) async throws(StepFailure) -> (DatasetDescription, ReadOptions) {
        let dataset = try await dataset(step["dataset"]?.string)
        guard let names = step["fields"]?.array else { return (dataset, limits) }
        var fields: [FieldID] = []
        for name in names { fields.append(try dataset.field(name.string ?? "").id) }
        var options = limits
        options.fields = fields
        return (dataset, options)
    }

    private func scan(_ step: Document) async throws(StepFailure) -> Document {
        let (dataset, options) = try await reading(step)
        let limit = step["limit"]?.int.map { UInt32(clamping: $0) }
        let rows = try await client.caught { client throws(KhoError) in
            var rows: [Document] = []
            for try await record in client.scan(dataset.id, step.selection, limit: limit, options) {
                let key = Document.string(String(decoding: record.key, as: UTF8.self))
                rows.append(["key": key, "record": dataset.document(record, step)])
            }
            return rows
        }
        return ["rows": .array(rows), "count": .int(Int64(rows.count))]
    }

    // MARK: Writing

    private func operation(_ step: Document, _ dataset: DatasetDescription) throws(StepFailure) -> WriteOperation {
        let condition: WriteCondition =
            switch step["if"] {
            case .string("absent"): .absent
            case .string("present"): .present
            case let .int(index): .modifiedAt(LogIndex(UInt64(clamping: index)))
            default: .none
            }
        let kinds: [String: WriteOperation.Kind] = ["put": .put, "update": .update, "delete": .delete]
        guard let kind = kinds[step["do"]?.string ?? ""] else { throw StepFailure(1010) }
        var fields: [WriteOperation.Field] = []
        for member in step["record"]?.members ?? [] {
            let field = try dataset.field(member.name)
            fields.append(.init(field.id, try field.value(member.value)))
        }
        return WriteOperation(
            kind: kind, dataset: dataset.id, key: step.bytes("key"), condition: condition, fields: fields)
    }

    /// Writes by the description that the last write left, as a program does that keeps one.
    private func write(_ step: Document) async throws(StepFailure) -> Document {
        var dataset = try await keptDataset(step)
        defer { kept.keep(dataset) }
        do {
            let reply = try await client.write(to: &dataset, WriteOptions(deadline: limits.deadline)) {
                [try operation(step, $0)]
            }
            return ["index": .int(Int64(reply.value.rawValue))]
        } catch let error as KhoError {
            throw try await failure(error, step)
        } catch {
            throw error as? StepFailure ?? StepFailure(3005)
        }
    }

    /// The same over several datasets, for which a program has to describe again by itself.
    private func batch(_ step: Document) async throws(StepFailure) -> Document {
        let attempts = client.writeAttempts(limits.deadline)
        let steps = step["operations"]?.array ?? []
        while true {
            var (operations, indexes): ([WriteOperation], [LogIndex]) = ([], [])
            for each in steps {
                var dataset = try await keptDataset(each)
                // A name may be newer than the description.
                if (try? operation(each, dataset)) == nil { dataset = try await self.dataset(dataset.code) }
                kept.keep(dataset)
                operations.append(try operation(each, dataset))
                indexes.append(dataset.describedAt)
            }
            var options = WriteOptions(deadline: attempts.timeLeft)
            options.describedAt = indexes.min() ?? LogIndex(0)
            do throws(KhoError) {
                return ["index": .int(Int64(try await client.batch(operations, options).value.rawValue))]
            } catch {
                guard error.isCatalogueChanged, !attempts.isOver else { throw try await failure(error, step) }
                kept.forget()
            }
        }
    }

    private func keptDataset(_ step: Document) async throws(StepFailure) -> DatasetDescription {
        let code = step["dataset"]?.string ?? ""
        if let dataset = kept[code] { return dataset }
        return try await dataset(code)
    }

    /// With the name of the field that the error is about.
    private func failure(_ error: KhoError, _ step: Document) async throws(StepFailure) -> StepFailure {
        var failure = StepFailure(error)
        if case let .node(said) = error, let field = said.field {
            let place = said.operation ?? 0
            let code = (step["operations"]?.array?[place] ?? step)["dataset"]?.string
            let name = try await dataset(code).schema.field(field)?.name ?? "\(field)"
            failure.members.append(.init("field", .string(name)))
        }
        return failure
    }
}

/// The descriptions that a caller's writes have used, by the datasets' codes. Reads do not renew them.
final class KeptDescriptions: Sendable {
    private let datasets = Mutex<[String: DatasetDescription]>([:])

    subscript(code: String) -> DatasetDescription? { datasets.withLock { $0[code] } }
    func keep(_ dataset: DatasetDescription) { datasets.withLock { $0[dataset.code] = dataset } }
    func forget() { datasets.withLock { $0 = [:] } }
}

extension KhoClient {
    /// A call whose error becomes the step's answer.
    func caught<T: Sendable>(_ call: (KhoClient) async throws(KhoError) -> T) async throws(StepFailure) -> T {
        do throws(KhoError) { return try await call(self) } catch { throw StepFailure(error) }
    }
}
