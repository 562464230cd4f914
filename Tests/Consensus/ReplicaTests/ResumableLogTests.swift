import Core
import Glibc
import SegmentLog
import SimulatedDisk
import Testing

@testable import Replica

@Suite struct ResumableLogTests {
    private func open(_ disk: SimulatedDisk) throws -> (log: SegmentLog, found: RecoveredLog) {
        let identity = LogIdentity(cluster: ClusterID(high: 1, low: 2), node: NodeID(1), incarnation: Incarnation(1))
        let options = LogOptions(segmentBytes: 16 << 10, reserveBytes: 0, lowSpaceBytes: 0)
        return try SegmentLog.open(directory: "/log", identity: identity, options: options, disk: disk)
    }

    private func entries(_ indexes: ClosedRange<UInt64>, term: UInt64) -> [LogEntry] {
        indexes.map {
            let payload = [UInt8](repeating: UInt8($0), count: 1_500)
            return LogEntry(index: LogIndex($0), term: Term(term), kind: .command, time: .zero, payload: payload)
        }
    }

    /// Syncs fail too, and the simulated disk then loses their sectors.
    @Test(arguments: [ENOSPC, EDQUOT]) func whateverCallFailsASyncLeavesEverythingDurable(code: Int32) throws {
        for call in 1... {
            let disk = SimulatedDisk(seed: UInt64(call))
            let log = ResumableLog(try open(disk).log, reserve: nil)
            func expectDurable(_ expected: [LogEntry], term: UInt64) throws {
                try log.sync()
                let image = disk.copy(seed: UInt64(call))
                image.cutPower()
                let found = try open(image).found
                #expect(Array(found.entries.suffix(expected.count)) == expected, "call \(call)")
                #expect(found.hardState.term == Term(term), "call \(call)")
            }
            disk.plan(.fail(code), atCall: disk.calls + call)
            try log.append(entries(1...8, term: 1), hardState: HardState(term: Term(1)))
            try expectDurable(entries(1...8, term: 1), term: 1)
            // A third leader brings back a part of what the second has replaced.
            try log.append(entries(7...7, term: 2), hardState: HardState(term: Term(2)))
            try log.append(entries(7...7, term: 1), hardState: HardState(term: Term(3)))
            try log.compact(through: LogIndex(5))
            try expectDurable(entries(6...7, term: 1), term: 3)
            try log.reset(to: LogPosition(index: LogIndex(20), term: Term(3)))
            try log.append(entries(21...22, term: 3), hardState: nil)
            try expectDurable(entries(21...22, term: 3), term: 3)
            if disk.faulted == nil { return #expect(call > 50) }
        }
    }

    @Test func aCompactionFreesALogThatWaits() throws {
        let disk = SimulatedDisk(seed: 1)
        let log = ResumableLog(try open(disk).log, reserve: nil)
        try log.append(entries(1...30, term: 1), hardState: HardState(term: Term(1)))
        try log.sync()
        disk.capacityBytes -= disk.freeBytes
        try log.append(entries(31...45, term: 1), hardState: nil)
        for _ in 0..<3 { #expect(throws: LogError.self) { try log.sync() } }
        try log.compact(through: LogIndex(30))
        try log.sync()
        disk.cutPower()
        #expect(Array(try open(disk).found.entries.suffix(15)) == entries(31...45, term: 1))
    }
}
