import BenchMeasure
import Core

/// What waiting consumers heard, beside what was written for them.
package struct Hearings: Sendable {
    /// An acknowledged write of a new key.
    struct Notice {
        /// The consumers that must hear it.
        let audience: Range<Int>
        let sent: MonotonicTime
        let acknowledged: MonotonicTime
    }

    /// The notices, by key.
    var notices: [[UInt8]: Notice] = [:]
    /// Every row of every answer, with the time of its answer.
    var rows: [(consumer: Int, key: [UInt8], time: MonotonicTime)] = []
    /// Errors of consumers, and answers that no consumer should get.
    var failures: [String] = []

    /// Rows that the notices must cause.
    var expected: Int { notices.values.reduce(0) { $0 + $1.audience.count } }

    /// Milliseconds from each write to each answer that told it, ascending. An answer may come before the
    /// acknowledgement, which counts as 0.
    package func milliseconds(fromSending: Bool) -> [Double] {
        rows.compactMap { row in
            guard let notice = notices[row.key] else { return nil }
            let from = fromSending ? notice.sent : notice.acknowledged
            return row.time > from ? row.time.milliseconds(since: from) : 0
        }.sorted()
    }

    /// Whether each consumer heard each of its notices once, and nothing else.
    package var check: CheckResult {
        var heard: [[UInt8]: Set<Int>] = [:]
        let right = rows.count { row in
            notices[row.key]?.audience.contains(row.consumer) == true
                && heard[row.key, default: []].insert(row.consumer).inserted
        }
        let failed = failures.first.map { "; \(failures.count) consumers failed: \($0)" } ?? ""
        return CheckResult(
            name: "every consumer heard what concerns it, and nothing else",
            passed: right > 0 && right == expected && right == rows.count && failures.isEmpty,
            detail: "\(notices.count) writes, \(right) of \(expected) rows heard, \(rows.count - right) others\(failed)"
        )
    }
}
