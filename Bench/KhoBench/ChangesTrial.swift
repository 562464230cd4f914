import BenchLoad
import BenchMeasure
import BenchTargets
import Core

/// The parts of `kho-bench changes`, on a cluster that is loaded. Each adds its figures and checks to the findings.
@Conductor final class ChangesTrial {
    private let kho: ChangesTarget
    private let session: TargetSession
    /// The request of the readers' load.
    private let request: TargetSession.Request
    private let rounds: Int
    private let findings: Findings

    init(
        _ kho: ChangesTarget, _ session: TargetSession, _ request: TargetSession.Request, rounds: Int,
        findings: Findings
    ) {
        (self.kho, self.session, self.request, self.rounds, self.findings) = (kho, session, request, rounds, findings)
    }

    // MARK: Waiting consumers

    /// The time from a write to the answers of the consumers that it concerns, beside readers.
    func latency(waiting: Int, areDistinct: Bool) async throws {
        try await kho.prepare(followers: waiting)
        for (audience, forAll, load) in [
            ("a few", false, "lgsp-lookup"), ("all", true, "lgsp-lookup"),
            ("a few beside a hidden import", false, "lookup-under-import"),
        ] {
            let name = "writes for \(audience), \(waiting)\(areDistinct ? " distinct" : "") waiting"
            let followers = try await kho.follow(.things, followers: waiting, areDistinct: areDistinct)
            defer { followers.close() }
            let (beginnings, began) = AsyncStream.makeStream(of: MonotonicTime.self)
            var long = request
            long.seconds *= Double(rounds)
            long.began = { began.yield($0) }
            let (milliseconds, seed) = (UInt64(long.seconds * 1_000), long.seed)
            async let writing: Void = { @Sendable in
                for await begin in beginnings {
                    let end = begin.adding(milliseconds: milliseconds)
                    return try await followers.keepWriting(forAll: forAll, until: end, seed: seed)
                }
            }()
            _ = try await measure(load, long, as: name)
            try await writing
            let hearings = try await followers.finish()
            findings.note(hearings.check, of: name)
            addLatencies(hearings, name)
        }
    }

    private func addLatencies(_ hearings: Hearings, _ name: String) {
        for (start, fromSending) in [("acknowledgement", false), ("sending", true)] {
            let times = hearings.milliseconds(fromSending: fromSending)
            guard !times.isEmpty else { return }
            if !fromSending {
                let share = Double(times.count { $0 <= 500 }) / Double(times.count)
                findings.add("\(name): heard within 0.5 s", atLeast: 99, [share * 100], "%")
            }
            for (figure, share) in [("p50", 0.5), ("p99", 0.99), ("max", 1)] {
                let rank = Int((Double(times.count) * share).rounded(.up))
                findings.add("\(name): \(figure) from the \(start)", [times[rank - 1]], "ms")
            }
        }
    }

    /// Readers beside an import, while consumers wait and hear nothing, against the same while nobody waits.
    func readers(waiting: Int, areDistinct: Bool) async throws {
        try await kho.prepare(followers: waiting)
        let who = "\(waiting)\(areDistinct ? " distinct" : "") waiting"
        let sides: [(name: String, followed: ChangesTarget.Dataset?)] = [
            ("nobody waiting", nil), ("\(who) on another dataset", .secrets),
            ("\(who) on the import's dataset", .things),
        ]
        var runs = sides.map { _ in [RunResult]() }
        for round in 0..<rounds {
            for turn in sides.indices {
                let side = (round + turn) % sides.count
                let (name, followed) = sides[side]
                var followers: Followers?
                defer { followers?.close() }
                if let followed {
                    followers = try await kho.follow(followed, followers: waiting, areDistinct: areDistinct)
                }
                try await kho.waitForWaiting(followers == nil ? 0 : waiting)
                runs[side].append(try await measure("lookup-under-import", request.inRound(round), as: name))
                // A consumer that had stopped would have cost nothing.
                try await followers?.write(for: nil)
                if let hearings = try await followers?.finish() { findings.note(hearings.check, of: name) }
            }
        }
        let figures: [(name: String, unit: String, of: (RunResult) -> Double?)] = [
            ("readers' rate", "GETs/s", { $0.operations.first?.perSecond }),
            (
                "readers' p99", "µs",
                { $0.operations.first.flatMap { ($0.response ?? $0.service).p99 }.map { Double($0) / 1e3 } }
            ),
            ("import's rate", "records/s", { $0.operations.last?.perSecond }),
        ]
        for figure in figures {
            let alone = runs[0].map(figure.of)
            findings.add("\(figure.name), \(request.shape), \(sides[0].name)", alone.compactMap { $0 }, figure.unit)
            for side in sides.indices.dropFirst() {
                findings.add(
                    "\(figure.name), \(sides[side].name)", Findings.ratios(runs[side].map(figure.of), alone), "×")
            }
        }
    }

