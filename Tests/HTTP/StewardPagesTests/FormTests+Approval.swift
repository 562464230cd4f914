import Harness
import Testing

/// Conditions, warnings, and forms that are out of date.
extension FormTests {
    @Test func onlyItsOwnButtonDropsACondition() async throws {
        try office.agreement("three")
        var form: OpenForm = try await owner.open("/en/agreements/three/approve")
        // Continue, with a field chosen but not added.
        for field in ["name", "since", "capital"] { form = try await form.press("check", ["new": [field]]) }
        #expect(!form.has(button: "commit") && !form.has(button: "add"))
        form = try await form.press("check", ["c1-max": ["32/1/2020"], "c2-min": ["1 OR 1=1"], "reason": ["r"]])
        #expect(form.faults == ["c0", "c1-max", "c2-min"])
        form = try await form.press("remove-2", ["c0-begins": ["Chủ hộ 1"], "c1-max": ["11/1/2020"]])
        let check: OpenForm = try await form.press("check")
        #expect(check.text.contains("3 of 12 records"))
        #expect(
            check.fact("Which records")
                == "Họ tên begins with “Chủ hộ 1” and Ngày đăng ký is up to and including 11/01/2020")
        #expect(
            try await form.press("check", ["c0-begins": [String(repeating: "x", count: 8_192)]]).faults == [
                "conditions"
            ])
        form = try await form.press("add", ["new": ["commune"]])
        #expect(try await form.press("check", ["c2-is": (1...256).map { "x\($0)" }]).status == 200)
        #expect(try await form.press("check", ["c2-is": (0...256).map { "x\($0)" }]).faults == ["c2"])
    }

    @Test func aTypedValueStaysTextInTheConditionAndOnThePage() async throws {
        try office.agreement("typed")
        let value: String = "\"><i>' OR name <> '"
        let check: OpenForm = try await owner.open("/en/agreements/typed/approve").press("add", ["new": ["name"]])
            .press("check", ["c0-equals": [value], "reason": ["</textarea><i>"]])
        #expect(check.text.contains("0 of 12 records") && check.text.contains("This gives no record"))
        let form: OpenForm = try await check.press("change")
        #expect(form["c0-equals"] == [value] && !(form.page.html + check.page.html).contains("<i>"))
    }

    @Test func anApprovalThatWouldWidenIsRefusedAtItsInput() async throws {
        try office.agreement("wider", more: "until: 2090-12-31, recordsADay: 5")
        let form: OpenForm = try await owner.open("/agreements/wider/approve")
        let edits: [(String, String)] = [
            ("until", "1/1/2091"), ("until", ""), ("until", "1/1/2020"), ("limit", "6"), ("limit", ""), ("limit", "0"),
            ("field", "capital"), ("action", "write"), ("action", "watch"),
        ]
        for (name, value) in edits {
            #expect(try await form.press("check", [name: [value], "reason": ["r"]]).faults == [name])
        }
        #expect(
            try await form.press("check", ["field": [], "action": [], "reason": ["r"]]).faults == ["field", "action"])
        #expect(try await form.press("check").press("commit", ["seen": []]).status == 409)
        #expect(try await listed() == nil)
    }

    @Test func theCheckPageAddsUpTheConsumersOtherRights() async throws {
        try office.apply(
            "{kind: agreement, code: held, dataset: ho, consumerAgency: tax, actions: [get, write], "
                + "fields: [name, capital], purpose: p}")
        // A request for all records gives none, and must not hide a warning.
        try office.agreement("unanswered")
        try office.agreement("more", more: "where: 'capital > 10000'")
        let check: OpenForm = try await owner.open("/en/agreements/more/approve").press(
            "check", ["field": ["commune"], "action": ["scan"], "limit": ["5"], "reason": ["r"]])
        #expect(check.fact("Which records") == "capital > 10000")
        #expect(check.fact("They already have").hasPrefix("Agreement held: Họ tên, Vốn (look up, change)."))
        let warnings: [String] = [
            "that you do not give here: Họ tên, Vốn.", "which cover all records", "They may change Vốn",
            "There is no last day", "do not allow here: look up.", "The daily limit does not count",
        ]
        #expect(warnings.filter { !check.text.contains($0) } == [], "\(check.text)")
        let refusal: OpenForm = try await owner.open("/en/agreements/more/refuse").press("check", ["reason": ["r"]])
        #expect(refusal.text.contains("keeps access to this dataset by the agreement held"))
        try revoke("held")
    }

    @Test func eachSystemIsCountedByItsOwnAttributes() async throws {
        try office.apply(
            "{kind: agreement, code: each, dataset: ho, consumerAgency: tax, actions: [scan], fields: [name], "
                + "where: 'commune = $principal.commune', state: proposed, purpose: p}")
        let check: OpenForm = try await owner.open("/en/agreements/each/approve").press("check")
        #expect(check.fact("Quản lý thuế") == "4 of 12 records" && check.text.contains("0 of 12 records"))
    }

    @Test func aLongListOffersTheCodesInUseAndTheClassCountsAsHeld() async throws {
        try office.apply(
            "{kind: codeList, code: long, owner: owner, class: open, fields: [{name: name, kind: string, sensitivity: public}]}",
            "{kind: data, code: coded, owner: owner, class: sharedByDefault, keySensitivity: public, "
                + "fields: [{name: place, kind: string, codeList: long, sensitivity: public}]}",
            "{kind: agreement, code: coded, dataset: coded, consumer: tax/system, actions: [get], fields: [place], "
                + "state: proposed, purpose: p}")
        try office.load("long", ["key,name"] + (0...300).map { "p\($0),Nơi \($0)" })
        try office.load("coded", ["key,place", "a,p7", "b,p300"])
        let form: OpenForm = try await owner.open("/en/agreements/coded/approve").press("add", ["new": ["place"]])
        #expect(form.text.contains("you give. Nơi 300 (p300) Nơi 7 (p7) A code that is not listed"))
        let check: OpenForm = try await form.press(
            "check", ["c0-is": ["p7"], "c0-equals": ["p8"], "limit": ["5"], "reason": ["r"]])
        #expect(check.fact("Which records") == "place is “Nơi 7 (p7)” or “Nơi 8 (p8)”")
        #expect(check.fact("They already have").hasPrefix("Like every agency: place"))
        #expect(check.text.contains("The daily limit has no effect"))
    }

    @Test func onlyAFreshFormOfItsOwnLiftsASuspension() async throws {
        try office.agreement("stopped", state: "approved")
        let path: String = "/en/agreements/stopped"
        let approval: OpenForm = try await owner.open(path + "/approve").press("check", ["reason": ["Đồng ý"]])
        try await colleague.open(path + "/suspend").press("check").commit()
        let stale: OpenForm = try await approval.press("commit")
        #expect(stale.status == 409 && stale.text.contains("Suspended by Cán bộ colleague"))
        #expect(stale["reason"] == ["Đồng ý"] && !stale.has(button: "check"))
        let resumption: OpenForm = try await owner.open(path + "/resume").press("check")
        #expect(try await approval.press("commit", ["seen": resumption["seen"]]).status == 409)
        #expect(try await listed() == nil)

        #expect(resumption.text.contains("12 of 12 records"))
        try await resumption.commit()
        #expect(try await listed()?.count == 12)
        try await colleague.open(path + "/suspend").press("check").commit()
        #expect(try await resumption.press("commit").status == 409)
        #expect(try await listed() == nil)
        try office.cluster.command(["agreement", "suspend", "stopped"])
        #expect(try await owner.open(path + "/resume").text.contains("The data centre has suspended"))
        #expect(try await owner.open(path + "/suspend").has(button: "check"))
    }

    @Test func aFieldThatChangesMeanwhileIsShownAndKeepsItsCondition() async throws {
        func dataset(_ first: String, _ second: String) -> String {
            "{kind: data, code: moving, owner: owner, class: sharedOnRequest, fields: [{name: a, kind: string, "
                + "sensitivity: \(first)}, {kind: string, sensitivity: public, name: \(second)}]}"
        }
        try office.apply(
            dataset("public", "b"),
            "{kind: agreement, code: moving, dataset: moving, consumer: tax/system, actions: [get], fields: [a], "
                + "state: proposed, purpose: p}")
        let check: OpenForm = try await owner.open("/en/agreements/moving/approve").press("add", ["new": ["b"]])
            .press("check", ["c0-begins": ["x"], "reason": ["r"]])
        try office.apply(dataset("sensitive", "b"))
        let stale: OpenForm = try await check.press("commit")
        #expect(stale.status == 409 && stale.text.contains("a sensitive") && stale["c0-begins"] == ["x"])
        let again: OpenForm = try await stale.press("check")
        try office.apply(dataset("sensitive", "c, renamedFrom: b"))
        #expect(try await again.press("commit").press("check").faults == ["c0"])
    }
}
