import Core
import Glibc
import Harness
import JSON
import Testing

extension ProcessTests {
    /// Ids of the disclosure log and daily limits by HTTP. What is left of a limit tells how many keys were logged.
    @Suite @Processes struct HTTPDisclosureTests {
        /// A dataset of 150 persons that only two new systems see. Gives their tokens.
        private func register(_ code: String, keys: String, limit: Int) async throws -> (owner: String, reader: String)
        {
            let http = try await HTTPWorld.ready()
            let parties = ["\(code)-owner", "\(code)-reader"].map {
                "kind: agency\ncode: \($0)\nname: A\n---\nkind: principal\nagency: \($0)\ncode: s\nidentities: {http: \($0)}"
            }
            let objects = """
                kind: dataset
                code: \(code)
                name: A
                owner: \(code)-owner
                class: sharedOnRequest
                keySensitivity: \(keys)
                fields: [{name: name, kind: string, sensitivity: personal}, {name: ward, kind: string, sensitivity: public}]
                ---
                kind: agreement
                code: \(code)
                dataset: \(code)
                consumer: \(code)-reader/s
                actions: [get, scan, count]
                fields: [name, ward]
                purpose: Thử
                recordsADay: \(limit)
                """
            let file = "\(http.world.folder)/\(code).yaml"
            try Files.write((parties + [objects]).joined(separator: "\n---\n"), to: file)
            _ = try await http.world.succeed(["apply", "-f", file])
            let owner = try await HTTPWorld.token(of: "\(code)-owner", http.world)
            let puts = (100..<250).map { #"{"put":"\#($0)","dataset":"\#(code)","fields":{"name":"A","ward":"B"}}"# }
            let body = #"{"operations":[\#(puts.joined(separator: ","))]}"#
            try #require(try http.ask("/v1/batch", as: owner, method: "POST", body: body).status == 200)
            return (owner, try await HTTPWorld.token(of: "\(code)-reader", http.world))
        }

        @Test(arguments: ["public", "personal"]) func aPageOf100OverHTTPLogs100Keys(keys: String) async throws {
            let http = try await HTTPWorld.ready()
            let (code, base) = ("page-\(keys)", "/v1/datasets/page-\(keys)")
            let reader = try await register(code, keys: keys, limit: 102).reader
            // A change that concerns others makes nothing be read twice.
            #expect(try http.ask(base + "/count", as: reader)["Kho-Disclosure"] == nil)
            let other = "\(http.world.folder)/\(code)-other.yaml"
            try Files.write("kind: agency\ncode: \(code)-other\nname: A\n", to: other)
            _ = try await http.world.succeed(["apply", "-f", other])

            let page = try http.ask(base + "/records", as: reader)
            #expect(try page.json["records"]?.array?.count == 100)
            #expect(try page.json["next"]?.string == "?after=199")
            #expect(page["Kho-Disclosure"]?.utf8.count == 16)
            // The limit ends a page, and refuses the next request.
            let rest = try http.ask(base + "/records", as: reader)
            #expect(try rest.json["records"]?.array?.count == 2)
            #expect(try rest.json["next"]?.string == "?after=101")
            let refused = try http.ask(base + "/records/100", as: reader)
            #expect(refused.status == 429)
            #expect(try refused.json["code"]?.string == "KHO-4002")
            #expect((1...86_400).contains(refused["Retry-After"].flatMap { Int($0) } ?? 0))
            #expect(try http.ask("/errors/4002").status == 200)
        }

        @Test func everyAnswerWithALineHasItsID() async throws {
            let http = try await HTTPWorld.ready()
            let (owner, reader) = try await register("ids", keys: "personal", limit: 2)
            let base = "/v1/datasets/ids"
            let tag = try #require(try http.ask(base + "/records/100", as: owner)["ETag"])
            let keys = #"{"keys":["100","101","102"]}"#
            let answers = [
                try http.ask(base + "/records/100", as: owner, method: "HEAD"),
                try http.ask(base + "/records/100", as: owner, ["If-None-Match": tag]),
                try http.ask(base + "/records/7", as: owner), try http.ask(base + "/count?prefix=1", as: owner),
                try http.ask(base + "/query", as: owner, method: "POST", body: keys),
                try http.ask(base + "/records.csv", as: owner),
                // Two records of three would say that there is no third.
                try http.ask(base + "/query", as: reader, method: "POST", body: keys),
            ]
            #expect(answers.map(\.status) == [200, 304, 404, 200, 200, 200, 429])
            #expect(Set(answers.compactMap { $0["Kho-Disclosure"] }).count == answers.count)
            #expect(try http.ask("/v1/datasets/mo/records")["Kho-Disclosure"] == nil)
            let id = try #require(answers[2]["Kho-Disclosure"])
            try await wait(for: "the request log", seconds: 40) {
                try Files.text("\(http.bus.files).out").contains(" disclosure=\(id)\n")
            }
        }

        @Test func refusedAndAbandonedRequestsAreFoundAfterwards() async throws {
            let http = try await HTTPWorld.ready()
            let (owner, reader) = try await register("found", keys: "personal", limit: 1)
            let (path, trace) = ("/v1/datasets/found/records/", String(repeating: "4b", count: 16))
            let header = ["traceparent": "00-\(trace)-00f067aa0ba902b7-01"]
            #expect(try ["100", "CANARY"].map { try http.ask(path + $0, as: reader, header).status } == [200, 429])
            let list = try await http.world.run(["requests", "--consumer", "found-reader/s", "-o", "csv"])
            #expect(
                list.status == 0 && list.output.contains(/,get,found,.*KHO-4002/) && !list.output.contains("CANARY"))
            let sums = try await http.world.run(["requests", "--sum", "--at", "0m", "-o", "csv"])
            #expect(sums.output.contains(/found-reader.s,\w+,1,\d+,KHO-4002/))

            let nodes = http.world.cluster.queryNodes.compactMap(\.process)
            for node in nodes { node.signal(SIGSTOP) }
            defer { for node in nodes { node.signal(SIGCONT) } }
            try HTTPSocket(port: http.bus.port).send(
                "GET \(path)100 HTTP/1.1\r\nHost: a\r\nX-JWT-Assertion: \(owner)\r\n\r\n")
            try await wait(for: "the request log", seconds: 40) {
                let log = try Files.text("\(http.bus.files).out")
                return log.contains(" error=4002 trace=\(trace)") && log.contains(/Z 499 .*found-owner.* node=n\d/)
            }
        }

