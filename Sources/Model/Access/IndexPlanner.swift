import Catalogue
import Core
import Records

/// Decides which ranges of which indexes a caller may read for a query. **A security boundary**: the time of an answer
/// tells how many entries were read, so a range must hold nothing that the caller does not see.
///
/// Pure. It knows the catalogue and the query, never a record or a statistic. The selection's keys play no part: they
/// narrow what is read, and imply no visibility.
package struct IndexPlanner {
    let query: Query
    let filter: ColumnTest
    /// The grants of the query's action.
    private let grants: [(fields: FieldMask, condition: ColumnTest)]
    /// The fields that every visible record shows.
    private let alwaysShown: FieldMask
    /// The fields that the filter names.
    private let named: FieldMask

    /// Nodes and intervals that are examined for one index: about a millisecond. Beyond it nothing is implied.
    static let workMax = 50_000

    /// - Parameter schema: the whole dataset's, since row conditions see hidden fields too.
    package init(_ query: Query, through plan: AccessPlan, schema: Schema) {
        self.query = query
        filter = ColumnTest(query.filter, schema)
        named = query.filter?.fields ?? .none
        grants = plan.grants.compactMap {
            $0.actions.contains(query.action) ? ($0.fields, ColumnTest($0.condition, schema)) : nil
        }
        alwaysShown = grants.reduce(.all) { $0.intersection($1.fields) }
    }

    /// Whether a record of the answer may withhold the order's field.
    package var mayWithholdOrder: Bool {
        query.orderedBy.map { !alwaysShown.contains($0) && !filter.neededFields.contains($0) } ?? false
    }

    /// The narrowest permitted ranges of the index. For an order they hold only the records that show its field.
    package func path(through index: IndexDefinition) -> Result<IndexPath, IndexPath.Obstacle> {
        if let order = query.order, order.isAlphabetical || index.columns.last != order.column {
            return .failure(.otherOrder)
        }
        var arranged = FieldMask.none
        if let field = query.orderedBy { arranged.insert(field) }
        var needed = filter.neededFields.subtracting(alwaysShown)
        var found = path(through: index, showing: needed.union(arranged))
        // The index may know nothing of where a field of the filter is shown. The records decide that then.
        for kept in [fields(of: index.columns[...]), .none] where !needed.isSubset(of: kept) {
            guard case .failure(.hiddenEntries) = found else { break }
            needed = needed.intersection(kept)
            found = path(through: index, showing: needed.union(arranged))
        }
        return found
    }

    /// Whether a scan in key order can gain nothing by another index: this path binds every column that the filter and
    /// the row conditions compare to values.
    package func needsNoOther(than path: IndexPath) -> Bool {
        let columns = path.index.columns
        return !query.isCount && query.order == nil && path.isInKeyOrder && filter.comparesOnly(columns)
            && grants.allSatisfy { $0.condition.comparesOnly(columns) }
    }

    /// - Parameter shown: fields that every record of the answer shows. Their visibility narrows the ranges, and the
    ///   ranges must imply it: otherwise their size would tell which part of a row condition holds.
    private func path(through index: IndexDefinition, showing shown: FieldMask) -> Result<IndexPath, IndexPath.Obstacle>
    {
        var work = Self.workMax
        let choices = bounds(of: index.columns, by: .all([filter, visibility(of: shown)]), &work)
        guard let narrowest = choices.last else { return .failure(.tooManyRanges) }
        let isOrdered = query.order != nil
        if isOrdered, choices.count < index.columns.count { return .failure(.unboundBeforeOrder) }
        let isUnbounded = !isOrdered && IndexPath(index: index, ranges: narrowest).boundColumns == 0
        if isUnbounded, !query.isCount { return .failure(.unbounded) }
        for depth in ((isOrdered ? choices.count : 1)...choices.count).reversed() {
            let bounding = named.intersection(fields(of: index.columns[..<depth]))
            var path = IndexPath(index: index, ranges: choices[depth - 1])
            guard implies(path, visibility(of: shown.union(bounding)), &work) else { continue }
            if query.isCount { path.entryFilter = entryFilter(of: path, &work) }
            return isUnbounded && path.entryFilter == nil ? .failure(.unbounded) : .success(path)
        }
        return .failure(isUnbounded ? .unbounded : .hiddenEntries)
    }

    /// When a record is visible and shows all these fields.
    func visibility(of fields: FieldMask) -> ColumnTest {
        let record = grants.count == 1 ? grants[0].condition : .any(grants.map(\.condition))
        let others = fields.subtracting(alwaysShown)
        guard !others.isEmpty else { return record }
        return .all(others.fields.map { field in .any(grants.filter { $0.fields.contains(field) }.map(\.condition)) })
    }

    /// Ranges that hold every record which passes the test: by the first column, by the first two, and so on while the
    /// columns before the last are bound to values.
    private func bounds(of columns: [Column], by test: ColumnTest, _ work: inout Int) -> [[IndexPath.Ranges]] {
        var choices: [[IndexPath.Ranges]] = []
        var prefixes: [[Value]] = [[]]
        while true {
            var (ranges, count) = ([IndexPath.Ranges](), 0)
            for leading in prefixes {
                let next = test.values(.possible, of: columns, after: leading, &work).widened
                count += next.count
                guard count <= Limits.indexRanges else { return choices }
                if !next.isEmpty { ranges.append(.init(leading: leading, next: next)) }
            }
            choices.append(ranges)
            guard choices.count < columns.count, ranges.allSatisfy(\.next.isDiscrete) else { return choices }
            prefixes.removeAll(keepingCapacity: true)
            for range in ranges {
                for position in 0..<range.next.count {
                    prefixes.append(range.leading + [range.next[position].value ?? .null])
                }
            }
        }
    }

    /// **The rule**: whether every record that could have an entry in the ranges passes the test.
    private func implies(_ path: IndexPath, _ test: ColumnTest, _ work: inout Int) -> Bool {
        path.ranges.allSatisfy {
            $0.next.isSubset(of: test.values(.certain, of: path.index.columns, after: $0.leading, &work))
        }
    }

    /// The filter on entries; nil unless the entries alone decide filter and group. They pass no mask, so each of their
    /// columns must be shown.
    private func entryFilter(of path: IndexPath, _ work: inout Int) -> [ValueSet]? {
        let columns = path.index.columns
        guard query.group.map({ columns.contains(Column($0)) }) ?? true, filter.isSeparable(by: columns),
            implies(path, visibility(of: fields(of: columns[...])), &work)
        else { return nil }
        let sets = columns.map { filter.values(.possible, of: [$0], after: [], &work) }
        return work > 0 && sets.allSatisfy { $0.widened == $0 } ? sets : nil
    }

    private func fields(of columns: ArraySlice<Column>) -> FieldMask { FieldMask(columns.lazy.map(\.field)) }
}
