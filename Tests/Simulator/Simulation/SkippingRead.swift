import Core
import Replica

/// A client's read by a confirmed index, as a query node does it: it skips the entries that are about something else.
struct SkippingRead: Sendable {
    unowned let world: World
    unowned let node: SimulatedNode
    let client: Int
    let step: UInt64
    /// What had been committed when it began.
    let floor: LogIndex

    func ask(by lane: Int?) {
        let before = node.machine?.applied.position.index
        node.replica?.readIndex(by: lane) { answer in
            // The scope must hold for any index and any snapshot: one that is not noted yet, one that was replaced.
            if let before, node.machine?.damage == nil { _ = permittedKeys(through: floor, snapshot: before) }
            guard case let .confirmed(index) = answer else { return end(answer == .noQuorum ? .noQuorum : .passed) }
            if !skips(through: index) { node.replica?.whenApplied(index) { end($0) } }
        }
    }

    private func end(_ barrier: ReadBarrier) { world.readAnswered(client, step, node, barrier, floor) }

    /// Answers from the state as it is, if the scope permits this read's key.
    private func skips(through index: LogIndex) -> Bool {
        guard node.replica?.isDamaged == false, let snapshot = node.machine?.applied.position.index else {
            return false
        }
        let key = Workload.keys[Int(step % UInt64(Workload.keys.count))]
        guard permittedKeys(through: index, snapshot: snapshot).contains(key) else { return false }
        world.trace.line("\(world.moment) client \(client) reads \(snapshot) at \(node.id), and skips up to \(index)")
        world.checkRead(node, at: snapshot, LogIndex(0))
        world.counts.reads += 1
        world.counts.skippingReads += 1
        if world.clients[client].step == step { world.finish(client) }
        return true
    }

    /// Fails the world if an entry up to `floor` is about one of them. Nil stands for the whole dataset.
    private func permittedKeys(through index: LogIndex, snapshot: LogIndex) -> [[UInt8]?] {
        guard let scope = node.replica?.scope(through: index, snapshot: snapshot) else { return [] }
        var keys: [[UInt8]?] = Workload.keys.filter { scope.permits(ModelState.dataset, $0.span.bytes) }
        if scope.permits(ModelState.dataset) { keys.append(nil) }
        for key in keys where snapshot < floor {
            guard let entry = world.record.firstTouching(key, after: snapshot, through: floor) else { continue }
            world.fail("a read at \(node.id) of \(snapshot) may skip \(entry), which is about what it asks for")
        }
        return keys
    }
}
