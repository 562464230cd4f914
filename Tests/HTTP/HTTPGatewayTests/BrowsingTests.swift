import Core
import Foundation
import JSON
import KhoClient
import NIOHTTP1
import TestSupport
import Testing

@testable import HTTPGateway

/// The pages of records on a real cluster.
@Suite(.serialized, ServedCluster.Scope()) struct BrowsingTests {
    /// Shop `n` of 120 is in commune `n % 12`, or in none for 0. It is active unless 3 divides `n`.
    private static let shops: [String] = (1_001...1_120).map { "s\(String($0).dropFirst())" }
    /// More than the first two batches of a file.
    private static let many = (1_000..<2_200).map { "m\($0)" }
    /// Each is a key, a code and a name.
    private static let odd = [
        ".", "..", "../a", "a//b/", "100%", "%2F", "a&b=c#d+e f", "it's", "'\u{301} OR 'a", "\"\u{301}><script>",
    ]

    private let served: ServedCluster
    private let records = "/mo/en/datasets/shops/records"

    init() async throws {
        served = try #require(ServedCluster.current)
        if try await served.get("/v1/datasets/odd/records/last", as: nil).status != 200 { try await fill() }
    }

    private func fill() async throws {
        func dataset(_ code: String, _ members: String, _ fields: String...) -> String {
            let fields = fields.map { $0.contains("sensitivity") ? "{\($0)}" : "{\($0), sensitivity: public}" }
            return
                "{kind: dataset, code: \(code), owner: owner, \(members), fields: [\(fields.joined(separator: ", "))]}"
        }
        let name = "name: name, kind: string"
        try served.apply(
            dataset("communes", "class: open", name, "name: name_en, kind: string")
                .replacing("kind: dataset", with: "kind: codeList"),
            dataset("ranks", "class: sharedOnRequest", name).replacing("kind: dataset", with: "kind: codeList"),
            dataset(
                "shops", "class: open, indexes: [{fields: ['fold(name)']}, {fields: [staff]}, {fields: [secret]}]",
                name,
                "name: commune, kind: string, codeList: communes", "name: active, kind: bool",
                "name: staff, kind: int64",
                "name: rank, kind: string, codeList: ranks", "name: secret, kind: bool, sensitivity: internal"),
            dataset("many", "class: open", name),
            dataset("odd", "class: open", name, "name: commune, kind: string, codeList: communes"))
        try await put("ranks", [("r1", ["name": "A hidden name"])])
        try await put("communes", (1...11).map { ("c\($0)", ["name": .string("Xã \($0)")]) })
        try await put("communes", [("c2", ["name": "Xã 2", "name_en": "Commune 2"])])
        try await put("communes", Self.odd.map { ($0, ["name": .string($0)]) })
        let shops = Self.shops.enumerated().map { place, key -> (String, Document) in
            let number = place + 1
            let name = number <= 60 ? "Đặng Văn \(key)" : "Quán \(key)"
            let commune: Document = number % 12 == 0 ? .null : .string("c\(number % 12)")
            let fields: Document = [
                "name": .string(name), "active": .bool(!number.isMultiple(of: 3)), "commune": commune,
                "staff": .int(Int64(200 - number)), "rank": "r1", "secret": .bool(true),
            ]
            return (key, fields)
        }
        try await put("shops", shops)
        try await put("odd", Self.odd.map { ($0, ["name": .string($0), "commune": .string($0)]) })
        try await put("many", Self.many.map { ($0, ["name": "a"]) })
        try await put("odd", [("last", .object([]))])
        // An anonymous caller reads the query node's copy.
        let end = MonotonicTime.now().adding(milliseconds: 30_000)
        while try await served.get("/v1/datasets/odd/records/last", as: nil).status != 200 {
            try #require(MonotonicTime.now() < end)
            try await Task.sleep(for: .milliseconds(20))
        }
    }

    private func put(_ dataset: String, _ records: [(String, Document)]) async throws {
        let operations: [Document] = records.map {
            ["put": .string($0.0), "dataset": .string(dataset), "fields": $0.1]
        }
        let body = JSONWriter.compact(["operations": .array(operations)])
        let answer = try await served.send("/v1/batch", as: served.token(of: "owner"), method: "POST", body: body)
            .answer()
        try #require(answer.status == 200, "\(answer.text)")
    }

    @Test func allRecordsAreReachedFromTheDatasetsPageAndOnlyTheLastTableEnds() async throws {
        let pages = try await Visitor(served).walk(from: "/mo/en/datasets/shops", by: "Next page")
        #expect(pages.map(\.keys.count) == [20, 50, 50] && pages.flatMap(\.keys) == Self.shops)
        #expect(pages.map { $0.text.contains("The table continues.") } == [true, true, false])
        #expect(pages.map { $0.text.contains("End of the table.") } == [false, false, true])
        #expect(pages[1].text.contains("Records 21–70 of 120") && pages[1].text.contains("Xã 9 c9"))
        let waysBack = pages.map { $0.links.filter { $0.text == "First page" }.map(\.target) }
        #expect(waysBack == [[], [records, records], [records, records]])
    }

    @Test(arguments: [("dang+van", 60), ("%C4%90%E1%BA%B6NG", 60), ("+qua%CC%81n+s07", 10), ("ang", 0)])
    func aSearchMatchesTheBeginningWithOrWithoutToneMarks(_ text: String, _ found: Int) async throws {
        let pages = try await Visitor(served).walk(from: "\(records)?in=name&q=\(text)", by: "Next page")
        #expect(pages.flatMap(\.keys).count == found && pages[0].text.contains("Matches the beginning"))
        #expect(pages[0].text.contains(found == 0 ? "No record matches." : " of \(found)"))
    }

    @Test func anEnglishPageHasTheVietnameseNameWhereThereIsNoOther() async throws {
        let visitor = try Visitor(served), table = try await visitor.open(records)
        #expect(table.text.contains("Xã 1 c1") && table.text.contains("Commune 2 c2"))
        let record = try await visitor.open("/mo/en/datasets/communes/record?key=c1")
        #expect(SeenPage(SeenPage.pieces(of: record.html, from: "<h1>", to: "</h1>")[0]).text == "Xã 1")
    }

    @Test func aFieldThatWasJustHiddenLeavesTheRecordsPage() async throws {
        func declare(_ sensitivity: String) async throws {
            let fields = "{name: name, kind: string}, {name: phone, kind: string, sensitivity: \(sensitivity)}"
            try served.apply("{kind: dataset, code: many, fields: [\(fields)]}")
            // An anonymous caller reads the query node's copy.
            let end = MonotonicTime.now().adding(milliseconds: 30_000), isShown = sensitivity == "public"
            while try await served.get("/v1/datasets/many", as: nil).text.contains("phone") != isShown {
                try #require(MonotonicTime.now() < end)
                try await Task.sleep(for: .milliseconds(20))
            }
        }
        try await declare("public")
        let (visitor, page) = (try Visitor(served), "/mo/en/datasets/many/record?key=m1000")
        #expect(try await visitor.open(page).text.contains("phone"))
        try await declare("internal")
        #expect(try await !visitor.open(page).text.contains("phone"))
    }

    @Test func aKeyIsSearchedByItsBeginning() async throws {
        #expect(try await Visitor(served).open("\(records)?in=key&q=s11").keys == Array(Self.shops[109..<119]))
    }

    @Test func aFilterCountsWhatTheOtherConditionsLeave() async throws {
        let visitor = try Visitor(served)
        let all = try await visitor.open(records)
        #expect(all.bars.count == 10 && Array(all.bars.prefix(2)) == ["(empty) 10", "Xã 1 10"])
        #expect(Array(all.bars.suffix(2)) == ["yes 80", "no 40"] && all.html.contains("<rect width=\"50%\""))
        let inactive = try await visitor.open(all.link("no 40"))
        #expect(inactive.bars == ["(empty) 10", "Xã 3 10", "Xã 6 10", "Xã 9 10", "yes 80", "no 40"])
        #expect(try inactive.link("no 40") == records)
        let both = try await visitor.open(inactive.link("(empty) 10"))
        #expect(both.keys == stride(from: 11, to: 120, by: 12).map { Self.shops[$0] })
        #expect(try both.link("Clear all") == records)
        let values = try await visitor.open(all.link("All 12 values"))
        #expect(values.bars.count == 12)
        let later = try await visitor.open(all.link("All 12 values") + "?seen=10")
        #expect(try later.bars.count == 2 && later.link("Previous page") == all.link("All 12 values"))
        #expect(!values.text.contains("Previous page"))
        #expect(try await visitor.open(values.link("Xã 9 10")).bars.contains("Xã 9 10"))
    }

    @Test func aColumnWithAnIndexSortsBothWays() async throws {
        let visitor = try Visitor(served)
        let first = try await visitor.open(records)
        let up = try await visitor.walk(from: first.link("staff ↕"), by: "Next page")
        #expect(up.flatMap(\.keys) == Self.shops.reversed())
        let down = try await visitor.walk(from: up[0].link("staff ↑") + "&f.active=true", by: "Next page")
        let active = Self.shops.indices.filter { $0 % 3 != 2 }
        #expect(down.flatMap(\.keys) == active.map { Self.shops[$0] })
        #expect(down[1].html.contains("aria-sort=\"descending\"") && down[1].text.contains("Records 51–80 of 80"))
        let other = try await visitor.open(up[0].link("Next page").replacing("sort=staff", with: "sort=name"))
        #expect(try other.status == 400 && other.link("First page") == "\(records)?sort=name")
    }

    @Test func downloadsHaveWhatIsSelected() async throws {
        let page = try await Visitor(served).open("\(records)?q=dang&f.commune=c5")
        let file = try await served.get(String(page.link("CSV").dropFirst(3)), as: nil)
        #expect(page.keys.count == 5 && Self.shops.filter { file.text.contains($0 + ",") } == page.keys)
    }

    @Test func theNamesOfCodesSelectTheSameRecordsInTheTableItsCountsAndItsFiles() async throws {
        let visitor = try Visitor(served)
        let page = try await visitor.open("\(records)?q=X%C3%A3+5+dang")
        #expect(page.keys == stride(from: 4, to: 60, by: 12).map { Self.shops[$0] })
        #expect(page.bars == ["Xã 5 5", "yes 5"])
        #expect(try await visitor.open("/mo/en/datasets/shops/values/commune?q=xa+5+dang").bars == ["Xã 5 5"])
        let file = try await served.get(String(page.link("CSV").dropFirst(3)), as: nil)
        #expect(Self.shops.filter { file.text.contains($0 + ",") } == page.keys)
        // An English page shows "Commune 2".
        for text in ["commune+2", "xa+2", "c2"] {
            #expect(try await visitor.open("\(records)?q=\(text)").keys.count == 10)
        }
    }

    @Test func aSortedSearchGoesOnAfterTheNamesOfItsCodesHaveChanged() async throws {
        let visitor = try Visitor(served)
        let first = try await visitor.open("\(records)?q=xa&sort=staff")
        try await put("communes", [("c99", ["name": "Xã 99"])])
        // An anonymous caller reads the query node's copy.
        let end = MonotonicTime.now().adding(milliseconds: 30_000)
        while try await served.get("/v1/datasets/communes/records/c99", as: nil).status != 200 {
            try #require(MonotonicTime.now() < end)
            try await Task.sleep(for: .milliseconds(20))
        }
        let rest = try await visitor.walk(from: first.link("Next page"), by: "Next page")
        #expect(rest.map(\.keys.count) == [50, 10])
    }

    @Test(arguments: [
        "s007%FF", "s007+%", "%00s007%0D%0A", "%22s007%22%09", String(repeating: "s007+", count: 3_000),
    ])
    func whateverIsPastedIntoAnAddressIsSearchedFor(_ text: String) async throws {
        let found = try await served.get("/datasets/shops/records?q=\(text)", as: nil)
        #expect(found.status == 200)
        #expect(found.text.contains("record?key=s007"))
        for target in ["/?q=", "/datasets/shops/records?in=name&q=", "/datasets/shops/records?in=key&q="] {
            #expect(try await served.get(target + text, as: nil).status == 200)
        }
    }

    @Test func punctuationGetsAdviceAndProgramsGetNoRepair() async throws {
        let page = try await Visitor(served).open("\(records)?q=%3F")
        #expect(page.status == 200)
        #expect(page.text.contains("Punctuation is not searched."))
        let refused = try await served.get("/v1/datasets/shops/records?q=%FF", as: nil)
        #expect(refused.text.contains("must be UTF-8"))
    }

    @Test func downloadsKeepTheOrderOfTheirPage() async throws {
        let page = try await Visitor(served).open("/mo/en/datasets/many/records?sort=-name")
        let file = try await served.get(String(page.link("CSV").dropFirst(3)), as: nil)
        let keys = SeenPage.pieces(of: file.text, from: "\nm", to: ",").map { "m" + $0 }
        #expect(keys == Array(Self.many.reversed()))
        #expect(page.keys == Array(keys.prefix(50)))
    }

    @Test func aPageOfTheIndexsOrderGoesOnInThatOrder() async throws {
        let next = try await served.get("/v1/datasets/shops/records?order=fold(name)&limit=100", as: nil)["next"]
        let token = try #require(next?.string?.split(separator: "after=").last)
        #expect(try await Visitor(served).open("\(records)?sort=name&token=\(token)").keys == Array(Self.shops[100...]))
    }

    @Test func everyExampleOfTheAPIPageIsAnswered() async throws {
        let page = try await Visitor(served).open("/mo/datasets/shops/api")
        let commands = SeenPage.pieces(of: page.html, from: "<code>", to: "</code>").map { SeenPage($0).text }
        #expect(commands.count == 7)
        for command in commands {
            let path = try #require(SeenPage.pieces(of: command, from: ".vn/mo", to: " ").first)
            let query = SeenPage.pieces(of: command, from: "urlencode \"", to: "\"").map {
                PercentEncoding.encoded($0).replacing("%3D", with: "=")
            }
            let target = path.replacing("KEY", with: "s001") + "?" + query.joined(separator: "&")
            #expect(try await served.get(target, as: nil).status == 200, "\(command)")
        }
        #expect(try await served.get(String(page.link("OpenAPI 3.0").dropFirst(3)), as: nil).status == 200)
    }

    @Test func whatPeopleTypeStaysTextInKeysCodesAndSearches() async throws {
        let visitor = try Visitor(served)
        let table = try await visitor.open("/mo/en/datasets/odd/records")
        for text in Self.odd {
            let record = try await visitor.open(table.link(text))
            #expect(SeenPage(SeenPage.pieces(of: record.html, from: "<h1>", to: "</h1>")[0]).text == text)
            let same = try await visitor.open(record.link("records with this value"))
            #expect(same.keys == [text])
            let found = try await visitor.open("/mo/en/datasets/odd/records?in=name&q=" + text.percentEncoded)
            // A search for punctuation alone is refused.
            #expect([".", ".."].contains(text) ? found.keys.isEmpty : found.keys.contains(text))
            #expect(!found.keys.contains("last"))
            for page in [record, same, found] {
                #expect(Array(page.html.utf8).firstRange(of: Array("<script".utf8)) == nil)
                #expect(page.links.allSatisfy { $0.target.hasPrefix("/mo/") || $0.target.hasPrefix("#") })
                #expect(!page.links.contains { $0.target.split(separator: "/").contains("..") })
            }
        }
    }

    @Test(arguments: [
        "records?f.%=true", "records?sort=%", "records?in=%&q=a", "values/%", "records?eq.%=true",
        "records?column=%&op=empty",
    ])
    func aHiddenFieldIsAnUnknownOne(_ target: String) async throws {
        let visitor = try Visitor(served)
        let hidden = try await visitor.open("/mo/datasets/shops/" + target.replacing("%", with: "secret"))
        let unknown = try await visitor.open("/mo/datasets/shops/" + target.replacing("%", with: "absent"))
        #expect([400, 404].contains(hidden.status) && hidden.status == unknown.status && hidden.html == unknown.html)
    }

    @Test(arguments: ["", "/records", "/record?key=s001", "/api", "/values/commune"])
    func noPageNamesAHiddenFieldOrTheNamesOfAClosedCodeList(_ target: String) async throws {
        let visitor = try Visitor(served)
        let page = try await visitor.open("/mo/datasets/shops" + target)
        #expect(
            page.status == 200 && ["secret", "hidden name", "ranks", "style="].allSatisfy { !page.html.contains($0) })
        let (closed, missing) = (
            try await visitor.open("/mo/datasets/ranks" + target), try await visitor.open("/mo/datasets/none" + target)
        )
        #expect(closed.status == 404 && closed.html == missing.html)
    }

    @Test func aPageThatHasUsedItsStepsSaysSoAndTheNextOneGoesOn() async throws {
        let visitor = try Visitor(served) { ($0.scanSteps, $0.countSteps) = (1, 1) }
        let counting = try await visitor.walk(from: records, by: "Continue counting")
        #expect(counting.map(\.bars.count) == [8, 10, 10, 10, 10] && counting[0].text.contains("Not counted yet."))
        #expect(
            counting.map { $0.headers["Cache-Control"] } == Array(repeating: ["no-store"], count: 4) + [
                ["public, max-age=60"]
            ])
        let searching = try await visitor.walk(from: records + "?sort=-staff", by: "Continue the search")
        #expect(searching.flatMap(\.keys) == Self.shops)
        #expect(searching.map { $0.text.contains("The search stopped") } == [true, true, false])
    }

    @Test func aCrawlerThatFillsTheGateStopsSearchesButNotPlainPages() async throws {
        let visitor = try Visitor(served, gate: QueryLimiter(running: 0, waiting: 0))
        let search = try await visitor.open(records + "?q=dang")
        #expect(search.status == 429 && search.headers["Retry-After"] == ["1"] && search.html.contains("<h1>"))
        let plain = try await visitor.open(records)
        #expect(plain.keys.count == 50 && plain.text.contains("of at least 50") && plain.bars.isEmpty)
        #expect(try await visitor.open(plain.link("s001")).status == 200)
    }

    @Test(arguments: [
        ("count", 429), ("count?by=active", 429), ("records?where=active%3DTRUE", 429), ("records?order=staff", 429),
        ("records.csv?where=active%3DTRUE", 429), ("records", 200), ("records?prefix=s01", 200), ("records/s001", 200),
    ])
    func theAPIPassesTheSameGateAsThePages(_ target: String, _ status: Int) async throws {
        let visitor = try Visitor(served, gate: QueryLimiter(running: 0, waiting: 0))
        let answer = try await visitor.open("/mo/v1/datasets/shops/" + target)
        #expect(answer.status == status && answer.headers["Retry-After"] == (status == 429 ? ["1"] : []))
        #expect(answer.html.contains("too many searches and counts") == (status == 429))
    }

    @Test func anonymousQuestionsWaitTheirTurnAndGetWholeAnswers() async throws {
        let gate = QueryLimiter(running: 1, waiting: 3, waitMilliseconds: .infinity)
        let visitor = try Visitor(served, gate: gate)
        let targets = ["count", "records?order=staff&limit=1", "records?where=staff%3D199&fields=staff"]
        let asked = try await gate.pass(hasBegun: false) { () throws(KhoError) in
            let asked = targets.map { target in Task { try await visitor.open("/mo/v1/datasets/shops/" + target) } }
            try? await until("all wait") { gate.waiting == 3 }
            #expect(gate.waiting == 3)
            return asked
        }
        for (task, part) in zip(asked, ["120", "\"s120\"", "\"s001\""]) {
            let answer = try await task.value
            #expect(answer.status == 200 && answer.html.contains(part), "\(answer.html)")
        }
    }

    @Test func aFileThroughTheGateHasEveryRecordOnce() async throws {
        let file = try await served.get("/v1/datasets/many/records.csv?where=name%3D'a'", as: nil)
        #expect(SeenPage.pieces(of: file.text, from: "\nm", to: ",").map { "m" + $0 } == Self.many)
        #expect(file.text.hasSuffix("\r\n0\r\n\r\n"))
    }

    @Test func crawlersAreLedToEveryRecordAndToNoCombination() async throws {
        let visitor = try Visitor(served)
        let rules = try await visitor.open("/mo/robots.txt").html.split(separator: "\n").map {
            $0.split(separator: ": ").map(String.init)
        }
        func isAllowed(_ target: String) -> Bool {
            let matching = rules.filter { fnmatch($0[1].replacing("?", with: "\\?") + "*", target, 0) == 0 }
            return matching.filter { $0[0] != "User-agent" }.max { $0[1].count < $1[1].count }?[0] != "Disallow"
        }
        let sitemap = SeenPage.pieces(of: try await visitor.open("/mo/sitemap.xml").html, from: "<loc>", to: "</loc>")
        #expect(sitemap.count == 28)
        #expect(rules.last == ["Sitemap", "https://data.example.vn/mo/sitemap.xml"])
        var (waiting, seen) = (sitemap.map { String($0.dropFirst("https://data.example.vn".count)) }, Set<String>())
        while let target = waiting.popLast() {
            guard target.hasPrefix("/mo/en/"), seen.insert(target).inserted, !target.contains("?key=") else { continue }
            let page = try await visitor.open(target)
            #expect(page.status == 200 && !page.html.contains("noindex"), "\(target)")
            for link in page.links {
                let isCostly = ["q=", "f.", "sort=", "token=", "where=", "/values/"].contains {
                    link.target.contains($0)
                }
                if isCostly { #expect(!link.isFollowed && !isAllowed(link.target), "\(link.target)") }
                if link.isFollowed { #expect(isAllowed(link.target), "\(link.target)") }
                if link.isFollowed { waiting.append(link.target) }
            }
        }
        #expect(seen.count { $0.contains("/shops/record?key=") } == 120)
        #expect(try await visitor.open(records + "?q=a").html.contains("content=\"noindex, nofollow\""))
    }
}
