import Core
import Dispatch
import Glibc
import NIOCore
import NIOHTTP1
import Synchronization
import TestSupport
import Testing
import Wire

@testable import HTTPGateway

/// Connections, without a cluster behind them.
@Suite struct HTTPPortTests {
    /// Gives back the body, or as many bytes as the query says: `/x?9`. Or streams pieces, three for `/3`; `/3/cut` breaks off
    /// behind them.
    private final class Streams: Responder {
        static let piece = [UInt8](repeating: 97, count: 1 << 16)
        /// Pieces that connections have taken.
        let taken = Atomic<Int>(0)
        /// Whether the answers that have ended were whole.
        let ends = Mutex<[Bool]>([])

        func respond(to request: WebRequest) async -> WebResponse {
            let path = request.target.path
            if path[0] == "header" {
                var response = WebResponse(status: .noContent)
                response.headers.add(name: "Echo", value: path[1])
                return response
            }
            guard let count = Int(path[0]) else {
                let bytes = request.target.query.first.flatMap { Int($0.name) }
                return WebResponse(
                    type: "text/plain",
                    bytes: bytes.map { [UInt8](repeating: 98, count: $0) } ?? Array(request.body.readableBytesView))
            }
            return WebResponse(type: "text/plain") { [self] writer in
                for _ in 0..<count {
                    try await writer.write(Self.piece)
                    taken.wrappingAdd(1, ordering: .relaxed)
                }
                if path.count > 1 { throw CancellationError() }
            }
        }

        func isShort(_ request: WebRequest) -> Bool { request.target.path[0] == "x" }
        func refuse(_ problem: Problem) -> WebResponse { problem.response(url: "") }
        func ended(_ answer: EndedAnswer) { ends.withLock { $0.append(answer.isWhole) } }
    }

    private let streams = Streams()

    private func start(
        timeouts: HTTPTimeouts = HTTPTimeouts(), bodyBytes: Int = Limits.webBodyBytesInAll
    ) async throws -> (port: HTTPPort, number: Int) {
        let port = HTTPPort(tls: nil, timeouts: timeouts, bodyBytes: bodyBytes, responder: streams)
        return (port, try await port.start(Endpoint(host: "127.0.0.1", port: 0)))
    }

    /// What comes back until the connection ends, and the error that it ends with; 0 for none.
    private func exchange(_ port: Int, _ text: String) async -> (text: String, error: Int32) {
        await withCheckedContinuation { continuation in
            // Not on a thread that tasks share: the answer may need it.
            DispatchQueue.global().async {
                let descriptor = Self.connected(port)
                defer { close(descriptor) }
                _ = text.withCString { send(descriptor, $0, strlen($0), 0) }
                var all: [UInt8] = [], buffer = [UInt8](repeating: 0, count: 1 << 16), count = 0
                repeat {
                    count = recv(descriptor, &buffer, buffer.count, 0)
                    all += buffer[..<max(0, count)]
                } while count > 0
                continuation.resume(returning: (String(decoding: all, as: UTF8.self), count < 0 ? errno : 0))
            }
        }
    }

