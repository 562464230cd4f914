import Catalogue
import Core
import Records

/// The ranges of an index that a caller may read for a query. They hold every record of the answer, and no entry that
/// is hidden from the caller. Only `IndexPlanner` makes one.
package struct IndexPath: Sendable {
    /// Entries whose first columns have these values, and whose next column has one of a set.
    package struct Ranges: Sendable {
        package let leading: [Value]
        package let next: ValueSet
    }

    /// Why an index does not serve a query.
    package enum Obstacle: Error, Sendable {
        /// Neither the filter nor the row conditions bound its first column.
        case unbounded
        /// Its ranges could hold records, or values of a field of the query, that the caller does not see.
        case hiddenEntries
        /// It does not end in the column of the order.
        case otherOrder
        /// A column before that of the order is not bound to values.
        case unboundBeforeOrder
        /// The query needs more than `Limits.indexRanges`.
        case tooManyRanges
    }

    package let index: IndexDefinition
    /// The ranges, which are disjoint and have the same number of leading values.
    package let ranges: [Ranges]
    /// For a COUNT that the entries alone decide: the values that each column of a counted entry has.
    package internal(set) var entryFilter: [ValueSet]?

    init(index: IndexDefinition, ranges: [Ranges]) { (self.index, self.ranges) = (index, ranges) }

    package var rangeCount: Int { ranges.reduce(0) { $0 + $1.next.count } }

    /// How many of the first columns have bounds.
    package var boundColumns: Int {
        guard let first = ranges.first else { return index.columns.count }
        return first.leading.count + (ranges.allSatisfy(\.next.isAll) ? 0 : 1)
    }

    /// Whether it has a use for every field of the query's filter, so that another index would hardly be better.
    package func covers(_ query: Query) -> Bool {
        let bound = FieldMask(index.columns.prefix(boundColumns).lazy.map(\.field))
        return entryFilter != nil || ranges.isEmpty || query.filter?.fields.isSubset(of: bound) ?? true
    }

    /// All columns are bound to values, so each range is in the order of the records' keys.
    package var isInKeyOrder: Bool {
        ranges.allSatisfy { $0.leading.count + 1 == index.columns.count && $0.next.isDiscrete }
    }
}
