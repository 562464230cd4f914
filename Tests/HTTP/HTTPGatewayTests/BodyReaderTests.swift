import Core
import NIOHTTP1
import Synchronization
import TestSupport
import Testing

@testable import HTTPGateway

/// Bodies that are taken while they come.
@Suite(.serialized) struct BodyReaderTests {
    /// Answers with the number of bytes that came; at `/no` without a look at them.
    private final class Counts: Responder {
        let pieces = Atomic<Int>(0)
        let most = Atomic<Int>(0)
        let problems = Mutex<[Problem]>([])

        func readsBody(of head: HTTPRequestHead) -> Bool { head.method == .POST }

        func respond(to request: WebRequest) async -> WebResponse {
            guard let body = request.incoming else { return WebResponse(type: "text/plain", bytes: Array("next".utf8)) }
            guard request.target.path != ["no"] else { return refuse(Problem(.denied)) }
            var count = 0
            do throws(Problem) {
                while let piece = try await body.next() {
                    count += piece.readableBytes
                    pieces.wrappingAdd(1, ordering: .relaxed)
                    most.max(piece.readableBytes, ordering: .relaxed)
                    if request.target.path == ["slowly"] { try? await Task.sleep(nanoseconds: 1_000_000) }
                }
            } catch {
                problems.withLock { $0.append(error) }
                return refuse(error)
            }
            return WebResponse(type: "text/plain", bytes: Array("\(count)".utf8))
        }

        func refuse(_ problem: Problem) -> WebResponse { problem.response(url: "") }
        func ended(_ answer: EndedAnswer) {}
    }

    private let counts = Counts()

    private func start(timeouts: HTTPTimeouts = HTTPTimeouts(), bodyBytes: Int = Limits.webBodyBytesInAll) async throws
        -> (port: HTTPPort, client: SlowClient)
    {
        let port = HTTPPort(tls: nil, timeouts: timeouts, bodyBytes: bodyBytes, responder: counts)
        let number = try await port.start(Endpoint(host: "127.0.0.1", port: 0))
        return (port, try await SlowClient(port: number, tls: nil))
    }

    private func head(_ path: String, _ bytes: Int, _ more: String = "") -> String {
        "POST /\(path) HTTP/1.1\r\nHost: a\r\nContent-Length: \(bytes)\r\n\(more)\r\n"
    }

    private static let last = "GET /x HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"

    /// A reader that is slower than the sender holds it up. The next request is answered on the same connection.
    @Test func aLargeBodyCostsAPieceAtATime() async throws {
        let (port, client) = try await start(bodyBytes: 4 << 20)
        let bytes = 16 << 20
        client.send(head("slowly", bytes) + String(repeating: "a", count: bytes) + Self.last)
        let text = String(decoding: try await client.rest(), as: UTF8.self)
        #expect(text.contains("\r\n\r\n\(bytes)HTTP/1.1 200 ") && text.hasSuffix("next"), "\(text)")
        #expect(counts.most.load(ordering: .relaxed) <= 1 << 20)
        await port.stop()
    }

    /// Who may not send a body is told so before it comes.
    @Test func aBodyIsAskedForWhenItIsWanted() async throws {
        let expects = "Expect: 100-continue\r\nConnection: close\r\n"
        let (port, client) = try await start()
        client.send(head("yes", 3, expects))
        try await client.begin()
        client.send("abc")
        let taken = String(decoding: try await client.rest(), as: UTF8.self)
        #expect(taken.hasPrefix("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 ") && taken.hasSuffix("3"))
        await port.stop()
        let (other, refused) = try await start()
        refused.send(head("no", 1 << 40, "Expect: 100-continue\r\n"))
        let answer = String(decoding: try await refused.rest(), as: UTF8.self)
        #expect(answer.hasPrefix("HTTP/1.1 403 ") && answer.contains("Connection: close"))
        await other.stop()
    }

    /// Who sends all the same gets the answer too, and what comes behind the body is no request.
    @Test func anAnswerMayComeBeforeTheBody() async throws {
        let (port, client) = try await start()
        client.send(head("no", 10 << 20) + String(repeating: "a", count: 10 << 20) + Self.last)
        let answer = String(decoding: try await client.rest(), as: UTF8.self)
        #expect(answer.hasPrefix("HTTP/1.1 403 ") && answer.split(separator: "HTTP/1.1 ").count == 1)
        await port.stop()
    }

    /// A byte now and then does not keep a connection.
    @Test func aSlowSenderIsEnded() async throws {
        let (port, client) = try await start(timeouts: HTTPTimeouts(milliseconds: 3_000))
        client.send(head("yes", 1_000))
        let sender = Task {
            while !Task.isCancelled {
                client.send("a")
                try await Task.sleep(nanoseconds: 20_000_000)
            }
        }
        try await until("the sender is given up") { counts.problems.withLock { $0 == [.tooSlow] } }
        sender.cancel()
        await port.stop()
    }

    @Test(arguments: ["", "Transfer-Encoding: chunked\r\n"]) func aBodyThatBreaksOffIsNoWholeOne(_ field: String)
        async throws
    {
        let (port, client) = try await start()
        client.send(
            field.isEmpty
                ? head("yes", 10) + "abc" : "POST /yes HTTP/1.1\r\nHost: a\r\n\(field)\r\n3\r\nabc\r\nnonsense\r\n")
        try await until("the beginning is read") { counts.pieces.load(ordering: .relaxed) > 0 }
        if field.isEmpty {
            client.close()
        } else {
            #expect(String(decoding: try await client.rest(), as: UTF8.self).hasPrefix("HTTP/1.1 400 "))
        }
        try await until("its reader knows") { counts.problems.withLock { !$0.isEmpty } }
        await port.stop()
    }
}
