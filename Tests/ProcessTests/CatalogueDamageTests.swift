import Core
import Harness
import Testing

/// A bit of the catalogue flips on one node's disk.
extension ProcessTests {
    /// Registers an agency, and flips a bit of its name on the node, which goes on running.
    private func damageCatalogue(of name: String, _ members: Members) async throws {
        let file: String = members.cluster.folder + "/agency.yaml"
        try Files.write("{kind: agency, code: a, name: canary-agency}\n", to: file)
        try await members.succeed(["apply", "-f", file])
        try await members.succeed(["cluster", "verify", "--quick"])
        #expect(try rot("canary-agency", at: try #require(members.cluster.node(name))) > 0)
    }

    @Test(arguments: [1, 3]) func aNodeWithADamagedCatalogueRepairsItself(voters: Int) async throws {
        let members = try await Members(storage: voters, founders: voters)
        defer { members.end() }
        let node = try #require(members.cluster.node("n1"))
        try await damageCatalogue(of: "n1", members)
        let verify = try members.cluster.run(["cluster", "verify"])
        // The node's own comparison may come first.
        if verify.status == 0 { #expect(audit(node, "damaged") == 1) } else { #expect(verify.errors.contains("n1")) }
        try await Self.patience("n1 to be rebuilt") { self.audit(node, "rebuilt") > 0 }
        try await members.succeed(["cluster", "verify"])
    }

    /// The values of the first level have no checksums, so only a comparison finds the damage.
    @Test func aDisputeFailsHealthVerifyAndUpgradeUntilANodeIsRebuilt() async throws {
        let members = try await Members(storage: 1, founders: 1, older: ["n1", "n2"], level: .first)
        defer { members.end() }
        let cluster: LocalCluster = members.cluster
        for name in ["n1", "n2"] {
            #expect(cluster.stop(name) == 0)
            try cluster.start(name)
        }
        try await members.succeed(["cluster", "verify", "--quick"])
        // The first administrator's agency.
        #expect(try rot("operations", at: try #require(cluster.node("n2"))) > 0)
        for command in [["verify"], ["upgrade", "--yes"]] {
            let refused = try cluster.run(["cluster"] + command)
            #expect(refused.status == 2)
            #expect(refused.errors.contains("n2  differs in the catalogue"), "\(refused.errors)")
        }
        try await Self.patience("the alarm") {
            await members.status("n2")?["alarms"]?.array?.contains("DISPUTED") == true
        }
        let health = try cluster.run(["cluster", "health"])
        #expect(health.status == 2)
        #expect(health.output.contains("n2 DISPUTED"))
        try await members.succeed(["node", "rebuild", "n2", "--yes"])
        #expect(try !cluster.run(["cluster", "health"]).output.contains("DISPUTED"))
        try await members.succeed(["cluster", "upgrade", "--yes"])
        try await members.succeed(["cluster", "verify"])
    }
}
