import Core
import Store

/// Who waits for an entry or an index to be applied. Owned by the apply lane. Whoever is answered together is answered in the order of the
/// log.
struct ApplyWaiters {
    private struct Expected {
        let placements: [Placement]
        let deadline: MonotonicTime
        let completion: ProposalCompletion
    }

    /// Not a tuple: one with a closure in it is wrapped anew each time that it goes from one array to another, and many wrappings in each other are more than a stack holds.
    private struct Waiter {
        let index: LogIndex
        let completion: @Sendable (Bool) -> Void
    }

    private struct Outcome {
        let position: LogPosition
        let outcome: CommandOutcome?
    }

    /// By the index of their last entry.
    private var expected: [LogIndex: [Expected]] = [:]
    private var waiting: [Waiter] = []
    /// The last outcomes, each at its index modulo the size. A group finds its own here when its last entry is applied; and on a node that forwarded a command, the entry may be applied before the
    /// leader's word about its place has come.
    private var recent: [Outcome?]
    /// After a snapshot, the term is that of the last entry before it.
    private var lastApplied = LogPosition(index: LogIndex(0), term: Term(0))

    /// - Parameter remembered: the entries whose outcomes are kept, the last ones.
    init(remembered: Int = 8_192) { recent = [Outcome?](repeating: nil, count: remembered) }

    mutating func expect(_ placements: [Placement], _ deadline: MonotonicTime, _ completion: @escaping ProposalCompletion) {
        guard let last = placements.lastIndex, last > lastApplied.index, !placements.isCut(by: lastApplied) else {
            return completion(results(placements))
        }
        expectedCount += 1
        expected[last, default: []].append(Expected(placements: placements, deadline: deadline, completion: completion))
    }

    /// What is known by now.
    private func results(_ placements: [Placement]) -> [ProposalResult] {
        let rest: ProposalResult = placements.isCut(by: lastApplied) ? .refused(.notLeader) : .unknown
        return placements.results { $0.index <= lastApplied.index ? result(at: $0) : rest }
    }

    /// Of a position that is applied.
    private func result(at position: LogPosition) -> ProposalResult {
        guard let known = recent[Int(position.index.rawValue % UInt64(recent.count))], known.position.index == position.index else { return .unknown }
        // Another leader's entry stands there: the command never takes effect.
        return known.position.term == position.term ? .applied(known.outcome, position) : .refused(.notLeader)
    }

    /// Whether somebody waits for what becomes of an entry.
    var expectOutcomes: Bool { !expected.isEmpty }
    /// Whether somebody waits until an index is applied.
    var expectIndexes: Bool { !waiting.isEmpty }
    /// Who waits for something.
    var count: Int { waiting.count + expectedCount }
    private var expectedCount = 0

    mutating func when(_ index: LogIndex, _ completion: @escaping @Sendable (Bool) -> Void) { waiting.append(Waiter(index: index, completion: completion)) }

    mutating func applied(_ entry: LogEntry, _ outcome: CommandOutcome?) {
        let position = LogPosition(index: entry.index, term: entry.term)
        let isNewTerm = entry.term > lastApplied.term
        lastApplied = position
        recent[Int(entry.index.rawValue % UInt64(recent.count))] = Outcome(position: position, outcome: outcome)
        if let those = expected.removeValue(forKey: entry.index) { answer(those) }
        // The new leader's log may be too short to reach a group's last index for a long time.
        if isNewTerm { answer(where: { $0.placements.isCut(by: position) }) }
    }

    private mutating func answer(_ those: [Expected]) {
        expectedCount -= those.count
        for one in those { one.completion(results(one.placements)) }
    }

    private mutating func answer(where isDue: (Expected) -> Bool) {
        guard !expected.isEmpty else { return }
        for at in expected.filter({ $0.value.contains(where: isDue) }).keys.sorted() {
            guard let those = expected[at] else { continue }
            let rest = those.filter { !isDue($0) }
            expected[at] = rest.isEmpty ? nil : rest
            answer(those.filter(isDue))
        }
    }

    mutating func passed(_ index: LogIndex) {
        guard waiting.contains(where: { $0.index <= index }) else { return }
        let those = waiting.filter { $0.index <= index }
        waiting.removeAll { $0.index <= index }
        for one in those { one.completion(true) }
    }

    /// A snapshot has brought entries up to this one, without their outcomes.
    mutating func skipped(to index: LogIndex) {
        lastApplied = LogPosition(index: index, term: lastApplied.term)
        for at in expected.keys.filter({ $0 <= index }).sorted() { answer(expected.removeValue(forKey: at) ?? []) }
    }

    mutating func expire(_ now: MonotonicTime) { answer(where: { $0.deadline < now }) }

    mutating func giveUp() {
        for at in expected.keys.sorted() { for one in expected[at] ?? [] { one.completion(one.placements.results()) } }
        (expected, expectedCount) = ([:], 0)
        for one in waiting { one.completion(false) }
        waiting = []
    }
}
