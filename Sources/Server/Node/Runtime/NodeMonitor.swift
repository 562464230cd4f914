import Core
import Dispatch
import Logging
import Replica
import Store
import Synchronization

/// Polls the node once a second, and writes to its log what has changed.
final class NodeMonitor: Sendable {
    private struct Seen {
        var leaderChanges = 0
        var members = MemberWatch()
        var alarms: [String] = []
        /// The policy index at which the revocations were last read.
        var policyIndex = LogIndex(0)
    }

    private let seen = Mutex(Seen())
    /// The replica answers on the thread of the consensus, which must not read the state or wait for a log.
    private let queue: DispatchQueue = DispatchQueue(label: "kho-monitor")
    private let task = Mutex<Task<Void, Never>?>(nil)
    /// Set while `node.drain` keeps the client port closed.
    let sendsClientsAway = Atomic(false)

    /// Polls until `stop`, also while the node belongs to no cluster yet.
    func start(_ runtime: NodeRuntime) {
        let task = Task { [self] in
            while !Task.isCancelled {
                runtime.audit.check()
                if let stack = runtime.stack {
                    stack.replica.status { status in self.queue.async { self.take(status, stack, runtime) } }
                }
                try? await Task.sleep(for: .seconds(1))
            }
        }
        self.task.withLock { $0 = task }
    }

    func stop() { task.withLock { $0.take() }?.cancel() }

    /// Elections that were seen, the first leader's included.
    var leaderChanges: Int { seen.withLock { $0.leaderChanges } }

    /// Members that have not answered this node, which leads, for 10 s.
    var deaf: [NodeID] { seen.withLock { $0.members.deaf } }

    /// The alarms of section "Alarms" in docs/reference/health-and-metrics.md, and whether this node raises them.
    func judged(
        _ status: ReplicaStatus, _ stack: ReplicaStack, _ runtime: NodeRuntime
    ) -> [(name: String, isRaised: Bool)] {
        let (deaf, lacksSpare) = seen.withLock {
            (!$0.members.deaf.isEmpty, $0.members.lacksSpare(status.membership.voters))
        }
        let all = [
            ("DAMAGED", status.damage != nil || stack.replica.hasMetDamageAlone),
            ("LOW_SPACE", status.isLowOnSpace), ("CLOCK", status.isClockAlarmed),
            ("OUT_OF_SPACE", status.shortage != nil),
            ("AUDIT", runtime.audit.isFailing || runtime.audit.displacement != nil),
            ("SLOW_DISK", status.isDiskSlow || status.slowDisk != nil), ("IMPAIRED", status.impairment != nil),
            ("TOKENS", stack.queryAudit?.refusedTokens.contains(where: \.isAlarm) ?? false), ("DEAF", deaf),
            ("NO_SPARE", lacksSpare), ("CERTIFICATE", runtime.certificates.alarm() != nil),
            ("DISCLOSURES", stack.hasDisclosureAlarm), ("DISPUTED", status.isDisputed),
            ("ARCHIVE", stack.archive?.trouble() != nil), ("CLOSED", stack.isClosed),
        ]
        return all
    }

    private func take(_ status: ReplicaStatus, _ stack: ReplicaStack, _ runtime: NodeRuntime) {
        let events = seen.withLock { $0.members.update(status.raft, status.followers, at: MonotonicTime.now()) }
        for event in events { tell(event, status.membership, runtime.logger) }
        MovedMembers.write(status, stack, runtime.logger)
        takeRevocations(stack)
        if let damage = stack.store.damageMetByReaders { stack.replica.reportDamage(damage) }
        let alarms = judged(status, stack, runtime).filter(\.isRaised).map(\.name)
        let before = seen.withLock { seen in
            defer { seen.alarms = alarms }
            return seen.alarms
        }
        for alarm in alarms where !before.contains(alarm) {
            runtime.logger.warning("alarm begins", metadata: ["alarm": "\(alarm)"])
            if alarm == "OUT_OF_SPACE", let shortage = status.shortage { runtime.logger.error("\(shortage)") }
            if alarm == "SLOW_DISK", let cause = status.slowDisk { runtime.logger.warning("\(cause)") }
            if alarm == "IMPAIRED", let cause = status.impairment?.slowness { runtime.logger.warning("\(cause)") }
            if alarm == "ARCHIVE", let trouble = stack.archive?.trouble() { runtime.logger.error("\(trouble)") }
            if alarm == "AUDIT", let what = runtime.audit.displacement {
                runtime.logger.error("the audit file \(what): see what kho audit lacks, then reload khod")
            }
        }
        for alarm in before where !alarms.contains(alarm) {
            runtime.logger.notice("alarm ends", metadata: ["alarm": "\(alarm)"])
        }
    }

    /// Tells the connections between nodes whose certificates are revoked. Clients and administrators are judged by
    /// each snapshot that answers them.
    private func takeRevocations(_ stack: ReplicaStack) {
        // An empty state that stands in for a damaged one knows of none.
        guard stack.replica.damage == nil else { return }
        let seen = self.seen.withLock { $0.policyIndex }
        let found = try? stack.store.withReadView { view throws(StoreError) in
            view.state.policyIndex == seen ? nil : (view.state.policyIndex, Array(view.catalogue.revocations))
        }
        guard let found = found ?? nil else { return }
        self.seen.withLock { $0.policyIndex = found.0 }
        stack.adapter.take(found.1)
    }

    private func tell(_ event: MemberWatch.Event, _ membership: Membership, _ logger: Logger) {
        func name(_ node: NodeID) -> Logger.MetadataValue { "\(membership.member(node)?.name ?? "#\(node.rawValue)")" }
        switch event {
        case let .elected(node, term):
            seen.withLock { $0.leaderChanges += 1 }
            logger.notice("elected leader", metadata: ["leader": name(node), "term": "\(term)"])
        case let .leaderLost(node): logger.notice("lost leader, no other is known", metadata: ["leader": name(node)])
        case let .memberLost(node): logger.notice("member lost", metadata: ["member": name(node)])
        case let .memberHeard(node): logger.notice("member heard again", metadata: ["member": name(node)])
        }
    }
}
