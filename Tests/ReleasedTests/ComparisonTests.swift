import Core
import Testing

/// The comparisons see what they are for.
@Suite struct ComparisonTests {
    private let old: Document = ["index": 7, "rows": [["code": "a", "size": 1], ["code": "b"]]]

    private func finds(_ comparison: Comparison, _ new: Document) -> Bool {
        !comparison.differences(from: old, to: new).isEmpty
    }

    @Test func anAddedMemberIsADifferenceForRecordsOnly() {
        let new: Document = ["index": 7, "rows": [["code": "a", "size": 1, "new": true], ["code": "b"]]]
        #expect(finds(.exact, new) && !finds(.same, new) && !finds(.log, new) && !finds(.kinds, new))
    }

    @Test func aLogIndexMayDiffer() {
        let new: Document = ["index": 8, "rows": [["code": "a", "size": 1], ["code": "b"]]]
        #expect(finds(.exact, new) && finds(.same, new) && !finds(.log, new) && !finds(.kinds, new))
    }

    @Test func aReportMayBeMadeLaterButSaysTheSame() {
        let report: Document = ["time": 1, "index": 7, "records": 2]
        #expect(Comparison.report.differences(from: report, to: ["time": 5, "index": 8, "records": 2]).isEmpty)
        #expect(Comparison.report.differences(from: report, to: ["time": "5", "records": 3]).count == 3)
    }

    @Test func aCertificateMayEndAtAnotherTime() {
        let principal: Document = ["certificateEnd": "2027-01-01T00:00:00Z"]
        #expect(Comparison.same.differences(from: principal, to: ["certificateEnd": .null]).isEmpty)
        #expect(!Comparison.same.differences(from: principal, to: ["end": .null]).isEmpty)
    }

    @Test func aMissingMemberIsAlwaysADifference() {
        let new: Document = ["index": 7, "rows": [["code": "a", "size": 1], ["name": "b"]]]
        for comparison in [Comparison.exact, .same, .fields, .among, .log, .report, .kinds, .begins] {
            #expect(finds(comparison, new))
        }
    }

    @Test func kindsAreComparedWhereValuesAreNot() {
        #expect(!finds(.kinds, ["index": 9, "rows": [["code": "c"]]]))
        #expect(finds(.kinds, ["index": "9", "rows": [["code": "c"]]]))
        #expect(finds(.kinds, ["index": 9, "rows": [["code": 3]]]))
    }

    @Test func aRecordMayGetMembersButNoFields() {
        let record: Document = ["key": "k", "fields": ["a": 1]]
        #expect(Comparison.fields.differences(from: record, to: ["key": "k", "fields": ["a": 1], "new": 2]).isEmpty)
        #expect(!Comparison.fields.differences(from: record, to: ["key": "k", "fields": ["a": 1, "b": 2]]).isEmpty)
    }

    @Test func aDescriptionMayGrowButNotChange() {
        let grown: Document = [["code": "c"], ["code": "b", "new": 1], ["code": "a", "size": 1]]
        #expect(!finds(.among, ["index": 7, "rows": grown]) && finds(.same, ["index": 7, "rows": grown]))
        #expect(finds(.among, ["index": 7, "rows": [["code": "a", "size": 2], ["code": "b"]]]))
    }

    @Test func onlyTheBeginningMustBeThereOfWhatWasBeingWritten() {
        let lines: Document = [["k": 1], ["k": 2]]
        #expect(Comparison.begins.differences(from: lines, to: [["k": 1], ["k": 2], ["k": 3]]).isEmpty)
        #expect(!Comparison.begins.differences(from: lines, to: [["k": 1]]).isEmpty)
        #expect(!Comparison.begins.differences(from: lines, to: [["k": 1], ["k": 3], ["k": 2]]).isEmpty)
    }
}
