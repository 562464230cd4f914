import Core
import Raft

/// Wall clocks that are wrong by minutes to years, and the bound that the other clocks set for the log's time.
///
/// The seed chooses a minority of the first voters, and the query nodes. Their clocks may be wrong from the start, and
/// jump and come back with the fault `clock`. After changes of the members they can be a majority.
struct WrongClocks {
    /// By how much the log's time may pass the clocks, in milliseconds: clocks this close agree.
    private static let tolerance: Int64 = 5_010

    private var dice: Dice
    private var unreliable: [NodeID] = []
    /// Milliseconds that are added to a node's wall clock.
    var errors: [NodeID: Int64] = [:]
    /// The most that each clock was ever ahead of the world's time when it was read.
    private var highest: [NodeID: Int64] = [:]
    /// Every set of voters that a node has gone by.
    private var electorates: [[NodeID]] = []
    /// The latest log time that was found within the bound.
    private var checked: LogTime = .zero

    init(_ settings: WorldSettings) {
        dice = Dice(seed: settings.seed ^ 0xC10C)
        guard settings.faults.contains(.clock) else { return }
        let first: Int = dice.below(settings.voters)
        let minority: [Int] = (0..<(settings.voters - 1) / 2).map { (first + $0) % settings.voters }
        let learners: Range<Int> = settings.voters..<settings.voters + settings.learners
        unreliable = (minority + learners).map { NodeID(UInt32($0 + 1)) }
        jump()
    }

    /// Sets each unreliable clock ahead, behind or right.
    mutating func jump() {
        for node in unreliable {
            let size: Int64 = dice.pick([60_000, 7 * 3_600_000, 30 * 86_400_000, 3_650 * 86_400_000])
            let sign: Int64 = dice.pick([-1, 0, 1])
            errors[node] = sign * size
        }
    }

    /// Reads a node's wall clock at this time of the world.
    mutating func read(_ node: SimulatedNode, at time: UInt64) -> Int64 {
        let wall: Int64 = node.wall(time) + errors[node.id, default: 0]
        highest[node.id] = max(highest[node.id, default: .min], wall - Int64(time / 1_000_000))
        return wall
    }

    /// Returns a violation if the log has a time that the clocks of no majority have reached.
    mutating func check(_ core: borrowing RaftCore, at time: UInt64) -> String? {
        let voters: [NodeID] = core.membership.voters
        if !electorates.contains(voters) { electorates.append(voters) }
        guard core.lastTime > checked else { return nil }
        checked = core.lastTime
        // Monotonic clocks drift by up to 1 %.
        let offset: Int64 = checked.milliseconds - Int64(time / 1_000_000) * 101 / 100 - Self.tolerance
        for group in electorates where group.count(where: { highest[$0, default: .min] >= offset }) > group.count / 2 {
            return nil
        }
        return "\(core.id) writes the time \(checked.milliseconds), which the clocks of no majority have reached"
    }
}
