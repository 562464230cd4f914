import Core
import Prometheus
import Records

/// A line for each request: time, status, dataset, principal, bytes, milliseconds, node, and any error, trace id and id
/// in the disclosure log. No key, no query, no token.
///
///     2026-12-24T08:00:00.123Z 200 ho-kinh-doanh consumer/so-y-te/benh-vien 412 1.3 node=q1
package final class RequestLog: Sendable {
    private let lines: LineWriter

    /// A log on this descriptor, by default the standard output.
    package init(descriptor: Int32 = 1) { lines = LineWriter(descriptor: descriptor) }

    func write(_ answer: EndedAnswer, node: String) {
        let note = answer.note
        let tenths = MonotonicTime.now().nanoseconds(since: answer.began) / 100_000
        func word(_ text: String) -> String { text.isEmpty ? "-" : text }
        var line = TimestampText.write(WallClock.now(), alwaysInMilliseconds: true)
        line += " \(answer.status) \(word(note.dataset)) \(word(note.principal)) \(answer.bytes)"
        line += " \(tenths / 10).\(tenths % 10) node=\(word(node))"
        if note.error != 0 { line += " error=\(note.error)" }
        if !note.trace.isEmpty { line += " trace=\(note.trace)" }
        if let id = note.disclosureText { line += " disclosure=\(id)" }
        lines.add(line + (answer.isWhole ? "\n" : " cut\n"))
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
