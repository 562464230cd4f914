import Core
import Harness
import Tabular
import Testing

extension ProcessTests {
    /// Writing by HTTP, and what is said to wrong requests.
    @Suite @Processes struct HTTPWriteTests {
        private static let records = "/v1/datasets/ho-so/records/"

        @Test func aRecordIsMadeChangedAndDeleted() async throws {
            let http = try await HTTPWorld.ready()
            func write(_ method: String, _ fields: [String: String] = [:], _ body: String? = nil) throws -> HTTPAnswer {
                try http.ask(Self.records + "w1", as: http.owner, fields, method: method, body: body)
            }
            func code(_ answer: HTTPAnswer) throws -> String? {
                answer.status == 412 ? try answer.json["code"]?.string : "\(answer.status)"
            }

            let made = try write(
                "PUT", ["If-None-Match": "*"], #"{"fields": {"text": "a", "whole": 1, "money": "0.5"}}"#)
            let first = try #require(made["ETag"])
            #expect(made.status == 204 && made.body.isEmpty)
            #expect(try code(write("PUT", ["If-None-Match": "*"], #"{"fields": {"text": "b"}}"#)) == "KHO-3001")
            let changed = try write(
                "PATCH", ["If-Match": "W/\(first)"], #"{"fields": {"whole": null, "money": "12.5"}}"#)
            let second = try #require(changed["ETag"])
            #expect(changed.status == 204 && second != first)
            #expect(try code(write("PATCH", ["If-Match": first], #"{"fields": {"whole": 3}}"#)) == "KHO-3001")
            #expect(try code(write("DELETE", ["If-Match": first])) == "KHO-3001")
            let found = try write("GET")
            #expect(found["ETag"] == second)
            #expect(found.text.contains(#""text":"a","truth":null,"whole":null,"real":null,"money":"12.50""#))
            // What was read may be sent back.
            #expect(try write("PUT", ["If-Match": "*"], found.text).status == 204)
            #expect(try write("GET").text == found.text)
            // A PUT is the whole record.
            #expect(try write("PUT", [:], #"{"fields": {"text": "c"}}"#).status == 204)
            #expect(try write("GET").json["fields"]?["money"] == .null)
            #expect(try [write("DELETE").status, write("DELETE").status, write("GET").status] == [204, 204, 404])
            #expect(try code(write("PUT", ["If-Match": "*"], #"{"fields": {"text": "c"}}"#)) == "KHO-3001")
            #expect(try write("PATCH", [:], #"{"fields": {"text": "c"}}"#).status == 404)
        }

        @Test func onlyTheOwnerErases() async throws {
            let http = try await HTTPWorld.ready(), target: String = Self.records + "e1"
            #expect(
                try http.ask(target, as: http.owner, method: "PUT", body: #"{"fields": {"text": "a"}}"#).status == 204)
            #expect(try http.ask(target + "?erase=1", as: http.owner, method: "DELETE").status == 400)
            let batch: String = #"{"operations": [{"erase": "e1", "dataset": "ho-so"}]}"#
            for refusal in [
                try http.ask(target + "?erase=true", as: http.reader, method: "DELETE"),
                try http.ask("/v1/batch", as: http.reader, method: "POST", body: batch),
            ] {
                #expect(refusal.status == 403)
                #expect(refusal.text.contains("owner may erase"))
            }
            for status in [204, 412] {
                #expect(
                    try http.ask(target + "?erase=true", as: http.owner, ["If-Match": "*"], method: "DELETE").status
                        == status)
            }
            // A key without a record is refused, unless the request says that there is none.
            for refusal in [
                try http.ask(target + "?erase=true", as: http.owner, method: "DELETE"),
                try http.ask("/v1/batch", as: http.owner, method: "POST", body: batch),
            ] {
                #expect(refusal.status == 404)
                #expect(refusal.text.contains("nothing was erased"))
            }
            let earlier: String = batch.replacing("}]", with: #", "ifNoneMatch": "*"}]"#)
            let absent: [String: String] = ["If-None-Match": "*"]
            // No node of this cluster archives.
            for wait in ["wait=0", "wait=25"] {
                let one = try http.ask(target + "?erase=true&" + wait, as: http.owner, absent, method: "DELETE")
                let many = try http.ask("/v1/batch?" + wait, as: http.owner, method: "POST", body: earlier)
                #expect(one["Kho-Archive"] == "unconfirmed")
                #expect(many["Kho-Archive"] == "unconfirmed")
            }
        }

        @Test func aBatchIsDoneAsAWholeOrNotAtAll() async throws {
            let http = try await HTTPWorld.ready()
            func batch(_ operations: String) throws -> HTTPAnswer {
                try http.ask("/v1/batch", as: http.owner, method: "POST", body: #"{"operations": [\#(operations)]}"#)
            }
            let made = try batch(
                #"{"put": "b1", "dataset": "ho-so", "ifNoneMatch": "*", "fields": {"text": "1"}}, {"put": "b1", "dataset": "doi-a", "fields": {}}"#
            )
            let version = try #require(try made.json["version"]?.int)
            #expect(try http.ask(Self.records + "b1", as: http.owner)["ETag"] == "\"\(version)\"")
            let refused = try batch(
                #"{"delete": "b1", "dataset": "doi-a"}, {"patch": "b1", "dataset": "ho-so", "ifMatch": \#(version - 1), "fields": {"text": "2"}}"#
            )
            #expect(refused.status == 412)
            #expect(try refused.json["operation"] == 1)
            #expect(try http.ask("/v1/datasets/doi-a/records/b1", as: http.owner).status == 200)
            let done = try batch(
                #"{"delete": "b1", "dataset": "doi-a", "ifMatch": "*"}, {"delete": "b1", "dataset": "ho-so", "ifMatch": "\"\#(version)\""}"#
            )
            #expect(done.status == 200, "\(done.text)")
            #expect(try http.ask("/v1/datasets/doi-a/records/b1", as: http.owner).status == 404)
        }

        struct Wrong: CustomTestStringConvertible, Sendable {
            var method = "PUT"
            var target = "ho-so/records/w2"
            var body: String?
            var fields: [String: String] = [:]
            let status: Int
            let code: Int
            /// Members of the answer beside those that all have.
            var members: [String: Document] = [:]
            var testDescription: String { "\(method) \(target) \(body ?? "")" }
        }

        nonisolated private static let wrong: [Wrong] = [
            Wrong(
                body: #"{"fields": {"whole": 1}}"#, status: 400, code: 3002,
                members: ["field": "text", "rule": "the field must have a value"]),
            Wrong(body: #"{"fields": {"text": 1}}"#, status: 400, code: 3002, members: ["field": "text"]),
            Wrong(body: #"{"fields": {"money": "1.234"}}"#, status: 400, code: 3002, members: ["field": "money"]),
            Wrong(body: #"{"fields": {"none": 1}}"#, status: 400, code: 3002),
            Wrong(body: #"{"fields": {"text": "a"}, "withheld": ["secret"]}"#, status: 400, code: 3005),
            Wrong(body: #"{"key": "w3", "fields": {"text": "a"}}"#, status: 400, code: 3005),
            Wrong(body: #"{"field": {"text": "a"}}"#, status: 400, code: 3005),
            Wrong(body: #"{"fields": {"text": "a", "text": "b"}}"#, status: 400, code: 3005),
            Wrong(body: #"{"fields": {"text": "a"}"#, status: 400, code: 3005),
            Wrong(body: "[]", status: 400, code: 3005),
            Wrong(body: #"{"fields": {"text": "a"}}"#, fields: ["Content-Type": "text/plain"], status: 415, code: 3005),
            Wrong(body: #"{"fields": {"text": "a"}}"#, fields: ["If-Match": "1"], status: 400, code: 3005),
            Wrong(body: #"{"fields": {"text": "a"}}"#, fields: ["If-Match": "\"a\""], status: 412, code: 3001),
            Wrong(
                body: #"{"fields": {"text": "a"}}"#, fields: ["If-Match": "*", "If-None-Match": "*"], status: 412,
                code: 3001),
            Wrong(method: "DELETE", body: "{}", status: 400, code: 3005),
            Wrong(method: "POST", body: "{}", status: 405, code: 3005),
            Wrong(
                method: "GET", target: "ho-so/records?where=whole%20=", status: 400, code: 3003,
                members: ["position": 7]),
            Wrong(method: "GET", target: "ho-so/records?limit=1001", status: 400, code: 3005),
            Wrong(method: "GET", target: "ho-so/records?limit=1&limit=1", status: 400, code: 3005),
            Wrong(method: "GET", target: "ho-so/records?Where=1", status: 400, code: 3005),
            Wrong(method: "GET", target: "ho-so/records?fields=none", status: 400, code: 3005),
            Wrong(method: "GET", target: "ho-so/records?fields=text,", status: 400, code: 3005),
            Wrong(method: "GET", target: "ho-so/openapi.json?version=2", status: 400, code: 3005),
            Wrong(method: "GET", target: "ho-so/records/none", status: 404, code: 2004),
            Wrong(method: "GET", target: "ho-so/none", status: 404, code: 2004),
            Wrong(method: "GET", target: "ho-so", fields: ["Kho-Purpose": "%"], status: 200, code: 0),
            Wrong(method: "GET", target: "ho-so/count", fields: ["Kho-Purpose": "%"], status: 400, code: 3005),
        ]

        /// As RFC 9457 has it.
        @Test(arguments: wrong) func errorsSayWhatIsWrong(_ wrong: Wrong) async throws {
            let http = try await HTTPWorld.ready()
            let answer = try http.ask(
                "/v1/datasets/" + wrong.target, as: http.owner, wrong.fields, method: wrong.method, body: wrong.body)
            #expect(answer.status == wrong.status, "\(answer.text)")
            guard wrong.status != 200 else { return }
            #expect(answer["Content-Type"] == "application/problem+json" && answer["Cache-Control"] == "no-store")
            let problem = try answer.json
            #expect(problem["type"]?.string == "\(HTTPWorld.url)/errors/\(wrong.code)")
            #expect(problem["status"] == .int(Int64(wrong.status)) && problem["code"]?.string == "KHO-\(wrong.code)")
            #expect(problem["title"]?.string?.isEmpty == false && problem["titleVi"]?.string?.isEmpty == false)
            for (name, value) in wrong.members { #expect(problem[name] == value, "\(answer.text)") }
            let page = try http.ask("/errors/\(wrong.code)")
            #expect(page.status == 200 && page["Content-Type"] == "text/html; charset=utf-8")
        }

        @Test func whoMayNotWriteIsToldSo() async throws {
            let http = try await HTTPWorld.ready()
            let body = #"{"fields": {"text": "a"}}"#
            #expect(try http.ask(Self.records + "w4", as: http.reader, method: "PUT", body: body).status == 403)
            #expect(try http.ask("/v1/datasets/mo/records/w4", method: "PUT", body: body).status == 403)
            #expect(
                try http.ask("/v1/datasets/kin/records/w4", as: http.reader, method: "PUT", body: body).status == 404)
        }

        /// A token that is missing, refused or withdrawn.
        @Test func withoutAGoodTokenThereIsNoAnswer() async throws {
            let http = try await HTTPWorld.ready()
            let missing = try http.ask("/v1/datasets", at: http.bus)
            #expect(missing.status == 401 && missing["WWW-Authenticate"] == #"Bearer realm="kho""#)
            for token in ["a.b.c", "anonymous", String(http.reader.dropLast(2)), http.reader + "x"] {
                let refused = try http.ask("/v1/datasets", as: token)
                #expect(refused.status == 401)
                #expect(refused["WWW-Authenticate"] == #"Bearer realm="kho", error="invalid_token""#)
                #expect(try refused.json["detail"]?.string?.hasPrefix("invalid_token") == true)
            }
            let token = try await HTTPWorld.token(of: "tam", http.world)
            #expect(try http.ask("/v1/datasets", as: token).status == 401)
            let principal = "kind: principal\nagency: bhxh\ncode: tam\nidentities: {http: tam}\n"
            let file = http.world.folder + "/tam.yaml"
            try Files.write(principal, to: file)
            _ = try await http.world.succeed(["apply", "-f", file])
            #expect(try http.ask("/v1/datasets/mo", as: token).status == 200)
            try Files.write("kind: principal\nagency: bhxh\ncode: tam\nidentities: {}\n", to: file)
            _ = try await http.world.succeed(["apply", "-f", file])
            #expect(try http.ask("/v1/datasets/mo", as: token).status == 401)
        }
    }
}
