import AdminWire
import Console
import Core
import Harness
import Records

extension Run {
    func runYear(_ year: Scenario.Year) async throws -> Verdict {
        guard release != nil || !year.needsRelease else {
            throw ScenarioFailure("it needs --release with a folder that has kho and khod of release 0.8.0 (edef6791)")
        }
        let (site, began): (YearSite, Int64) = (try YearSite(self), WallClock.now())
        defer { site.stage.tearDown() }
        try await site.form(seconds: seconds)
        let load: YearLoad = try await YearLoad(self, site, citizens: year.citizens)
        let calendar: YearCalendar = .init(site, load), judge: YearJudge = .init(run: self, site: site, load: load)
        var (checks, failures): ([Verdict.Check], [String]) = ([], [])
        do {
            try await calendar.play(seconds: seconds, tell: tell)
            await load.stop()
            checks += try await judge.register()
            checks += try await judge.states()
        } catch {
            failures = ["\(error)"]
            await load.stop()
        }
        // A line's time may be a minute off.
        checks +=
            try await judge.readings(from: began - 60_000, until: site.now + 60_000) + calendar.checks
            + judge.processes()
        let cues: [Bool] = calendar.faults.cues
        checks += [
            .init(
                claim: "\(calendar.ended) of 12 months had their acts and served every client; "
                    + "\(site.repeated) commands were repeated", violations: failures),
            // The acts of the short form may be over before their cue is seen.
            .init(
                claim:
                    "the faults came about: \(site.trouble.tally.text); \(cues.count { $0 }) of \(cues.count) on cue",
                violations: year.needsRelease && cues.contains(false) ? ["an act was over before its faults"] : []),
        ]

        var verdict: Verdict = .init(
            scenario, Schedule(scenario, seconds: seconds, seed: seed), seed: seed, seconds: seconds)
        verdict.checks = checks.map { .init(claim: $0.claim, violations: Array($0.violations.prefix(20))) }
        (verdict.network, verdict.disks) = (site.stage.networkName, site.stage.disks["n1"]?.kind.rawValue)
        (verdict.tally, verdict.faults) = (site.trouble.tally, site.trouble.notes)
        verdict.evidence = Evidence(load.traffic.observations.calls, textBytes: load.traffic.register.textBytes)
        let answered: Int = load.writer.history.readings.count { $0.kind != .copy && !$0.isDenied }
        verdict.reads = (load.reader.requests, answered, verdict.tally.begunCount)
        return verdict
    }
}

/// Makes the checks of a year whose load has ended.
@Director private struct YearJudge {
    let run: Run
    let site: YearSite
    let load: YearLoad

    /// Both histories of the register are linearizable, and the surviving one ends with what the cluster has.
    func register() async throws -> [Verdict.Check] {
        guard let failover = load.writer.history.failover else { throw ScenarioFailure("there was no failover") }
        let (traffic, since): (Traffic, UInt64) = (load.traffic, MonotonicTime.now().nanoseconds)
        let records = try await run.records(site.stage, YearSite.secondQuery, traffic.register, traffic.observations)
        let calls: [Call] = traffic.observations.calls, surviving: [Call] = failover.surviving(calls)
        let lost: Int = Evidence(calls) { _ in 0 }.writes - Evidence(surviving) { _ in 0 }.writes
        return [
            try order(of: failover.atMainSite(calls), "main site") { _ in },
            try order(of: surviving, "second site") {
                $0.end(records, from: since, to: MonotonicTime.now().nanoseconds)
            },
            .init(
                claim: "the failover lost the register's \(lost) writes after the standby's last entry, and no other",
                violations: PresenceCheck(surviving, records).violations + (lost > 0 ? [] : ["this proves nothing"])),
        ]
    }

