import Scenarios
import Testing

/// The judge of copies notices what is wrong. The partner sees `holder` in the district `bac`, and is suspended from
/// index 20 to 30.
@Suite struct CopyCheckTests {
    private typealias Answer = CopyNotes.Answer
    private static let shown = ["holder": "An"]
    private let first = Answer(index: 12, policyIndex: 10, begins: true, rows: [("h1", shown)], isWhole: true)

    private func notes(_ answers: [Answer]) -> CopyNotes {
        var (notes, suspended) = (CopyNotes(), CopyRight())
        suspended.isApproved = false
        notes.rights = [(10, CopyRight()), (20, suspended), (30, CopyRight())]
        let record = ["district": "bac", "holder": "An", "revenue": "1"]
        notes.writes = [
            11: [.init(.put, "h1", record)], 13: [.init(.update, "h1", ["district": "nam"])],
            21: [.init(.put, "h2", record)], 22: [.init(.delete, "h2")],
        ]
        notes.consumers = [.init("the partner")]
        notes.consumers[0].answers = answers
        return notes
    }

    private func violation(_ answers: Answer...) -> String { CopyCheck(notes(answers)).violations.joined() }

    @Test func anExactCopyHolds() {
        var moved = Answer(index: 14, policyIndex: 10, begins: false, rows: [("h1", nil)], isWhole: true)
        moved.scan = (14, [:])
        let anew = Answer(index: 31, policyIndex: 30, begins: true, rows: [], isWhole: true)
        let check = CopyCheck(notes([first, moved, anew]))
        #expect(check.violations.isEmpty && check.wholes == 3 && check.scans == 1)
    }

    @Test func aLostRemovalIsFound() {
        let silent = Answer(index: 14, policyIndex: 10, begins: false, rows: [], isWhole: true)
        #expect(violation(first, silent).hasSuffix("its copy has h1 with holder An, the history with no record"))
    }

    @Test func aPositionEndsWithASuspensionAndOnlyThen() {
        let late = Answer(index: 31, policyIndex: 30, begins: false, rows: [("h1", nil)], isWhole: true)
        #expect(violation(first, late).contains("outlives"))
        #expect(violation(first, first).contains("without a reason"))
    }

    @Test func aKeyOfTheGapAndAHiddenFieldAreFound() {
        let gap = Answer(index: 31, policyIndex: 30, begins: true, rows: [("h2", nil)], isWhole: false)
        #expect(violation(first, gap).contains("h2 with no record, which it could not have seen"))
        let values = ["holder": "An", "revenue": "1"]
        let wide = Answer(index: 12, policyIndex: 10, begins: true, rows: [("h1", values)], isWhole: false)
        #expect(violation(wide).contains("could not have seen"))
    }

    @Test(arguments: [12, 11] as [UInt64]) func aScanThatDiffersIsFound(index: UInt64) {
        var answer = first
        answer.scan = (index, [:])
        #expect(violation(answer).contains("a scan"))
    }

    @Test func aRunWithoutChangesProvesNothing() { #expect(notes([first]).shortfalls.count == 4) }
}
