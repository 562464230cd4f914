import Core
import Glibc
import Harness
import JSON
import Testing

/// The clients of all languages find the same, whatever happens to the nodes.
@Suite(.serialized) @Processes struct ConformanceTests {
    /// Starts the programs of the clients that `KHO_CLIENTS` names, or of those that need nothing installed.
    private static func programs(for repository: Repository, byName: Bool = false) throws -> [StepProgram] {
        let clients = Repository.checkout + "/Sources/Clients"
        let commands = [
            "swift": try BuiltPrograms.folder + "/kho-steps", "python": clients + "/Python/conformance",
            "java": clients + "/Java/conformance", "dotnet": clients + "/DotNet/conformance",
        ]
        let hasJava = try ChildProcess.run("/bin/sh", ["-c", "command -v javac"]).status == 0
        let names = getenv("KHO_CLIENTS").map { String(cString: $0) } ?? "swift,python" + (hasJava ? ",java" : "")
        let (settings, resolver) = (try repository.settings(byName: byName), byName ? try repository.resolver() : nil)
        return try names.split { $0 == "," || $0 == " " }.map(String.init).map { name in
            try StepProgram(
                name, #require(commands[name]), settings: settings, in: repository.folder(for: name),
                preloading: resolver)
        }
    }

    /// The same steps for all at the same time, while one node after the other is killed. Each write is applied once: a second time, its condition
    /// would not hold. Then catalogue, certificates and quorum change under the same clients.
    @Test func allClientsFindTheSameWhileNodesAreKilled() async throws {
        let repository = try await Repository()
        defer { repository.end() }
        let programs = try Self.programs(for: repository)
        defer { for program in programs { program.destroy() } }

        // Quietly at first: what differs then is no matter of nodes.
        try await Self.go(programs, round: 0)
        let killing = Task { @Processes in
            defer { repository.isQuiet = true }
            for name in ["n4", "n1", "n5", "n2", "n3"] { try await repository.kill(name) }
        }
        var round = 0
        repeat {
            round += 1
            try await Self.go(programs, round: round)
        } while !repository.isQuiet
        try await killing.value
        try await Self.followChanges(programs, repository)
        for program in programs { try await program.finish() }
    }

    /// All calls are in flight together during an interruption. After it each is made by a caller of its own, so that
    /// no other call has repaired anything for it.
    @Test func allClientsFindTheSameThroughEveryInterruption() async throws {
        let repository = try await Repository()
        defer { repository.end() }
        let calls = try Step.all(of: "calls.jsonl", for: "")
        try repository.admitBus(for: calls.compactMap(\.caller))
        for event in calls.compactMap(\.event) { try repository.perform(event) }
        let programs = try Self.programs(for: repository)
        defer { for program in programs { program.destroy() } }

        for interruption in try Step.all(of: "interruptions.jsonl", for: "").compactMap(\.event) {
            let name = try #require(interruption["say"]?.string)
            func run(_ time: String, _ choose: ([Step]) -> [Step]) throws -> [Task<Void, any Error>] {
                try programs.map { program in
                    let all = try Step.all(of: "calls.jsonl", for: "\(program.name) \(time) \(name)")
                    let steps = choose(all.filter { $0.event == nil })
                    return Task { @Processes in for step in steps { try await Self.check(program, step) } }
                }
            }
            for time in ["during", "after"] { for task in try run(time, { [$0[0]] }) { try await task.value } }
            try interruption["begin"].map(repository.perform)
            let running = try run("during") { [Step(together: $0[1...], as: "bus", abandon: interruption["abandon"])] }
            if let seconds = interruption["seconds"]?.int {
                try await Task.sleep(for: .seconds(seconds))
            } else {
                for task in running { try await task.value }
            }
            try interruption["end"].map(repository.perform)
            for task in running { try await task.value }
            for task in try run("after", { Array($0[1...]) }) { try await task.value }
        }
        for program in programs { try await program.finish() }
    }

    @Test func allClientsFindTheirNodeByNameAndAreToldOfARefusedCertificate() async throws {
        let repository = try await Repository()
        defer { repository.end() }
        let programs = try Self.programs(for: repository, byName: true)
        defer { for program in programs { program.destroy() } }
        let steps = try Step.all(of: "names.jsonl", for: "")
        let running = programs.map { program in
            Task { @Processes in for step in steps { try await Self.check(program, step) } }
        }
        for task in running { try await task.value }
        for program in programs { try await program.finish() }
    }

    /// Each program goes through all steps, beside the others.
    private static func go(_ programs: [StepProgram], round: Int) async throws {
        let running = programs.map { program in Task { @Processes in try await go(program, round) } }
        for task in running { try await task.value }
    }

    private static func go(_ program: StepProgram, _ round: Int) async throws {
        for step in try Step.all(of: "steps.jsonl", for: "\(program.name)\(round)") {
            try await check(program, step, amidKills: round > 0)
        }
    }

    /// All programs do a step before any does the next, so that each meets a change with what it knew before.
    private static func followChanges(_ programs: [StepProgram], _ repository: Repository) async throws {
        let lists = try programs.map { try Step.all(of: "changes.jsonl", for: $0.name) }
        for (place, step) in lists[0].enumerated() {
            if let event = step.event {
                if let cause = event["logged"]?.string, let each = event["times"]?.int {
                    try await repository.awaitRefusals(Int(each) * programs.count, because: cause)
                } else {
                    try repository.perform(event)
                }
                continue
            }
            let running = zip(programs, lists).map { program, steps in
                Task { @Processes in try await check(program, steps[place]) }
            }
            for task in running { try await task.value }
        }
    }

    /// Has the program do the step; an issue is recorded unless its answer is what the step expects.
    private static func check(_ program: StepProgram, _ step: Step, amidKills: Bool = false) async throws {
        var line = step.line
        for (name, value) in program.saved { line = line.replacing("\"$\(name)\"", with: JSONWriter.compact(value)) }
        var answer = try JSONReader.document(try await program.answer(to: line), file: program.name)
        // If a node dies with a write, the next one's refusal says nothing of the first attempt. The client must then
        // report an unknown outcome, and only a new call shows the refusal.
        if amidKills, step.expected?["error"] != nil, answer["error"]?.int == 5005 {
            answer = try JSONReader.document(try await program.answer(to: line), file: program.name)
        }
        if let difference = step.difference(answer) {
            let found = JSONWriter.compact(answer).prefix(600)
            Issue.record("\(program.name): \(line)\nanswered \(found)\n\(difference)\n\(program.messages)")
        }
        let kept = answer["since"] ?? answer["version"] ?? answer["index"]
        if let name = step.name { program.saved[name] = kept ?? .int(0) }
    }

    /// The vectors of the protocol, and what the Python client refuses by itself.
    @Test func thePythonClientPassesTheVectors() throws {
        let folder = Repository.checkout + "/Sources/Clients/Python"
        let tests = try ChildProcess.run("/bin/sh", ["-c", "cd \"$0\" && exec python3 -B -m unittest", folder])
        #expect(tests.status == 0, "\(tests.errors)")
    }

    /// The short form of `Tests/Copy/run`: `kho-copy` with real nodes and SQLite.
    @Test func aWholeCopyEqualsAScan() throws {
        let programs: String = try BuiltPrograms.folder
        let words: [String] = ["KHO_TESTED_BIN=\(programs)", Repository.checkout + "/Tests/Copy/run", "--short"]
        let tests = try ChildProcess.run("/usr/bin/env", words, timeoutMilliseconds: 300_000)
        #expect(tests.status == 0, "\(tests.errors)")
    }
}
