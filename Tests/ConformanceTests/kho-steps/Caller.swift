import Core
import KhoClient

/// Does steps for one caller.
struct Caller: Sendable {
    let client: KhoClient

    /// The step's answer, or the error that it ends with.
    func attempt(_ step: Document) async -> Document {
        do throws(KhoError) { return try await answer(step) } catch { return error.document }
    }

    /// Cancels the step after so many seconds, and says whether it has ended soon after.
    func abandon(_ step: Document, after seconds: Int64) async -> Document {
        let limit = ContinuousClock.now + .seconds(10)
        let call = Task { await attempt(step) }
        try? await Task.sleep(for: .seconds(seconds))
        call.cancel()
        _ = await call.value
        return ["ended": .bool(.now < limit)]
    }

    private func answer(_ step: Document) async throws(KhoError) -> Document {
        var dataset = client.dataset(step.string("dataset"), deadline: step["deadline"]?.int.map { .seconds($0) })
        if let age = step["maxAge"]?.int { dataset.consistency = .stale(maxAgeMilliseconds: UInt32(age * 1_000)) }
        dataset.context.caseNumber = step.string("case")
        let (key, fields) = (step.string("key"), step["fields"]?.array?.compactMap(\.string))
        let (prefix, from, to) = (step.string("prefix"), step.string("from"), step["to"]?.string)
        switch step.string("do") {
        case "describe":
            if step["dataset"] != nil {
                let found = try await client.describe(code: dataset.code)
                return [
                    "dataset": found?.document ?? .null, "changes": .bool(found?.summary?.keepsChanges == true),
                    "orders": .array((found?.summary?.orders ?? []).map { .string($0) }),
                ]
            }
            return ["datasets": .array(try await client.describe().map { .string($0.code) })]
        case "get":
            let found = try await dataset.get(key, fields: fields)
            return [
                "record": found?.document ?? .null, "index": .int(Int64(found?.modifiedAt?.rawValue ?? 0)),
                "version": .int(Int64(found?.version?.rawValue ?? 0)),
                "disclosed": .bool((found?.disclosure ?? 0) != 0), "disclosures": [id(found)],
            ]
        case "match":
            let answer = try await dataset.matchAnswer(key, try step.record())
            return ["match": .bool(answer.isYes), "disclosed": .bool(answer.disclosure != 0)]
        case "multiGet":
            let found = try await dataset.getMany(step["keys"]?.array?.compactMap(\.string) ?? [], fields: fields)
            return ["records": .array(found.map { $0?.document ?? .null }), "disclosures": .array(found.map(id))]
        case "scan":
            let limit = step["limit"]?.int.map { Int($0) }
            let records = dataset.scan(
                prefix: prefix, from: from, to: to, where: step.string("where"), order: step.string("order"),
                limit: limit, fields: fields)
            var rows: [Document] = []
            var ids: [Document] = []
            var isDisclosed = false
            for try await record in records {
                rows.append(["key": .string(record.key), "record": record.document])
                ids.append(id(record))
                isDisclosed = isDisclosed || record.disclosure != 0
                if Int64(rows.count) == step["take"]?.int { break }
            }
            return [
                "rows": .array(rows), "count": .int(Int64(rows.count)), "disclosed": .bool(isDisclosed),
                "disclosures": .array(ids),
            ]
        case "count":
            let count = try await dataset.count(prefix: prefix, from: from, to: to, where: step.string("where"))
            return ["count": .int(Int64(count))]
        case "countBy":
            let groups = try await dataset.countBy(
                step.string("by"), prefix: prefix, from: from, to: to, where: step.string("where"))
            return ["groups": .array(groups.map { [$0.value.document, .int(Int64($0.records))] })]
        case "changes": return try await changes(of: dataset, step, fields)
        case "put": return written(try await dataset.put(key, try step.record(), if: step.condition))
        case "update": return written(try await dataset.update(key, try step.record(), if: step.condition))
        case "erase": return written(try await dataset.erase(key, if: step.condition))
        case "delete": return written(try await dataset.delete(key, if: step.condition))
        case "batch":
            let writes = try (step["operations"]?.array ?? []).map(write)
            return written(try await client.batch(writes, deadline: dataset.deadline))
        case "together": return await together(step["steps"]?.array ?? [])
        default: return ["error": .int(1010)]
        }
    }

    private func changes(
        of dataset: KhoDataset, _ step: Document, _ fields: [String]?
    ) async throws(KhoError) -> Document {
        let told = try await dataset.changes(
            since: step["since"]?.string.flatMap { Hex.decode($0) }, wait: .seconds(step["wait"]?.int ?? 0),
            prefix: step.string("prefix"), fields: fields, fromNow: step["fromNow"] == .bool(true),
            rows: step["limit"]?.int.map { Int($0) })
        let rows = told.rows.map { row -> Document in
            ["key": .string(row.key), "record": row.record?.document ?? .null]
        }
        let isDisclosed = told.rows.contains { ($0.record?.disclosure ?? 0) != 0 }
        return [
            "begins": .bool(told.begins), "rows": .array(rows), "whole": .bool(told.isWhole),
            "since": .string(Hex.encode(told.position)), "disclosed": .bool(isDisclosed),
        ]
    }

    private func write(_ step: Document) throws(KhoError) -> KhoWrite {
        let (key, code) = (step.string("key"), step.string("dataset"))
        switch step.string("do") {
        case "put": return .put(key, in: code, try step.record(), if: step.condition)
        case "update": return .update(key, in: code, try step.record(), if: step.condition)
        case "delete": return .delete(key, in: code, if: step.condition)
        case "erase": return .erase(key, in: code, if: step.condition)
        default: throw .invalid("a batch has only put, update, delete and erase")
        }
    }

    private func id(_ record: KhoRecord?) -> Document { .string(String(record?.disclosure ?? 0, radix: 16)) }

    private func written(_ index: LogIndex) -> Document { ["index": .int(Int64(index.rawValue))] }

    private func together(_ steps: [Document]) async -> Document {
        await withTaskGroup(of: (Int, Document).self) { group in
            for (place, step) in steps.enumerated() { group.addTask { (place, await attempt(step)) } }
            var answers = [Document](repeating: .null, count: steps.count)
            for await (place, answer) in group { answers[place] = answer }
            return ["answers": .array(answers)]
        }
    }
}
