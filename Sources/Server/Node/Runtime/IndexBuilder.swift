import CKhoPlatform
import Core
import Replica
import Store
import Synchronization
import Threads

/// Applies loads, clears dropped indexes and sweeps deleted fields while this node leads. At level 7 it also builds new
/// indexes. The replica paces the steps. The progress is in the replicated state alone, so any leader goes on.
final class IndexBuilder: Sendable {
    /// What a completion of the replica leaves for the builder's thread.
    private final class Answer<Value: Sendable>: Sendable {
        let value: Mutex<Value?> = Mutex(nil)
    }

    /// The load that had the last step, and the time of its first.
    private struct SteppedLoad {
        var number: LogIndex?
        var began: MonotonicTime = .now()
    }

    /// The pause between two polls of the state, if there is nothing to do or a step was refused.
    private static let pauseNanoseconds: UInt64 = 100_000_000
    private static let niceness: Int32 = 5

    private let store: StateStore
    private let replica: Replica
    private let bell: Doorbell = Doorbell()
    private let isStopped: Atomic<Bool> = Atomic(false)

    init(store: StateStore, replica: Replica) {
        self.store = store
        self.replica = replica
    }

    func start() {
        NamedThread("kho-indexes") { [self] in
            _ = kho_stand_back(Self.niceness)
            run()
        }.detach()
    }

    /// Proposes nothing more. Does not wait for a step, which may wait for other members.
    func stop() {
        isStopped.store(true, ordering: .relaxed)
        bell.ring()
    }

    private var isRunning: Bool { !isStopped.load(ordering: .relaxed) }
    private var mayWork: Bool { isRunning && replica.raftStatus.role == .leader && !replica.isDamaged }

    private func run() {
        var idleAt: AppliedState?
        var load = SteppedLoad()
        while isRunning {
            do throws(StoreError) {
                if mayWork, try hasWork(idleAt: &idleAt), try step(&load) { continue }
            } catch {
                if error.isDamage { replica.reportDamage("\(error)") }
            }
            bell.sleep(nanoseconds: Self.pauseNanoseconds)
        }
    }

    /// Only the catalogue, time and loads make work.
    private func mayHaveWork(since state: AppliedState?) -> Bool {
        let now = store.applied
        return now.loadBits != 0 || now.policyIndex != state?.policyIndex || now.time.minute != state?.time.minute
    }

    /// - Parameter idleAt: the state of the last poll that found nothing.
    private func hasWork(idleAt: inout AppliedState?) throws(StoreError) -> Bool {
        guard mayHaveWork(since: idleAt) else { return false }
        idleAt = try store.withReadView { view throws(StoreError) in
            try view.nextIndexWork(isLowOnSpace: false) == nil && view.state.loadBits == 0 ? view.state : nil
        }
        return idleAt == nil
    }

    /// Proposes rounds of steps. Returns false if nothing may be done now, or a step was not applied.
    private func step(_ load: inout SteppedLoad) throws(StoreError) -> Bool {
        let isLowOnSpace = ask { answer in replica.status { answer($0.isLowOnSpace) } } ?? true
        let work = try store.withReadView { view throws(StoreError) -> (step: Command, count: Int)? in
            if let load = try view.nextLoadStep() { return (.load(load), try view.stepsAhead(of: load)) }
            guard let number = try view.nextIndexWork(isLowOnSpace: isLowOnSpace) else { return nil }
            return try view.isDeclared(number) ? nil : (.indexStep(index: number), 1)
        }
        guard let work else { return false }
        var count = work.count
        // A barrier ends the transaction, and the steps of one transaction share the pages that they copy.
        repeat {
            let steps = Array(repeating: work.step, count: roundSteps(of: work.step, &load))
            guard case .applied? = ask({ replica.propose(steps: steps, $0) }) else { return false }
            count -= steps.count
        } while count > 0
        return passBarrier()
    }

    private func roundSteps(of step: Command, _ load: inout SteppedLoad) -> Int {
        guard case .load(let command) = step else { return replica.roundSteps }
        if load.number != command.load { load = SteppedLoad(number: command.load) }
        return replica.roundSteps(ofLoadAfterMilliseconds: Int64(MonotonicTime.now().milliseconds(since: load.began)))
    }

    /// A storage node shows readers what it has applied only when one of them asks.
    private func passBarrier() -> Bool { ask { replica.readBarrier($0) } == .passed }

    /// Waits for the replica's answer; nil once the builder is stopped.
    private func ask<Value: Sendable>(_ question: (@escaping @Sendable (Value) -> Void) -> Void) -> Value? {
        guard isRunning else { return nil }
        let answer = Answer<Value>()
        question { [bell] value in
            answer.value.withLock { $0 = value }
            bell.ring()
        }
        // Sleeping first takes the ring, which would otherwise end the next pause.
        while isRunning {
            bell.sleep(nanoseconds: Self.pauseNanoseconds)
            if let value = answer.value.withLock({ $0 }) { return value }
        }
        return nil
    }
}
