import Core
import Glibc
import Harness
import Testing

/// What a node in a container needs without a wrapper.
extension ProcessTests {
    @Test func initWaitsForNodesThatStartLater() async throws {
        let small = try SmallCluster()
        defer { small.end() }
        let log = small.folder + "/init.log"
        let words = ["init", "--nodes", try small.storage.adminAddress, "--query", try small.query.adminAddress]
        let process = try ChildProcess(
            small.cluster.kho, words + ["--timeout", "120s"], environment: small.cluster.environment(as: "admin"),
            output: log, errors: log)
        defer { process.destroy() }
        try await wait(for: "the wait", seconds: 60) { try Files.text(log).contains("waiting for") }
        try small.cluster.startAll()
        #expect(process.wait() == 0, "\((try? Files.text(log)) ?? "")")
    }

    @Test(.enabled(if: Mounting.isPossible, "no right to make namespaces"), arguments: [SIGINT, SIGTERM])
    func khoEndsAtASignalAsTheFirstProcess(_ number: Int32) async throws {
        let small = try SmallCluster()
        defer { small.end() }
        let log = small.folder + "/init.log"
        let words = [small.cluster.kho, "init", "--nodes", try small.storage.adminAddress, "--timeout", "120s"]
        let process = try ChildProcess(
            "/usr/bin/unshare", ["--pid", "--fork", "--kill-child"] + words,
            environment: small.cluster.environment(as: "admin"), output: log, errors: log)
        defer { process.destroy() }
        try await wait(for: "the wait", seconds: 60) { try Files.text(log).contains("waiting for") }
        let children = try Files.text("/proc/\(process.pid)/task/\(process.pid)/children")
        kill(try #require(pid_t(children.prefix { $0.isNumber })), number)
        #expect(process.wait(atMostMilliseconds: 30_000) == 128 + number)
    }

    /// As after a copy by root, and Kubernetes' `fsGroup`.
    @Test(.enabled("needs root") { await OrdinaryUser.mayRun("khod") && geteuid() == 0 })
    func nodesStartOnFilesThatOnlyTheirGroupMayWrite() async throws {
        let small = try SmallCluster(launcher: OrdinaryUser.launcher)
        defer { small.end() }
        try OrdinaryUser.own(small.folder)
        try await small.form()
        for _ in 0..<2 {
            for node in small.cluster.nodes { _ = small.cluster.stop(node.name) }
            for node in small.cluster.nodes {
                let script =
                    "cd \"$0\" && chown -R 0 . && chmod -R g=u . && chown \(OrdinaryUser.id) $(find . -name '*.key') ."
                #expect(try ChildProcess.run("/bin/sh", ["-c", script, node.folder]).status == 0)
            }
            try small.cluster.startAll()
            try await small.succeed(["agency", "list"])
            try await small.succeed(["disclosure", "verify"])
        }
    }

    @Test(.enabled(if: Mounting.isPossible, "no right to mount, so there is no overlay"))
    func aDisclosureLogOnAnOverlayIsToldOrRefused() async throws {
        let small = try SmallCluster()
        let layer = try small.query.folder + "/disclosures"
        defer {
            small.cluster.killAll()
            umount(layer)
            small.end()
        }
        let parts = ["lower", "upper", "work"].map { (name: $0, path: small.folder + "/" + $0) }
        for path in parts.map(\.path) + [layer] { try Files.makeFolder(path) }
        // An overlay cannot have another one as its upper layer, so a machine without a disk there skips this.
        guard mount("layer", layer, "overlay", 0, parts.map { "\($0.name)dir=\($0.path)" }.joined(separator: ",")) == 0
        else {
            try Test.cancel("no overlay can be mounted here")
        }
        let configuration = try small.query.configuration
        let finding = "the disclosure log \(layer) is on an overlay"
        #expect(try small.cluster.run(["config", "check", configuration]).errors.contains(finding))
        try await small.form()
        #expect(try Files.text(small.query.logFile).contains(finding))
        #expect(try small.cluster.run(["cluster", "health"]).output.contains(finding))

        small.cluster.kill("n2")
        let text = try Files.text(configuration)
        let required = "[storage]\nrequire_volumes = true\n"
        try Files.write(
            text.contains("[storage]\n") ? text.replacing("[storage]\n", with: required) : text + required,
            to: configuration)
        let refused = try ChildProcess.run(small.cluster.khod, ["--config", configuration])
        #expect(refused.status == 78 && refused.errors.contains("KHO-8118"), "\(refused.errors)")
    }
}
