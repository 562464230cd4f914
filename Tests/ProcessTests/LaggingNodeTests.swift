import Core
import Glibc
import Harness
import Testing

extension ProcessTests {
    /// The system's tracer holds the storage node's apply lane, as the backlog of a large import does.
    @Test(.enabled(if: access("/usr/bin/strace", X_OK) == 0))
    func aNodeThatIsBehindNeitherHoldsUpAWithdrawalNorUndoesIt() async throws {
        let small = try SmallCluster()
        defer { small.end() }
        try await small.form()
        let (storage, query) = (try small.storage, try small.query)
        let (first, file) = (["--admin-endpoints", storage.adminAddress], small.folder + "/objects.yaml")
        try Files.write("- {kind: agency, code: a}\n- {kind: principal, agency: a, code: s}\n", to: file)
        try await small.succeed(["apply", "-f", file])

        let pid = try #require(storage.process?.pid)
        let found = try ChildProcess.run("/bin/sh", ["-c", "grep -lx kho-apply /proc/\(pid)/task/*/comm"]).output
        let thread = String(try #require(found.split(separator: "/").dropLast().last))
        let tracer = try ChildProcess(
            "/usr/bin/strace", ["-e", "inject=pwrite64,writev:delay_enter=600s", "-o", "/dev/null", "-p", thread],
            errors: small.folder + "/strace")
        defer { tracer.destroy() }
        try await wait(for: "the tracer", seconds: 30) {
            try !Files.text("/proc/\(pid)/task/\(thread)/status").contains("TracerPid:\t0")
        }
        try Files.write("{kind: agency, code: b}\n", to: file)
        try await small.succeed(["apply", "-f", file, "--admin-endpoints", query.adminAddress])
        try await small.succeed(["principal", "deactivate", "a/s"] + first)

        // Without another node, a change waits at the first one until its caller gives up.
        query.process?.signal(SIGSTOP)
        try await wait(for: "an unknown outcome", seconds: 60) {
            try small.cluster.run(["principal", "activate", "a/s", "--timeout", "3s"] + first).errors.contains(
                "KHO-5005")
        }
        query.process?.signal(SIGCONT)
        try await small.succeed(["status"])
        tracer.destroy()
        try await wait(for: "its audit line", seconds: 30) {
            try small.cluster.run(["audit", "-o", "json"]).output.contains("\"activate")
        }
        let shown = try await small.succeed(["principal", "show", "a/s", "-o", "yaml"])
        #expect(shown.contains("active: false"), "\(shown)")
    }
}
