import Core
import Harness
import JSON
import Testing

extension ProcessTests {
    /// Reading by HTTP.
    @Suite @Processes struct HTTPReadTests {
        @Test func aRecordHasEveryKindOfValue() async throws {
            let http = try await HTTPWorld.ready()
            let answer = try http.ask("/v1/datasets/ho-so/records/%C4%91%E1%BB%A7", as: http.owner)
            #expect(answer.status == 200)
            #expect(
                answer.text.utf8.elementsEqual(#"{"key":"đủ","fields":\#(HTTPWorld.whole),"withheld":[]}"#.utf8),
                "\(answer.text)")
            #expect(answer["Content-Type"] == "application/json")
            let some = try http.ask("/v1/datasets/ho-so/records/%C4%91%E1%BB%A7?fields=day,text", as: http.owner)
            #expect(some.text == #"{"key":"đủ","fields":{"text":"Bắc \"Ninh\"\n","day":"2024-02-29"},"withheld":[]}"#)
            let same = try http.ask(
                "/v1/datasets/ho-so/records/%C4%91%E1%BB%A7?fields=text&fields=day", as: http.owner)
            #expect(same.text == some.text)
            let none = try http.ask("/v1/datasets/ho-so/records/%C4%91%E1%BB%A7?fields=", as: http.owner)
            #expect(none.text == #"{"key":"đủ","fields":{},"withheld":[]}"#)
        }

        @Test func whatARecordWithholdsIsNamed() async throws {
            let http = try await HTTPWorld.ready()
            let whole = try http.ask("/v1/datasets/ho-so/records/%C4%91%E1%BB%A7", as: http.reader)
            #expect(
                whole.text
                    == #"{"key":"đủ","fields":{"text":"Bắc \"Ninh\"\n","truth":true,"whole":-9223372036854775808,"secret":"kín"},"withheld":[]}"#
            )
            let part = try http.ask("/v1/datasets/ho-so/records/r%E1%BB%97ng", as: http.reader)
            #expect(
                part.text == #"{"key":"rỗng","fields":{"text":"","truth":false,"whole":null},"withheld":["secret"]}"#)
            // It would tell of changes in what is hidden.
            #expect(part["ETag"] == nil)
            #expect(
                try http.ask("/v1/datasets/mo/records/1").text
                    == #"{"key":"1","fields":{"text":"ai cũng thấy"},"withheld":[]}"#)
        }

        /// Follows `next` as a browser would, and `after` of the same question in a body.
        @Test(arguments: [
            ("limit=2", ["1", "2", "3", "4", "5"], 3), ("limit=5", ["1", "2", "3", "4", "5"], 1),
            ("limit=1&where=text%3D'1'&prefix=p/&fields=text", ["1", "3", "5"], 3), ("after=p/3", ["4", "5"], 1),
            ("prefix=q", [], 1),
        ])
        func pagesGoOnToTheEnd(_ question: String, _ found: [String], _ pages: Int) async throws {
            let http = try await HTTPWorld.ready()
            var next: String? = "?" + question
            var texts: [String] = [], count = 0
            while let question = next {
                let page = try http.ask("/v1/datasets/doi-b/records" + question, as: http.reader)
                #expect(page.status == 200, "\(page.text)")
                texts += (try page.json["records"]?.array ?? []).map { JSONWriter.compact($0) }
                next = try page.json["next"]?.string
                count += 1
            }
            let text = { (number: String) in "\((Int(number) ?? 0) % 2)" }
            #expect(texts == found.map { #"{"key":"p/\#($0)","fields":{"text":"\#(text($0))"},"withheld":[]}"# })
            #expect(count == pages)
        }

