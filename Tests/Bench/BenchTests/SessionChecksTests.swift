import BenchMeasure
import BenchTargets
import Core
import Testing

@testable import BenchLoad
@testable import kho_bench

/// The checks after a run, with a target that keeps to its promises or breaks one.
@Suite struct SessionChecksTests {
    private static let records = 2_000

    private func workload(_ text: String) throws -> Workload { try Workload("name = \"w\"\nabout = \"a test\"\n" + text, file: "w.toml") }

    /// Loads the target, breaks what is to be broken, and checks.
    @Conductor private func checks(
        _ text: String, imports: [Operation] = [], _ fault: MemoryTarget.Fault? = nil, outcome: LoadOutcome = LoadOutcome(seconds: 1, generatorSeconds: 0, wallSeconds: 1)
    ) async throws -> [CheckResult] {
        let target = MemoryTarget()
        let session = TargetSession(target, records: Self.records, valueBytes: 400)
        try await session.start()
        target.fault = fault
        for batch in imports { target.write(batch) }
        for (number, write) in outcome.ledger.records { target.write(number, stamp: write.sent) }
        return await session.check(try workload(text), outcome, imported: imports)
    }

    private static let scans = "[operations]\nscan = 100\n[access]\nrights = "

    @Test(arguments: ["field", "row", "both"]) func whoShowsWhatItShouldHolds(rights: String) async throws {
        let results = try await checks(Self.scans + "\"\(rights)\"\n")
        #expect(results.map(\.passed) == [true, true])
        #expect(results[1].detail == "20 scans with 1000 records read, 0 wrong")
    }

    @Test(arguments: [
        (MemoryTarget.Fault.shows(field: 9), "both"), (.shows(field: 8), "field"), (.hides(field: 3), "row"), (.showsHiddenRecords, "row"), (.showsHiddenRecords, "both"),
        (.scanLeavesOut, "field"), (.scanLeavesOut, "both"), (.scanTurnsRound, "row"), (.failsScans, "field"),
    ]) func whoDoesNotIsFound(fault: MemoryTarget.Fault, rights: String) async throws {
        let results = try await checks(Self.scans + "\"\(rights)\"\n", fault)
        #expect(results.last?.name == "scans show nothing withheld and leave nothing else out")
        #expect(results.last?.passed == false)
        // What only scans do wrong the reads by key do not show.
        #expect(results.first?.passed == [.scanLeavesOut, .scanTurnsRound, .failsScans].contains(fault))
    }

    @Test(arguments: [false, true]) func everyBatchIsLookedAt(isScattered: Bool) async throws {
        let shared = OperationSource.Shared(records: 0)
        var source = OperationSource(.imports(from: 3_000_000, end: nil, batch: 256, isScattered: isScattered), shared: shared, seed: 1, zipf: nil)
        let batches = (0..<40).compactMap { _ in source.next(at: 0) }
        let text = "[operations]\nimport = 100\n"
        let good = try await checks(text, imports: batches)
        #expect(good.map(\.passed) == [true])
        #expect(good[0].detail == "40 records read, of as many of 40 batches, 0 lost or changed")
        let bad = try await checks(text, imports: batches, .losesBatch(17))
        #expect(bad[0].name == "every acknowledged import is there" && !bad[0].passed)
        #expect(bad[0].detail.contains("1 lost or changed; record ") && bad[0].detail.contains("is not found"))
        let changed = try await checks(text, imports: batches, .changesBatch(3))
        #expect(changed[0].detail.contains("1 lost or changed") && changed[0].detail.contains("does not hold what it must: f0 is "))
    }
}

/// What a load itself found out, beside the reads that follow it.
extension SessionChecksTests {
    private static func outcome(_ kind: OperationKind, answers: UInt64, _ change: (inout KindRecorder) -> Void) -> LoadOutcome {
        var recorder = KindRecorder(isOpen: false)
        recorder.answers = answers
        change(&recorder)
        return LoadOutcome(seconds: 1, generatorSeconds: 0, wallSeconds: 1, kind, recorder, nil)
    }

    @Test(arguments: [0, 1] as [UInt64]) func anAnswerToWhatIsForbiddenFails(leaked: UInt64) async throws {
        let outcome = Self.outcome(.deniedGet, answers: 500) { ($0.denied, $0.leaked) = (500 - leaked, leaked) }
        let results = try await checks("[operations]\nget = 90\ndenied_get = 10\n[access]\nrights = \"field\"\n", outcome: outcome)
        let result = try #require(results.first { $0.name == "what must be refused was refused" })
        #expect(result.passed == (leaked == 0) && result.detail == "\(500 - leaked) refusals, \(leaked) answers")
    }

