import Console
import Core
import JSON
import Localization
import Records
import Reports
import Testing

/// Every form of a result states the same doubts.
@Suite struct CompletenessTests {
    private let doubted = Completeness([.verbatim("reason")], causes: [.verbatim("node q1")], remedy: .verbatim("wait"))

    @Test func partsAreJoinedWithoutRepetition() {
        var whole = Completeness([], causes: [.verbatim("nothing")], remedy: .verbatim("nothing"))
        #expect(whole == Completeness())
        for _ in 0..<2 { whole.add(doubted) }
        #expect(whole == doubted)
    }

    @Test func programsAreToldTheReasonsAndNotTheCauses() throws {
        func json(_ completeness: Completeness?) throws -> Document {
            let report = Report(schema: "s", body: ["rows": []], completeness: completeness)
            return try JSONReader.document(Array(report.rendered(.json).utf8), file: "report")
        }
        #expect(try json(doubted) == ["schema": "s", "rows": [], "complete": false, "reasons": ["reason"]])
        #expect(try json(Completeness())["complete"] == true)
        #expect(try json(nil)["complete"] == nil)
    }

    @Test func aTableInAFileHasTheReasons() {
        let english = Localization(.english)
        #expect(doubted.lines(on: Terminal(), in: english) == "Incomplete: reason\n")
        #expect(Completeness().lines(on: Terminal(), in: english) == "")
    }

    @Test(arguments: [("2026-11", 599_000, 1), ("2026-11", 601_000, 0), ("2026", 601_000, 1), ("2027-01", 0, 0)])
    func aStewardsStatisticsLackTheLastTenMinutes(_ period: String, sinceEnd: Int, reasons: Int) throws {
        let end: Int64 = try #require(CalendarMonth(text: "2026-11")).times.upperBound.milliseconds
        #expect(Completeness.uncounted(in: period, gaps: nil, at: end + Int64(sinceEnd)).count == reasons)
        #expect(Completeness.uncounted(in: period, gaps: ["gap"], at: end + Int64(sinceEnd)).count == reasons + 1)
    }
}
