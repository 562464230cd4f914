import Core
import Raft
import Store

/// Snapshots that this node sends, what its log keeps for their receivers, and those that it installs.
extension ReplicaLoop {
    /// Sends a snapshot, at most one at a time to a node. The core is told when it ends, even if it did not ask for it.
    func sendSnapshot(to node: NodeID, isWanted: Bool = false) {
        if !isWanted { noteReceiver(node) }
        guard !senders.contains(where: { $0.node == node }) else { return }
        guard !repair.isUnderWay else { return context.report(.snapshotFinished(node, .zero, delivered: false)) }
        let sender = SnapshotSender(context, to: node, transfer: number(), isWanted: isWanted)
        senders.append(sender)
        sender.start()
    }

    /// Sends a snapshot for a node whose state is damaged, and showed the log through this index.
    func sendWantedSnapshot(to node: NodeID, atLeast index: LogIndex) {
        guard !repair.isUnderWay, core.membership.member(node) != nil else { return }
        if machine.applied.position.index >= index { return sendSnapshot(to: node, isWanted: true) }
        // Not applied here yet, since nobody waited for it: now somebody does.
        guard index <= core.status.commitIndex else { return }
        applyLane.post(
            .whenApplied(index) { [context] isApplied in
                if isApplied { context.report(.message(.snapshotWanted(atLeast: index), from: node)) }
            })
    }

    func sender(of transfer: UInt64, to node: NodeID) -> SnapshotSender? {
        senders.first { $0.transfer == transfer && $0.node == node }
    }

    /// The follower is to be sent a snapshot of what is applied by now, or more.
    private func noteReceiver(_ node: NodeID) {
        receivers.removeAll { $0.node == node }
        receivers.append(Compaction.Receiver(node: node, from: applyLane.appliedIndex))
    }

    // MARK: Installing

    /// Replaces the state by a received snapshot, if the log does not lead there by itself. The core must hear nothing
    /// between the question and the answer, which takes no longer than a rename, since the snapshot was checked before.
    func install(_ snapshot: any IncomingSnapshot, _ completion: @escaping @Sendable (Bool) -> Void) {
        let position = snapshot.header.applied
        guard core.needsSnapshot(at: position) || repair.isUnderWay && core.hasLog(at: position) else {
            return completion(!repair.isUnderWay)
        }
        installing = completion
        applyLane.post(.install(snapshot))
    }

    func installed(_ snapshot: InstalledSnapshot?) {
        let completion = installing
        installing = nil
        if let snapshot {
            snapshotsInstalled += 1
            barriers.touched?.noteEverything(through: snapshot.position.index)
            if core.needsSnapshot(at: snapshot.position) {
                logLane.post(.reset(snapshot.position))
                step(.snapshotInstalled(snapshot))
            } else {
                step(.stateReplaced(snapshot.position))
            }
            comparison.forgetOwn()
            takeBackIntoService()
        }
        completion?(snapshot != nil)
    }
}