    @Test(arguments: [499, 500] as [UInt64]) func aKindOfWhichEveryRequestFailedFails(errors: UInt64) async throws {
        let outcome = Self.outcome(.put, answers: 500) { ($0.errors, $0.errorSamples) = (errors, ["KHO-6001"]) }
        let failed = try await checks("[operations]\nget = 95\nput = 5\n", outcome: outcome).filter { !$0.passed }
        #expect(failed.map(\.detail) == (errors == 500 ? ["all 500 of put failed, so there is no write to check: KHO-6001"] : []))
        #expect(await TargetSession.endedSessions(outcome)?.passed == false)
    }

    /// A record that was loaded and is not found is a lost one; one that the reader may not see is not.
    @Test(arguments: [
        ("get = 100\n[access]\nrights = \"field\"", false), ("get = 100\n[access]\nrights = \"row\"", nil),
        ("get = 100\n[access]\nrights = \"row\"\n[keys]\nonly_visible = true", false), ("scan = 100", nil),
    ] as [(String, Bool?)]) func aRecordThatIsMissingFails(text: String, passes: Bool?) async throws {
        let outcome = Self.outcome(.get, answers: 500) { $0.missing = 1 }
        let results = try await checks("[operations]\n\(text)\n", outcome: outcome)
        #expect(results.first { $0.name == "no record was missing" }?.passed == passes)
    }

    /// Of 300 records written the target has all but one; then one whose write failed, of which nobody can tell.
    @Test func aWriteThatIsLostIsFound() async throws {
        var outcome = LoadOutcome(seconds: 1, generatorSeconds: 0, wallSeconds: 1)
        for number in 0..<300 as Range<UInt64> { outcome.ledger.acknowledged(number, sentAt: 1_000_000 + number, now: 1_000_400 + number) }
        let text = "[operations]\nput = 100\n", name = "no acknowledged write is lost"
        let good = try await checks(text, outcome: outcome)
        #expect(good.first == CheckResult(name: name, passed: true, detail: "300 records read of 300 written, 0 lost"))
        let bad = try await checks(text, .losesWrite(of: 211), outcome: outcome)
        #expect(bad.first == CheckResult(name: name, passed: false, detail: "300 records read of 300 written, 1 lost"))
        outcome.ledger.failed(211)
        let unknown = try await checks(text, .losesWrite(of: 211), outcome: outcome)
        #expect(unknown.first == CheckResult(name: name, passed: true, detail: "299 records read of 300 written, 0 lost"))
    }

    /// Where other generators write too, a stamp says nothing: the record must have changed since the run began.
    @Test(arguments: [(11, true), (10, false)]) @Conductor func aSharedRecordIsLostIfUnchanged(changedAt: UInt64, passes: Bool) async throws {
        let target = MemoryTarget()
        let session = TargetSession(target, records: Self.records, valueBytes: 400)
        try await session.start()
        var outcome = LoadOutcome(seconds: 1, generatorSeconds: 0, wallSeconds: 1)
        outcome.ledger.acknowledged(7, sentAt: 1_000_000, now: 1_000_400)
        target.write(7, stamp: passes ? 5 : 9_000_000)
        (target.indexBeforeSharedWrites, target.modifiedAt) = (LogIndex(10), LogIndex(changedAt))
        let check = await session.check(try workload("[operations]\nput = 100\n"), outcome, imported: [])[0]
        #expect(check.passed == passes && check.detail.contains(passes ? "0 lost, 1 show another write" : "1 lost"))
    }
}

/// Keeps records in memory and shows them as the workload's reader may see them, but for one fault.
@Conductor final class MemoryTarget: Target {
    enum Fault: Equatable, Sendable {
        case shows(field: Int), hides(field: Int)
        case showsHiddenRecords, scanLeavesOut, scanTurnsRound, failsScans
        /// Of the batches that are written one after the other, the one with this number.
        case losesBatch(Int), changesBatch(Int)
        case losesWrite(of: UInt64)
    }
    var fault: Fault?
    var indexBeforeSharedWrites: LogIndex?, modifiedAt: LogIndex?
    nonisolated let name = "kho"
    let processes: [ProcessMeter.Subject] = []
    let loading = Loading(connections: 1, depth: 1, batch: 256)
    private var shape = DataShape()
    /// Stamps by number.
    private var stamps: [UInt64: UInt64] = [:]
    private var batches = 0
    /// What captured answers show, by the number in their value.
    private var shown: [[(number: UInt64, seen: SeenRecord)]] = []

