import Disclosures
import Prometheus
import Store

/// What Prometheus reads about a node's disclosure log.
struct DisclosureMetrics {
    var metrics: DisclosureLog.Metrics
    /// When the cluster took the log's last mark, in seconds since 1970.
    var markSeconds: Int64?

    static func take(_ stack: ReplicaStack) -> DisclosureMetrics {
        let last = stack.disclosures.numbers.last.flatMap { log in
            try? stack.store.withReadView { view throws(StoreError) in try view.lastMark(ofLog: log) }
        }
        return DisclosureMetrics(
            metrics: stack.disclosures.metrics, markSeconds: last.map { $0.time.milliseconds / 1_000 })
    }

    func add(to page: inout MetricsText) {
        page.add(
            "kho_disclosed_records_total", .counter, "Records with personal data that were logged as shown.",
            metrics.records)
        page.add(
            "kho_dropped_frames_total", .counter, "Answers that were logged before their read barrier, and not sent.",
            metrics.dropped)
        page.add(
            "kho_disclosure_sync_seconds", "How long the disk took to sync the disclosure log.", [([], metrics.syncs)])
        if let free = metrics.freeBytes {
            page.add("kho_disclosure_free_bytes", .gauge, "Free bytes of the disk of the disclosure log.", free)
        }
        if let markSeconds {
            page.add(
                "kho_disclosure_mark_timestamp_seconds", .gauge,
                "When the cluster took the last mark of this node's disclosure log.", markSeconds)
        }
    }
}