    // MARK: Writers

    /// Imports and PUTs with changes, against those without. Both go to one dataset, so they meet the same pages.
    func writes() async throws {
        // Imports first: the free pages that PUTs leave would slow them on both sides, and hide a difference.
        for (load, shape, noun) in [("bulk-import", "4x16", "imported records"), ("put", "64x16", "PUTs")] {
            var (with, without): ([Double], [Double]) = ([], [])
            for round in 0..<rounds {
                var request = request.inRound(round)
                request.shape = try LoadShape(shape)
                for isKept in round.isMultiple(of: 2) ? [false, true] : [true, false] {
                    try await kho.keepChanges(isKept)
                    let run = try await measure(load, request, as: isKept ? "with changes" : "without changes")
                    if isKept { with += run.own.map(\.perSecond) } else { without += run.own.map(\.perSecond) }
                }
            }
            findings.add("\(noun), \(shape), without changes", without, "a second")
            findings.add("\(noun), \(shape), with changes", atLeast: 0.9, Findings.ratios(with, without), "×")
            findings.add("\(noun): a change takes", [try await bytesOfAChange(isImport: load != "put")], "bytes")
        }
    }

    /// Measures a change's size over a known number of writes: a run does not count those of its warm-up.
    private func bytesOfAChange(isImport: Bool) async throws -> Double {
        try await kho.keepChanges(true)
        let before = try await kho.changeBytes()
        let count = min(session.records, 20_000), batch = isImport ? 250 : 1
        // Beyond the keys of all runs.
        let operations = stride(from: 0, to: count, by: batch).map { first in
            isImport
                ? Operation(.importBatch, record: 900_000_000_000 + UInt64(first), count: UInt32(batch))
                : Operation(.put, record: UInt64(first), stamp: MonotonicTime.now().nanoseconds)
        }
        try await write(operations)
        return (try await kho.changeBytes() - before) / Double(operations.count * batch)
    }

    // MARK: Catching up

    /// Reading scattered changes by WATCH, against reading every record by SCAN.
    func catchUp(changes: Int) async throws {
        try await kho.prepareCatchingUp()
        let (records, order) = (session.records, ScatteredOrder(count: UInt64(session.records)))
        let name = "\(Output.grouped(Double(changes))) changes of \(Output.grouped(Double(records))) records"
        var (watches, scans): ([Double], [Double]) = ([], [])
        for round in 0..<min(rounds, 3) {
            // A scan that waited for the disk would flatter the ratio.
            _ = FileMemory.restore(kho.queryNodeFiles)
            let puts = (round * changes..<(round + 1) * changes).map {
                Operation(.put, record: order[UInt64($0)], stamp: UInt64(round + 1))
            }
            let (watch, scan) = try await kho.catchUp {
                try await write(puts)
                _ = await EnvironmentProbe.settle(
                    below: Warnings.busyShareMax,
                    atMostSeconds: request.warmUpSeconds == 0 ? 0 : TargetSession.settleSecondsMax)
            }
            Output.say(
                "\(name): WATCH \(Output.grouped(watch.milliseconds)) ms, SCAN \(Output.grouped(scan.milliseconds)) ms")
            let check = CheckResult(
                name: "WATCH told every change and SCAN every record",
                passed: watch.rows == changes && scan.rows == records, detail: "\(watch.rows) and \(scan.rows) rows")
            findings.note(check, of: name)
            watches.append(watch.milliseconds)
            scans.append(scan.milliseconds)
        }
        findings.add("\(name): by WATCH", watches.map { $0 * 1_000 }, "µs")
        findings.add("\(name): by SCAN", scans, "ms")
        findings.add("\(name): time of SCAN to time of WATCH", atLeast: 100, Findings.ratios(scans, watches), "×")
    }

    // MARK: Runs and figures

    private func write(_ operations: [Operation]) async throws {
        let answers = try await session.answers(to: operations, try TargetSession.plain("put"))
        if let failed = answers.first(where: { $0.outcome != .written }) {
            throw BenchError("record \(failed.operation.record) was not written: \(failed.failure)")
        }
    }

    private func measure(_ load: String, _ request: TargetSession.Request, as name: String) async throws -> RunResult {
        try await findings.measure(load, on: session, request, as: name)
    }
}
