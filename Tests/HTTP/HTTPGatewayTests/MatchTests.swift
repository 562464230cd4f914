import Core
import Harness
import JSON
import TestSupport
import Testing

/// Yes-or-no questions, case numbers, opaque versions and successors, by HTTP and by `kho`, on a real cluster.
@Suite(.serialized, ServedCluster.Scope()) struct MatchTests {
    /// A dataset with the record 1, and a system of its name with an agreement, a token and a certificate.
    private struct Register {
        static let matching: String = "actions: [match], fields: [name, born], recordsADay: 100"
        static let fields: String = """
            {name: name, kind: string, sensitivity: personal}, {name: born, kind: date, sensitivity: personal}, \
            {name: ward, kind: string, sensitivity: public}, {name: size, kind: int64, sensitivity: public}, \
            {name: poor, kind: bool, sensitivity: public}, \
            {name: paid, kind: decimal, scale: 2, sensitivity: public}, {name: note, kind: string, sensitivity: public}
            """

        let served: ServedCluster
        let code: String
        let owner: String
        let reader: String

        init(_ code: String, terms: String = matching) async throws {
            served = try #require(ServedCluster.current)
            self.code = code
            try served.apply(
                "{kind: principal, agency: tax, code: \(code), identities: {bus: \(code)}}",
                "{kind: dataset, code: \(code), name: A, owner: owner, class: sharedOnRequest, "
                    + "fields: [\(Self.fields)]}",
                "{kind: agreement, code: \(code), dataset: \(code), consumer: tax/\(code), purpose: Thuế, \(terms)}")
            try served.cluster.makeConsumer(agency: "tax", system: code, name: code)
            owner = try served.token(of: "owner")
            reader = try served.token(of: code)
            let values = #""name":"Lê Thị Hòa","born":"1990-04-30","ward":"a","size":4,"poor":true"#
            let body = #"{"fields":{\#(values),"paid":"1234567890123456.78"}}"#
            try #require(try await send("PUT", "records/1", body, as: owner).status == 204)
        }

        func send(_ method: String, _ path: String, _ body: String = "", as token: String? = nil, with: [String] = [])
            async throws -> ServedAnswer
        {
            try await served.send(
                "/v1/datasets/\(code)/\(path)", as: token ?? reader, method: method, fields: with, body: body
            ).answer()
        }

        func ask(_ key: String = "1", name: String = "Lê Thị Hòa", with: [String] = []) async throws -> ServedAnswer {
            let body = #"{"key":"\#(key)","fields":{"born":"1990-04-30","name":"\#(name)"}}"#
            return try await send("POST", "match", body, with: with)
        }

        func kho(_ words: String...) throws -> CommandResult { try served.cluster.run(words, as: code) }
    }

    private func json(_ text: String) throws -> Document { try JSONReader.document(Array(text.utf8), file: "output") }

    @Test func aQuestionGetsYesOrNoAndNothingElse() async throws {
        let register = try await Register("counter")
        let yes = try await register.ask(name: " lê  thi\u{323} HOÀ")
        #expect(yes.status == 200 && yes["match"] == true, "\(yes.text)")
        #expect(yes.header("Kho-Disclosure")?.count == 16 && yes.header("Cache-Control") == "no-store")
        let wrong = try await register.ask(name: "Le Thi Hoa")
        let absent = try await register.ask("2")
        #expect(wrong["match"] == false && wrong.text == absent.text)

        let part = try await register.send("POST", "match", #"{"key":"1","fields":{"name":"Lê Thị Hòa"}}"#)
        #expect(part.status == 400 && part["detail"]?.string?.hasSuffix("name, born") == true, "\(part.text)")
        for body in [#"{"key":"1"}"#, #"{"fields":{"name":"A"}}"#, #"{"key":"1","fields":{"name":{}}}"#] {
            #expect(try await register.send("POST", "match", body).status == 400)
        }
        #expect(try await register.send("GET", "match").status == 405)
        #expect(try await register.send("GET", "records/1").status == 403)
    }

    @Test func numbersBooleansAndNullAreCompared() async throws {
        let register = try await Register("kinds")
        for (paid, isYes) in [("1234567890123456.78", true), ("1234567890123456.79", false)] {
            let body = #"{"key":"1","fields":{"size":4.0,"poor":true,"note":null,"paid":\#(paid)}}"#
            let answer = try await register.send("POST", "match", body, as: register.owner)
            #expect(answer["match"] == .bool(isYes), "\(answer.text)")
        }
    }

    @Test func aCallerThatOnlyMatchesIsToldSo() async throws {
        let register = try await Register("described")
        let listed = try await register.served.get("/v1/datasets", as: register.reader)["datasets"]?.array
        let dataset = listed?.first { $0["code"] == "described" }
        #expect(dataset?["actions"] == ["match"] && dataset?["fields"] == [])
        let paths = try await register.send("GET", "openapi.json")["paths"]
        #expect(paths?.members?.map(\.name) == ["/datasets/described/match"])
        #expect(try register.kho("dataset", "list").output.contains("match"))
        #expect(try json(register.kho("dataset", "show", "described", "-o", "json").output)["actions"] == ["match"])
        for (system, allowed) in [("tax/described", 2), ("owner/owner", 7)] {
            let explain = ["access", "explain", "--as", system, "--dataset", "described", "--action", "match"]
            let fields = try json(register.served.cluster.command(explain + ["--key", "1", "-o", "json"]))["fields"]
            #expect(fields?.array?.count { $0["access"] == "allowed" } == allowed)
        }
    }

    @Test func aNoDiffersFromAnErrorByItsStatus() async throws {
        let register = try await Register("shell")
        let yes = try register.kho("match", "shell", "1", "name=lê thị hoà", "born=1990-04-30", "--end-user", "an")
        #expect(yes.status == 0 && yes.output == "yes\n", "\(yes.errors)")
        let no = try register.kho("match", "shell", "1", "name=An", "born=1990-04-30", "-o", "json")
        #expect(no.status == 2 && no.errors.isEmpty)
        #expect(try json(no.output) == ["schema": "kho.match/1", "dataset": "shell", "key": "1", "match": false])
        let part = try register.kho("match", "shell", "1", "name=An")
        #expect(part.status == 65 && part.output.isEmpty && part.errors.contains("name, born"))
        #expect(try register.kho("match", "shell", "1", "name=An", "Khang").status == 64)
    }

    @Test func aStoppedKeyWaitsForMidnight() async throws {
        let register = try await Register("stopped")
        for _ in 0..<5 { #expect(try await register.ask(name: "An")["match"] == false) }
        let stopped = try await register.ask()
        #expect(stopped.status == 429 && stopped["code"] == "KHO-4004")
        #expect((1...86_400).contains(stopped.header("Retry-After").flatMap { Int($0) } ?? 0))
        #expect(try await register.ask("2").status == 200)
        #expect(try register.kho("match", "stopped", "1", "name=An", "born=").status == 75)
        #expect(try await register.served.get("/errors/4004", as: nil).status == 200)
    }

    @Test func anApprovalCanRequireACaseNumber() async throws {
        let register = try await Register("cased")
        try register.served.cluster.command(["agreement", "approve", "cased", "--case-required"])
        #expect(try register.served.cluster.command(["agreement", "show", "cased"]).contains("case number required"))
        let refused = try await register.ask()
        #expect(refused.status == 400 && refused["code"] == "KHO-3015" && refused.text.contains("Kho-Case"))
        #expect(try await register.ask(with: ["Kho-Case: HS-1"])["match"] == true)
        let command = try register.kho("match", "cased", "1", "name=An", "born=")
        #expect(command.status == 65 && command.errors.contains("--case"), "\(command.errors)")
        #expect(try register.kho("match", "cased", "1", "name=An", "born=", "--case", "HS-1").status == 2)
        #expect(try await register.served.get("/errors/3015", as: nil).status == 200)
    }

    @Test func aWriterOfItsOwnRowsComparesAndSets() async throws {
        let register = try await Register("rows", terms: #"actions: [get, write], fields: "*", where: "ward = 'a'""#)
        func tag() async throws -> String { try #require(try await register.send("GET", "records/1").header("ETag")) }
        func set(size: Int, if tag: String?) async throws -> ServedAnswer {
            let body = #"{"fields":{"size":\#(size)}}"#
            return try await register.send("PATCH", "records/1", body, with: ["If-Match: \(tag ?? "")"])
        }
        let first = try await tag()
        #expect(try await register.send("GET", "records/1", with: ["If-None-Match: \(first)"]).status == 304)
        let written = try await set(size: 5, if: first)
        #expect(written.status == 204)
        #expect(try await set(size: 6, if: first).status == 412)
        #expect(try await set(size: 6, if: written.header("ETag")).status == 204)

        let record = try json(register.kho("get", "rows", "1", "-o", "json").output)["record"]
        let version = try #require(record?["version"]?.int)
        #expect(record?["modifiedAt"] == nil)
        #expect(try register.kho("update", "rows", "1", "size=7", "--if", "version:\(version)").status == 0)
        #expect(try register.kho("update", "rows", "1", "size=8", "--if", "version:\(version)").status == 1)

        // The record reads otherwise, although it has the same values.
        let before = try await tag()
        let more = "{name: more, kind: string, sensitivity: public}"
        try register.served.apply("{kind: dataset, code: rows, fields: [\(Register.fields), \(more)]}")
        try register.served.apply(
            "{kind: agreement, code: rows, fields: [name, born, ward, size, poor, paid, note, more]}")
        #expect(try await register.send("GET", "records/1", with: ["If-None-Match: \(before)"]).status == 200)
    }

    @Test func successorsKeepTheirLeadingZeros() throws {
        let served = try #require(ServedCluster.current)
        try served.apply(
            "{kind: codeList, code: wards, name: Xã, owner: owner, class: open, key: code, "
                + "fields: [{name: name, kind: string, sensitivity: public}], successors: {07201: 07207, 9: 07207}}")
        let show = ["dataset", "show", "wards"]
        #expect(try served.cluster.command(show).contains("successors of retired codes: 07201 → 07207, 9 → 07207"))
        let yaml = try served.cluster.command(show + ["-o", "yaml"])
        #expect(yaml.contains("successors:\n  \"07201\": \"07207\"\n  \"9\": \"07207\"\n"))

        let file = served.cluster.folder + "/wards.yaml"
        try Files.write(yaml, to: file)
        #expect(try served.cluster.run(["diff", "-f", file]).status == 0)
        try Files.write("{kind: codeList, code: wards, successors: {07201: 7207}}\n", to: file)
        let number = try served.cluster.run(["apply", "--yes", "-f", file])
        #expect(number.status == 65 && number.errors.contains("quotation marks"), "\(number.errors)")
    }
}
