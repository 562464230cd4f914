import AdminWire
import Testing

@testable import ClusterAdmin

/// What `kho requests` names as the cause of a line.
@Suite struct RequestCauseTests {
    private func cause(_ operation: String = "scan", _ change: (inout RequestLine) -> Void) -> String {
        var line = RequestLine()
        line.operation = operation
        (line.queue, line.barrier, line.work, line.sync) = (1, 2, 3, 4)
        change(&line)
        return line.cause
    }

    @Test func theLongestPhaseNamesIt() {
        #expect(cause { $0.sync = 300 }.contains("disk to sync the disclosure log"))
        #expect(cause("put") { $0.sync = 300 }.contains("to store the write"))
        #expect(cause { $0.barrier = 300 }.contains("to catch up"))
        #expect(cause { $0.queue = 300 }.contains("behind other requests"))
        #expect(cause { $0.work = 300 }.contains("read slowly"))
        #expect(cause { ($0.work, $0.examined) = (300, 90_000) }.contains("without an index"))
        #expect(cause { ($0.work, $0.examined, $0.index) = (300, 90_000, "commune") }.contains("by an index"))
    }

    @Test func aRefusalKeepsItsReason() {
        let reason = "the agreement is suspended"
        #expect(cause { ($0.error, $0.reason, $0.queue) = ("KHO-2003", reason, 300) } == reason)
    }
}
