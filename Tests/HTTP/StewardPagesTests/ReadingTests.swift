import Core
import Harness
import Records
import Testing

/// The pages that change nothing.
@Suite(.serialized, StewardOffice.Scope()) struct ReadingTests {
    private let office: StewardOffice
    private let owner: Person
    private let tax: Person

    init() throws {
        office = try StewardOffice.shared()
        (owner, tax) = try (office.person("owner"), office.person("tax"))
    }

    /// A day from today, as files and as pages write it.
    private func day(_ offset: Int32) -> (iso: String, shown: String) {
        let text: String = CalendarDate(day: LocalDay(at: WallClock.now()).rawValue + offset).text
        return (text, text.split(separator: "-").reversed().joined(separator: "/"))
    }

    @Test func theHomePageCountsWhatWaitsWithAndWithoutRules() async throws {
        #expect(try await owner.get("/en/").title == "To do")
        try office.agreement("asked")
        #expect(try await owner.get("/").title == "(1) Việc cần làm")
        #expect(try await tax.get("/en").text.contains("Our open requests (1) Hộ kinh doanh From Sở Tài chính"))
        try office.apply("{kind: rules, code: tinh, review: 12 months, answer: 2 working days}")
        let text: String = try await owner.get("/en/").text
        #expect(text.contains("For Thuế tỉnh (Quản lý thuế) Due on ") && !text.contains("Overdue"))
    }

    @Test func theSearchFindsListedDatasetsAndTheKeyComesFirst() async throws {
        let found: ShownPage = try await tax.get("/catalogue?q=HO+kinh")
        #expect(found.links.filter { $0.contains("/catalogue/") } == ["/catalogue/ho"])
        #expect(found.links.contains("/en/catalogue?q=HO%20kinh"))
        #expect(try await tax.get("/en/catalogue?q=thanh+tra").text.contains("Nothing matches"))
        let page: ShownPage = try await tax.get("/en/catalogue/ho")
        #expect(
            page.text.contains("Sensitivity Số CCCD identifies each record, always given sensitive Họ tên personal"))
        #expect(try await owner.get("/datasets").links.contains("/datasets/kin"))
    }

    @Test func anAgreementOffersWhatItsStandingAllows() async throws {
        func expect(_ code: String, _ standing: String, owner verbs: [String], consumer: [String] = []) async throws {
            for (person, expected) in [(owner, verbs), (tax, consumer)] {
                let path: String = "/en/agreements/\(code)/"
                let page: ShownPage = try await person.get(path)
                #expect(page.title.hasSuffix(": " + standing))
                #expect(page.links.filter { $0.hasPrefix(path) } == expected.map { path + $0 })
            }
        }
        try office.agreement("no")
        try await expect("no", "waiting for an answer", owner: ["approve", "refuse"], consumer: ["withdraw"])
        try office.cluster.command(["agreement", "refuse", "no", "--reason", "Thiếu căn cứ"])
        try await expect("no", "refused", owner: [])
        #expect(try await tax.get("/agreements/no").text.contains("Thiếu căn cứ"))
        #expect(try await tax.get("/en/").text.contains("From Sở Tài chính Refused"))
        try office.agreement("yes", state: "approved")
        try await expect("yes", "in force", owner: ["approve", "pause", "suspend", "revoke"])
        try office.cluster.command(["agreement", "suspend", "yes"])
        try await expect("yes", "suspended", owner: ["suspend", "revoke"])
    }

    @Test func theConsumerSeesEndsAndPausesButNoCondition() async throws {
        let (pause, last) = (day(10), day(20))
        try office.agreement("some", state: "approved", more: "where: \"capital >= 777\", until: \(last.iso)")
        try office.cluster.command([
            "dataset", "pause", "ho", "--from", pause.iso, "--until", pause.iso, "--reason", "r",
        ])
        let home: String = try await tax.get("/en/").text
        #expect(
            home.contains("Pause from \(pause.shown) until \(pause.shown)") && home.contains("Last day: \(last.shown)"))
        let page: String = try await tax.get("/en/agreements/some").text
        #expect(page.contains("Only those that meet a condition") && !page.contains("777"))
        #expect(try await owner.get("/en/agreements/some").text.contains("777"))
    }

    @Test func usageNamesTheReadersOfTheAgencysDatasets() async throws {
        try office.agreement("read", state: "approved")
        try office.cluster.command(["get", "ho", "024000000001"], as: "tax")
        // A node reports its counts when it stops or starts.
        let node: String = office.cluster.queryNodes[0].name
        #expect(office.cluster.stop(node) == 0)
        try office.cluster.start(node)
        let end: MonotonicTime = MonotonicTime.now().adding(milliseconds: 30_000)
        while case let text = try await owner.get("/en/usage").text, !text.contains("Thuế tỉnh system 1 1 0") {
            try #require(MonotonicTime.now() < end, "\(text)")
            try await Task.sleep(for: .milliseconds(100))
        }
        #expect(try await tax.get("/en/usage").text.contains("No read was counted"))
        #expect(try await owner.get("/en/usage?month=13").text.contains("expected a month such as"))
    }

    @Test func everyLinkLeadsToAPageInAnOfficesWords() async throws {
        for person in [owner, tax] {
            var (waiting, seen): ([String], Set<String>) = (["/"], ["/", "/style.css", "/sign-out"])
            while let link = waiting.popLast() {
                let page: ShownPage = try await person.get(link)
                #expect([200, 203, 303].contains(page.status), "\(link)")
                // A workbook's compressed bytes can spell anything.
                if link.contains(".xlsx?") { continue }
                let foreign: [String] = link.hasPrefix("/en/") ? [] : [" the ", " and ", " of "]
                let text: String = page.text
                #expect(
                    (["sharedOn", "log index", "Optional(", "%1"] + foreign).filter { text.contains($0) } == [],
                    "\(link)")
                waiting += page.links.filter { $0.hasPrefix("/") && seen.insert($0).inserted }
            }
            #expect(seen.count > 12)
        }
    }
}
