import AdminWire
import Core
import Reports
import Testing

/// Each warning of an approval, beside the nearest case that has none.
@Suite struct ApprovalWarningTests {
    private static let harmless: Document = [
        "actions": ["get"], "fields": ["a"], "until": "2030-01-01T00:00:00Z", "key": "k", "keySensitivity": "public",
        "fieldDetails": [["name": "a", "sensitivity": "internal"]],
    ]

    /// The warnings of the harmless agreement with other `terms`, in a preview with `more` members.
    private func warnings(
        _ terms: Document, _ more: Document = [:], asked: [String] = [], findsNoRecord: Bool = false
    ) -> [ApprovalWarning] {
        let agreement = Document.object((terms.members ?? []) + (Self.harmless.members ?? []))
        let preview = ApprovalPreview(.object([.init("agreement", agreement)] + (more.members ?? [])))
        return ApprovalWarning.all(of: preview, asked: asked, datasetFields: ["a", "b"], findsNoRecord: findsNoRecord)
    }

    @Test func personalDataIsWarnedOfIfAnActionReadsIt() {
        func keys(_ actions: Document) -> [ApprovalWarning] {
            warnings(["keySensitivity": "personal", "actions": actions])
        }
        #expect(keys(["get"]) == [.keysCanBeTried] && keys(["probe"]) == [.probes])
        #expect(keys(["count"]) == [.allKeys(byCounting: true)])
        #expect(keys(["scan", "count"]) == [.allKeys(byCounting: false)])
        #expect(keys(["export"]) == [.exportWithoutScan])
        let field: Document = ["name": "a", "sensitivity": "sensitive"]
        #expect(warnings(["fieldDetails": [field], "recordsADay": 5]) == [.personalFields([SeenField(field)])])
    }

    @Test func aCountRevealsWhatAMatchOnlyConfirms() {
        let field: Document = ["name": "a", "sensitivity": "personal"]
        func personal(_ actions: Document, key: Document = "public") -> [ApprovalWarning] {
            warnings(["fieldDetails": [field], "actions": actions, "keySensitivity": key, "recordsADay": 5])
        }
        let (fields, key) = ([SeenField(field)], SeenField(["name": "k", "sensitivity": "personal"]))
        #expect(personal(["count"]) == [.personalFields(fields), .countReveals(fields)])
        for other: Document in ["get", "scan"] { #expect(personal(["count", other]) == [.personalFields(fields)]) }
        #expect(personal(["match"], key: "personal") == [.matchConfirms([key] + fields)])
        #expect(personal(["match", "get"]) == [.personalFields(fields)])
        #expect(warnings(["actions": ["count"]]).isEmpty && warnings(["actions": ["match"], "recordsADay": 5]).isEmpty)
        let reading: Document = ["otherGrants": [["actions": ["get"], "fields": ["a"]]]]
        #expect(warnings(["actions": ["match"]], reading) == [.otherRightsGiveFields(["a"])])
        #expect(warnings([:], ["otherGrants": [["actions": ["match"], "fields": ["b"]]]]).isEmpty)
    }

    @Test func theTermsAreJudged() {
        #expect(warnings([:]).isEmpty && warnings(["actions": ["scan", "export"]]).isEmpty)
        #expect(warnings(["actions": ["get", "export"]]) == [.exportWithoutScan])
        #expect(warnings(["actions": ["write"]]) == [.writes(adds: false, deletes: false)])
        #expect(warnings(["actions": ["write"], "fields": ["a", "b"]]) == [.writes(adds: true, deletes: true)])
        #expect(warnings(["until": .null]) == [.noLastDay])
        #expect(warnings(["recordsADay": 5]) == [.limitWithoutEffect])
        let pause: Document = ["from": "2027-02-28T17:00:00Z", "until": "2027-03-02T17:00:00Z"]
        #expect(warnings(["pause": pause]) == [.paused] && warnings(["datasetPause": pause]) == [.paused])
        #expect(warnings(["term": "past", "pause": pause]) == [.termIsOver])
    }

    @Test func noRecordIsSaidOnceWithItsReason() {
        let (lacking, other): (Document, Document) = (["code": "a/s", "records": "none"], ["records": "some"])
        let nothing = ApprovalWarning.systemGetsNothing(ApprovalPreview(["systems": [lacking]]).systems[0])
        #expect(warnings([:], findsNoRecord: true) == [.noRecord])
        #expect(warnings([:], ["systems": [lacking]], findsNoRecord: true) == [nothing])
        #expect(warnings([:], ["systems": [lacking, other]], findsNoRecord: true) == [nothing, .noRecord])
    }

    @Test func onlyWiderRightsDefeatWhatIsHeldBack() {
        func beside(_ grant: Document) -> [ApprovalWarning] {
            warnings(["where": "a = 1", "recordsADay": 5], ["otherGrants": [grant, grant]], asked: ["get", "scan"])
                .filter { $0 != .limitWithoutEffect }
        }
        let defeated: [ApprovalWarning] = [
            .otherRightsGiveFields(["b"]), .otherRightsGiveAllRecords, .otherRightsAllow(["scan"]),
            .otherRightsHaveNoLimit,
        ]
        #expect(beside(["actions": ["get", "scan", "count"], "fields": ["a", "b"]]) == defeated)
        #expect(beside(["actions": ["get"], "fields": ["a"], "where": "a = 2", "recordsADay": 9]).isEmpty)
        #expect(beside(["actions": ["write", "export"], "fields": ["b"]]).isEmpty)
        let opening: Document = ["selfOpening": [["opens": "g", "fields": ["a"]]]]
        #expect(warnings([:], opening) == [.selfOpening(fields: ["a"], agreement: "g")])
    }
}
