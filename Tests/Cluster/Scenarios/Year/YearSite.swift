import AdminWire
import BenchLoad
import Core
import Cryptography
import Harness
import JSON
import KhoClient
import Records

/// The machines of a year, with their installed programs, and the commands that people type there.
///
/// The main site has the voters n1 to n3 and the query nodes n5 and n6. The second site has n4 and n7.
@Director final class YearSite {
    static let standby: String = "n4", secondQuery: String = "n7"
    /// The voter that archives beside the standby.
    static let archiver: String = "n2"
    /// The longest wait for anything that must happen.
    static let patienceSeconds: Int = 180
    /// How often a command is repeated after a refusal. The pause doubles each time.
    private static let repeatsMax: Int = 6

    /// The runs of commands that had to be repeated.
    private(set) var repeated: Int = 0
    /// What an outage has added to all clocks.
    private(set) var skippedMilliseconds: Int = 0
    let stage: Stage
    let trouble: Trouble
    /// Signs the communes' tokens.
    let signingKey: KeyPair = KeyPair()
    private let build: String

    /// All nodes share this folder, which stands for the far store.
    var archive: String { stage.folder + "/archive" }
    var key: String { stage.folder + "/backup.key" }
    /// The time of the machines, in milliseconds since 1970.
    var now: Int64 { WallClock.now() + Int64(skippedMilliseconds) }

    /// The day that is so many from now.
    func day(_ days: Int64) -> String { String(TimestampText.write(now + days * 86_400_000).prefix(10)) }

    func skip(days: Int) throws {
        skippedMilliseconds += days * 86_400_000
        for clock in stage.clocks.values { try clock.set(milliseconds: skippedMilliseconds) }
    }

    /// Installs the old release; starts nothing.
    init(_ run: Run) throws {
        let installed: String = run.folder + "/bin"
        try Files.makeFolder(installed)
        build = run.programs
        for name in ["kho-http", "kho-check"] { try Self.install(name, from: build, in: installed) }
        try Self.install("kho", from: run.release ?? build, in: installed)
        if let release = run.release {
            try Self.install("khod", from: release, in: installed)
        } else {
            try Self.install("khod", from: build, in: installed) { "\($0) --known-level \(Level.oldestServed)" }
        }
        // These kinds give the stage clocks, a spare storage node and a spare query node.
        var kinds: Set<FaultKind> = [.clock, .replaceVoter, .addLearner]
        if run.scenario.network == .proxy { kinds.insert(.slowDisk) }
        stage = try Stage(run.scenario, kinds, folder: run.folder, programs: installed)
        let schedule: Schedule = .init(run.scenario, seconds: run.seconds, seed: run.seed)
        trouble = Trouble(stage, Watch(stage), schedule, seed: run.seed, start: .now())
    }

    private static func install(
        _ name: String, from source: String, in folder: String, command: (String) -> String = { $0 }
    ) throws {
        let path: String = "\(source)/\(name)"
        guard Files.exists(path) else { throw ScenarioFailure("a year needs the program \(path)") }
        let script: String = "#!/bin/sh\nexec " + command("'\(path.replacing("'", with: #"'\''"#))'") + " \"$@\"\n"
        try FileAccess.replace("\(folder)/\(name)", Array(script.utf8), mode: 0o755)
    }

    /// As with packages, a running node keeps its program until its next start.
    func installThisBuild() throws {
        for name in ["kho", "khod"] { try Self.install(name, from: build, in: stage.cluster.programs) }
    }

    /// Forms the main site's cluster, and applies the catalogue.
    func form(seconds: Int) async throws {
        try stage.cluster.command(["node", "backup-key", key])
        for node in stage.cluster.nodes {
            try configure(node.name, "[backup]\nkey = \"\(key)\"")
            if stage.disks[node.name] == nil {
                try stage.mountDisk(of: node.name, at: node.dataFolder, bytes: stage.scenario.diskBytes ?? 256 << 20)
            }
            guard node.role == "query" else { continue }
            try stage.mountDisk(of: node.name + " log", at: node.folder + "/log-disk", bytes: (96 + seconds / 2) << 20)
            try configure(node.name, "[disclosures]\nfolder = \"\(node.folder)/log-disk/log\"")
        }
        try await stage.form()
        for caller in [Caller.owner, .tax, .bank, Caller(agency: "owner", system: "office")] {
            try stage.cluster.makeConsumer(agency: caller.agency, system: caller.system, name: caller.system)
        }
        for text in Citizens.files(trusting: signingKey) { try await kho("apply -f", file("catalogue.yaml", text)) }
    }

