import Core
import Harness
import Records
import TestSupport
import Testing

/// A node's disclosure log.
extension ProcessTests {
    @Test func theDisclosureLogOutlivesKillsAndChangedFiles() async throws {
        try await awayFromMidnight()
        let small = try SmallCluster(
            configuration: "[storage]\nsegment_size = \"16MiB\"\nlow_space = \"1MiB\"\n", hasMetrics: true)
        defer { small.end() }
        let (cluster, query) = (small.cluster, try small.query)
        let folder = query.folder + "/disclosures"
        func read() async throws { try await small.succeed(["get", "dan", "KEY-1"], as: "app") }
        func health(says text: String) async throws {
            var last = ""
            try await wait(for: text, seconds: 30, saying: { last }) {
                last = try cluster.run(["cluster", "health"]).output
                return last.contains(text)
            }
        }
        func restart(_ node: LocalCluster.Node, meanwhile: () throws -> Void) throws {
            #expect(cluster.stop(node.name) == 0)
            try meanwhile()
            try cluster.start(node.name)
        }
        func marks() async throws -> [Substring] {
            let year = String(CalendarDate(day: LocalDay(at: WallClock.now()).rawValue).text.prefix(4))
            return try await small.succeed(["disclosure", "marks", year, "-o", "csv"]).matches(of: /[0-9]{6}\.jsonl/)
                .map(\.output)
        }

        try cluster.makeConsumer(agency: "so", system: "app", name: "app")
        try await small.form()
        try Files.write(Self.citizens, to: small.folder + "/register.yaml")
        try await small.succeed(["apply", "--yes", "-f", small.folder + "/register.yaml"])
        try await small.succeed(["put", "dan", "KEY-1", "number=NO-1"], as: "app")

        // The line of an answer outlives a kill, and gets its mark from the file.
        try await read()
        cluster.kill(query.name)
        let first = try #require(Files.names(in: folder).first)
        #expect(try Files.text(folder + "/" + first).contains(#""keys":["KEY-1"]"#))
        try cluster.start(query.name)
        try await read()
        try await wait(for: "compression", seconds: 30, saying: { "" }) { !Files.exists(folder + "/" + first) }

        // A clean stop marks its counts, so a change of them is noticed.
        try restart(query) {
            let last = folder + "/" + (try #require(Files.names(in: folder).sorted().last))
            let text = try Files.text(last)
            #expect(text.contains(#""event":"counts""#))
            try Files.write(text.replacing("KEY-1", with: "KEY-2"), to: last)
        }
        try await health(says: "n2 DISCLOSURES")
        try await read()
        let port = try #require(query.placement.metricsPort)
        try await wait(for: "/readyz under the alarm", seconds: 30, saying: { "" }) {
            let socket = try HTTPSocket(port: port)
            socket.send("GET /readyz HTTP/1.0\r\n\r\n")
            return try socket.answer().status == 200
        }
        #expect(try Files.text(query.dataFolder + "/audit.jsonl").contains("disclosuresBroken"))
        #expect(Set(Files.names(in: folder).map { $0.prefix(16) }).count == 2)
        #expect(try await Set(marks()).isSuperset(of: ["000001.jsonl", "000002.jsonl"]))

        // Without room the node says why it shows no personal data, and answers other reads.
        try restart(query) {
            let text = try Files.text(query.configuration).replacing("\"1MiB\"", with: "\"1024TiB\"")
            try Files.write(text, to: query.configuration)
        }
        try await health(says: "free: free disk space")
        try await small.succeed(["count", "dan"], as: "app")
        let shown = try cluster.run(["get", "dan", "KEY-1", "--timeout", "300ms"], as: "app")
        #expect(shown.status != 0 && !shown.output.contains("NO-1"))
        #expect(try Files.text(query.logFile).contains("this node shows no personal data"))
    }
}
