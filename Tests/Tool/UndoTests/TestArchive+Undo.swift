import Catalogue
import Console
import Core
import Records
import Replay
import Store
import TestArchive
import Testing
import Wire

@testable import Undo

extension TestArchive {
    /// Writes a piece of the entries that the archive lacks.
    func flush() throws {
        let end: LogIndex = (try? archived().end.index) ?? LogIndex(0)
        if end < last { try piece(end.next.rawValue...last.rawValue) }
    }

    /// The period of the entries that the body makes.
    func period(of body: () throws -> Void) rethrows -> WritePeriod {
        let first: LogIndex = last.next
        try body()
        return WritePeriod(since: .index(first), until: .index(last))
    }

    /// The dataset as a query node would describe it now.
    func live(_ code: String = "houses") throws -> LiveDataset {
        let catalogue: Catalogue = try catalogue, dataset: Dataset = try #require(catalogue.dataset(code: code))
        let figures: DatasetStatistics = try store.withReadView { view throws(StoreError) in
            try view.figures(of: dataset.id)
        }
        let digest: UInt128 = figures.keyedDigest(of: dataset.id, key: catalogue.tokenKey)
        var description: DatasetDescription = .init(
            id: dataset.id, code: code, name: code, owner: "a", keyName: "key", sharing: .open, actions: .write,
            schema: dataset.schema, summary: .init(ownerName: "a", figures: .init(records: 0, digest: digest)))
        description.describedAt = catalogue.policyIndex
        let erased: LogIndex = try store.withReadView { view throws(StoreError) in try view.lastErasure(in: dataset.id)
        }
        return LiveDataset(
            description, cluster: cluster, at: last, lastErasure: erased)
    }

    /// Plans from the pieces that there are. It waits for more only if there is `waiting`.
    func plan(
        _ period: WritePeriod, by writer: String? = nil, of dataset: LiveDataset? = nil, trusts: Bool = false,
        allWriters: Bool = false, waiting: (() -> Void)? = nil
    ) async throws -> UndoPlan {
        var request: UndoRequest = .init(
            period, by: writer, patience: waiting == nil ? .zero : .seconds(3_600), trustsArchive: trusts)
        request.takesAllWriters = allWriters
        return try await UndoPreparation(request, of: dataset ?? live(), from: .init(folder: folder, key: key))
            .plan(in: scratch, waiting: waiting ?? {})
    }

    /// The text of the error that planning gives.
    func refusal(_ period: WritePeriod, by writer: String? = nil, of dataset: LiveDataset? = nil) async throws -> String
    {
        do { _ = try await plan(period, by: writer, of: dataset) } catch let error as CommandError {
            return error.description
        }
        return ""
    }

    /// Declares a dataset of agency `a` whose fields are public texts, with these further members.
    func declare(_ code: String, _ fields: [Document], _ more: Document = [:]) throws {
        let fields: [Document] = fields.map {
            .object(($0.members ?? []) + [.init("kind", "string"), .init("sensitivity", "public")])
        }
        let base: Document = [
            "code": .string(code), "owner": "a", "class": "sharedOnRequest", "fields": .array(fields),
        ]
        let outcome: CommandOutcome? = try change(.dataset, .object((base.members ?? []) + (more.members ?? [])))
        if case .rejected(let rejection) = outcome { Issue.record("\(rejection)") }
    }

    /// A put of the first fields; without values, a deletion.
    func operation(_ code: String, _ key: String, _ values: [String]?) throws -> WriteOperation {
        let dataset: Dataset = try #require(try catalogue.dataset(code: code))
        return WriteOperation(
            kind: values == nil ? .delete : .put, dataset: dataset.id, key: Array(key.utf8),
            fields: zip(dataset.schema.fields, values ?? []).map { .init($0.id, .string($1)) })
    }

    func set(_ code: String, _ key: String, _ values: [String]?) throws {
        let outcome: CommandOutcome? = try write([operation(code, key, values)])
        #expect(outcome == .written(last))
    }
}

extension UndoPlan {
    /// Each step, as in `update k1 old`.
    func lines() throws -> [String] {
        try steps.map { step in
            let values: [String] = step.values(of: try spool.record(at: step.before, key: step.key))
                .map { $0.1.text ?? "null" }
            return (["\(step.kind)", String(decoding: step.key, as: UTF8.self)] + values).joined(separator: " ")
        }
    }
}