    // MARK: Commands

    /// Runs `kho`, and returns its report. The exit statuses for "try again" and "no node answers" repeat it.
    ///
    /// - Parameters:
    ///   - words: the first arguments, separated by blanks.
    ///   - repeating: further exit statuses after which the manual says to repeat the command.
    @discardableResult func kho(
        _ words: String, _ more: String..., as identity: String = "admin", status: Int32 = 0, repeating: [Int32] = []
    ) async throws -> Document {
        let output: [String] = words.hasPrefix("node extract") ? [] : ["-o", "json"]
        let arguments: [String] = words.split(separator: " ").map(String.init) + more + output
        var environment: [String: String] = stage.cluster.environment(as: identity)
        environment["KHO_ADMIN_ENDPOINTS"] = try stage.members.map { try node($0).adminAddress }.joined(separator: ",")
        environment["TMPDIR"] = stage.folder
        // n3 is no member after the failover, so no fault moves its clock.
        if skippedMilliseconds > 0 { environment.merge(stage.clocks["n3"]?.environment ?? [:]) { $1 } }
        let end: ContinuousClock.Instant = .now + .seconds(Self.patienceSeconds)
        var repeats: Int = 0
        while true {
            let result: CommandResult = try await stage.run(
                stage.cluster.kho, arguments, environment: environment, seconds: 3 * Self.patienceSeconds)
            // A refusal can have the status that is expected, but has no report.
            if result.status == status, status == 0 || !result.output.isEmpty {
                trouble.note("kho \(words)")
                return result.output.isEmpty
                    ? .null : try JSONReader.document(Array(result.output.utf8), file: "kho \(words)")
            }
            let failure: String = "kho \(words) ended with \(result.status): \(result.errors)"
            if repeating.contains(result.status) { repeats += 1 }
            guard (repeating + [69, 75]).contains(result.status), repeats <= Self.repeatsMax, .now < end else {
                throw ScenarioFailure(failure + result.output)
            }
            trouble.note(failure)
            repeated += 1
            try await Task.sleep(for: .milliseconds(250 << repeats))
        }
    }

    /// The batches are small, since the leader refuses one that might not fit on the small disks.
    @discardableResult func importRecords(_ records: [Int: YearHistory.Values]) async throws -> Document {
        let path: String = try file("citizens.csv", Citizens.csv(records))
        return try await kho("import \(Citizens.code) --exact --batch 50 --concurrency 2 -f", path, as: "office")
    }

    /// Starts a node with an empty data directory, and adds it without a vote.
    func add(_ name: String) async throws {
        try stage.start(name)
        trouble.watch.returns(name)
        try await wait(for: "\(name) to answer") { await !stage.ask(.nodeStatus, [name]).isEmpty }
        try await kho("member add --learner", node(name).adminAddress, repeating: [1])
        stage.members.append(name)
    }

    /// Runs `kho cluster restart`, and starts each node that has ended cleanly, as systemd does.
    func restart(_ names: [String]) async throws {
        let manager: Task<Void, any Error> = Task {
            while true {
                for name in names where !stage.cluster.isRunning(name) {
                    if try node(name).process?.wait() == 0 { try stage.start(name) }
                }
                try await Task.sleep(for: .milliseconds(50))
            }
        }
        defer { manager.cancel() }
        try await kho("cluster restart " + names.joined(separator: " "), repeating: [2])
    }

