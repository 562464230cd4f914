import Core
import Testing

@testable import Replica

/// The window for bulk work follows the waits of small requests.
@Suite struct BulkWindowTests {
    /// The window after many periods, in which each step in flight makes a read wait so long.
    private func settled(stepMicroseconds: Int, quorumMicroseconds: Int = 0) -> Int {
        var window = BulkWindow()
        for _ in 0..<30 {
            window.reads.add(microseconds: quorumMicroseconds + stepMicroseconds * window.bytes / BulkWindow.stepBytes)
            _ = window.adjust(hasReaders: true, quorumMicroseconds: quorumMicroseconds)
        }
        return window.bytes / BulkWindow.stepBytes
    }

    @Test func itHoldsWhatIsAppliedWithinTheToleratedWait() {
        #expect((3...4).contains(settled(stepMicroseconds: BulkWindow.readMicroseconds / 4)))
        #expect(settled(stepMicroseconds: 1) == BulkWindow.sharedBytes / BulkWindow.stepBytes)
        #expect(settled(stepMicroseconds: 10_000_000) == 1, "a job always goes on")
    }

    @Test func besideClientsALoadBeginsWithOneStepARound() {
        func rounds(inWindow bytes: Int) -> [Int] {
            [0, 199, 200, 400, 600, .max].map { StepPace.steps(inWindow: bytes, ofLoadAfterMilliseconds: $0) }
        }
        #expect(rounds(inWindow: BulkWindow.sharedBytes) == [1, 1, 2, 4, 8, 8])
        #expect(rounds(inWindow: 4 * BulkWindow.stepBytes) == [1, 1, 2, 2, 2, 2])
        #expect(rounds(inWindow: BulkWindow.wideBytes) == [8, 8, 8, 8, 8, 8])
    }

    @Test func readsThatWaitForAProcessorNarrowItBelowAStep() {
        var window = BulkWindow()
        for (factor, bytes) in [
            (1, BulkWindow.sharedBytes), (2, BulkWindow.narrowestBytes), (0, BulkWindow.sharedBytes),
        ] {
            for _ in 0..<20 {
                window.delayedReads = factor * BulkWindow.delayedReadsMax
                _ = window.adjust(hasReaders: true, quorumMicroseconds: 0)
            }
            #expect(window.bytes == bytes)
        }
    }

    @Test func slowCommitsDoNotNarrowIt() {
        #expect(settled(stepMicroseconds: 1, quorumMicroseconds: 300_000) == settled(stepMicroseconds: 1))
    }

    @Test func itIsWideWithoutClientsUntilTheFirstReturns() {
        var window = BulkWindow()
        window.writes.add(microseconds: 2 * BulkWindow.writeMicroseconds)
        _ = window.adjust(hasReaders: false, quorumMicroseconds: 0)
        #expect(window.bytes == BulkWindow.sharedBytes / 2)
        for _ in 0..<BulkWindow.quietPeriodsMin { _ = window.adjust(hasReaders: false, quorumMicroseconds: 0) }
        #expect(window.bytes == BulkWindow.wideBytes)
        _ = window.adjust(hasReaders: true, quorumMicroseconds: 0)
        #expect(window.bytes == BulkWindow.sharedBytes)
    }
}
