import Core
import Synchronization
import Testing

@testable import Replica

/// Takes the place of the loop and of the network, for a test of one lane.
final class LaneDesk: LaneWork, ReplicaTransport {
    private let events = Mutex<[ReplicaEvent]>([])
    private let messages = Mutex<[ReplicaMessage]>([])
    private let inbox = Mutex<Lane<ReplicaEvent>?>(nil)

    /// What the lane is made with. Unless the desk `listens`, its events are dropped.
    func context(
        _ machine: any StateMachine, host: ReplicaHost, options: ReplicaOptions = ReplicaOptions(node: NodeID(1)),
        listens: Bool = false
    ) -> ReplicaContext {
        let context = ReplicaContext(
            options: options, host: host, machine: machine, transport: self,
            membership: Membership(members: [], voters: []), failed: { Issue.record("\($0)") })
        inbox.withLock { $0 = context.inbox }
        if listens { context.inbox.start(self) } else { context.inbox.close() }
        return context
    }

    var sent: [ReplicaMessage] { messages.withLock { $0 } }

    /// Whether a snapshot's transfer has ended with its delivery; nil if none has ended.
    var delivered: Bool? {
        _ = inbox.withLock { $0 }?.runBatch(atMost: .max)
        for case let .snapshotFinished(_, _, delivered) in events.withLock({ $0 }) { return delivered }
        return nil
    }

    func begin() -> LanePause { .untilPosted }
    func end() {}

    func take(_ items: [ReplicaEvent]) -> LanePause {
        for case let .metDamage(what) in items { Issue.record("\(what)") }
        events.withLock { $0 += items }
        return .untilPosted
    }

    func send(_ bytes: [UInt8], to node: NodeID, bulk: Bool) -> Bool {
        guard let message = try? ReplicaMessage(decoding: bytes) else { return false }
        messages.withLock { $0.append(message) }
        return true
    }

    func membershipChanged(_ membership: Membership, at index: LogIndex) {}
    func standsIn(_ node: NodeID) -> Bool { false }
}
