import Core
import Disclosures
import Replica
import Store

/// Compares the clock of a node's disclosure log with the cluster's time.
struct DisclosureTimekeeper: Sendable {
    let clock: DisclosureClock
    let store: StateStore
    let replica: Replica

    /// The longest wait for the voters at a start. Without them the node still serves reads that may be stale.
    private static let startTimeout: Duration = .seconds(2)

    /// Compares until the task is cancelled.
    func run() async {
        while (try? await Task.sleep(for: .milliseconds(compare() ? 1_000 : 100))) != nil {}
    }

    /// Waits until the clock is confirmed or contradicted, so that a start with a wrong one resets no daily limit.
    func settle() async {
        let end: ContinuousClock.Instant = .now + Self.startTimeout
        while store.level.logsDisclosures, !compare(), .now < end {
            guard (try? await Task.sleep(for: .milliseconds(10))) != nil else { return }
        }
    }

    private func compare() -> Bool {
        clock.compare(
            votersTime: nil, voters: replica.membership.voters.count,
            logTime: store.applied.time.milliseconds)
    }
}