    func start(_ shape: DataShape) { self.shape = shape }
    func stop() {}
    func prepare(_ workload: Workload) {}
    func refusal(of workload: Workload) -> String? { nil }
    func description(of workload: Workload) -> TargetDescription {
        TargetDescription(name: name, version: "", durability: "", replication: "", encryption: "", filtering: "", consistency: "", configuration: [])
    }

    func write(_ batch: Operation) {
        defer { batches += 1 }
        if fault == .losesBatch(batches - MemoryTarget.loaded) { return }
        let stamp: UInt64 = fault == .changesBatch(batches - MemoryTarget.loaded) ? 1 : 0
        let order = ScatteredOrder(count: OperationSource.scatterWindow)
        for place in 0..<batch.count { stamps[OperationSource.record(place, of: batch, order)] = stamp }
    }

    func write(_ number: UInt64, stamp: UInt64) { if fault != .losesWrite(of: number) { stamps[number] = stamp } }

    /// Batches of the load before the test: 2,000 records by 256.
    private static let loaded = 8

    func run(_ job: LoadJob, _ workload: Workload, began: @escaping @Sendable (MonotonicTime) -> Void) -> LoadOutcome {
        var source = OperationSource(job.source, shared: job.shared, seed: job.seed, zipf: nil)
        var recorder = KindRecorder(isOpen: false)
        var captured: [CapturedAnswer] = []
        while let operation = source.next(at: 0) {
            recorder.took(1, records: UInt64(operation.count))
            if operation.kind == .importBatch {
                write(operation)
            } else {
                captured.append(answer(operation, workload))
            }
        }
        var outcome = LoadOutcome(seconds: 1, generatorSeconds: 0, wallSeconds: 1, workload.imports ? .importBatch : .get, recorder, nil)
        outcome.captured = captured
        return outcome
    }

    private func answer(_ operation: Operation, _ workload: Workload) -> CapturedAnswer {
        var numbers = [operation.record]
        if operation.kind == .scan {
            numbers = Array((operation.record..<operation.record + 200).filter { isVisible($0, workload) }.prefix(Int(operation.count)))
            if fault == .scanLeavesOut { numbers.remove(at: 7) }
            if fault == .scanTurnsRound { numbers.reverse() }
        }
        if operation.kind == .scan, fault == .failsScans {
            return CapturedAnswer(operation: operation, outcome: .failed, records: 0, value: [], failure: "KHO-9002")
        }
        shown.append(numbers.filter { isVisible($0, workload) }.map { ($0, seen($0, workload)) })
        let isThere = shown.last?.isEmpty == false
        return CapturedAnswer(
            operation: operation, outcome: isThere ? .found : .absent, records: UInt32(shown.last?.count ?? 0), value: DataShape.key(UInt64(shown.count - 1)), failure: "")
    }

    private func isVisible(_ number: UInt64, _ workload: Workload) -> Bool {
        guard stamps[number] != nil else { return false }
        let isHidden = (workload.rights == .row || workload.rights == .both) && number % 10 == 9
        return !isHidden || fault == .showsHiddenRecords
    }

    private func seen(_ number: UInt64, _ workload: Workload) -> SeenRecord {
        let isMasked = workload.rights == .field || workload.rights == .both
        return SeenRecord(fields: (0..<DataShape.fields).map { field in
            if fault == .hides(field: field) { return nil }
            guard !isMasked || field < DataShape.shownFields || fault == .shows(field: field) else { return nil }
            return field == DataShape.numberField ? Array("\(DataShape.number(of: number))".utf8) : shape.text(field, of: number, stamp: stamps[number] ?? 0)
        })
    }

    func seen(_ answer: CapturedAnswer, _ workload: Workload) -> SeenRecord? {
        var seen = rows(answer)?.first?.seen
        seen?.modifiedAt = modifiedAt
        return seen
    }
    var tellsScans: Bool { true }
    func scanned(_ answer: CapturedAnswer) -> [(number: UInt64, seen: SeenRecord)]? { rows(answer) }

    private func rows(_ answer: CapturedAnswer) -> [(number: UInt64, seen: SeenRecord)]? {
        Int(String(decoding: answer.value, as: UTF8.self)).map { shown[$0] }
    }
}
