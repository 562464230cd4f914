import BenchLoad
import BenchMeasure
import BenchProfile
import BenchTargets
import Core
import Glibc

/// A target that was started and loaded, and is measured as often as is liked.
@Conductor final class TargetSession {
    let target: any Target
    let records: Int
    let shape: DataShape
    private let shared: OperationSource.Shared
    /// The first number of records that an import will write.
    var importNext: UInt64
    private(set) var loadSeconds = 0.0
    private(set) var loadedPerSecond = 0.0
    /// That of the present run, which ends its checks too.
    private(set) var interruption: Interruption = Interruption()

    /// Batches in a row that may be refused and sent again, as when a leader was not in time for its followers.
    private static let repeats = 10_000
    /// Records that are read to verify a load, and after a run to check it.
    static let samples = 1_000

    init(_ target: any Target, records: Int, valueBytes: Int, content: DataShape.Content = .plain) {
        self.target = target
        self.records = records
        shape = DataShape(valueBytes: valueBytes, content: target is any ProvinceTarget ? .province : content)
        shared = OperationSource.Shared(records: UInt64(records))
        // Beyond all that inserts may reach.
        importNext = 1_000_000_000
    }

    func stop() { target.stop() }

    /// The target, if somebody else runs it.
    var cluster: (any RunningCluster)? { target as? any RunningCluster }

    // MARK: Load and verify

    /// The owner's workload for loading and checking.
    static func plain(_ operations: String) throws -> Workload {
        try Workload("name = \"loading\"\nabout = \"Loading and checking\"\n[operations]\n\(operations) = 100\n", file: "loading")
    }

    func start() async throws {
        try await target.start(shape)
        try await load()
    }

    /// Writes all records and verifies them.
    func load() async throws {
        try await write(0..<records)
        try await verify()
        try await ProvinceCheck(self)?.verify()
    }

    /// Writes the records of these numbers.
    func write(_ numbers: Range<Int>) async throws {
        let workload = try Self.plain("import")
        try await target.prepare(workload)
        let loading = target.loading
        let load = LoadDescription(model: .closed, connections: loading.connections, depth: loading.depth, threads: 1, ratePerSecond: nil, arrivals: nil)
        var job = LoadJob(
            endpoints: [], tls: nil, load: load, source: .imports(from: UInt64(numbers.lowerBound), end: UInt64(numbers.upperBound), batch: loading.batch, isScattered: false),
            shared: .init(records: UInt64(records)), warmUpSeconds: 0, seconds: nil)
        job.repeats = Self.repeats
        let outcome = try await target.run(job, workload) { _ in }
        let written = outcome[.importBatch]?.records ?? 0
        guard outcome.errors == 0, written >= UInt64(numbers.count) else {
            throw BenchError("\(target.name): \(written) of \(numbers.count) records were loaded: \(outcome[.importBatch]?.errorSamples.joined(separator: "; ") ?? "")")
        }
        loadSeconds = outcome.seconds
        loadedPerSecond = Double(written) / max(0.001, outcome.seconds)
    }

    /// A sample of what was loaded is read and compared with what it must be.
    func verify() async throws {
        let workload = try Self.plain("get")
        let step = max(1, records / Self.samples)
        let answers = try await read(stride(from: 0, to: records, by: step).map { UInt64($0) }, workload)
        for answer in answers {
            if let difference = difference(answer, workload) {
                throw BenchError("\(target.name): record \(answer.operation.record) was loaded and \(difference)")
            }
        }
    }

    /// In what a record differs from what was loaded or imported under its number: "is not found"; nil if in nothing, or if the target's answers cannot be told apart.
    func difference(_ answer: CapturedAnswer, _ workload: Workload) -> String? {
        guard answer.outcome == .found else { return "is not found \(answer.failure)" }
        guard let seen = target.seen(answer, workload) else { return nil }
        for (field, value) in seen.fields.enumerated() where field != DataShape.numberField && value != shape.text(field, of: answer.operation.record, stamp: 0) {
            return "does not hold what it must: f\(field) is \(value.map { String(decoding: $0, as: UTF8.self) } ?? "nothing")"
        }
        return nil
    }