    /// Takes a verified backup into the archive, as the timer does. One of a node without a leader does not count.
    @discardableResult func backUp(_ name: String) async throws -> Document {
        var report: Document = .null
        try await wait(for: "a backup of \(name)") {
            let command: [String] = ["node", "backup", "--verify", "--timeout", "3m", "-o", "json", "--local", archive]
            guard await status(name)?.leader ?? 0 != 0 else { return false }
            let result: CommandResult = try await stage.kho(
                command + ["--config", node(name).configuration], seconds: 600)
            guard !result.output.isEmpty else { throw ScenarioFailure("kho node backup: \(result.errors)") }
            report = try JSONReader.document(Array(result.output.utf8), file: "kho node backup")
            return result.status == 0
        }
        trouble.note("kho node backup of \(name)")
        return report
    }

    // MARK: Nodes and files

    func node(_ name: String) throws -> LocalCluster.Node {
        guard let node = stage.cluster.node(name) else { throw ScenarioFailure("there is no node \(name)") }
        return node
    }

    func status(_ name: String) async -> NodeStatus.Replica? {
        await stage.ask(.nodeStatus, [name]).first?.answer.replica
    }

    /// A client that knows the query nodes of both sites.
    func client(as identity: String, deadline: Duration) throws -> KhoClient {
        try stage.client(of: stage.cluster.queryNodes.map(\.clientAddress), deadline, identity)
    }

    func wait(for what: String, _ condition: () async throws -> Bool) async throws {
        try await stage.wait(for: what, seconds: Self.patienceSeconds) {
            if try await condition() { return true }
            // Frequent questions would slow the nodes down.
            try await Task.sleep(for: .milliseconds(50))
            return false
        }
    }

    /// Waits until the status of each of these nodes has met the condition.
    func wait(for what: String, on names: [String], _ condition: (NodeStatus.Replica) -> Bool) async throws {
        for name in names { try await wait(for: "\(what) on \(name)") { await status(name).map(condition) == true } }
    }

    /// A member whose state differs from the others' rebuilds it within seconds. Only its audit file then tells of that.
    func lookForRepairs() {
        for node in stage.cluster.nodes where trouble.lines(node, "damaged") + trouble.lines(node, "rebuilt") > 0 {
            trouble.watch.found("\(node.name) has found its state damaged or different")
        }
    }

    /// Adds a table to a node's configuration.
    func configure(_ name: String, _ table: String) throws {
        let path: String = try node(name).configuration
        try Files.write(Files.text(path) + "\n" + table + "\n", to: path)
    }

    /// The last index that the names of a cluster's pieces show.
    func lastArchivedIndex(of cluster: String) -> UInt64 {
        func paths(in folder: String) -> [String] { Files.names(in: folder).map { "\(folder)/\($0)" } }
        let names = paths(in: "\(archive)/pieces/\(cluster)").flatMap(paths).flatMap(Files.names)
        return names.compactMap { UInt64($0.dropLast(".piece".count).suffix(12)) }.max() ?? 0
    }

    /// Empties the data directory of a node that is down.
    func empty(_ name: String) throws {
        let folder = try node(name).dataFolder
        for entry in Files.names(in: folder) { FileAccess.removeTree("\(folder)/\(entry)") }
    }

    /// Writes a file, and returns its path.
    func file(_ name: String, _ text: String) throws -> String {
        try Files.write(text, to: "\(stage.folder)/\(name)")
        return "\(stage.folder)/\(name)"
    }

    /// The files of a node that contain the text.
    func files(of name: String, with text: String) async throws -> [String] {
        var found: [String] = []
        // grep fails if the node removes a file meanwhile.
        try await wait(for: "a search of the files of \(name)") {
            let grep: [String] = ["LC_ALL=C", "grep", "-rlF", text, try node(name).folder + "/", "--exclude=*.image"]
            let result: CommandResult = try await stage.run("/usr/bin/env", grep, seconds: Self.patienceSeconds)
            found = result.output.split(separator: "\n").map(String.init)
            return result.status <= 1
        }
        return found
    }
}

extension Document {
    /// A member that a command's report must have.
    func required(_ name: String) throws -> String {
        guard let text = self[name]?.string else { throw lacking(name) }
        return text
    }

    func number(_ name: String) throws -> UInt64 {
        guard let number = self[name]?.int else { throw lacking(name) }
        return UInt64(number)
    }

    private func lacking(_ name: String) -> ScenarioFailure {
        .init("there is no \(name) in \(JSONWriter.compact(self))")
    }
}
