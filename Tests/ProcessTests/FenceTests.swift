import Admission
import Core
import Harness
import NodeFiles
import Testing

/// The main site is the voter n1 and the query node n4. n2 is its standby. n3, n5 and n6 are spare.
@Processes private final class Sites: OwnCluster {
    init() throws {
        try super.init(name: "sites")
        let configuration = "\n[consensus]\ntick_milliseconds = 20\n[backup]\nkey = \"../backup.key\"\n"
        try makeNodes(storage: 3, query: 3, configuration: configuration)
        try cluster.command(["node", "backup-key", key])
    }

    var key: String { cluster.folder + "/backup.key" }

    func node(_ name: String) throws -> LocalCluster.Node { try #require(cluster.node(name)) }
    func admin(_ name: String) throws -> String { try node(name).adminAddress }
    func start(_ names: String...) throws { for name in names { try cluster.start(name) } }

    /// Runs `kho` with the administration address of one node, and the client addresses of these.
    func kho(_ line: String, at name: String, clients: [String] = []) throws -> CommandResult {
        var variables = cluster.environment(as: "admin")
        variables["KHO_ADMIN_ENDPOINTS"] = try admin(name)
        let addresses = try clients.map { try node($0).clientAddress }
        variables["KHO_ENDPOINTS"] = addresses.isEmpty ? nil : addresses.joined(separator: ",")
        return try ChildProcess.run(cluster.kho, line.split(separator: " ").map(String.init), environment: variables)
    }

    /// Repeats the command until it ends with this status and says the text. Returns all that it said.
    @discardableResult
    func until(
        _ line: String, at name: String, clients: [String] = [], status: Int32 = 0, says text: String = ""
    ) async throws -> String {
        var last = ""
        try await wait(for: "kho \(line) at \(name)", seconds: 60, saying: { last }) {
            let result = try self.kho(line, at: name, clients: clients)
            last = result.output + result.errors
            return result.status == status && (text.isEmpty || last.contains(text))
        }
        return last
    }

    func ledger(_ name: String) throws -> FenceLedger { try FenceLedger.open(in: try node(name).dataFolder) }

    func recover(_ name: String, _ options: String...) throws {
        cluster.kill(name)
        let configuration = try node(name).configuration
        FileAccess.removeTree(try node(name).dataFolder + "/lost")
        try cluster.command(["node", "recover", "--config", configuration, "--cluster", "sites"] + options)
        try start(name)
    }

    /// Forms the main site with n2 as its standby.
    func form() async throws {
        try start("n1", "n2", "n4")
        try await until("init --nodes \(try admin("n1")) --query \(try admin("n4"))", at: "n1")
        try await add("n2", at: "n1")
    }

    @discardableResult
    func add(_ name: String, at leader: String) async throws -> String {
        try start(name)
        let said = try await until("member add --learner \(try admin(name))", at: leader)
        try await until("cluster verify --quick", at: leader)
        return said
    }
}

extension ProcessTests {
    @Test func theMainSiteBootsAfterAFailover() async throws {
        let sites = try Sites()
        defer { sites.end() }
        try await sites.form()
        // Without a quorum it checks a fence with the catalogue of its last checkpoint.
        _ = sites.cluster.stop("n4")
        sites.cluster.killAll()
        try sites.recover("n2")
        let old = try #require(try sites.ledger("n2").predecessors.first).cluster
        #expect(try await sites.add("n5", at: "n2").contains("the old cluster \(old) is fenced"))

        // The successor of the successor still shows the fence.
        sites.cluster.killAll()
        try sites.recover("n2")
        #expect(try await sites.add("n6", at: "n2").contains("is fenced"))
        try await wait(for: "both fences on n6", seconds: 30) { try sites.ledger("n6").fences.count == 2 }

        // The old query node boots alone, and no node that it calls runs. Clients go to their next address.
        sites.cluster.kill("n2")
        try sites.start("n4")
        try await sites.until("cluster health", at: "n4", status: 2, says: "has replaced this one")
        try await sites.until("get d k", at: "n2", clients: ["n4"], status: 69, says: "Connection refused")
        try sites.start("n2")
        try await wait(for: "the next address", seconds: 30) {
            try sites.kho("get d k", at: "n2", clients: ["n4", "n6"]).status != 69
        }
        try await wait(for: "the fence on the disk", seconds: 30) { try !sites.ledger("n4").inForce(on: old).isEmpty }

        // The old voter hears of it from the query node, which has restarted, while the successor is down.
        sites.cluster.killAll()
        try sites.start("n1", "n4")
        try await sites.until("agency list", at: "n1", status: 1, says: "this node is fenced by cluster")
        let backup = "node backup n1 \(sites.cluster.folder)/b.kho"
        try await sites.until(backup, at: "n1", status: 2, says: "its data is of")

        #expect(try sites.kho("cluster unfence", at: "n1").status == 64)
        try await sites.until("cluster unfence --yes", at: "n1")
        try sites.start("n2")
        try await sites.until("cluster health", at: "n2", status: 2, says: "run kho cluster fence \(old)")
        try await sites.until("agency list", at: "n1", status: 2, says: "answer as different clusters")
        try await wait(for: "the client port", seconds: 30) {
            try sites.kho("get d k", at: "n1", clients: ["n4"]).status != 69
        }

        try await sites.until("cluster fence \(old)", at: "n2")
        try await sites.until("agency list", at: "n1", status: 1, says: "this node is fenced by cluster")
        try await wait(for: "no unfenced caller", seconds: 30) {
            try !sites.kho("cluster health", at: "n2").output.contains("is not fenced")
        }

        _ = sites.cluster.stop("n1")
        sites.cluster.killAll()
        let recovery = try sites.kho("node recover --dry-run --config \(try sites.node("n1").configuration)", at: "n1")
        #expect(recovery.status == 1)
        #expect(recovery.errors.contains("which has fenced this node"))
    }

    @Test func noTrialStopsTheRunningCluster() async throws {
        let sites = try Sites()
        defer { sites.end() }
        let backup = sites.cluster.folder + "/b.kho"
        try await sites.form()
        try await sites.until("node backup n1 \(backup)", at: "n1")
        let spare = try sites.node("n3").configuration
        try sites.cluster.command(["node", "restore", backup, "--backup-key", sites.key, "--config", spare])
        try sites.start("n3")
        #expect(try await sites.add("n5", at: "n3").contains("still runs, so this one is a trial"))

        // The same while the trial cannot reach the running cluster.
        for name in ["n1", "n2", "n4"] { _ = sites.cluster.stop(name) }
        try await sites.until("member add --learner \(try sites.admin("n5"))", at: "n3", says: "has no address of")
        try sites.start("n1", "n2", "n4")
        try await sites.until("cluster verify --quick", at: "n1")

        // The running cluster calls this one, which has its standby's address.
        try sites.recover("n2", "--force")
        try await sites.until("cluster health", at: "n2", status: 2, says: "is not fenced")
        #expect(try await sites.add("n6", at: "n2").contains("is a trial and stops nothing"))

        for name in ["n2", "n3"] { #expect(try sites.ledger(name).fences.isEmpty) }
        for name in ["n1", "n4"] { #expect(try sites.ledger(name).isEmpty) }
        try await sites.until("agency list", at: "n4", status: 2, says: "answer as different clusters")

        // An administrator's word stops the old nodes, although they call no node of that cluster.
        let old = try #require(try sites.ledger("n3").predecessors.first).cluster
        try await sites.until("cluster fence \(old)", at: "n3")
        try await sites.until("agency list", at: "n1", status: 1, says: "this node is fenced by cluster")
    }
}