    /// Reads these as the workload's reader does and keeps the answers.
    func read(_ numbers: [UInt64], _ workload: Workload) async throws -> [CapturedAnswer] {
        try await answers(to: numbers.map { Operation(.get, record: $0) }, workload)
    }

    /// Each of these is asked once, as the workload's reader.
    func answers(to operations: [Operation], _ workload: Workload) async throws -> [CapturedAnswer] {
        let load = LoadDescription(model: .closed, connections: 1, depth: 16, threads: 1, ratePerSecond: nil, arrivals: nil)
        var job = LoadJob(
            endpoints: [], tls: nil, load: load, source: .list(operations), shared: .init(records: UInt64(records)),
            warmUpSeconds: 0, seconds: nil)
        job.captures = true
        job.control.interruption = interruption
        // A moment without a leader, as after a fault, is no answer.
        job.repeats = Self.repeats
        var reader = workload
        reader.shares = [.init(kind: operations.first?.kind ?? .get, percent: 100)]
        if operations.first?.kind != .question { reader.question = nil }
        let captured = try await target.run(job, reader) { _ in }.captured
        guard captured.count == operations.count else { throw BenchError("\(target.name): \(captured.count) answers to \(operations.count) reads") }
        return captured
    }

    // MARK: Measure

    /// What a measurement is asked for beside target and workload.
    struct Request: Sendable {
        var shape: LoadShape
        var warmUpSeconds: Double
        var seconds: Double
        var threads: Int
        var seed: UInt64
        var arrivals = LoadDescription.Arrivals.poisson
        var environment: RunEnvironment
        /// By shape, what the generator gave against the null server.
        var ceilings: [String: Double] = [:]
        /// Looks where the processors' time goes, which costs some of it.
        var isProfiled = false
        var control = LoadControl()
        /// Whether a line is printed each second.
        var showsProgress: Bool = false
        /// Whether Ctrl-C ends only the load. The caller then writes the result and calls `Signals.release`.
        var isKeptOnSignal: Bool = false
        /// Called when the first request goes out, with the time from which answers are counted.
        var began: @Sendable (MonotonicTime) -> Void = { _ in }
    }

    /// Seconds of a measurement in which no profile is taken.
    static let profileMargin = 0.5

    /// Seconds for which a run waits at most until the machine is quiet; if it is not, the run's warnings say so.
    nonisolated static let settleSecondsMax = 20.0

    /// Waits for a quiet machine, and says so if it is not quiet at once. Returns the share of the processors that is busy.
    nonisolated static func settle(atMostSeconds seconds: Double) async -> Double {
        await EnvironmentProbe.settle(below: Warnings.busyShareMax, atMostSeconds: seconds) {
            Output.say("this machine is busy: waiting up to \(Int(seconds)) s for it to become quiet")
        }
    }

