import Access
import Catalogue
import Core
import Records

/// A query with the indexes that it may use in one snapshot, and what was read for it. Made anew for each step of a
/// request, so an index that was dropped or finished in between changes the way and not the answer.
package struct QueryPlan {
    /// What a search has read by indexes. It depends only on what the caller sees.
    package struct Effort: Equatable, Sendable {
        /// The number of the index that served; nil if the dataset was read.
        package internal(set) var index: UInt32?
        package internal(set) var entries = 0
        package internal(set) var records = 0
        /// Bytes of these records in which words were looked for.
        var foldedBytes: Int = 0
        /// No index ended within `QueryPlan.raceEntries`.
        package internal(set) var isRaceLost = false

        /// The cost in records of a scan of the dataset: an entry takes a quarter of that time, a record by its key
        /// eight times.
        var cost: Int { entries / 4 + records * QueryPlan.recordCost + foldedBytes / QueryPlan.foldedBytesPerRecord }
    }

    package let query: Query
    /// The rights by which it finds records.
    package let plan: AccessPlan
    let schema: Schema
    /// The permitted and usable paths, those with more bound columns first.
    package let paths: [IndexPath]
    package internal(set) var effort = Effort()
    /// The records that a scan of the dataset has passed. Hidden ones count, so this is for administrators only.
    package internal(set) var scanned: Int = 0

    /// Sorts the batch if the query lacks an index. It lasts for all steps of that batch.
    package var sort: BatchSort?
    /// In a sort's pass over the selection: the visible records that a scan of the dataset may still read.
    var visibleLeft: Int?

    /// Entries within which an index must end to be used out of key order; 0 after an earlier step has lost that race.
    package var raceEntries = Limits.scanExaminedRecords
    /// Whether the dataset is read where no index serves. Otherwise the step ends without progress.
    package var readsDataset = true
    /// Records after which the step is expected to end. No more than these are fetched ahead.
    package var wantedRecords = Int.max

    package static let recordCost = 8
    /// Looking for words in so many bytes costs as much as a record of a scan.
    static let foldedBytesPerRecord: Int = 32

    /// The query has an order, and no index for it.
    package var lacksIndex: Bool { query.order != nil && paths.isEmpty }

    /// The paths that can find records sooner than the dataset's order does. One in key order makes those needless
    /// that are bound by no other columns.
    var candidates: [IndexPath] {
        guard paths.count > 1, let ordered = paths.first(where: \.isInKeyOrder) else {
            return paths.filter { $0.boundColumns > 0 }
        }
        return paths.filter { path in
            path.index.id == ordered.index.id
                || !path.index.columns.prefix(path.boundColumns).allSatisfy(ordered.index.columns.contains)
        }
    }
}

extension ReadView {
    /// Plans a query. Reads the catalogue, and the status of each permitted index.
    package func search(_ query: Query, through plan: AccessPlan) throws(StoreError) -> QueryPlan {
        Self.check(plan, state.policyIndex)
        guard let dataset = catalogue.dataset(plan.dataset), !dataset.indexes.isEmpty,
            plan.actions.contains(query.action)
        else { return QueryPlan(query: query, plan: plan, schema: plan.schema, paths: []) }
        let planner = IndexPlanner(query, through: plan, schema: dataset.schema)
        var paths: [IndexPath] = []
        for index in dataset.indexes {
            guard case let .success(path) = planner.path(through: index), try status(of: index).isUsable else {
                continue
            }
            let bound = path.boundColumns
            paths.insert(path, at: paths.firstIndex { $0.boundColumns < bound } ?? paths.count)
            if planner.needsNoOther(than: path) { break }
        }
        return QueryPlan(query: query, plan: plan, schema: dataset.schema, paths: paths)
    }
}
