import Core
import Harness
import JSON
import Testing

extension ProcessTests {
    /// What nobody should send to `kho-http`, and what comes of it.
    @Suite @Processes struct HTTPAbuseTests {
        /// The most memory that a process has had, in bytes.
        private func memory(_ process: ChildProcess) throws -> Int {
            let line = try Files.text("/proc/\(process.pid)/status").split(separator: "\n").first {
                $0.hasPrefix("VmHWM:")
            }
            return 1_024
                * (try #require(
                    line?.split(whereSeparator: { $0 == "\t" || $0 == " " }).dropFirst().first.flatMap { Int($0) }))
        }

        /// Requests that who stands before `kho-http` could read otherwise than it does.
        nonisolated private static let ambiguous: [(String, String)] = [
            (
                "the token's header twice",
                "GET /v1/datasets HTTP/1.1\r\nHost: a\r\nX-JWT-Assertion: TOKEN\r\nx-jwt-assertion: TOKEN\r\n\r\n"
            ),
            (
                "a length beside chunks",
                "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"
            ),
            (
                "chunks beside a length",
                "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\nContent-Length: 5\r\n\r\n0\r\n\r\n"
            ),
            ("two lengths", "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\nContent-Length: 5\r\n\r\n"),
            ("a length with a sign", "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: +5\r\n\r\nabcde"),
            (
                "chunks that are not the last coding",
                "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked, gzip\r\n\r\n0\r\n\r\n"
            ),
            ("a space before the colon", "POST / HTTP/1.1\r\nHost: a\r\nContent-Length : 5\r\n\r\nabcde"),
            ("a bare line feed in the first line", "GET /v1/datasets HTTP/1.1\nHost: a\r\n\r\n"),
            (
                "a bare line feed behind a header field",
                "GET /v1/datasets HTTP/1.1\r\nHost: a\nX-JWT-Assertion: TOKEN\r\n\r\n"
            ),
            ("bare line feeds at the end", "GET /v1/datasets HTTP/1.1\r\nHost: a\r\n\n"),
            (
                "a bare line feed behind a chunk's size",
                "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n1\na\r\n0\r\n\r\n"
            ),
            (
                "a header field that goes on in the next line",
                "GET /v1/datasets HTTP/1.1\r\nHost: a\r\nX: a\r\n b\r\n\r\n"
            ),
            ("no host", "GET /v1/datasets HTTP/1.1\r\n\r\n"),
            ("two hosts", "GET /v1/datasets HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n"),
            ("another protocol", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
        ]

        @Test(arguments: ambiguous.map(\.0)) func whatCanBeReadInTwoWaysIsRefused(_ name: String) async throws {
            let http = try await HTTPWorld.ready()
            let request = try #require(Self.ambiguous.first { $0.0 == name }?.1).replacing("TOKEN", with: http.reader)
            let socket = try HTTPSocket(port: http.bus.port)
            // The second request must not be answered.
            socket.send(request + "GET /v1/datasets HTTP/1.1\r\nHost: a\r\nX-JWT-Assertion: \(http.reader)\r\n\r\n")
            let answer = try socket.answer()
            #expect(answer.status == 400 && answer["Connection"] == "close", "\(answer.text)")
            try socket.end()
        }

        /// Refused before they are there, so that they cost next to nothing.
        @Test(arguments: [
            ("a header field", 431), ("header fields", 431), ("the URL", 431), ("levels of JSON", 400),
            ("brackets", 400), ("a body", 413),
        ])
        func whatIsTooLargeCostsNoMemory(_ what: String, _ status: Int) async throws {
            let http = try await HTTPWorld.ready()
            let much = String(repeating: "a", count: 1 << 20)
            func post(_ body: String) -> String {
                "POST /v1/batch HTTP/1.1\r\nHost: a\r\nX-JWT-Assertion: \(http.owner)\r\nContent-Type: application/json\r\n"
                    + "Content-Length: \(body.utf8.count)\r\n\r\n\(body)"
            }
            let request =
                switch what {
                case "a header field": "GET / HTTP/1.1\r\nHost: a\r\nX: \(much)\r\n\r\n"
                case "header fields":
                    "GET / HTTP/1.1\r\nHost: a\r\n\(String(repeating: "X: aaaa\r\n", count: 1 << 17))\r\n"
                case "the URL": "GET /\(much) HTTP/1.1\r\nHost: a\r\n\r\n"
                case "levels of JSON":
                    post(
                        #"{"operations":\#(String(repeating: "[", count: 10_000))\#(String(repeating: "]", count: 10_000))}"#
                    )
                case "brackets": post(String(repeating: "[", count: 8 << 20))
                default: post(String(repeating: " ", count: (8 << 20) + 1))
                }
            let before = try memory(http.bus.process)
            for _ in 0..<20 {
                let socket = try HTTPSocket(port: http.bus.port)
                socket.send(request)
                #expect(try socket.answer().status == status)
            }
            // The bodies of one or two requests at a time.
            #expect(try memory(http.bus.process) - before < 48 << 20)
        }

        /// 20 records of 900,000 bytes, which are asked for at once.
        @Test func largeRecordsComeInSmallerPages() async throws {
            let http = try await HTTPWorld.ready()
            let text = String(repeating: "a", count: 900_000)
            let keys = (10..<30).map { "\($0)" }
            for key in keys {
                let body = #"{"fields": {"text": "\#(text)"}}"#
                let done = try http.ask("/v1/datasets/lon/records/" + key, as: http.owner, method: "PUT", body: body)
                #expect(done.status == 204)
            }
            var next: String? = "?limit=1000", found: [String] = []
            while let question = next {
                let page = try http.ask("/v1/datasets/lon/records" + question, as: http.owner)
                #expect(page.body.count < 10 << 20)
                found += try page.json["records"]?.array?.compactMap { $0["key"]?.string } ?? []
                next = try page.json["next"]?.string
            }
            #expect(found == keys)
            func ask(_ keys: [String]) throws -> HTTPAnswer {
                let body = JSONWriter.compact(["keys": .array(keys.map { .string($0) })])
                return try http.ask("/v1/datasets/lon/query", as: http.owner, method: "POST", body: body)
            }
            #expect(try ask(keys).status == 413)
            #expect(try ask(["10", "29"]).json["records"]?.array?.count == 2)
        }

        @Test func whoSendsSlowlyIsEnded() async throws {
            let http = try await HTTPWorld.ready()
            let hasty = try await HTTPWorld.start("http-open", patience: 500, http.world)
            defer { hasty.process.destroy() }
            let head = try HTTPSocket(port: hasty.port), body = try HTTPSocket(port: hasty.port)
            head.send("GET /v1/datasets HTTP/1.1\r\nHost:")
            body.send("POST /v1/batch HTTP/1.1\r\nHost: a\r\nContent-Length: 10\r\n\r\n{")
            try head.end()
            #expect(try body.answer().status == 408)
            try body.end()
        }

        /// Who asks again and again and reads nothing is not asked for more, and ended.
        @Test func whoReadsNothingIsEnded() async throws {
            let http = try await HTTPWorld.ready()
            let hasty = try await HTTPWorld.start("http-open", patience: 500, http.world)
            defer { hasty.process.destroy() }
            let socket = try HTTPSocket(port: hasty.port)
            let before = try memory(hasty.process)
            let requests = String(
                repeating: "GET /v1/datasets/mo/openapi.json HTTP/1.1\r\nHost: a\r\n\r\n", count: 1_000)
            var sent = 0
            while sent < 1_000, socket.send(requests) { sent += 1 }
            #expect(sent < 1_000)
            #expect(try memory(hasty.process) - before < 16 << 20)
            #expect(try http.ask("/v1/datasets/mo", at: hasty).status == 200)
        }

        /// A dataset, a field or a record that the caller does not see is answered as one that there is not, byte for byte.
        @Test func whatIsHiddenIsAsIfItWereMissing() async throws {
            let http = try await HTTPWorld.ready()
            let put = #"{"fields": {"text": "a"}}"#
            for token in [http.reader, nil] {
                for (method, rest, body) in [
                    ("GET", "", nil), ("GET", "/records", nil), ("GET", "/records?where=text='a'", nil),
                    ("GET", "/records/1", nil), ("GET", "/count", nil),
                    ("GET", "/openapi.json", nil), ("GET", "/openapi.json?version=3.0", nil),
                    ("PUT", "/records/1", put), ("PATCH", "/records/1", put),
                    ("DELETE", "/records/1", nil), ("POST", "/query", #"{"keys": ["1"]}"#), ("POST", "/query", "{}"),
                ] as [(String, String, String?)] {
                    let hidden = try http.ask("/v1/datasets/kin" + rest, as: token, method: method, body: body)
                    let missing = try http.ask("/v1/datasets/nothing" + rest, as: token, method: method, body: body)
                    #expect(hidden.status == 404 && hidden.bytes == missing.bytes, "\(method) \(rest)")
                }
                let batches = try ["kin", "nothing"].map { dataset in
                    try http.ask(
                        "/v1/batch", as: token, method: "POST",
                        body: #"{"operations": [{"delete": "1", "dataset": "\#(dataset)"}]}"#)
                }
                #expect(batches[0].status == 404 && batches[0].bytes == batches[1].bytes)
            }
            for question in [
                "records?fields=FIELD", "records?where=FIELD%20=%20'a'", "records/p%2F1?fields=FIELD",
                "count?where=FIELD%20IS%20NULL",
            ] {
                // The answer cites the name, so it is the same one: hidden in one dataset, unknown in the other.
                let answers = try ["doi-a", "doi-b"].map {
                    try http.ask("/v1/datasets/\($0)/" + question.replacing("FIELD", with: "hidden"), as: http.reader)
                }
                #expect(answers[0].status == 400 && answers[0].bytes == answers[1].bytes, "\(question)")
            }
            for key in ["p%2F2x", "p%2F2y"] {
                #expect(try http.ask("/v1/datasets/doi-b/records/" + key, as: http.reader).status == 404)
            }
            #expect(
                try http.ask("/v1/datasets/doi-b/records/p%2F2x", as: http.reader).bytes
                    == http.ask("/v1/datasets/doi-b/records/p%2F2y", as: http.reader).bytes)
            // One of these has a hidden field and a hidden record more.
            for rest in ["", "/openapi.json", "/openapi.json?version=3.0", "/records", "/count", "/records?limit=2"] {
                let twins = try ["doi-a", "doi-b"].map { code in
                    String(decoding: try http.ask("/v1/datasets/\(code)" + rest, as: http.reader).bytes, as: UTF8.self)
                        .replacing(code, with: "doi")
                }
                #expect(twins[0] == twins[1], "\(rest)")
            }
        }

        /// A cache between callers and `kho-http` gives nobody another one's answer.
        @Test func aCacheKeepsNoAnswerToAToken() async throws {
            let http = try await HTTPWorld.ready()
            for target in [
                "", "/ho-so", "/mo", "/ho-so/records", "/ho-so/count", "/ho-so/openapi.json",
                "/ho-so/records/%C4%91%E1%BB%A7", "/mo/records/1", "/kin",
            ] {
                let answers = try [http.owner, http.reader].map { try http.ask("/v1/datasets" + target, as: $0) }
                #expect(answers.allSatisfy { $0["Cache-Control"] == "no-store" }, "\(target)")
                // What everybody may keep is the same for everybody.
                let anybody = try http.ask("/v1/datasets" + target)
                let known = try http.ask(
                    "/v1/datasets" + target, ["X-JWT-Assertion": http.owner, "Authorization": "Bearer \(http.owner)"])
                #expect(known.status == anybody.status)
                #expect(known["Cache-Control"] == "no-store")
                if known.status == 200 {
                    #expect(known["Kho-Warning"]?.contains("takes no tokens") == true)
                    #expect(known.text.replacing(/,"warning":"this address[^"]*"/, with: "") == anybody.text)
                } else {
                    #expect(known.text.contains("takes no tokens"))
                    #expect(known.text == (try http.ask("/v1/datasets/none", ["Authorization": "Bearer x"]).text))
                }
                #expect(
                    anybody["Cache-Control"] == (anybody.status == 200 ? "public, max-age=60" : "no-store"), "\(target)"
                )
            }
        }

        @Test func aForgedHostIsInNoLink() async throws {
            let http = try await HTTPWorld.ready()
            for target in [
                "/v1/datasets/mo/openapi.json", "/v1/datasets/mo/records?limit=1", "/v1/none", "/errors/3001",
            ] {
                let answer = try http.ask(target)
                let socket = try HTTPSocket(port: http.open.port)
                for first in [target, "http://evil.example\(target)"] {
                    socket.send(
                        "GET \(first) HTTP/1.1\r\nHost: evil.example\r\nX-Forwarded-Host: evil.example\r\nForwarded: host=evil.example\r\n\r\n"
                    )
                    #expect(try socket.answer().bytes == answer.bytes)
                }
                #expect(!answer.text.contains("evil.example"))
            }
            let document = try http.ask("/v1/datasets/mo/openapi.json").json
            #expect(document["servers"] == [["url": .string(HTTPWorld.url + "/v1")]])
        }

        /// Each is the key that it stands for, whatever a path could mean by it.
        @Test(arguments: [
            ("..", ".."), (".", "."), ("%2E%2e", ".."), ("a%2Fb", "a/b"), ("..%2F..%2Fkin", "../../kin"), ("%25", "%"),
            ("%252F", "%2F"), ("a+b", "a+b"),
            ("a%20b", "a b"), ("a%3Fb%3D1%23c", "a?b=1#c"), ("%C4%91%E1%BA%BF", "đế"), ("a;b=1", "a;b=1"),
            ("%5C", "\\"), ("%22", "\""),
        ])
        func aKeyIsThatKey(_ part: String, _ key: String) async throws {
            let http = try await HTTPWorld.ready()
            let target = "/v1/datasets/doi-a/records/" + part
            #expect(
                try http.ask(target, as: http.owner, method: "PUT", body: "{\"fields\": {\"text\": \"\(part)\"}}")
                    .status == 204)
            let read = try http.ask(target, as: http.owner).json
            #expect(
                read["key"]?.string?.utf8.elementsEqual(key.utf8) == true && read["fields"]?["text"]?.string == part)
            let keys = JSONWriter.compact([.string(key)])
            let found = try http.ask(
                "/v1/datasets/doi-a/query", as: http.owner, method: "POST", body: "{\"keys\": \(keys)}"
            ).json
            #expect(found["records"] == [read])
            #expect(try http.ask(target, as: http.owner, method: "DELETE").status == 204)
        }

        /// Bytes that are no UTF-8, escapes that are none, and too many bytes.
        @Test(arguments: [
            "%FF", "%C0%AF", "%ED%A0%80", "%", "%2", "%GG", String(repeating: "a", count: 508),
        ])
        func whatNoKeyCanBeIsRefused(_ part: String) async throws {
            let http = try await HTTPWorld.ready()
            #expect(try http.ask("/v1/datasets/doi-a/records/" + part, as: http.owner).status == 400)
            #expect(try http.ask("/v1/datasets/doi-a/records?after=" + part, as: http.owner).status == 400)
        }

        /// Who takes over the public machine can do nothing with the tokens of others.
        @Test func thePublicMachineCanUseNobodysToken() async throws {
            let http = try await HTTPWorld.ready()
            for (certificate, status) in [("http-lgsp", 200), ("http-open", 401)] {
                let service = try await HTTPWorld.start(certificate, tokens: "Authorization", http.world)
                defer { service.process.destroy() }
                let answer = try http.ask("/v1/datasets/mo", ["Authorization": "Bearer \(http.reader)"], at: service)
                #expect(answer.status == status, "\(certificate)")
            }
        }
    }
}
