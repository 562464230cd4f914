import AdminWire
import Core
import Testing

@testable import AdminService

/// Two commands never stop two voters at the same time.
@Suite struct RestartReservationTests {
    private let start = MonotonicTime.now()
    private var late: MonotonicTime { start.adding(milliseconds: RestartReservation.milliseconds) }

    private func admits(_ node: RestartReservation, dryRun: Bool, _ number: Int64?, at now: MonotonicTime) -> Bool {
        (try? node.admit(RestartRequest(isDryRun: dryRun, reservation: number), at: now)) != nil
    }

    @Test func aReservationBelongsToOneCommand() {
        let node = RestartReservation()
        #expect(admits(node, dryRun: true, nil, at: start) && !node.isHeld(at: start), "a mere question")
        #expect(admits(node, dryRun: true, 1, at: start) && node.isHeld(at: start))
        #expect(admits(node, dryRun: true, 1, at: start), "a request may be repeated")
        #expect(!admits(node, dryRun: true, 2, at: start) && !admits(node, dryRun: false, 2, at: start))
        #expect(admits(node, dryRun: false, 1, at: start))
        #expect(node.isHeld(at: late) && !admits(node, dryRun: true, 2, at: late), "an order does not expire")
    }

    @Test func anExpiredReservationBlocksNobodyAndOrdersNothing() {
        let node = RestartReservation()
        #expect(admits(node, dryRun: true, 1, at: start) && !node.isHeld(at: late))
        #expect(!admits(node, dryRun: false, 1, at: late) && !node.isHeld(at: late))
        #expect(admits(node, dryRun: true, 2, at: late) && !admits(node, dryRun: false, 1, at: late))
    }

    @Test func theOrderOfAnOlderCommandIsCarriedOutAndShown() {
        let node = RestartReservation()
        #expect(admits(node, dryRun: false, nil, at: start) && node.isHeld(at: late))
    }

    /// Each command reserves its voter, looks at the others one by one, and orders. The steps of three commands
    /// interleave at random, and reservations expire in between.
    @Test(arguments: [3, 5]) func atMostOneVoterIsOrderedToRestart(count: Int) {
        var ordered = [Int](repeating: 0, count: count + 1)
        for seed in 1...UInt64(2_000) {
            var random = SeededRandom(seed: seed)
            func some(_ bound: Int) -> Int { Int(random.next() % UInt64(bound)) }
            let voters = (0..<count).map { _ in RestartReservation() }
            let targets = (0..<3).map { _ in some(count) }
            var (steps, now, stopped) = ([0, 0, 0], start, Set<Int>())
            while steps.contains(where: { $0 <= count }) {
                if some(12) == 0 { now = now.adding(milliseconds: RestartReservation.milliseconds) }
                let command = some(3), step = steps[command], target = targets[command]
                guard step <= count else { continue }
                let goesOn =
                    step == 0 || step == count
                    ? admits(voters[target], dryRun: step == 0, Int64(command), at: now)
                    : !voters[(target + step) % count].isHeld(at: now)
                if goesOn, step == count { stopped.insert(target) }
                steps[command] = goesOn ? step + 1 : .max
            }
            #expect(stopped.count <= 1, "seed \(seed)")
            ordered[stopped.count] += 1
        }
        #expect(ordered[1] > 0)
    }
}
