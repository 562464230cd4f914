import Harness
import Testing

/// What a form tells beside its own terms.
extension FormTests {
    @Test func theApprovalFormQuotesThePurposeAboveItsQuestions() async throws {
        try office.agreement("why", purpose: "Chỉ xã <i>Tân Yên")
        let form: OpenForm = try await owner.open("/en/agreements/why/approve")
        #expect(form.page.text.contains("Chỉ xã <i>Tân Yên Which fields?") && !form.text.contains("key"))
        let vietnamese: String = try await form.press("language").text
        #expect(vietnamese.contains("xác định từng bản ghi") && !vietnamese.contains("khóa"))
    }

    @Test func aChangeOfTheirOtherRightsBringsTheCheckPageBack() async throws {
        func agreement(_ code: String, _ consumer: String, _ state: String) -> String {
            "{kind: agreement, code: \(code), dataset: sum, \(consumer), actions: [get], fields: [a], "
                + "state: \(state), purpose: p}"
        }
        try office.apply(
            "{kind: data, code: sum, owner: owner, class: sharedOnRequest, "
                + "fields: [{name: a, kind: string, sensitivity: public}]}",
            "{kind: principal, agency: health, code: one}", "{kind: principal, agency: health, code: two}",
            agreement("asked", "consumer: health/one", "proposed"),
            agreement("sibling", "consumer: health/two", "suspended"),
            agreement("stranger", "consumerAgency: tax", "suspended"))
        var check: OpenForm = try await owner.open("/en/agreements/asked/approve")
            .press("check", ["limit": ["7"], "reason": ["r"]])
        #expect(check.fact("They already have") == "nothing else of this dataset")
        for (state, note) in [("approved", ""), ("suspended", ", suspended, but it can be resumed")] {
            try office.apply(agreement("whole", "consumerAgency: health", state))
            check = try await check.press("commit")
            #expect(check.status == 409 && check.text.contains("What they already have has changed"))
            #expect(check.fact("They already have").hasPrefix("Agreement whole\(note): a (look up)."))
            #expect(try await owner.open("/en/agreements/asked").text.contains("Waiting for an answer"))
        }
        let made: OpenForm = try await check.commit()
        #expect(made.fact("Daily limit") == "7" && !made.text.contains("KHO-5005"))
    }

    @Test func aRevokedAgreementsFormsShowNoPause() async throws {
        try office.agreement("over", state: "approved")
        let path: String = "/en/agreements/over"
        try await owner.open(path + "/pause")
            .press("check", ["from": [typedDay(in: 30)], "until": [typedDay(in: 31)], "reason": ["Bảo trì"]]).commit()
        let open: OpenForm = try await owner.open(path + "/pause")
        #expect(open.text.contains("Pause from"))
        try revoke("over")
        for form in [try await owner.open(path + "/approve"), try await open.press("check")] {
            #expect(form.status == 409 && !form.text.contains("Pause from"))
        }
    }
}
