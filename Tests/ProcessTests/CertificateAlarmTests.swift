import Core
import Harness
import Testing

extension ProcessTests {
    /// It begins 30 days before a node's certificate ends, and ends with new files.
    @Test func aCertificateThatEndsIsAnAlarm() async throws {
        let small = try SmallCluster()
        defer { small.end() }
        let cluster = small.cluster, node = try small.storage
        let issue = [
            "cert", "node", "--name", node.name, "--host", "127.0.0.1", "--dir", cluster.certificates, "--force",
        ]
        try cluster.command(issue + ["--days", "20"])
        try await small.form()
        func health() throws -> CommandResult { try cluster.run(["cluster", "health"]) }
        try await wait(for: "the alarm", seconds: 30, saying: { (try? Files.text(node.logFile)) ?? "" }) {
            try Files.text(node.logFile).contains("alarm=CERTIFICATE")
        }
        let warning = try health()
        #expect(warning.output.contains("n1 in 19 days; kho cert renew"), "\(warning.output)\(warning.errors)")
        try cluster.command(["cert", "renew", "--dir", cluster.certificates])
        try await wait(for: "its end", seconds: 30) {
            try Files.text(node.logFile).split(separator: "\n")
                .contains { $0.contains("alarm ends") && $0.contains("alarm=CERTIFICATE") }
        }
        #expect(try health().output.contains("none expires within 30 days"))
    }
}
