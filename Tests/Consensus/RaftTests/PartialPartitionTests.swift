import Core
import Testing

@testable import Raft

/// Networks of which some links are cut for good, as a broken switch or a firewall's rule leaves them, while a majority can still work: there is a leader after a while, it commits, and it is not
/// deposed again and again. (The simulator asks for this after everything has healed; here nothing heals.)
@Suite struct PartialPartitionTests {
    /// Which links are cut, by places from the leader's own, 0: whether what the first sends the second is lost.
    struct Shape: Sendable, CustomTestStringConvertible {
        let testDescription: String
        let voters: Int
        /// Whether the first leader cannot stay: no majority hears it and is heard by it.
        var isDeposed = false
        let isCut: @Sendable (Int, Int) -> Bool

        static func both(_ a: Int, _ b: Int) -> @Sendable (Int, Int) -> Bool { { ($0, $1) == (a, b) || ($0, $1) == (b, a) } }
    }

    static let shapes: [Shape] = [
        Shape(testDescription: "one bad link of three, at the leader", voters: 3, isCut: Shape.both(0, 1)),
        Shape(testDescription: "one bad link of three, between followers", voters: 3, isCut: Shape.both(1, 2)),
        Shape(testDescription: "a follower does not hear the leader", voters: 3) { ($0, $1) == (0, 1) },
        Shape(testDescription: "the leader does not hear a follower", voters: 3) { ($0, $1) == (1, 0) },
        Shape(testDescription: "the leader hears nobody", voters: 3, isDeposed: true) { $1 == 0 },
        Shape(testDescription: "nobody hears the leader", voters: 5, isDeposed: true) { from, _ in from == 0 },
        Shape(testDescription: "the leader with a minority", voters: 5, isDeposed: true) { ($0 < 2) != ($1 < 2) },
        // Whoever can lead still hears the old leader, and the others hear nobody else.
        Shape(testDescription: "one follower alone reaches everybody", voters: 5, isDeposed: true) { $0 != 1 && $1 != 1 },
        Shape(testDescription: "a ring of five", voters: 5) { from, to in (from + 1) % 5 != to && (to + 1) % 5 != from },
        Shape(testDescription: "a chain of three behind the leader", voters: 3, isCut: Shape.both(0, 2)),
        Shape(testDescription: "a follower that hears nobody and is heard", voters: 5) { $1 == 4 },
    ]

    @Test(arguments: shapes, [false, true]) func theRestGoesOn(shape: Shape, usesLeases: Bool) throws {
        for seed in 0..<2 as Range<UInt64> {
            var (cluster, dice) = (Transcript(), Draws(seed: seed))
            cluster.configuration.seed = seed << 8
            (cluster.configuration.promiseMilliseconds, cluster.configuration.leaseMilliseconds) = (3_000, 2_500)
            _ = try cluster.run(["cluster", "\(shape.voters)", "learners", "1"] + (usesLeases ? ["lease", "1"] : []))
            cluster.isQuiet = true
            let first = try rounds(40, &cluster, &dice)
            let order = [first.id] + first.membership.voters.filter { $0 != first.id }
            for from in order.indices {
                for to in order.indices where shape.isCut(from, to) { cluster.cuts.insert([order[from], order[to]]) }
            }
            // As long as a promise to a lease's holder, and some elections.
            let before = try rounds(120, &cluster, &dice)
            let after = try rounds(60, &cluster, &dice)
            #expect(after.commitIndex.rawValue >= before.commitIndex.rawValue + 30, "seed \(seed)")
            #expect(after.term.rawValue <= before.term.rawValue + 1, "seed \(seed)")
            if shape.isDeposed { #expect(after.id != first.id, "seed \(seed)") }
        }
    }

    /// In each, every node ticks once, in an order by chance, its leader gets a proposal, and what is sent arrives unless its link is cut.
    /// Returns the leader of the highest term.
    private func rounds(_ count: Int, _ cluster: inout Transcript, _ dice: inout Draws) throws -> RaftCore {
        var places = Array(cluster.nodes.indices)
        for _ in 0..<count {
            for place in places.indices { places.swapAt(place, dice.below(places.count)) }
            for place in places {
                let name = "\(cluster.nodes[place].id)"
                _ = try cluster.run(["tick", name])
                if cluster.nodes[place].core?.role == .leader { _ = try cluster.run(["propose", name, "x"]) }
                _ = try cluster.run(["deliver"])
            }
        }
        let leader = cluster.nodes.compactMap(\.core).filter { $0.role == .leader }.max { $0.term < $1.term }
        return try #require(leader)
    }
}
