import Console
import KhoClient
import Records
import Testing

@testable import kho

/// The acts of several nodes in one order.
@Suite struct AuditTrailTests {
    private func act(_ name: String, at second: Int64, index: Int64? = nil, log: String? = "a") -> AuditAct {
        var act = AuditAct()
        act.time = TimestampText.write(second * 1_000, alwaysInMilliseconds: true)
        (act.target, act.index, act.clusterID) = (name, index, log)
        return act
    }

    private func order(_ nodes: [AuditAct]...) -> String {
        AuditTrail(parts: nodes.map { .init(node: "n", acts: $0) }).acts.map(\.target).joined()
    }

    @Test func actsAreOrderedByTimeAndEachNodesOrderIsKept() {
        #expect(
            order([act("a", at: 1), act("c", at: 5), act("d", at: 2)], [act("b", at: 3), act("e", at: 6)]) == "abcde")
    }

    @Test func theLogsOrderHoldsAgainstAWrongClock() {
        let ahead = [act("a", at: 900), act("b", at: 901, index: 7), act("e", at: 902, index: 10)]
        #expect(order([act("d", at: 2, index: 9)], [act("c", at: 500, index: 8)], ahead) == "abcde")
    }

    @Test func indexesOfDifferentLogsAreNotCompared() {
        #expect(order([act("a", at: 1, index: 900, log: "old")], [act("b", at: 2, index: 3)]) == "ab")
        #expect(order([act("a", at: 1, index: 900, log: nil)], [act("b", at: 2, index: 3, log: nil)]) == "ab")
    }

    @Test func aMissingNodeMakesTheListIncomplete() {
        let trail = AuditTrail(parts: [
            .init(node: "n1", acts: [act("a", at: 1)]), .init(node: "n2", failure: "no answer"),
        ])
        #expect(trail.report.body["complete"] == false)
        #expect(trail.report.body["gaps"] == [["node": "n2", "reason": "no answer"]])
    }

    @Test func aDayIsOneInVietnam() throws {
        func moment(_ text: String, isEnd: Bool = false) throws -> String? {
            try AuditCommand.moment(text, of: "--since", isEnd: isEnd, now: 864_000_000).map { TimestampText.write($0) }
        }
        #expect(try moment("2026-12-01") == "2026-11-30T17:00:00Z")
        #expect(try moment("2026-12-01", isEnd: true) == "2026-12-01T17:00:00Z")
        #expect(try moment("2026-12-01T08:30:00Z") == "2026-12-01T08:30:00Z")
        #expect(try moment("7d") == "1970-01-04T00:00:00Z")
        #expect(try moment("01/12/2026") == "2026-11-30T17:00:00Z")
        #expect(try moment("2026-12-01T08:30:00+07:00") == "2026-12-01T01:30:00Z")
        for text in ["", "d", "2026/12/01", "-1d", "7"] { #expect(throws: CommandError.self) { try moment(text) } }
    }
}
