import ArgumentParser
import BenchLoad
import BenchMeasure
import BenchReport
import BenchTargets
import Core
import Foundation

/// `--stop-at`
struct StopOptions: ParsableArguments {
    /// The exit status of a command that was stopped.
    static let exitCode = ExitCode(2)

    @Option(
        help: """
            Stops when a percentile of the last second is above a limit, as in p99=50ms, and exits with status 2. \
            Failed requests, and those unanswered for longer, count as above it.
            """)
    var stopAt: String?

    func validate() throws { _ = try brake() }

    /// Throws if the options cannot be applied to this run.
    func control(
        of workload: Workload, on target: String, start: StartOptions? = nil, isProfiled: Bool = false
    ) throws -> LoadControl {
        let control = LoadControl(startAt: try start?.milliseconds(), brake: try brake())
        if target == "lmdb", control.startAt != nil || control.brake != nil {
            throw BenchError(
                "lmdb runs in this process, without a generator", remedy: "leave out --start-at and --stop-at")
        }
        guard control.brake != nil else { return control }
        guard workload.fault == nil else {
            throw BenchError("\(workload.name) disturbs its target on purpose", remedy: "leave out --stop-at")
        }
        guard !isProfiled else {
            throw BenchError("a profile needs the whole run", remedy: "leave out --stop-at or --profile")
        }
        return control
    }

    private func brake() throws -> Brake? {
        guard let stopAt else { return nil }
        let limit: Objective
        do { limit = try Objective(stopAt) } catch { throw ValidationError("--stop-at: \(error)") }
        return Brake(name: "--stop-at \(stopAt)", shareAbove: limit.shareAbove, limitNanoseconds: limit.nanoseconds)
    }
}

/// `--start-at`
struct StartOptions: ParsableArguments {
    @Option(
        help: """
            Begins the warm-up at this time, so that several generators measure together: 2027-03-01T14:30:00+07:00, \
            or seconds since 1970. See merge.
            """)
    var startAt: String?

    /// A later time is taken for a mistake.
    private static let secondsAheadMax = 7 * 86_400.0

    func validate() throws { _ = try milliseconds() }

    /// The start in milliseconds since 1970 UTC.
    func milliseconds(now: Int64 = WallClock.now()) throws -> Int64? {
        guard let startAt else { return nil }
        let present = Date(timeIntervalSince1970: Double(now) / 1_000)
        func refusal(_ cause: String) -> ValidationError {
            let later = ISO8601DateFormatter().string(from: present + 120)
            return ValidationError("--start-at \(startAt) \(cause); two minutes from now is --start-at \(later)")
        }
        guard let time = Self.time(startAt) else {
            throw refusal("is neither a date with time and zone nor seconds since 1970")
        }
        let ahead = time.timeIntervalSince(present)
        guard ahead <= Self.secondsAheadMax else { throw refusal("is more than a week ahead") }
        guard ahead >= 0 else { throw refusal("passed \(Numbers.short(-ahead)) s ago by this machine's clock") }
        return Int64((time.timeIntervalSince1970 * 1_000).rounded())
    }

    /// Parses a time, which must have a zone: two machines could read it differently.
    private static func time(_ text: String) -> Date? {
        if text.wholeMatch(of: /[0-9]+(\.[0-9]+)?/) != nil {
            return Double(text).map(Date.init(timeIntervalSince1970:))
        }
        guard text.wholeMatch(of: /[0-9-]{10}T[0-9:]{8}(\.[0-9]+)?(Z|[+-][0-9]{2}:?[0-9]{2})/) != nil else {
            return nil
        }
        let format = ISO8601DateFormatter()
        if text.contains(".") { format.formatOptions.insert(.withFractionalSeconds) }
        return format.date(from: text)
    }
}

extension RunResult {
    /// The result with what a merge needs, and with the reason if it was stopped.
    func completed(by outcome: LoadOutcome, under control: LoadControl) -> RunResult {
        var result = self
        result.stopped = outcome.stopped
        if let reason = outcome.stopped { result.warnings.insert("STOPPED: \(reason); nothing was read back", at: 0) }
        guard let began = outcome.beganAtMilliseconds else { return result }
        var host = [CChar](repeating: 0, count: 256)
        gethostname(&host, host.count - 1)
        result.generators = [
            GeneratorRun(
                id: UUID().uuidString,
                host: String(decoding: host.prefix { $0 != 0 }.map { UInt8($0 & 0x7F) }, as: UTF8.self),
                seed: workload.seed, beganAtMilliseconds: began, perSecond: operations.reduce(0) { $0 + $1.perSecond })
        ]
        guard control.startAt != nil else { return result }
        result.beganAt = began / 1_000
        if usage != nil, seconds.load == 0 { result.warnings.append(Merge.partialCostWarning) }
        return result
    }
}
