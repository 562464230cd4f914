import Access
import AdminWire
import Catalogue
import Core
import QueryService
import Store

/// What administrators are told of indexes: definitions, numbers and shapes of queries, but no key and no value.
extension AdminService {
    /// The indexes in this node's state. Works without a quorum.
    func listIndexes(_ request: IndexListRequest, _ caller: AdminCaller) async throws(Failure) -> [IndexStatistics] {
        let stack = try stack()
        await barrierIfPossible(stack)
        let (catalogue, all) = try authorised(caller, stack) { view throws(StoreError) in
            (view.catalogue, try view.indexStatistics())
        }
        var listed = all
        if let code = request.dataset {
            let dataset = try Self.dataset(code, in: catalogue)
            listed = all.filter { $0.dataset.utf8.elementsEqual(dataset.code.utf8) }
        }
        for row in listed.indices where listed[row].state == .building {
            guard let records = stack.store.progress(ofIndex: UInt32(listed[row].number)) else { continue }
            listed[row].entries = Int64(records)
        }
        guard let uses = await stack.query?.indexUses() else { return listed }
        for row in listed.indices { listed[row].uses = Int64(clamping: uses[UInt32(listed[row].number)] ?? 0) }
        return listed
    }

    /// Which indexes a principal's query may use, and why not the others.
    func explainQuery(_ request: IndexQuestion, _ caller: AdminCaller) async throws(Failure) -> IndexExplanation {
        let stack = try stack()
        try await barrier(stack)
        let catalogue = try authorised(caller, stack) { view throws(StoreError) in view.catalogue }
        let path = request.principal
        guard let principal = path == Principal.anonymous.code ? .anonymous : catalogue.principal(path: path) else {
            throw Failure(.notFound, path: "as", "there is no principal \(path)")
        }
        let dataset = try Self.dataset(request.dataset, in: catalogue)
        let document = try authorised(caller, stack) { view throws(StoreError) in
            try view.explainQuestion(
                principal: principal.id, dataset: dataset.id, filter: request.filter ?? "", order: request.order ?? "",
                group: request.group ?? "")
        }
        return try Self.answer(from: document)
    }

    /// The queries that this node has answered without an index, but for those that have got theirs since.
    func costlyQueries(_: NoBody, _ caller: AdminCaller) async throws(Failure) -> [CostlyQuestion] {
        let stack = try stack()
        await barrierIfPossible(stack)
        let catalogue = try authorised(caller, stack) { view throws(StoreError) in view.catalogue }
        return (await stack.query?.costlyShapes() ?? []).compactMap { shape in
            guard let dataset = catalogue.dataset(code: shape.dataset),
                !dataset.indexes.contains(where: { dataset.columnNames(of: $0) == shape.columns })
            else { return nil }
            var row = CostlyQuestion()
            (row.dataset, row.question, row.needs) = (shape.dataset, shape.text, shape.columns)
            row.requests = Int64(clamping: shape.requests)
            row.microseconds = Int64(shape.nanoseconds / 1_000)
            return row
        }
    }

    private static func dataset(_ code: String, in catalogue: Catalogue) throws(Failure) -> Dataset {
        if let dataset = catalogue.dataset(code: code) { return dataset }
        let hint = NearestName.hint(code, among: catalogue.datasets.map(\.code))
        throw Failure(.notFound, path: "dataset", "there is no dataset \(code)\(hint)")
    }
}

extension ReadView {
    /// Every index of the catalogue, dataset by dataset, without its uses.
    package func indexStatistics() throws(StoreError) -> [IndexStatistics] {
        var all: [IndexStatistics] = []
        for dataset in catalogue.datasets where !dataset.indexes.isEmpty {
            let records = try figures(of: dataset.id).records
            for index in dataset.indexes {
                let status = try status(of: index)
                var row = IndexStatistics()
                (row.dataset, row.number, row.fields) = (dataset.code, Int64(index.id), dataset.columnNames(of: index))
                row.unique = Array(row.fields.prefix(index.uniqueColumns))
                row.state = status.isUsable ? .ready : status.isBuilt ? .unused : .building
                (row.records, row.entries) = (Int64(records), Int64(status.entries))
                (row.duplicates, row.longKeys) = (Int64(status.duplicates), Int64(status.longKeys))
                if index.isReplaced { row.replacedBy = index.successors.map { Int64($0) } }
                all.append(row)
            }
        }
        return all
    }
}
