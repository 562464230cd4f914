import Core
import Raft
import Store

/// A read that begins now and may be answered without asking anybody, if the lease turns out to hold.
package struct LeaseRead: Sendable {
    /// By the replica's clock: before the snapshot.
    let takenAt: MonotonicTime
}

/// Reading by a lease, in this order: `beginLeaseRead`, then take a snapshot of the state, then `permits`. Answers as new as those of
/// `readBarrier`, without a word to another node. Whenever it says no, a barrier is what is left.
///
/// One look serves all reads that came before it and are answered from the one snapshot.
extension Replica {
    /// Whether a lease is held at this moment.
    package var hasReadLease: Bool { context.host.now().nanoseconds < readLease.validUntil }

    /// nil if no lease is held at this moment. Costs a mutex and, with a lease, a look at the clock. A node asks for
    /// leases only while this is called.
    package func beginLeaseRead() -> LeaseRead? {
        if !context.wantsLease.load(ordering: .relaxed) { context.wantsLease.store(true, ordering: .relaxed) }
        let lease = readLease
        guard lease.validUntil > 0 else { return nil }
        let now = context.host.now()
        return now.nanoseconds < lease.validUntil ? LeaseRead(takenAt: now) : nil
    }

    /// Whether a snapshot that contains the log through `index`, taken since the read began, contains everything that was acknowledged
    /// anywhere, or shown to anybody, before the read began. Costs a mutex and a look at the clock.
    ///
    /// It must contain every entry that this node has received, whatever it is about.
    package func permits(_ read: LeaseRead, snapshot index: LogIndex) -> Bool { scope(of: read, snapshot: index)?.isWhole ?? false }

    /// The same record by record: while writes arrive there is hardly a snapshot that lacks nothing, but what it lacks is about few records. nil if
    /// there is no lease, or the snapshot does not reach as far as what was committed when it began. Costs a mutex and a look at the clock.
    package func scope(of read: LeaseRead, snapshot index: LogIndex) -> ReadScope? {
        // In this order: what is received after the look at the lease is acknowledged to nobody before the look at the clock, unless the
        // lease has ended by then.
        let lease = readLease
        let now = context.host.now()
        guard lease.isHeld(takenAt: read.takenAt.nanoseconds, now: now.nanoseconds), index >= lease.grantedIndex else { return nil }
        // The loop has noted what entries touch before it told of a lease that counts them as received.
        return ReadScope(isWhole: index >= lease.receivedIndex, snapshot: index, touched: barriers.touched)
    }
}
