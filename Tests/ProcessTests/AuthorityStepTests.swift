import Core
import Glibc
import Harness
import Testing

extension ProcessTests {
    /// The authority is changed in an office's directory, from which the files reach nodes and clients late.
    @Test func aStepOfTheAuthoritysChangeThatComesTooEarlyIsRefused() async throws {
        let small = try SmallCluster()
        defer { small.end() }
        let cluster = small.cluster, office = small.folder + "/office"
        try cluster.makeConsumer(agency: "operations", system: "s1", name: "s1")
        try cluster.command(["cert", "renew", "admin", "--days", "2", "--dir", cluster.certificates])
        try await small.form()
        try Files.write("{kind: principal, agency: operations, code: s1}", to: small.folder + "/s1.yaml")
        try await small.succeed(["apply", "-f", small.folder + "/s1.yaml"])
        try #require(try ChildProcess.run("/bin/cp", ["-a", cluster.certificates, office]).status == 0)
        func step(_ words: String...) throws -> CommandResult { try cluster.run(["cert"] + words + ["--dir", office]) }
        func hand(_ files: String...) throws {
            for file in files {
                try Files.write(Files.bytes("\(office)/\(file)"), to: "\(cluster.certificates)/\(file)")
            }
            for node in cluster.nodes { node.process?.signal(SIGHUP) }
        }
        func health(says text: String) async throws {
            var said = ""
            try await wait(for: text, seconds: 30, saying: { said }) {
                said = try cluster.run(["cluster", "health"]).output
                return said.contains(text)
            }
        }

        let list = try cluster.run(["principal", "list", "-o", "csv"])
        #expect(list.errors.split(separator: "\n").count { $0.contains("admin.crt expires at") } == 1, "\(list.errors)")
        #expect(list.output.contains(/admin,administrator,.*Z/), "\(list.output)")
        try await health(says: "your certificate expires: operations/admin in 1 day")

        #expect(try step("ca", "--next").status == 0)
        let early = try step("renew", "--timeout", "6s")
        #expect(early.status == 64 && early.errors.contains("n1, n2 do not trust the new authority"), "\(early.errors)")
        // An administrator who is locked out already learns it from the handshake.
        try cluster.command(["cert", "renew", "admin", "--yes", "--dir", office])
        let own = ["--cert", office + "/admin.crt", "--cert-key", office + "/admin.key", "--ca", office + "/ca.crt"]
        let blind = try cluster.run(["cert", "renew", "--timeout", "3s", "--dir", office] + own)
        #expect(blind.status == 64 && blind.errors.contains("the nodes refuse your certificate"), "\(blind.errors)")
        try hand("ca.crt")
        let renewed = try step("renew")
        try #require(renewed.status == 0, "\(renewed.errors)")
        try hand("n1.crt", "n1.key", "n2.crt", "n2.key", "admin.crt", "admin.key")
        try await health(says: "n1, n2 still trust the old authority too: kho cert ca --only-new")

        // The client has not got its files. A connection counts from the second after the renewal.
        let second = WallClock.now() / 1_000 + 2
        try await wait(for: "the next second", seconds: 5) { WallClock.now() / 1_000 >= second }
        _ = try cluster.run(["count", "none"], as: "s1")
        let late = try step("ca", "--only-new")
        #expect(late.status == 64 && late.errors.contains("operations/s1 still connects"), "\(late.errors)")

        let printed = try ChildProcess.run(
            "/usr/bin/env", ["openssl", "x509", "-in", office + "/ca.crt", "-noout", "-fingerprint", "-sha256"])
        let new = printed.output.drop { $0 != "=" }.filter(\.isHexDigit).lowercased().prefix(8)
        let status = try cluster.command(["cert", "status", "-o", "csv"]).split(whereSeparator: \.isNewline)
        #expect(status.count { $0.hasPrefix("node,") && $0.contains(",\(new),\"\(new), ") } == 2, "\(status)")
        #expect(status.count { $0.hasPrefix("consumer,operations/s1,2") && !$0.contains(new) } == 1, "\(status)")

        _ = cluster.stop("n2")
        let down = try step("ca", "--only-new")
        #expect(down.status == 64 && down.errors.contains("n2 does not answer"), "\(down.errors)")
        let forced = try step("ca", "--only-new", "--yes")
        #expect(forced.status == 0 && forced.errors.contains("warning: n2 does not answer"), "\(forced.errors)")
        try hand("ca.crt")
        try await health(says: "none expires within 30 days")
    }
}
