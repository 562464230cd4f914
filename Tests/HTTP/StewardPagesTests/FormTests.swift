import Harness
import KhoClient
import Testing

/// Each form, from its first page to its effect. Every test leaves `tax` without a right.
@Suite(.serialized, StewardOffice.Scope(queryNodes: 2)) struct FormTests {
    let office: StewardOffice
    let owner: Person, colleague: Person

    init() throws {
        office = try StewardOffice.shared()
        (owner, colleague) = (try office.person("owner"), try office.person("colleague", node: 1))
    }

    /// The records of `ho` that `tax/system` lists; nil if it may not.
    func listed() async throws -> [KhoRecord]? {
        var records: [KhoRecord] = []
        do {
            for try await record in try office.client("tax").dataset("ho").scan() { records.append(record) }
        } catch KhoError.node { return nil }
        return records
    }

    func revoke(_ code: String) throws { try office.cluster.command(["agreement", "revoke", code]) }

    @Test func aRequestIsNarrowedToOneCommuneWithoutNames() async throws {
        let request: OpenForm = try await office.person("tax").open("/en/catalogue/ho/propose")
        #expect(request.answers.allSatisfy { $0.1.isEmpty })
        let sent: OpenForm = try await request.press(
            "check",
            [
                "consumer": ["system"], "field": ["name", "commune"], "action": ["get", "scan", "write"],
                "purpose": ["Quản lý\r\nthuế"], "reference": ["12/CV"], "until": ["31/12/2090"],
            ]
        ).commit()
        #expect(sent.text.contains("Requested by Cán bộ tax") && sent.text.contains("Quản lý thuế"))

        var form: OpenForm = try await owner.open(sent.path + "/approve")
        #expect(form["action"] == ["get", "scan"] && form["until"] == ["31/12/2090"])
        form = try await form.press("add", ["field": ["commune"], "new": ["commune"]])
        #expect(form.text.contains("Tân Yên (tan-yen) Việt Yên (viet-yen) Yên Thế (yen-the)"))
        form = try await form.press("check", ["c0-is": ["tan-yen"], "limit": ["1.000"], "until": ["1/6/2090"]])
        #expect(form.faults == ["reason"])
        let check: OpenForm = try await form.press("check", ["reason": ["Một xã"]]).press("sample")
        #expect(check.text.contains("Thuế tỉnh (Quản lý thuế) will have access to 4 of 12 records"))
        #expect(
            check.rows("field-list") == [
                ["Số CCCD identifies each record, always given", "sensitive"], ["Xã", "public"],
            ])
        let facts: [String] = ["Which records", "Last day", "Daily limit", "Fields not given", "Not allowed"].map(
            check.fact)
        #expect(facts == ["Xã is “Tân Yên (tan-yen)”", "01/06/2090", "1,000", "Họ tên, Ngày đăng ký, Vốn", "change"])
        #expect(check.text.contains("Số CCCD is sensitive data, and they can obtain it for 4 of 12 records."))
        #expect(try await listed() == nil)
        let logged: String = try office.cluster.command([
            "disclosure", "search", "--dataset", "ho", "--key", "024000000003", "-o", "json",
        ])
        #expect(logged.contains("Cán bộ owner") && logged.contains(sent.fact("Code")))

        #expect(try await check.commit().text.contains("Approved by Cán bộ owner"))
        let records: [KhoRecord] = try #require(try await listed())
        #expect(records.map { [$0.key, "Tân Yên (tan-yen)"] } == check.rows("sample"))
        #expect(records.count == 4 && records[0].fields.map(\.name) == ["commune"])
        // A double click.
        try await check.commit()
        #expect(try await owner.open(sent.path + "/revoke").press("check").commit().text.contains("Revoked by"))
        #expect(try await listed() == nil)
    }

    @Test(arguments: [("/en", "Error: "), ("", "Lỗi: ")])
    func aRefusedFormLinksToEachFaultAndKeepsItsAnswers(_ language: String, _ title: String) async throws {
        let typed: [String: [String]] = [
            "field": ["capital"], "purpose": [String(repeating: "ế", count: 1_001)], "until": ["30/2/2090"],
            "reference": [String(repeating: "<", count: 201)],
        ]
        let form: OpenForm = try await office.person("tax").open(language + "/catalogue/ho/propose").press(
            "check", typed)
        #expect(form.status == 422 && form.page.title.hasPrefix(title))
        #expect(form.faults == ["consumer", "action", "purpose", "reference", "until"])
        #expect(form.faults.allSatisfy { form.page.html.contains(" id=\"\($0)\"") })
        #expect(typed.allSatisfy { form[$0.key] == $0.value })
        let longest: [String: [String]] = [
            "consumer": ["*"], "action": ["count"], "purpose": [String(repeating: "ế", count: 1_000)], "until": [],
            "reference": [String(repeating: "ế", count: 200)],
        ]
        #expect(try await form.press("check", longest).has(button: "commit"))
    }

    @Test func aRequestIsWithdrawnOrRefusedByItsOwnParty() async throws {
        let tax: Person = try office.person("tax")
        try office.agreement("withdrawn")
        try office.agreement("refused")
        #expect(try await owner.get("/agreements/withdrawn/withdraw").status == 404)
        for verb in ["approve", "refuse", "suspend", "resume", "revoke", "pause", "delete"] {
            #expect(
                try await tax.post("/agreements/refused/" + verb, [("step", "commit"), ("reason", "r")]).status == 404)
        }
        let late: OpenForm = try await owner.open("/en/agreements/withdrawn/refuse").press(
            "check", ["reason": ["Muộn"]])
        #expect(
            try await tax.open("/en/agreements/withdrawn/withdraw").press("check").commit().text.contains(
                "Withdrawn by"))
        let conflict: OpenForm = try await late.press("commit")
        #expect(conflict.status == 409 && conflict.text.contains("Withdrawn by") && conflict["reason"] == ["Muộn"])

        let form: OpenForm = try await owner.open("/en/agreements/refused/refuse")
        #expect(try await form.press("check", ["reason": [" "]]).faults == ["reason"])
        let longest = String(repeating: "ế", count: 333)
        #expect(try await form.press("check", ["reason": [longest + "ế"]]).text.contains("Characters to remove: 1 "))
        #expect(try await form.press("check", ["reason": [longest]]).commit().text.contains("Refused by Cán bộ owner"))
    }

    @Test func theOtherLanguageKeepsTheAnswersAndThePage() async throws {
        try office.agreement("language")
        let typed: [String: [String]] = ["field": ["commune"], "c0-min": ["11.000"], "reason": ["Ít hơn"]]
        let form: OpenForm = try await owner.open("/agreements/language/approve").press("add", ["new": ["capital"]])
            .press("language", typed)
        #expect(form.page.title == "Choose what to share" && typed.allSatisfy { form[$0.key] == $0.value })
        let check: OpenForm = try await form.press("check").press("language")
        #expect(check.text.contains("2 trong 12 bản ghi") && check.has(button: "commit"))
        let again: OpenForm = try await check.press("change")
        #expect(typed.allSatisfy { again[$0.key] == $0.value })
    }

    @Test(arguments: ["/en/agreements/paused", "/en/datasets/ho"])
    func aPauseNeedsNoticeOrUrgencyAndCanBeCancelled(_ path: String) async throws {
        let code: String = path.hasSuffix("paused") ? "paused" : "beside"
        try office.apply("{kind: rules, code: rules, notice: 7 working days}")
        try office.agreement(code, state: "approved")
        let form: OpenForm = try await owner.open(path + "/pause")
        #expect(
            try await form.press("check", ["from": [typedDay(in: 40)], "until": [typedDay(in: 39)]]).faults == [
                "until", "reason",
            ])
        let early: OpenForm = try await form.press(
            "check", ["from": [typedDay(in: 0)], "until": [typedDay(in: 50)], "reason": ["Bảo trì"]])
        #expect(early.faults == ["from"])
        let planned: OpenForm = try await early.press("check", ["from": [typedDay(in: 40)]])
        try await early.press("check", ["urgent": ["yes"]]).commit()
        #expect(try await listed() == nil)

        let stale: OpenForm = try await planned.press("commit")
        #expect(stale.status == 409 && stale.text.contains("Announced by Cán bộ owner"))
        #expect(try await stale.press("check").faults == ["from"])
        try await colleague.open(path + "/pause").press("end").commit()
        #expect(try await listed()?.count == 12)
        try revoke(code)
    }

    @Test func aDatasetIsReviewedAndConfirmedByName() async throws {
        try await owner.open("/datasets/kin/review").press("check").commit()
        let page: OpenForm = try await colleague.open("/en/datasets/kin/confirm").press("check").commit()
        #expect(page.fact("Description reviewed").contains("Cán bộ owner"))
        #expect(page.fact("Records confirmed").contains("Cán bộ colleague"))
    }
}
