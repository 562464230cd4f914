import Core
import Prometheus
import Synchronization

/// Counts of a process, as Prometheus reads them.
///
/// `kho_http_seconds` excludes the time that a request may have waited for a change.
package final class GatewayMetrics: Sendable {
    private struct State {
        var answers: [UInt: Int] = [:]
        var bytes = 0
        var cut = 0
        /// The counts of answers by upper bound, the last without one.
        var durations = [UInt64](repeating: 0, count: GatewayMetrics.bounds.count + 1)
        var microseconds: UInt64 = 0
    }

    /// The upper bounds of the duration buckets, in seconds.
    private static let bounds = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30]
    private let state = Mutex(State())

    func count(_ answer: EndedAnswer) {
        let nanoseconds = MonotonicTime.now().nanoseconds(since: answer.began)
        let microseconds = (nanoseconds - min(nanoseconds, answer.note.waitedNanoseconds)) / 1_000
        let seconds = Double(microseconds) / 1e6
        let index = Self.bounds.firstIndex { seconds <= $0 } ?? Self.bounds.count
        state.withLock { state in
            state.answers[answer.status, default: 0] += 1
            state.bytes += answer.bytes
            if !answer.isWhole { state.cut += 1 }
            state.durations[index] += 1
            state.microseconds += microseconds
        }
    }

    /// The metrics in the text format of Prometheus, version 0.0.4.
    package func text() -> String {
        let state = state.withLock { $0 }
        var page = MetricsText()
        page.add(
            "kho_http_answers_total", .counter, "Answers, by status.",
            state.answers.sorted { $0.key < $1.key }.map { ([("status", "\($0.key)")], $0.value) }, evenIfEmpty: true)
        page.add("kho_http_body_bytes_total", .counter, "Bytes of answers' bodies.", state.bytes)
        page.add("kho_http_cut_answers_total", .counter, "Answers whose reader went before the end.", state.cut)
        let cumulative = state.durations.reduce(into: [UInt64]()) { $0.append(($0.last ?? 0) + $1) }
        page.add(
            "kho_http_seconds", "Time from a request's head to the end of its answer.",
            bounds: Self.bounds.map { "\($0)" }, [([], cumulative, Double(state.microseconds) / 1e6)])
        return page.text
    }
}
