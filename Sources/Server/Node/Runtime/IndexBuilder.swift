import Core
import NIOCore
import QueryService
import Replica
import Store
import Synchronization

/// Builds new indexes, clears dropped ones and sweeps deleted fields: the leader proposes the steps, and a query node
/// slows them for the sake of its clients. The progress is in the replicated state alone, so any leader goes on.
final class IndexBuilder: Sendable {
    private let store: StateStore
    private let replica: Replica
    private let query: QueryServer?
    private let loops: [any EventLoop]
    private let task = Mutex<Task<Void, Never>?>(nil)

    /// The pause between two polls of the state, if there is nothing to do or a step was refused.
    private static let pause = Duration.milliseconds(100)
    /// Steps, and samples of the reads, between two polls of the state. Steps after the last one do nothing.
    private static let roundSteps = 8, roundSamples = 20

    /// - Parameter loops: the event loops of `query`.
    init(store: StateStore, replica: Replica, query: QueryServer?, loops: [any EventLoop]) {
        (self.store, self.replica, self.query, self.loops) = (store, replica, query, loops)
    }

    func start() {
        let started = Task { await run() }
        task.withLock { $0 = started }
    }

    /// Waits for a sample, which needs the event loops, but not for a step, which may wait for other members.
    func stop() async {
        let running = task.withLock { $0.take() }
        running?.cancel()
        if query != nil { await running?.value }
    }

    private func run() async {
        var pace = BuildPace()
        var idleAt: AppliedState?
        while !Task.isCancelled {
            if let work = nextWork(idleAt: &idleAt) {
                if let query {
                    pace.isBuilding = work == .build
                    await slowDown(for: query, &pace)
                    continue
                }
                if replica.raftStatus.role == .leader, await proposeRound() { continue }
            }
            // Clients may have come before the next build begins.
            if query != nil {
                pace = BuildPace()
                replica.pauseBetweenSteps(milliseconds: pace.pauseMilliseconds, size: pace.size)
            }
            try? await Task.sleep(for: Self.pause)
        }
    }

    private enum Work { case build, removal }

    /// - Parameter idleAt: the state of the last poll that found nothing. Only the catalogue and time make work.
    private func nextWork(idleAt: inout AppliedState?) -> Work? {
        let now: AppliedState = store.applied
        guard !replica.isDamaged, now.policyIndex != idleAt?.policyIndex || now.time.minute != idleAt?.time.minute
        else { return nil }
        let found = try? store.withReadView { view throws(StoreError) in
            (state: view.state, catalogue: view.catalogue, work: try view.nextIndexWork(isLowOnSpace: false))
        }
        guard let found else { return nil }
        if found.work == nil { idleAt = found.state }
        return found.work.map { found.catalogue.index($0) == nil ? .removal : .build }
    }

    /// Proposes a round of steps. Returns false if there is nothing that may be done now, or a step was not applied.
    private func proposeRound() async -> Bool {
        let status: ReplicaStatus = await withCheckedContinuation { continuation in
            replica.status { continuation.resume(returning: $0) }
        }
        let work = try? store.withReadView { view throws(StoreError) -> (index: UInt32, stepsMax: Int, level: Level)? in
            guard let index = try view.nextIndexWork(isLowOnSpace: status.isLowOnSpace) else { return nil }
            return (index, try view.groupSteps(of: index), view.catalogue.level)
        }
        guard let work else { return false }
        let step = Command.indexStep(index: work.index).encoded()
        let recordsMax = work.level.knowsShortSteps ? BuildPace.shortStepRecords : nil
        let short = Command.indexStep(index: work.index, recordsMax: recordsMax).encoded()
        var steps = 0
        while steps < Self.roundSteps {
            let results = await withCheckedContinuation { continuation in
                replica.propose(step: step, stepsMax: max(1, work.stepsMax - steps), short: short) {
                    continuation.resume(returning: $0)
                }
            }
            guard case .applied? = results.last else { return false }
            steps += results.count
        }
        // A storage node shows readers what it has applied only when one of them asks.
        return await withCheckedContinuation { continuation in
            replica.readBarrier { continuation.resume(returning: $0 == .passed) }
        }
    }

    private func slowDown(for query: QueryServer, _ pace: inout BuildPace) async {
        for _ in 0..<Self.roundSamples where !Task.isCancelled {
            await pace.sample(query, loops: loops)
            replica.pauseBetweenSteps(milliseconds: pace.pauseMilliseconds, size: pace.size)
        }
    }
}
