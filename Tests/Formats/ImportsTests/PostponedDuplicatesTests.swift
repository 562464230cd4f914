import Core
import Inference
import Testing

@testable import Imports

/// What waits for the last try of an import, and what is settled at once.
@Suite struct PostponedDuplicatesTests {
    private func outcome(duplicates: Range<Int> = 0..<0, others: [Int] = []) -> BatchOutcome {
        var outcome = BatchOutcome()
        outcome.duplicates = duplicates.map { MappedRecord(line: $0, key: Array("\($0)".utf8), values: []) }
        outcome.rejects = (Array(duplicates) + others).map { Reject(line: $0, rule: .refused, message: "") }
        return outcome
    }

    @Test func linesWaitFromTheFirstDuplicateOnAndAnotherRejectForbidsRemovals() {
        var postponed = PostponedDuplicates()
        #expect(postponed.pass(outcome(others: [1]))?.rejects.count == 1)
        #expect(postponed.pass(outcome(duplicates: 2..<4)) == nil)
        #expect(postponed.removalsMax == Limits.batchOperations - 2)
        #expect(postponed.pass(outcome(others: [4])) == nil)
        #expect(postponed.removalsMax == 0)
        postponed.accept(at: LogIndex(9))
        #expect(postponed.outcome.rejects.map(\.line) == [4] && postponed.outcome.written == 2)
    }

    @Test func moreThanABatchStayRejected() {
        var postponed = PostponedDuplicates()
        let most = Limits.batchOperations
        #expect(postponed.pass(outcome(duplicates: 0..<most)) == nil)
        #expect(postponed.pass(outcome(duplicates: most..<most + 1))?.rejects.map(\.line) == Array(0...most))
        #expect(postponed.outcome.rejects.isEmpty)
    }
}
