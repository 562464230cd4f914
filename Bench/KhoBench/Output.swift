import BenchLoad
import BenchMeasure
import BenchReport
import Foundation

/// What is printed.
enum Output {
    /// A closed pipe or a full disk loses the line, not the result.
    static func say(_ text: String) { try? FileHandle.standardOutput.write(contentsOf: Data((text + "\n").utf8)) }

    /// The same on standard error.
    static func note(_ text: String) { try? FileHandle.standardError.write(contentsOf: Data((text + "\n").utf8)) }

    static func grouped(_ number: Double) -> String { Numbers.fixed(number.rounded(), decimals: 0) }

    /// Nanoseconds as milliseconds.
    static func milliseconds(_ nanoseconds: UInt64?) -> String {
        nanoseconds.map { String(format: "%.3f", Double($0) / 1e6) } ?? "-"
    }

    static func padded(_ text: String, _ width: Int, right: Bool = false) -> String {
        let blanks = String(repeating: " ", count: max(0, width - text.count))
        return right ? blanks + text : text + blanks
    }

    /// One line for a second of a load.
    static func line(_ progress: Timeline.Progress, of workload: Workload) -> String {
        var text: String = padded(progress.second > 0 ? "\(progress.second) s" : "warm-up", 8, right: true)
        let reads: Bool = workload.shares.contains { !$0.kind.writes }
        for (name, point, isShown) in [("reads", progress.reads, reads), ("writes", progress.writes, workload.writes)]
        where isShown {
            text += "  \(name) \(padded(Numbers.whole(point.operations), 9, right: true))"
            text += times(p50: point.p50, p99: point.p99, max: point.max)
        }
        return text + "  errors \(Numbers.whole(progress.reads.errors + progress.writes.errors))"
    }

    private static func times(p50: UInt64?, p99: UInt64?, max: UInt64?) -> String {
        "  p50 \(milliseconds(p50))  p99 \(milliseconds(p99))  max \(milliseconds(max == 0 ? nil : max)) ms"
    }

    /// A line for each kind of operation, if there are several, and for each error at each endpoint.
    static func details(_ result: RunResult) -> [String] {
        let kinds: [String] = result.operations.map { operation in
            let latencies: Latencies = operation.response ?? operation.service
            return "    \(padded(operation.kind, 44)) \(padded(grouped(operation.perSecond), 9, right: true))/s"
                + times(p50: latencies.p50, p99: latencies.p99, max: latencies.max)
        }
        return (kinds.count > 1 ? kinds : [])
            + (result.failures ?? []).map { "    errors: \(Numbers.whole($0.count)) × \($0.error) at \($0.endpoint)" }
    }

    /// One line for a run, with the percentiles of its first kind of operation, and the longest time of any kind.
    static func line(_ result: RunResult, shape: String) -> String {
        let rate = result.own.reduce(0) { $0 + $1.perSecond }
        let latencies = result.own.first.map { $0.response ?? $0.service }
        var text =
            "\(padded(result.target.name, 14)) \(padded(result.workload.name, 23)) \(padded(shape, 9)) \(padded(grouped(rate), 9, right: true))/s"
        let longest = result.own.compactMap { ($0.response ?? $0.service).max }.max()
        text += times(p50: latencies?.p50, p99: latencies?.p99, max: longest)
        if let nanoseconds = result.processorNanoseconds {
            text += String(format: "  %.1f µs processor", nanoseconds / 1_000)
        }
        return text
    }

    /// Processor time of an operation, by threads and whose code they ran, and by the steps of a request.
    static func profile(_ profile: TimeProfile) {
        say("\nprocessor time of an operation, by \(grouped(Double(profile.samples))) samples of all processors")
        for thread in profile.threads {
            let owners = thread.owners.sorted { $0.nanoseconds > $1.nanoseconds }.map {
                "\($0.name) \(microseconds($0.nanoseconds))"
            }
            say(
                "\(padded(thread.name, 18)) \(padded(microseconds(thread.nanoseconds), 8, right: true)) µs  \(thread.owners.count > 1 ? owners.joined(separator: ", ") : "")"
            )
        }
        if !profile.steps.isEmpty { say("\nof that the client loops' steps, ns") }
        for step in profile.steps {
            say("\(padded(step.name, 50)) \(padded(grouped(step.nanoseconds), 7, right: true))")
        }
    }

    private static func microseconds(_ nanoseconds: Double) -> String { String(format: "%.2f", nanoseconds / 1_000) }

    static func aims(_ aims: [Aim]) {
        if !aims.isEmpty { say("\naims") }
        for aim in aims {
            func figure(_ value: Double) -> String { aim.unit == "×" ? String(format: "%.2f", value) : grouped(value) }
            let range = aim.range.map { " (\(figure($0.lowerBound)) – \(figure($0.upperBound)))" } ?? ""
            let verdict = aim.atLeast == 0 ? "         " : aim.isMet ? "met      " : "NOT MET  "
            let goal = aim.atLeast == 0 ? "" : ", of at least \(figure(aim.atLeast))"
            say("\(verdict)\(aim.name): \(figure(aim.reached))\(range)\(goal) \(aim.unit)")
        }
    }

    /// Prints what follows a run's line.
    static func remarks(_ result: RunResult, withHeldChecks: Bool = false) {
        details(result).forEach(say)
        if let dropped = result.cost?.droppedWords { say("    \(dropped)") }
        for line in withHeldChecks ? result.cost?.lines ?? [] : [] { say("    \(line)") }
        for check in result.checks.filter({ withHeldChecks || !$0.passed }) + (result.limits ?? []) {
            say("    \(check.passed ? "held" : "FAILED"): \(check.name): \(check.detail)")
        }
        for warning in result.warnings { say("    warning: \(warning)") }
        for operation in result.operations {
            for error in operation.errorSamples { say("    error of \(operation.kind): \(error)") }
        }
    }
}
