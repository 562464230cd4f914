import AdminWire
import Console
import Core
import Harness
import KhoClient

/// A run of a scenario with `copies`: consumers keep copies by WATCH while records and rights change and nodes fail.
///
/// Of `[workload]`, only `clients` (the writers) and `pause_milliseconds` apply.
@Director final class CopyRun {
    let stage: Stage
    let households: Households
    /// The owner's client for what must succeed: its deadline outlasts every fault.
    let owner: KhoClient
    var notes = CopyNotes()
    /// Answers that no fault explains.
    var oddities: [String] = []
    /// WATCH requests, and batches whose outcome a receipt had to settle.
    var requests = 0, settled = 0
    /// Writers and the administrator go on.
    private(set) var isLoading = true
    /// They have ended, so a consumer ends with its next whole answer.
    private(set) var isAtRest = false
    /// The node that is brought up by a snapshot. The owner's consumer asks no other.
    let laggard: String
    private var hasInstalled = false
    private var load: [Task<Void, any Error>] = []
    private var consumers: [Task<Void, any Error>] = []

    /// The longest wait for anything that must happen.
    nonisolated static let patienceSeconds = 90

    /// - Parameter owner: a client of the owner, which the caller closes.
    init(_ stage: Stage, owner: KhoClient) async throws {
        let file = stage.folder + "/catalogue.yaml"
        try Files.write(Households.catalogue, to: file)
        try stage.cluster.command(["apply", "-f", file])
        guard let dataset = try await owner.describe(code: Households.code),
            let receipts = try await owner.describe(code: Households.receiptsCode)
        else { throw ScenarioFailure("the dataset \(Households.code) is not there") }
        (self.stage, self.owner, laggard) = (stage, owner, stage.queryNames[0])
        households = Households(dataset: dataset.id, receipts: receipts.id)
    }

    func start(seed: UInt64) async throws {
        try await grant(CopyRight())
        var seeds = SeededRandom(seed: seed)
        for number in 0..<stage.scenario.workload.clients {
            let seed = seeds.next()
            load.append(Task { try await self.write(as: number, seed: seed) })
        }
        let administrator = seeds.next()
        load.append(Task { try await self.changeRights(seed: administrator) })
        for habit in Habit.all {
            let (number, seed) = (notes.consumers.count, seeds.next())
            notes.consumers.append(habit.consumer)
            consumers.append(Task { try await self.consume(as: number, habit, seed: seed) })
        }
    }

    /// Lets the load go on until there is enough to judge, and then every consumer become whole.
    func finish() async throws {
        try? await stage.wait(for: "evidence", seconds: Self.patienceSeconds) { notes.shortfalls.isEmpty }
        isLoading = false
        for task in load { try await task.value }
        isAtRest = true
        for task in consumers { try await task.value }
    }

    func cancel() { for task in load + consumers { task.cancel() } }

    /// Kills `laggard`, and writes until the log no longer reaches back to it. Its consumer keeps its position.
    func bringUpBySnapshot(_ trouble: Trouble) async throws {
        let ballast = String(repeating: "b", count: Households.receiptBytesMax)
        for mebibytes in [4, 12, 24] where !hasInstalled {
            trouble.kill([laggard])
            var last: Int64 = 0
            for number in 0..<(mebibytes << 20) / Households.receiptBytesMax {
                let receipt = households.receipt("ballast-\(mebibytes)-\(number)", text: ballast)
                last = Int64(try await owner.send([receipt], WriteOptions()).value.rawValue)
            }
            try await stage.wait(for: "checkpoints", seconds: Self.patienceSeconds) {
                await stage.ask(.nodeStatus, stage.voters).allSatisfy {
                    $0.answer.replica?.checkpointIndex ?? 0 >= last
                }
            }
            try trouble.restart(laggard)
            try await stage.wait(for: "\(laggard) to catch up", seconds: Self.patienceSeconds) {
                let replica = await stage.ask(.nodeStatus, [laggard]).first?.answer.replica
                hasInstalled = replica?.snapshotsInstalled ?? 0 > 0
                return replica?.appliedIndex ?? 0 >= last && replica?.checkpointIndex ?? 0 >= last
            }
            trouble.note(
                "\(laggard) missed \(mebibytes) MiB, and caught up by \(hasInstalled ? "a snapshot" : "the log")")
        }
    }

    func judge(_ verdict: inout Verdict) {
        let check = CopyCheck(notes)
        let answers = notes.consumers.reduce(0) { $0 + $1.answers.count }
        let (wholes, writes) = (HumanText.grouped(check.wholes), HumanText.grouped(notes.writes.count))
        verdict.checks += [
            .init(
                claim: "\(wholes) whole copies equal the history of \(writes) writes (\(settled) batches settled) and "
                    + "\(notes.rights.count) rights, and \(check.scans) of them a scan at the same index",
                violations: check.violations),
            .init(claim: "no answer that no fault explains", violations: Array(oddities.prefix(10))),
            .init(claim: "each consumer has been through enough to be judged", violations: notes.shortfalls),
            .init(
                claim: "\(laggard) was brought up by a snapshot",
                violations: hasInstalled ? [] : ["it always caught up by the log: this proves nothing"]),
        ]
        verdict.reads = (requests, answers, verdict.tally.begunCount)
    }
}

extension Run {
    func runCopies(on stage: Stage, _ schedule: Schedule) async throws -> Verdict {
        try await stage.form()
        let owner = try stage.client(startingAt: 1, deadline: .seconds(CopyRun.patienceSeconds))
        defer { owner.close() }
        let register = try await register(Register.code, by: owner)
        let run = try await CopyRun(stage, owner: owner)
        defer { run.cancel() }
        try await run.start(seed: seed)
        tell("\(scenario.name): the cluster stands; \(seconds) s of load; seed \(seed)")

        let (start, watch) = (MonotonicTime.now(), Watch(stage))
        let trouble = Trouble(stage, watch, schedule, seed: seed, start: start)
        var verdict = Verdict(scenario, schedule, seed: seed, seconds: seconds)
        verdict.network = stage.networkName
        try await play(schedule, from: start, stage, trouble, watch, register, &verdict)
        await watch.look()
        try await trouble.endAll()
        try await run.bringUpBySnapshot(trouble)
        try await run.finish()
        await watch.look()
        watch.searchLogs()

        (verdict.tally, verdict.faults) = (trouble.tally, trouble.notes)
        run.judge(&verdict)
        verdict.checks += [
            .init(claim: "no process ended of itself, none broke an invariant", violations: watch.violations),
            verdict.faultsCheck(scenario),
        ]
        return verdict
    }
}
