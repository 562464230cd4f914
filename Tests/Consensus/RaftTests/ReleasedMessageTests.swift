import Core
import Raft
import Testing

/// Each kind of message as the last release encodes it.
@Suite struct ReleasedMessageTests {
    static let last = LogPosition(index: LogIndex(7), term: Term(3))
    static let entry = LogEntry(
        index: LogIndex(8), term: Term(4), kind: .command, time: LogTime(milliseconds: 5), payload: [0xAA])
    static let released: [(kind: UInt8, body: RaftMessage.Body, fields: String)] = [
        (1, .preVote(last: last), "0000000000000007 0000000000000003"),
        (2, .preVoteReply(granted: true), "01"),
        (4, .voteReply(granted: true), "01"),
        (
            5, .append(previous: last, entries: [entry], commit: LogIndex(6)),
            "0000000000000007 0000000000000003 0000000000000006 00000001"
                + " 0000 0000000000000008 0000000000000004 01 0000000000000005 00000001 aa"
        ),
        (6, .appendAccepted(match: LogIndex(8)), "0000000000000008"),
        (7, .appendRejected(previous: LogIndex(8), hint: last), "0000000000000008 0000000000000007 0000000000000003"),
        (10, .readRequest(ReadID(5)), "0000000000000005"),
        (11, .readReply(ReadID(5), LogIndex(6)), "0000000000000005 0000000000000006"),
        (12, .readRefused(ReadID(5), .notLeader), "0000000000000005 01"),
        (14, .heartbeatReply(context: 2, stamp: 4, isDraining: true), "0000000000000002 0000000000000004 01"),
        (
            15, .heartbeat(commit: LogIndex(6), context: 2, stamp: 4),
            "0000000000000006 0000000000000002 0000000000000004"
        ),
        (16, .vote(last: last, transfer: true, released: 4), "0000000000000007 0000000000000003 01 0000000000000004"),
        (17, .timeoutNow(released: 4), "0000000000000004"),
        (18, .leaseRequest(nonce: 5), "0000000000000005"),
        (
            19, .leaseGranted(nonce: 5, nanoseconds: 4, index: LogIndex(6)),
            "0000000000000005 0000000000000004 0000000000000006"
        ),
        (20, .readVouched(ReadID(5), for: NodeID(1)), "0000000000000005 00000001"),
    ]

    @Test(arguments: released) func isReadAndWritten(kind: UInt8, body: RaftMessage.Body, fields: String) throws {
        let message = RaftMessage(from: NodeID(1), to: NodeID(3), term: Term(9), body: body)
        let hex = ("00000001 00000003 0000000000000009" + fields).filter { $0 != " " }
        let rest: [UInt8] = try #require(Hex.decode(hex))
        #expect(try RaftMessage(decoding: [1, kind] + rest) == message)
        #expect(message.encoded() == [1, kind] + rest)
    }
}
