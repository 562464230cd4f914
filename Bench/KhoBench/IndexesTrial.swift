import BenchLoad
import BenchMeasure
import BenchTargets
import Core
import Records

/// The parts of `kho-bench indexes`, on a cluster that has loaded a register. They run in the order of this file.
@Conductor final class IndexesTrial {
    /// The size of a value in the workloads of a register.
    nonisolated static let valueBytes = 168
    /// The load beside a build.
    nonisolated static let readers = LoadShape(
        connections: LoadShape.openConnections, depth: LoadShape.openDepth, ratePerSecond: 10_000)

    private let kho: IndexesTarget
    private let session: TargetSession
    /// The request of the readers' load beside a build.
    private let request: TargetSession.Request
    private let rounds: Int
    private let findings: Findings

    init(
        _ kho: IndexesTarget, _ session: TargetSession, _ request: TargetSession.Request, rounds: Int,
        _ findings: Findings
    ) {
        (self.kho, self.session, self.request, self.rounds, self.findings) = (kho, session, request, rounds, findings)
    }

    // MARK: Building

    /// Builds the first index beside readers, and the others on an idle cluster.
    func build() async throws {
        var (idle, busy, long) = ([Double](), [Double](), request)
        long.seconds *= 3
        for round in 0..<rounds { idle += try await p99(long.inRound(round), as: "idle") }
        // Without a warm-up a run does not wait for a quiet machine, so the build is hardly ever without readers.
        (long.seconds, long.warmUpSeconds) = (long.seconds * 3, 0)
        let seconds = try await secondsOfBuild(1) {
            busy += try await p99(long.inRound(rounds + busy.count), as: "beside a build")
        }
        // The last run saw the build's end.
        if busy.count > 1 { busy.removeLast() }
        findings.add("GETs, \(request.shape), idle: p99", idle, "µs")
        findings.add("GETs, \(request.shape), beside a build: p99", busy, "µs")
        let usual = Statistics.median(idle) ?? 0
        findings.add("p99 idle, of p99 beside a build", atLeast: 1 / 3.0, busy.map { usual / $0 }, "×")
        findings.add("build of index 1 beside readers", [seconds], "s")
        findings.add("15 minutes, of that build's time", atLeast: 1, [900 / seconds], "×")
        for count in 2...3 {
            let seconds = try await secondsOfBuild(count) { try await Task.sleep(for: .milliseconds(100)) }
            findings.add("build of index \(count), idle", [seconds], "s")
        }
    }

    /// A run's p99 in microseconds; none if the run had too few answers.
    private func p99(_ request: TargetSession.Request, as name: String) async throws -> [Double] {
        let run = try await findings.measure("lgsp-lookup", on: session, request, as: name)
        return run.own.compactMap { ($0.response ?? $0.service).p99.map { Double($0) / 1e3 } }
    }

    private func secondsOfBuild(_ count: Int, meanwhile: () async throws -> Void) async throws -> Double {
        let began = MonotonicTime.now()
        try await kho.declareIndexes(count)
        repeat { try await meanwhile() } while try await kho.readyIndexes() < count
        let seconds = MonotonicTime.now().milliseconds(since: began) / 1_000
        Output.say("index \(count) built in \(Output.grouped(seconds)) s")
        return seconds
    }

    // MARK: Questions

    /// Each question beside PostgreSQL, and the lookup beside a cluster with a tenth of the records.
    func questions(beside peer: TargetSession, small: TargetSession) async throws {
        for load in ["by-citizen", "by-day", "by-name", "count-by-commune"] {
            try await compareAnswers(try Places.workload(load), with: peer)
        }
        for (load, connections, depth, aim) in [
            ("by-citizen", 64, 1, 2.0), ("by-citizen", 64, 16, 3), ("by-day", 64, 1, 2), ("by-name", 64, 1, 2),
        ] {
            let shape = LoadShape(connections: connections, depth: depth)
            try await compare("\(load), \(shape)", with: "postgres", atLeast: aim) { isOwn, round in
                try await rate(load, on: isOwn ? session : peer, shape, round)
            }
        }
        let one = LoadShape(connections: 1, depth: 1)
        try await compare("by-citizen, \(one)", with: "a tenth of the records", atLeast: 0.5) { isOwn, round in
            try await rate("by-citizen", on: isOwn ? session : small, one, round)
        }
    }

    /// Checks that both give the same rows to a sample of questions. Records with equal values may come in another
    /// order, and the limit may cut them elsewhere, so ordered answers are compared by their order's values.
    private func compareAnswers(_ workload: Workload, with peer: TargetSession) async throws {
        guard let question = workload.question else { return }
        let asked = (0..<UInt64(session.records)).striding(question == .count ? 1 : 100)
        var answers: [[[[String]]]] = []
        for side in [session, peer] {
            try await side.target.prepare(workload)
            let captured = try await side.answers(to: asked.map { Operation(.question, record: $0) }, workload)
            answers.append(
                captured.sorted { $0.operation.record < $1.operation.record }.map { answer in
                    side.target.rows(of: answer, to: question).map { Self.compared($0, of: question) }
                })
        }
        let wrong = zip(answers[0], answers[1]).count { $0 != $1 || $0.isEmpty }
        let detail = "\(asked.count) questions with \(answers[0].joined().count) rows, \(wrong) differ or are empty"
        findings.note(
            CheckResult(name: "Kho and PostgreSQL answer alike", passed: wrong == 0, detail: detail), of: workload.name)
    }

    private static func compared(_ row: [String], of question: Question) -> [String] {
        guard row.count == DataShape.shownFields else { return row }
        return switch question {
        case .day: [row[Register.communeField], row[Register.dayField]]
        case .name: [Fold.text(row[Register.holderField])]
        case .citizen, .count: row
        }
    }

    // MARK: Writers

    /// PUTs with three indexes, against the same PUTs into a second dataset of that cluster, which has none.
    func writes() async throws {
        kho.loadsTwin = true
        try await session.load()
        let shape = LoadShape(connections: 64, depth: 16)
        // In this order: after a change, a PUT that is to keep the fields would change them back.
        for (load, aim) in [("put-keeping-indexes", 0.9), ("put-changing-indexes", 0.2)] {
            try await compare("\(load), \(shape)", with: "no indexes", atLeast: aim) { isOwn, round in
                kho.loadsTwin = !isOwn
                return try await rate(load, on: session, shape, round)
            }
        }
    }

    // MARK: Rounds

    /// Measures both sides in turns, each first in every other round.
    private func compare(
        _ name: String, with other: String, atLeast aim: Double,
        _ figure: (_ isOwn: Bool, _ round: Int) async throws -> Double
    ) async throws {
        var (own, others) = ([Double](), [Double]())
        for round in 0..<rounds {
            for isOwn in round.isMultiple(of: 2) ? [true, false] : [false, true] {
                let reached = try await figure(isOwn, round)
                if isOwn { own.append(reached) } else { others.append(reached) }
            }
        }
        findings.add("\(name), kho", own, "a second")
        findings.add("\(name), \(other)", others, "a second")
        findings.add("\(name), against \(other)", atLeast: aim, Findings.ratios(own, others), "×")
    }

    private func rate(_ load: String, on side: TargetSession, _ shape: LoadShape, _ round: Int) async throws -> Double {
        var request = request.inRound(round)
        request.shape = shape
        let name = "\(Output.grouped(Double(side.records))) records\(kho.loadsTwin ? " without indexes" : "")"
        return try await findings.measure(load, on: side, request, as: name).own.reduce(0) { $0 + $1.perSecond }
    }
}
