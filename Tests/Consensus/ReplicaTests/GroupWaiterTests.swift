import Core
import Store
import Synchronization
import Testing

@testable import Replica

/// What a group hears whose commands are at 1, 2 and 3 in term 1, after one that the leader refused.
@Suite struct GroupWaiterTests {
    private final class Course {
        private final class Answers: Sendable { let all = Mutex<[[ProposalResult]]>([]) }

        var waiters = ApplyWaiters(remembered: 4)
        private let answers = Answers()
        var heard: [[ProposalResult]] { answers.all.withLock { $0 } }

        func expect() {
            let taken: [Placement] = (UInt64(1)...3).map { .success(LogPosition(index: LogIndex($0), term: Term(1))) }
            waiters.expect([.failure(.busy)] + taken, MonotonicTime(nanoseconds: 10)) { [answers] results in
                answers.all.withLock { $0.append(results) }
            }
        }

        func apply(_ indexes: UInt64..., term: UInt64 = 1) {
            for index in indexes {
                let entry = LogEntry(index: LogIndex(index), term: Term(term), kind: .command, time: .zero, payload: [])
                waiters.applied(entry, .written(entry.index))
            }
        }
    }

    private func written(_ index: UInt64) -> ProposalResult {
        .applied(.written(LogIndex(index)), LogPosition(index: LogIndex(index), term: Term(1)))
    }

    @Test func eachHearsItsOwnOutcomeWhenTheLastIsApplied() {
        let course = Course()
        course.expect()
        course.apply(1, 2)
        #expect(course.heard.isEmpty && course.waiters.count == 1)
        course.apply(3)
        #expect(course.heard == [[.refused(.busy), written(1), written(2), written(3)]] && course.waiters.count == 0)
    }

    /// The new leader's log ends before the group's last index, and nobody else writes.
    @Test(arguments: [false, true])
    func aGroupThatANewLeaderCutIsAnsweredAtOnce(isPlacedLate: Bool) {
        let course = Course()
        if !isPlacedLate { course.expect() }
        course.apply(1)
        course.apply(2, term: 2)
        if isPlacedLate { course.expect() }
        #expect(course.heard == [[.refused(.busy), written(1), .refused(.notLeader), .refused(.notLeader)]])
        #expect(course.waiters.count == 0)
    }

    @Test func whatIsAppliedIsToldThoughTheRestIsLate() {
        let course = Course()
        course.expect()
        course.apply(1)
        course.waiters.expire(MonotonicTime(nanoseconds: 11))
        #expect(course.heard == [[.refused(.busy), written(1), .unknown, .unknown]] && course.waiters.count == 0)
    }

    @Test(arguments: [UInt64(2), 3])
    func whatASnapshotSkipsIsUnknown(through index: UInt64) {
        let course = Course()
        course.expect()
        course.apply(1)
        course.waiters.skipped(to: LogIndex(index))
        course.apply(index + 1)
        #expect(course.heard == [[.refused(.busy), written(1), .unknown, index == 2 ? written(3) : .unknown]])
    }

    @Test func aForgottenOutcomeIsUnknownAndNeverAnothers() {
        let course = Course()
        course.apply(1, 2, 3, 4, 5)
        course.expect()
        #expect(course.heard == [[.refused(.busy), .unknown, written(2), written(3)]])
    }
}