        @Test func anExportThatMeetsTheLimitLeavesNoWholeFile() async throws {
            let world = try await HTTPWorld.ready().world
            _ = try await register("limited", keys: "public", limit: 120)
            try world.cluster.makeConsumer(agency: "limited-reader", system: "s", name: "limited")
            let file = world.folder + "/limited.csv"
            let export = try await world.run(["export", "limited", "-f", file, "--purpose", "Thử"], as: "limited")
            #expect(export.status == 75)
            #expect(
                ["KHO-4002", "recordsADay", "--resume"].allSatisfy { export.errors.contains($0) }, "\(export.errors)")
            #expect(!Files.exists(file))
        }

        @Test func aWorkbookThatMeetsTheLimitIsRefused() async throws {
            let http = try await HTTPWorld.ready()
            let reader = try await register("book", keys: "public", limit: 120).reader
            let refused = try http.ask("/v1/datasets/book/records.xlsx", as: reader)
            #expect(refused.status == 429 && refused["Kho-Disclosure"] != nil)
        }

        @Test(arguments: ["csv", "ndjson"])
        func aDownloadThatMeetsTheLimitIsCutAfterItsRecords(kind: String) async throws {
            let http = try await HTTPWorld.ready()
            let reader = try await register("cut-\(kind)", keys: "public", limit: 120).reader
            let base = "/v1/datasets/cut-\(kind)"
            let curl = try ChildProcess.run(
                "/bin/sh",
                [
                    "-c", #"curl -s --noproxy '*' -H "X-JWT-Assertion: $0" "$1""#, reader,
                    "http://127.0.0.1:\(http.bus.port)\(base)/records.\(kind)",
                ])
            #expect(curl.status == 18 && curl.output.utf8.count { $0 == 0x0A } == (kind == "csv" ? 121 : 120))
            #expect(try http.ask(base + "/records/100", as: reader).status == 429)
            // What is not personal is still shown, and there the last page is known.
            let page = try http.ask(base + "/records?fields=ward&limit=150", as: reader)
            #expect(try page.json["records"]?.array?.count == 150)
            #expect(try page.json["next"] == nil)
            #expect(page["Kho-Disclosure"] == nil)
        }
    }
}
