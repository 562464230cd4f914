import Catalogue
import Core
import Records

/// Queries that no index served and that differ in their literals only: what `kho index advise` shows.
package struct QueryShape: Equatable, Sendable {
    /// The dataset's code.
    package let dataset: String
    /// Fields and operators, as `SCAN WHERE owner = ? UNDER commune = ? ORDER BY licence_date`. `UNDER` has the row
    /// conditions.
    package let text: String
    /// The columns of an index that would be permitted, as a dataset's document writes them; empty if none was found.
    package var columns: [String] = []
    package var requests: UInt64 = 0
    /// The time that event loops spent on these queries.
    package var nanoseconds: UInt64 = 0

    /// The shape of one query, without columns and statistics.
    package init(_ query: Query, through plan: AccessPlan, dataset: Dataset) {
        func name(_ field: FieldID) -> String {
            if field == KeyColumn.id { return KeyColumn.name(dataset.keyName, beside: dataset.schema) }
            return dataset.schema.field(field)?.name ?? "deleted_\(field)"
        }
        func shape(_ node: Condition.Node, isFolded: Bool = false) -> String {
            func column(_ field: FieldID) -> String { Column(field, isFolded: isFolded).text(name(field)) }
            return switch node {
            case let .compare(field, comparison, _): "\(column(field)) \(comparison.text) ?"
            case let .among(field, _): "\(column(field)) IN (?)"
            case let .startsWith(field, _): "\(column(field)) STARTS WITH ?"
            case let .isNull(field): "\(column(field)) IS NULL"
            case let .folded(node, _): shape(node, isFolded: true)
            case let .key(node): shape(node)
            case let .words(columns, _): "(\(columns.map(name).joined(separator: ", "))) CONTAINS WORDS ?"
            case let .and(nodes): "(" + nodes.map { shape($0) }.joined(separator: " AND ") + ")"
            case let .or(nodes): "(" + nodes.map { shape($0) }.joined(separator: " OR ") + ")"
            case let .not(node): "NOT " + shape(node)
            }
        }
        var text = query.isCount ? "COUNT" : "SCAN"
        if let filter = query.filter { text += " WHERE " + shape(filter.root) }
        var conditions: [String] = []
        for grant in plan.grants where grant.actions.contains(query.action) {
            if let one = grant.condition.map({ shape($0.root) }), !conditions.contains(one) { conditions.append(one) }
        }
        if !conditions.isEmpty { text += " UNDER " + conditions.joined(separator: " OR ") }
        if let order = query.order {
            let column = order.column.text(name(order.column.field))
            text += " ORDER BY " + (order.isAlphabetical ? WrittenOrder.alphabetical(column) : column)
        }
        if let group = query.group { text += " GROUP BY " + name(group) }
        (self.dataset, self.text) = (dataset.code, text)
    }
}

extension IndexPlanner {
    /// The columns of an index that would be permitted for the query, by their names; empty if none is found or the
    /// dataset has it. Those bound to values come first, then a range's, the order's or the group's.
    package func advice(for dataset: Dataset) -> [String] {
        var shown = filter.neededFields
        if let field = query.orderedBy { shown.insert(field) }
        let visible = visibility(of: shown)
        let wanted = ColumnTest.all([filter, visible])
        var (discrete, ranged, work) = ([Column](), [Column](), Self.workMax)
        for column in wanted.columns where !discrete.contains(column) && !ranged.contains(column) {
            let set = wanted.values(.possible, of: [column], after: [], &work)
            if set.isDiscrete { discrete.append(column) } else if !set.isAll { ranged.append(column) }
        }
        let conditioned = visible.columns
        let group = query.group.map { Column($0) }.flatMap { discrete.contains($0) ? nil : $0 }
        let last = query.order?.column ?? ranged.first(where: conditioned.contains) ?? ranged.first ?? group
        var columns = discrete.filter { $0 != last } + (last.map { [$0] } ?? [])
        while columns.count > Limits.indexColumns {
            // Those of the row conditions stay, or the index is not permitted.
            guard let spare = columns.lastIndex(where: { $0 != last && !conditioned.contains($0) }) else { return [] }
            columns.remove(at: spare)
        }
        let fields = columns.compactMap { dataset.schema.field($0.field) }
        guard !columns.isEmpty, fields.count == columns.count,
            fields.allSatisfy({ $0.kind != .bytes && $0.kind != .list }),
            !dataset.indexes.contains(where: { $0.columns == columns }),
            case .success = path(through: IndexDefinition(id: 0, columns: columns))
        else { return [] }
        return zip(columns, fields).map { $0.text($1.name) }
    }

    /// Whether the index can order a scan without a filter.
    package static func orders(by index: IndexDefinition, through plan: AccessPlan, schema: Schema) -> Bool {
        guard let column = index.columns.last, column == column.with(plan.folding),
            plan.grants.contains(where: { $0.actions.contains(.scan) && $0.fields.contains(column.field) })
        else { return false }
        return
            (try? IndexPlanner(Query(orderedBy: column), through: plan, schema: schema).path(through: index).get())
            != nil
    }
}
