import Glibc
import Harness
import Testing

extension ProcessTests {
    /// `kho-http` as a process.
    @Suite @Processes struct HTTPProcessTests {
        @Test func overTLSOnlyWhoShowsACertificateIsHeard() async throws {
            let http = try await HTTPWorld.ready()
            let service = try await HTTPWorld.start(
                "http-lgsp", tokens: "Authorization", asksForCertificates: true, http.world)
            defer { service.process.destroy() }
            let certificates = http.world.cluster.certificates
            func curl(_ arguments: [String]) throws -> CommandResult {
                let url = "https://127.0.0.1:\(service.port)/v1/datasets/mo"
                let common = [
                    "-sS", "--cacert", certificates + "/ca.crt", "-w", "%{http_code}", "-o", "/dev/null", url,
                ]
                return try ChildProcess.run("/usr/bin/curl", common + arguments)
            }
            let identity = ["--cert", certificates + "/tax.crt", "--key", certificates + "/tax.key"]
            let token = ["-H", "Authorization: Bearer \(http.reader)"]
            #expect(try curl(identity + token).output == "200")
            #expect(try curl(identity).output == "401")
            let stranger = try curl(token)
            #expect(stranger.status != 0 && stranger.output == "000")
            // Without TLS there is no answer either.
            let plain = try HTTPSocket(port: service.port)
            plain.send("GET /v1/datasets/mo HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(http.reader)\r\n\r\n")
            #expect(throws: Failure.self) { try plain.answer() }
        }

        /// The exit codes of `kho-http --help`.
        @Test func itEndsAsItsManualSays() async throws {
            let http = try await HTTPWorld.ready()
            let program = try World.programs + "/kho-http"
            let good = "\(http.open.files).toml", bad = http.world.folder + "/http-bad.toml"
            func run(_ arguments: [String]) async throws -> CommandResult {
                try await http.world.begin(program: program, arguments, name: "http-trial").end(seconds: 20)
            }
            #expect(try await run(["--config", good, "--check"]).status == 0)
            #expect(try await run(["--none"]).status == 64)
            let taken = try await run(["--config", good])
            #expect(taken.status == 69 && taken.errors.contains("127.0.0.1:\(http.open.port)"))
            #expect(try await run(["--config", http.world.folder + "/none.toml"]).status == 78)
            try Files.write(try Files.text(good) + "\nclients = 1", to: bad)
            #expect(try await run(["--config", bad, "--check"]).status == 78)

            let service = try await HTTPWorld.start("http-open", http.world)
            let waiting = try HTTPSocket(port: service.port)
            service.process.signal(SIGTERM)
            try waiting.end()
            #expect(service.process.wait(atMostMilliseconds: 20_000) == 0)
        }
    }
}
