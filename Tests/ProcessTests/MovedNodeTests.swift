import Console
import Core
import Harness
import JSON
import KhoClient
import Testing

/// Nodes that are reached elsewhere than the cluster knows.
extension ProcessTests {
    @Test func whoMovesANodeChangesItsConfigurationAlone() async throws {
        let members = try await Members(storage: 3)
        defer { members.end() }
        let moved = try members.move("n2")
        try await members.expect(["n2": moved], of: "the node that moved")

        // n3 says by mistake that it is where n1 is. It is found at its old address, which stays; members are looked at in
        // the order of their numbers, so that n4 is written after n3 was not.
        let n1 = try #require(members.cluster.node("n1")), n3 = try #require(members.cluster.node("n3"))
        _ = members.cluster.stop("n3")
        try Files.write(
            Files.text(n3.configuration) + "\n[advertise]\npeer = \"\(n1.peerAddress)\"\n", to: n3.configuration)
        try members.cluster.start("n3")
        _ = try await members.succeed(["cluster", "verify", "--quick", "--timeout", "20s"])
        let query = try members.move("n4")
        try await members.expect(["n2": moved, "n3": n3.peerAddress, "n4": query], of: "the query node that moved")
        try Files.write("kind: agency\ncode: a1\n", to: members.cluster.folder + "/agency.yaml")
        _ = try await members.succeed(["apply", "-f", members.cluster.folder + "/agency.yaml"])
    }

    @Test func aClusterThatMovedAsAWholeIsToldWhereToLookFirst() async throws {
        let members = try await Members(storage: 3)
        defer { members.end() }
        let names = members.cluster.nodes.map(\.name)
        for name in names { _ = members.cluster.stop(name) }
        var addresses: [String: String] = [:]
        for name in names { addresses[name] = try members.move(name, starts: false) }
        let table = "\n[peers]\n" + names.map { "\($0) = \"\(addresses[$0] ?? "")\"\n" }.joined()
        for node in members.cluster.nodes {
            try Files.write(Files.text(node.configuration) + table, to: node.configuration)
            try members.cluster.start(node.name)
        }
        try await members.expect(addresses, of: "all nodes")
    }
}

extension ProcessTests.Members {
    /// Gives a node another port for its peers. Where it is reached then.
    fileprivate func move(_ name: String, starts: Bool = true) throws -> String {
        let node = try #require(cluster.node(name)), port = try #require(HeldPort.forGood(1).first)
        _ = cluster.stop(name)
        let address = "127.0.0.1:\(port)"
        let text = try Files.text(node.configuration)
        let moved = text.replacing("peer = \"\(node.peerAddress)\"", with: "peer = \"\(address)\"")
        try Files.write(moved, to: node.configuration)
        if starts { try cluster.start(name) }
        return address
    }

    /// Waits until the membership has these peer addresses.
    fileprivate func expect(_ addresses: [String: String], of what: String) async throws {
        var last = ""
        try await wait(for: "the addresses of \(what)", seconds: 40, saying: { last }) {
            let result = try self.cluster.run(["member", "list", "-o", "json"])
            last = result.output + result.errors
            guard result.status == 0 else { return false }
            let list = try JSONReader.document(Array(result.output.utf8), file: "list")["members"]?.array ?? []
            return addresses.allSatisfy { name, address in
                list.contains { $0["name"]?.string == name && $0["peer"]?.string == address }
            }
        }
    }
}
