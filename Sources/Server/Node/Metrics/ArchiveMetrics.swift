import AdminWire
import NodeFiles
import Prometheus

/// What Prometheus reads about a node's archive.
struct ArchiveMetrics {
    var status: ArchiveStatus
    /// When the last drill succeeded, in milliseconds since 1970.
    var drill: Int64?

    func add(to page: inout MetricsText, isQueryNode: Bool) {
        let verdict = ArchiveVerdict(status, isQueryNode: isQueryNode)
        let grades: [(check: String, grade: ArchiveVerdict.Grade)] = [
            ("folder", verdict.folder), ("lag", verdict.lag), ("backup", verdict.backup),
            ("backup_age", verdict.backupAge), ("drill", verdict.drill), ("expiry", verdict.expiry),
        ]
        let samples: [(labels: MetricsText.Labels, value: Int)] = grades.map {
            (labels: [(name: "check", value: $0.check)], value: $0.grade.rawValue)
        }
        page.add(
            "kho_archive_health", .gauge, "Whether a check of this node's archive passes (0), warns (1) or fails (2).",
            samples)
        page.add(
            "kho_archive_lag_seconds", .gauge, "Age of the oldest committed command or logged line that is not stored.",
            status.lagSeconds)
        page.add("kho_archive_gaps_total", .counter, "Times that this node's archive has skipped entries.", status.gaps)
        guard let drill else { return }
        page.add("kho_archive_drill_timestamp_seconds", .gauge, "When the last drill succeeded.", drill / 1_000)
    }
}