        @Test func aQuestionMayStandInABody() async throws {
            let http = try await HTTPWorld.ready()
            func ask(_ body: String) throws -> String {
                try http.ask("/v1/datasets/doi-b/query", as: http.reader, method: "POST", body: body).text
            }
            #expect(
                try ask(#"{"where": "text = '1'", "fields": [], "limit": 2}"#)
                    == #"{"records":[{"key":"p/1","fields":{},"withheld":[]},{"key":"p/3","fields":{},"withheld":[]}],"after":"p/3"}"#
            )
            #expect(
                try ask(#"{"where": "text = '1'", "fields": [], "limit": 2, "after": "p/3"}"#)
                    == #"{"records":[{"key":"p/5","fields":{},"withheld":[]}]}"#)
            for (end, answer) in [("count", #"{"count":3}"#), ("records.csv", "p/3,1")] {
                let body = #"{"where": "text = '1'", "prefix": null}"#
                let found = try http.ask("/v1/datasets/doi-b/" + end, as: http.reader, method: "POST", body: body)
                #expect(found.text.contains(answer) && !found.text.contains("p/2"), "\(found.text)")
            }
            // In their order, without those that are not there or not shown.
            #expect(
                try ask(#"{"keys": ["p/4", "none", "p/2x", "p/1", "p/4"], "fields": ["text"]}"#)
                    == #"{"records":[{"key":"p/4","fields":{"text":"0"},"withheld":[]},{"key":"p/1","fields":{"text":"1"},"withheld":[]},{"key":"p/4","fields":{"text":"0"},"withheld":[]}]}"#
            )
        }

        @Test(arguments: [("", 5), ("?where=text%3D'1'", 3), ("?prefix=p%2F2", 1), ("?where=text+%3D+'hidden'", 0)])
        func recordsAreCounted(_ question: String, _ count: Int) async throws {
            let http = try await HTTPWorld.ready()
            #expect(
                try http.ask("/v1/datasets/doi-b/count" + question, as: http.reader).text == #"{"count":\#(count)}"#)
        }

        /// Each caller's own; `rights`: what it may do with `ho-so`.
        @Test func datasetsAreListedAsTheCallerSeesThem() async throws {
            let http = try await HTTPWorld.ready()
            func seen(_ token: String?) throws -> [String: Document] {
                let list = try http.ask("/v1/datasets", as: token).json["datasets"]?.array ?? []
                return Dictionary(list.map { ($0["code"]?.string ?? "", $0) }) { first, _ in first }
            }
            let own = ["ho-so", "doi-a", "doi-b", "kin", "mo"]
            let (owner, reader, anybody) = (try seen(http.owner), try seen(http.reader), try seen(nil))
            #expect(own.filter { owner[$0] != nil } == own)
            #expect(own.filter { reader[$0] != nil } == ["ho-so", "doi-a", "doi-b", "mo"])
            #expect(own.filter { anybody[$0] != nil } == ["mo"])
            #expect(reader["ho-so"]?["actions"] == ["get", "scan", "count"])
            #expect(
                reader["ho-so"]?["fields"]?.array?.compactMap { $0["name"]?.string } == [
                    "text", "truth", "whole", "secret",
                ])
            #expect(owner["ho-so"]?["actions"]?.array?.contains("write") == true)
            #expect(try http.ask("/v1/datasets/ho-so", as: http.reader).json == reader["ho-so"])
            #expect(try http.ask("/v1/datasets/mo").json == anybody["mo"])
        }

        @Test(arguments: [("", "3.1.0"), ("?version=3.1", "3.1.0"), ("?version=3.0", "3.0.3")])
        func openAPIHasWhatTheCallerSees(_ question: String, _ version: String) async throws {
            let http = try await HTTPWorld.ready()
            func document(_ dataset: String, _ token: String?) throws -> Document {
                try http.ask("/v1/datasets/\(dataset)/openapi.json" + question, as: token).json
            }
            func methods(_ document: Document) -> [String] {
                let members = document["paths"]?.members?.flatMap { $0.value.members ?? [] } ?? []
                return Set(members.map(\.name)).subtracting(["parameters"]).sorted()
            }
            func fields(_ document: Document) -> [String]? {
                document["components"]?["schemas"]?["Fields"]?["properties"]?.members?.map(\.name)
            }
            let reader = try document("ho-so", http.reader), owner = try document("ho-so", http.owner),
                anybody = try document("mo", nil)
            #expect(reader["openapi"]?.string == version)
            #expect(methods(reader) == ["get", "post"])
            #expect(methods(owner) == ["delete", "get", "patch", "post", "put"])
            #expect(fields(reader) == ["text", "truth", "whole", "secret"])
            #expect(fields(anybody) == ["text"])
            #expect(reader["security"] == [["token": []]])
            #expect(anybody["security"] == nil)
        }

        @Test func anETagSavesTheAnswer() async throws {
            let http = try await HTTPWorld.ready()
            let record = "/v1/datasets/ho-so/records/%C4%91%E1%BB%A7"
            let tag = try #require(try http.ask(record, as: http.owner)["ETag"])
            for known in [tag, "W/\(tag)", "\"1\", \(tag)"] {
                let again = try http.ask(record, as: http.owner, ["If-None-Match": known])
                #expect(again.status == 304 && again["ETag"] == tag && again["Cache-Control"] == "no-store", "\(known)")
            }
            #expect(try http.ask(record, as: http.owner, ["If-None-Match": "\"1\""]).status == 200)
        }

        /// HEAD has the head of GET, whatever the answer is.
        @Test(arguments: [
            "", "/ho-so", "/ho-so/records", "/ho-so/count", "/ho-so/openapi.json", "/ho-so/records/%C4%91%E1%BB%A7",
            "/none", "/ho-so/records/none",
            "/ho-so/records?limit=0",
        ])
        func headIsGetWithoutABody(_ target: String) async throws {
            let http = try await HTTPWorld.ready()
            let get = try http.ask("/v1/datasets" + target, as: http.owner)
            let socket = try HTTPSocket(port: http.bus.port)
            for _ in 0..<2 {
                socket.send("HEAD /v1/datasets\(target) HTTP/1.1\r\nHost: a\r\nX-JWT-Assertion: \(http.owner)\r\n\r\n")
                let head = try socket.answer(to: "HEAD")
                #expect(head.status == get.status)
                #expect(
                    head.fields.filter { !["Date", "Kho-Disclosure"].contains($0.name) }
                        == get.fields.filter { !["Date", "Kho-Disclosure"].contains($0.name) })
                #expect((head["Kho-Disclosure"] == nil) == (get["Kho-Disclosure"] == nil))
            }
        }

