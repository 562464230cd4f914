import Core
import Store

/// Decides whether a command fits on every member that answers: by the member's last report, less the cost of all
/// that the leader has admitted since. A pure value.
struct SpaceLedger {
    enum Verdict: Equatable {
        case fits
        /// It may fit once this member has reported what the commands in flight really took.
        case waits(for: NodeID)
        case lacks(NodeID, bytes: Int)
    }

    /// A member without a report for so long does not answer.
    static let silenceMilliseconds: UInt64 = 3_000
    /// A member that is further behind is not waited for. It is taken to grow to the leader's size.
    static let historyMilliseconds: UInt64 = 10_000

    private struct Account {
        let node: NodeID
        let report: SpaceReport
        let sharers: Int
        let heard: MonotonicTime
        /// The part of `total` that the report, or `lagBytes`, includes.
        var settled = SpaceCost()
        var lagBytes: Int = 0
    }

    private let own: NodeID
    private var accounts: [Account] = []
    /// The cost of all commands that were admitted.
    private var total = SpaceCost()
    /// What `total` was when the log ended at an index, ascending. The first stands for all earlier ones.
    private var history: [(index: LogIndex, total: SpaceCost, at: MonotonicTime)] = []

    init(of own: NodeID) {
        self.own = own
        forgetCommands()
    }

    /// The bytes by which the state of each member that answers can grow, in its map and its share of the disk.
    var growthBytes: [NodeID: Int] {
        accounts.reduce(into: [:]) { all, account in
            let state: StateSpace = account.report.state
            let disk: Int = state.diskFreeBytes / account.sharers
            all[account.node] = min(state.mapBytes - state.fileBytes, disk) + state.freeBytes
        }
    }

    func judge(_ cost: SpaceCost, _ need: Command.Need) -> Verdict {
        var verdict: Verdict = .fits
        for account in accounts where need != .withdrawal {
            func missingBytes(after pending: SpaceCost) -> Int {
                account.report.missingBytes(
                    for: cost, need, after: pending, lagBytes: account.lagBytes, sharers: account.sharers)
            }
            guard missingBytes(after: total - account.settled) > 0 else { continue }
            let missing: Int = missingBytes(after: SpaceCost())
            guard missing == 0 else { return .lacks(account.node, bytes: missing) }
            verdict = .waits(for: account.node)
        }
        return verdict
    }

    mutating func admit(_ cost: SpaceCost) { total = total + cost }

    /// Notes that all admitted commands are in the log, which ends at this index, or were refused by the core.
    mutating func place(through index: LogIndex, at now: MonotonicTime) {
        if total != history.last?.total { history.append((index, total, now)) }
    }

    /// Ends a leadership: another leader may use the indexes again.
    mutating func forgetCommands() {
        history = [(LogIndex(0), total, MonotonicTime(nanoseconds: 0))]
        settle()
    }

    /// - Parameter sharers: the members that may share its disk, itself included.
    mutating func hear(_ report: SpaceReport, from node: NodeID, sharers: Int, at now: MonotonicTime) {
        accounts.removeAll { $0.node == node }
        accounts.append(Account(node: node, report: report, sharers: sharers, heard: now))
        settle()
    }

    /// Drops the members that are silent, and the old history.
    mutating func expire(at now: MonotonicTime) {
        accounts.removeAll { $0.heard.adding(milliseconds: Self.silenceMilliseconds) < now }
        let applied: LogIndex = leader?.applied ?? LogIndex(.max)
        let old: Int = history.dropFirst().prefix {
            $0.index <= applied && $0.at.adding(milliseconds: Self.historyMilliseconds) < now
        }.count
        history.removeFirst(old)
        settle()
    }

    private var leader: StateSpace? { accounts.first { $0.node == own }?.report.state }

    private mutating func settle() {
        let leader: StateSpace? = leader
        for position in accounts.indices {
            let state: StateSpace = accounts[position].report.state
            let model: StateSpace = state.applied < history[0].index ? leader ?? state : state
            accounts[position].settled = history.last { $0.index <= model.applied }?.total ?? total
            accounts[position].lagBytes = max(0, model.dataBytes - state.dataBytes)
        }
    }
}
