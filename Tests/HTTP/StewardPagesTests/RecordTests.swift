import Core
import Glibc
import Harness
import JSON
import KhoClient
import TestSupport
import Testing

/// The tables and files of `[steward] records`. `KHO_CATALOGUES` is the number of random catalogues.
@Suite(.serialized, StewardOffice.Scope()) struct RecordTests {
    private let office: StewardOffice
    private let catalogues: UInt64 = getenv("KHO_CATALOGUES").flatMap { UInt64(String(cString: $0)) } ?? 4
    private let firstSeed: UInt64 = getenv("KHO_SEED").flatMap { UInt64(String(cString: $0)) } ?? 1

    init() async throws {
        office = try StewardOffice.shared()
        try await awayFromMidnight()
    }

    private func open(_ dataset: String, as person: Person, purpose: String = "Dự toán") async throws -> OpenForm {
        let page = try await person.open("/en/catalogue/\(dataset)/records")
        return page.has(button: "open") ? try await page.press("open", ["purpose": [purpose], "case": ["7/HS"]]) : page
    }

    /// The rows of this page and of all further ones.
    private func rows(from page: OpenForm) async throws -> [[String]] {
        page.text.contains("Next page") ? page.rows() + (try await rows(from: page.follow("Next page"))) : page.rows()
    }

    @Test func tablesCountsAndFilesEqualWhatThePrincipalGetsByTheProtocol() async throws {
        let clerk = try await office.clerk("health", records: "read")
        try office.cluster.makeConsumer(agency: "health", system: "health", name: "health")
        let client = try office.client("health")
        var withheld = 0
        for seed in firstSeed..<firstSeed + catalogues {
            let random = RandomRegister(seed: seed)
            try office.apply(random.catalogue)
            try office.load(random.code, random.lines)
            let first = try await open(random.code, as: clerk, purpose: "Việc \(seed)")
            let shown = try await rows(from: first)
            if first.text.contains("Personal data") {
                try expectLines(for: shown, of: random, purpose: "Việc \(seed)")
                #expect(!first.page.links.contains { $0.contains("?") } && !first.page.html.contains("method=\"get\""))
            }
            var expected: [[String]] = []
            for try await record in client.dataset(random.code).scan() {
                expected.append(
                    [record.key] + record.fields.map { $0.value == .withheld ? "‹withheld›" : $0.value.text ?? "" })
            }
            #expect(shown == expected, "\(random.catalogue)")
            withheld += shown.joined().count { $0 == "‹withheld›" }
            #expect(first.text.contains(random.counts || shown.count <= 50 ? "of \(shown.count)" : "of at least 50"))
            #expect(try await rows(from: first.follow("ma")) == expected.reversed())
            let file = try office.cluster.command(["export", random.code, "--format", "jsonl"], as: "health")
            #expect(try await first.follow("JSON").page.html == file)
            guard random.counts else { continue }
            // Every agreement gives the first field.
            for (value, group) in Dictionary(grouping: expected, by: { $0[1] }) {
                #expect(try await rows(from: first.follow("\(value) \(group.count)")) == group)
            }
        }
        #expect(firstSeed != 1 || withheld > 0)
    }

    private func expectLines(for rows: [[String]], of register: RandomRegister, purpose: String) throws {
        let logs = office.cluster.queryNodes[0].folder + "/disclosures"
        let found = try office.cluster.run([
            "disclosure", "search", "--files", logs, "--dataset", register.code, "-o", "json",
        ]).output
        let lines = try JSONReader.document(Array(found.utf8), file: "").members?.flatMap { $0.value.array ?? [] } ?? []
        let own = lines.map { JSONWriter.compact($0) }.filter { line in
            ["Cán bộ health", purpose, "7/HS"].allSatisfy { line.contains($0) }
        }
        // The personal field is the last one.
        for row in rows where register.hasPersonalKey || row.last != "‹withheld›" {
            #expect(own.contains { $0.contains("\"\(row[0])\"") }, "no line has \(row[0])")
        }
    }

    @Test func personalDataNeedsTheSettingAPurposeAndForItsOwnerTheMark() async throws {
        let owner = try await office.clerk("colleague", records: "read")
        let paths = ["records", "records.csv", "record?key=024000000001", "values/commune"].map {
            "/en/datasets/ho/" + $0
        }
        for path in paths { #expect(try await owner.post(path, [("purpose", "Xem")]).status == 403) }
        #expect(try await owner.get("/en/datasets/xa/records").text.contains("Yên Thế"))
        try office.apply("{kind: principal, agency: owner, code: colleague, clerk: true}")
        for path in paths {
            #expect(try await office.person("colleague").get(path).status == 404)
            #expect(try await owner.get(path + (path.contains("?") ? "&" : "?") + "purpose=Xem").title.hasPrefix("Why"))
            for purpose in [" ", String(repeating: "ệ", count: 67)] {
                #expect(try await owner.post(path, [("purpose", purpose)]).status == 422)
            }
            #expect(
                try await owner.post(path, [("purpose", "Xem")], headers: ["Sec-Fetch-Site: cross-site"]).status == 403)
        }
        let record = try await open("ho", as: owner).follow("024000000003")
        #expect(record.text.contains("Chủ hộ 3") && record.page.title == "Hộ kinh doanh")
        #expect(record.page.header("Cache-Control") == "no-store")
        #expect(try await record.press("language").text.contains("Chủ hộ 3"))
        #expect(
            try await owner.post(paths[0], [("purpose", "Xem"), ("q", "chu ho 11")]).text.contains("Record 1 of 1"))
    }

    @Test func thePagesSayWhyAnAgreementShowsLess() async throws {
        let tax = try await office.clerk("tax", records: "read")
        try office.agreement("g", state: "approved")
        #expect(try await tax.get("/en/agreements/g").text.contains("for the system “Quản lý thuế” alone"))
        #expect(try await open("ho", as: tax).text == open("none", as: tax).text)

        try office.apply("{kind: agreement, code: g, consumerAgency: tax, actions: [get], recordsADay: 6}")
        #expect(try await tax.open("/en/agreements/g").follow("Open the records").has(button: "open"))
        #expect(try await open("ho", as: tax)["key"] == [""])
        for (key, text) in [("024000000002", "Chủ hộ 2"), ("1", "You may see no record")] {
            #expect(
                try await tax.post("/en/catalogue/ho/record", [("purpose", "Xem"), ("key", key)]).text.contains(text))
        }

        try office.apply("{kind: agreement, code: g, actions: [scan, count]}")
        let whole = try await tax.post("/en/catalogue/ho/records.xlsx", [("purpose", "Xem")])
        #expect(whole.status == 403 && whole.text.contains("The daily limit is 6 records"))

        try office.apply("{kind: agreement, code: g, actions: [scan]}")
        let cut = try await open("ho", as: tax)
        #expect((1...5).contains(cut.rows().count) && cut.text.contains("daily limit"), "\(cut.text)")
        for file in ["Excel", "CSV"] { #expect(try await cut.follow(file).text.contains("daily limit")) }

        try office.cluster.command(["agreement", "pause", "g", "--urgent", "--until=2099-12-31", "--reason=Bảo trì"])
        #expect(try await open("ho", as: tax).text.contains("Bảo trì"))
        try office.cluster.command(["agreement", "revoke", "g"])
        #expect(try await cut.follow("Excel").text.contains("was revoked"))
    }

    @Test func theLimitsOfTwoAgreementsAreNotAddedUp() async throws {
        let tax = try await office.clerk("tax", records: "read")
        let terms = "kind: agreement, dataset: ho, consumerAgency: tax, actions: [scan, count], fields: '*', purpose: p"
        try office.apply("{\(terms), code: less, recordsADay: 4}", "{\(terms), code: more, recordsADay: 9}")
        let whole = try await tax.post("/en/catalogue/ho/records.xlsx", [("purpose", "Xem")])
        #expect(whole.status == 403)
        #expect(whole.text.contains("The daily limit is 9 records"))
        for code in ["less", "more"] { try office.cluster.command(["agreement", "revoke", code]) }
    }

    @Test func bothKindsOfPagesHaveTheProvincesBrand() async throws {
        let emblem: [UInt8] = [0x89, 0x50, 0x4E, 0x47, 1]
        try Files.write(emblem, to: office.cluster.folder + "/emblem.png")
        let site = "[site]\nprovince = \"Tỉnh <A>\"\nemblem = \"emblem.png\"\ncolour = \"#a3170f\""
        let visitor = Person(port: try await office.serve(tables: site), token: nil)
        for person in [visitor, try await office.clerk("tax", records: "read", more: site)] {
            let home = try await person.get("/")
            #expect(home.html.contains("Tỉnh &lt;A&gt;") && home.html.contains("<img src=\"/emblem\""))
            #expect(home.header("Content-Security-Policy")?.hasSuffix("img-src 'self'") == true)
            #expect(try await person.get("/emblem").body == emblem)
            #expect(try await person.get("/style.css").html.contains("--link: #a3170f"))
        }
    }

    @Test func aTokenThatLastsTooLongSaysSo() async throws {
        let person = Person(port: office.ports[0], token: try office.token("tax", seconds: 36_000))
        #expect(try await person.get("/en/").text.contains("maxLifetime"))
    }
}