        @Test func optionsTellWhatABrowserMayDo() async throws {
            let http = try await HTTPWorld.ready()
            let open = try http.ask("/v1/datasets/mo/query", method: "OPTIONS")
            #expect(open.status == 204 && open["Allow"] == "POST, OPTIONS")
            #expect(
                open["Access-Control-Allow-Origin"] == "*" && open["Access-Control-Allow-Headers"] == "Content-Type")
            #expect(try http.ask("/v1/datasets/mo/records", method: "OPTIONS")["Allow"] == "GET, HEAD, OPTIONS")
            let file = "/v1/datasets/mo/records.csv"
            #expect(try http.ask(file, method: "OPTIONS")["Access-Control-Allow-Headers"]?.contains("If-None") == true)
            #expect(try http.ask(file + "?fbclid=a")["Access-Control-Expose-Headers"]?.contains("ETag") == true)
            // A system's token belongs in no browser.
            let bus = try http.ask("/v1/datasets/mo/query", method: "OPTIONS", at: http.bus)
            #expect(bus.status == 204 && bus["Access-Control-Allow-Origin"] == nil)
        }

        /// Who has a token gets nothing that may be out of date; open data may be a minute old.
        @Test func openDataOutlivesTheMajority() async throws {
            let http = try await HTTPWorld.ready()
            let targets = ["/v1/datasets", "/v1/datasets/mo", "/v1/datasets/mo/records/1", "/v1/datasets/mo/records"]
            let before = try targets.map { try http.ask($0).bytes }
            let storage = http.world.cluster.storageNodes.map(\.name)
            for name in storage { http.world.cluster.kill(name) }
            #expect(try targets.map { try http.ask($0).bytes } == before)
            let answer = try http.ask("/v1/datasets/ho-so/records/%C4%91%E1%BB%A7", as: http.reader)
            #expect(answer.status == 503 && answer["Retry-After"] != nil, "\(answer.text)")
            try await http.world.heal()
            #expect(try http.ask("/v1/datasets/ho-so/records/%C4%91%E1%BB%A7", as: http.reader).status == 200)
        }

        /// Nothing that names a record, a person or a right.
        @Test func theLogHasNoKeyAndNoToken() async throws {
            let http = try await HTTPWorld.ready()
            let mark = "canary" + Hex.encode(SystemRandom.bytes(8))
            let targets = [
                "ho-so/records/\(mark)", "ho-so/records?where=text%3D'\(mark)'", "\(mark)/count",
                "ho-so/count?\(mark)=1",
            ]
            for target in targets { _ = try http.ask("/v1/datasets/\(target)", as: http.reader) }
            _ = try http.ask("/v1/datasets/ho-so", as: mark)
            let log = "\(http.bus.files).out"
            var lines: [String] = []
            try await wait(for: "the log", seconds: 40) {
                lines = try Files.text(log).split(separator: "\n").map(String.init)
                return lines.contains { $0.contains(" 401 - - ") }
            }
            let words = lines.map { $0.split(separator: " ").dropFirst().prefix(3).joined(separator: " ") }
            #expect(
                words.contains("404 ho-so consumer/bhxh/bao-hiem") && words.contains("400 ho-so consumer/bhxh/bao-hiem")
            )
            #expect(
                words.contains("200 ho-so consumer/bhxh/bao-hiem") && words.contains("404 - consumer/bhxh/bao-hiem"))
            let text = lines.joined(separator: "\n")
            #expect(!text.contains(mark) && !text.contains(http.reader.prefix(40)))
            let figures = try http.ask(
                "/metrics", at: .init(port: http.bus.monitor, monitor: 0, files: "", process: http.bus.process)
            ).text
            #expect(figures.contains("kho_http_answers_total{status=\"401\"}") && !figures.contains(mark))
        }
    }
}
