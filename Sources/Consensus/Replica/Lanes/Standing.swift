import Core
import Raft
import Synchronization

/// What any thread may know of a replica: its part in the cluster as of the loop's last step, and whether it serves.
final class Standing: Sendable {
    private let node: NodeID
    private let now: Mutex<(status: RaftStatus, membership: Membership, damage: String?)>
    private let damaged: Atomic<Bool>
    private let metAlone = Atomic(false)
    private let offset = Atomic<Int64>(.min)
    private let lastOffset = Atomic<Int64>(0)
    private let outvoted = Atomic(false)
    private let contradicted = Mutex<[NodeID]>([])
    private let rewriting = Mutex<RewritePhase?>(nil)
    private let impaired = Mutex<Impairment?>(nil)
    private let stalled = Atomic(false)

    init(of node: NodeID, in membership: Membership, damage: String?) {
        self.node = node
        damaged = Atomic(damage != nil)
        let status = RaftStatus(
            id: node, role: .follower, term: Term(0), leader: .none, commitIndex: LogIndex(0), lastIndex: LogIndex(0))
        now = Mutex((status, membership, damage))
    }

    var status: RaftStatus {
        get { now.withLock { $0.status } }
        set { now.withLock { $0.status = newValue } }
    }

    var membership: Membership {
        get { now.withLock { $0.membership } }
        set { now.withLock { $0.membership = newValue } }
    }

    /// The voters' time less the monotonic clock, in milliseconds; nil unless a majority agrees.
    var votersOffset: Int64? {
        get {
            let value: Int64 = offset.load(ordering: .relaxed)
            return value == .min ? nil : value
        }
        set { offset.store(newValue ?? .min, ordering: .relaxed) }
    }

    /// `Replica.clusterTime` less the monotonic clock, in milliseconds.
    var clusterOffset: Int64 {
        get { lastOffset.load(ordering: .relaxed) }
        set { lastOffset.store(newValue, ordering: .relaxed) }
    }

    var isClockOutvoted: Bool {
        get { outvoted.load(ordering: .acquiring) }
        set { outvoted.store(newValue, ordering: .releasing) }
    }

    var wrongClocks: [NodeID] {
        get { contradicted.withLock { $0 } }
        set { contradicted.withLock { $0 = newValue } }
    }

    var rewritePhase: RewritePhase? {
        get { rewriting.withLock { $0 } }
        set { rewriting.withLock { $0 = newValue } }
    }

    var impairment: Impairment? {
        get { impaired.withLock { $0 } }
        set {
            stalled.store(newValue?.isStalled == true, ordering: .relaxed)
            impaired.withLock { $0 = newValue }
        }
    }

    /// Whether barriers and commands are refused, since the replica is damaged or stalled. Costs two atomic loads.
    var refusesRequests: Bool { isDamaged || stalled.load(ordering: .relaxed) }

    /// Whether there is another replica whose state can replace this one's.
    var hasOthers: Bool { membership.members.contains { $0.id != node } }

    /// Why the replica is out of service; nil if it serves.
    var damage: String? {
        get { now.withLock { $0.damage } }
        set {
            now.withLock {
                $0.damage = newValue
                hasMetDamageAlone = false
                damaged.store(newValue != nil, ordering: .sequentiallyConsistent)
            }
        }
    }

    /// Whether damage was met while no other replica could replace the state, which so stays in service.
    var hasMetDamageAlone: Bool {
        get { metAlone.load(ordering: .relaxed) }
        set { metAlone.store(newValue, ordering: .relaxed) }
    }

    /// Whether the replica is out of service. Costs one atomic load.
    var isDamaged: Bool { damaged.load(ordering: .acquiring) }

    /// Takes the replica out of service. Returns false if the replica is out of service already.
    func note(newDamage damage: String) -> Bool {
        now.withLock { now in
            guard now.damage == nil else { return false }
            now.damage = damage
            damaged.store(true, ordering: .sequentiallyConsistent)
            return true
        }
    }
}
