import AdminWire
import Console
import Core
import Harness
import KhoClient

/// A run of a scenario with `[index]`: a loaded dataset gets its indexes while clients go on and nodes are killed.
///
/// Of `[workload]`, only `clients` (the writers) and `pause_milliseconds` apply.
@Director final class IndexRun {
    let stage: Stage
    let build: Scenario.IndexBuild
    let load: IndexLoad
    /// The owner's client, whose deadline outlasts every fault.
    let owner: KhoClient
    let loadSeconds: Double
    /// The duration of the build; nil until the leader has said that all indexes are built.
    private(set) var buildSeconds: Double?
    /// What had happened when the leader last said that it was building.
    private(set) var during = (kills: 0, writes: 0)
    /// The entries of all indexes, as the leader last said.
    private(set) var entries: Int64 = 0
    private var following: Task<Void, Never>?

    /// The longest wait for anything that must happen. A killed node reads its whole state before it serves.
    nonisolated static let patienceSeconds = 300

    /// Makes the dataset and loads it.
    ///
    /// - Parameter owner: a client of the owner, which the caller closes.
    init(_ build: Scenario.IndexBuild, on stage: Stage, owner: KhoClient, seed: UInt64) async throws {
        try await Self.apply(Licences.catalogue, on: stage)
        guard let dataset = try await owner.describe(code: Licences.code) else {
            throw ScenarioFailure("the dataset \(Licences.code) is not there")
        }
        let (licences, start) = (Licences(dataset.id, records: build.records), MonotonicTime.now())
        try await licences.load(by: owner)
        loadSeconds = MonotonicTime.now().milliseconds(since: start) / 1_000
        (self.stage, self.build, self.owner, load) = (stage, build, owner, IndexLoad(licences, seed: seed))
    }

    private static func apply(_ text: String, on stage: Stage) async throws {
        let file = stage.folder + "/catalogue.yaml"
        try Files.write(text, to: file)
        let result = try await stage.kho(["apply", "-f", file])
        guard result.status == 0 else { throw ScenarioFailure("kho apply failed: \(result.errors)") }
    }

    /// Starts the clients, and declares the indexes once a write has come through.
    func declare() async throws {
        try load.start(on: stage)
        try await stage.wait(for: "a write", seconds: Self.patienceSeconds) { load.writes > 0 }
        try await Self.apply(Licences.declaration(hasUnique: build.hasUnique), on: stage)
    }

    /// Asks the leader how far the build is, until it has ended.
    func follow(_ trouble: Trouble) {
        let (start, writesBefore) = (MonotonicTime.now(), load.writes)
        following = Task {
            while buildSeconds == nil, !Task.isCancelled {
                // Counted before the question, so they surely precede an answer that says "building".
                let sofar = (kills: trouble.tally.begunCount, writes: load.writes - writesBefore)
                if let leader = await stage.leader(), let all = await indexes(on: [leader]).first?.answer {
                    entries = all.reduce(0) { $0 + $1.entries }
                    if all.contains(where: { $0.state == .building }) {
                        during = sofar
                    } else if !all.isEmpty {
                        load.isBuilding = false
                        buildSeconds = MonotonicTime.now().milliseconds(since: start) / 1_000
                    }
                }
                try? await Task.sleep(for: .milliseconds(50))
            }
        }
    }

    func indexes(on nodes: [String]) async -> [(node: String, answer: [IndexStatistics])] {
        await stage.ask(.indexList, nodes, IndexListRequest(dataset: Licences.code))
    }

    /// Waits until the build has done another hundredth of the records on every member, or has ended. So kills that
    /// come faster than a node recovers or a new leader sorts cannot starve it, and a build that is stuck ends the run.
    func awaitProgress() async throws {
        let (goal, writesBefore) = (entries + Int64(build.records / 100), load.writes)
        try await stage.wait(for: "the build to get beyond \(goal) entries", seconds: Self.patienceSeconds) {
            let advanced = await indexes(on: stage.members).count { _, all in
                // A write may add an entry to each index, also while the build stands still.
                let written = Int64((load.writes - writesBefore) * all.count)
                return all.reduce(-written) { $0 + $1.entries } > goal
                    || !all.isEmpty && all.allSatisfy { $0.state != .building }
            }
            return advanced == stage.members.count
        }
    }

    func cancel() {
        following?.cancel()
        load.cancel()
    }
}

extension Run {
    /// Plays the file's faults again and again, until the indexes are built.
    func runIndexes(_ build: Scenario.IndexBuild, on stage: Stage, _ schedule: Schedule) async throws -> Verdict {
        try await stage.form()
        let owner = try stage.client(startingAt: 0, deadline: .seconds(IndexRun.patienceSeconds))
        defer { owner.close() }
        let register = try await register(Register.code, by: owner)
        tell("\(scenario.name): the cluster stands; loading \(HumanText.grouped(build.records)) records; seed \(seed)")
        let run = try await IndexRun(build, on: stage, owner: owner, seed: seed)
        defer { run.cancel() }
        tell("\(scenario.name): loaded in \(Int(run.loadSeconds)) s; building")

        try await run.declare()
        let watch = Watch(stage)
        let trouble = Trouble(stage, watch, schedule, seed: seed, start: .now())
        var verdict = Verdict(scenario, schedule, seed: seed, seconds: seconds)
        verdict.network = stage.networkName
        run.follow(trouble)
        while true {
            try await play(schedule, from: .now(), stage, trouble, watch, register, &verdict)
            await watch.look()
            try await trouble.endAll()
            try await run.awaitProgress()
            if run.buildSeconds != nil { break }
            tell("\(scenario.name): \(HumanText.grouped(run.entries)) entries after \(run.during.kills) kills")
            trouble.tally.plan(schedule)
        }
        await run.load.finish()
        tell("\(scenario.name): built; judging")

        (verdict.tally, verdict.faults) = (trouble.tally, trouble.notes)
        let (index, differences) = await replicas(stage, stage.members)
        verdict.checks += [run.buildCheck, await run.digestCheck(at: index, differences), await run.entriesCheck()]
        verdict.checks += [try await run.verifyCheck(trouble), try await run.answersCheck()]
        if build.hasUnique { verdict.checks.append(await run.uniqueCheck()) }
        await watch.look()
        watch.searchLogs()
        verdict.checks += [
            .init(claim: "no process ended of itself, none broke an invariant", violations: watch.violations),
            verdict.faultsCheck(scenario),
        ]
        verdict.reads = (run.load.asked, run.load.answered, verdict.tally.begunCount)
        return verdict
    }
}
