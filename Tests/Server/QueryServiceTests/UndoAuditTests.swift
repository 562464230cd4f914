import Core
import KhoClient
import Testing
import Wire

@testable import QueryService

@Suite struct UndoAuditTests {
    @Test func onlyTheOwnerGetsItsUndoIntoTheAuditFile() async throws {
        try await Stewarded.run { all in
            let notice: Document = ["dataset": "houses", "since": 7, "until": 9, "records": 2]
            let terms: Document = ["since": 7, "until": 9, "records": 2]
            let policy = all.policyIndex
            let owners = try await all.own.refusal(of: .undo, notice)
            let others = try await all.tax.refusal(of: .undo, notice)
            #expect(owners == nil)
            #expect(others?.code == .denied)
            let lines = all.lines
            #expect(lines.map(\.principal) == ["consumer/own/sys", "consumer/tax/sys"])
            #expect(lines.map(\.target) == ["dataset houses", "dataset houses"])
            #expect(lines.map(\.error) == [nil, ErrorCode.denied.rawValue])
            #expect(lines.first?.terms == [terms])
            #expect(lines.last?.terms.isEmpty == true)
            #expect(all.policyIndex == policy)
        }
    }
}
