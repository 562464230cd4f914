import Core
import Harness
import Testing

/// A cluster whose nodes come from the last release, as an administrator upgrades it by commands.
extension ProcessTests {
    @Test func aClusterInUseIsUpgradedWhenSomebodySaysSo() async throws {
        let members = try await Members(storage: 1, founders: 1, older: ["n1", "n2"])
        defer { members.end() }
        let cluster = members.cluster, last = Level.oldestServed, newest = Int64(Level.newest.rawValue)
        let nothing = try cluster.run(["cluster", "upgrade", "--yes"])
        #expect(nothing.status == 0 && nothing.errors.contains("no level above \(last)"), "\(nothing.errors)")
        let objects = cluster.folder + "/objects.yaml"
        try Files.write(
            """
            {kind: agency, code: a}
            ---
            {kind: data, code: d, owner: a, class: open, fields: [{name: f, kind: string, sensitivity: public}]}

            """, to: objects)
        try await members.succeed(["apply", "-f", objects])

        func install(_ name: String) async throws {
            #expect(cluster.stop(name) == 0)
            try cluster.start(name)
            try await Self.patience("\(name) to answer") { await members.status(name)?["knownLevel"]?.int == newest }
        }
        try await install("n1")
        let early = try cluster.run(["cluster", "upgrade", "--yes"])
        #expect(early.status == 2 && early.errors.contains("n2 runs khod"), "\(early.errors)")
        try await install("n2")
        try await members.succeed(["cluster", "verify", "--quick", "--timeout", "20s"])
        // A cluster in use keeps its way back until somebody says otherwise.
        let forming = ["init", "--nodes", members.address("n1"), "--query", members.address("n2")]
        let again = try cluster.run(forming)
        #expect(again.status == 0 && again.errors.contains("stays at level \(last) of \(newest)"), "\(again.errors)")
        #expect(try cluster.command(["cluster", "status"]).contains("level \(last) of \(newest): kho cluster upgrade"))
        let asked = try cluster.run(["cluster", "upgrade"])
        #expect(asked.status == 64 && asked.errors.contains("level \(last) to \(newest)"), "\(asked.errors)")
        #expect(try cluster.command(["cluster", "upgrade", "--yes", "-o", "json"]).contains("\"level\": \(newest)"))
        #expect(try cluster.command(["cluster", "status"]).split(separator: "\n")[0].hasSuffix("  level \(newest)"))
    }
}
