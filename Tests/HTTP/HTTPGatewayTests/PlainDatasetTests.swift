import Core
import JSON
import Records
import Testing

@testable import HTTPGateway

/// A dataset without indexes and code lists on a real cluster: its pages, and what other languages write into it.
@Suite(.serialized, ServedCluster.Scope()) struct PlainDatasetTests {
    private let served: ServedCluster
    private let token: String
    private let records: String = "/mo/en/datasets/schools/records"

    init() async throws {
        served = try #require(ServedCluster.current)
        token = try served.token(of: "owner")
        if try await !isFilled() { try await fill() }
    }

    private func isFilled() async throws -> Bool {
        try await served.get("/v1/datasets/schools/records/t1000", as: nil).status == 200
    }

    /// The schools `t1000` to `t2000`. Every hundredth is called Lan Mai.
    private func fill() async throws {
        let kinds: [String] = ValueKind.allCases.map {
            "name: \($0), kind: \($0)" + ($0 == .decimal ? ", scale: 2" : "")
        }
        let columns: [String] =
            ["name", "level", "thirty", "more", "one"].map { "name: \($0), kind: string" } + [
                "name: rooms, kind: int64"
            ]
        for (code, fields) in [("kinds", kinds), ("schools", columns)] {
            let list: String = fields.map { "{\($0), sensitivity: public}" }.joined(separator: ", ")
            try served.apply("{kind: dataset, code: \(code), owner: owner, class: open, fields: [\(list)]}")
        }
        let levels: [Document] = ["Mầm non", "Tiểu học", "", .null]
        let operations: [Document] = (1_000...2_000).map { (number: Int) -> Document in
            let name: String = "Trường \(number % 100 == 0 ? "Lan Mai" : "Hoa Mai") \(number)"
            let fields: Document = [
                "name": .string(name), "level": levels[number % 4], "thirty": .string("a\(number % 30)"),
                "more": .string("b\(number % 31)"), "one": "c", "rooms": .int(Int64(number / 200)),
            ]
            return ["put": .string("t\(number)"), "dataset": "schools", "fields": fields]
        }
        let body: String = JSONWriter.compact(["operations": .array(operations)])
        try #require(try await send("POST", "/v1/batch", body).status == 200)
    }

    private func send(_ method: String, _ target: String, _ body: String = "") async throws -> ServedAnswer {
        try await served.send(target, as: token, method: method, body: body).answer()
    }

    // MARK: Pages

    @Test(arguments: [("mai+LAN", 11), ("lan+mam+non+a10", 4), ("T1777", 1), ("la", 0)])
    func theSearchFindsWordsInAllTextsAndTheKey(_ text: String, _ found: Int) async throws {
        let page: SeenPage = try await Visitor(served).open("\(records)?q=\(text)")
        #expect(page.status == 200 && page.keys.count == found)
    }

    /// Two worlds that differ in a hidden field, in the hidden names of an open list, and in a closed list.
    @Test func twinWorldsAnswerASearchAlike() async throws {
        let name: String = "{name: name, kind: string, sensitivity: public}"
        let hidden: String = "{name: full_name, kind: string, sensitivity: internal}"
        for (world, secret) in [("twin1", "Lan"), ("twin2", "Mai")] {
            func object(_ kind: String, _ code: String, _ sharing: String, _ fields: [String]) -> String {
                let list: String = fields.joined(separator: ", ")
                return "{kind: \(kind), code: \(world)\(code), owner: owner, class: \(sharing), fields: [\(list)]}"
            }
            func put(_ code: String, _ key: String, _ fields: Document) -> Document {
                ["put": .string(key), "dataset": .string(world + code), "fields": fields]
            }
            let codes: [String] = ["short", "long", "closed"].map {
                "{name: \($0), kind: string, codeList: \(world)-\($0), sensitivity: public}"
            }
            try served.apply(
                object("codeList", "-short", "open", [name, hidden]),
                object("codeList", "-long", "open", [name, hidden]),
                object("codeList", "-closed", "sharedOnRequest", [name]),
                object("dataset", "", "open", [name, hidden] + codes))
            let long: [Document] = (0...Limits.webShortListCodes).map {
                put("-long", "c\($0)", ["name": .string("Thôn t\($0)"), "full_name": .string(secret)])
            }
            let others: [Document] = [
                put("-short", "c1", ["name": "Tân Yên", "full_name": .string(secret)]),
                put("-closed", "c1", ["name": .string(secret)]),
            ]
            let row: Document = [
                "name": "Hoa Sen", "full_name": .string(secret), "short": "c1", "long": "c99", "closed": "c1",
            ]
            for operations in [long + others, [put("", "k", row)]] {
                let body: String = JSONWriter.compact(["operations": .array(operations)])
                try #require(try await send("POST", "/v1/batch", body).status == 200)
            }
        }
        // An anonymous caller reads the query node's copy.
        let end = MonotonicTime.now().adding(milliseconds: 30_000)
        while try await served.get("/v1/datasets/twin2/records/k", as: nil).status != 200 {
            try #require(MonotonicTime.now() < end)
            try await Task.sleep(for: .milliseconds(20))
        }
        let visitor = try Visitor(served)
        for (text, found) in [("lan", 0), ("mai", 0), ("sen+lan", 0), ("t98", 0), ("yen+sen+thon+t99+c1", 1)] {
            for path in ["records", "values/short"] {
                let one: SeenPage = try await visitor.open("/mo/en/datasets/twin1/\(path)?q=\(text)")
                let other: SeenPage = try await visitor.open("/mo/en/datasets/twin2/\(path)?q=\(text)")
                #expect(one.status == 200)
                #expect(one.html.replacing("twin1", with: "twin2") == other.html)
                #expect((path == "records" ? one.keys : one.bars).count == found, "\(text)")
                #expect(!one.text.contains("may be missing"))
            }
        }
    }

    @Test func aBeginningThatNoValueHasIsSearchedAsWords() async throws {
        let visitor = try Visitor(served)
        for (text, found, isWidened) in [("truong+la", 11, false), ("lan+mai", 11, true), ("mam+non", 0, false)] {
            let page: SeenPage = try await visitor.open("\(records)?in=name&q=\(text)")
            #expect(page.keys.count == found && page.text.contains("No value begins") == isWidened)
        }
    }

    @Test func everyColumnSortsAndSoDoesTheKey() async throws {
        let visitor = try Visitor(served), first: SeenPage = try await visitor.open(records + "?ge.key=t1900")
        #expect(first.links.count { $0.text.hasSuffix("↕") } == 6)
        let down: [SeenPage] = try await visitor.walk(from: first.link("key ↑"), by: "Next page")
        #expect(down.flatMap(\.keys) == (1_900...2_000).reversed().map { "t\($0)" })
        let byName: [SeenPage] = try await visitor.walk(from: first.link("name ↕"), by: "Next page")
        let expected: [Int] = Array(1_901..<2_000) + [1_900, 2_000]
        #expect(byName.flatMap(\.keys) == expected.map { "t\($0)" })
    }

    @Test func textsWithTwoToThirtyValuesAreFilters() async throws {
        let visitor = try Visitor(served), all: SeenPage = try await visitor.open(records)
        let headings: [String] = SeenPage.pieces(of: all.html, from: "<h3>", to: "</h3>").map { SeenPage($0).text }
        #expect(headings == ["level", "thirty", "Count by column"])
        #expect(Array(all.bars.prefix(3)) == ["(empty) 500", "Mầm non 251", "Tiểu học 250"])
        let empty: SeenPage = try await visitor.open(all.link("(empty) 500"))
        #expect(Array(empty.keys.prefix(3)) == ["t1002", "t1003", "t1006"] && empty.text.contains("1–50 of 500"))
    }

    @Test func otherColumnsAreCountedOnRequestUpToAThousandValues() async throws {
        let visitor = try Visitor(served)
        let rooms: SeenPage = try await visitor.open(visitor.open(records + "?q=lan").link("rooms"))
        #expect(rooms.bars == ["5 2", "6 2", "7 2", "8 2", "9 2", "10 1"])
        #expect(try await visitor.open(rooms.link("10 1")).keys == ["t2000"])
        let names: String = "/mo/en/datasets/schools/values/name"
        let refused: SeenPage = try await visitor.open(names)
        #expect(refused.status == 400 && refused.text.contains("over 1,000 values"))
        #expect(try await visitor.open(names + "?ne.key=t1000").bars.count == 1_000)
    }

    @Test func theNodeTakesEveryConditionThatTheFormDoes() async throws {
        let visitor = try Visitor(served)
        let values: [ValueKind: String] = [.date: "2026-12-31", .timestamp: "2026-12-31", .bool: "no", .double: "1e30"]
        for (name, kind) in ValueKind.allCases.map({ ("\($0)", $0) }) + [("key", .string)] {
            for comparison in ColumnCondition.Operator.allCases {
                let query: String = "?column=\(name)&op=\(comparison.rawValue)&value=\(values[kind] ?? "10")"
                let page: SeenPage = try await visitor.open("/mo/en/datasets/kinds/records" + query)
                #expect(page.status == (comparison.fits(kind) ? 200 : 400), "\(query)")
            }
        }
    }

    // MARK: Other languages

    @Test func aDecomposedKeyNamesTheSameRecordInEveryRequest() async throws {
        let (typed, stored, base) = ("Vie\u{323}\u{302}t", "Vi\u{1EC7}t", "/v1/datasets/kinds")
        let record: String = "\(base)/records/\(typed.percentEncoded)"
        let body: String = #"{"key": "\#(typed)", "fields": {"string": "\#(typed)", "list": ["\#(typed)"]}}"#
        #expect(try await send("PUT", record, body).status == 204)
        for answer in [
            try await send("GET", record), try await send("GET", "\(base)/records?prefix=\(typed.percentEncoded)"),
            try await send("POST", "\(base)/query", #"{"keys": ["\#(typed)"]}"#),
        ] {
            #expect(SeenPage.pieces(of: answer.text, from: stored, to: "\"").count == 3, "\(answer.text)")
        }
        let both: String = [typed, stored].map { #"{"delete": "\#($0)", "dataset": "kinds"}"# }.joined(separator: ",")
        #expect(try await send("POST", "/v1/batch", #"{"operations": [\#(both)]}"#).text.contains("the same record"))
        #expect(try await send("DELETE", record).status == 204)
        #expect(try await send("GET", "\(base)/records/\(stored.percentEncoded)").status == 404)
    }

    @Test func eachDecimalOfABatchKeepsItsOwnDigits() async throws {
        let numbers: [String] = ["1234567890123456.78", "1234567890123456.79"]
        let puts: [String] = numbers.map { #"{"put": "\#($0)", "dataset": "kinds", "fields": {"decimal": \#($0)}}"# }
        #expect(
            try await send("POST", "/v1/batch", #"{"operations": [\#(puts.joined(separator: ","))]}"#).status == 200)
        for number in numbers {
            #expect(
                try await send("GET", "/v1/datasets/kinds/records/\(number)")["fields"]?["decimal"]?.string
                    == number)
        }
    }
}
