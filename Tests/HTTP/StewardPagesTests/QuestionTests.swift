import Harness
import Testing

/// The action `match`, and the rule that a request names a case.
@Suite(.serialized, StewardOffice.Scope()) struct QuestionTests {
    private let office: StewardOffice
    private let owner: Person

    init() throws {
        office = try StewardOffice.shared()
        owner = try office.person("owner")
    }

    @Test func aQuestionIsRequestedWithALimitAndApprovedWithoutFalseWarnings() async throws {
        let tax = try await office.clerk("tax", records: "read")
        let request = try await tax.open("/en/catalogue/ho/propose").press(
            "check", ["consumer": ["*"], "field": ["name", "since"], "action": ["match"], "purpose": ["Đối chiếu"]])
        #expect(request.faults == ["limit"] && request.text.contains("“ask yes or no” needs a daily limit"))
        #expect(try await request.press("check", ["limit": ["50"], "consumer": ["tax"]]).faults == ["consumer"])
        let sent = try await request.press("check", ["limit": ["50"]]).commit()
        #expect(sent.fact("Daily limit") == "50" && sent.fact("Case number").isEmpty)

        let form = try await owner.open(sent.path + "/approve")
        #expect(try await form.press("check", ["limit": [""]]).faults == ["limit"])
        let check = try await form.press("check", ["caseRequired": ["yes"], "reason": ["Theo hồ sơ"]])
        #expect(check.text.contains("can then ask yes or no about 12 of 12 records"), "\(check.text)")
        #expect(check.text.contains("know or guess: Số CCCD, Họ tên.") && !check.has(button: "sample"))
        for wrong in ["You give personal data", "find out which", "has no effect", "always given", "not given"] {
            #expect(!check.text.contains(wrong))
        }
        try await check.commit()
        for page in [try await tax.open(sent.path), try await tax.open("/en/catalogue/ho")] {
            #expect(page.status == 200 && !page.page.links.contains { $0.contains("/record") })
        }
        #expect(try await tax.open(sent.path).fact("Case number").hasPrefix("Required"))

        try office.apply(
            "{kind: agreement, code: looser, dataset: ho, consumerAgency: tax, actions: [match], fields: [name], "
                + "recordsADay: 50, state: proposed, purpose: p}")
        let looser = try await owner.open("/en/agreements/looser/approve").press("check").text
        #expect(looser.contains("required a case number") && looser.contains("required further fields"), "\(looser)")
    }

    @Test func anOfferAsksNothingUnlessItIsTicked() async throws {
        try office.apply(
            "{kind: agency, code: xa-kin, name: Xã Kín}", "{kind: principal, agency: xa-kin, code: mot-cua}",
            "{kind: group, code: counters, name: Một cửa, members: [xa-kin]}")
        let form = try await owner.open("/en/datasets/ho/offer")
        #expect(!form["action"].contains("match"))
        let counting = try await form.press("check", ["action": ["count"], "purpose": ["p"]])
        #expect(counting.text.contains("“ask yes or no” is safer. Counts reveal: Họ tên, Vốn."), "\(counting.text)")
        let faulty = try await form.press("check", ["action": ["match"], "purpose": ["p"], "caseRequired": ["yes"]])
        #expect(faulty.faults == ["limit"])
        let page = try await faulty.press("check", ["limit": ["9"]]).commit()
        #expect(page.fact("Ways of use") == "Ask yes or no" && page.fact("Case number").hasPrefix("Required"))
    }

    @Test(arguments: ["records", "records.csv", "records.xlsx"])
    func aMissingCaseNumberIsAFaultAtItsInput(_ page: String) async throws {
        try office.apply(
            "{kind: agreement, code: cases, dataset: ho, consumerAgency: health, actions: [get, scan], "
                + "fields: [name], caseRequired: true, purpose: p}")
        let clerk = try await office.clerk("health", records: "read")
        let refused = try await clerk.open("/en/catalogue/ho/" + page).press("open", ["purpose": ["Xem"]])
        #expect(refused.status == 422 && refused.faults == ["case"] && refused["purpose"] == ["Xem"])
        #expect(try await refused.press("open", ["case": ["7/HS"]]).status == 200)
    }
}
