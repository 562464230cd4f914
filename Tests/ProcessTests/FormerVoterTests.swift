import Core
import Harness
import Testing

@testable import kho

/// What commands and probes say of a voter without its data, of a removed one, and without a quorum.
extension ProcessTests {
    @Test func aNodeThatCannotTakePartIsNotTakenForOneThatCan() async throws {
        let members = try await Members(storage: 3)
        defer { members.end() }
        let cluster = members.cluster, node = try #require(cluster.node("n3"))

        try await members.succeed(["cluster", "verify", "--quick"])
        cluster.kill("n3")
        _ = try ChildProcess.run("/bin/mv", [node.dataFolder, node.dataFolder + ".away"])
        try cluster.start("n3")
        try await Self.patience("n3 to answer") { await members.status("n3") != nil }
        for command in [["node", "rebuild", "n3"], ["node", "rebuild", "n3", "--yes"], ["member", "promote", "n3"]] {
            let result = try cluster.run(command)
            #expect(result.status == 1 && result.errors.contains("kho member replace n3 --by"), "\(result.errors)")
        }

        // It is removed while it is down, and comes back with its data.
        cluster.kill("n3")
        try await members.succeed(["member", "remove", "n3", "--yes"])
        FileAccess.removeTree(node.dataFolder)
        _ = try ChildProcess.run("/bin/mv", [node.dataFolder + ".away", node.dataFolder])
        try cluster.start("n3")
        let port = try #require(node.placement.metricsPort)
        try await Self.patience("n3 to say that it is refused") {
            guard let socket = try? HTTPSocket(port: port) else { return false }
            socket.send("GET /readyz HTTP/1.0\r\n\r\n")
            return try socket.answer().text.contains("refused by other nodes")
        }
        let old = try cluster.run(["member", "list", "--admin-endpoints", node.adminAddress])
        #expect(old.status == 2 && old.errors.contains("its list may be old"), "\(old.errors)")
        #expect(try !cluster.run(["member", "list"]).errors.contains("may be old"))

        // Without a quorum a dry run ends as its command does; without any cluster it checks the syntax.
        for name in ["n2", "n3"] { cluster.kill(name) }
        let file = node.dataFolder + ".yaml"
        try Files.write("kind: agency\ncode: a\nname: A\n", to: file)
        let apply = ["apply", "-f", file, "--dry-run"]
        for command in [apply, ["agency", "delete", "a"], ["delete", "d", "k"], ["delete", "d", "k", "--dry-run"]] {
            let result = try cluster.run(command + ["--timeout", "1s"])
            #expect(result.status == 69, "\(command): \(result.errors)")
        }
        let alone = try ChildProcess.run(cluster.kho, apply, environment: ["HOME": node.dataFolder])
        #expect(alone.status == 2 && alone.errors.contains("only the syntax"), "\(alone.errors)")

        // It moves, and its certificate names the old address.
        #expect(try !cluster.run(["config", "check", node.configuration]).errors.contains("does not name"))
        let moved = try Files.text(node.configuration).replacing("127.0.0.1", with: "127.0.0.2")
        try Files.write(moved, to: node.configuration)
        let check = try cluster.run(["config", "check", node.configuration])
        #expect(check.status == 0 && check.errors.contains("the advertised host 127.0.0.2"), "\(check.errors)")
        #expect(
            ConfigCommand.Check.name("::1", covers: "0:0::1") && ConfigCommand.Check.name("*.a.vn", covers: "N.a.vn"))
    }
}
