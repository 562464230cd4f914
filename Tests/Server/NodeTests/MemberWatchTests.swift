import Core
import Raft
import Testing

@testable import Node

/// What a node notices of leader and members.
@Suite struct MemberWatchTests {
    static let nodes = (1...5).map { NodeID(UInt32($0)) }
    private var watch = MemberWatch()

    /// A look of node 1 at a second of its clock. `silent`: who does not answer it, if it leads.
    private mutating func update(_ second: UInt64, leader: NodeID, term: UInt64 = 7, silent: [NodeID] = [])
        -> [MemberWatch.Event]
    {
        let raft = RaftStatus(
            id: Self.nodes[0], role: leader == Self.nodes[0] ? .leader : .follower, term: Term(term), leader: leader,
            commitIndex: LogIndex(1), lastIndex: LogIndex(1))
        let followers =
            leader == Self.nodes[0]
            ? Self.nodes.dropFirst().map {
                FollowerStatus(id: $0, matchIndex: LogIndex(1), state: "replicate", isActive: !silent.contains($0))
            } : []
        return watch.update(raft, followers, at: MonotonicTime(nanoseconds: second * 1_000_000_000))
    }

    @Test mutating func everyChangeOfTheLeaderIsNoticedOnce() {
        let (first, second) = (Self.nodes[1], Self.nodes[2])
        #expect(update(1, leader: .none) == [])
        #expect(update(2, leader: first) == [.elected(first, Term(7))])
        #expect(update(3, leader: first) == [])
        #expect(update(4, leader: .none) == [.leaderLost(first)])
        #expect(update(5, leader: .none) == [])
        #expect(update(6, leader: second, term: 8) == [.elected(second, Term(8))])
        // Nobody led between two looks.
        #expect(update(7, leader: second, term: 9) == [.elected(second, Term(9))])
    }

    @Test mutating func aMemberIsLostThenDeafUntilItAnswers() {
        let own = Self.nodes[0], other = Self.nodes[3]
        _ = update(100, leader: own)
        #expect(update(101, leader: own, silent: [other]) == [])
        #expect(update(102, leader: own, silent: [other]) == [.memberLost(other)])
        #expect(update(109, leader: own, silent: [other]) == [] && watch.deaf == [])
        #expect(update(110, leader: own, silent: [other]) == [] && watch.deaf == [other])
        #expect(update(111, leader: own) == [.memberHeard(other)] && watch.deaf == [])
        // The process stood still: nobody was silent.
        #expect(update(500, leader: own) == [])
        // Who leads no longer hears nobody, and does not complain of it.
        _ = update(511, leader: own, silent: [other])
        #expect(watch.deaf == [other])
        _ = update(512, leader: other, term: 8)
        #expect(watch.deaf == [])
    }

    @Test mutating func oneFailureMoreStopsWriting() {
        let nodes = Self.nodes
        _ = update(1, leader: nodes[0])
        for count in 1...5 { #expect(!watch.lacksSpare(Array(nodes.prefix(count)))) }
        _ = update(11, leader: nodes[0], silent: [nodes[1]])
        #expect((1...5).map { watch.lacksSpare(Array(nodes.prefix($0))) } == [false, false, true, true, false])
        _ = update(21, leader: nodes[0], silent: [nodes[1], nodes[2]])
        #expect(watch.lacksSpare(nodes))
        // A member without a vote is none to spare.
        #expect(!watch.lacksSpare([nodes[0], nodes[3], nodes[4]]))
    }
}
