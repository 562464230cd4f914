import Core
import Glibc
import Harness
import Testing

extension ProcessTests {
    /// `kho-http` before a cluster of its own, whose certificates change and whose leader fails.
    @Suite @Processes struct HTTPReloadTests {
        private struct Service {
            let port, monitor, metrics: Int
            let log: String
            let process: ChildProcess

            @Processes func ask(_ line: String, token: String? = nil) throws -> HTTPAnswer {
                let socket = try HTTPSocket(port: line.contains(" /v1/") ? port : monitor)
                socket.send(line + (token.map { "\r\nHost: a\r\nAuthorization: Bearer \($0)" } ?? "") + "\r\n\r\n")
                return try socket.answer(to: String(line.prefix { $0 != " " }))
            }

            @Processes func says(_ text: String) async throws {
                try await wait(for: text, seconds: 30, saying: { (try? Files.text(log)) ?? "" }) {
                    try Files.text(log).contains(text)
                }
            }

            /// The probe at the metrics port must not say why.
            @Processes func showsOtherMachines(_ status: Int, _ text: String) async throws {
                try await wait(for: "the metrics port to say \(text)", seconds: 30, saying: { "" }) {
                    let socket = try HTTPSocket(port: metrics)
                    socket.send("GET /readyz HTTP/1.0\r\n\r\n")
                    let answer = try socket.answer(to: "GET")
                    return answer.status == status && answer.text == text + "\n"
                }
            }

            @Processes func becomes(_ status: Int) async throws {
                try await wait(for: "/readyz to be \(status)", seconds: 30, saying: { (try? Files.text(log)) ?? "" }) {
                    (try? ask("GET /readyz HTTP/1.0"))?.status == status
                }
            }
        }

        private func start(_ small: SmallCluster, _ name: String, _ more: String) throws -> Service {
            let ports = HeldPort.forGood(3), base = "\(small.folder)/\(name)"
            try Files.write(
                """
                nodes = ["\(try small.query.clientAddress)"]
                url = "http://127.0.0.1"
                [tls]
                certificate = "own.crt"
                key = "own.key"
                ca = "certificates/ca.crt"
                [listen]
                address = "127.0.0.1:\(ports[0])"
                monitor = "127.0.0.1:\(ports[1])"
                metrics = "127.0.0.1:\(ports[2])"
                \(more)
                """, to: base + ".toml")
            let process = try ChildProcess(
                try World.programs + "/kho-http", ["--config", base + ".toml"], output: base + ".out",
                errors: base + ".err")
            return Service(port: ports[0], monitor: ports[1], metrics: ports[2], log: base + ".err", process: process)
        }

        @Test func itTellsTheTruthAndReloadsItsCertificates() async throws {
            let small = try SmallCluster()
            defer { small.end() }
            let (cluster, folder) = (small.cluster, small.cluster.certificates)
            try cluster.issue(.client(role: "gateway", agency: "a1", system: "web", name: "web"))
            func install(_ ends: String...) throws {
                for end in ends { try Files.write(Files.bytes("\(folder)/web\(end)"), to: "\(small.folder)/own\(end)") }
            }
            try install(".crt", ".key")
            try await small.form()
            let file = small.folder + "/catalogue.yaml"
            try Files.write(
                "{kind: agency, code: a1}\n---\n{kind: principal, agency: a1, code: web, role: gateway}", to: file)
            try await small.succeed(["apply", "-f", file])
            let (bus, open) = (
                try start(small, "bus", "[tokens]\nheader = \"Authorization\""), try start(small, "open", "")
            )
            defer { for service in [bus, open] { service.process.destroy() } }
            for service in [bus, open] { try await service.becomes(200) }
            try await bus.showsOtherMachines(200, "ok")
            let probes = ["HEAD /readyz HTTP/1.1", "OPTIONS /readyz HTTP/1.0", "GET /readyz?verbose=1 HTTP/1.1"]
            for line in probes + ["OPTIONS /livez HTTP/1.0"] { #expect(try bus.ask(line).status == 200, "\(line)") }
            #expect(try bus.ask("POST /readyz HTTP/1.0").status == 405)
            func read() throws -> Int { try bus.ask("GET /v1/datasets HTTP/1.1", token: "a.b.c").status }
            #expect(try read() == 401)

            // The node refuses the gateway with the error that it has for a token, on a connection that stays.
            try await small.succeed(["principal", "deactivate", "a1/web"])
            #expect(try read() == 503)
            try await bus.says("kho principal list")
            try await small.succeed(["principal", "activate", "a1/web"])
            try await bus.becomes(200)

            func end() throws -> Substring? {
                try bus.ask("GET /metrics HTTP/1.0").text.split(separator: "\n")
                    .first { $0.hasPrefix("kho_http_certificate_end_timestamp_seconds{file=\"tls.certificate\"}") }
            }
            let before = try #require(try end())
            try cluster.command(["cert", "renew", "web", "--days", "7", "--dir", folder])
            try await small.succeed(["cert", "revoke", "--older-than", "\(folder)/web.crt"])
            #expect(try read() == 503)
            try await bus.says("this certificate of a1/web was revoked")
            let told = try cluster.run([
                "count", "none", "--cert", small.folder + "/own.crt", "--cert-key", small.folder + "/own.key",
            ])
            #expect(told.status == 77 && told.errors.contains("was revoked"), "\(told.errors)")
            try install(".crt")
            bus.process.signal(SIGHUP)
            try await bus.says("are not used, the old ones stay")
            try install(".key")
            #expect(try read() == 401)
            try await bus.says("new certificate files of [tls] are in use")
            #expect(try end() != before)

            // Without a leader only open data is served, as long as it is young enough.
            try await open.becomes(200)
            cluster.kill("n1")
            try await bus.becomes(503)
            #expect(try bus.ask("OPTIONS /readyz HTTP/1.0").status == 503)
            #expect(try open.ask("GET /readyz HTTP/1.0").status == 200)
            #expect(try open.ask("GET /v1/datasets HTTP/1.0").status == 200)
            try await bus.showsOtherMachines(503, "not ready")
        }
    }
}
