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

    @Test func aDisputeFailsHealthVerifyAndUpgradeUntilANodeIsRebuilt() async throws {
        let members = try await Members(storage: 1, founders: 1, older: ["n1", "n2"])
        defer { members.end() }
        let cluster: LocalCluster = members.cluster
        for name in ["n1", "n2"] {
            #expect(cluster.stop(name) == 0)
            try cluster.start(name)
        }
        try await damageCatalogue(of: "n2", members)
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
        for (name, isSound) in [("n1", true), ("n2", false)] {
            // A running node has its catalogue in memory.
            #expect(cluster.stop(name) == 0)
            try cluster.start(name)
            let folder: String = cluster.folder + "/catalogue-" + name
            try await members.succeed([
                "catalogue", "export", "--to", folder, "--admin-endpoints", members.address(name),
            ])
            let texts: [String] = Files.names(in: folder).compactMap { try? Files.text(folder + "/" + $0) }
            #expect(texts.joined().contains("canary-agency") == isSound)
        }
        try await members.succeed(["node", "rebuild", "n2", "--yes"])
        #expect(try !cluster.run(["cluster", "health"]).output.contains("DISPUTED"))
        try await members.succeed(["cluster", "upgrade", "--yes"])
        try await members.succeed(["cluster", "verify"])
    }
}
