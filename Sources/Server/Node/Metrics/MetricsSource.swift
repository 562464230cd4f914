import AdminService
import Core
import NIOCore
import NodeFiles
import Prometheus
import Store

/// Answers the requests of the port for metrics and probes.
struct MetricsSource: Sendable {
    let runtime: NodeRuntime

    @Sendable func answer(_ path: String) async -> MetricsAnswer? {
        switch path {
        case "/livez":
            await runtime.loops.answer()
            return MetricsAnswer(body: "live\n")
        case "/readyz":
            let reasons = Readiness.reasons(await metrics())
            guard !reasons.isEmpty else { return MetricsAnswer(body: "ready\n") }
            return MetricsAnswer(status: .serviceUnavailable, body: reasons.joined(separator: "\n") + "\n")
        case "/metrics": return MetricsAnswer(contentType: MetricsText.contentType, body: await page().text)
        default: return nil
        }
    }

    private func metrics() async -> NodeMetrics? {
        guard let stack = runtime.stack else { return nil }
        return await NodeMetrics.take(stack, runtime)
    }

    func page() async -> MetricsPage {
        let stack = runtime.stack, tls = runtime.tls.current
        return MetricsPage(
            configuration: runtime.configuration, clusterName: runtime.identity.clusterName, metrics: await metrics(),
            level: stack?.store.level, leaderChanges: runtime.monitor.leaderChanges,
            requests: await stack?.query?.requests(),
            certificateEnds: [("certificate", tls.notAfter), ("ca", tls.authorityEnd)],
            newestBackup: stack?.backups.newest().map { $0 / 1_000 }, process: .now(),
            freeBytes: DiskSpace(at: runtime.configuration.data)?.freeBytes, expiries: .take(runtime),
            encryption: runtime.encryption.current,
            disclosures: stack.map(DisclosureMetrics.take), waitingWatches: stack?.query?.waitingWatches ?? 0,
            speculatedFrames: await stack?.query?.turns().reduce(0) { $0 + $1.speculated } ?? 0,
            rewrite: stack?.rewrites.status,
            changeBytes: try? stack?.store.withReadView { view throws(StoreError) in try view.changeBytes() },
            indexes: try? stack?.store.withReadView { view throws(StoreError) in
                IndexMetrics(indexes: try view.indexStatistics())
            })
    }
}

extension NodeLoops {
    /// Returns when each event loop has had a turn.
    func answer() async {
        let asked = [clients, peers].flatMap { Array($0.makeIterator()) }.map { $0.submit {} }
        for turn in asked { try? await turn.get() }
    }
}
