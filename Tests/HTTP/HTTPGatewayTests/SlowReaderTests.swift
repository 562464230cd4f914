import Core
import NIOSSL
import Synchronization
import TestSupport
import TestTLS
import Testing
import Transport

@testable import HTTPGateway

/// Callers that do not take their answers, over HTTP and HTTPS.
@Suite struct SlowReaderTests {
    /// Answers with as many bytes as the query says: `/?9`.
    private final class Lengths: Responder {
        let asked = Atomic<Int>(0)
        let whole = Atomic<Int>(0)
        let cut = Atomic<Int>(0)

        func respond(to request: WebRequest) async -> WebResponse {
            asked.wrappingAdd(1, ordering: .relaxed)
            let count = request.target.query.first.flatMap { Int($0.name) } ?? 0
            return WebResponse(type: "text/plain", bytes: [UInt8](repeating: 98, count: count))
        }

        func refuse(_ problem: Problem) -> WebResponse { problem.response(url: "") }
        func ended(_ answer: EndedAnswer) {
            if answer.isWhole {
                whole.wrappingAdd(1, ordering: .relaxed)
            } else {
                cut.wrappingAdd(1, ordering: .relaxed)
            }
        }
    }

    private static let certificates = Result {
        let all = try TestCertificates()
        try all.issue("web", "IP:127.0.0.1")
        return all
    }

    private let lengths = Lengths()

    private func start(
        _ isSecure: Bool, _ timeouts: HTTPTimeouts = HTTPTimeouts(), bodyBytes: Int = Limits.webBodyBytesInAll
    ) async throws -> (port: HTTPPort, connect: () async throws -> SlowClient) {
        var contexts: (server: TLSAcceptor, client: NIOSSLContext)?
        if isSecure {
            let files = try Self.certificates.get()
            var settings = TLSConfiguration.makeClientConfiguration()
            settings.trustRoots = .file(files.path("authority.pem"))
            var own = TLSConfiguration.makeServerConfiguration(
                certificateChain: try NIOSSLCertificate.fromPEMFile(files.path("web.pem")).map { .certificate($0) },
                privateKey: .privateKey(try NIOSSLPrivateKey(file: files.path("web.key"), format: .pem)))
            // Otherwise a connection that is closed too early is there for some seconds all the same.
            own.shutdownTimeout = .milliseconds(50)
            contexts = (try TLSAcceptor(own), try NIOSSLContext(configuration: settings))
        }
        let tls = contexts.map { Renewable($0.server, trusting: []) }
        let port = HTTPPort(tls: tls, timeouts: timeouts, bodyBytes: bodyBytes, responder: lengths)
        let number = try await port.start(Endpoint(host: "127.0.0.1", port: 0))
        return (port, { [contexts] in try await SlowClient(port: number, tls: contexts?.client) })
    }

    private func get(_ bytes: Int, _ more: String = "") -> String {
        "GET /?\(bytes) HTTP/1.1\r\nHost: a\r\n\(more)\r\n"
    }

    /// A large answer counts until most of it is taken, and the next one is made then.
    @Test(arguments: [false, true]) func aLargeAnswerCountsUntilItIsTaken(_ isSecure: Bool) async throws {
        let (port, connect) = try await start(isSecure, bodyBytes: 30 << 20)
        let slow = try await connect(), other = try await connect(), third = try await connect()
        slow.send(String(repeating: get(20_000_000), count: 8))
        try await slow.begin()
        other.send(get(20_000_000, "Connection: close\r\n"))
        #expect(String(decoding: try await other.rest().prefix(13), as: UTF8.self) == "HTTP/1.1 503 ")
        #expect(lengths.asked.load(ordering: .relaxed) == 2)
        slow.close()
        try await until("its answer is given up") { lengths.cut.load(ordering: .relaxed) == 1 }
        third.send(get(20_000_000, "Connection: close\r\n"))
        #expect(try await third.rest().count > 20_000_000)
        await port.stop()
    }

    /// Answers that are not counted: as many are made as the sockets' own buffers take, and two.
    @Test(arguments: [false, true]) func smallAnswersWaitInSmallNumbers(_ isSecure: Bool) async throws {
        var timeouts = HTTPTimeouts()
        timeouts.stallMilliseconds = 500
        let (port, connect) = try await start(isSecure, timeouts)
        let slow = try await connect()
        slow.send(String(repeating: get(60_000), count: 1_000))
        try await until("the reader is given up") { lengths.cut.load(ordering: .relaxed) > 0 }
        #expect(lengths.asked.load(ordering: .relaxed) < 250)
        await port.stop()
    }

    /// Over two times of timeouts, it takes too little for Linux to ask for more.
    @Test func aReaderThatTakesLittleButSteadilyIsNotCutOff() async throws {
        var timeouts = HTTPTimeouts()
        timeouts.stallMilliseconds = 1_500
        let (port, connect) = try await start(false, timeouts)
        let slow = try await connect()
        slow.send(get(20_000_000, "Connection: close\r\n"))
        try await slow.begin()
        for _ in 0..<30 {
            slow.takeSome()
            try await Task.sleep(for: .milliseconds(100))
        }
        #expect(try await slow.rest().count > 20_000_000)
        await port.stop()
    }

    /// The time for a caller to end its connection begins when the last answer has gone out, however small that is.
    @Test(arguments: [false, true]) func aSlowReaderGetsAllOfTheLastAnswer(_ isSecure: Bool) async throws {
        var timeouts = HTTPTimeouts()
        timeouts.closingMilliseconds = 50
        let (port, connect) = try await start(isSecure, timeouts)
        let slow = try await connect()
        // Until the sockets' own buffers are full, and one waits behind them.
        var sent = 0
        repeat {
            slow.send(get(20_000))
            sent += 1
            try await until("it is answered") { lengths.asked.load(ordering: .relaxed) == sent }
            for _ in 0..<100 where lengths.whole.load(ordering: .relaxed) < sent {
                try await Task.sleep(for: .milliseconds(2))
            }
        } while lengths.whole.load(ordering: .relaxed) == sent
        slow.send(get(20_000, "Connection: close\r\n"))
        try await until("the last is answered") { lengths.asked.load(ordering: .relaxed) == sent + 1 }
        // Ten times as long.
        try await Task.sleep(for: .milliseconds(500))
        #expect(try await slow.rest().count > 20_000 * (sent + 1))
        #expect(lengths.cut.load(ordering: .relaxed) == 0)
        await port.stop()
    }
}
