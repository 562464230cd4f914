import Access
import Catalogue
import Core
import Records

extension ReadView {
    /// Which indexes a principal's query may use, and why the others are not used. Reads the catalogue and the indexes'
    /// status, no entry and no record. It is a COUNT if it has a group or the principal may not scan.
    ///
    /// Members: `dataset`; `action`; `refused`, the reason if the request would fail, else null; `indexes`, each with
    /// `fields`, `permitted`, `ranges` and `because`; `needs`, the columns of an index that would serve better, if any;
    /// `sorts`, whether each batch is sorted because no index serves the order.
    package func explainQuestion(
        principal: PrincipalID, dataset: DatasetID, filter: String, order: String, group: String
    ) throws(StoreError) -> Document {
        let (catalogue, time) = (catalogue, state.time)
        func plan(_ id: DatasetID) -> AccessPlan? {
            let who = principal == .anonymous ? Principal.anonymous : catalogue.principal(principal)
            guard let who, let what = catalogue.dataset(id) else { return nil }
            return AccessPlan.compile(for: who, dataset: what, in: catalogue, at: time)
        }
        let (found, what) = (plan(dataset), catalogue.dataset(dataset))
        let counts = order.isEmpty && (!group.isEmpty || found?.actions.intersection([.scan, .count]) == .count)
        func document(refused: String?, _ indexes: [Document] = [], needs: [String] = [], sorts: Bool = false)
            -> Document
        {
            [
                "dataset": .string(what?.code ?? ""), "action": counts ? "count" : "scan",
                "refused": refused.map { .string($0) } ?? .null, "indexes": .array(indexes),
                "needs": .array(needs.map { .string($0) }), "sorts": .bool(sorts),
            ]
        }
        guard order.isEmpty || group.isEmpty else { return document(refused: "a question has an order or a group") }
        guard let found, let what, found.actions.contains(counts ? .count : .scan) else {
            return document(refused: "the principal has no right to ask this")
        }
        let query: Query
        do throws(Query.Failure) {
            query = try Query(counts ? .count : .scan, filter: filter, order: order, group: group, through: found) {
                plan($0)?.actions.isEmpty == false
            }
        } catch { return document(refused: error.message) }
        if let order = query.order, !SortColumn(order, what.schema).kind.hasOrder {
            return document(refused: "bytes and lists have no order")
        }
        if query.groupsByValues, let personal = found.personal,
            personal.hasKeys && query.keys != nil || !query.fields.intersection(personal.fields).isEmpty
        {
            return document(refused: "a count that selects by personal data groups only by a bool or a code list")
        }
        // No index has the alphabet's order, so one can only help to select.
        let served: Query = query.order?.isAlphabetical == true ? query.unordered : query
        let planner = IndexPlanner(served, through: found, schema: what.schema)
        let selector: IndexPlanner = IndexPlanner(query.unordered, through: found, schema: what.schema)
        let sorts: Bool = try search(query, through: found).lacksIndex
        var (rows, isCovered) = ([Document](), false)
        for index in what.indexes {
            let (result, isUsable) = (planner.path(through: index), try status(of: index).isUsable)
            var path: IndexPath? = try? result.get()
            var reason: String = Self.reason(result, isUsable: isUsable)
            isCovered = isCovered || path?.covers(served) == true
            if sorts, isUsable, case let .success(selecting) = selector.path(through: index) {
                (path, reason) = (selecting, "it finds the records, which are then sorted")
            }
            rows.append([
                "fields": .array(index.columns.map { .string($0.text(what.schema.field($0.field)?.name ?? "")) }),
                "permitted": .bool(path != nil && isUsable), "ranges": path.map { .int(Int64($0.rangeCount)) } ?? .null,
                "because": .string(reason),
            ])
        }
        return document(refused: nil, rows, needs: isCovered ? [] : planner.advice(for: what), sorts: sorts)
    }

    private static func reason(_ result: Result<IndexPath, IndexPath.Obstacle>, isUsable: Bool) -> String {
        switch result {
        case .success where !isUsable: "it is not built yet, or a record's key is too long for it"
        case let .success(path) where path.entryFilter != nil: "its entries alone decide the count"
        case .success: "the caller sees every entry of its ranges"
        case .failure(.unbounded): "the question does not bound its first column"
        case .failure(.hiddenEntries): "its ranges could hold records or values that the caller does not see"
        case .failure(.otherOrder): "it does not end in the column of the order"
        case .failure(.unboundBeforeOrder): "a column before that of the order is not bound to values"
        case .failure(.tooManyRanges): "the question has too many ranges"
        }
    }
}
