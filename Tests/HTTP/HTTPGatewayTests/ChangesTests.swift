import Core
import Harness
import JSON
import Records
import TestSupport
import Testing

/// `GET /v1/datasets/D/changes` on a real cluster.
@Suite(.serialized, ServedCluster.Scope()) struct ChangesTests {
    /// A dataset, and a system of its name that sees `name` and `district` of the records of district 220.
    struct Register {
        let served: ServedCluster
        let code: String
        let owner: String
        let reader: String

        init(
            _ code: String, sharing: String = "sharedOnRequest", changes: Bool = true, names: String = "public",
            terms: String = "actions: [scan, watch]"
        ) throws {
            (served, self.code) = (try #require(ServedCluster.current), code)
            try served.apply(
                "{kind: principal, agency: tax, code: \(code), identities: {bus: \(code)}}",
                """
                kind: dataset
                code: \(code)
                name: A
                owner: owner
                class: \(sharing)
                changes: \(changes)
                fields:
                  - {name: name, kind: string, sensitivity: \(names)}
                  - {name: district, kind: string, sensitivity: public}
                  - {name: note, kind: string, sensitivity: internal}
                """,
                """
                kind: agreement
                code: \(code)
                dataset: \(code)
                consumer: tax/\(code)
                fields: [name, district]
                where: district = '220'
                purpose: Thuế
                \(terms)
                """)
            (owner, reader) = (try served.token(of: "owner"), try served.token(of: code))
        }

        var path: String { "/v1/datasets/\(code)/changes" }

        func put(_ key: String, _ name: String = "A", district: String = "220", note: String = "") async throws {
            let body = #"{"fields":{"name":"\#(name)","district":"\#(district)","note":"\#(note)"}}"#
            let put = try await served.send("/v1/datasets/\(code)/records/\(key)", as: owner, method: "PUT", body: body)
            try #require(try await put.answer().status == 204)
        }

        func changes(_ query: String = "") async throws -> ServedAnswer {
            try await served.get("\(path)?\(query)", as: reader)
        }

        /// The position from which only later changes are told.
        func now() async throws -> String { try await changes("from=now").since }

        /// A request that waits at the node, and is the only one.
        func waiting(as token: String? = nil, port: Int? = nil) async throws -> SlowClient {
            let client = try await served.send("\(path)?wait=25&\(try await now())", as: token ?? reader, port: port)
            try await served.untilWaiting(1)
            return client
        }
    }

    @Test func aCopyHearsOfRecordsAndOfKeysThatItLosesSightOfAndOfNothingHidden() async throws {
        let register = try Register("shops")
        for key in ["2400000001", "2400000003"] { try await register.put(key) }
        try await register.put("2400000002", district: "213")
        let first = try await register.changes("fields=name&limit=1&since=")
        #expect(first["begins"] == true && first["whole"] == false && first.keys == ["2400000001"])
        let second = try await register.changes("fields=name&" + first.since)
        #expect(second["begins"] == false && second["whole"] == true && second.keys == ["2400000003"])

        try await register.put("2400000001", "Quán Sen")
        try await register.put("2400000002", "B", district: "213")
        try await register.put("2400000003", district: "213")
        let third = try await register.changes("fields=name&wait=25&" + second.since)
        let position = try #require(third["since"]?.string)
        let rows =
            #"{"key":"2400000001","fields":{"name":"Quán Sen"},"withheld":[]},{"key":"2400000003","removed":true}"#
        let expected = #"{"begins":false,"whole":true,"since":"\#(position)","changes":[\#(rows)]}"#
        #expect(third.text.filter { $0 != " " && $0 != "\n" } == expected.filter { $0 != " " })
        #expect(position.utf8.count == 800 && !position.contains { "+/=".contains($0) })
        #expect(third.header("Cache-Control") == "no-store" && third.header("Kho-Disclosure") == nil)

        try await register.put("2400000001", "Quán Sen", note: "hidden")
        #expect(try await register.changes("fields=name&" + third.since).keys == [])
        #expect(try await register.changes("prefix=25").keys == [])
        let log = register.served.bus.files + ".out"
        try await until("the log has all five") { try Files.text(log).ranges(of: "consumer/tax/shops").count == 5 }
        #expect(try !Files.text(log).contains(position.prefix(20)) && !Files.text(log).contains("2400000001"))
    }

    @Test func aCallerFromNowIsToldOfSkippedChanges() async throws {
        let register = try Register("skipped")
        let first = try await register.changes("from=now")
        #expect(first["skipped"] == nil)
        for verb in ["suspend", "approve"] { try register.served.cluster.command(["agreement", verb, "skipped"]) }
        let second = try await register.changes("from=now&" + first.since)
        #expect(second["skipped"] == true)
        #expect(try await register.changes(first.since)["skipped"] == nil)
        #expect(try await register.changes("from=now&" + second.since)["skipped"] == nil)
    }

    @Test func aNewCopyHasTheFieldsThatTimeAloneHasGranted() async throws {
        let register = try Register("timed")
        try await register.put("1", note: "N")
        try register.served.apply(
            """
            {kind: agreement, code: timed-2, dataset: timed, consumer: tax/timed, fields: [note], purpose: Thuế, \
            actions: [scan], from: "\(TimestampText.write(WallClock.now() + 2_000))"}
            """)
        var answer = try await register.changes()
        if !answer.text.contains("note") { answer = try await register.changes("wait=25&" + answer.since) }
        #expect(answer["changes"]?.array?.first?["fields"]?["note"] == "N")
    }

    @Test func aPositionOfAnotherCallerOrPrefixOrTamperedWithIsRefusedAsAreWrongParameters() async throws {
        let register = try Register("wrong")
        let since = try await register.now()
        let tampered = String(since.dropLast()) + (since.last == "A" ? "B" : "A")
        for query in [since + "&prefix=2", since + "&fields=name", tampered, since + "AAAA", "since=%21"] {
            try await register.changes(query).expect(400, 3004, naming: "since")
        }
        try await register.served.get("\(register.path)?\(since)", as: register.owner).expect(
            400, 3004, naming: "since")
        for wait in ["26", "-1", "0.5", "", "99999999999999999999"] {
            try await register.changes("wait=\(wait)").expect(400, 3005, naming: "25")
        }
        try await register.changes("from=then").expect(400, 3005, naming: "now")
        for query in ["limit=0", "limit=1001", "where=a", "fields=note", "wait=1&wait=2"] {
            #expect(try await register.changes(query).status == 400, "\(query)")
        }
    }

    @Test func onlyWhoMayFollowADatasetHasTheRouteInItsDocuments() async throws {
        let follower = try Register("kept"), plain = try Register("plain", changes: false)
        let scanner = try Register("scanned", terms: "actions: [scan]")
        let watcher = try Register("watched", terms: "actions: [get, watch]")
        let served = follower.served
        for register in [follower, plain, scanner, watcher] {
            let base = "/datasets/\(register.code)"
            for document in ["/v1/openapi.json", "/v1\(base)/openapi.json"] {
                let paths = try #require(try await served.get(document, as: register.reader)["paths"])
                #expect((paths["\(base)/changes"] != nil) == (register.code == "kept"), "\(document)")
            }
            let dataset = try await served.get("/v1" + base, as: register.reader)
            #expect(dataset["changes"]?.bool == (register.code == "plain" ? nil : true))
        }
        try await plain.changes().expect(400, 3008, naming: "changes: true")
        #expect(try await served.get("/errors/3008", as: nil).status == 200)
        for register in [scanner, watcher] { try await register.changes().expect(403, 2003, naming: "watch") }
        let hidden = try await served.get(plain.path, as: follower.reader)
        let missing = try await served.get("/v1/datasets/none/changes", as: follower.reader)
        #expect(hidden.status == 404 && hidden.text == missing.text)
    }

    @Test func anAnonymousCallerFollowsOpenDataButDoesNotWait() async throws {
        let register = try Register("open", sharing: "open"), served = register.served
        try await register.put("1", note: "hidden")
        let first = try await served.get(register.path + "?wait=0", as: nil)
        #expect(first.keys == ["1"] && !first.text.contains("note"))
        #expect(first.header("Cache-Control") == "no-store" && first.header("Access-Control-Allow-Origin") == "*")
        try await register.put("2")
        #expect(try await served.get("\(register.path)?\(first.since)", as: nil).keys == ["2"])
        try await served.get("\(register.path)?wait=1&\(first.since)", as: nil).expect(400, 3005, naming: "wait")
        let paths = try await served.get("/v1/openapi.json", as: nil)["paths"]
        let wait = paths?["/datasets/open/changes"]?["get"]?["parameters"]?.array?.first { $0["name"] == "wait" }
        #expect(wait?["schema"]?["maximum"] == 0)
    }

    @Test func personalChangesAreLoggedOnceAndLimited() async throws {
        let terms = "actions: [scan, watch]\nrecordsADay: 2"
        let register = try Register("persons", names: "personal", terms: terms), served = register.served
        let since = try await register.now()
        // A change of the catalogue that concerns others must not make the answer be read and charged twice.
        try served.apply("{kind: agency, code: other, name: C}")
        try await register.put("1")
        // The log keeps 200 bytes of a purpose, and no part of a letter. A case number is never cut.
        let long = String(repeating: "%E1%BB%87", count: 1_000)
        let purpose = ["Kho-Purpose: thanh%20tra" + long]
        let wrong = try await served.send(register.path, as: register.reader, fields: ["Kho-Case: " + long]).answer()
        #expect(wrong["detail"] == "Kho-Case has at most 200 bytes, not 3000")
        let one = try await served.send("\(register.path)?\(since)", as: register.reader, fields: purpose).answer()
        let id = try #require(one.header("Kho-Disclosure"))
        for key in ["2", "3"] { try await register.put(key) }
        let two = try await register.changes(one.since)
        #expect(one.keys == ["1"] && two.keys == ["2"] && two["whole"] == false)
        let refused = try await register.changes("wait=25&" + two.since)
        refused.expect(429, 4002, naming: "recordsADay")
        #expect(refused.header("Retry-After") != nil)
        let lines = try served.cluster.command(["disclosure", "search", "--id", id, "-o", "json"])
        let kept = "\"thanh tra" + String(repeating: "ệ", count: 63) + "\""
        #expect(lines.contains(kept) && lines.contains("WATCH"), "\(lines)")
    }
}

extension ServedAnswer {
    /// The parameter for the next request.
    var since: String { "since=" + (self["since"]?.string ?? "missing") }
    var keys: [String]? { self["changes"]?.array?.compactMap { $0["key"]?.string } }

    /// It is this problem, and has the way on in both languages.
    func expect(_ status: Int, _ number: Int, naming word: String, sourceLocation: SourceLocation = #_sourceLocation) {
        let isNamed = ["detail", "detailVi"].allSatisfy { self[$0]?.string?.contains(word) == true }
        #expect(
            self.status == status && self["code"]?.string == "KHO-\(number)" && isNamed, "\(text)",
            sourceLocation: sourceLocation)
    }
}
