import AdminClient
import AdminWire
import Core
import Faults

/// What goes wrong during an act of the year.
enum YearFault: Sendable {
    enum Victim: Sendable {
        case leader, follower, query, all
        case node(String)
    }

    /// SIGKILL, and a new start within a second.
    case kill(Victim)
    /// The disk of the data is full until the node has raised its alarm, and a second longer.
    case fullDisk(Victim)
    /// The same for the disk of a query node's disclosure log.
    case fullLogDisk
    /// The clock is wrong for the whole act. By default it shows another day.
    case clock(Victim, minutes: Int = 26 * 60)
    /// Each sync takes so long for the whole act. Like the next, it is left out unless the network is `proxy`.
    case slowDisk(Victim, milliseconds: Int = 300)
    /// The links to all other nodes have this delay for the whole act.
    case slowLinks(Victim, milliseconds: Int = 150)
    /// No node's lookup of its peers' host names is answered for the whole act. It needs `proxy` too.
    case deadNameServer

    var isSlowness: Bool { kind == .slowDisk || kind == .slow }
    var lastsForTheAct: Bool { kind == .clock || isSlowness }

    var kind: FaultKind {
        switch self {
        case .kill: .kill
        case .fullDisk, .fullLogDisk: .diskFull
        case .clock: .clock
        case .slowDisk: .slowDisk
        case .slowLinks, .deadNameServer: .slow
        }
    }

    var victim: Victim {
        switch self {
        case .kill(let victim), .fullDisk(let victim), .clock(let victim, _): victim
        case .slowDisk(let victim, _), .slowLinks(let victim, _): victim
        case .fullLogDisk: .query
        case .deadNameServer: .all
        }
    }
}

/// Brings faults about while an act runs.
@Director final class YearFaults {
    /// For each act with a cue, whether the cue came before the act's end.
    private(set) var cues: [Bool] = []
    private let site: YearSite

    private var stage: Stage { site.stage }
    private var trouble: Trouble { site.trouble }

    init(_ site: YearSite) { self.site = site }

    /// Runs the act. Throws if it fails, or a fault does not come about.
    ///
    /// - Parameter cue: holds in the middle of the act's work. Without one, faults strike within half a second.
    func strike(
        _ faults: YearFault..., when cue: (@Director () async -> Bool)? = nil,
        during act: @escaping @Director () async throws -> Void
    ) async throws {
        var planned: [(fault: YearFault, names: [String])] = []
        for fault in faults where !fault.isSlowness || stage.network != nil {
            trouble.tally.plan(fault.kind)
            planned.append((fault, try await names(of: fault.victim)))
        }
        for (fault, names) in planned where fault.lastsForTheAct { try await begin(fault, on: names) }
        var hasEnded: Bool = false, isOnCue: Bool = false
        var tasks: [Task<Void, any Error>] = [
            Task {
                defer { hasEnded = true }
                try await act()
            }
        ]
        if let cue {
            while !hasEnded, !isOnCue {
                try await Task.sleep(for: .milliseconds(20))
                isOnCue = await cue() && !hasEnded
            }
            cues.append(isOnCue)
        } else {
            try await Task.sleep(for: .milliseconds(trouble.random.next() % 500))
        }
        for (fault, names) in planned where !fault.lastsForTheAct {
            tasks.append(Task { try await begin(fault, on: names) })
        }
        // Nothing goes on after a failure.
        for task in tasks { _ = await task.result }
        for task in tasks { try await task.value }
        for disk in stage.slowDisks.values {
            try disk.set(milliseconds: 0)
            try disk.setNameServer(isDead: false)
        }
        try stage.network?.set([:])
        for (fault, names) in planned where fault.kind == .clock {
            try await site.wait(for: "the alarm CLOCK", on: names) { $0.alarms.contains("CLOCK") }
            try await setClock(of: names[0], minutes: 0)
        }
    }

    /// Kills all members, and starts them again when their clocks are so many days further.
    ///
    /// - Parameter meanwhile: runs once the last answers have arrived.
    func switchOff(days: Int, meanwhile: () -> Void) async throws {
        trouble.kill(stage.members)
        trouble.note("all machines are off for \(days) days")
        try site.skip(days: days)
        try await Task.sleep(for: .seconds(3))
        meanwhile()
        for name in stage.members { try trouble.restart(name) }
        try await site.wait(for: "the log time to catch up", on: stage.members) { $0.logTime > site.now - 60_000 }
    }

    private func names(of victim: YearFault.Victim) async throws -> [String] {
        var leader: [String] = []
        try await site.wait(for: "a leader") {
            leader = await stage.leader().map { [$0] } ?? []
            return !leader.isEmpty
        }
        return switch victim {
        case .leader: leader
        case .follower: trouble.one(of: stage.voters.filter { [$0] != leader })
        case .query: trouble.one(of: stage.queryNames)
        case .all: stage.members
        case .node(let name): [name]
        }
    }

    private func begin(_ fault: YearFault, on names: [String]) async throws {
        trouble.note("\(fault.kind.rawValue) \(names.joined(separator: ", "))")
        switch fault {
        case .clock(_, let minutes): try await setClock(of: names[0], minutes: minutes)
        case .fullDisk: try await fill(names[0], of: names[0], until: ["LOW_SPACE", "OUT_OF_SPACE"])
        case .fullLogDisk: try await fill(names[0] + " log", of: names[0], until: ["DISCLOSURES"])
        case .slowDisk(_, let milliseconds): try stage.slowDisks[names[0]]?.set(milliseconds: milliseconds)
        case .slowLinks(_, let milliseconds):
            let slow = LinkCondition(delayMilliseconds: milliseconds)
            try stage.network?.set(Partition.isolate(names[0], of: stage.members).reduce(into: [:]) { $0[$1] = slow })
        case .deadNameServer: for name in names { try stage.slowDisks[name]?.setNameServer(isDead: true) }
        case .kill:
            trouble.kill(names)
            try await Task.sleep(for: .milliseconds(trouble.random.next() % 1_000))
            for name in names { try trouble.restart(name) }
            try await site.wait(for: "a leader", on: names) { $0.leader != 0 }
        }
        trouble.tally.began(fault.kind)
    }

    /// Waits until the node shows that time. The log time must not follow one clock.
    private func setClock(of name: String, minutes: Int) async throws {
        try stage.clocks[name]?.set(milliseconds: site.skippedMilliseconds + minutes * 60_000)
        try await site.wait(for: "the clock of \(name) to move") {
            let client: AdminClient = try .init(endpoints: [site.node(name).adminAddress], tls: stage.tls("admin"))
            defer { client.close() }
            guard let replica = try? await client.call(.nodeStatus, NoBody()).replica,
                let time = try? await client.nodeTime()
            else {
                return false
            }
            guard replica.logTime < site.now + 60_000 else { throw ScenarioFailure("the log time is ahead") }
            try await Task.sleep(for: .milliseconds(100))
            let wanted: Int64 = site.now + Int64(minutes * 60_000)
            return abs(time - wanted) < 60_000
        }
    }

    private func fill(_ disk: String, of name: String, until alarms: Set<String>) async throws {
        defer { stage.disks[disk]?.empty() }
        // The node may free some space of its own.
        try await site.wait(for: "an alarm of the full disk of \(disk)") {
            try stage.disks[disk]?.fill()
            return await !alarms.isDisjoint(with: site.status(name)?.alarms ?? [])
        }
        try await Task.sleep(for: .seconds(1))
    }
}
