import AdminWire
import Prometheus

/// What Prometheus reads about indexes: sums, since the page names no dataset.
struct IndexMetrics {
    var indexes: [IndexStatistics]

    func add(to page: inout MetricsText) {
        page.add(
            "kho_indexes", .gauge, "Indexes of all datasets, by their state.",
            IndexStatistics.State.allCases.map { state in
                ([("state", state.rawValue)], indexes.count { $0.state == state })
            })
        page.add("kho_index_entries", .gauge, "Entries of all indexes.", indexes.reduce(0) { $0 + $1.entries })
        page.add(
            "kho_index_duplicates", .gauge, "Records that have the unique values of another one.",
            indexes.reduce(0) { $0 + $1.duplicates })
    }
}
