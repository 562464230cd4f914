import Core
import Disclosures
import NIOCore
import Replica
import Store

/// Compares the clock of a node's disclosure log with the cluster's time.
struct DisclosureTimekeeper: Sendable {
    let clock: DisclosureClock
    let store: StateStore
    let replica: Replica
    let loop: any EventLoop

    /// The longest wait for the voters at a start. Without them the node still serves reads that may be stale.
    private static let startMilliseconds: UInt64 = 2_000

    /// Compares until the task is cancelled.
    func run() async { while !Task.isCancelled, await sleep(milliseconds: compare() ? 1_000 : 100) {} }

    /// Waits until the cluster has confirmed a time, so that a start with a wrong clock resets no daily limit.
    func settle() async {
        let end: MonotonicTime = MonotonicTime.now().adding(milliseconds: Self.startMilliseconds)
        while store.level.isServed, !compare(), .now() < end, await sleep(milliseconds: 10) {}
    }

    /// Returns false if the loop has ended.
    private func sleep(milliseconds: Int64) async -> Bool {
        (try? await loop.scheduleTask(in: .milliseconds(milliseconds), { true }).futureResult.get()) ?? false
    }

    private func compare() -> Bool {
        clock.compare(
            votersTime: replica.votersTime, voters: replica.membership.voters.count,
            logTime: store.applied.time.milliseconds)
    }
}
