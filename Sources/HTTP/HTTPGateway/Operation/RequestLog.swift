import Core
import Prometheus
import Records

/// A line for each answer: time, status, dataset, principal, bytes, milliseconds, and the id in the disclosure log
/// if it has one. No key, no query, no token.
///
///     2026-12-24T08:00:00.123Z 200 ho-kinh-doanh consumer/so-y-te/benh-vien 412 1.3
package final class RequestLog: Sendable {
    private let lines: LineWriter

    /// A log on this descriptor, by default the standard output.
    package init(descriptor: Int32 = 1) { lines = LineWriter(descriptor: descriptor) }

    func write(_ answer: EndedAnswer) {
        let now = WallClock.now()
        let tenths = MonotonicTime.now().nanoseconds(since: answer.began) / 100_000
        func word(_ text: String) -> String { text.isEmpty ? "-" : text }
        let id = answer.note.disclosureText.map { " disclosure=\($0)" } ?? ""
        let line =
            "\(TimestampText.write(now, alwaysInMilliseconds: true)) \(answer.status) \(word(answer.note.dataset)) \(word(answer.note.principal)) \(answer.bytes) \(tenths / 10).\(tenths % 10)\(id)\(answer.isWhole ? "" : " cut")\n"
        lines.add(line)
    }

    /// Writes what has gathered, unless the log's reader hangs.
    package func flush() { lines.flush() }

    /// The log's metrics in the text format of Prometheus.
    var metrics: String {
        var page = MetricsText()
        page.add(
            "kho_http_log_dropped_lines_total", .counter, "Lines of the request log that its reader did not take.",
            lines.droppedLines)
        return page.text
    }
}
