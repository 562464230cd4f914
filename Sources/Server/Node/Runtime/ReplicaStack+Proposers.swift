import AdminService
import Core
import Logging
import Replica
import Store

/// Starts all that proposes commands of its own, but only at a level that is served: a command that the cluster's level
/// does not know would stop every node. A command of a later level than `Level.oldestServed` needs its own gate.
extension ReplicaStack {
    private static let levelPause: Duration = .milliseconds(50)
    /// A cluster that is being formed passes the old levels in less time.
    private static let warningMilliseconds: Double = 5_000

    /// Runs until its task is cancelled. The parts that it has started are stopped by `stop`.
    func runProposers(logger: Logger) async {
        guard await waitForServedLevel(logger: logger) else { return }
        if query == nil { indexBuilder.start() }
        disclosureUpkeep.start()
        gaps.start()
        rewrites.start()
        let fenceLogger = FenceLogger(replica: replica)
        repeat { fenceLogger.log(fences.ownStatements) } while (try? await Task.sleep(for: .seconds(1))) != nil
    }

    /// Returns false if the task was cancelled.
    private func waitForServedLevel(logger: Logger) async -> Bool {
        var currentSince: MonotonicTime?
        var hasWarned = false
        while !store.level.isServed {
            // A state that still catches up does not show the cluster's level.
            currentSince = replica.stalenessMilliseconds == nil ? nil : currentSince ?? .now()
            if !hasWarned, let since = currentSince,
                MonotonicTime.now().milliseconds(since: since) > Self.warningMilliseconds
            {
                hasWarned = true
                logger.warning("the cluster waits for kho cluster upgrade", metadata: ["level": "\(store.level)"])
            }
            guard (try? await Task.sleep(for: Self.levelPause)) != nil else { return false }
        }
        return true
    }
}
