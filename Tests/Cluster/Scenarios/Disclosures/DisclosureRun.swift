import AdminWire
import Core
import Faults
import Glibc
import Harness
import KhoClient

/// A run of a scenario with `log_faults`: four clients read personal data while query nodes and the disks of their
/// disclosure logs fail.
///
/// It needs root, `strace`, `openssl`, a JDK and Python. It lasts at most an hour, because its tokens expire then.
/// Of `[workload]`, only `pause_milliseconds` applies.
@Director final class DisclosureRun {
    let stage: Stage
    private(set) var clients: [StepClient] = []
    private(set) var phases: [DisclosurePhase] = []
    /// The last counts of `kho disclosure report`.
    private(set) var reported: [String: Int] = [:]
    private var phase = DisclosurePhase()
    private var isLoading = false
    let began = LocalDay(at: DisclosureRun.now)

    /// Steps of each client between two events of a phase.
    private static let stepsBetween = 4
    /// How often a fault is tried that does not strike.
    private static let attempts = 3

    nonisolated static var now: Int64 { Int64(time(nil)) * 1_000 }

    init(_ stage: Stage) { self.stage = stage }

    /// Runs the scenario's faults in turn: each at least once, and for at least so many seconds.
    func run(seconds: Int, seed: UInt64, tell: (String) -> Void) async throws {
        clients = try await setUp(seconds: seconds, seed: seed)
        let faults = stage.scenario.logFaults
        tell("\(stage.scenario.name): the cluster stands; seed \(seed)")
        reported = try await report()
        try await runPhase(nil)
        let end = MonotonicTime.now().adding(milliseconds: UInt64(seconds) * 1_000)
        var turn = 0
        while turn < faults.count || MonotonicTime.now() < end {
            for _ in 0..<Self.attempts {
                try await runPhase(faults[turn % faults.count])
                if phase.hasStruck { break }
            }
            turn += 1
        }
        try await runPhase(nil)
        tell("\(stage.scenario.name): the load has ended; judging")
    }

    private func runPhase(_ fault: LogFault?) async throws {
        phase = DisclosurePhase(fault: fault)
        let sizes = stage.queryNames.map(lastFile)
        isLoading = true
        let load = clients.map { client in Task { @Director in try await self.load(client) } }
        let outcome = await Task { @Director in
            try await answers()
            if let fault {
                // Clients stay with a node until it fails.
                let growth = zip(stage.queryNames, sizes).map { name, before in
                    let now = lastFile(of: name)
                    return (name: name, bytes: now.bytes - (now.path == before.path ? before.bytes : 0))
                }
                try await strike(growth.max { $0.bytes < $1.bytes }?.name ?? "", with: fault)
            }
            try await answers()
        }.result
        isLoading = false
        for task in load { try await task.value }
        try outcome.get()
        let before = reported
        reported = try await report()
        phase.reported = reported.merging(before.mapValues { -$0 }, uniquingKeysWith: +)
        phases.append(phase)
    }

    private func load(_ client: StepClient) async throws {
        while isLoading {
            let reads = try await client.step()
            phase.reads += reads
            let records = reads.reduce(0) { $0 + ($1.records?.count ?? $1.recordsMax) }
            phase.inFlight[client.way] = max(records, phase.inFlight[client.way] ?? 0)
            try await Task.sleep(nanoseconds: UInt64(stage.scenario.workload.pauseMilliseconds) * 1_000_000)
        }
    }

    /// Waits until every client has had some more answers.
    private func answers() async throws {
        let goals = clients.map { $0.answeredSteps + Self.stepsBetween }
        for (client, goal) in zip(clients, goals) {
            try await stage.wait(for: "answers to the \(client.way) client", seconds: 90) {
                guard client.process.isRunning else { throw ScenarioFailure("the \(client.way) client has ended") }
                return client.answeredSteps >= goal
            }
        }
    }

    // MARK: Faults

    private func strike(_ name: String, with fault: LogFault) async throws {
        guard let process = stage.cluster.node(name)?.process, let disk = stage.disks[name],
            let file = logFiles(of: name).last
        else { throw ScenarioFailure("\(name) has no disclosure log") }
        phase.node = name
        if fault == .kill {
            phase.hasStruck = process.isRunning
        } else if fault == .full {
            try disk.fill()
            phase.hasStruck = true
            phase.lacksAlarm = await !raisesAlarm(name)
            try await answers()
        } else {
            let failure: FailingFile.Failure =
                fault == .writeError ? .writeError : fault == .syncError ? .syncError : .syncHang
            let failing = try FailingFile(
                file, of: process.pid, failure, trace: "\(stage.folder)/trace-\(phases.count)")
            stage.companions.append(failing.tracer)
            phase.hasStruck = await happens(within: 10) { failing.hasFailed }
            if fault == .powerCut {
                // Time for an answer that does not wait for the sync.
                try await Task.sleep(nanoseconds: 200_000_000)
            } else if phase.hasStruck {
                phase.lacksAlarm = await !raisesAlarm(name)
                try await answers()
            }
            phase.unsyncedBytes = try failing.cutPower(of: process)
            if fault != .writeError, phase.unsyncedBytes == 0 { phase.hasStruck = false }
        }
        guard process.isRunning || process.wait() == 128 + SIGKILL else {
            throw ScenarioFailure("\(name) ended by itself with \(process.wait()) after \(fault.rawValue)")
        }
        process.destroy()
        disk.empty()
        try await restart(name)
    }

    private func restart(_ name: String) async throws {
        guard let log = stage.cluster.node(name)?.logFile else { return }
        let before = try Files.bytes(log).count
        try stage.start(name)
        try await stage.wait(for: "\(name) to be ready", seconds: 60) {
            String(decoding: try Files.bytes(log).dropFirst(before), as: UTF8.self).contains("] ready")
        }
    }

    private func raisesAlarm(_ name: String) async -> Bool {
        await happens(within: 30) {
            await stage.ask(.nodeStatus, [name]).contains { $0.answer.alarms.contains("DISCLOSURES") }
        }
    }

    private func happens(within seconds: Int, _ condition: () async -> Bool) async -> Bool {
        (try? await stage.wait(for: "", seconds: seconds, condition)) != nil
    }

    // MARK: Files

    func logFolder(of name: String) -> String { "\(stage.folder)/\(name)/log-disk/disclosures" }

    /// A node's log files in order. A file that is being compressed is listed in its plain form.
    func logFiles(of name: String) -> [String] {
        let names = Files.names(in: logFolder(of: name))
        return names.filter {
            $0.hasSuffix(".jsonl") || $0.hasSuffix(".jsonl.gz") && !names.contains(String($0.dropLast(3)))
        }
        .map { logFolder(of: name) + "/" + $0 }
    }

    /// A node's last log file. Its path is without `.gz`.
    private func lastFile(of name: String) -> (path: String, bytes: Int) {
        var status = stat()
        guard let path = logFiles(of: name).last, stat(path, &status) == 0 else { return ("", 0) }
        return (path.hasSuffix(".gz") ? String(path.dropLast(3)) : path, status.st_size)
    }
}