    private func order(of calls: [Call], _ name: String, ending: (HistoryFile) -> Void) throws -> Verdict.Check {
        let file: HistoryFile = try .init(path: "\(run.folder)/\(name.replacing(" ", with: "-")).jsonl")
        for (number, call) in zip(1..., calls) {
            let age: UInt32 = if case .staleRead(let age) = call.action { age } else { 0 }
            file.call(number, call, isInOrder: call.action != .read && age == 0)
            file.answer(number, call, age: age)
        }
        ending(file)
        if let failure = file.failure { throw failure }
        let judge: HistoryJudge = .init(file.path, programs: run.programs)
        let isEnough: Bool = judge.counts.map { min($0.reads, $0.writes) >= 12 } == true
        return .init(
            claim: "the \(name) has \(judge.claim)",
            violations: judge.violations + IndexCheck(calls).violations + (isEnough ? [] : ["this proves nothing"]))
    }

    /// All members have the same state, and a restoration from the archive has it too.
    func states() async throws -> [Verdict.Check] {
        let members: [String] = site.stage.members
        var cluster: Document = .null
        // Digests of a mark may be from before the load ended.
        try await site.wait(for: "the members' last digests") {
            cluster = try await site.kho("cluster verify --timeout 3m")
            return cluster["mark"] != true
        }
        let id: String = try await site.kho("node status", YearSite.standby).required("clusterID")
        let restored: Document = try await site.kho(
            "node restore --cluster-id \(id) --backup-key", site.key, site.archive, "--config",
            site.node("n3").configuration)
        let digests: [Set<String>] = try [cluster, restored].map { report in
            try Set((report["datasets"]?.array ?? []).map { try "\($0.required("dataset")) \($0.required("digest"))" })
        }
        return [
            .init(
                claim: "\(members.joined(separator: ", ")) are equal, and the archive replays to their digests",
                violations: digests[0] == digests[1] && !digests[0].isEmpty ? [] : ["\(digests[0]), \(digests[1])"])
        ]
    }

    /// The times enclose the run, in milliseconds since 1970.
    func readings(from start: Int64, until end: Int64) async throws -> [Verdict.Check] {
        let days: Int =
            Int(LocalDay(at: end).rawValue - LocalDay(at: start).rawValue) + 1
            - max(0, site.skippedMilliseconds / 86_400_000 - 1)
        let logs: DisclosureCheck = try await site.stage.disclosureLogs(in: "log-disk/log")
        let history: YearHistory = load.writer.history, check: YearCheck = .init(history, logs: logs)
        let answers: [Reading] = history.readings.filter { $0.kind != .copy }
        let counts: [String] = [
            answers.count, load.writer.updates, history.readings.count - answers.count,
            answers.reduce(0) { $0 + $1.rows.count },
        ].map { HumanText.grouped($0) }
        let refusals: Int = load.reader.refusalsAtLimit
        return [
            .init(
                claim: "\(counts[0]) answers show exactly what the rights, the acts and \(counts[1]) updates imply",
                violations: check.wrongAnswers(of: Reading.Kind.allCases.filter { $0 != .copy })),
            .init(claim: "\(counts[2]) whole copies are exact", violations: check.wrongAnswers(of: [.copy])),
            .init(
                claim: "each of \(counts[3]) records that were shown has its line",
                violations: check.missingLines
                    + check.misdated(outside: TimestampText.write(start)...TimestampText.write(end))),
            .init(
                claim: "no node has exceeded the daily limit, which refused \(refusals) requests",
                violations: check.excess(over: days * Citizens.dailyLimit)
                    + (refusals > 0 ? [] : ["this proves nothing"])),
            .init(claim: "the readers have been through enough to be judged", violations: check.shortfalls),
        ]
    }

    func processes() -> [Verdict.Check] {
        let watch: Watch = site.trouble.watch
        for name in site.stage.members { watch.judge(name) }
        for process in site.stage.companions where !process.isRunning { watch.found("\(process.command) has ended") }
        watch.searchLogs()
        site.lookForRepairs()
        return [
            .init(
                claim: "no process ended of itself, broke an invariant or rebuilt its state",
                violations: watch.violations),
            .init(claim: "no answer that no fault explains", violations: load.traffic.observations.oddities),
        ]
    }
}