    /// One run: warm-up, measurement, check.
    func measure(_ workload: Workload, _ request: Request) async throws -> (result: RunResult, histograms: [(kind: String, histogram: LatencyHistogram)]) {
        if let refusal = target.refusal(of: workload) { throw BenchError("\(workload.name) cannot be run on \(target.name): \(refusal)") }
        if let fault = workload.fault, request.seconds < Double(fault.endSeconds + 2) {
            throw BenchError("\(workload.name) disturbs the target until second \(fault.endSeconds), and is to be measured for \(request.seconds) s", remedy: "--seconds \(fault.endSeconds + 5)")
        }
        try request.shape.check(workload, seconds: request.warmUpSeconds + request.seconds)
        interruption = request.control.interruption
        try await target.prepare(workload)
        let loggedBefore = workload.isLogged ? try target.loggedKeys() : nil
        let restored = FileMemory.restore(target.filesInMemory)
        let loadBefore = EnvironmentProbe.load
        // What the runs before have left to write is not this one's: without it, the first import behind writes of others had a fifth less.
        sync()
        // A run without warm-up is a trial, and starts at once.
        let patience = request.warmUpSeconds == 0 || request.control.startAt != nil ? 0 : Self.settleSecondsMax
        let busy = await Self.settle(atMostSeconds: patience)
        var job = LoadJob(
            endpoints: [], tls: nil, load: request.shape.load(threads: request.threads, arrivals: request.arrivals),
            source: workload.source(importFrom: importNext), shared: workload.imports ? .init(records: UInt64(records)) : shared, seed: request.seed,
            warmUpSeconds: request.warmUpSeconds, seconds: request.seconds)
        job.control = request.control
        if request.showsProgress { job.control.observer = { Output.note(Output.line($0, of: workload)) } }
        job.reconnects = true
        job.survivesFaults = workload.fault != nil
        job.loadedRecords = UInt64(records)
        let began = Int64(WallClock.now() / 1_000)
        let course = Course(target: target, fault: workload.fault, warmUpSeconds: request.warmUpSeconds, seconds: request.seconds, isProfiled: request.isProfiled)
        async let background = importBeside(workload, request)
        let disturbance = Task { try await course.disturb() }
        var outcome: LoadOutcome
        do {
            outcome = try await BackgroundUpdates.run(beside: job, workload, on: target) {
                if request.isKeptOnSignal { Signals.hold(request.control.interruption) }
                course.begins(at: $0)
                request.began($0)
            }
        } catch {
            disturbance.cancel()
            _ = try? await background
            throw error
        }
        if outcome.stopped != nil { disturbance.cancel() }
        // From here on, what goes wrong with the target is a failed check: the figures must not be lost with it.
        var checks: [CheckResult] = []
        do { if outcome.stopped == nil { try await disturbance.value } } catch {
            checks.append(CheckResult(name: "the target was watched and disturbed as planned", passed: false, detail: "\(error)"))
        }
        let beside = try await background
        let usage = course.usage
        let others = Warnings.othersShare(busySeconds: course.busySeconds, targetSeconds: course.localSeconds, outcome, processors: request.environment.processors)
        let stolen = Warnings.stolenShare(seconds: course.stolenSeconds, outcome, processors: request.environment.processors)
        importNext += (workload.imports ? Self.imported(outcome, job) : 0) + (beside.map { Self.imported($0.outcome, $0.job) } ?? 0)
        let checkBegin = MonotonicTime.now()
        // Before the other checks read too.
        if let loggedBefore, outcome.stopped == nil { checks.append(checkLog(outcome, keysBefore: loggedBefore)) }
        checks += await check(workload, outcome, imported: outcome.ledger.batches + (beside?.outcome.ledger.batches ?? []))
        if outcome.stopped == nil, let verdict = interruption.verdict { outcome.stop(after: outcome.seconds, because: verdict.reason) }
        let checkSeconds = MonotonicTime.now().milliseconds(since: checkBegin) / 1_000
        var kinds = workload.shares.map(\.kind)
        var operations = kinds.compactMap { kind in outcome[kind].map { self.operation(kind, $0, outcome, countsSending: kind == kinds.first) } }
        var histograms = kinds.compactMap { kind in outcome[kind].map { (kind: kind.name, histogram: $0.response ?? $0.service) } }
        if let recorder = beside?.outcome[.importBatch], let outcome = beside?.outcome {
            kinds.append(.importBatch)
            operations.append(operation(.importBatch, recorder, outcome, countsSending: false))
            histograms.append((kind: OperationKind.importBatch.name, histogram: recorder.service))
        }
        var environment = request.environment
        environment.loadBefore = loadBefore
        let perSecond = operations.reduce(0) { $0 + $1.perSecond }
        let profile = try (outcome.stopped == nil ? course.recording : nil).map { TimeProfile(try $0.samples(), processors: request.environment.processors, perSecond: perSecond) }
        var result = RunResult(
            beganAt: began, environment: environment, target: target.description(of: workload),
            workload: WorkloadDescription(name: workload.name, file: workload.text, records: records, valueBytes: shape.valueBytes, seed: request.seed), load: job.load,
            seconds: StageSeconds(load: loadSeconds, warmUp: request.warmUpSeconds, measure: outcome.seconds, check: checkSeconds), operations: operations,
            series: outcome.series?.points(events: course.events) ?? [], usage: usage,
            ceilingPerSecond: Warnings.ceiling(of: operations, request, protocolName: target.name),
            leasedShare: workload.reads == .lease ? course.leasedShare : nil, stolenShare: stolen, restoredBytes: restored, profile: profile, checks: checks,
            warnings: Warnings.of(outcome, operations, request, busyShare: busy, othersShare: others, isFaulty: workload.fault != nil, protocolName: target.name)
                + Warnings.ofReads(workload, leasedShare: course.leasedShare) + Warnings.ofHost(stolenShare: stolen)
                + target.warnings(lacksUsage: usage == nil && outcome.stopped == nil))
        result.cost = RequestCost(result)
        result.warnings += Warnings.ofDroppedFrames(perThousand: result.cost?.droppedFramesPerThousand)
        result.failures = (outcome.failures + (beside?.outcome.failures ?? [])).summed
        if var split = outcome.split, Set(kinds.map(\.writes)).count == 2 {
            if let imports = beside?.outcome.series { split.writes.add(imports) }
            (result.readSeries, result.writeSeries) = (split.reads.points(events: course.events), split.writes.points(events: course.events))
        }
        return (result.completed(by: outcome, under: request.control), histograms)
    }

