import Catalogue
import Core
import Records

/// A filter's shape, and the ranges of an index that one plan permits for it, whatever the literals are. It holds no
/// literal. Used on the event loop of its plan only.
///
/// **A security boundary**, since it repeats a decision of `IndexPlanner` for other literals. The planner compares a
/// literal only with other tests of its field, so neither the filter nor a row condition may have any.
/// A code stands for its whole family, so a field with retired codes is not prepared either.
package final class PreparedLookup {
    /// What a column of the index is bound to.
    package enum Binding {
        /// The filter's literal at this position.
        case literal(Int)
        /// A value of a row condition.
        case value(Value)
    }

    /// The entries whose first columns have these values, and whose next column is in the interval, if there is one.
    package struct Range {
        package let bindings: [Binding]
        package let interval: ValueSet.Interval?
    }

    let template: FilterTemplate
    package let index: IndexDefinition
    /// The dataset's whole schema.
    package let schema: Schema
    package let ranges: [Range]
    /// The indexes whose status has decided for this one.
    package var statuses: [(index: IndexDefinition, isUsable: Bool)] = []
    /// The applied index of the last snapshot that had these statuses.
    package var checkedAt: LogIndex?

    /// Returns nil unless the query is a lookup: its path binds all columns of the filter, or all columns of the index
    /// and some of the filter.
    ///
    /// - Parameters:
    ///   - text: the query's filter as it came.
    ///   - path: permitted for this query and plan.
    package init?(_ query: Query, text: String, path: IndexPath, through plan: AccessPlan, schema: Schema) {
        guard query.action == .scan, query.order == nil, let filter = query.filter,
            !plan.hasRowCondition(on: filter.fields), path.rangeCount <= Limits.lookupEntries,
            !plan.successors.contains(where: { filter.fields.contains($0.field) }),
            let template = FilterTemplate(text, parsed: filter, schema: plan.schema)
        else { return nil }
        let bound: Int = path.index.columns.prefix(path.boundColumns).count(where: template.columns.contains)
        guard bound == template.columns.count || bound > 0 && path.isInKeyOrder else { return nil }
        (self.template, index, self.schema) = (template, path.index, schema)
        ranges = path.ranges.flatMap { ranges in
            (0..<ranges.next.count).map { position in
                let interval: ValueSet.Interval = ranges.next[position]
                let values: [Value] = ranges.leading + (interval.value.map { [$0] } ?? [])
                let bindings: [Binding] = zip(path.index.columns, values).map { column, value in
                    template.columns.firstIndex(of: column).map(Binding.literal) ?? .value(value)
                }
                return Range(bindings: bindings, interval: interval.value == nil && !ranges.next.isAll ? interval : nil)
            }
        }
    }
}

/// A prepared lookup with the literals of one request.
package struct BoundLookup {
    /// The plan that permits it.
    package let plan: AccessPlan
    package let prepared: PreparedLookup
    private let filter: Condition

    fileprivate init(_ prepared: PreparedLookup, _ filter: Condition, _ plan: AccessPlan) {
        (self.prepared, self.filter, self.plan) = (prepared, filter, plan)
    }

    /// Returns the value that a column of the index is bound to.
    package func value(of binding: PreparedLookup.Binding) -> Value {
        switch binding {
        case let .literal(slot): FilterTemplate.literal(slot, in: filter)
        case let .value(value): value
        }
    }

    /// The request's query, with its whole filter.
    package var query: Query { Query(scanning: filter, of: prepared.template.fields) }
}

extension AccessPlan {
    /// Returns the prepared lookup that has this filter's shape; nil if there is none, or a literal is bad.
    package func lookup(for filter: String) -> BoundLookup? {
        for prepared in lookups {
            if let bound = prepared.template.filter(in: filter) { return BoundLookup(prepared, bound, self) }
        }
        return nil
    }

    /// Keeps a lookup that was prepared through this plan. At the limit it replaces the oldest.
    package func keep(_ lookup: PreparedLookup) {
        if lookups.count == Limits.lookupsPerPlan { lookups.removeFirst() }
        lookups.append(lookup)
    }

    /// Drops the lookup, so that the next request of its shape is planned.
    package func forget(_ lookup: PreparedLookup) { lookups.removeAll { $0 === lookup } }

    fileprivate func hasRowCondition(on fields: FieldMask) -> Bool {
        grants.contains { $0.condition?.fields.intersection(fields).isEmpty == false }
    }
}

extension Limits {
    /// Prepared lookups of one plan. A request is compared with each.
    static let lookupsPerPlan: Int = 8
    /// Entries, and ranges, of a prepared lookup. With more it would delay the GETs that are answered beside it.
    package static let lookupEntries: Int = 16
}
