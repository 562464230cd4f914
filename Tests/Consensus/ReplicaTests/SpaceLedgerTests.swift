import Core
import Store
import Testing

@testable import Replica

/// The leader's arithmetic, in MiB. The maps have 128, with a reserve of 16.
@Suite struct SpaceLedgerTests {
    private let leader = NodeID(1), member = NodeID(2)

    private func report(data: Int, at index: UInt64 = 0, map: Int = 128, disk: Int = 9_999) -> SpaceReport {
        var state = StateSpace()
        (state.applied, state.diskFreeBytes) = (LogIndex(index), disk << 20)
        (state.limitBytes, state.mapBytes) = (map << 20, map << 21)
        (state.fileBytes, state.dataBytes) = (data << 20, data << 20)
        return SpaceReport(state: state)
    }

    private func second(_ number: UInt64) -> MonotonicTime { MonotonicTime(nanoseconds: number * 1_000_000_000) }
    private func adding(_ mebibytes: Int) -> SpaceCost { SpaceCost(addedBytes: mebibytes << 20) }

    @Test func commandsInFlightCountUntilTheMemberReportsThem() {
        var ledger = SpaceLedger(of: leader)
        ledger.hear(report(data: 100), from: member, sharers: 1, at: second(1))
        #expect(ledger.judge(adding(20), .patient) == .fits)
        ledger.admit(adding(20))
        ledger.place(through: LogIndex(5), at: second(1))
        ledger.hear(report(data: 100, at: 4), from: member, sharers: 1, at: second(1))
        #expect(ledger.judge(adding(1), .patient) == .waits(for: member))
        ledger.hear(report(data: 105, at: 5), from: member, sharers: 1, at: second(1))
        #expect(ledger.judge(adding(1), .patient) == .fits)
    }

    @Test func aFullMemberRefusesOrdinaryWritesWhileItAnswers() {
        var ledger = SpaceLedger(of: leader)
        ledger.hear(report(data: 113), from: member, sharers: 1, at: second(1))
        #expect(ledger.judge(adding(1), .patient) == .lacks(member, bytes: 1 << 20))
        #expect(ledger.judge(SpaceCost(copiedBytes: 100 << 20), .urgent) == .fits)
        ledger.hear(report(data: 113, disk: 0), from: member, sharers: 1, at: second(1))
        #expect(ledger.judge(adding(1), .urgent) != .fits)
        #expect(ledger.judge(adding(1), .withdrawal) == .fits)
        ledger.expire(at: second(5))
        #expect(ledger.judge(adding(1), .patient) == .fits)
    }

    @Test(arguments: [1, 2]) func membersOnOneHostShareItsDisk(sharers: Int) {
        var ledger = SpaceLedger(of: leader)
        ledger.hear(report(data: 50, disk: 64), from: member, sharers: sharers, at: second(1))
        #expect((ledger.judge(SpaceCost(copiedBytes: 40 << 20), .patient) == .fits) == (sharers == 1))
    }

    @Test(arguments: [100, 120]) func aMemberFarBehindIsJudgedByTheLeadersSize(data: Int) {
        var ledger = SpaceLedger(of: leader)
        ledger.admit(adding(5_000))
        ledger.place(through: LogIndex(9), at: second(1))
        ledger.hear(report(data: data, at: 9, map: 4_096), from: leader, sharers: 1, at: second(20))
        ledger.hear(report(data: 1, at: 2), from: member, sharers: 1, at: second(20))
        ledger.expire(at: second(20))
        #expect(ledger.judge(adding(1), .patient) == (data == 100 ? .fits : .lacks(member, bytes: 8 << 20)))
    }

    @Test func messagesKeepTheirBytes() throws {
        var full: SpaceReport = report(data: 3, at: 7)
        (full.state.freeBytes, full.keptDiskBytes, full.isDiskLow) = (1, 2, true)
        let messages: [ReplicaMessage] = [.spaceReport(full), .spaceQuestion(LogIndex(7)), .spaceRefusal(bytes: 9)]
        #expect(messages.map { $0.encoded()[0] } == [24, 25, 26])
        #expect(try messages.map { try ReplicaMessage(decoding: $0.encoded()) } == messages)
        #expect(throws: DecodingError.self) { try ReplicaMessage(decoding: [26] + [UInt8](repeating: 255, count: 8)) }
    }
}