/// A dataset of 130 records, and one to three agreements that give parts of it to the agency `health`.
private struct RandomRegister {
    let code: String
    let hasPersonalKey: Bool
    let counts: Bool
    private(set) var catalogue: String
    let lines: [String]

    init(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        func pick<Choice>(_ choices: Choice...) -> Choice { choices[Int.random(in: 0..<choices.count, using: &random)] }
        code = "random-\(seed)"
        hasPersonalKey = pick(true, false)
        counts = pick(true, true, false)
        catalogue = """
            - {kind: data, code: \(code), owner: owner, class: sharedOnRequest, key: ma, \
            keySensitivity: \(hasPersonalKey ? "personal" : "public"), fields: [\
            {name: xa, kind: string, sensitivity: internal}, {name: so, kind: int64, sensitivity: internal}, \
            {name: ten, kind: string, sensitivity: \(pick("personal", "internal"))}]}
            """
        for number in 0..<pick(1, 2, 3) {
            catalogue += """

                - {kind: agreement, code: \(code)-\(number), dataset: \(code), purpose: p, \
                \(pick("consumer: health/health", "consumerAgency: health")), actions: [scan\(counts ? ", count" : "")], \
                fields: [xa\(pick(", so", ", ten", ", so, ten"))], where: "\(pick("so > 1", "so = 1", "xa <> 'Bắc'"))"}
                """
        }
        lines =
            ["ma,xa,so,ten"] + (100..<230).map { "K\($0),\(pick("Bắc", "Nam", "Đông")),\(pick(1, 2, 3)),Người \($0)" }
    }
}
