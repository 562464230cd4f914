import Core
import NIOSSL
import TestSupport
import TestTLS
import Testing
import Transport

@testable import HTTPGateway

/// What the port for callers does when its certificate files change.
@Suite struct ListenTLSTests {
    private struct Silence: Responder {
        func respond(to request: WebRequest) async -> WebResponse { WebResponse(status: .noContent) }
        func refuse(_ problem: Problem) -> WebResponse { problem.response(url: "") }
        func ended(_ answer: EndedAnswer) {}
    }

    private let files: TestCertificates
    private let tls: ListenTLS

    init() throws {
        files = try TestCertificates.changingAuthority(["web": "kho://thu/gateway/a/web"])
        try files.copy("old-web.pem", to: "own.pem")
        try files.copy("old-web.key", to: "own.key")
        try files.copy("both.pem", to: "clients.pem")
        tls = try ListenTLS(
            .init(certificate: files.path("own.pem"), key: files.path("own.key"), authority: files.path("clients.pem")))
    }

    @Test func onlyFilesThatFitReplaceThoseInUse() throws {
        let first = tls.context.current
        try tls.reload()
        try files.issue("expired", "IP:127.0.0.1", authority: "new", days: -1)
        for (certificate, key, missing) in [
            ("new-web", "old-web", 0), ("new-web", "new-web", 99), ("expired", "expired", 0),
        ] {
            try files.copy("\(certificate).pem", to: "own.pem", missing: missing)
            try files.copy("\(key).key", to: "own.key")
            #expect(throws: StartError.self) { try tls.reload() }
        }
        #expect(tls.context.current === first)
        try files.copy("new-web.pem", to: "own.pem")
        try files.copy("new-web.key", to: "own.key")
        try tls.reload()
        #expect(tls.context.current !== first)
    }

    @Test(arguments: ["-tls1_2", "-tls1_3"], [true, false])
    func onlyAPortThatAsksForNoCertificateResumesSessions(version: String, isOpen: Bool) async throws {
        let open = try ListenTLS(.init(certificate: files.path("own.pem"), key: files.path("own.key"), authority: nil))
        let port = HTTPPort(
            tls: (isOpen ? open : tls).context, timeouts: HTTPTimeouts(milliseconds: 600_000), responder: Silence())
        let number = try await port.start(Endpoint(host: "127.0.0.1", port: 0))
        #expect(try files.isSessionResumed(port: number, as: "new-web", options: version, request: "?\n") == isOpen)
        await port.stop()
    }

    @Test func aCallersConnectionEndsWithItsAuthority() async throws {
        let port = HTTPPort(tls: tls.context, timeouts: HTTPTimeouts(milliseconds: 600_000), responder: Silence())
        let number = try await port.start(Endpoint(host: "127.0.0.1", port: 0))
        func ask(_ client: RawClient) async throws {
            let before = client.received.count
            client.send(Array("GET / HTTP/1.1\r\nHost: a\r\n\r\n".utf8))
            try await until("it is answered") { client.received.count > before }
        }
        let old = try await RawClient(port: number, identity: try files.identity("old-web", authority: "both"))
        let new = try await RawClient(port: number, identity: try files.identity("new-web", authority: "both"))
        for client in [old, new] { try await ask(client) }
        try files.copy("new.pem", to: "clients.pem")
        try tls.reload()
        try await old.waitUntilClosed()
        try await ask(new)
        await port.stop()
    }
}
