import Core
import Raft

/// Read barriers by a round of the core: all that reach the loop together are one read of it.
extension ReplicaLoop {
    struct Round {
        /// When the earliest read was requested.
        var askedAt: MonotonicTime
        var completions: [@Sendable (ReadBarrier) -> Void] = []
    }

    func queueRead(_ askedAt: MonotonicTime, _ completion: @escaping @Sendable (ReadBarrier) -> Void) {
        var round = arriving.take() ?? Round(askedAt: askedAt)
        round.askedAt = min(round.askedAt, askedAt)
        round.completions.append(completion)
        arriving = round
    }

    func flushReads() {
        if let round = arriving.take() { ask(round) }
    }

    /// Begins a round where nobody has asked for long: how old the state is must be known.
    func keepFresh(_ now: MonotonicTime) {
        let due = max(lastRound, barriers.freshAt ?? lastRound).adding(milliseconds: options.freshnessMilliseconds)
        if reads.isEmpty, now > due, core.status.leader != .none { ask(Round(askedAt: now)) }
    }

    private func ask(_ round: Round) {
        let id = ReadID(number())
        lastRound = host.now()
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
