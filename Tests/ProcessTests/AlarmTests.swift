import Core
import Glibc
import Harness
import Testing

@testable import kho

/// What status, health and the nodes' logs say of members that are away.
extension ProcessTests {
    /// What each node has written to its log since this was made.
    @Processes private struct NewLines {
        private let begins: [(node: LocalCluster.Node, offset: Int)]

        init(_ world: World) throws {
            begins = try world.cluster.nodes.map { ($0, try Files.bytes($0.logFile).count) }
        }

        /// Whether a line of one of these nodes, or of any, has all these words.
        func contain(_ words: [String], of names: [String]? = nil) throws -> Bool {
            for (node, offset) in begins where names?.contains(node.name) ?? true {
                let lines = String(decoding: try Files.bytes(node.logFile).dropFirst(offset), as: UTF8.self).split(
                    separator: "\n")
                if lines.contains(where: { line in words.allSatisfy { line.contains($0) } }) { return true }
            }
            return false
        }
    }

    @Test func theLogSaysWhoLeadsAndWhoIsAway() async throws {
        let world = try await World.ready()
        let first = try await world.leader()
        let others = world.cluster.storageNodes.filter { $0.name != first }.map(\.name)
        let lines = try NewLines(world)
        world.cluster.kill(first)
        for node in others + world.cluster.queryNodes.map(\.name) {
            try await wait(for: "the next leader in the log of \(node)", seconds: 30) {
                try others.contains { try lines.contain(["elected leader", "leader=\($0)"], of: [node]) }
            }
        }
        try await wait(for: "the loss of \(first)", seconds: 30) {
            try lines.contain(["member lost", "member=\(first)"], of: others)
        }
        try await world.heal()
        try await wait(for: "the return of \(first)", seconds: 30) {
            try lines.contain(["member heard again", "member=\(first)"], of: others)
        }

        // A node looks at its replica now and then, and can only lose a leader that it has seen.
        try await wait(for: "the leader in the log of \(first)", seconds: 30) {
            try others.contains { try lines.contain(["elected leader", "leader=\($0)"], of: [first]) }
        }

        // Without a majority nobody leads.
        let stopped = others.compactMap { world.cluster.node($0)?.process }
        defer { for process in stopped { process.signal(SIGCONT) } }
        for process in stopped { process.signal(SIGSTOP) }
        try await wait(for: "the loss of the leader", seconds: 30) { try lines.contain(["lost leader"], of: [first]) }
    }

    /// The line of a node in the table for scripts.
    private func row(of node: LocalCluster.Node, _ world: World) async throws -> Substring {
        let output = try await world.run(["cluster", "status", "-o", "csv"]).output
        return output.split(whereSeparator: \.isNewline).first {
            $0.split(separator: ",").dropFirst().first == node.name[...]
        } ?? ""
    }

    @Test func aVoterThatDoesNotAnswerTheLeaderIsAnAlarm() async throws {
        let world = try await World.ready()
        let leader = try await world.leader()
        let voter = try #require(world.cluster.storageNodes.first { $0.name != leader })
        let lines = try NewLines(world)
        #expect(try await row(of: voter, world).contains("healthy"))

        let process = try #require(voter.process)
        defer { process.signal(SIGCONT) }
        process.signal(SIGSTOP)
        try await wait(for: "DEAF", seconds: 60) { try await row(of: voter, world).contains("DEAF") }
        let health = try await world.run(["cluster", "health"])
        #expect(
            health.status == 2 && health.output.contains("\(voter.name) DEAF") && health.output.contains(" NO_SPARE"),
            "\(health.output)")
        for alarm in ["DEAF", "NO_SPARE"] { #expect(try lines.contain(["warning", "alarm begins", "alarm=\(alarm)"])) }
        let metrics = try await world.metrics(of: world.leader())
        #expect(metrics["kho_member_follows{member=\"\(voter.name)\"}"] == 0)
        for alarm in ["DEAF", "NO_SPARE"] { #expect(metrics["kho_alarm{alarm=\"\(alarm)\"}"] == 1) }

        process.signal(SIGCONT)
        try await wait(for: "the end of the alarms", seconds: 30) {
            let output = try await world.run(["cluster", "health"]).output
            return output.contains("leader") && !output.contains("DEAF") && !output.contains("NO_SPARE")
        }
        #expect(try await row(of: voter, world).contains("healthy"))
        for alarm in ["DEAF", "NO_SPARE"] { #expect(try lines.contain(["alarm ends", "alarm=\(alarm)"])) }
    }

    /// Its peer port is not where the others look for it, so it hears nobody.
    @Test func aVoterThatAnswersAdministratorsAloneIsNotHealthy() async throws {
        let world = try await World.ready()
        let voter = try #require(world.cluster.storageNodes.last)
        let text = try Files.text(voter.configuration)
        let line = try #require(text.split(separator: "\n").first { $0.hasPrefix("peer = ") })
        world.cluster.kill(voter.name)
        defer { try? Files.write(text, to: voter.configuration) }
        // Told otherwise, the others would find it there.
        let elsewhere = text.replacing(line, with: "peer = \"127.0.0.1:\(HeldPort.forGood(1)[0])\"")
        try Files.write(elsewhere + "\n[advertise]\n\(line)\n", to: voter.configuration)
        try world.start(voter.name)
        try await wait(for: "DEAF", seconds: 60) {
            let row = try await self.row(of: voter, world)
            return row.contains("DEAF") && row.contains("no leader")
        }
        let health = try await world.run(["cluster", "health"])
        #expect(health.status == 2 && health.output.contains("\(voter.name) DEAF (answers here"), "\(health.output)")

        world.cluster.kill(voter.name)
        try Files.write(text, to: voter.configuration)
        try await world.heal()
        try await wait(for: "a healthy voter", seconds: 30) {
            let row = try await self.row(of: voter, world)
            return row.contains("healthy") && !row.contains("DEAF")
        }
    }
}
