import ArgumentParser
import BenchLoad
import BenchMeasure
import BenchReport
import Foundation

/// `--fail-at`
struct FailOptions: ParsableArguments {
    @Option(
        help: """
            Exits with status 3 if the whole measurement is above a limit: errors=0.1%, p99=5ms (of each kind of \
            operation), read:p99=5ms or write:p99=20ms. Commas separate several limits.
            """)
    var failAt: [String] = []

    func validate() throws { _ = try limits() }

    func limits() throws -> [FailLimit] { try failAt.flatMap { $0.components(separatedBy: ",") }.map(FailLimit.init) }

    /// Refuses a limit for operations that the workload does not have.
    func check(_ workload: Workload) throws {
        let kinds: [OperationKind] =
            workload.shares.map(\.kind) + (workload.backgroundImports > 0 ? [.importBatch] : [])
        for limit in try limits() where !kinds.contains(where: { limit.covers(writes: $0.writes) }) {
            throw ValidationError("--fail-at \(limit.text): \(workload.name) has no such operations; leave it out")
        }
    }

    /// The result with the verdict of each limit, and with a failed check if nothing was measured and nothing says why.
    func judged(_ result: RunResult) throws -> RunResult {
        var judged: RunResult = result
        if result.own.allSatisfy({ $0.count == 0 }), result.stopped == nil, result.checks.allSatisfy(\.passed) {
            let detail: String = "none was answered in the measured time; check the target, or raise --seconds"
            judged.checks.append(CheckResult(name: "requests succeeded", passed: false, detail: detail))
        }
        judged.limits = failAt.isEmpty ? nil : try limits().map { $0.judge(result) }
        return judged
    }
}

/// One limit of `--fail-at`.
struct FailLimit {
    private enum Bound {
        case errors(percent: Double)
        case latency(Objective)
    }

    let text: String
    /// Nil for reads and writes alike.
    private let isOfWrites: Bool?
    private let bound: Bound

    init(_ text: String) throws {
        self.text = text
        isOfWrites = text.hasPrefix("write:") ? true : text.hasPrefix("read:") ? false : nil
        let rest: String = String(text.trimmingPrefix(isOfWrites == true ? "write:" : "read:"))
        let number: Substring? = rest == "errors=0" ? "0" : rest.wholeMatch(of: /errors=([0-9.]+)%/)?.1
        if let percent = number.flatMap({ Double($0) }), percent < 100 {
            bound = .errors(percent: percent)
        } else if let objective = try? Objective(rest) {
            bound = .latency(objective)
        } else {
            let names: String = Objective.Figure.allCases.map(\.rawValue).joined(separator: ", ")
            throw ValidationError(
                "--fail-at: \"\(text)\" is not a limit; write a share below 100%, as errors=0.1%, or one of \(names) "
                    + "with a time, as p99=5ms or write:p99=20ms")
        }
    }

    func covers(writes: Bool) -> Bool { isOfWrites == nil || isOfWrites == writes }

    /// A run in which nothing succeeded keeps no limit.
    func judge(_ run: RunResult) -> CheckResult {
        let name: String = "--fail-at \(text)"
        let operations: [OperationResult] = run.operations.filter { covers(writes: $0.writes) }
        guard operations.contains(where: { $0.succeeded > 0 }) else {
            return CheckResult(name: name, passed: false, detail: "no request succeeded")
        }
        let (shares, most): ([Share], Double) =
            switch bound {
            case .errors(let percent): (Self.errors(of: operations, in: run), percent / 100)
            case .latency(let objective): (operations.map { Self.slow(of: $0, objective) }, objective.shareAbove)
            }
        return CheckResult(
            name: name, passed: shares.allSatisfy { $0.part <= $0.whole * most * (1 + 1e-12) },
            detail: shares.map(\.words).joined(separator: "; "))
    }

    private struct Share {
        var part: Double
        var whole: Double
        var what: String

        var words: String {
            "\(Output.grouped(part)) of \(Output.grouped(whole)) \(what) (\(Numbers.short(100 * part / max(1, whole))) %)"
        }
    }

    /// Counts samples, so it needs no least number of them.
    private static func slow(of operation: OperationResult, _ objective: Objective) -> Share {
        let latencies: Latencies = operation.response ?? operation.service
        return Share(
            part: Double(latencies.buckets?.samples(above: objective.nanoseconds) ?? latencies.samples),
            whole: Double(latencies.samples), what: "\(operation.kind) requests took longer")
    }

    private static func errors(of operations: [OperationResult], in run: RunResult) -> [Share] {
        func sum(_ counts: [UInt64]) -> Double { counts.reduce(0) { $0 + Double($1) } }
        func requests(_ operations: [OperationResult]) -> Double {
            sum(operations.map(\.errors) + operations.map(\.service.samples))
        }
        // Skipped requests have no kind, and are shared out.
        let skipped: Double = sum(run.operations.map(\.skipped)) * requests(operations) / requests(run.operations)
        let failed: Share = Share(
            part: sum(operations.map(\.errors)) + skipped, whole: requests(operations) + skipped,
            what: "requests failed" + (skipped > 0 ? " or were never sent" : ""))
        // A closed load sends few requests during an outage, so their share alone would hide it.
        let down: Int = run.series.count { $0.operations == 0 }
        guard run.load.model == .closed, down > 0, failed.part > 0 else { return [failed] }
        return [failed, Share(part: Double(down), whole: Double(run.series.count), what: "seconds had no success")]
    }
}

extension OperationResult {
    var writes: Bool { OperationKind(name: kind)?.writes ?? false }
}

extension RunResult {
    /// Throws the exit status unless it is 0: 1 for a failed check, else 2 if it was stopped, else 3 for a limit.
    func conclude() throws {
        if checks.contains(where: { !$0.passed }) { throw ExitCode.failure }
        if stopped != nil { throw StopOptions.exitCode }
        if limits?.contains(where: { !$0.passed }) == true { throw ExitCode(3) }
    }
}