    /// New records go behind those of this run, at a whole window.
    private static func imported(_ outcome: LoadOutcome, _ job: LoadJob) -> UInt64 {
        (job.shared.next.load(ordering: .relaxed) / OperationSource.scatterWindow + 1) * OperationSource.scatterWindow
    }

    /// Of workloads with an import beside the measured load: one that runs as long.
    private func importBeside(_ workload: Workload, _ request: Request) async throws -> (outcome: LoadOutcome, job: LoadJob)? {
        guard workload.backgroundImports > 0 else { return nil }
        var importing = try Self.plain("import")
        importing.importBatch = workload.importBatch
        let load = LoadDescription(model: .closed, connections: workload.backgroundImports, depth: 2, threads: 1, ratePerSecond: nil, arrivals: nil)
        var job = LoadJob(
            endpoints: [], tls: nil, load: load, source: workload.imports(from: importNext), shared: .init(records: UInt64(records)), seed: request.seed,
            warmUpSeconds: request.warmUpSeconds, seconds: request.seconds)
        job.control = request.control.beside
        job.reconnects = true
        return (try await target.run(job, importing) { _ in }, job)
    }

    /// - Parameter countsSending: what was sent late or never is known of all kinds together, and is the first one's.
    private func operation(_ kind: OperationKind, _ recorder: KindRecorder, _ outcome: LoadOutcome, countsSending: Bool) -> OperationResult {
        let count = kind == .importBatch ? recorder.records : recorder.answers
        // What failed counts once, a batch too, and is no operation done.
        let done = count - min(count, recorder.errors)
        return OperationResult(
            kind: kind.name, count: count, perSecond: Double(done) / max(0.001, outcome.seconds), errors: recorder.errors, denied: recorder.denied, absent: recorder.absent,
            late: countsSending ? outcome.late : 0, skipped: countsSending ? outcome.skipped : 0, service: recorder.service.summary, response: recorder.response?.summary,
            errorSamples: recorder.errorSamples)
    }
}