    private static func connected(_ port: Int) -> Int32 {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var limit = timeval(tv_sec: 30, tv_usec: 0), room: Int32 = 1 << 16
        setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size))
        setsockopt(descriptor, SOL_SOCKET, SO_RCVBUF, &room, socklen_t(MemoryLayout<Int32>.size))
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = UInt16(port).bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        _ = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        return descriptor
    }

    private static let last = "GET /x HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: 3\r\n\r\nend"

    @Test(arguments: ["/x?a=Việt", "/Việt", "/x?a=b c"]) func aURLThatIsNotEscapedIsNamed(_ url: String) async throws {
        let (port, number) = try await start()
        let text = await exchange(number, "GET \(url) HTTP/1.1\r\nHost: a\r\n\r\n").text
        #expect(text.hasPrefix("HTTP/1.1 400 ") && text.contains("URL") && text.contains("escape"), "\(text)")
        await port.stop()
    }

    @Test func noTextEndsAHeaderField() async throws {
        let (port, number) = try await start()
        let request = "GET /header/a%0D%0AX:%00b%0A%0D%0A%CC%81 HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"
        let text = await exchange(number, request).text
        #expect(text.utf8.starts(with: "HTTP/1.1 204 No Content\r\nEcho: a  X: b   \u{301}\r\nDate: ".utf8), "\(text)")
        await port.stop()
    }

    /// Most of them are refused without a task, and the last one is no HTTP.
    @Test func pipelinedRequestsAreAnsweredInTheirOrder() async throws {
        let (port, number) = try await start()
        let urls = ["/x?1", "/1", "/x?70000"] + Array(repeating: "/%", count: 1_500) + ["/header/a", "/x?2"]
        let requests = urls.map { "GET \($0) HTTP/1.1\r\nHost: a\r\n\r\n" }.joined()
        let answer = await exchange(number, requests + "?")
        let statuses = answer.text.split(separator: "HTTP/1.1 ").compactMap { Int($0.prefix(3)) }
        #expect(statuses == [200, 200, 200] + Array(repeating: 400, count: 1_500) + [204, 200, 400])
        await port.stop()
    }

    /// What comes behind an answer without a body would be taken for the next answer.
    @Test func theHeadOfAStreamIsAHeadAlone() async throws {
        let (port, number) = try await start()
        let answer = await exchange(number, "HEAD /2 HTTP/1.1\r\nHost: a\r\n\r\n" + Self.last)
        #expect(answer.error == 0)
        // Two heads and the second body.
        let parts = answer.text.split(separator: "\r\n\r\n")
        #expect(
            parts.count == 3 && parts[0].hasPrefix("HTTP/1.1 200 OK") && parts[1].hasPrefix("HTTP/1.1 200 OK")
                && parts[2] == "end")
        await port.stop()
    }

    /// HTTP/1.0 knows no chunks, so the end of the connection is the stream's; one that breaks off ends with an error.
    @Test func aStreamEndsAsItsReaderKnows() async throws {
        let (port, number) = try await start()
        let bytes = 2 * Streams.piece.count
        let new = await exchange(number, "GET /2 HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
        #expect(new.text.contains("Transfer-Encoding: chunked") && new.text.hasSuffix("\r\n0\r\n\r\n"))
        let old = await exchange(number, "GET /2 HTTP/1.0\r\nConnection: keep-alive\r\n\r\n")
        #expect(
            !old.text.contains("Transfer-Encoding")
                && old.text.hasSuffix("\r\n\r\n" + String(repeating: "a", count: bytes)))
        #expect(old.error == 0)
        // More than the reader's buffer takes, so that a reset would discard some.
        let cut = await exchange(number, "GET /40/cut HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(!cut.text.hasSuffix("0\r\n\r\n") && cut.text.utf8.count > 20 * bytes && cut.error == 0)
        #expect(await exchange(number, "GET /2/cut HTTP/1.0\r\n\r\n").error == ECONNRESET)
        await port.stop()
        #expect(streams.ends.withLock { $0 } == [true, true, false, false])
    }

    @Test func aFailingDisclosureLogIsNamedAndNoOtherDetailOfANode() {
        func detail(_ text: String) -> String? {
            Problem(.node(WireError(.unavailable, detail: text)), hasToken: true).detail
        }
        let said = "the node cannot write its disclosure log, and shows no personal data until it can"
        #expect(detail(said)?.hasPrefix(said) == true && detail("s1 is silent") == nil)
        let problem: Problem = .init(.node(WireError(.unavailable, detail: said)), hasToken: true)
        #expect(problem.title == "the node cannot write its disclosure log")
        #expect(problem.titleVietnamese == "nút không ghi được nhật ký khai thác")
    }

    /// A full disk refuses deletions too.
    @Test func aLackOfSpacePromisesNoDeletion() {
        #expect(!Problem(.node(WireError(.lowSpace)), hasToken: true).title.contains("deletion"))
    }

    /// Java's client asks for HTTP/2 with its first requests.
    @Test func whoAsksForAnotherProtocolIsAnsweredOnce() async throws {
        let (port, number) = try await start()
        let upgrade =
            "Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAEAAEAAAAIAAAABAAMAAABkAAQBAAAAAAUAAEAA\r\n"
        let answer = await exchange(number, "POST /x HTTP/1.1\r\nHost: a\r\n\(upgrade)Content-Length: 3\r\n\r\nend")
        #expect(
            answer.text.hasPrefix("HTTP/1.1 200 OK\r\n") && answer.text.contains("Connection: close")
                && answer.text.hasSuffix("end"))
        await port.stop()
    }

    @Test func whoWaitsForContinueIsToldToGoOn() async throws {
        let (port, number) = try await start()
        let answer = await exchange(number, Self.last.replacing("Host: a", with: "Host: a\r\nExpect: 100-continue"))
        #expect(answer.text.hasPrefix("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n"))
        await port.stop()
    }

    /// Of a gigabyte, only what fits into the sockets' own buffers and two pieces leave the writer.
    @Test func aSlowReaderCostsTwoPiecesAndIsEnded() async throws {
        var timeouts = HTTPTimeouts()
        timeouts.stallMilliseconds = 300
        let (port, number) = try await start(timeouts: timeouts)
        let descriptor = Self.connected(number)
        defer { close(descriptor) }
        let request = "GET /16384 HTTP/1.1\r\nHost: a\r\n\r\n"
        _ = request.withCString { send(descriptor, $0, strlen($0), 0) }
        var taken: Int { streams.taken.load(ordering: .relaxed) }
        try await until("the reader is given up", saying: { "after \(taken) pieces" }) {
            streams.ends.withLock { $0 } == [false]
        }
        #expect(taken < 256)
        await port.stop()
    }

    /// What slow readers leave lying has a bound for all of them together.
    @Test func answersThatWaitAreBounded() async throws {
        let (port, number) = try await start(bodyBytes: 30 << 20)
        // More than the sockets' own buffers take.
        let request = "GET /x?20000000 HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"
        let descriptor = Self.connected(number)
        _ = request.withCString { send(descriptor, $0, strlen($0), 0) }
        // Its answer has begun.
        var byte: UInt8 = 0
        try await until("there is an answer") { recv(descriptor, &byte, 1, Int32(MSG_DONTWAIT)) == 1 }
        #expect(await exchange(number, request).text.hasPrefix("HTTP/1.1 503 "))
        #expect(
            await exchange(number, "GET /x?9 HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n").text.hasSuffix("bbb"))
        close(descriptor)
        try await until("the reader's answer is given up") { streams.ends.withLock { $0.contains(false) } }
        #expect(await exchange(number, request).text.hasPrefix("HTTP/1.1 200 "))
        await port.stop()
    }

    /// The answers under way go out, and connections end.
    @Test func aPortThatStopsAnswersFirst() async throws {
        let (port, number) = try await start()
        async let answer = exchange(number, "GET /200 HTTP/1.1\r\nHost: a\r\n\r\n")
        try await until("the answer has begun") { streams.taken.load(ordering: .relaxed) > 0 }
        await port.stop()
        #expect(await answer.text.hasSuffix("\r\n0\r\n\r\n"))
        #expect(streams.ends.withLock { $0 } == [true])
    }
}
