import Harness
import KhoClient
import Testing

/// An owner who goes back, or who stops the sharing and then gives less.
extension FormTests {
    /// Back resets an input with `autocomplete="off"`, which would tick a withheld field again.
    @Test func aBrowserMayRestoreEveryAnswerButTextsOfRecords() async throws {
        try office.agreement("back")
        let form: OpenForm = try await owner.open("/en/agreements/back/approve")
        #expect(form.has(button: "check") && !form.page.html.contains("autocomplete"))
        let condition: OpenForm = try await form.press("add", ["new": ["name"]])
        for input in ["c0-equals", "c0-begins"] {
            #expect(condition.between(" name=\"\(input)\"", ">").contains("autocomplete=\"off\""))
        }
    }

    @Test func aSuspendedAgreementIsNarrowedAsItIsResumed() async throws {
        try office.agreement("less", state: "approved")
        defer { try? revoke("less") }
        try await owner.open("/en/agreements/less/suspend").press("check").commit()
        let check: OpenForm = try await owner.open("/en/agreements/less/resume")
            .press("add", ["field": ["commune"], "new": ["commune"]])
            .press("check", ["c0-is": ["tan-yen"], "reason": ["Một xã"]])
        #expect(check.text.contains("4 of 12 records") && check.text.contains("Resume the sharing"))
        #expect(try await listed() == nil)
        for _ in 0..<2 { try await check.commit() }
        let records: [KhoRecord] = try #require(try await listed())
        #expect(records.map { $0.fields.map(\.name) } == Array(repeating: ["commune"], count: 4))
    }

    @Test func aPauseNamesTheAgreementsThatGoOn() async throws {
        for code in ["resting", "going-on"] { try office.agreement(code, state: "approved") }
        defer { for code in ["resting", "going-on"] { try? revoke(code) } }
        let check: OpenForm = try await owner.open("/en/agreements/resting/pause").press(
            "check", ["from": [typedDay(in: 30)], "until": [typedDay(in: 31)], "reason": ["Bảo trì"]])
        #expect(check.text.contains("keeps access to this dataset by the agreement going-on."))
    }

    @Test func aSuspensionBesideTheDataCentresPromisesNoResumption() async throws {
        try office.agreement("twice", state: "approved")
        try office.cluster.command(["agreement", "suspend", "twice"])
        let form: OpenForm = try await owner.open("/en/agreements/twice/suspend")
        #expect(form.text.contains("only with a new letter") && form["reason"].isEmpty)
        let line: String = "The providing agency has suspended it too"
        #expect(try await !owner.get("/en/agreements/twice").text.contains(line))
        try await form.press("check").commit()
        let page: ShownPage = try await owner.get("/en/agreements/twice")
        #expect(page.text.contains(line))
        #expect(!page.links.contains("/en/agreements/twice/suspend"))
        #expect(try office.cluster.run(["agreement", "approve", "twice"]).status != 0)
        try revoke("twice")
    }
}
