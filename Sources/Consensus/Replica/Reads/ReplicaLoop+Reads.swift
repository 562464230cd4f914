import Core
import Raft

/// Read barriers by a round of the core: all that reach the loop together are one read of it.
extension ReplicaLoop {
    struct Round {
        /// When the earliest read was requested.
        var askedAt: MonotonicTime
        var completions: [@Sendable (ReadIndex) -> Void] = []
    }

    func queueRead(_ askedAt: MonotonicTime, _ completion: @escaping @Sendable (ReadIndex) -> Void) {
        var round = arriving.take() ?? Round(askedAt: askedAt)
        round.askedAt = min(round.askedAt, askedAt)
        round.completions.append(completion)
        arriving = round
    }

    func flushReads() {
        if let round = arriving.take() { ask(round) }
    }

    /// Begins a round when no read has shown for long that the state is current: its age must be known.
    func keepFresh(_ now: MonotonicTime) {
        let due = max(lastRound, barriers.freshAt ?? lastRound).adding(milliseconds: options.freshnessMilliseconds)
        guard now > due, core.status.leader != .none,
            now > min(context.bulk.postponedUntil, due.adding(milliseconds: BulkBudget.postponeMilliseconds)),
            !reads.values.contains(where: \.completions.isEmpty)
        else { return }
        lastRound = now
        ask(Round(askedAt: now))
    }

    private func ask(_ round: Round) {
        let id = ReadID(number())
        reads[id] = round
        step(.read(id))
    }

    func passed(_ id: ReadID, _ index: LogIndex) {
        guard let round = reads.removeValue(forKey: id) else { return }
        barriers.pass(index, askedAt: round.askedAt, round.completions)
    }

    func fail(_ id: ReadID) {
        for completion in reads.removeValue(forKey: id)?.completions ?? [] { completion(.noQuorum) }
    }
}
