import Core
import Store
import TestSeed
import Testing

@testable import Gate

/// The rules of shares, as pure values: `DayShares` in the log and `HeldShare` on each query node.
@Suite struct ShareRuleTests {
    /// Query nodes that share one limit. Claims are lost, repeated and reordered, and every node's state lags.
    private struct Cluster {
        struct Node {
            var share = HeldShare()
            var life: UInt64 = 1
            /// What its log has charged in all, and before this process.
            var shown: UInt64 = 0, before: UInt64 = 0
            /// How far it has applied the log.
            var applied: Int = 0
        }

        var nodes: [Node]
        /// The state after each entry.
        var states: [DayShares]
        var inFlight: [(claim: ShareClaims.Claim, node: Int, life: UInt64)] = []
        var policy: Int = 0
        var now = MonotonicTime(nanoseconds: 0)
        var claims: Int = 0

        init(nodes count: Int, limit: UInt64) {
            nodes = Array(repeating: Node(), count: count)
            states = [DayShares(limit: limit)]
        }

        var state: DayShares { states[states.count - 1] }
        var shown: UInt64 { nodes.reduce(0) { $0 + $1.shown } }

        enum Answer { case shown, waits, refused }

        /// A read has the newest limit, and may skip later claims.
        mutating func read(at node: Int, lag: Int = 0, overdue: Int = 0) -> Answer {
            nodes[node].applied = max(nodes[node].applied, policy)
            let (view, log) = (states[max(policy, nodes[node].applied - lag)], [UInt64(node)])
            let allowance = DailyLimits.Allowance(
                free: view.free(for: log).less(nodes[node].before),
                attainable: view.attainable(for: log, overdue: LogIndex(UInt64(overdue))).less(nodes[node].before),
                isShared: true)
            guard nodes[node].share.charged < allowance.end(of: nodes[node].share) else {
                return allowance.asks(for: &nodes[node].share) ? .waits : .refused
            }
            nodes[node].share.charged += 1
            nodes[node].shown += 1
            return .shown
        }

        /// A round of the node's keeper.
        mutating func look(at node: Int, isLeaving: Bool = false) {
            let (own, view) = (nodes[node], states[nodes[node].applied])
            guard own.share.charged >= own.share.due || view[UInt64(node)].recalledAt != nil || isLeaving else {
                return
            }
            let holder = HeldShare.Holder(account: "a", log: UInt64(node), life: own.life, before: own.before)
            guard let claim = nodes[node].share.claim(in: view, as: holder, isLeaving: isLeaving, at: now) else {
                return
            }
            inFlight.append((claim, node, own.life))
            claims += 1
        }

        mutating func commit(_ flight: (claim: ShareClaims.Claim, node: Int, life: UInt64)) {
            var next = state
            next.take(flight.claim, of: UInt64(flight.node), life: flight.life, at: LogIndex(UInt64(states.count)))
            states.append(next)
        }

        mutating func set(limit: UInt64) {
            states.append(state)
            policy = states.count - 1
            states[policy].limit = limit
        }

        mutating func restart(_ node: Int) {
            nodes[node].share = HeldShare()
            nodes[node].share.due = 0
            nodes[node].life += 1
            nodes[node].before = nodes[node].shown
            nodes[node].applied = 0
        }

        /// Reads at these nodes without faults until each is refused. False if that does not happen.
        mutating func drain(at readers: [Int], running: [Int], overdue: Int = 0) -> Bool {
            for _ in 0..<400 {
                for node in running { nodes[node].applied = states.count - 1 }
                var isOver = true
                for node in readers {
                    var answer = Answer.shown
                    while answer == .shown { answer = read(at: node, overdue: overdue) }
                    if answer == .waits { isOver = false }
                }
                if isOver { return true }
                for node in running { look(at: node) }
                for flight in exchange(&inFlight, with: []) { commit(flight) }
                now = now.adding(milliseconds: 100)
            }
            return false
        }
    }

    @Test(arguments: [2, 3]) func underFaultsNodesNeverExceedTheLimitAndOneThenReachesIt(_ count: Int) throws {
        for round in 0..<300 {
            var random = SeededRandom(seed: TestSeed.value(round: round))
            func pick(_ range: Range<Int>) -> Int { Int.random(in: range, using: &random) }
            var cluster = Cluster(nodes: count, limit: UInt64(pick(1..<80)))
            for _ in 0..<pick(0..<600) {
                let node = pick(0..<count)
                switch pick(0..<100) {
                case 0..<35:
                    if cluster.read(at: node, lag: pick(0..<3), overdue: pick(0..<cluster.states.count)) == .shown {
                        try #require(cluster.shown <= cluster.state.limit ?? 0, "round \(round)")
                    }
                case 35..<55: cluster.look(at: node, isLeaving: pick(0..<20) == 0)
                case 55..<75 where !cluster.inFlight.isEmpty:
                    let (place, fate) = (pick(0..<cluster.inFlight.count), pick(0..<6))
                    if fate != 0 { cluster.commit(cluster.inFlight[place]) }
                    if fate != 1 { cluster.inFlight.remove(at: place) }
                case 75..<93: cluster.nodes[node].applied = pick(cluster.nodes[node].applied..<cluster.states.count)
                case 93..<95: cluster.restart(node)
                case 95: cluster.set(limit: UInt64(pick(1..<120)))
                case 96:
                    var next = cluster.state
                    next.note(marked: cluster.nodes[node].shown, of: UInt64(node))
                    cluster.states.append(next)
                default: cluster.now = cluster.now.adding(milliseconds: 200)
                }
            }
            let (before, all) = (cluster.shown, Array(0..<count))
            let ends = cluster.drain(at: round % 4 == 0 ? all : [pick(0..<count)], running: all)
            try #require(ends, "round \(round)")
            try #require(cluster.shown == max(before, cluster.state.limit ?? 0), "round \(round)")
        }
    }

    @Test func theShareOfANodeThatIsDownStaysReservedUntilItIsBack() {
        var cluster = Cluster(nodes: 2, limit: 100)
        _ = cluster.read(at: 0)
        cluster.look(at: 0)
        cluster.commit(cluster.inFlight.removeLast())
        #expect(cluster.state[0].size == 25)
        #expect(cluster.drain(at: [1], running: [1]) == false)
        #expect(cluster.drain(at: [1], running: [1], overdue: cluster.states.count) == true)
        #expect(cluster.shown == 75)
        cluster.restart(0)
        #expect(cluster.drain(at: [1], running: [0, 1]) == true)
        #expect(cluster.shown == 100)
    }

    @Test func aSteadyReaderWaitsOnceAndMakesFewClaims() {
        var cluster = Cluster(nodes: 2, limit: 1_000_000)
        var waits = 0
        while cluster.shown < 50_000 {
            if (0..<100).count(where: { _ in cluster.read(at: 0) == .waits }) > 0 { waits += 1 }
            cluster.look(at: 0)
            for flight in exchange(&cluster.inFlight, with: []) { cluster.commit(flight) }
            cluster.nodes[0].applied = cluster.states.count - 1
            cluster.look(at: 0)
        }
        #expect(waits == 1)
        #expect(cluster.claims < 20)
    }
}
